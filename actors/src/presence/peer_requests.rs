//! Handles what other nodes say about presence.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_cluster::PeerService;
use madang_model::id::UserId;

use super::handle_state::PresenceShared;
use super::shared_state::PresenceCore;
use super::wire::{PresenceReply, PresenceUpdate, Refused};
use crate::runtime::wire;

/// Handles messages of other nodes. The reference is weak, because the cluster holds this handler and
/// presence holds the cluster.
pub(super) struct PresenceForPeers(pub(super) Weak<PresenceShared>);

impl PeerService for PresenceForPeers {
    fn request(&self, from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let reply = match (wire::read::<Vec<PresenceUpdate>>(&payload), self.0.upgrade()) {
            (Ok(mut news), Some(inner)) => {
                let asked = news.pop_if(|last| matches!(last, PresenceUpdate::Shown(_)));
                let mut refused: Vec<Refused> =
                    news.into_iter().flat_map(|news| inner.receive(from, news)).collect();
                refused.dedup();
                if let Some(PresenceUpdate::Shown(users)) = asked {
                    return show(inner.core.clone(), users, refused).boxed();
                }
                encode(&PresenceReply { refused, shown: Vec::new() })
            }
            (Err(error), _) => {
                tracing::warn!(from, %error, "who is on another node is not known");
                Err(error.to_string())
            }
            (_, None) => Err("this node is stopping".to_owned()),
        };
        ready(reply).boxed()
    }
}

/// Responds with what the tables of this node have of these users, if it has all their tables.
async fn show(core: Arc<PresenceCore>, users: Vec<UserId>, refused: Vec<Refused>) -> Result<Bytes, String> {
    let mut shown = core.read_tables(&users).await;
    if users.iter().any(|user| core.lacks_table(user)) {
        shown.clear();
    }
    encode(&PresenceReply { refused, shown })
}

fn encode(reply: &PresenceReply) -> Result<Bytes, String> {
    wire::write(reply).map_err(|error| error.to_string())
}
