//! Promise: on a cluster with more nodes than replicas, an operation costs at most four requests to each node that it concerns,
//! however many rooms, members or results there are, and none to other nodes.
//!
//! The table runs once, in the large world, with large pages. All requests enter at a gateway, which has no rows at all.

use std::collections::BTreeSet;

use madang_model::id::{RoomId, ShardId, UserId};
use madang_service::auth::SessionToken;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::caller::Caller;
use super::table::{Line, Step, Table};
use super::{LAST_RESPONSE, QUIET_FOR, QUIET_TRIES_MAX, Round, TIMES};
use crate::script::{Script, ScriptSetup, SimCluster};
use crate::timeline::{complain, note_measured};

const REQUESTS_MAX: u64 = 4;
const WORLD: &str = "a";
const PAGE: usize = 50;

pub(super) fn setup() -> ScriptSetup {
    // Work that is put off would count for a later line.
    let setup = Script::nodes(9).shards(16).gateways(1).set("notifications.focus_ms", 1_000);
    setup.set("presence.grace_ms", 0).set("presence.notice_after_ms", 1)
}

pub(super) async fn check(cluster: SimCluster, table: &Table) {
    let [gateway] = cluster.gateways();
    cluster.stop_canaries();
    let caller = Caller::new(gateway.url()).await;
    let mut round = Round::new(cluster, &caller, WORLD, TIMES * table.size).await;
    round.saved["page"] = json!(PAGE);
    let (mut lines, mut is_quiet) = (table.lines.iter().peekable(), false);
    while let Some(line) = lines.next() {
        if line.growth.is_none() {
            is_quiet = false;
            round.take_step(line).await;
            continue;
        }
        let before = if is_quiet { served(cluster) } else { served_at_rest(cluster, line).await };
        round.saved[LAST_RESPONSE] = Value::Null;
        round.take_step(line).await;
        if let Some(wait) = lines.next_if(|next| matches!(next.step, Step::Wait(_)) && next.growth.is_none())
        {
            round.take_step(wait).await;
        }
        let after = served_at_rest(cluster, line).await;
        is_quiet = true;
        let requests: Vec<u64> = after.iter().zip(before).map(|(after, before)| after - before).collect();
        compare(&round, line, &requests).await;
    }
}

async fn compare(round: &Round<'_>, line: &Line, requests: &[u64]) {
    let cluster = round.cluster;
    let figures = format!("{line}: {} requests, by node {requests:?}", requests.iter().sum::<u64>());
    note_measured(format_args!("{figures}"));
    let allowed = line.reach.and_then(|reach| reach.requests_max).unwrap_or(REQUESTS_MAX);
    if requests.iter().any(|requests| *requests > allowed) {
        complain(format!("{figures}; each may get {allowed}"));
    }
    let mut concerned = BTreeSet::new();
    for shard in named_shards(round, line) {
        concerned.insert(cluster.id_of(cluster.leader_of(shard).await));
    }
    let is_asked_in_vain =
        |(node, requests): (_, &u64)| *requests > 0 && !concerned.contains(&cluster.id_of(node));
    if line.reach.is_none() && cluster.running().into_iter().zip(requests).any(is_asked_in_vain) {
        complain(format!("{figures}; it names only rooms and users of the nodes {concerned:?}"));
    }
}

/// The shards of the staff, the product, the caller, and the users and rooms in the request and its response.
fn named_shards(round: &Round<'_>, line: &Line) -> BTreeSet<ShardId> {
    let (slots, saved) = (round.cluster.slots(), &round.saved);
    let mut shards = BTreeSet::from([slots.staff_shard(), slots.of_user(&UserId::of_server())]);
    let Step::Request(request) = &line.step else { return shards };
    let fields = request.filled_fields(0, &[saved]).map(Value::Object).unwrap_or_default();
    let token = request.caller.as_ref().map_or(&fields["token"], |caller| &saved[caller]["token"]);
    shards.extend(
        token
            .as_str()
            .and_then(|token| SessionToken::parse(token).ok())
            .map(|token| slots.of_user(&token.user)),
    );
    let mut values = vec![("", &fields), ("", &saved[LAST_RESPONSE])];
    while let Some((name, value)) = values.pop() {
        match value {
            Value::Object(fields) => values.extend(fields.iter().map(|(name, value)| (name.as_str(), value))),
            Value::Array(items) => values.extend(items.iter().map(|item| (name, item))),
            Value::String(room) if name.ends_with("room") => {
                shards.extend(RoomId::parse(room).map(|room| slots.of_room(&room)))
            }
            Value::String(user) if user.ends_with(&format!("-{WORLD}")) => {
                shards.extend(UserId::parse(user).map(|user| slots.of_user(&user)))
            }
            _ => {}
        }
    }
    shards
}

/// The requests that each node has served, once no more come.
async fn served_at_rest(cluster: SimCluster, line: &Line) -> Vec<u64> {
    let mut before = served(cluster);
    for _ in 0..QUIET_TRIES_MAX {
        sleep(QUIET_FOR).await;
        if std::mem::replace(&mut before, served(cluster)) == before {
            return before;
        }
    }
    complain(format!("{line}: the cluster does not come to rest"));
    before
}

fn served(cluster: SimCluster) -> Vec<u64> {
    let of_node = cluster.running().into_iter().map(|node| node.node().expect("a node"));
    of_node.map(|node| node.cluster().expect("a started node").metrics().served_requests).collect()
}
