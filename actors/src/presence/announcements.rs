//! Which recent changes in this node's tables its listeners have been notified of. Pure.
//!
//! A home publishes each change to every table, and announces it only to the nodes with listeners. So an update without an announcement
//! is usual. But after a fault the announcement may be lost, and the node then announces such updates itself. It always does that
//! for what it learns from a whole list. Whichever of the two comes second is dropped.

use std::collections::BTreeMap;
use std::time::Duration;

use madang_model::id::UserId;
use tokio::time::Instant;

use crate::session::views::VisiblePresence;

/// For how long a change is repeated after a fault.
const RECENT_FOR: Duration = Duration::from_secs(10);

/// Who finds the listeners for a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AnnouncedBy {
    /// The user's home, for all nodes.
    Home,
    /// This node, for itself.
    Table,
}

/// The newest change of each user. Bounded by the changes of twice [`RECENT_FOR`].
#[derive(Debug, Default)]
pub(super) struct Announcements {
    by_user: BTreeMap<UserId, RecentChange>,
    pruned: Option<Instant>,
}

#[derive(Debug)]
struct RecentChange {
    shown: VisiblePresence,
    /// `None`: it is only published.
    announced: Option<AnnouncedBy>,
    at: Instant,
}

impl Announcements {
    /// The table has changed, and `by` is to announce that. Returns whether this node has to.
    pub(super) fn on_published(
        &mut self,
        user: &UserId,
        shown: &VisiblePresence,
        by: AnnouncedBy,
        now: Instant,
    ) -> bool {
        if self
            .by_user
            .get(user)
            .is_some_and(|known| known.shown == *shown && known.announced == Some(AnnouncedBy::Home))
        {
            return false;
        }
        let announced = Some(by).filter(|by| *by == AnnouncedBy::Table);
        self.record(user, RecentChange { shown: shown.clone(), announced, at: now });
        announced.is_some()
    }

    /// A home has published what the table had already, as one does that began without a table. Its announcement is no news.
    pub(super) fn on_same_published(&mut self, user: &UserId, shown: &VisiblePresence, now: Instant) {
        if self.by_user.get(user).is_none_or(|known| known.shown == *shown && known.announced.is_some()) {
            let announced = Some(AnnouncedBy::Table);
            self.record(user, RecentChange { shown: shown.clone(), announced, at: now });
        }
    }

    /// The home's announcement has arrived. Returns whether the listeners get it.
    pub(super) fn on_announcement(&mut self, user: &UserId, shown: &VisiblePresence, now: Instant) -> bool {
        match self.by_user.get(user).map(|known| (known.shown == *shown, known.announced)) {
            Some((true, Some(AnnouncedBy::Table))) => return false,
            // The announcement of a newer update is still to come.
            Some((false, None)) => {}
            _ => self.record(
                user,
                RecentChange { shown: shown.clone(), announced: Some(AnnouncedBy::Home), at: now },
            ),
        }
        true
    }

    /// There was a fault. Returns the updates without an announcement, which this node now announces.
    pub(super) fn on_fault(&mut self, now: Instant) -> Vec<(UserId, VisiblePresence)> {
        let open = self
            .by_user
            .iter_mut()
            .filter(|(_, known)| known.announced.is_none() && now - known.at < RECENT_FOR);
        let announce = |(user, known): (&UserId, &mut RecentChange)| {
            known.announced = Some(AnnouncedBy::Table);
            (user.clone(), known.shown.clone())
        };
        open.map(announce).collect()
    }

    /// All recent changes, also those of homes on other nodes, which this node may succeed.
    pub(super) fn recent(&self, now: Instant) -> Vec<(UserId, VisiblePresence)> {
        let recent = self.by_user.iter().filter(|(_, known)| now - known.at < RECENT_FOR);
        recent.map(|(user, known)| (user.clone(), known.shown.clone())).collect()
    }

    /// Whether a newer change than this one is known.
    pub(super) fn is_outdated(&self, user: &UserId, shown: &VisiblePresence) -> bool {
        self.by_user.get(user).is_some_and(|known| known.shown != *shown)
    }

