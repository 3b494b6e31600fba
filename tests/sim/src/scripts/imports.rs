//! Imports one message, for the scripts that need an old one.

use madang_cluster::Operator;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{AutomaticAuthor, Role, RoomKind};
use madang_rules::command::{ImportItem, ImportKey, MergedMember, MergedMessage, RoomStart};
use madang_service::service::import::{RoomOutcome, RoomStep, StepBatch, client};

/// Makes a group of `user` with the message `old`.
pub(super) async fn import_old_message(node: &Operator, room: RoomId, user: &UserId, at_ms: u64) {
    let start = RoomStart {
        kind: RoomKind::Group,
        pair: None,
        creator: user.clone(),
        title: "old".to_owned(),
        topic: String::new(),
        created_ms: at_ms,
        server: None,
    };
    let owner = MergedMember::plain(user.clone(), Role::Owner);
    let items = vec![
        ImportItem::Start(Box::new(start)),
        old_message(user, at_ms),
        ImportItem::Member(Box::new(owner)),
    ];
    merge_one_message(node, room, items).await;
}

/// Adds the message `old` to a room.
pub(super) async fn add_old_message(node: &Operator, room: RoomId, user: &UserId, at_ms: u64) {
    merge_one_message(node, room, vec![old_message(user, at_ms)]).await;
}

fn old_message(user: &UserId, at_ms: u64) -> ImportItem {
    let key = ImportKey::Sent(user.clone(), Cid::parse("old").unwrap());
    let plain = MergedMessage::plain(key, user.clone(), at_ms, "old".to_owned());
    ImportItem::Message(Box::new(MergedMessage { automatic: Some(AutomaticAuthor::Import), ..plain }))
}

async fn merge_one_message(node: &Operator, room: RoomId, items: Vec<ImportItem>) {
    let batch = StepBatch { room, steps: items.into_iter().map(RoomStep::Item).collect() };
    let outcomes = client::merge(node, vec![batch]).await.unwrap();
    assert!(
        matches!(outcomes.as_slice(), [RoomOutcome::Merged(counts)] if counts.added == 1),
        "{outcomes:?}"
    );
}
