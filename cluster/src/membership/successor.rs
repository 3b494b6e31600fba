//! Notices that this node's cluster was replaced: a node that was restored or recovered from it runs at the address of one of
//! its members. This node must not serve any more, or a room would get two messages with one seq.
//!
//! Mere seeds are not asked: a machine that has left the cluster may be used to try a restore.

use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use madang_link::PeerLinks;
use madang_model::StorageError;
use madang_rules::meta::MetaRow;
use madang_storage::LogStore;
use tokio::sync::oneshot;

use crate::error::ClusterError;
use crate::peers::message::{OperatorAnswer, OperatorRequest, decode, encode};

/// The name under which the successor's address is saved beside the log, so that this node does not start while the
/// successor is down.
const SUCCESSOR: &str = "successor";
/// How long the others may take to answer. A node starts without the answers of those that are off.
const ASKED_WITHIN: Duration = Duration::from_secs(1);

/// Asks at the addresses of the other nodes of `row`. Errors: `Misfit`, if the cluster was replaced.
pub(crate) async fn check(
    links: &PeerLinks,
    log: &LogStore,
    row: &MetaRow,
    node: u64,
) -> Result<(), ClusterError> {
    if let Some(address) = log.read_meta(SUCCESSOR)? {
        return Err(replaced(&String::from_utf8_lossy(&address)));
    }
    let question = encode(&OperatorRequest::CheckReplaced { cluster_id: row.cluster_id })?;
    let answers = row.peers_of(node).map(|(_, peer)| links.ask(&peer.peer, question.clone(), ASKED_WITHIN));
    for (answer, (_, peer)) in join_all(answers).await.into_iter().zip(row.peers_of(node)) {
        if answer.is_ok_and(|answer| matches!(decode(&answer), Ok(OperatorAnswer::Replaced(true)))) {
            let (done, saved) = oneshot::channel();
            log.put_meta(
                SUCCESSOR,
                Bytes::from(peer.peer.clone()),
                Box::new(move |result| drop(done.send(result))),
            );
            saved.await.map_err(|_| StorageError::Closed)??;
            return Err(replaced(&peer.peer));
        }
    }
    Ok(())
}

fn replaced(address: &str) -> ClusterError {
    ClusterError::Misfit(format!(
        "this node's cluster was replaced: the node at {address} belongs to a cluster that was restored or recovered from \
         it. Start this node with an empty data folder to join that one. To go on with this folder's data instead, stop \
         all nodes and run `madang recover`"
    ))
}
