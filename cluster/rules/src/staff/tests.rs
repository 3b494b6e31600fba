//! Staff and reports by script: who may change a report, and that every action is audited.

use madang_model::id::{LinkSecret, ReportId, UserId};
use madang_model::row::{
    AuditAction, AuditRow, Reason, ReportQuote, ReportState, ReportTarget, Row, StaffRole, table,
};

use crate::command::{Authority, Command, Op, Outcome, Refusal, StaffOp, SweepOp};
use crate::command_scope::ShardCounters;
use crate::room::links::link_id;
use crate::rows::{MemoryBase, RowSet};
use crate::shard::apply;
use crate::staff::sign_up_links::INVITATIONS_MAX;
use crate::test_shard::TestShard;

const REPORT: ReportId = ReportId([1; 16]);

#[derive(Default)]
struct Desk {
    base: MemoryBase,
    counters: ShardCounters,
    at_ms: u64,
}

impl Desk {
    /// With a report in the queue, and two moderators whom `root` appointed.
    fn new() -> Self {
        let mut desk = Self::default();
        desk.run("jun", report()).unwrap();
        for name in ["mod1", "mod2"] {
            desk.named("root", appoint(name, Some(StaffRole::Moderator))).unwrap();
        }
        desk
    }

    fn run(&mut self, by: &str, op: StaffOp) -> Outcome {
        self.decide(by, Authority::Listed, op)
    }

    fn named(&mut self, by: &str, op: StaffOp) -> Outcome {
        self.decide(by, Authority::Named, op)
    }

    fn decide(&mut self, by: &str, standing: Authority, op: StaffOp) -> Outcome {
        self.at_ms += 1;
        let command = Command::by_node(self.at_ms, Op::Staff { by: user(by), standing, op });
        let mut rows = RowSet::new(&self.base);
        let outcome = apply(&mut rows, &mut self.counters, &mut Vec::new(), &command).unwrap();
        let writes = rows.into_writes();
        if outcome.is_err() {
            assert!(writes.is_empty(), "a refusal changes nothing");
        }
        self.base.write(writes);
        outcome
    }

    fn state(&self) -> ReportState {
        RowSet::new(&self.base).load(table::REPORT, &REPORT).unwrap().unwrap().state
    }

    fn audit(&self) -> Vec<AuditRow> {
        let of_audit = self.base.0.iter().filter(|((table, _), _)| *table == table::id::AUDIT);
        of_audit.map(|(_, row)| AuditRow::decode(row).unwrap()).collect()
    }

    fn queue(&self) -> Vec<u8> {
        let of_queue = self.base.0.keys().filter(|(table, _)| *table == table::id::REPORT_QUEUE);
        of_queue.map(|(_, key)| key[0]).collect()
    }
}

fn user(name: &str) -> UserId {
    UserId::parse(name).unwrap()
}

fn report() -> StaffOp {
    let quoted = ReportQuote { seq: 3, at_ms: 1, user: user("bad"), text: "buy".into() };
    StaffOp::Report {
        report: REPORT,
        target: ReportTarget::User(user("bad")),
        reason: Reason::Spam,
        note: String::new(),
        context: vec![quoted],
        is_unverified: false,
    }
}

#[test]
fn a_report_keeps_that_its_words_are_unverified() {
    let (mut shard, mut op) = (crate::test_shard::TestShard::default(), report());
    if let StaffOp::Report { is_unverified, .. } = &mut op {
        *is_unverified = true;
    }
    shard.apply(Op::Staff { by: user("jun"), standing: Authority::Listed, op }).unwrap();
    assert!(shard.load(table::REPORT, &REPORT).unwrap().is_unverified);
}

fn go(to: ReportState) -> StaffOp {
    StaffOp::Move { report: REPORT, to, note: "n".into() }
}

fn appoint(name: &str, role: Option<StaffRole>) -> StaffOp {
    StaffOp::Appoint { user: user(name), role }
}

#[test]
fn a_report_goes_from_open_to_taken_to_closed_and_stands_once_in_the_queue() {
    let mut desk = Desk::new();
    assert_eq!(desk.run("mod1", go(ReportState::Resolved)), Err(Refusal::ReportNotTaken));
    desk.run("mod1", go(ReportState::Taken)).unwrap();
    desk.run("mod1", go(ReportState::Taken)).unwrap();
    assert_eq!(desk.queue(), [ReportState::Taken.number()]);
    desk.run("mod1", go(ReportState::Resolved)).unwrap();
    assert_eq!((desk.state(), desk.queue()), (ReportState::Resolved, vec![3]));
    assert_eq!(desk.run("mod1", go(ReportState::Taken)), Err(Refusal::ReportClosed));
    desk.run("jun", report()).unwrap();
    assert_eq!(desk.state(), ReportState::Resolved, "the same report is not heard twice");
}

