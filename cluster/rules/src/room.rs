//! The state machine of a room: permissions, the next event in its log, and detection of repeated sends.

mod archive;
mod buttons;
mod by_key;
#[cfg(test)]
mod by_key_tests;
#[cfg(test)]
mod crowd_tests;
mod edits;
mod erasure;
#[cfg(test)]
mod erasure_tests;
pub mod expiry;
#[cfg(test)]
mod expiry_tests;
mod files;
#[cfg(test)]
mod files_tests;
mod import;
#[cfg(test)]
mod import_tests;
#[cfg(test)]
mod large_tests;
pub mod links;
mod live;
#[cfg(test)]
mod live_tests;
mod markers;
#[cfg(test)]
mod markers_tests;
mod member_context;
mod member_rows;
mod membership;
mod mentions;
mod merge;
mod message;
#[cfg(test)]
mod message_tests;
mod moderation;
#[cfg(test)]
mod moderation_tests;
#[cfg(test)]
mod mute_tests;
pub mod newcomers;
#[cfg(test)]
mod newcomers_tests;
mod nicknames;
mod picture;
mod pins;
mod polls;
#[cfg(test)]
mod polls_tests;
mod reactions;
mod receipts;
#[cfg(test)]
mod receipts_tests;
pub(crate) mod restrictions;
mod retries;
#[cfg(test)]
mod retries_tests;
pub mod rights;
#[cfg(test)]
mod rights_tests;
mod roles;
pub mod secret;
pub(crate) mod secret_members;
#[cfg(test)]
mod secret_tests;
mod self_chat;
mod send;
mod server;
#[cfg(test)]
mod server_tests;
mod settings;
pub(crate) mod subscribers;
mod sweep;
#[cfg(test)]
mod test_room;
#[cfg(test)]
mod tests;
mod threads;
#[cfg(test)]
mod time_tests;
mod webhooks;
#[cfg(test)]
mod webhooks_tests;

use madang_model::id::{RoomId, UserId};
use madang_model::row::{FileState, MemberState, ReadPrivacy, RoomKind, RoomLife};

use self::threads::ReplyCount;
use super::command_scope::{CommandScope, CommandStop};
use crate::command::{
    BotEntry, CrowdOp, FileOp, MessageOp, ModerationOp, Refusal, Reply, RoomOp, StaffRoomOp,
};

pub(super) use archive::{bury, free_places};
pub use edits::EDITS_MAX;
pub(super) use erasure::erase;
pub(super) use expiry::expire;
pub use files::{WAITING_FILE_MS, evidence_room};
pub(super) use files::{review_reported, sweep_files};
pub use live::OPEN_LIVE_MAX;
pub use markers::THREAD_MARKERS_MAX;
use member_context::MemberContext;
pub use member_rows::PLACES_CEILING;
pub use mentions::{EVERYBODY_MENTIONS_MAX, UNREAD_MENTIONS_MAX};
pub use moderation::BANS_MAX;
pub use pins::PINS_MAX;
pub use reactions::REACTION_KINDS_MAX;
pub use receipts::{RECEIPTS_MEMBERS_MAX, shares_positions as tells_receipts};
pub use server::keyed_room;
pub(super) use server::{list_server_room, set_server_defaults};
pub(super) use settings::take_over;
pub(super) use sweep::sweep_members;
pub use webhooks::WEBHOOKS_MAX;

/// Applies one command. `None` stands for [`Reply::Done`].
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    op: &RoomOp,
) -> Result<Option<Reply>, CommandStop> {
    match apply_op(scope, room, user, op) {
        Err(CommandStop::Refused(refusal @ (Refusal::NoRoom | Refusal::NotMember))) => {
            let first = retries::first_result(scope, room, user, op)?.ok_or(refusal)?;
            Ok(Some(first))
        }
        decided => decided,
    }
}

fn apply_op(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    op: &RoomOp,
) -> Result<Option<Reply>, CommandStop> {
    match op {
        RoomOp::Create { kind, title, topic, members, sort_title } => {
            return settings::create(scope, room, user, *kind, (title, topic, sort_title), members)
                .map(|()| None);
        }
        RoomOp::ByServer { key, op } => return server::decide(scope, (room, user), key, op).map(|()| None),
        RoomOp::ByKey { key, op } => return by_key::decide(scope, (room, user), key, op),
        RoomOp::ByOwningKey { key, op } => {
            scope.is_key_owner = true;
            return by_key::decide(scope, (room, user), key, op);
        }
        RoomOp::Live(op) => return live::decide(scope, room, user, op),
        RoomOp::CreateSelfChat => return self_chat::create(scope, room, user).map(|()| None),
        RoomOp::Webhook(op) => return webhooks::decide(scope, room, user, op),
        RoomOp::Secret(op) => return secret::decide(scope, room, user, op),
        RoomOp::Import(op) => return import::decide(scope, room, user, op),
        _ => {}
    }
    let context = MemberContext::load(scope, room, user)?;
    match op {
        RoomOp::ReopenDirect => membership::reopen_direct(scope, &context).map(|()| None),
        RoomOp::UnlessMuted(op) => {
            restrictions::check_not_muted(&context)?;
            decide(scope, room, user, op)
        }
        RoomOp::ByStaff(op) => by_staff(scope, context, *op),
        RoomOp::Newcomer(op) => newcomers::decide(scope, context, op).map(|()| None),
        RoomOp::BotEnters { owner, entry } => {
            // Outsiders without a link learn nothing about the room.
            if context.me.is_some() || matches!(entry, BotEntry::Link(_)) {
                context.not_secret()?;
            }
            restrictions::check_owner(scope, &context, owner, entry)?;
            decide(scope, room, user, &entry.of_person())
        }
        RoomOp::Send { cid, text, after, extra, stands_in } if user.is_server() => {
            context.not_secret()?;
            let (after, extra, stands_in) = (after.as_ref(), extra.as_deref(), *stands_in);
            send::send_as_system(scope, context, &send::SendCommand { cid, text, after, extra, stands_in })
                .map(Some)
        }
        _ => by_member(scope, context, op),
    }
}

