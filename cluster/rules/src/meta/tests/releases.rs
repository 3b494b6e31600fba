//! META's log means the same in every release, whatever its defaults are.

use super::*;
use crate::meta::TUNABLES;

fn formed_by(protocol: u32) -> Meta {
    let mut meta = Meta::default();
    let node = NewNode { protocol, ..new_node(1) };
    meta.run(MetaOp::Form { cluster_id: [7; 16], shards: 4, replication: 3, node }).unwrap();
    meta
}

fn values(meta: &Meta) -> Vec<u64> {
    TUNABLES.iter().map(|tunable| tunable.of(&meta.row().tunables)).collect()
}

/// Takes the only node to a release of format 6, and switches to it.
fn upgrade(meta: &mut Meta) {
    meta.run(MetaOp::NodeStarted { node: 1, now: NewNode { protocol: 6, ..new_node(1) } }).unwrap();
    meta.run(MetaOp::SwitchFormat { to: 6 }).unwrap();
}

#[test]
fn form_gives_the_settings_of_the_release_that_logged_it() {
    let with = |shed: [u64; 6]| {
        let before = [4, 64 << 20, 256, 600_000, 50, 200, 20, 3_000, 50, 10_000];
        [&before[..], &shed, &[500, 70, 5_000, 1_000, 200, 50, 0, 0, 0, 3_600_000, 0]].concat()
    };
    for protocol in 1..=4 {
        assert_eq!(values(&formed_by(protocol)), with([2_000, 3_000, 5_000, 10_000, 20_000, 1_000_000]));
    }
    for protocol in 5..=6 {
        let later = [20_000, 30_000, 50_000, 100_000, 200_000, 10_000_000];
        assert_eq!(values(&formed_by(protocol)), with(later));
    }
    assert!(formed_by(1).row().tunables.retention.is_default(), "the first release has no such field");
}

#[test]
fn replicas_that_read_form_differently_are_equal_after_the_switch_to_format_6() {
    let (mut first, mut later) = (formed_by(1), formed_by(5));
    assert_ne!(first.row().tunables, later.row().tunables);
    upgrade(&mut first);
    upgrade(&mut later);
    assert_eq!(first.row(), later.row());
}

#[test]
fn the_switch_leaves_what_an_operator_has_set() {
    let mut meta = formed_by(1);
    let first = meta.row().tunables;
    let mut tunables = first.clone();
    tunables.shed.typing = 500;
    meta.run(MetaOp::Tune { tunables: tunables.clone() }).unwrap();
    upgrade(&mut meta);
    assert_eq!(meta.row().tunables, tunables);
    meta.run(MetaOp::Tune { tunables: first }).unwrap();
    meta.unchanged(MetaOp::SwitchFormat { to: 6 });
}

#[test]
fn the_bounds_by_which_tune_is_applied_never_change() {
    let bounds = TUNABLES.iter().map(|tunable| format!("{} {}-{}", tunable.name, tunable.min, tunable.max));
    assert_eq!(
        bounds.collect::<Vec<_>>().join(", "),
        "moves_at_once 0-64, move_bytes_per_second 1048576-1099511627776, promote_lag_entries_max 1-1048576, \
         substitute_after_ms 0-2592000000, heat.sends_per_s 0-1000000, heat.fetches_per_s 0-1000000, \
         heat.joins_per_s 0-1000000, heat.hot_after_ms 0-600000, heat.cool_percent 0-90, heat.cool_after_ms 0-600000, \
         shed.typing 0-1000000000, shed.presence 0-1000000000, shed.receipts 0-1000000000, \
         shed.reactions 0-1000000000, shed.coalesced 0-1000000000, shed.heads 0-1000000000, shed.step_up_ms 0-600000, \
         shed.cool_percent 0-90, shed.step_down_ms 0-600000, shed.pages_per_s 1-1000000, joins.per_s 0-1000000, \
         joins.burst 1-1000000, retention.days 0-36500, retention.messages 0-1000000000, retention.longer 0-1, \
         retention.every_ms 1000-604800000, retention.audit_sends_days 0-36500"
    );
    assert_eq!((NODES_MAX, GONE_MAX), (64, 256));
}
