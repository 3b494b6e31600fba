use std::time::Duration;

use madang_model::id::RoomId;
use madang_model::row::{
    DeliveredNotification, NotificationReason, NotificationSubject, ShownCounts, Switch,
};
use madang_rules::command::{NotificationDelivery, NotificationIntent, NotificationOp, PushTiming};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::decision::Urgency;
use super::machine::{
    AttemptLimits, NotifierEffect, NotifierMachine, SENT_WITHIN, STORED_WITHIN, WAITING_MAX,
};
use super::mailbox::{AttemptOutcome, NewNotification, NotifierMessage};
use crate::test_values::user;

const SUBJECT: NotificationSubject = NotificationSubject::Room(RoomId([1; 16]));

/// A machine with its clock. Each step returns its effects as words.
struct Notifier(NotifierMachine, Instant);

fn intent(seq: u64) -> NotificationIntent {
    let (reason, by) = (NotificationReason::Direct, user("minji"));
    NotificationIntent {
        subject: SUBJECT,
        reason,
        by,
        seq,
        at_ms: seq,
        inbox: Switch::On,
        ring: PushTiming::Now,
    }
}

impl Notifier {
    fn with_limits(of_crowds: usize, in_all: usize) -> Self {
        let mut machine = NotifierMachine::default();
        machine.limits = AttemptLimits { of_crowds, of_groups: in_all, in_all };
        Self(machine, Instant::now())
    }

    fn after(&mut self, time: Duration) -> String {
        self.1 += time;
        let change = |(user, op): &(_, NotificationOp)| {
            format!("{user} {}", format!("{op:?}").split('(').next().unwrap())
        };
        let word = |effect| match effect {
            NotifierEffect::Attempt(_, attempt) => {
                format!("send {} ({} coming)", attempt.key.0, attempt.coming.len())
            }
            NotifierEffect::Store(changes) => {
                format!("store {}", Vec::from_iter(changes.iter().map(change)).join(" + "))
            }
            NotifierEffect::Confirm(_) => "confirm".to_owned(),
            NotifierEffect::Review((user, _)) => format!("review {user}"),
            NotifierEffect::PollQueue(_) => "poll".to_owned(),
        };
        Vec::from_iter(self.0.effects(self.1).into_iter().map(word)).join(", ")
    }

    fn receive(&mut self, message: NotifierMessage) -> String {
        self.0.receive(message, self.1);
        self.after(Duration::ZERO)
    }

    fn notify(&mut self, seq: u64, all: &[(&str, Urgency)]) -> String {
        let new = |(name, urgency): &(&str, Urgency)| {
            let (user, intent, urgency) = (user(name), intent(seq), *urgency);
            (
                NewNotification {
                    user,
                    intent,
                    urgency,
                    is_sent_first: true,
                    displaces: None,
                    prepared: None,
                },
                oneshot::channel().0,
            )
        };
        self.receive(NotifierMessage::Notify(all.iter().map(new).collect()))
    }

    fn sent(&mut self, name: &str, seq: u64) -> String {
        let (entry, counts) = (intent(seq).entry(), ShownCounts::default());
        let shown = Some(DeliveredNotification { entry, edits: 0, devices: Vec::new(), counts });
        let delivery = NotificationDelivery {
            subject: SUBJECT,
            seq,
            at_ms: seq,
            reached: Vec::new(),
            again_after_ms: None,
            shown,
            is_postponed: false,
        };
        let outcome = AttemptOutcome {
            changes: vec![NotificationOp::Delivered(Box::new(delivery))],
            again_after: None,
        };
        self.receive(NotifierMessage::Attempted((user(name), SUBJECT), outcome))
    }

    fn stored(&mut self) -> String {
        self.receive(NotifierMessage::Stored(true))
    }
}

