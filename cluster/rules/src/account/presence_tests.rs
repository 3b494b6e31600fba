//! Visibility, status and last activity, by script.

use madang_model::row::{PresenceRow, Status, Visibility, table};
use proptest::prelude::*;

use crate::command::{AccountOp, PresenceOp, Refusal, StatusChange};
use crate::event::ShardEvent;
use crate::test_shard::{TestShard, user};

impl TestShard {
    fn presence(&mut self, op: PresenceOp) {
        self.tell("minji", AccountOp::Presence(op)).unwrap();
    }

    fn row(&self) -> PresenceRow {
        self.load(table::PRESENCE, &user("minji")).unwrap_or_default()
    }

    /// What others heard.
    fn told(&self) -> Vec<&PresenceRow> {
        let rows = self.events.iter().filter_map(|event| match event {
            ShardEvent::Presence { row, .. } => Some(row),
            _ => None,
        });
        rows.collect()
    }
}

fn lunch() -> Status {
    Status { text: "lunch".into(), emoji: String::new(), expires_ms: Some(9) }
}

#[test]
fn what_is_shown_is_kept_and_told_once() {
    let mut shard = TestShard::with_users(&["minji"]);
    let hide =
        PresenceOp::Show { visibility: Some(Visibility::Invisible), status: None, status_for_ms: None };
    let say =
        PresenceOp::Show { visibility: None, status: Some(StatusChange::Set(lunch())), status_for_ms: None };
    for op in [&hide, &hide, &say, &say] {
        shard.presence(op.clone());
    }
    let shown =
        PresenceRow { visibility: Visibility::Invisible, status: Some(lunch()), ..PresenceRow::default() };
    assert_eq!(shard.row(), shown);
    assert_eq!(shard.told().len(), 2, "what changes nothing is no news");
    shard.presence(PresenceOp::Show {
        visibility: None,
        status: Some(StatusChange::Clear),
        status_for_ms: None,
    });
    assert_eq!(shard.row().status, None);
}

#[test]
fn the_last_activity_moves_only_forwards_and_is_no_news() {
    let mut shard = TestShard::with_users(&["minji"]);
    for last_active_ms in [5, 9, 7] {
        shard.presence(PresenceOp::WentOffline { last_active_ms });
    }
    assert_eq!((shard.row().last_active_ms, shard.told().len()), (9, 0));
}

#[test]
fn nobody_without_an_account_shows_anything() {
    let offline = AccountOp::Presence(PresenceOp::WentOffline { last_active_ms: 1 });
    let refused = TestShard::default().tell("minji", offline);
    assert_eq!(refused, Err(Refusal::NoUser));
}

fn op() -> impl Strategy<Value = PresenceOp> {
    let visibility = prop_oneof![Just(Visibility::Visible), Just(Visibility::Invisible)];
    let status = prop_oneof![Just(StatusChange::Clear), Just(StatusChange::Set(lunch()))];
    prop_oneof![
        (prop::option::of(visibility), prop::option::of(status))
            .prop_map(|(visibility, status)| PresenceOp::Show { visibility, status, status_for_ms: None }),
        (0..20_u64).prop_map(|last_active_ms| PresenceOp::WentOffline { last_active_ms }),
    ]
}

proptest! {
    /// Repeats change nothing, and the feed publishes what is stored.
    #[test]
    fn repeats_change_nothing(ops in prop::collection::vec(op(), 1..30)) {
        let (mut once, mut twice) = (TestShard::with_users(&["minji"]), TestShard::with_users(&["minji"]));
        for op in ops {
            once.presence(op.clone());
            twice.presence(op.clone());
            twice.presence(op);
        }
        prop_assert_eq!(&once.base, &twice.base);
        prop_assert_eq!(&once.told(), &twice.told());
        if let Some(told) = once.told().last() {
            prop_assert_eq!(
                (told.visibility, &told.status),
                (once.row().visibility, &once.row().status)
            );
        }
    }
}
