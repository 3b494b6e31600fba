//! Finds which of a user's devices are connected, to any node. It asks all nodes on request and keeps
//! nothing: the response is rarely needed, and a list of all devices in the cluster would make every connect
//! more expensive.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join_all, ready};
use madang_cluster::{PeerService, ServiceId};
use madang_model::id::{SessionId, UserId};

use crate::presence::ConnectedUsers;
use crate::runtime::cluster_port::ClusterPort;

/// Asks all nodes for a user's connected devices. Clones share everything.
#[derive(Clone)]
pub struct Devices {
    cluster: Arc<dyn ClusterPort>,
    connected_users: ConnectedUsers,
}

impl Devices {
    pub(crate) fn new(cluster: Arc<dyn ClusterPort>, connected_users: ConnectedUsers) -> Self {
        cluster.serve(ServiceId::DEVICES, Arc::new(DevicesForPeers(connected_users.clone())));
        Self { cluster, connected_users }
    }

    /// The users who are connected to this node.
    pub fn users_here(&self) -> Vec<UserId> {
        self.connected_users.names()
    }

    /// The sessions of a user that are connected to this node.
    pub fn connected_here(&self, user: &UserId) -> Vec<SessionId> {
        self.connected_users.sessions_of(user)
    }

    /// The sessions of a user that are connected now. A node that does not respond counts as having none.
    pub async fn connected(&self, user: &UserId) -> BTreeSet<SessionId> {
        let nodes = self.cluster.client_nodes();
        let asked = nodes.into_iter().map(|node| {
            let question = Bytes::copy_from_slice(user.as_str().as_bytes());
            self.cluster.request(node, ServiceId::DEVICES, question)
        });
        let mut connected: BTreeSet<SessionId> = self.connected_users.sessions_of(user).into_iter().collect();
        for response in join_all(asked).await.into_iter().flatten() {
            match madang_model::msgpack::from_slice::<Vec<SessionId>>(&response) {
                Ok(sessions) => connected.extend(sessions),
                Err(error) => tracing::warn!(%error, "a node says something odd about devices"),
            }
        }
        connected
    }
}

/// Responds to other nodes with the devices of this node. Shape: the request is the user's id, the response a
/// MessagePack array of session ids.
struct DevicesForPeers(ConnectedUsers);

impl PeerService for DevicesForPeers {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let user = std::str::from_utf8(&payload).map_err(|error| error.to_string());
        let user = user.and_then(|text| UserId::parse(text).map_err(|error| error.to_string()));
        let response = user.and_then(|user| {
            let sessions = self.0.sessions_of(&user);
            madang_model::msgpack::to_vec(&sessions).map(Bytes::from).map_err(|error| error.to_string())
        });
        ready(response).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::fake_cluster::{FakeCluster, user};
    use crate::tests::test_node::run;

    #[test]
    fn devices_of_all_nodes_are_found_and_a_node_that_is_gone_has_none() {
        run(async {
            let (one, two) = (FakeCluster::of_node(1, 1), FakeCluster::of_node(2, 1));
            one.link(&two);
            let (here, there) = (ConnectedUsers::new(1), ConnectedUsers::new(1));
            let devices = Devices::new(one.clone(), here.clone());
            let _elsewhere = Devices::new(two.clone(), there.clone());
            let (minji, phone, desk) = (user("minji"), SessionId([1; 16]), SessionId([2; 16]));
            here.enter(&minji, phone, 0);
            there.enter(&minji, desk, 0);
            there.enter(&user("jun"), SessionId([3; 16]), 0);
            assert_eq!(devices.connected(&minji).await, BTreeSet::from([phone, desk]));
            one.unlink(&two);
            assert_eq!(devices.connected(&minji).await, BTreeSet::from([phone]));
            here.leave(&minji, phone, 0);
            assert!(devices.connected(&minji).await.is_empty());
        });
    }
}
