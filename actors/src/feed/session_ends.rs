//! Closes the connections of sessions that have ended, by looking at their users' rows. The feed does it sooner; this is
//! for what the feed has skipped, and for whoever ends a session and must know that every node has carried it out.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{BoxFuture, join_all};
use futures_util::{FutureExt, StreamExt, TryStreamExt, stream};
use madang_cluster::{ClusterError, PeerService, ServiceId};
use madang_model::id::{SessionId, ShardId, UserId};

use crate::presence::ConnectedUsers;
use crate::runtime::cluster_port::{ClusterPort, ShardLog, USER_READS_AT_ONCE, USERS_PER_READ};
use crate::runtime::options::ActorOptions;
use crate::session::hub::Hubs;
use crate::session::lease::SessionLeases;
use crate::session::outbound::Close;

/// How long the end of a session waits for the other nodes. One that takes longer is bound by its
/// [lease](crate::session::lease).
const RESPONSE_WITHIN: Duration = Duration::from_secs(1);
/// Users who are looked up at the same time.
const READS_AT_ONCE: usize = 32;

/// Carries out the ends of sessions.
pub struct SessionEnds {
    pub(crate) cluster: Arc<dyn ClusterPort>,
    pub(crate) hubs: Hubs,
    pub(crate) connected_users: ConnectedUsers,
    pub(crate) sessions_per_user_max: usize,
    pub(crate) leases: SessionLeases,
}

impl SessionEnds {
    /// Begins to serve the other nodes.
    pub(crate) fn serve(
        cluster: &Arc<dyn ClusterPort>,
        hubs: &Hubs,
        connected_users: &ConnectedUsers,
        leases: &SessionLeases,
        options: &ActorOptions,
    ) -> Arc<Self> {
        let ends = Arc::new(Self {
            cluster: cluster.clone(),
            hubs: hubs.clone(),
            connected_users: connected_users.clone(),
            sessions_per_user_max: options.sessions_per_user_max,
            leases: leases.clone(),
        });
        cluster.serve(ServiceId::SESSION_ENDS, Arc::new(SessionEndsForPeers(Arc::downgrade(&ends))));
        ends
    }

    /// For how long this node believes that sessions have not ended.
    pub fn leases(&self) -> &SessionLeases {
        &self.leases
    }

    /// Sessions of this user have just ended. Returns when no node that can be reached believes in them any more.
    pub async fn close_on_all_nodes(&self, user: &UserId) {
        let nodes = self.cluster.client_nodes();
        let payload = Bytes::copy_from_slice(user.as_str().as_bytes());
        let asked = nodes
            .into_iter()
            .map(|node| self.cluster.request(node, ServiceId::SESSION_ENDS, payload.clone()));
        let all = async { tokio::join!(self.close_of_user(user), join_all(asked)) };
        let _ = tokio::time::timeout(RESPONSE_WITHIN, all).await;
    }

    /// Closes the ended sessions of all connected users of a shard.
    pub(crate) async fn close_of_shard(&self, shard: ShardId) -> Result<(), ClusterError> {
        let mut users = self.connected_users.users_where(|user| self.cluster.slots().of_user(user) == shard);
        if users.is_empty() {
            return Ok(());
        }
        // Made after the list, so that it has each of these sessions unless it has ended.
        let rows = self.cluster.reader(shard).await?;
        let reads: Vec<_> = users
            .chunks(USERS_PER_READ)
            .map(|users| rows.users_with_ended_sessions(users.to_vec()))
            .collect();
        let found = stream::iter(reads).buffer_unordered(USER_READS_AT_ONCE).try_concat().boxed().await?;
        let found = BTreeSet::from_iter(found);
        users.retain(|(user, _)| found.contains(user));
        let closed = users.into_iter().map(|(user, sessions)| self.close(&*rows, user, sessions));
        stream::iter(closed).buffer_unordered(READS_AT_ONCE).try_collect().boxed().await
    }

    async fn close_of_user(&self, user: &UserId) -> Result<(), ClusterError> {
        let sessions = self.connected_users.sessions_of(user);
        // Also without a connection: requests over HTTP are checked against this node's rows, which this brings up to date.
        let rows = self.cluster.reader(self.cluster.slots().of_user(user)).await?;
        if !sessions.is_empty() {
            self.close(&*rows, user.clone(), sessions).await?;
            self.hubs.handled().await;
        }
        Ok(())
    }

    async fn close(
        &self,
        rows: &dyn ShardLog,
        user: UserId,
        sessions: Vec<SessionId>,
    ) -> Result<(), ClusterError> {
        let found = rows.ended_sessions(&user, sessions, self.cluster.now_ms()).await?;
        // Rows do not say why. A user who is logged in on as many devices as possible has lost one to a newer one.
        // Server keys never push each other out.
        let close = match found.is_suspended {
            true => Close::SUSPENDED,
            false if found.devices >= self.sessions_per_user_max && !user.is_server() => Close::DEVICE_LIMIT,
            false => Close::REVOKED,
        };
        found.sessions.into_iter().for_each(|session| self.hubs.close_session(session, close));
        Ok(())
    }
}

/// Shape: the request is the user's id, the response is empty. Weak, since the cluster holds it.
struct SessionEndsForPeers(Weak<SessionEnds>);

impl PeerService for SessionEndsForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let ends = self.0.upgrade();
        async move {
            let ends = ends.ok_or("the node is stopping")?;
            let user = std::str::from_utf8(&payload).map_err(|error| error.to_string())?;
            let user = UserId::stored(user).map_err(|error| error.to_string())?;
            ends.close_of_user(&user).await.map_err(|error| error.to_string())?;
            Ok(Bytes::new())
        }
        .boxed()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::Ordering;

    use madang_test_support::wait_until;

    use super::*;
    use crate::tests::fake_cluster::LIMIT;
    use crate::tests::test_node::{TestNode, options, run};

    #[test]
    fn a_node_that_is_notified_of_an_ended_server_key_closes_it_as_revoked_however_many_are_left() {
        run(async {
            let (node, cluster) = TestNode::fake(options()).await;
            let (server, key) = (UserId::of_server(), SessionId([8; 16]));
            let shop = node.listener(&server, key);
            node.actors.presence().opened(&server, key);
            cluster.session_count.store(options().sessions_per_user_max, Ordering::Relaxed);
            cluster.ended.lock().push(key);
            let for_peers = SessionEndsForPeers(Arc::downgrade(node.actors.session_ends()));
            for_peers.request(2, Bytes::copy_from_slice(server.as_str().as_bytes())).await.unwrap();
            wait_until("the connection is closed", LIMIT, || shop.outbound.closing().is_some()).await;
            assert_eq!(shop.outbound.closing(), Some(Close::REVOKED));
            node.actors.stop().await;
        });
    }
}
