//! Brings notices and reviews to the notifiers of their users, and repeats a request until it is stored.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{Either, join_all};
use madang_cluster::{Cluster, ClusterError};
use madang_model::Since;
use madang_model::id::ShardId;
use madang_model::row::RoomClass;
use madang_rules::command::MarkerMove;

use super::mailbox::UserShard;
use crate::notifications::NotificationsShared;
use crate::notifications::changes::pages_by_shard;
use crate::notifications::wire::{CompleteNotice, DelayedUsers, NotificationRequest, RoomRead, UserReview};

/// How long until a notifier that has failed gets the request again.
const REPEATED_AFTER: Duration = Duration::from_millis(250);

/// Returns the users whose notifications are delayed, and the shards that were skipped because they have no majority.
pub(super) async fn send(
    shared: &Arc<NotificationsShared>,
    notices: Vec<CompleteNotice>,
    reviews: Vec<UserReview>,
) -> (DelayedUsers, Vec<UserShard>) {
    let (cluster, items) = (&shared.parts.cluster, notices.into_iter().map(Either::Left));
    let (slots, items) = (cluster.slots(), items.chain(reviews.into_iter().map(Either::Right)).collect());
    let pages = pages_by_shard(slots, items, |item| match item {
        Either::Left((notice, _)) => &notice.to,
        Either::Right(review) => &review.user,
    });
    let sent = pages.into_iter().map(|(shard, page)| async move {
        let (mut notices, mut reviews) = (Vec::new(), Vec::new());
        page.into_iter().for_each(|item| match item {
            Either::Left(notice) => notices.push(notice),
            Either::Right(review) => reviews.push(review),
        });
        let requests = in_format(cluster, notices, reviews);
        loop {
            match send_all(shared, shard, &requests).await {
                Ok(delayed) => return Ok(delayed),
                Err(error) => tracing::debug!(%shard, %error, "a notifier gets its notices later"),
            }
            if cluster.lacks_majority(shard).await {
                return Err((shard, slots.range(shard)));
            }
            tokio::time::sleep(REPEATED_AFTER).await;
        }
    });
    let (mut delayed, mut skipped) = (Vec::new(), Vec::new());
    for stored in join_all(sent).await {
        stored.map_or_else(|shard| skipped.push(shard), |users| delayed.extend(users));
    }
    (delayed, skipped)
}

async fn send_all(
    shared: &Arc<NotificationsShared>,
    shard: ShardId,
    requests: &[NotificationRequest],
) -> Result<DelayedUsers, ClusterError> {
    let mut delayed = Vec::new();
    for request in requests {
        delayed.extend(shared.request_home(shard, request.clone()).await?);
    }
    Ok(delayed)
}

/// The requests that the oldest node of the cluster knows. An older notifier reads the text by itself.
fn in_format(
    cluster: &Cluster,
    notices: Vec<CompleteNotice>,
    mut reviews: Vec<UserReview>,
) -> Vec<NotificationRequest> {
    if cluster.supports(Since::CompleteNotices) {
        return vec![NotificationRequest::Notify(notices, reviews)];
    }
    let (mut notices, mut reads): (Vec<_>, _) =
        (notices.into_iter().map(|(notice, _)| notice).collect(), Vec::new());
    if !cluster.supports(Since::NotificationChoices) {
        notices.iter_mut().for_each(|notice| notice.class = RoomClass::default());
    }
    if !cluster.supports(Since::NotificationPages) {
        reviews.iter_mut().for_each(|review| review.by = None);
    }
    if !cluster.supports(Since::WithdrawnNotifications) {
        reads.extend(reviews.drain(..).filter_map(
            |UserReview { user, room, read, .. }| match read.last()? {
                MarkerMove::All(seq) | MarkerMove::Room(seq) => {
                    Some(RoomRead { user, room: room?, seq: *seq })
                }
                MarkerMove::Thread { .. } | MarkerMove::Unread(_) => None,
            },
        ));
    }
    let take =
        (!reads.is_empty() || !notices.is_empty()).then_some(NotificationRequest::Take(reads, notices));
    take.into_iter().chain((!reviews.is_empty()).then_some(NotificationRequest::Review(reviews))).collect()
}