    fn record(&mut self, user: &UserId, change: RecentChange) {
        if self.pruned.is_none_or(|pruned| change.at - pruned >= RECENT_FOR) {
            self.pruned = Some(change.at);
            self.by_user.retain(|_, known| change.at - known.at < RECENT_FOR);
        }
        self.by_user.insert(user.clone(), change);
    }
}

#[cfg(test)]
mod tests {
    use super::AnnouncedBy::{Home, Table};
    use super::*;
    use crate::session::views::Availability::{self, Idle, Online};
    use crate::tests::fake_cluster::user;

    #[derive(Clone, Copy)]
    enum Step {
        Publish(Availability, AnnouncedBy),
        PublishSame(Availability),
        Announcement(Availability),
        Fault,
        LongPause,
    }
    use Step::{Announcement, Fault, LongPause, Publish, PublishSame};

    #[track_caller]
    fn check(steps: &[Step], pushed: &[Availability]) {
        let (mut known, jun, mut now, mut got) =
            (Announcements::default(), user("jun"), Instant::now(), Vec::new());
        let shown = |state| VisiblePresence { state, ..VisiblePresence::default() };
        for step in steps {
            match *step {
                Publish(state, by) => {
                    got.extend(known.on_published(&jun, &shown(state), by, now).then_some(state))
                }
                Announcement(state) => {
                    got.extend(known.on_announcement(&jun, &shown(state), now).then_some(state))
                }
                PublishSame(state) => known.on_same_published(&jun, &shown(state), now),
                Fault => got.extend(known.on_fault(now).into_iter().map(|(_, shown)| shown.state)),
                LongPause => now += RECENT_FOR,
            }
        }
        assert_eq!(got, pushed);
    }

    #[test]
    fn a_change_is_pushed_once_in_whichever_order_it_arrives() {
        check(&[Publish(Online, Home), Announcement(Online), Fault], &[Online]);
        check(&[Announcement(Online), Publish(Online, Home), Fault], &[Online]);
        check(&[Publish(Online, Table), Announcement(Online), Fault], &[Online]);
        check(&[Announcement(Online), Publish(Online, Table), Fault], &[Online]);
        check(&[Publish(Online, Home), Fault, Announcement(Online), Fault], &[Online]);
        check(
            &[Publish(Online, Table), Publish(Idle, Home), Publish(Online, Home), Announcement(Online)],
            &[Online, Online],
        );
    }

    #[test]
    fn what_a_new_home_publishes_again_is_pushed_only_if_the_listeners_lack_it() {
        check(&[PublishSame(Online), Announcement(Online), Fault], &[]);
        check(
            &[Publish(Online, Home), Announcement(Online), PublishSame(Online), Announcement(Online)],
            &[Online],
        );
        check(&[Publish(Online, Home), PublishSame(Online), Announcement(Online)], &[Online]);
        check(&[Announcement(Idle), PublishSame(Online), Announcement(Online)], &[Idle, Online]);
    }

    #[test]
    fn only_the_newest_change_of_a_user_is_repeated_and_only_for_a_while() {
        let (mut known, began) = (Announcements::default(), Instant::now());
        let shown = |state| VisiblePresence { state, ..VisiblePresence::default() };
        known.on_published(&user("ara"), &shown(Online), Home, began);
        for state in [Online, Idle] {
            known.on_published(&user("jun"), &shown(state), Home, began + RECENT_FOR / 2);
        }
        assert_eq!(known.recent(began + RECENT_FOR), [(user("jun"), shown(Idle))]);
        known.on_published(&user("bora"), &shown(Online), Table, began + 2 * RECENT_FOR);
        assert_eq!(known.by_user.len(), 1);
    }

    #[test]
    fn a_recent_update_without_an_announcement_is_pushed_only_after_a_fault() {
        check(&[Publish(Online, Home)], &[]);
        check(&[Publish(Online, Home), Publish(Idle, Home), Announcement(Online), Fault], &[Online, Idle]);
        check(&[Publish(Online, Home), LongPause, Fault], &[]);
    }
}
