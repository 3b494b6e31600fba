//! For tests: the state of META in a new cluster.

use madang_link::PROTOCOL_VERSION;
use madang_model::row::table;
use madang_rules::command::{Command, MetaOp, NewNode, Op};
use madang_rules::meta::{self, META_KEY, MetaRow};
use madang_rules::rows::{MemoryBase, RowSet};

/// A cluster of one node with so many shards, which wants three replicas of each.
pub(crate) fn formed(shards: u16) -> MetaRow {
    let node = NewNode {
        incarnation: 1,
        peer: "127.0.0.1:1".to_owned(),
        http: String::new(),
        zone: String::new(),
        weight: 100,
        protocol: PROTOCOL_VERSION,
        stamp: None,
    };
    let form = Op::Meta(MetaOp::Form { cluster_id: [7; 16], shards, replication: 3, node });
    let base = MemoryBase::default();
    let mut rows = RowSet::new(&base);
    meta::apply(&mut rows, &Command::by_node(1, form)).unwrap().unwrap();
    rows.load(table::shard_rows(), META_KEY).unwrap().unwrap()
}
