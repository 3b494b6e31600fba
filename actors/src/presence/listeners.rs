//! Finds out which rooms show presence and which nodes listen to them, with one request to each node that leads some of them.
//!
//! A leader knows the topics of the nodes that pull its feed. The holders of a shard have all its events and name no topics, so
//! each of them counts as listening.
//!
//! The queries have a service of their own, and their bytes never change. So they work between all releases.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use madang_cluster::{FeedTopic, Leader, PeerService, ServiceId};
use madang_model::id::{RoomId, ShardId};
use madang_model::row::Feature;

use super::shared_state::PresenceCore;
use super::wire::{ListenerQuery, ListenerResponse};
use crate::runtime::leader_requests::{KEYS_AT_ONCE, LeaderResponse, LeaderResults, ask_leaders};
use crate::runtime::wire;

/// Responds to other nodes. The reference is weak, because the cluster holds this handler and presence holds the cluster.
pub(super) struct ListenersForPeers(pub(super) Weak<PresenceCore>);

impl PeerService for ListenersForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let core = self.0.upgrade();
        async move {
            let core: Arc<PresenceCore> = core.ok_or("this node is stopping")?;
            let queries: Vec<ListenerQuery> = wire::read(&payload).map_err(|error| error.to_string())?;
            wire::write(&core.respond_all(&queries).await).map_err(|error| error.to_string())
        }
        .boxed()
    }
}

impl PresenceCore {
    /// Asks whether a room shows presence, and who listens to it.
    pub(super) fn query_of(&self, room: &RoomId) -> ListenerQuery {
        ListenerQuery::Room(*room, self.options.room_members_max)
    }

    /// The responses to these queries.
    pub(super) async fn find_listeners(
        &self,
        queries: BTreeSet<ListenerQuery>,
    ) -> BTreeMap<ListenerQuery, ListenerResponse> {
        let mut nodes = BTreeMap::new();
        let mut keys = Vec::with_capacity(queries.len());
        for query in queries {
            let shard = self.shard_of_query(&query);
            let node = *nodes.entry(shard).or_insert_with(|| self.node_to_ask(shard));
            keys.push((query, node));
        }
        // Other nodes are asked first, and the queries of one that fails wait for their reads together.
        keys.sort_by_key(|(_, node)| Reverse(*node));
        let responses =
            ask_leaders(keys, |node, queries: &[&ListenerQuery]| self.request_listeners(node, queries));
        let completed = responses.map(|(query, response)| self.complete_query(query, response));
        completed.buffered(KEYS_AT_ONCE).collect().boxed().await
    }

    /// `None`: the queries run here. That needs no leader if all nodes hold the shard, since nobody pulls its feed then.
    fn node_to_ask(&self, shard: ShardId) -> Option<u64> {
        let Leader::Node(leader) = self.leader_of(shard) else { return None };
        (!self.is_on_all_nodes(shard)).then_some(leader)
    }

    pub(super) fn is_on_all_nodes(&self, shard: ShardId) -> bool {
        let holders = self.cluster.holders(shard);
        self.cluster.votes(shard) && self.cluster.client_nodes().iter().all(|node| holders.contains(node))
    }

    fn request_listeners(
        &self,
        node: u64,
        queries: &[&ListenerQuery],
    ) -> LeaderResults<'_, ListenerResponse> {
        let payload = wire::write(queries);
        Box::pin(async move {
            let Ok(payload) = payload else { return Vec::new() };
            let response = self.cluster.request(node, ServiceId::PRESENCE_LISTENERS, payload).await;
            let Ok(response) = response else { return Vec::new() };
            let responses: Vec<ListenerResponse> = wire::read(&response).unwrap_or_default();
            responses.into_iter().map(Some).collect()
        })
    }

    /// Runs a query here unless its leader has responded. If the leader has failed, any node may have listeners.
    async fn complete_query(
        &self,
        query: ListenerQuery,
        response: LeaderResponse<ListenerResponse>,
    ) -> (ListenerQuery, ListenerResponse) {
        let response = match response {
            LeaderResponse::Received(response) => response,
            LeaderResponse::NotAsked => self.respond(&query).await,
            LeaderResponse::Failed => {
                let mut response = self.respond(&query).await;
                if let ListenerResponse::Nodes(nodes) = &mut response {
                    *nodes = self.cluster.client_nodes();
                    nodes.push(self.cluster.node_id());
                }
                response
            }
        };
        (query, response)
    }

    fn respond_all<'a>(&'a self, queries: &'a [ListenerQuery]) -> BoxFuture<'a, Vec<ListenerResponse>> {
        stream::iter(queries).map(|query| self.respond(query)).buffered(KEYS_AT_ONCE).collect().boxed()
    }

    async fn respond(&self, query: &ListenerQuery) -> ListenerResponse {
        // Reads of local rows never wait, so yield to other tasks now and then.
        tokio::task::coop::consume_budget().await;
        let shard = self.shard_of_query(query);
        let topic = match query {
            ListenerQuery::Contact(user) => FeedTopic::User(user.clone()),
            ListenerQuery::Bots(user) => {
                // Nodes of the first formats do not know this read.
                let bots = async { self.cluster.reader_now(shard)?.bots(user).await };
                return ListenerResponse::Bots(bots.await.unwrap_or_default());
            }
            ListenerQuery::Room(room, members_max) => {
                match async { self.cluster.reader_now(shard)?.head(room).await }.await {
                    Ok(Some(head)) if head.joined <= *members_max && head.features.has(Feature::Presence) => {
                        FeedTopic::Room(*room)
                    }
                    // Without a majority there, the user's other rooms and contacts must not wait for it.
                    Err(_) if !self.cluster.lacks_majority(shard).await => return ListenerResponse::Unknown,
                    Ok(_) | Err(_) => return ListenerResponse::NotShown,
                }
            }
        };
        // Any other node passes an announcement on to those who pull from it.
        let mut nodes = self.cluster.watchers_of(&topic);
        if !nodes.is_empty() && self.leader_of(shard) != Leader::Here {
            nodes.clear();
        }
        ListenerResponse::Nodes(nodes)
    }

    fn shard_of_query(&self, query: &ListenerQuery) -> ShardId {
        match query {
            ListenerQuery::Room(room, _) => self.cluster.slots().of_room(room),
            ListenerQuery::Contact(user) | ListenerQuery::Bots(user) => self.shard_of(user),
        }
    }
}
