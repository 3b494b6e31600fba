//! Translates the service's values to the client API's types.

use madang_actors::presence::Availability;
use madang_actors::views::{OwnMembership, ProfileView, RoomView};
use madang_cluster::Freshness;
use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{
    BotScope, EventBody, MemberState, PictureRow, Role, RoomKind, RoomLife, Switch, Until,
};
use madang_protocol::custom::Custom;
use madang_protocol::people::presence;
use madang_protocol::{accounts, messages, rooms as json};
use madang_rules::command::Repeat;
use madang_rules::event::RoomEvent;
use madang_service::service::caller::Caller;
use madang_service::service::{MyReactions, SentMessage};

use super::message_content::{deleted_event, edit_event, message_event, reaction_event};

/// A profile, as answers show it.
pub(super) fn profile(profile: ProfileView) -> accounts::Profile {
    let ProfileView { user, display_name, created_ms, deleted, picture, bot_owner: owner, custom } = profile;
    let picture = picture_path(&user, picture);
    let (bot, without_password) = (owner.is_some(), false);
    let custom = custom.as_deref().and_then(Custom::stored);
    accounts::Profile {
        user,
        display_name,
        created_ms,
        deleted,
        picture,
        bot,
        owner,
        without_password,
        custom,
    }
}

/// Where a user's picture is read.
pub(super) fn picture_path(user: &UserId, picture: Option<FileId>) -> Option<String> {
    picture.map(|picture| format!("/v1/users/{user}/picture/{picture}"))
}

/// Where a room's picture is read, if it is an uploaded one.
pub(super) fn room_picture_path(room: RoomId, picture: &str) -> Option<String> {
    PictureRow::id_in(picture).map(|picture| format!("/v1/rooms/{room}/picture/{picture}"))
}

/// A room, as operations answer it that a bot or a server key may use without the scope `read`: then messages and members are left out.
pub(crate) fn room_for(caller: &Caller, view: RoomView) -> json::Room {
    match caller.check_scope(BotScope::Read) {
        Ok(()) => room(view),
        Err(_) => room(RoomView { default_title: None, last: None, last_in_room: None, ..view }),
    }
}

/// A room, as pushes and answers show it.
pub fn room(view: RoomView) -> json::Room {
    let RoomView { room, head, default_title, kept, last, last_in_room, my, peer, freshness, key, custom } =
        view;
    json::Room {
        room,
        kind: room_kind(head.kind),
        title: head.title,
        default_title,
        topic: head.topic,
        picture_path: room_picture_path(room, &head.picture),
        picture: head.picture,
        archived: head.life == RoomLife::Archived,
        features: crate::operations::room_settings::features(head.features),
        rights: crate::operations::room_settings::rights(&head.rights),
        slow_mode_s: head.slow_mode_s,
        places_max: head.places_max,
        retention: crate::operations::room_settings::kept_messages(kept),
        own_retention: crate::operations::room_settings::kept_messages(head.retention.own),
        created_ms: head.created_ms,
        members: head.joined,
        last_seq: head.last_seq,
        last: last.as_deref().map(event),
        last_in_room: last_in_room.as_deref().map(|last| Box::new(event(last))),
        my: my.map(own_membership),
        peer: peer.map(profile),
        key,
        custom: custom.as_deref().and_then(Custom::stored),
        stale: freshness == Freshness::Stale,
    }
}

fn own_membership(mine: OwnMembership) -> json::My {
    let mark = super::reading::read_mark(mine.counts);
    json::My {
        state: member_state(mine.state),
        role: role(mine.role),
        read_seq: mark.read_seq,
        room_read_seq: mark.room_read_seq,
        unread: mark.unread,
        mentions: mark.mentions,
        unread_in_threads: mark.unread_in_threads,
        threads: mark.threads,
        read_version: mark.read_version,
        muted_until_ms: crate::operations::room_settings::holds_until_ms(mine.muted),
        quiet_until_ms: crate::operations::room_settings::until_ms(mine.quiet),
        pinned: mine.pinned_ms > 0,
        notify: crate::operations::room_notify_answer(mine.notify),
    }
}

/// An event, as pushes and pages of history show it.
pub fn event(event: &RoomEvent) -> messages::Event {
    event_for(event, &MyReactions::new())
}

