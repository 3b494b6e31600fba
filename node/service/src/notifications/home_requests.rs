//! Brings a follower's notices and reviews to the homes of their users, in pages, and repeats them until they are stored.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::ClusterError;
use madang_model::Since;
use madang_model::id::{ShardId, UserId};
use madang_model::row::RoomClass;

use super::NotificationsShared;
use super::held::DelayedUsers;
use super::pager::PAGE_ITEMS_MAX;
use super::skipped_homes::NotifiedHomes;
use super::wire::NotificationRequest::Take;
use super::wire::{NotificationRequest, UserNotice};

/// Pages that are in flight to the homes at once: they store them before they respond, in limited time.
pub(super) const PAGES_AT_ONCE: usize = 4;
/// How long until a home that has failed is asked again.
const ASKED_AGAIN_AFTER: Duration = Duration::from_millis(250);

impl NotificationsShared {
    pub(super) async fn send_notices(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        mut notices: Vec<UserNotice>,
    ) -> Result<DelayedUsers, ClusterError> {
        let has_choices = self.parts.cluster.supports(Since::NotificationChoices);
        for notice in &mut notices {
            if !has_choices {
                notice.class = RoomClass::default();
            }
            notice.is_hot = notice.subject.room().is_some_and(|room| self.parts.heats.is_hot(room));
        }
        self.send(homes, notices, |notice| &notice.to, |notices| Take(Vec::new(), notices)).await
    }

    /// Sends items to the homes of their users, several pages at a time. Errors: see [`Self::send_page`].
    pub(super) async fn send<T: Send>(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        mut items: Vec<T>,
        user_of: fn(&T) -> &UserId,
        request_of: fn(Vec<T>) -> NotificationRequest,
    ) -> Result<DelayedUsers, ClusterError> {
        // Single commands take turns, so more pages would only wait.
        let at_once = if self.has_pages() { PAGES_AT_ONCE } else { 1 };
        let mut delayed = Vec::new();
        while !items.is_empty() {
            let mut pages = Vec::new();
            while pages.len() < at_once && !items.is_empty() {
                let rest = items.split_off(items.len().min(PAGE_ITEMS_MAX));
                pages.push(self.send_page(homes, std::mem::replace(&mut items, rest), user_of, request_of));
            }
            for of_page in join_all(pages).await {
                delayed.extend(of_page?);
            }
        }
        Ok(delayed)
    }

    /// Sends a page to the homes of its users. A home that does not answer is asked again as long as this
    /// node leads the shard they come from, or until it is known to have no majority: then it is skipped. Errors: it no
    /// longer leads, and must not store that these are told.
    async fn send_page<T: Send>(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        items: Vec<T>,
        user_of: fn(&T) -> &UserId,
        request_of: fn(Vec<T>) -> NotificationRequest,
    ) -> Result<DelayedUsers, ClusterError> {
        let (slots, mut by_home) = (self.parts.cluster.slots(), BTreeMap::<ShardId, Vec<T>>::new());
        for item in items.into_iter().filter(|item| homes.include(user_of(item))) {
            by_home.entry(slots.of_user(user_of(&item))).or_default().push(item);
        }
        let requests: Vec<_> = by_home.into_iter().map(|(home, items)| (home, request_of(items))).collect();
        let told = requests.into_iter().map(|(home, request)| async move {
            while self.leads(homes.from) {
                match self.ask_home(home, request.clone()).await {
                    Ok(delayed) => return Ok(delayed),
                    Err(error) => {
                        tracing::debug!(%home, %error, "a home hears later whom something concerns")
                    }
                }
                if self.parts.cluster.lacks_majority(home).await {
                    homes.skip(home, slots.range(home));
                    return Ok(Vec::new());
                }
                tokio::time::sleep(ASKED_AGAIN_AFTER).await;
            }
            Err(ClusterError::NotLeader { leader: None })
        });
        Ok(join_all(told).await.into_iter().collect::<Result<Vec<DelayedUsers>, _>>()?.concat())
    }
}
