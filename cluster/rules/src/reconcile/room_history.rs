//! What the events in a room's log say of its settings, its members and its bans.

use std::collections::BTreeMap;

use madang_model::id::UserId;
use madang_model::row::{BanRow, EventBody, EventRow, MemberState, Role, RoomKind, RoomLife, RoomRow, Until};

use crate::room::{set_server_defaults, take_over};

/// The room after the events that were added.
pub(super) struct RoomHistory {
    /// Without its numbers of members and bans.
    pub(super) row: RoomRow,
    /// The last event that is lost or has expired; 0: none. It may have undone anything before it.
    pub(super) unknown_seq: u64,
    /// The feed position of the last event.
    pub(super) pos: u64,
    pub(super) people: BTreeMap<UserId, LoggedMember>,
    pub(super) bans: BTreeMap<UserId, BanRow>,
}

/// The last events about a user. Each value has the seq of its event.
#[derive(Clone, Copy, Default)]
pub(super) struct LoggedMember {
    pub(super) state: (Option<MemberState>, u64),
    pub(super) role: Option<(Role, u64)>,
    pub(super) muted: Until,
}

impl RoomHistory {
    pub(super) fn new() -> Self {
        let row = RoomRow::new(RoomKind::Group, String::new(), String::new(), 0);
        Self { row, unknown_seq: 0, pos: 0, people: BTreeMap::new(), bans: BTreeMap::new() }
    }

    pub(super) fn add(&mut self, seq: u64, event: &EventRow) {
        match &event.body {
            EventBody::Created { kind, title } => {
                self.row = RoomRow::new(*kind, title.clone(), String::new(), event.at_ms);
                if *kind == RoomKind::Open && event.user.is_server() {
                    set_server_defaults(&mut self.row);
                }
                self.enter(&event.user, Some(MemberState::Joined), seq);
                self.person(&event.user).role = (*kind != RoomKind::Direct).then_some((Role::Owner, seq));
            }
            EventBody::Changed(change) => {
                take_over(&mut self.row, change);
                change.title.iter().for_each(|title| self.row.title.clone_from(title));
            }
            EventBody::Joined => self.enter(&event.user, Some(MemberState::Joined), seq),
            EventBody::Invited { target } => self.enter(target, Some(MemberState::Invited), seq),
            EventBody::Role { target, role } => self.person(target).role = Some((*role, seq)),
            EventBody::Muted { target, until } => self.person(target).muted = *until,
            EventBody::Banned { target, until, reason } => {
                let (by, at_ms) = (event.user.clone(), event.at_ms);
                self.bans.insert(target.clone(), BanRow { by, at_ms, until: *until, reason: reason.clone() });
            }
            EventBody::Unbanned { target } => _ = self.bans.remove(target),
            EventBody::Archived => self.row.life = RoomLife::Archived,
            EventBody::Unarchived => self.row.life = RoomLife::Live,
            EventBody::RoomDeleted => self.row.life = RoomLife::Deleted,
            EventBody::Commit { .. } | EventBody::Devices => self.row.is_secret = true,
            body if body.is_message() => self.row.last_message_seq = seq,
            _ => {}
        }
        if let Some(user) = event.removed_user() {
            self.enter(user, None, seq);
        }
        (self.row.last_seq, self.row.last_event_ms, self.pos) = (seq, event.at_ms, event.pos);
        (self.row.messages, self.row.messages_in_threads) = (event.messages, event.messages_in_threads);
    }

    fn enter(&mut self, user: &UserId, state: Option<MemberState>, seq: u64) {
        if state.is_some() {
            self.bans.remove(user);
        }
        let person = self.person(user);
        (person.state, person.role) = ((state, seq), None);
    }

    fn person(&mut self, user: &UserId) -> &mut LoggedMember {
        self.people.entry(user.clone()).or_default()
    }
}
