//! Runs a function for many rooms, users or shards where their rows are: with one request to each node, and all nodes at once.
//!
//! An operation declares the function with [`lookup!`] and calls [`ShardReaders::look_up`]. For a shard in which this node votes,
//! the function runs here. For any other it runs at the shard's leader, which responds only from current rows and by the same
//! map of shards. What it leaves out runs here too, over remote reads. So a dead node, a shard without a majority and a split
//! have the same result as for a single read.
//!
//! Invariants: a node runs a lookup for another only if its name and its version are the same there, whatever their releases. So
//! raise the version when the arguments, the key or the result change in type or in meaning. `tests/tests/tidy/lookups.rs`
//! notices a change of type. The function of a lookup starts no other lookup.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, BoxStream};
use futures_util::{FutureExt, StreamExt, TryStreamExt};
use madang_actors::runtime::leader_requests::{KEYS_AT_ONCE, LeaderResponse, ask_leaders};
use madang_actors::runtime::wire;
use madang_cluster::{Cluster, Leader, PeerService, ServiceId};
use madang_model::id::{RoomId, ShardId, UserId};
use madang_rules::fault_switch::FaultSwitch;
use madang_rules::slots::SlotMap;
use madang_system::WorkClass;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::sync::OnceCell;
use tokio::task::coop;

use crate::error::ServiceError;
use crate::readers::ShardReaders;

/// A response of this size takes no further result. The rest is requested if the operation gets that far.
const RESPONSE_BYTES: usize = 1024 * 1024;

/// Declares a [`Lookup`], which this node then also runs for others. Its function gets the arguments and the key by reference.
macro_rules! lookup {
    ($(#[$doc:meta])* $name:ident version $version:literal ($readers:ident, $args:tt: $Args:ty, $key:tt: $Key:ty) -> $Found:ty $read:block) => {
        $(#[$doc])*
        pub(crate) const $name: crate::lookups::Lookup<$Args, $Key, $Found> = crate::lookups::Lookup {
            id: crate::lookups::LookupVersion { name: stringify!($name), version: $version },
            read: |$readers, $args, $key| Box::pin(async move $read),
        };
        inventory::submit!(crate::lookups::ServedLookup($name.id, |readers, input| $name.serve(readers, input)));
    };
}
pub(crate) use lookup;

type ReadOne<A, K, F> = for<'a> fn(&'a ShardReaders, &'a A, &'a K) -> BoxFuture<'a, Result<F, ServiceError>>;

/// What two nodes must agree on. No two lookups have the same name.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LookupVersion {
    pub(crate) name: &'static str,
    pub(crate) version: u32,
}

/// A function of arguments `A`, which all keys share, and of one key `K`. It should read only the rows of the key's shard.
pub(crate) struct Lookup<A, K, F> {
    pub(crate) id: LookupVersion,
    pub(crate) read: ReadOne<A, K, F>,
}

/// A key with its result. `None`: its shard is not [available](ShardReaders::if_available).
type LookedUp<K, F> = (K, Option<F>);

/// What can be sent to another node.
pub(crate) trait Portable: Serialize + DeserializeOwned + Send + Sync + 'static {}
impl<T: Serialize + DeserializeOwned + Send + Sync + 'static> Portable for T {}

/// A room, a user or a shard, alone or with a value of its own.
pub(crate) trait LookupKey: Portable {
    fn shard(&self, slots: SlotMap) -> ShardId;
}

impl LookupKey for RoomId {
    fn shard(&self, slots: SlotMap) -> ShardId {
        slots.of_room(self)
    }
}

impl LookupKey for UserId {
    fn shard(&self, slots: SlotMap) -> ShardId {
        slots.of_user(self)
    }
}

impl LookupKey for ShardId {
    fn shard(&self, _: SlotMap) -> ShardId {
        *self
    }
}

impl<K: LookupKey, T: Portable> LookupKey for (K, T) {
    fn shard(&self, slots: SlotMap) -> ShardId {
        self.0.shard(slots)
    }
}

/// The request to another node. Its response is [`EncodedResults`].
#[derive(Serialize, Deserialize)]
struct LookupRequest {
    /// Nodes of 0.6.0 have the text of their release here, so neither side can read the requests of the other.
    version: u32,
    name: String,
    shards: u16,
    /// See [`ShardReaders::blocked`].
    blocked: Option<(UserId, Arc<BTreeSet<UserId>>)>,
    /// See [`ShardReaders::closed_with_admins`].
    closed_with_admins: Option<Vec<UserId>>,
    /// The arguments and the keys.
    input: Bytes,
    /// Whether background work asks. It is that at the other node too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_background: bool,
}