#[test]
fn only_one_takes_a_report_and_only_an_admin_takes_it_over() {
    let mut desk = Desk::new();
    desk.run("mod1", go(ReportState::Taken)).unwrap();
    for to in [ReportState::Taken, ReportState::Dismissed, ReportState::Open] {
        assert_eq!(desk.run("mod2", go(to)), Err(Refusal::ReportTaken));
    }
    desk.named("root", go(ReportState::Taken)).unwrap();
    assert_eq!(desk.run("mod1", go(ReportState::Resolved)), Err(Refusal::ReportTaken));
    desk.named("root", go(ReportState::Dismissed)).unwrap();
    assert_eq!(desk.run("mod1", go(ReportState::Open)), Err(Refusal::ReportClosed));
    desk.named("root", go(ReportState::Open)).unwrap();
    desk.run("mod2", go(ReportState::Taken)).unwrap();
}

#[test]
fn nobody_acts_beyond_their_role() {
    let mut desk = Desk::new();
    assert_eq!(desk.run("jun", go(ReportState::Taken)), Err(Refusal::NotStaff));
    assert_eq!(desk.run("mod1", appoint("jun", Some(StaffRole::Moderator))), Err(Refusal::NotStaff));
    desk.named("root", appoint("mod1", None)).unwrap();
    assert_eq!(desk.run("mod1", go(ReportState::Taken)), Err(Refusal::NotStaff));
    desk.named("root", appoint("mod2", Some(StaffRole::Admin))).unwrap();
    desk.run("mod2", appoint("jun", Some(StaffRole::Moderator))).unwrap();
    desk.run("jun", go(ReportState::Taken)).unwrap();
    let unknown = StaffOp::Move { report: ReportId([9; 16]), to: ReportState::Taken, note: String::new() };
    assert_eq!(desk.run("jun", unknown), Err(Refusal::NoReport));
}

#[test]
fn every_act_is_written_down_once_and_with_who_did_it() {
    let mut desk = Desk::new();
    desk.run("mod1", go(ReportState::Taken)).unwrap();
    desk.run("mod1", go(ReportState::Taken)).unwrap();
    desk.run("mod2", go(ReportState::Resolved)).unwrap_err();
    desk.run("mod1", go(ReportState::Dismissed)).unwrap();
    desk.named("root", appoint("mod2", None)).unwrap();
    desk.named("root", appoint("mod2", None)).unwrap();
    let moderator = Some(StaffRole::Moderator);
    let appointed =
        |name, role| AuditRow { by: user("root"), act: AuditAction::Appointed { user: user(name), role } };
    let moved = |state| {
        let act = AuditAction::Report { report: REPORT, state, note: "n".into() };
        AuditRow { by: user("mod1"), act }
    };
    let expected = [
        appointed("mod1", moderator),
        appointed("mod2", moderator),
        moved(ReportState::Taken),
        moved(ReportState::Dismissed),
        appointed("mod2", None),
    ];
    assert_eq!(desk.audit(), expected);
}

const SECRET: LinkSecret = LinkSecret([9; 16]);

fn invite(for_ms: Option<u64>, uses_max: u32) -> StaffOp {
    StaffOp::Invite { secret: SECRET, for_ms, uses_max: Some(uses_max), makes_admin: false }
}

#[test]
fn an_invitation_admits_as_many_user_names_as_it_says() {
    let mut desk = Desk::new();
    let take = || StaffOp::UseInvitation(SECRET);
    assert_eq!(desk.run("ann", take()), Err(Refusal::InvitationUnknown));
    assert_eq!(desk.run("mod1", invite(None, 2)), Err(Refusal::NotStaff), "only admins invite");
    desk.named("root", invite(None, 2)).unwrap();
    for name in ["ann", "ann", "ben", "ann"] {
        desk.run(name, take()).unwrap();
    }
    assert_eq!(desk.run("cho", take()), Err(Refusal::InvitationUsedUp));
    let link = link_id(&SECRET);
    for _ in 0..2 {
        desk.run("ben", StaffOp::ReturnInvitation(link)).unwrap();
    }
    desk.run("cho", take()).unwrap();
    assert_eq!(desk.run("ben", take()), Err(Refusal::InvitationUsedUp), "a use is returned once");
    desk.named("root", StaffOp::RevokeInvitation(link)).unwrap();
    assert_eq!(desk.run("ann", take()), Err(Refusal::InvitationUnknown));
    let acts: Vec<AuditAction> = desk.audit().into_iter().skip(2).map(|row| row.act).collect();
    assert_eq!(acts, [AuditAction::Invited { link }, AuditAction::InvitationRevoked { link }]);
}

