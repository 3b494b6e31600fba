//! Converts events, rooms, profiles and presence to the JSON types that responses and pushes share.
//!
//! Conversions that need only rows are in [`madang_protocol::rows`].

mod events;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use madang_actors::presence::{Availability, VisiblePresence};
use madang_actors::session::views::{
    NotificationChange, OwnMembership, PageNotification, ProfileView, RoomView,
};
use madang_cluster::Freshness;
use madang_model::id::UserId;
use madang_model::row::{BotScope, ReceiverState, RoomLife, RoomNotifications, SigningSecret};
use madang_protocol::accounts::Profile;
use madang_protocol::custom::Custom;
use madang_protocol::messages::reading::ReadMark;
use madang_protocol::people::notifications::About;
use madang_protocol::people::presence::{Presence, State};
use madang_protocol::push::Notification;
use madang_protocol::rooms::{My, Room};
use madang_protocol::rows::{muted_until_ms, picture_path, room_picture_path, until_ms};
use madang_protocol::webhooks::WebhookState;

use super::caller::Caller;

pub use events::event;
pub(super) use events::event_for;

/// What the secrets of webhooks begin with.
pub const SECRET_PREFIX: &str = "whsec_";

pub(super) fn profile(profile: ProfileView) -> Profile {
    let ProfileView { user, display_name, created_ms, deleted, picture, bot_owner: owner, custom } = profile;
    let picture = picture_path(&user, picture);
    let (bot, without_password) = (owner.is_some(), false);
    let custom = custom.as_deref().and_then(Custom::stored);
    Profile {
        user,
        display_name,
        created_ms,
        deleted,
        picture,
        bot,
        owner,
        without_password,
        must_change_password: false,
        may_erase: false,
        may_not: None,
        custom,
        subject: None,
        may: None,
    }
}

/// A room, for operations that a bot or a server key may use without the scope `read`. Without that scope, messages and the
/// names of members are left out.
pub(super) fn room_for(caller: &Caller, view: RoomView) -> Room {
    match caller.check_scope(BotScope::Read) {
        Ok(()) => room(view),
        Err(_) => room(RoomView { default_title: None, last: None, last_in_room: None, ..view }),
    }
}

pub fn room(view: RoomView) -> Room {
    let RoomView { room, head, default_title, kept, last, last_in_room, my, peer, freshness, key, custom } =
        view;
    Room {
        room,
        kind: head.kind.into(),
        secret: head.is_secret,
        title: head.title,
        default_title,
        topic: head.topic,
        picture_path: room_picture_path(room, &head.picture),
        picture: head.picture,
        archived: head.life == RoomLife::Archived,
        features: head.features.into(),
        rights: (&head.rights).into(),
        slow_mode_s: head.slow_mode_s,
        frozen: head.is_frozen,
        signals: head.signals,
        places_max: head.places_max,
        retention: kept.into(),
        own_retention: head.retention.own.into(),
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

fn own_membership(mine: OwnMembership) -> My {
    let mark = ReadMark::from(mine.counts);
    My {
        state: mine.state.into(),
        role: mine.role.into(),
        nickname: mine.nickname,
        read_seq: mark.read_seq,
        room_read_seq: mark.room_read_seq,
        unread: mark.unread,
        mentions: mark.mentions,
        unread_in_threads: mark.unread_in_threads,
        threads: mark.threads,
        read_version: mark.read_version,
        muted_until_ms: muted_until_ms(mine.muted),
        quiet_until_ms: until_ms(mine.quiet),
        pinned: mine.pinned_ms > 0,
        notify: mine.notify.into(),
        notify_all: mine.notify == RoomNotifications::ChosenAll,
    }
}

/// The presence of a user that others see.
pub fn presence(user: &UserId, shown: &VisiblePresence) -> Presence {
    let status = shown.status.as_deref().cloned().map(Into::into);
    Presence {
        user: user.clone(),
        state: availability(shown.state),
        status,
        last_active_ms: shown.last_active_ms,
    }
}

pub(super) fn availability(state: Availability) -> State {
    match state {
        Availability::Online => State::Online,
        Availability::Idle => State::Idle,
        Availability::Offline => State::Offline,
    }
}

/// A notification, as open pages get it.
pub fn notification(page: &PageNotification) -> Notification {
    let about = About::new(&page.subject, page.reason, page.by.clone(), (page.seq, page.at_ms));
    let (id, title, text) = (page.id.clone(), page.title.clone(), page.body.clone());
    Notification {
        id,
        about,
        title,
        text,
        badge: page.badge,
        closed: page.change == Some(NotificationChange::Closed),
    }
}

/// The secret of a webhook, as its receiver gets it.
pub(super) fn secret_text(secret: &SigningSecret) -> String {
    format!("{SECRET_PREFIX}{}", STANDARD.encode(secret.0))
}

/// Whether events reach a receiver; if not, since when and why.
pub(super) fn receiver_state(state: ReceiverState) -> (WebhookState, Option<u64>, Option<String>) {
    match state {
        ReceiverState::Working => (WebhookState::Working, None, None),
        ReceiverState::Failing { since_ms, why } => (WebhookState::Failing, Some(since_ms), Some(why)),
        ReceiverState::Off { since_ms, why } => (WebhookState::Off, Some(since_ms), Some(why)),
    }
}
