//! Suspending users by script: who may do it, which sessions it ends, and that late updates change nothing.

use madang_model::id::SessionId;
use madang_model::row::{AuditAction, AuditRow, Effect, Row, StaffRole, SuspendedRow, Until, table};

use crate::command::{AccountOp, Authority, Op, Outcome, Refusal, StaffOp};
use crate::event::{SessionEnd, ShardEvent};
use crate::test_shard::{TestShard, user};

/// One shard that is both the staff shard and the shard of every user.
fn with_moderator() -> TestShard {
    let mut shard = TestShard::with_users(&["minji", "mod"]);
    let op = StaffOp::Appoint { user: user("mod"), role: Some(StaffRole::Moderator) };
    shard.apply(Op::Staff { by: user("root"), standing: Authority::Named, op }).unwrap();
    shard
}

impl TestShard {
    fn log_in(&mut self, session: u8) -> Outcome {
        let (session, token_hash, device) = (SessionId([session; 16]), [0; 32], String::new());
        let op = AccountOp::OpenSession { session, token_hash, device, sessions_max: 5, checked: None };
        self.tell("minji", op)
    }

    fn desk(&mut self, by: &str, op: StaffOp) -> Outcome {
        self.apply(Op::Staff { by: user(by), standing: Authority::Listed, op })
    }

    fn suspended(&self) -> Vec<u8> {
        let ended = self.events.iter().filter_map(|event| match event {
            ShardEvent::SessionEnded { session, why: SessionEnd::Suspended, .. } => Some(session.0[0]),
            _ => None,
        });
        ended.collect()
    }

    fn acts(&self) -> Vec<AuditAction> {
        let audit = self.base.0.iter().filter(|((table, _), _)| *table == table::id::AUDIT);
        audit.map(|(_, row)| AuditRow::decode(row).unwrap().act).collect()
    }
}

fn suspend(until: Until) -> StaffOp {
    StaffOp::Suspend { user: user("minji"), until, reason: "spam".into(), for_ms: None }
}

#[test]
fn who_is_suspended_is_out_on_all_devices_and_comes_back_when_restored() {
    let mut shard = with_moderator();
    shard.log_in(1).unwrap();
    shard.log_in(2).unwrap();
    assert_eq!(shard.desk("minji", suspend(Until::FOREVER)), Err(Refusal::NotStaff));
    shard.desk("mod", suspend(Until::FOREVER)).unwrap();
    shard.desk("mod", suspend(Until::FOREVER)).unwrap();
    let out = shard.effects();
    assert_eq!(out.len(), 1, "a repeat tells nobody");
    shard.apply(Op::Effect(out[0].clone())).unwrap();
    assert_eq!(shard.suspended(), [1, 2]);
    let refused = Refusal::Suspended { reason: "spam".into(), retry_after_ms: None };
    assert_eq!(refused.to_string(), "this account is suspended: spam");
    assert_eq!(shard.log_in(3), Err(refused.clone()));

    shard.desk("mod", StaffOp::Restore(user("minji"))).unwrap();
    shard.desk("mod", StaffOp::Restore(user("minji"))).unwrap();
    assert_eq!(shard.log_in(3), Err(refused), "not before its shard has heard of it");
    shard.apply(Op::Effect(shard.effects()[1].clone())).unwrap();
    shard.log_in(3).unwrap();
    shard.apply(Op::Effect(out[0].clone())).unwrap();
    assert_eq!(shard.suspended(), [1, 2], "what comes late, or twice, is old");
    shard.log_in(4).unwrap();
    let (until, reason) = (Until::FOREVER, "spam".to_owned());
    let (suspended, restored) = (
        AuditAction::Suspended { user: user("minji"), until, reason },
        AuditAction::Restored { user: user("minji") },
    );
    assert_eq!(shard.acts()[1..], [suspended, restored], "each act once");
}

#[test]
fn a_suspension_ends_by_itself_and_says_when() {
    let mut shard = with_moderator();
    shard.desk("mod", suspend(Until(100))).unwrap();
    shard.apply(Op::Effect(shard.effects()[0].clone())).unwrap();
    shard.now = 40;
    let refused = shard.log_in(1).unwrap_err();
    assert!(matches!(refused, Refusal::Suspended { retry_after_ms: Some(60), .. }), "{refused:?}");
    shard.now = 100;
    shard.log_in(1).unwrap();
    let over = SuspendedRow { until: Until(100), reason: String::new(), version: 99, at_ms: 0 };
    shard.apply(Op::Effect(Effect::Suspended { user: user("minji"), now: over })).unwrap();
    assert!(shard.suspended().is_empty(), "what is over when it is heard ends nothing");
}

#[test]
fn nobody_suspends_the_staff_or_themselves() {
    let mut shard = with_moderator();
    let of = |name| StaffOp::Suspend {
        user: user(name),
        until: Until::FOREVER,
        reason: String::new(),
        for_ms: None,
    };
    assert_eq!(shard.desk("mod", of("mod")), Err(Refusal::Yourself));
    let op = StaffOp::Appoint { user: user("other"), role: Some(StaffRole::Moderator) };
    shard.apply(Op::Staff { by: user("root"), standing: Authority::Named, op }).unwrap();
    assert_eq!(shard.desk("mod", of("other")), Err(Refusal::OfStaff));
    let named = Op::Staff { by: user("root"), standing: Authority::Named, op: of("other") };
    assert_eq!(shard.apply(named), Err(Refusal::OfStaff), "not even an admin: dismissed first");
}
