//! The handlers of reports, the staff and the audit log.

use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    AuditAction, AuditRow, Reason, ReportRow, ReportState, ReportTarget, RoomAuditAction, ServerAct,
    StaffRole,
};
use madang_protocol::accounts::Empty;
use madang_protocol::{Operation, staff as json};
use madang_service::service::caller::Caller;
use madang_service::service::{AuditView, NewReport, PeopleList, ReportView, ServiceError};

use super::dispatch::Operations;
use super::page_items;
use super::responses::role;
use super::room_settings::until_ms;

pub(super) async fn report(
    operations: &Operations,
    caller: &Caller,
    ask: json::MakeReport,
) -> Result<json::Reported, ServiceError> {
    let reported = match (ask.room, ask.seq, ask.user) {
        (Some(room), Some(seq), _) => NewReport::Message { room, seq },
        (_, _, Some(user)) => NewReport::User(user),
        _ => {
            let what = "either a message or a user is reported".to_owned();
            return Err(ServiceError::BadRequest { what });
        }
    };
    let note = ask.note.map_or_else(String::new, |note| note.into_string());
    let report = operations.service.report(caller, reported, reason_asked(ask.reason), note).await?;
    Ok(json::Reported { report })
}

pub(super) async fn reports(
    operations: &Operations,
    caller: &Caller,
    ask: json::ReportsPage,
) -> Result<json::Reports, ServiceError> {
    let limit = page_items(Operation::Reports, ask.limit);
    let state = state_asked(ask.state.unwrap_or(json::ReportState::Open));
    let PeopleList { items, next, .. } =
        operations.service.reports(caller, state, limit, ask.next.as_deref()).await?;
    Ok(json::Reports { reports: items.into_iter().map(report_answer).collect(), next })
}

pub(super) async fn move_report(
    operations: &Operations,
    caller: &Caller,
    ask: json::MoveReport,
) -> Result<json::Report, ServiceError> {
    let note = ask.note.map_or_else(String::new, |note| note.into_string());
    let moved = operations.service.move_report(caller, ask.report, state_asked(ask.state), note).await?;
    Ok(report_answer(moved))
}

pub(super) async fn delete_reported(
    operations: &Operations,
    caller: &Caller,
    ask: json::OfReport,
) -> Result<Empty, ServiceError> {
    operations.service.delete_reported(caller, ask.report).await?;
    Ok(Empty {})
}