/// Applies an operation that needs a place in the room, or seeks one.
fn by_member(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    op: &RoomOp,
) -> Result<Option<Reply>, CommandStop> {
    let comes_in = matches!(op, RoomOp::Join | RoomOp::JoinByLink(_));
    // A direct room cannot be joined. Its id follows from its two users, so others must not learn whether it
    // exists.
    if !comes_in || context.room_row.kind == RoomKind::Direct {
        context.visible()?;
    }
    if op.is_blockable() && !is_remembered(op) {
        context.not_blocked(scope)?;
    }
    match op {
        RoomOp::Create { .. }
        | RoomOp::CreateSelfChat
        | RoomOp::ReopenDirect
        | RoomOp::Webhook(_)
        | RoomOp::Import(_)
        | RoomOp::ByStaff(_)
        | RoomOp::Newcomer(_)
        | RoomOp::ByServer { .. }
        | RoomOp::ByKey { .. }
        | RoomOp::ByOwningKey { .. }
        | RoomOp::UnlessMuted(_)
        | RoomOp::Live(_)
        | RoomOp::Secret(_)
        | RoomOp::BotEnters { .. } => Ok(()),
        RoomOp::Send { cid, text, after, extra, stands_in } => {
            context.not_secret()?;
            let (after, extra, stands_in) = (after.as_ref(), extra.as_deref(), *stands_in);
            let said = send::SendCommand { cid, text, after, extra, stands_in };
            return send::send(scope, context, &said).map(Some);
        }
        RoomOp::Message(op) => return apply_message_op(scope, context, op).map(Some),
        RoomOp::MarkRead(seq) => return receipts::read(scope, &context, *seq, ReadPrivacy::Shown).map(Some),
        RoomOp::MarkReadPrivately(seq) => {
            return receipts::read(scope, &context, *seq, ReadPrivacy::Private).map(Some);
        }
        RoomOp::Mark(moved, reading) => return markers::mark(scope, &context, *moved, *reading).map(Some),
        RoomOp::MarkReceived(seq) => return receipts::receive(scope, &context, *seq).map(Some),
        RoomOp::Join => membership::join(scope, &mut context),
        RoomOp::Leave => membership::leave(scope, &mut context),
        RoomOp::CloseDirect => membership::close_direct(scope, &mut context),
        RoomOp::Decline => membership::decline(scope, &mut context),
        RoomOp::LeaveForGood { successor } => {
            membership::leave_for_good(scope, &mut context, successor.as_ref())
        }
        RoomOp::DeleteSelfChat => self_chat::delete(scope, &mut context),
        RoomOp::Invite(target) => membership::invite(scope, &mut context, target),
        RoomOp::Kick(target) => moderation::kick(scope, &mut context, target),
        RoomOp::SetRole(target, role) => roles::set_role(scope, &mut context, target, *role),
        RoomOp::JoinByLink(secret) => links::join(scope, &mut context, secret),
        RoomOp::Moderation(op) => moderate(scope, &mut context, op),
        RoomOp::Crowd(op) => apply_crowd_op(scope, &mut context, op),
        RoomOp::File(FileOp::Add { file, details }) => files::add(scope, &context, file, details),
        RoomOp::File(FileOp::Report { seq }) => {
            files::report(scope, &context, *seq, FileState::Reported { seq: *seq })
        }
        RoomOp::File(FileOp::Hold { seq }) => {
            files::report(scope, &context, *seq, FileState::Held { seq: *seq })
        }
    }?;
    Ok(None)
}

/// Whether the command's cid is recorded. Such a command checks the record before it checks for blocks, so
/// that a retry of an acknowledged command gets the same answer whatever happened in between.
fn is_remembered(op: &RoomOp) -> bool {
    matches!(op, RoomOp::Send { .. } | RoomOp::Message(MessageOp::Edit { .. } | MessageOp::Press { .. }))
}

