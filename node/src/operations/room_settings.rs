//! Translates the settings of a room from and to the client API's types.

use std::time::Duration;

use madang_model::id::RoomId;
use madang_model::row::{Feature, Features, Retention, Right, Rights, RoomChange, Switch, Until};
use madang_protocol::fields::DurationMs;
use madang_protocol::rooms::moderation as json;
use madang_service::service::Expiry;

use crate::operations::responses::{role, room_picture_path};

/// Stands for "for good" in the client API: the greatest integer that every client can represent.
pub(crate) const FOREVER_MS: u64 = (1 << 53) - 1;

/// How long something lasts. Absent means for good.
pub(crate) fn duration(for_ms: Option<DurationMs>) -> Expiry {
    for_ms.map_or(Expiry::Never, |ms| Expiry::For(Duration::from_millis(ms.get())))
}

/// What changed in a room, as its event shows it.
pub(crate) fn changed(room: RoomId, change: RoomChange) -> json::Changed {
    let RoomChange { title, topic, picture, features, rights, slow_mode_s, places_max, retention } = change;
    let mut switched = json::FeaturesChange::default();
    for (feature, to) in &features {
        *feature_field(&mut switched, *feature) = Some(*to == Switch::On);
    }
    let mut given = json::RightsChange::default();
    for (right, least) in &rights {
        *right_field(&mut given, *right) = Some(role(*least));
    }
    let features = (!features.is_empty()).then_some(switched);
    let rights = (!rights.is_empty()).then_some(given);
    let retention = retention.map(kept_messages);
    let picture_path = picture.as_deref().and_then(|picture| room_picture_path(room, picture));
    json::Changed {
        title,
        topic,
        picture,
        picture_path,
        features,
        rights,
        slow_mode_s,
        places_max,
        retention,
    }
}

pub(crate) fn kept_messages(Retention { days, messages }: Retention) -> json::KeptMessages {
    json::KeptMessages { days, messages }
}

pub(crate) fn feature_field(change: &mut json::FeaturesChange, feature: Feature) -> &mut Option<bool> {
    match feature {
        Feature::Typing => &mut change.typing,
        Feature::Receipts => &mut change.receipts,
        Feature::Reactions => &mut change.reactions,
        Feature::Threads => &mut change.threads,
        Feature::Presence => &mut change.presence,
    }
}

pub(crate) fn right_field(
    change: &mut json::RightsChange,
    right: Right,
) -> &mut Option<madang_protocol::rooms::role::Role> {
    match right {
        Right::Send => &mut change.send,
        Right::Invite => &mut change.invite,
        Right::Pin => &mut change.pin,
        Right::Describe => &mut change.describe,
        Right::MentionRoom => &mut change.mention_room,
        Right::DeleteOthers => &mut change.delete_others,
    }
}

pub(crate) fn features(features: Features) -> json::Features {
    json::Features {
        typing: features.has(Feature::Typing),
        receipts: features.has(Feature::Receipts),
        reactions: features.has(Feature::Reactions),
        threads: features.has(Feature::Threads),
        presence: features.has(Feature::Presence),
    }
}

pub(crate) fn rights(rights: &Rights) -> json::Rights {
    let least = |right| role(rights.least(right));
    json::Rights {
        send: least(Right::Send),
        invite: least(Right::Invite),
        pin: least(Right::Pin),
        describe: least(Right::Describe),
        mention_room: least(Right::MentionRoom),
        delete_others: least(Right::DeleteOthers),
    }
}

/// When something ends, as clients see it: in milliseconds since the epoch, or 2^53 − 1 for good.
pub fn until_ms(until: Until) -> u64 {
    until.0.min(FOREVER_MS)
}

/// The same for mutes; `None`: the member is not muted.
pub(crate) fn holds_until_ms(until: Until) -> Option<u64> {
    (until != Until::OVER).then(|| until_ms(until))
}

pub(crate) fn switch(on: bool) -> Switch {
    if on { Switch::On } else { Switch::Off }
}