pub(super) async fn members(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<json::Staff, ServiceError> {
    let staff = operations.service.staff(caller).await?.into_iter().map(|member| json::StaffMember {
        user: member.user,
        role: staff_role(Some(member.role)),
        by: member.by,
    });
    Ok(json::Staff { staff: staff.collect() })
}

pub(super) async fn appoint(
    operations: &Operations,
    caller: &Caller,
    ask: json::Appoint,
) -> Result<Empty, ServiceError> {
    let role = match ask.role {
        json::StaffRole::Moderator => Some(StaffRole::Moderator),
        json::StaffRole::Admin => Some(StaffRole::Admin),
        json::StaffRole::None => None,
    };
    operations.service.appoint(caller, ask.user, role).await?;
    Ok(Empty {})
}

pub(super) async fn audit(
    operations: &Operations,
    caller: &Caller,
    ask: json::AuditPage,
) -> Result<json::Audit, ServiceError> {
    let limit = page_items(Operation::Audit, ask.limit);
    let PeopleList { items, next, completeness } =
        operations.service.audit(caller, limit, ask.next.as_deref()).await?;
    Ok(json::Audit {
        entries: items.into_iter().map(audit_entry).collect(),
        next,
        stale: completeness.is_stale(),
        partial: completeness.is_partial(),
    })
}

fn report_answer(view: ReportView) -> json::Report {
    let ReportView { report, row } = view;
    let ReportRow { by, at_ms, target, reason, note, context, state, steps } = row;
    let (user, room, seq) = match target {
        ReportTarget::Message { room, seq, user } => (user, Some(room), Some(seq)),
        ReportTarget::User(user) => (user, None, None),
    };
    let context = context.into_iter().map(|quoted| json::QuotedMessage {
        seq: quoted.seq,
        at_ms: quoted.at_ms,
        user: quoted.user,
        text: quoted.text,
    });
    let steps = steps.into_iter().map(|step| json::ReportStep {
        at_ms: step.at_ms,
        by: step.by,
        state: report_state(step.state),
        note: step.note,
    });
    json::Report {
        report,
        by,
        at_ms,
        user,
        room,
        seq,
        reason: reason_answer(reason),
        note,
        context: context.collect(),
        state: report_state(state),
        steps: steps.collect(),
    }
}

fn audit_entry(view: AuditView) -> json::AuditEntry {
    let AuditView { at_ms, row: AuditRow { by, act } } = view;
    let act = match act {
        AuditAction::Appointed { user, role } => json::Act::Appointed { user, role: staff_role(role) },
        AuditAction::Report { report, state, note } => {
            json::Act::Report { report, state: report_state(state), note }
        }
        AuditAction::Suspended { user, until, reason } => {
            json::Act::Suspended { user, until_ms: until_ms(until), reason }
        }
        AuditAction::Restored { user } => json::Act::Restored { user },
        AuditAction::SessionEnded { user } => json::Act::SessionEnded { user },
        AuditAction::PasswordRenewed { user } => json::Act::PasswordRenewed { user },
        AuditAction::Readmitted { user } => json::Act::Readmitted { user },
        AuditAction::AccountDeleted { user } => json::Act::AccountDeleted { user },
        AuditAction::Invited { link } => json::Act::Invited { link },
        AuditAction::InvitationRevoked { link } => json::Act::InvitationRevoked { link },
        AuditAction::Server { key, act, room, user, seq } => server_act(key, act, (room, user, seq)),
        AuditAction::Room { room, user, act } => {
            let (deed, given, seq, reason) = match act {
                RoomAuditAction::Kicked => (json::RoomDeed::Kicked, None, None, None),
                RoomAuditAction::Role(given) => (json::RoomDeed::Role, Some(role(given)), None, None),
                RoomAuditAction::Banned { reason } => (json::RoomDeed::Banned, None, None, Some(reason)),
                RoomAuditAction::Unbanned => (json::RoomDeed::Unbanned, None, None, None),
                RoomAuditAction::Muted => (json::RoomDeed::Muted, None, None, None),
                RoomAuditAction::Unmuted => (json::RoomDeed::Unmuted, None, None, None),
                RoomAuditAction::Archived => (json::RoomDeed::Archived, None, None, None),
                RoomAuditAction::Unarchived => (json::RoomDeed::Unarchived, None, None, None),
                RoomAuditAction::Deleted => (json::RoomDeed::Deleted, None, None, None),
                RoomAuditAction::MessageDeleted { seq } => {
                    (json::RoomDeed::MessageDeleted, None, Some(seq), None)
                }
                RoomAuditAction::Configured { seq } => (json::RoomDeed::Configured, None, Some(seq), None),
                RoomAuditAction::LinkRevoked => (json::RoomDeed::LinkRevoked, None, None, None),
                RoomAuditAction::WebhookAdded => (json::RoomDeed::WebhookAdded, None, None, None),
                RoomAuditAction::WebhookRemoved => (json::RoomDeed::WebhookRemoved, None, None, None),
                RoomAuditAction::DefaultSet => (json::RoomDeed::DefaultSet, None, None, None),
                RoomAuditAction::DefaultUnset => (json::RoomDeed::DefaultUnset, None, None, None),
                RoomAuditAction::SignUpLinkMade => (json::RoomDeed::SignUpLinkMade, None, None, None),
            };
            json::Act::Room { room, user, deed, role: given, seq, reason }
        }
    };
    json::AuditEntry { at_ms, by, act }
}

/// What was done with the key `name`, or to it.
fn server_act(
    name: String,
    act: ServerAct,
    about: (Option<RoomId>, Option<UserId>, Option<u64>),
) -> json::Act {
    let deed = match act {
        ServerAct::KeyMade => return json::Act::KeyMade { name },
        ServerAct::KeyRevoked => return json::Act::KeyRevoked { name },
        ServerAct::UserCreated | ServerAct::UserChanged => json::KeyDeed::UserSet,
        ServerAct::RoomCreated => json::KeyDeed::RoomMade,
        ServerAct::RoomChanged => json::KeyDeed::RoomSet,
        ServerAct::MemberAdded => json::KeyDeed::MemberAdded,
        ServerAct::RoleChanged => json::KeyDeed::RoleSet,
        ServerAct::MemberRemoved => json::KeyDeed::MemberRemoved,
        ServerAct::MessageSent => json::KeyDeed::Sent,
        ServerAct::MessageFinished => json::KeyDeed::Finished,
        ServerAct::WebhookSet => json::KeyDeed::WebhookSet,
        ServerAct::WebhookRemoved => json::KeyDeed::WebhookDeleted,
    };
    let (room, user, seq) = about;
    json::Act::Server { name, deed, room, user, seq }
}

pub(super) fn staff_role(role: Option<StaffRole>) -> json::StaffRole {
    match role {
        Some(StaffRole::Moderator) => json::StaffRole::Moderator,
        Some(StaffRole::Admin) => json::StaffRole::Admin,
        None => json::StaffRole::None,
    }
}

fn state_asked(state: json::ReportState) -> ReportState {
    match state {
        json::ReportState::Open => ReportState::Open,
        json::ReportState::Taken => ReportState::Taken,
        json::ReportState::Resolved => ReportState::Resolved,
        json::ReportState::Dismissed => ReportState::Dismissed,
    }
}

fn report_state(state: ReportState) -> json::ReportState {
    match state {
        ReportState::Open => json::ReportState::Open,
        ReportState::Taken => json::ReportState::Taken,
        ReportState::Resolved => json::ReportState::Resolved,
        ReportState::Dismissed => json::ReportState::Dismissed,
    }
}

fn reason_asked(reason: json::Reason) -> Reason {
    match reason {
        json::Reason::Spam => Reason::Spam,
        json::Reason::Harassment => Reason::Harassment,
        json::Reason::Hate => Reason::Hate,
        json::Reason::Violence => Reason::Violence,
        json::Reason::Sexual => Reason::Sexual,
        json::Reason::Other => Reason::Other,
    }
}

fn reason_answer(reason: Reason) -> json::Reason {
    match reason {
        Reason::Spam => json::Reason::Spam,
        Reason::Harassment => json::Reason::Harassment,
        Reason::Hate => json::Reason::Hate,
        Reason::Violence => json::Reason::Violence,
        Reason::Sexual => json::Reason::Sexual,
        Reason::Other => json::Reason::Other,
    }
}
