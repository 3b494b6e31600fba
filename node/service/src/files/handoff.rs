//! Lets a node that leaves the cluster go only once others have its files. Its shards may have moved in a second, and
//! large files follow later.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::runtime::wire;
use madang_cluster::{PeerService, ServiceId};
use madang_rules::meta::NodeState;

use super::FilesShared;
use super::wire::{FileReply, FileRequest};

/// Answers META's leader, which asks with a version of META. The reference is weak, because the cluster holds this handler
/// and the files hold the cluster.
pub(super) struct FileHandoff(pub(super) Weak<FilesShared>);

impl PeerService for FileHandoff {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let files = self.0.upgrade();
        async move {
            let files = files.ok_or("this node is stopping")?;
            let version = payload.as_ref().try_into().map(u64::from_be_bytes);
            let version = version.map_err(|_| "a version has eight bytes")?;
            Ok(Bytes::copy_from_slice(&[u8::from(files.may_go(version).await)]))
        }
        .boxed()
    }
}

impl FilesShared {
    /// Whether no other node needs a file of this one. All must have looked since this version of META.
    async fn may_go(self: &Arc<Self>, version: u64) -> bool {
        if self.bucket.is_some() {
            return self.counters.waiting.load(Ordering::Relaxed) == 0;
        }
        // One that cannot be reached just now counts too, until others stand in for it.
        let others: Vec<u64> = {
            let (meta, me) = (self.cluster.meta(), self.cluster.node_id());
            let meta = meta.borrow();
            let is_here = |node: &u64| meta.state_of(*node) != Some(NodeState::Away);
            meta.peers_of(me).map(|(node, _)| node).filter(is_here).collect()
        };
        for node in others {
            if self.may_need_some(node, version).await {
                tracing::debug!(node, "it may still need files of this node, which leaves");
                return false;
            }
        }
        true
    }

    async fn may_need_some(&self, node: u64, version: u64) -> bool {
        let Ok(question) = wire::write(&FileRequest::Compared) else { return true };
        let Ok(answer) = self.cluster.request(node, ServiceId::FILES, question).await else { return true };
        let Ok(FileReply::Compared { version: seen, missing }) = wire::read(&answer) else { return true };
        let has_some = self.blocking(move |store| Ok(missing.iter().any(|hash| store.has(hash))));
        seen < version || has_some.await.unwrap_or(true)
    }
}