impl ShardReaders {
    /// The results for these keys, in their order, as far as they are taken. Until the stream is dropped, use no reader that
    /// is not open yet: the stream may be opening it, and goes on only when it is polled.
    pub(crate) fn look_up<'a, A: Portable, K: LookupKey, F: Portable>(
        &'a self,
        lookup: &'a Lookup<A, K, F>,
        args: &'a A,
        keys: impl IntoIterator<Item = K>,
    ) -> BoxStream<'a, Result<LookedUp<K, F>, ServiceError>> {
        let mut nodes = BTreeMap::new();
        let with_node = |key: K| {
            let shard = key.shard(self.slots());
            let node = *nodes.entry(shard).or_insert_with(|| self.node_for(shard));
            (key, node)
        };
        let keys: Vec<_> = keys.into_iter().map(with_node).collect();
        let responses = ask_leaders(keys, move |node, keys: &[&K]| {
            let input = wire::write(&(args, keys)).ok();
            self.results_from::<F>(node, lookup.id, input).boxed()
        });
        let result = move |(key, response): (K, LeaderResponse<F>)| async move {
            coop::consume_budget().await;
            let found = match response {
                LeaderResponse::Received(found) => Some(found),
                _ => self.if_available(key.shard(self.slots()), (lookup.read)(self, args, &key)).await?,
            };
            Ok((key, found))
        };
        responses.map(result).buffered(KEYS_AT_ONCE).boxed()
    }

    /// The same for all keys.
    pub(crate) fn look_up_all<'a, A: Portable, K: LookupKey, F: Portable>(
        &'a self,
        lookup: &'a Lookup<A, K, F>,
        args: &'a A,
        keys: impl IntoIterator<Item = K>,
    ) -> BoxFuture<'a, Result<Vec<LookedUp<K, F>>, ServiceError>> {
        self.look_up(lookup, args, keys).try_collect().boxed()
    }

    /// Only the results, and only those of available shards.
    pub(crate) fn look_up_available<'a, A: Portable, K: LookupKey, F: Portable>(
        &'a self,
        lookup: &'a Lookup<A, K, F>,
        args: &'a A,
        keys: impl IntoIterator<Item = K>,
    ) -> BoxFuture<'a, Result<Vec<F>, ServiceError>> {
        let found = self.look_up(lookup, args, keys);
        found.try_filter_map(|(_, found)| std::future::ready(Ok(found))).try_collect().boxed()
    }

    /// Makes one key of all those in a shard, for a function that reads them together.
    pub(crate) fn by_shard<K: LookupKey>(
        &self,
        keys: impl IntoIterator<Item = K>,
    ) -> BTreeMap<ShardId, Vec<K>> {
        let mut by_shard = BTreeMap::<ShardId, Vec<K>>::new();
        keys.into_iter().for_each(|key| by_shard.entry(key.shard(self.slots())).or_default().push(key));
        by_shard
    }

    /// The node that runs lookups for a shard. `None`: this one.
    pub(crate) fn node_for(&self, shard: ShardId) -> Option<u64> {
        if self.is_unavailable(shard) {
            return None;
        }
        remote_leader(self.cluster(), shard)
    }

    /// The results of a node for the first keys of `input`. The list is empty if the node fails or refuses.
    async fn results_from<F: Portable>(
        &self,
        node: u64,
        id: LookupVersion,
        input: Option<Bytes>,
    ) -> Vec<Option<F>> {
        let encoded = self.request(node, id, input).await.unwrap_or_default();
        let mut results = Vec::with_capacity(encoded.len());
        for result in encoded {
            results.push(result.and_then(|bytes| wire::read::<F>(&bytes).ok()));
            coop::consume_budget().await;
        }
        results
    }

    async fn request(&self, node: u64, id: LookupVersion, input: Option<Bytes>) -> Option<EncodedResults> {
        let LookupVersion { name, version } = id;
        let request = LookupRequest {
            version,
            name: name.to_owned(),
            shards: self.slots().shards(),
            blocked: self.blocked.get().cloned(),
            closed_with_admins: self.closed_with_admins.clone(),
            input: input?,
            is_background: WorkClass::current() == WorkClass::Background,
        };
        let response = self.cluster().request(node, ServiceId::LOOKUPS, wire::write(&request).ok()?).await;
        let response =
            response.inspect_err(|error| tracing::debug!(node, name, %error, "a lookup runs here instead"));
        let results = wire::read(&response.ok()?).ok()?;
        self.cluster().note_forwarded();
        Some(results)
    }
}

/// The leader of a shard in which this node has no vote. `None`: its lookups run here.
pub(crate) fn remote_leader(cluster: &Cluster, shard: ShardId) -> Option<u64> {
    if cluster.votes(shard) || cluster.fault_switch() == FaultSwitch::SingleReads {
        return None;
    }
    match *cluster.leader(shard).ok()?.borrow() {
        Leader::Node(node) => Some(node),
        Leader::Here | Leader::Unknown => None,
    }
}