/// An event, as a page shows it to the user with the reactions `mine`.
pub(super) fn event_for(event: &RoomEvent, mine: &MyReactions) -> messages::Event {
    let (overlay, mine) = (event.overlay.as_deref(), mine.get(&event.seq));
    let kind = match event.row.body.clone() {
        EventBody::Message { cid, text, extra } => message_event((cid, text, extra), event, mine),
        EventBody::Tombstone { cid, thread, by, deleted_ms } => {
            deleted_event((cid, thread), (by, deleted_ms), overlay)
        }
        EventBody::Edited { target, cid, now } => edit_event(target, cid, now),
        EventBody::Deleted { target } => messages::EventKind::Deleted { target },
        EventBody::Reacted { target, emoji, to, count } => {
            reaction_event(event, target, &emoji, to == Switch::On, count)
        }
        EventBody::Pinned { target, to } => messages::EventKind::Pinned { target, on: to == Switch::On },
        EventBody::Voted { target, answers, counts, voters } => {
            messages::EventKind::Voted { target, answers, counts, voters }
        }
        EventBody::PollEnded { target } => messages::EventKind::PollEnded { target },
        EventBody::Pressed { target, cid: _, button } => messages::EventKind::Pressed { target, button },
        EventBody::Created { kind, title } => {
            messages::EventKind::Created { room_kind: room_kind(kind), title }
        }
        EventBody::Joined => messages::EventKind::Joined {},
        EventBody::Left => messages::EventKind::Left {},
        EventBody::Invited { target } => messages::EventKind::Invited { target },
        EventBody::Kicked { target } => messages::EventKind::Kicked { target },
        EventBody::Role { target, role: given } => messages::EventKind::Role { target, role: role(given) },
        EventBody::Changed(change) => {
            messages::EventKind::Changed(crate::operations::room_settings::changed(event.room, *change))
        }
        EventBody::Banned { target, until, reason } => messages::EventKind::Banned {
            target,
            until_ms: crate::operations::room_settings::until_ms(until),
            reason,
        },
        EventBody::Unbanned { target } => messages::EventKind::Unbanned { target },
        EventBody::Muted { target, until: Until::OVER } => messages::EventKind::Unmuted { target },
        EventBody::Muted { target, until } => {
            messages::EventKind::Muted { target, until_ms: crate::operations::room_settings::until_ms(until) }
        }
        EventBody::Archived => messages::EventKind::Archived {},
        EventBody::Unarchived => messages::EventKind::Unarchived {},
        EventBody::RoomDeleted => messages::EventKind::RoomDeleted {},
        EventBody::Listening { name } => messages::EventKind::Listening { name },
        EventBody::Expired { after: _, before } => messages::EventKind::Expired { before },
    };
    messages::Event {
        room: event.room,
        seq: event.seq,
        at_ms: event.row.at_ms,
        user: event.row.user.clone(),
        kind,
    }
}

pub(super) fn sent(sent: SentMessage) -> messages::Sent {
    messages::Sent { seq: sent.seq, at_ms: sent.at_ms, dup: sent.dup == Repeat::Again }
}

/// The role a client names.
pub(super) fn role_asked(role: json::Role) -> Role {
    match role {
        json::Role::Owner => Role::Owner,
        json::Role::Admin => Role::Admin,
        json::Role::Moderator => Role::Moderator,
        json::Role::Member => Role::Member,
    }
}

pub(super) fn role(role: Role) -> json::Role {
    match role {
        Role::Owner => json::Role::Owner,
        Role::Admin => json::Role::Admin,
        Role::Moderator => json::Role::Moderator,
        Role::Member => json::Role::Member,
    }
}

pub(super) fn room_kind(kind: RoomKind) -> json::RoomKind {
    kind.into()
}

pub(super) fn member_state(state: MemberState) -> json::MemberState {
    match state {
        MemberState::Joined => json::MemberState::Joined,
        MemberState::Invited => json::MemberState::Invited,
    }
}

/// A user's availability, as the client API's type.
pub(crate) fn state(state: Availability) -> presence::State {
    match state {
        Availability::Online => presence::State::Online,
        Availability::Idle => presence::State::Idle,
        Availability::Offline => presence::State::Offline,
    }
}
