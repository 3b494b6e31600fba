//! Brings notices and reviews to the notifiers of their users, and repeats a request until it is stored, or its shard is found
//! to store nothing.

use std::time::Duration;

use futures_util::future::{Either, join_all};
use madang_cluster::Cluster;
use madang_model::Since;
use madang_model::id::ShardId;
use madang_rules::command::Op;
use madang_rules::fault_switch::FaultSwitch;
use madang_system::WorkClass;
use tokio::time::{sleep, timeout};

use super::mailbox::UserShard;
use super::parts::FanOutParts;
use crate::notifications::notifier::pages_by_shard;
use crate::notifications::wire::{CompleteNotice, DelayedUsers, InboxRecheck, NotificationRequest};

/// How long until a notifier that has failed gets the request again.
const REPEATED_AFTER: Duration = Duration::from_millis(250);
/// A shard is probed so often while a request to it has no response.
const PROBED_EVERY: Duration = Duration::from_secs(1);
/// The users of a shard that takes longer for a command are left out, until it is quicker.
const COMMITTED_WITHIN: Duration = Duration::from_secs(3);

/// Returns the users whose notifications are delayed, and the shards that were skipped because they store nothing.
pub(super) async fn send(
    parts: &FanOutParts,
    class: WorkClass,
    notices: Vec<CompleteNotice>,
    reviews: Vec<InboxRecheck>,
) -> (DelayedUsers, Vec<UserShard>) {
    let slots = parts.cluster.slots();
    let mut items: Vec<_> = notices.into_iter().map(Either::Left).collect();
    items.extend(reviews.into_iter().map(Either::Right));
    let pages = pages_by_shard(slots, items, |item| match item {
        Either::Left((notice, _)) => &notice.to,
        Either::Right(review) => &review.user,
    });
    let is_probed = parts.cluster.fault_switch() != FaultSwitch::UnprobedShards;
    let sent = pages.into_iter().map(|(shard, page)| async move {
        let request = request_of(&parts.cluster, class, page);
        let stored = tokio::select! {
            biased;
            stored = send_page(parts, shard, request) => stored,
            () = until_stalled(&parts.cluster, shard), if is_probed => None,
        };
        (shard, stored)
    });
    let mut delayed = Vec::new();
    let mut skipped = Vec::new();
    for (shard, stored) in join_all(sent).await {
        match stored {
            Some(users) => delayed.extend(users),
            None => skipped.push((shard, slots.range(shard))),
        }
    }
    (delayed, skipped)
}

/// Whether a shard stores notifications, by a command that has none. A shard may have a leader and serve reads, while the disks
/// of its followers hang. A notifier that only waits for a processor passes, since commands go first.
pub(super) async fn probe(cluster: &Cluster, shard: ShardId) -> bool {
    if cluster.lacks_majority(shard).await {
        return false;
    }
    let empty = cluster.propose(shard, Op::Notifications(Vec::new()));
    matches!(timeout(COMMITTED_WITHIN, empty).await, Ok(Ok(_)))
}

async fn until_stalled(cluster: &Cluster, shard: ShardId) {
    loop {
        sleep(PROBED_EVERY).await;
        // Boxed, so that the future of each request is not as large as a probe, which few of them need.
        if !Box::pin(probe(cluster, shard)).await {
            return;
        }
    }
}

fn request_of(
    cluster: &Cluster,
    class: WorkClass,
    page: Vec<Either<CompleteNotice, InboxRecheck>>,
) -> NotificationRequest {
    let mut notices = Vec::new();
    let mut reviews = Vec::new();
    for item in page {
        match item {
            Either::Left(notice) => notices.push(notice),
            Either::Right(review) => reviews.push(review),
        }
    }
    if class == WorkClass::Background && cluster.supports(Since::WorkClasses) {
        NotificationRequest::NotifyInBackground(notices, reviews)
    } else {
        NotificationRequest::Notify(notices, reviews)
    }
}

/// `None`: the shard has no majority.
async fn send_page(
    parts: &FanOutParts,
    shard: ShardId,
    request: NotificationRequest,
) -> Option<DelayedUsers> {
    loop {
        match parts.homes.request(shard, request.clone()).await {
            Ok(delayed) => return Some(delayed),
            Err(error) => tracing::debug!(%shard, %error, "a notifier gets its notices later"),
        }
        if parts.cluster.lacks_majority(shard).await {
            return None;
        }
        sleep(REPEATED_AFTER).await;
    }
}