#[test]
fn an_invitation_expires_and_makes_room_for_others() {
    let mut desk = Desk::new();
    desk.named("root", invite(Some(10), 1)).unwrap();
    desk.at_ms += 10;
    assert_eq!(desk.run("ann", StaffOp::UseInvitation(SECRET)), Err(Refusal::InvitationExpired));
    let other = |number: u64| {
        let secret = LinkSecret(u128::from(number).to_be_bytes());
        StaffOp::Invite { secret, for_ms: None, uses_max: None, makes_admin: false }
    };
    for number in 1..=INVITATIONS_MAX {
        desk.named("root", other(number)).unwrap();
    }
    let full = Refusal::TooMany { what: "invitations".into(), max: INVITATIONS_MAX };
    assert_eq!(desk.named("root", other(0)), Err(full));
}

#[test]
fn admins_mark_a_few_default_rooms_and_each_change_is_audited_once() {
    use madang_model::id::RoomId;
    use madang_model::row::Switch::{Off, On};

    use crate::staff::default_rooms::DEFAULT_ROOMS_MAX;

    let set = |number: u64, to| StaffOp::SetDefaultRoom(RoomId(u128::from(number).to_be_bytes()), to);
    let mut desk = Desk::new();
    let before = desk.audit().len();
    assert_eq!(desk.run("mod1", set(0, On)), Err(Refusal::NotStaff));
    for (by, to, acts) in
        [("root", Off, 0), ("root", On, 1), ("root", On, 1), ("other", On, 2), ("root", Off, 3)]
    {
        desk.named(by, set(0, to)).unwrap();
        assert_eq!(desk.audit().len(), before + acts, "{by} {to:?}");
    }
    for number in 1..=DEFAULT_ROOMS_MAX {
        desk.named("root", set(number, On)).unwrap();
    }
    let full = Refusal::TooMany { what: "default rooms".into(), max: DEFAULT_ROOMS_MAX };
    assert_eq!(desk.named("root", set(0, On)), Err(full));
    desk.named("other", set(1, On)).unwrap();
}

#[test]
fn quotes_end_only_while_the_report_stays_closed() {
    let mut shard = TestShard::default();
    let mut has_quotes_after = |now, op| {
        shard.now = now;
        shard.apply(op).unwrap();
        !shard.load(table::REPORT, &REPORT).unwrap().context.is_empty()
    };
    let by_root = |op| Op::Staff { by: user("root"), standing: Authority::Named, op };
    let moved = |to| by_root(StaffOp::Move { report: REPORT, to, note: String::new() });
    let end = |closed_ms| Op::Sweep(SweepOp::EndQuotes { report: REPORT, closed_ms });
    assert!(has_quotes_after(1, by_root(report())));
    assert!(has_quotes_after(2, moved(ReportState::Taken)));
    assert!(has_quotes_after(3, end(2)), "it is not closed");
    assert!(has_quotes_after(4, moved(ReportState::Dismissed)));
    assert!(has_quotes_after(5, end(2)), "it was closed later");
    assert!(!has_quotes_after(6, end(4)));
}

#[test]
fn of_two_admins_who_step_down_at_the_same_time_one_stays() {
    let mut shard = crate::test_shard::TestShard::default();
    for name in ["ann", "ben"] {
        let op = appoint(name, Some(StaffRole::Admin));
        shard.apply(Op::Staff { by: user("root"), standing: Authority::Named, op }).unwrap();
    }
    let mut step_down = |name: &str, remaining: &str| {
        let op = StaffOp::StepDown { role: Some(StaffRole::Moderator), remaining: user(remaining) };
        shard.apply(Op::Staff { by: user(name), standing: Authority::Listed, op }).err()
    };
    assert_eq!(step_down("ann", "ben"), None);
    assert_eq!(step_down("ben", "ann"), Some(Refusal::OfStaff));
    assert_eq!(step_down("ben", "ben"), Some(Refusal::OfStaff));
    let roles = ["ann", "ben"].map(|name| shard.load(table::STAFF, &user(name)).unwrap().role);
    assert_eq!(roles, [StaffRole::Moderator, StaffRole::Admin]);
}
