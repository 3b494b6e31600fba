//! An entry of the lists of channels and conversations.

use madang_model::row::{RoomKind, RoomLife};
use serde_json::Value;

use super::PROGRAM;
use super::message::plain_text;
use super::people::SlackNames;
use super::value::{is_true, list, number, string};
use crate::import::export::conversation;
use crate::import::names::{self, one_line};
use crate::import::{ExportedRoom, MemberList};

/// Whether all people of the workspace could read it. Other programs than Slack put every kind into `channels.json`.
pub(super) fn is_public(channel: &Value, list: &str) -> bool {
    let closed = ["is_private", "is_group", "is_im", "is_mpim"];
    list == "channels.json" && !closed.iter().any(|field| is_true(channel, field))
}

/// Whether it is between two people, or of one with themselves.
pub(super) fn is_direct(channel: &Value, list: &str) -> bool {
    list == "dms.json" || is_true(channel, "is_im")
}

/// The room for a channel. A direct one needs two people.
pub(super) fn room(channel: &Value, id: &str, kind: RoomKind, names: &SlackNames) -> ExportedRoom {
    let creator = string(channel, "creator").map(str::to_owned);
    let mut members: Vec<String> =
        list(channel, "members").iter().filter_map(Value::as_str).map(str::to_owned).collect();
    members.dedup();
    // Conversations without a name of their own are called after their people.
    let title =
        match string(channel, "name").filter(|name| !name.starts_with("mpdm-") && kind != RoomKind::Direct) {
            Some(name) => name.to_owned(),
            None if members.is_empty() => id.to_owned(),
            None => members.iter().map(|key| names.of_user(key).display_name).collect::<Vec<_>>().join(", "),
        };
    let described = |field: &str| channel.get(field).and_then(|text| string(text, "value"));
    let topic = described("topic").filter(|topic| !topic.trim().is_empty()).or_else(|| described("purpose"));
    members.sort_by_key(|member| creator.as_ref() != Some(member));
    let (kind, members) = if kind == RoomKind::Direct { conversation(members) } else { (kind, members) };
    ExportedRoom {
        id: names::room_id(PROGRAM, &[id]),
        earlier_ids: Vec::new(),
        title: one_line(&title, 128),
        topic: plain_text(topic.unwrap_or_default(), names).chars().take(512).collect(),
        kind,
        life: if is_true(channel, "is_archived") { RoomLife::Archived } else { RoomLife::Live },
        created_ms: number(channel, "created")
            .filter(|created| *created > 0)
            .map(|s| s.saturating_mul(1_000)),
        creator,
        member_list: if members.is_empty() { MemberList::Missing } else { MemberList::Whole },
        members,
        parts: 0,
        keyed: None,
        admins: Vec::new(),
        outsiders: Vec::new().into(),
    }
}
