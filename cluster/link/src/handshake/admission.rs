//! Decides whether an authenticated caller may be linked. Pure.

use std::collections::BTreeMap;

use super::frame::LinkRequest;
use super::refusal::HandshakeRefusal;
use crate::identity::{LinkIdentity, PeerAddress, is_gateway};

/// Checks a link request. The most misleading mistake is reported first: a wrong cluster before a wrong node.
pub(crate) fn admit(
    request: &LinkRequest,
    myself: Option<&LinkIdentity>,
    peers: &BTreeMap<u64, PeerAddress>,
) -> Result<(), HandshakeRefusal> {
    let myself = myself.ok_or(HandshakeRefusal::NotJoined)?;
    if request.cluster_id != myself.cluster_id {
        let (ours, theirs) = (hex(&myself.cluster_id), hex(&request.cluster_id));
        return Err(if is_gateway(request.node) {
            HandshakeRefusal::GatewayOfOtherCluster { ours, theirs }
        } else {
            HandshakeRefusal::OtherCluster { ours, theirs }
        });
    }
    if request.shards != myself.shards {
        return Err(HandshakeRefusal::OtherShards { ours: myself.shards, theirs: request.shards });
    }
    if request.dialled_node != myself.node {
        return Err(HandshakeRefusal::AnotherNode { is: myself.node, meant: request.dialled_node });
    }
    if request.dialled_incarnation != myself.incarnation {
        return Err(HandshakeRefusal::Replaced { node: myself.node });
    }
    if request.node == myself.node {
        return Err(HandshakeRefusal::Copy { node: myself.node });
    }
    // META does not know gateways, and they dial every node.
    if is_gateway(request.node) {
        return Ok(());
    }
    let peer = peers.get(&request.node).ok_or(HandshakeRefusal::Unknown { node: request.node })?;
    if peer.incarnation != request.incarnation {
        return Err(HandshakeRefusal::OtherFolder { node: request.node });
    }
    if request.node > myself.node {
        return Err(HandshakeRefusal::WrongDirection { node: request.node, ours: myself.node });
    }
    Ok(())
}

fn hex(id: &[u8; 16]) -> String {
    id.iter().map(|byte| format!("{byte:02x}")).collect()
}