#[test]
fn results_share_a_command_and_no_send_waits_for_one() {
    let mut notifier = Notifier::with_limits(9, 9);
    notifier.notify(1, &[("ara", Urgency::First), ("jun", Urgency::First), ("mia", Urgency::First)]);
    assert_eq!(notifier.sent("ara", 1) + &notifier.sent("jun", 1), "");
    assert_eq!(notifier.after(STORED_WITHIN), "store ara Sent + jun Sent");
    assert_eq!(notifier.notify(1, &[("sol", Urgency::First)]), "send sol (1 coming)");
    assert_eq!(notifier.sent("mia", 1) + &notifier.sent("sol", 1), "");
    assert_eq!(notifier.stored(), "confirm, confirm, store mia Sent + sol Sent");
    assert_eq!(notifier.receive(NotifierMessage::Stored(false)), "", "the fan-out repeats them");
    assert_eq!(notifier.0.wake_at(), None);
}

#[test]
fn what_takes_long_or_is_asked_for_is_put_into_the_queue_and_sent_once() {
    let settle = |notifier: &mut Notifier| {
        notifier.receive(NotifierMessage::Settle(user("jun"), oneshot::channel().0))
    };
    for is_asked in [false, true] {
        let mut notifier = Notifier::with_limits(9, 9);
        notifier.notify(1, &[("jun", Urgency::First)]);
        assert_eq!(if is_asked { settle(&mut notifier) } else { notifier.after(SENT_WITHIN) }, "");
        assert_eq!(notifier.after(STORED_WITHIN), "store jun CallAnew");
        assert_eq!(notifier.stored(), if is_asked { "confirm, confirm" } else { "confirm" });
        assert_eq!(settle(&mut notifier), "confirm");
        assert_eq!(notifier.sent("jun", 1), "store jun Delivered");
        assert_eq!(notifier.stored(), "");
    }
}

#[test]
fn a_newer_notice_follows_the_one_under_way_and_a_missed_review_is_made_up_for() {
    let mut notifier = Notifier::with_limits(9, 9);
    notifier.notify(1, &[("jun", Urgency::First)]);
    assert_eq!(notifier.notify(2, &[("jun", Urgency::First)]), "");
    assert_eq!(notifier.receive(NotifierMessage::Reviewing(vec![user("jun"), user("mia")])), "");
    assert_eq!(notifier.sent("jun", 1), "store jun CallAnew + jun CallAnew + jun Delivered");
    assert_eq!(notifier.stored(), "confirm, confirm, review jun, send jun (0 coming)");
}

#[test]
fn what_is_urgent_goes_first_and_has_capacity_that_crowds_do_not_get() {
    let mut notifier = Notifier::with_limits(1, 2);
    assert_eq!(
        notifier.notify(1, &[("ara", Urgency::Crowd), ("bom", Urgency::Crowd)]),
        "send ara (1 coming)"
    );
    assert_eq!(
        notifier.notify(1, &[("jun", Urgency::Normal), ("mia", Urgency::First)]),
        "send mia (1 coming)"
    );
    assert_eq!(notifier.sent("ara", 1), "send jun (1 coming)");
    assert_eq!(notifier.sent("mia", 1), "");
}

#[test]
fn groups_cannot_take_the_capacity_of_what_is_urgent() {
    let mut notifier = Notifier::with_limits(1, 2);
    notifier.0.limits.of_groups = 1;
    assert_eq!(
        notifier.notify(1, &[("ara", Urgency::Normal), ("bom", Urgency::Normal)]),
        "send ara (1 coming)"
    );
    assert_eq!(notifier.notify(1, &[("mia", Urgency::First)]), "send mia (1 coming)");
}

#[test]
fn what_does_not_fit_into_memory_is_left_to_the_queue() {
    let names = Vec::from_iter((0..=WAITING_MAX).map(|number| format!("user{number}")));
    let mut notifier = Notifier::with_limits(0, 0);
    let stored =
        notifier.notify(1, &Vec::from_iter(names.iter().map(|name| (name.as_str(), Urgency::Crowd))));
    assert_eq!(
        (stored, notifier.stored()),
        (format!("store user{WAITING_MAX} CallAnew"), "confirm, poll".to_owned())
    );
}
