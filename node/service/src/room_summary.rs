//! What a list shows of a room beside its row: a title for a group that has none, and the last line of the room itself.

use std::sync::Arc;

use madang_cluster::{Cluster, ClusterError, LogPage, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{EventBody, RoomKind, RoomRow, UserRow};
use madang_rules::event::RoomEvent;
use madang_text::unicode;

use crate::readers::Completeness;

/// Names in a title.
const NAMES_MAX: usize = 3;
/// Events and bytes of one page in which the last line is sought, and how many pages are read at most.
const PAGE: (usize, usize) = (16, 16 * 1024);
const PAGES_MAX: usize = 8;

/// The members of whom a default title names some; none if the room needs no such title.
pub(crate) async fn named_members(
    reader: &ShardReader,
    (room, head): (&RoomId, &RoomRow),
) -> Result<Vec<UserId>, ClusterError> {
    if head.kind != RoomKind::Group || !head.title.is_empty() {
        return Ok(Vec::new());
    }
    Ok(reader.members(room, "", None, NAMES_MAX + 1).await?.into_iter().map(|(user, _)| user).collect())
}

/// Those of them whom the title names to `user`.
pub(crate) fn others_among<'a>(first: &'a [UserId], user: &UserId) -> Vec<&'a UserId> {
    first.iter().filter(|other| *other != user).take(NAMES_MAX).collect()
}

/// The title, from these members and their display names, as in `Ara, Jun, Minji +2`. One without a name is shown by the id.
/// `None`: nobody else is there.
pub(crate) fn joined_names(head: &RoomRow, names: Vec<(&UserId, Option<String>)>) -> Option<String> {
    let shown = |(user, name): (&UserId, Option<String>)| {
        name.filter(|name| unicode::is_visible(name)).unwrap_or_else(|| user.to_string())
    };
    let names: Vec<String> = names.into_iter().map(shown).collect();
    (!names.is_empty()).then(|| match (head.joined + head.invited).saturating_sub(1 + names.len() as u64) {
        0 => names.join(", "),
        more => format!("{} +{more}", names.join(", ")),
    })
}

/// Asks no leader if this node has the rows, so a room is shown at once also while the shard of a member has none.
pub(crate) async fn account_of(
    cluster: &Cluster,
    user: &UserId,
) -> Result<(Option<UserRow>, Completeness), ClusterError> {
    if let Ok(row) = cluster.reader_now(cluster.slots().of_user(user))?.user(user).await {
        return Ok((row, Completeness::Current));
    }
    let reader = cluster.reader_of_user(user).await?;
    Ok((reader.user(user).await?, reader.freshness().into()))
}

/// The newest message that stands in the room itself, if `last`, the newest of all, does not.
pub(crate) async fn last_in_room(
    reader: &ShardReader,
    head: &RoomRow,
    last: &RoomEvent,
) -> Result<Option<Arc<RoomEvent>>, ClusterError> {
    if stands_in_room(last) {
        return Ok(None);
    }
    let mut before = last.seq;
    for _ in 0..PAGES_MAX {
        let page = reader.events(&last.room, LogPage::Before(before), PAGE.0, PAGE.1).await?;
        if let Some(found) = page.events.iter().rfind(|event| stands_in_room(event)) {
            return Ok(Some(Arc::clone(found)));
        }
        let Some(oldest) = page.events.first().filter(|_| page.more) else { break };
        before = oldest.seq.min(skip_replies(reader, head, oldest).await? + 1);
    }
    Ok(None)
}

/// A deleted reply no longer says whether it stood in the room too, so clients show it only in its thread.
fn stands_in_room(event: &RoomEvent) -> bool {
    match &event.row.body {
        EventBody::Message { extra, .. } => !extra.as_ref().is_some_and(|extra| extra.is_only_in_thread()),
        EventBody::Tombstone { thread, .. } => thread.is_none(),
        _ => false,
    }
}

/// The seq at which the count of the room's own messages reached that of `from`, by bisection: a thread may have any
/// length. Imported messages are not counted, so where there are only those nothing is skipped.
async fn skip_replies(reader: &ShardReader, head: &RoomRow, from: &RoomEvent) -> Result<u64, ClusterError> {
    let count = |event: &RoomEvent| event.row.messages.saturating_sub(event.row.messages_in_threads);
    let (mut low, mut high) = (head.retention.expired.through + 1, from.seq);
    while count(from) > 0 && low < high {
        let middle = low.midpoint(high);
        match reader.event(&from.room, middle).await? {
            Some(event) if count(&event) >= count(from) => high = middle,
            _ => low = middle + 1,
        }
    }
    Ok(high)
}
