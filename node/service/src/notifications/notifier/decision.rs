//! Decides what follows for a user from something that concerns them: one pure function.

use std::time::Duration;

use madang_cluster::RecipientSettings;
use madang_model::row::{NotificationReason as Reason, RoomClass, RoomNotifications, Switch};
use madang_rules::command::PushTiming;
use madang_system::WorkClass;

use super::quiet_hours::is_quiet;

/// What goes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Urgency {
    /// What is addressed to the user, such as a direct message or a mention.
    First,
    /// What is said in a small room.
    Normal,
    /// What goes to all members of a large room.
    Crowd,
}

impl Urgency {
    /// From the first to the last.
    pub(crate) const ALL: [Self; 3] = [Self::First, Self::Normal, Self::Crowd];

    /// Its class of work.
    pub(crate) fn class(self) -> WorkClass {
        match self {
            Self::First => WorkClass::Urgent,
            Self::Normal | Self::Crowd => WorkClass::Background,
        }
    }

    pub(crate) fn of<T>(self, [first, normal, crowd]: &[T; 3]) -> &T {
        match self {
            Self::First => first,
            Self::Normal => normal,
            Self::Crowd => crowd,
        }
    }

    pub(crate) fn of_mut<T>(self, [first, normal, crowd]: &mut [T; 3]) -> &mut T {
        match self {
            Self::First => first,
            Self::Normal => normal,
            Self::Crowd => crowd,
        }
    }
}

/// All that the decision depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DecisionFacts {
    /// Why it concerns the user.
    pub(crate) reason: Reason,
    /// Which messages of the room call the user.
    pub(crate) room: RoomNotifications,
    /// The user blocks who caused it.
    pub(crate) is_blocked: bool,
    /// The user has silenced the room or paused everything for a while, or it is in the user's quiet hours.
    pub(crate) is_quiet: bool,
    /// A device of the user wants to be called.
    pub(crate) has_device: bool,
    /// A device of the user shows the room, and somebody uses it.
    pub(crate) is_looking: bool,
    /// So much happens in the room that one notification stands for many messages.
    pub(crate) is_hot: bool,
    /// The user's devices already show a notification of a recent plain message of the room.
    pub(crate) is_shown: bool,
}

impl DecisionFacts {
    /// What the user's settings say at this time.
    pub(crate) fn of(recipient: &RecipientSettings, reason: Reason, class: RoomClass, now_ms: u64) -> Self {
        let RecipientSettings { settings, room, .. } = recipient;
        Self {
            reason,
            room: room.as_ref().map(|room| room.notify).unwrap_or_default().in_force(settings.notify, class),
            is_blocked: false,
            is_quiet: room.as_ref().is_some_and(|room| room.quiet.holds(now_ms))
                || settings.quiet_hours.as_ref().is_some_and(|hours| is_quiet(hours, now_ms))
                || settings.paused.holds(now_ms),
            has_device: !settings.devices.is_empty(),
            is_looking: false,
            is_hot: false,
            is_shown: false,
        }
    }
}

/// What follows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NotificationDecision {
    /// Whether it goes into the inbox.
    pub(crate) inbox: Switch,
    /// When the devices are called.
    pub(crate) ring: PushTiming,
}

impl NotificationDecision {
    /// It does not concern the user.
    pub(super) const NOTHING: Self = Self { inbox: Switch::Off, ring: PushTiming::No };
}

/// Decides. Who seems to look at the room is called later, unless they have read by then: a locked screen looks
/// like reading.
pub(super) fn decide(facts: DecisionFacts, later: Duration) -> NotificationDecision {
    // Whoever changes the account could also pause its notifications.
    if facts.reason == Reason::Account {
        return NotificationDecision { inbox: Switch::On, ring: PushTiming::Now };
    }
    // A block is a private matter; a report is to the staff.
    if (facts.is_blocked && facts.reason != Reason::Report) || !is_wanted(facts.reason, facts.room) {
        return NotificationDecision::NOTHING;
    }
    let inbox = if facts.reason == Reason::Message { Switch::Off } else { Switch::On };
    let is_summary = (facts.is_hot || facts.is_shown) && facts.reason == Reason::Message;
    let ring = if !facts.has_device || facts.is_quiet || facts.reason == Reason::Reaction {
        PushTiming::No
    } else if facts.is_looking || is_summary {
        PushTiming::Later(u64::try_from(later.as_millis()).unwrap_or(u64::MAX))
    } else {
        PushTiming::Now
    };
    NotificationDecision { inbox, ring }
}