/// The encoded results for the first keys of a request; `None`: the function has failed for that key.
type EncodedResults = Vec<Option<Bytes>>;

/// The id of a [`Lookup`], and its [`serve`](Lookup::serve).
pub(crate) struct ServedLookup(
    pub(crate) LookupVersion,
    pub(crate) for<'a> fn(&'a ShardReaders, Bytes) -> BoxFuture<'a, Option<EncodedResults>>,
);
inventory::collect!(ServedLookup);

impl<A: Portable, K: LookupKey, F: Portable> Lookup<A, K, F> {
    /// Runs it for another node. `None`: the input cannot be read.
    pub(crate) fn serve(self, readers: &ShardReaders, input: Bytes) -> BoxFuture<'_, Option<EncodedResults>> {
        Box::pin(async move {
            let (args, keys) = wire::read::<(A, Vec<K>)>(&input).ok()?;
            let (args, mut results, mut bytes) = (&args, Vec::new(), 0);
            let encoded = move |key: K| async move {
                coop::consume_budget().await;
                wire::write(&(self.read)(readers, args, &key).await.ok()?).ok()
            };
            let mut found = stream::iter(keys).map(encoded).buffered(KEYS_AT_ONCE);
            while bytes < RESPONSE_BYTES
                && let Some(result) = found.next().await
            {
                bytes += result.as_ref().map_or(0, Bytes::len);
                results.push(result);
            }
            Some(results)
        })
    }
}

/// Responds to other nodes, with new readers each time. `None`: this node is stopping. After an error they run the function.
pub(crate) struct LookupsForPeers<R>(pub(crate) R);

impl<R: Fn() -> Option<ShardReaders> + Send + Sync + 'static> PeerService for LookupsForPeers<R> {
    fn request(&self, _from: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        let readers = self.0();
        Box::pin(async move {
            let readers = readers.ok_or("this node is stopping")?;
            let request: LookupRequest = wire::read(&payload).map_err(|error| error.to_string())?;
            let class = if request.is_background { WorkClass::Background } else { WorkClass::Requests };
            class.run(respond(readers, request)).await
        })
    }
}

async fn respond(mut readers: ShardReaders, request: LookupRequest) -> Result<Bytes, String> {
    let lookup =
        served(&request.name, request.version).ok_or("this node has no such version of the lookup")?;
    readers.blocked = OnceCell::new_with(request.blocked);
    readers.closed_with_admins = request.closed_with_admins;
    let results = lookup.1(&readers, request.input).await.ok_or("the lookup cannot be read")?;
    let maps = [readers.slots(), readers.cluster().slots()];
    if maps.iter().any(|map| map.shards() != request.shards) || readers.completeness().is_stale() {
        return Err("a shard has been split, or cannot be read as it is now".to_owned());
    }
    wire::write(&results).map_err(|error| error.to_string())
}

fn served(name: &str, version: u32) -> Option<&'static ServedLookup> {
    inventory::iter::<ServedLookup>().find(|lookup| lookup.0.name == name && lookup.0.version == version)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The fields of a request of 0.6.0.
    type RequestWithRelease = (String, String, u16, Option<()>, Option<()>, Bytes);

    #[test]
    fn a_lookup_is_served_only_in_its_own_version() {
        let ids = Vec::from_iter(inventory::iter::<ServedLookup>().map(|lookup| lookup.0));
        assert!(!ids.is_empty());
        for LookupVersion { name, version } in ids {
            assert!(served(name, version).is_some(), "{name}");
            assert!(served(name, version - 1).is_none(), "{name}");
            assert!(served(name, version + 1).is_none(), "{name}");
        }
    }

    #[test]
    fn a_request_with_a_release_and_one_with_a_version_are_never_taken_for_each_other() {
        let name = "PROFILES".to_owned();
        let old: RequestWithRelease = ("0.6.0".to_owned(), name.clone(), 1, None, None, Bytes::new());
        let old = wire::write(&old).unwrap();
        let new = LookupRequest {
            version: 1,
            name,
            shards: 1,
            blocked: None,
            closed_with_admins: None,
            input: Bytes::new(),
            is_background: false,
        };
        let new = wire::write(&new).unwrap();
        assert!(wire::read::<RequestWithRelease>(&old).is_ok());
        assert!(wire::read::<LookupRequest>(&old).is_err());
        assert!(wire::read::<LookupRequest>(&new).is_ok());
        assert!(wire::read::<RequestWithRelease>(&new).is_err());
    }
}
