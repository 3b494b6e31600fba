//! Carries out the requests of other nodes, and those of this one for users whose home is here.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, try_join_all};
use madang_actors::runtime::wire;
use madang_cluster::{Cluster, ClusterError, PeerService};
use madang_model::id::UserId;
use tokio::sync::oneshot;

use super::attention::AttentionSource;
use super::changes::NotificationStore;
use super::inquiries::HomeInquiries;
use super::mailbox::NotifierMessage;
use super::notices::NoticeReceiver;
use super::review::InboxReviewer;
use crate::notifications::content::{FactsReader, FactsSource};
use crate::notifications::delivery::OpenPages;
use crate::notifications::metrics::{NotificationCounters, count};
use crate::notifications::wire::{NotificationReply as Reply, NotificationRequest as Request};

/// Hands each request to the part that carries it out.
pub(crate) struct NotificationResponder {
    pub(crate) cluster: Cluster,
    pub(crate) notices: NoticeReceiver,
    pub(crate) inquiries: HomeInquiries,
    pub(crate) reviewer: Arc<InboxReviewer>,
    pub(crate) store: Arc<NotificationStore>,
    pub(crate) attention: Arc<AttentionSource>,
    pub(crate) pages: Arc<OpenPages>,
    pub(crate) facts: Arc<FactsSource>,
    pub(crate) counters: Arc<NotificationCounters>,
}

/// Responds to other nodes. The reference is weak, because the cluster holds this handler and the responder holds the cluster.
pub(crate) struct NotificationsForPeers(pub(crate) Weak<NotificationResponder>);

impl PeerService for NotificationsForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let responder = self.0.upgrade();
        async move {
            let responder = responder.ok_or("this node is stopping")?;
            let request: Request = wire::read(&payload).map_err(|error| error.to_string())?;
            let reply = request.class().run(async move { responder.respond(request).await });
            let reply = reply.await.map_err(|error| error.to_string())?;
            wire::write(&reply).map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl NotificationResponder {
    pub(super) fn respond(&self, request: Request) -> BoxFuture<'_, Result<Reply, ClusterError>> {
        Box::pin(async move {
            match request {
                Request::Notify(notices, reviews) | Request::NotifyInBackground(notices, reviews) => {
                    return self.notices.receive(notices, reviews).await.map(Reply::Delayed);
                }
                Request::Take(_, notices) => {
                    let notices = notices.into_iter().map(|notice| (notice, None)).collect();
                    return self.notices.receive(notices, Vec::new()).await.map(Reply::Delayed);
                }
                Request::Facts(queries) => {
                    let source = FactsReader::new(&self.facts);
                    let facts = queries.iter().map(|query| source.facts(query));
                    return try_join_all(facts).await.map(Reply::Facts);
                }
                Request::Attention(asked) => return Ok(Reply::Attention(self.attention.here(&asked))),
                Request::ShowAll(page) => {
                    let connected = page.iter().map(|notification| self.pages.show_here(notification));
                    return Ok(Reply::AllConnected(connected.collect()));
                }
                Request::Record(user) => {
                    return Box::pin(self.inquiries.record(&user)).await.map(Reply::Record);
                }
                Request::TestPush(user, devices) => {
                    return Box::pin(self.inquiries.test(&user, &devices)).await.map(Reply::Tested);
                }
                Request::Review(reviews) => self.reviewer.receive_reviews(reviews).await?,
                Request::Settle(user) => self.settle(user).await,
                Request::Focus(user, session, room) => self.attention.set_focus(&user, session, room),
                Request::Shown { user, id, session } => {
                    if self.pages.confirm(user, id, session) {
                        count(&self.counters.shown);
                    }
                }
            }
            Ok(Reply::Done)
        })
    }

    async fn settle(&self, user: UserId) {
        let (receipt, confirmed) = oneshot::channel();
        let shard = self.cluster.slots().of_user(&user);
        self.store.send_to_notifier(shard, NotifierMessage::Settle(user, receipt));
        let _nothing_is_under_way = confirmed.await;
    }
}
