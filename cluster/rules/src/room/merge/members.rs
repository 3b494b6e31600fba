//! The members and bans of an import. An import removes only whom an import has listed, and never brings back somebody who
//! has gone here.

use madang_model::id::UserId;
use madang_model::row::{
    BanRow, EventBody, MemberRow, MemberState, Mentions, ReadPrivacy, Role, RoomKind, Switch, ThreadMarker,
    Until, table,
};

use super::records::ImportRecord;
use super::{RoomMerge, unless_refused};
use crate::command::{MergedMember, ReadPoint};
use crate::command_scope::CommandStop;
use crate::room::member_rows::{PLACES_CEILING, notify_invited, notify_user_shard, save_member};
use crate::room::restrictions::{ban_of, forget_ban};
use crate::room::{BANS_MAX, markers, membership, mentions, moderation, nicknames, roles, server, threads};

impl<'a> RoomMerge<'_, '_, '_, 'a> {
    pub(super) fn member(&mut self, member: &'a MergedMember) -> Result<(), CommandStop> {
        let (room, user) = (self.context.room, &member.user);
        let is_third =
            self.context.room_row.pair.as_ref().is_some_and(|(one, other)| user != one && user != other);
        if is_third || user.is_server() {
            return Ok(());
        }
        self.context.user = user;
        let is_listed = ImportRecord::Member(user).load(self.scope, room)?.is_some();
        let known = self.context.other(self.scope, user)?;
        let is_new = known
            .as_ref()
            .is_none_or(|row| row.state == MemberState::Invited && member.state == MemberState::Joined);
        let mut row = match known {
            None if is_listed || self.is_banned(user)? => {
                self.counts.kept_out += 1;
                return Ok(());
            }
            Some(row) if !is_new => row,
            invitation => self.enter(member, invitation)?,
        };
        let standing = (member.role, member.muted, &member.nickname);
        let has_changed = ImportRecord::Member(user).note(self.scope, room, &standing)?;
        if row.state == MemberState::Invited || member.state == MemberState::Invited {
            return Ok(save_member(self.scope, room, user, &row)?);
        }
        // What people have written here since the last import is not the other program's to mark as read.
        let all_seq = if is_new {
            self.context.room_row.last_seq
        } else {
            ImportRecord::NewestMessage.load(self.scope, room)?.unwrap_or(0)
        };
        self.move_markers(member, &mut row, all_seq)?;
        save_member(self.scope, room, user, &row)?;
        if !is_new && !has_changed {
            return Ok(());
        }
        unless_refused(nicknames::import(self.scope, &mut self.context, row, member.nickname.as_ref()))?;
        self.context.user = self.importer;
        if is_new { self.list_mentions(member) } else { self.update_standing(member) }
    }

    /// Deletes a ban that has ended.
    fn is_banned(&mut self, user: &UserId) -> Result<bool, CommandStop> {
        let Some(ban) = ban_of(self.scope, self.context.room, user)? else { return Ok(false) };
        if ban.until.holds(self.context.now_ms) {
            return Ok(true);
        }
        forget_ban(self.scope, &mut self.context, user);
        Ok(false)
    }

    /// Members come without events: a line for each would hide the last messages. The caller saves the row.
    fn enter(
        &mut self,
        member: &MergedMember,
        invitation: Option<MemberRow>,
    ) -> Result<MemberRow, CommandStop> {
        let (room, user) = (self.context.room, &member.user);
        let is_direct = self.context.room_row.kind == RoomKind::Direct;
        let state = if is_direct { MemberState::Joined } else { member.state };
        let inviter = member.invited_by.as_ref().unwrap_or(self.importer);
        let role = if state == MemberState::Joined { self.role_of_new(member.role)? } else { Role::Member };
        self.take_place(state, invitation.is_some());

        // The user's shard orders the changes of a membership by their seqs, so no two may have the same.
        let newest = self.scope.rows.load(table::ROOM_LOG, (room, self.context.room_row.last_seq))?;
        if invitation.is_some() || newest.is_some_and(|newest| newest.removed_user() == Some(user)) {
            let (by, body) = match state {
                MemberState::Joined => (user, EventBody::Joined),
                MemberState::Invited => (inviter, EventBody::Invited { target: user.clone() }),
            };
            self.scope.log(room, &mut self.context.room_row, by, body)?;
        }
        let head = &self.context.room_row;
        let mut row = MemberRow::new(state, role, 0, 0);
        if state == MemberState::Invited {
            row = MemberRow::new(state, role, head.last_seq, head.messages);
            row.read_messages_in_threads = head.messages_in_threads;
            notify_invited(self.scope, room, user, inviter, head.last_seq)?;
        } else {
            // The member's own messages may be behind the marker.
            row.markers.inexact_through = head.last_seq;
            notify_user_shard(self.scope, room, user, Some(state), head.last_seq)?;
        }
        moderation::restore_former_member(self.scope, room, user, &mut row)?;
        row.muted = row.muted.max(member.muted).max(invitation.map_or(Until::OVER, |known| known.muted));
        if role == Role::Owner || is_direct {
            row.muted = Until::OVER;
        }
        row.display_name.clone_from(&member.display_name);
        Ok(row)
    }

    fn role_of_new(&self, wanted: Role) -> Result<Role, CommandStop> {
        if self.context.room_row.kind == RoomKind::Direct {
            return Ok(Role::Member);
        }
        if self.context.room_row.joined == 0 && !server::row_of(self.scope, &self.context)?.is_ownerless {
            return Ok(Role::Owner);
        }
        Ok(wanted.min(Role::Admin))
    }

    /// A room that an import fills gets as many places again, so that people can still be added.
    fn take_place(&mut self, state: MemberState, was_invited: bool) {
        let head = &mut self.context.room_row;
        head.invited = head.invited.saturating_sub(u64::from(was_invited));
        match state {
            MemberState::Joined => head.joined += 1,
            MemberState::Invited => head.invited += 1,
        }
        let taken = head.joined + head.invited;
        if head.kind != RoomKind::Direct && taken >= head.places_max {
            head.places_max = (2 * taken).min(PLACES_CEILING);
        }
    }

    /// `all_seq` is where a marker stands if everything is read.
    fn move_markers(
        &mut self,
        member: &MergedMember,
        row: &mut MemberRow,
        all_seq: u64,
    ) -> Result<(), CommandStop> {
        let mut markers = Vec::new();
        for thread in &member.threads {
            let Some(root) = self.seq_of(&thread.root)? else {
                self.counts.unknown_messages += 1;
                continue;
            };
            let Some(found) = threads::imported_root(self.scope, self.context.room, root)? else { continue };
            if thread.follows == Switch::On {
                unless_refused(found.add_follower(self.scope, &self.context))?;
            }
            let read_seq = self.read_seq(&thread.read, all_seq)?.max(root);
            markers.push(ThreadMarker { root, read_seq, follows: thread.follows });
        }
        let mut read_seq = self.read_seq(&member.read, all_seq)?;
        if read_seq > row.read_seq && read_seq >= self.context.room_row.last_message_seq {
            read_seq = self.context.room_row.last_seq;
        }
        markers::import(self.scope, &self.context, row, read_seq, &markers)?;
        row.received_seq = row.received_seq.max(read_seq);
        if member.reading == ReadPrivacy::Shown {
            row.shown_seq = row.shown_seq.max(read_seq);
        }
        Ok(())
    }

    fn read_seq(&mut self, point: &ReadPoint, all_seq: u64) -> Result<u64, CommandStop> {
        if let Some(key) = &point.message
            && let Some(seq) = self.seq_of(key)?
        {
            return Ok(seq);
        }
        let head = &self.context.room_row;
        let Some(at_ms) = point.at_ms else {
            self.counts.unknown_messages += u64::from(point.message.is_some());
            return Ok(all_seq);
        };
        let mut low = head.retention.expired.through.max(1);
        let mut high = head.last_seq;
        while low < high {
            let middle = low.midpoint(high + 1);
            let event = self.scope.rows.load(table::ROOM_LOG, (self.context.room, middle))?;
            if event.is_none_or(|event| event.at_ms <= at_ms) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        Ok(low)
    }

    /// The messages have come before the member, so they have found nobody to mention.
    fn list_mentions(&mut self, member: &MergedMember) -> Result<(), CommandStop> {
        let named = Mentions { users: vec![member.user.clone()], ..Mentions::default() };
        for key in &member.mentions {
            if let Some(seq) = self.seq_of(key)? {
                mentions::change(self.scope, &mut self.context, seq, (&Mentions::default(), &named))?;
            }
        }
        Ok(())
    }

    /// Changes the role and the mute of a member who was here before.
    fn update_standing(&mut self, member: &MergedMember) -> Result<(), CommandStop> {
        let (room, user) = (self.context.room, &member.user);
        let Some(mut row) = self.context.other(self.scope, user)? else { return Ok(()) };
        if row.role == Role::Owner || self.context.room_row.kind == RoomKind::Direct {
            return Ok(());
        }
        let now_ms = self.context.now_ms;
        if row.muted != member.muted && (row.muted.holds(now_ms) || member.muted.holds(now_ms)) {
            row.muted = member.muted;
            row.muted_ms = 0;
            save_member(self.scope, room, user, &row)?;
            let body = EventBody::Muted { target: user.clone(), until: member.muted };
            self.scope.log(room, &mut self.context.room_row, self.importer, body)?;
        }
        let role = member.role.min(Role::Admin);
        if row.role == role {
            return Ok(());
        }
        roles::give(self.scope, &mut self.context, user, row, role)
    }

    pub(super) fn departure(&mut self, user: &'a UserId) -> Result<(), CommandStop> {
        let room = self.context.room;
        if ImportRecord::Member(user).load(self.scope, room)?.is_none()
            || self.context.room_row.is_self_chat_of(user)
        {
            return Ok(());
        }
        self.context.user = user;
        self.remove(user, EventBody::Left).map(drop)
    }

    /// Returns false if the user stays, as the owner of others.
    fn remove(&mut self, user: &UserId, body: EventBody) -> Result<bool, CommandStop> {
        let Some(row) = self.context.other(self.scope, user)? else { return Ok(true) };
        if row.role == Role::Owner && self.context.room_row.joined > 1 {
            return Ok(false);
        }
        ImportRecord::Member(user).remove(self.scope, self.context.room);
        membership::remove(self.scope, &mut self.context, &row, user, body)?;
        Ok(true)
    }

    pub(super) fn hand_over(&mut self, from: &UserId, to: &UserId) -> Result<(), CommandStop> {
        let owner = self.context.other(self.scope, from)?.filter(|row| row.role == Role::Owner);
        let successor = self.context.other(self.scope, to)?.filter(|row| row.state == MemberState::Joined);
        let (Some(owner), Some(successor)) = (owner, successor) else { return Ok(()) };
        if from == to {
            return Ok(());
        }
        roles::give(self.scope, &mut self.context, to, successor, Role::Owner)?;
        roles::give(self.scope, &mut self.context, from, owner, Role::Admin)
    }

    /// A ban that was made here stays as it is.
    pub(super) fn ban(&mut self, user: &UserId, ban: &BanRow) -> Result<(), CommandStop> {
        let room = self.context.room;
        let is_imported = ImportRecord::Ban(user).load(self.scope, room)?.is_some();
        if is_imported && !ImportRecord::Ban(user).note(self.scope, room, ban)? {
            return Ok(());
        }
        match ban_of(self.scope, room, user)? {
            Some(known) if known == *ban || (!is_imported && known.until.holds(self.context.now_ms)) => {
                return Ok(());
            }
            _ if !ban.until.holds(self.context.now_ms) => return self.lift_ban(user),
            Some(_) => {}
            None if self.context.room_row.bans >= BANS_MAX => return Ok(()),
            None => {
                if !self.shut_out(user, ban)? {
                    return Ok(());
                }
                self.context.room_row.bans += 1;
            }
        }
        self.scope.rows.save(table::BAN, (room, user), ban)?;
        ImportRecord::Ban(user).note(self.scope, room, ban)?;
        Ok(())
    }

    /// Removes a member, or ends the watch of somebody else. Returns false for the owner of others.
    fn shut_out(&mut self, user: &UserId, ban: &BanRow) -> Result<bool, CommandStop> {
        let body = EventBody::Banned { target: user.clone(), until: ban.until, reason: ban.reason.clone() };
        if self.context.other(self.scope, user)?.is_some() {
            return self.remove(user, body);
        }
        if self.context.room_row.kind == RoomKind::Open {
            self.scope.log(self.context.room, &mut self.context.room_row, self.importer, body)?;
        }
        Ok(true)
    }

    pub(super) fn lift_ban(&mut self, user: &UserId) -> Result<(), CommandStop> {
        let room = self.context.room;
        if ImportRecord::Ban(user).load(self.scope, room)?.is_none() {
            return Ok(());
        }
        ImportRecord::Ban(user).remove(self.scope, room);
        if ban_of(self.scope, room, user)?.is_some() {
            forget_ban(self.scope, &mut self.context, user);
        }
        Ok(())
    }
}
