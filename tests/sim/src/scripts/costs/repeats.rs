//! Promise: a request that its row calls repeatable succeeds again, and leaves every stored row as it is.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use madang_model::row::table;
use madang_protocol::Operation;
use madang_protocol::operation::Repeatable;
use madang_storage::{Direction, KeyRange, ScanLimit};

use super::Round;
use super::caller::Caller;
use super::table::{Step, Table};
use crate::script::SimCluster;
use crate::timeline::complain;

/// The negative control: each repeat makes another link.
const CONTROL: Operation = Operation::CreateLink;
/// A key begins with its shard, its generation and its table.
const TABLE_AT: usize = 6;
/// The user whose rows the canary writes every few seconds.
const CANARY: &[u8] = b"0-madang-canary.";

pub(super) async fn check(cluster: SimCluster, table: &Table) {
    let caller = Caller::new(cluster.any().url()).await;
    let mut round = Round::new(cluster, &caller, "a", table.size).await;
    let mut untried = Operation::ALL.to_vec();
    untried.retain(|it| it.repeatable() != Repeatable::No || *it == CONTROL);
    for line in &table.lines {
        round.take_step(line).await;
        round.wait_until_quiet(line).await;
        let (Step::Request(request), Some(_)) = (&line.step, line.growth) else { continue };
        let operation = Operation::from_name(&request.operation).expect("an operation");
        let is_repeated = match operation.repeatable() {
            Repeatable::No => operation == CONTROL,
            Repeatable::Yes => true,
            Repeatable::With(field) => request.fields.contains(&format!("\"{field}\":")),
        };
        if !is_repeated {
            continue;
        }
        untried.retain(|it| *it != operation);
        let before = stored_rows(cluster);
        if let Err(why) = caller.call(request, 0, &round.saved).await {
            complain(format!("{line}: the repeat fails: {why}"));
        }
        let changed: BTreeSet<u8> =
            stored_rows(cluster).symmetric_difference(&before).map(|(key, _)| key[TABLE_AT]).collect();
        if changed.is_empty() == (operation == CONTROL) {
            complain(format!("{line}: the repeat changes the tables {changed:?}"));
        }
    }
    if !untried.is_empty() {
        complain(format!("costs.txt has no request of {untried:?} that is safe to retry"));
    }
}

/// All keys and values but the canary's and those about a raft group itself, which every logged command changes.
fn stored_rows(cluster: SimCluster) -> BTreeSet<(Vec<u8>, Vec<u8>)> {
    let node = cluster.any().node().expect("a node");
    let store = node.cluster().expect("a started node").state_store();
    let (mut rows, shards) = (BTreeSet::new(), KeyRange { from: vec![0], to: vec![u8::MAX] });
    let mut keep = |key: &[u8], value: &[u8]| {
        let is_of_canary = key.windows(CANARY.len()).any(|part| part == CANARY);
        if !is_of_canary && key.get(TABLE_AT).is_some_and(|&number| number > table::id::SHARD) {
            rows.insert((key.to_vec(), value.to_vec()));
        }
        ControlFlow::Continue(())
    };
    store.scan(&shards, Direction::Ascending, ScanLimit::NONE, &mut keep).expect("rows");
    rows
}