/// Whether the user's choice for a room lets this reason through.
pub(crate) fn is_wanted(reason: Reason, room: RoomNotifications) -> bool {
    match (reason, room) {
        (Reason::Invitation | Reason::ContactRequest | Reason::Report | Reason::Login, _) => true,
        (_, RoomNotifications::Nothing) | (Reason::Message, RoomNotifications::Mentions) => false,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use Reason::*;
    use RoomNotifications::{All, Mentions, Nothing};

    use super::*;

    /// Each row: reason, the room's setting, what else holds, and what follows: `I` goes into the inbox, `!` rings
    /// now, `~` rings later unless read, `-` nothing.
    const TABLE: &[(Reason, RoomNotifications, &str, &str)] = &[
        // Somebody is away.
        (Message, All, "device", "!"),
        (Direct, All, "device", "I!"),
        (Mention, All, "device", "I!"),
        (Everybody, All, "device", "I!"),
        (Reply, All, "device", "I!"),
        (Thread, All, "device", "I!"),
        (Reaction, All, "device", "I"),
        (Invitation, All, "device", "I!"),
        (ContactRequest, All, "device", "I!"),
        (Login, All, "device", "I!"),
        // No device wants to be called.
        (Message, All, "", "-"),
        (Direct, All, "", "I"),
        (Mention, All, "", "I"),
        // Somebody seems to look at the room.
        (Message, All, "device looking", "~"),
        (Direct, All, "device looking", "I~"),
        (Mention, All, "device looking", "I~"),
        (Direct, All, "looking", "I"),
        // Quiet hours, or the room is silenced for a while.
        (Message, All, "device quiet", "-"),
        (Direct, All, "device quiet", "I"),
        (Mention, All, "device quiet looking", "I"),
        (Invitation, All, "device quiet", "I"),
        // The room is set to mentions.
        (Message, Mentions, "device", "-"),
        (Mention, Mentions, "device", "I!"),
        (Everybody, Mentions, "device", "I!"),
        (Reply, Mentions, "device", "I!"),
        (Thread, Mentions, "device", "I!"),
        (Direct, Mentions, "device", "I!"),
        // The room is set to nothing.
        (Message, Nothing, "device", "-"),
        (Mention, Nothing, "device", "-"),
        (Direct, Nothing, "device", "-"),
        (Invitation, Nothing, "device", "I!"),
        // Blocked.
        (Direct, All, "device blocked", "-"),
        (Mention, All, "device blocked", "-"),
        (Invitation, All, "device blocked", "-"),
        (ContactRequest, All, "device blocked", "-"),
        // A busy room: one notification for many messages, but a mention is never delayed.
        (Message, All, "device hot", "~"),
        (Mention, All, "device hot", "I!"),
        // The same if the devices already show the room.
        (Message, All, "device shown", "~"),
        (Direct, All, "device shown", "I!"),
    ];

    #[test]
    fn who_is_called_and_when() {
        for (reason, room, holds, expected) in TABLE {
            let facts = DecisionFacts {
                reason: *reason,
                room: *room,
                is_blocked: holds.contains("blocked"),
                is_quiet: holds.contains("quiet"),
                has_device: holds.contains("device"),
                is_looking: holds.contains("looking"),
                is_hot: holds.contains("hot"),
                is_shown: holds.contains("shown"),
            };
            let NotificationDecision { inbox, ring } = decide(facts, Duration::from_secs(60));
            let inbox = if inbox == Switch::On { "I" } else { "" };
            let ring = match ring {
                PushTiming::No => "",
                PushTiming::Now => "!",
                PushTiming::Later(after_ms) => {
                    assert_eq!(after_ms, 60_000);
                    "~"
                }
            };
            let follows = [inbox, ring].concat();
            let follows = if follows.is_empty() { "-" } else { &follows };
            assert_eq!(follows, *expected, "{reason:?} in a room set to {room:?}, {holds:?}");
        }
    }
}
