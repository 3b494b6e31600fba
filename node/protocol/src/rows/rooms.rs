//! Rooms and their settings.

use madang_model::id::RoomId;
use madang_model::row::{self, Feature, Retention, Right, RoomChange, Switch};

use super::{room_picture_path, same_variants, switch};
use crate::custom::Custom;
use crate::people::notifications::AccountNotify;
use crate::rooms::moderation::SetRoom;
use crate::rooms::settings::{
    Changed, Features, FeaturesChange, KeptMessages, RetentionChange, Rights, RightsChange,
};
use crate::rooms::{MemberState, Role, RoomKind, RoomNotify};
use crate::watching::NameInRoom;

same_variants!(row::RoomKind, RoomKind: Direct, Group, Open);
same_variants!(row::Role, Role: Owner, Admin, Moderator, Member);
same_variants!(row::MemberState, MemberState: Joined, Invited);
same_variants!(row::AccountNotifications, AccountNotify: Default, All, Groups, Mentions, Nothing);

impl From<row::RoomNotifications> for RoomNotify {
    fn from(notify: row::RoomNotifications) -> Self {
        match notify {
            row::RoomNotifications::All | row::RoomNotifications::ChosenAll => Self::All,
            row::RoomNotifications::Mentions => Self::Mentions,
            row::RoomNotifications::Nothing => Self::Nothing,
        }
    }
}

impl From<SetRoom> for RoomChange {
    fn from(request: SetRoom) -> Self {
        let SetRoom {
            room: _,
            title,
            topic,
            picture,
            features,
            rights,
            slow_mode_s,
            places_max,
            retention,
            frozen,
            signals,
        } = request;
        let (mut features, mut rights) = (features.unwrap_or_default(), rights.unwrap_or_default());
        Self {
            title: title.map(|title| title.into_string()),
            topic: topic.map(|topic| topic.into_string()),
            picture: picture.map(|picture| picture.into_string()),
            features: Feature::ALL
                .into_iter()
                .filter_map(|one| feature_field(&mut features, one).map(|on| (one, switch(on))))
                .collect(),
            rights: Right::ALL
                .into_iter()
                .filter_map(|one| right_field(&mut rights, one).map(|least| (one, least.into())))
                .collect(),
            slow_mode_s: slow_mode_s.map(|seconds| seconds.get()),
            places_max: places_max.map(|places| places.get()),
            retention: retention.map(|RetentionChange { days, messages }| Retention {
                days: days.map_or(0, |days| days.get()),
                messages: messages.map_or(0, |messages| messages.get()),
            }),
            custom: None,
            is_frozen: frozen,
            signals,
        }
    }
}

impl Changed {
    /// What changed in a room, as its event shows it.
    pub fn new(room: RoomId, change: RoomChange) -> Self {
        let RoomChange {
            title,
            topic,
            picture,
            features,
            rights,
            slow_mode_s,
            places_max,
            retention,
            custom,
            is_frozen,
            signals,
        } = change;
        let mut switched = FeaturesChange::default();
        for (feature, to) in &features {
            *feature_field(&mut switched, *feature) = Some(*to == Switch::On);
        }
        let mut given = RightsChange::default();
        for (right, least) in &rights {
            *right_field(&mut given, *right) = Some((*least).into());
        }
        let features = (!features.is_empty()).then_some(switched);
        let rights = (!rights.is_empty()).then_some(given);
        let retention = retention.map(KeptMessages::from);
        let picture_path = picture.as_deref().and_then(|picture| room_picture_path(room, picture));
        let custom = custom.and_then(|custom| Custom::stored(&custom.0));
        Self {
            title,
            topic,
            picture,
            picture_path,
            features,
            rights,
            slow_mode_s,
            places_max,
            retention,
            custom,
            frozen: is_frozen,
            signals,
        }
    }
}

impl From<&row::MemberName> for NameInRoom {
    fn from(name: &row::MemberName) -> Self {
        let role = (name.role != row::Role::Member).then(|| name.role.into());
        Self { name: name.text.clone(), nickname: name.is_nickname, role }
    }
}

impl From<Retention> for KeptMessages {
    fn from(Retention { days, messages }: Retention) -> Self {
        Self { days, messages }
    }
}

impl From<row::Features> for Features {
    fn from(features: row::Features) -> Self {
        Self {
            typing: features.has(Feature::Typing),
            receipts: features.has(Feature::Receipts),
            reactions: features.has(Feature::Reactions),
            threads: features.has(Feature::Threads),
            presence: features.has(Feature::Presence),
            preview: features.has(Feature::Preview),
        }
    }
}

impl From<&row::Rights> for Rights {
    fn from(rights: &row::Rights) -> Self {
        let least = |right| Role::from(rights.least(right));
        Self {
            send: least(Right::Send),
            invite: least(Right::Invite),
            pin: least(Right::Pin),
            describe: least(Right::Describe),
            mention_room: least(Right::MentionRoom),
            delete_others: least(Right::DeleteOthers),
        }
    }
}

fn feature_field(change: &mut FeaturesChange, feature: Feature) -> &mut Option<bool> {
    match feature {
        Feature::Typing => &mut change.typing,
        Feature::Receipts => &mut change.receipts,
        Feature::Reactions => &mut change.reactions,
        Feature::Threads => &mut change.threads,
        Feature::Presence => &mut change.presence,
        Feature::Preview => &mut change.preview,
    }
}

fn right_field(change: &mut RightsChange, right: Right) -> &mut Option<Role> {
    match right {
        Right::Send => &mut change.send,
        Right::Invite => &mut change.invite,
        Right::Pin => &mut change.pin,
        Right::Describe => &mut change.describe,
        Right::MentionRoom => &mut change.mention_room,
        Right::DeleteOthers => &mut change.delete_others,
    }
}