/// Applies an operation of a moderator or admin.
fn moderate(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    op: &ModerationOp,
) -> Result<(), CommandStop> {
    match op {
        ModerationOp::Change { change, sort_title } => settings::change(scope, context, change, sort_title),
        ModerationOp::SetPicture(row) => picture::set(scope, context, row),
        ModerationOp::Ban { target, until, reason, for_ms } => {
            moderation::ban(scope, context, target, (*until, *for_ms, reason))
        }
        ModerationOp::Unban(target) => moderation::unban(scope, context, target),
        ModerationOp::Mute { target, until, for_ms } => {
            moderation::mute(scope, context, target, (*until, *for_ms))
        }
        ModerationOp::MakeLink { secret, until, uses_max, for_ms } => {
            links::make(scope, context, *secret, (*until, *for_ms, *uses_max))
        }
        ModerationOp::RevokeLink(id) => links::revoke(scope, context, *id),
        ModerationOp::Archive => archive::turn_to(scope, context, RoomLife::Archived),
        ModerationOp::Unarchive => archive::turn_to(scope, context, RoomLife::Live),
        ModerationOp::Delete => archive::turn_to(scope, context, RoomLife::Deleted),
    }
}

/// Applies an operation for a room with a crowd.
fn apply_crowd_op(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    op: &CrowdOp,
) -> Result<(), CommandStop> {
    if context.room_row.kind != RoomKind::Open && !matches!(op, CrowdOp::Restrain { .. }) {
        return Err(Refusal::NotOpen.into());
    }
    match op {
        CrowdOp::SetNickname(nickname) => nicknames::set(scope, context, nickname.as_ref()),
        CrowdOp::ResetNickname(target) => nicknames::reset(scope, context, target),
        CrowdOp::CopyDisplayName(name) => nicknames::copy_display_name(scope, context, name),
        CrowdOp::MakeWatchLink { secret, for_ms, terms } => {
            links::make_watch_link(scope, context, *secret, *for_ms, *terms)
        }
        CrowdOp::Restrain { slow_mode_s, is_frozen } => {
            settings::restrain(scope, context, *slow_mode_s, *is_frozen)
        }
        CrowdOp::TakeOver { owner, terms } => server::take_from_owner(scope, context, owner, terms),
    }
}

/// Applies an operation of the staff. A direct room only loses messages.
fn by_staff(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    op: StaffRoomOp,
) -> Result<Option<Reply>, CommandStop> {
    let life = match op {
        StaffRoomOp::DeleteMessage(seq) => {
            return edits::delete_by_staff(scope, context, seq, ReplyCount::Kept).map(Some);
        }
        StaffRoomOp::DeleteCounted(seq) => {
            return edits::delete_by_staff(scope, context, seq, ReplyCount::Updated).map(Some);
        }
        StaffRoomOp::Archive => RoomLife::Archived,
        StaffRoomOp::Unarchive => RoomLife::Live,
        StaffRoomOp::Delete => RoomLife::Deleted,
    };
    context.not_direct()?;
    archive::set_life(scope, &mut context, life)?;
    Ok(None)
}

/// Applies an operation on an existing message.
fn apply_message_op(
    scope: &mut CommandScope<'_, '_>,
    context: MemberContext<'_>,
    op: &MessageOp,
) -> Result<Reply, CommandStop> {
    if matches!(op, MessageOp::Edit { .. } | MessageOp::React { .. }) {
        context.not_secret()?;
    }
    match op {
        MessageOp::Edit { target, cid, to } => edits::edit(scope, context, *target, cid.as_ref(), to),
        MessageOp::Delete { target } => edits::delete(scope, context, *target, ReplyCount::Kept),
        MessageOp::DeleteCounted { target } => edits::delete(scope, context, *target, ReplyCount::Updated),
        MessageOp::React { target, emoji, to } => reactions::react(scope, context, *target, emoji, *to),
        MessageOp::Pin { target, to } => pins::pin(scope, context, *target, *to),
        MessageOp::Vote { target, answers } => polls::vote(scope, context, *target, answers),
        MessageOp::EndPoll { target } => polls::end(scope, context, *target),
        MessageOp::Press { target, cid, button } => buttons::press(scope, context, *target, cid, button),
    }
}

/// Accepts an invitation for a bot. Later invitations are not affected. If the room refuses, the invitation stays.
pub(super) fn accepted(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    bot: &UserId,
    room_seq: u64,
) -> Result<(), CommandStop> {
    let Ok(mut context) = MemberContext::load(scope, room, bot) else { return Ok(()) };
    match &context.me {
        Some(me) if me.state == MemberState::Invited && me.read_seq == room_seq => {
            membership::join(scope, &mut context)
        }
        _ => Ok(()),
    }
}

/// Removes an invitation because the user blocks its sender. Later invitations and accepted ones are not
/// affected.
pub(super) fn declined(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    room_seq: u64,
) -> Result<(), CommandStop> {
    let Ok(mut context) = MemberContext::load(scope, room, user) else { return Ok(()) };
    match &context.me {
        Some(me) if me.state == MemberState::Invited && me.read_seq == room_seq => {
            membership::decline(scope, &mut context)
        }
        _ => Ok(()),
    }
}
