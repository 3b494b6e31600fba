//! Applying entries shares the thread with heartbeats.

use std::future::poll_fn;

use madang_rules::command::{Command, Op};
use madang_storage::{StateOptions, StateStore};

use super::snapshot_transfer_tests::Replica;
use super::state_machine::COMMANDS_PER_TURN;
use super::test_network::GROUP;

#[tokio::test]
async fn a_backlog_is_applied_in_turns_and_a_single_entry_at_once() {
    let folder = tempfile::tempdir().unwrap();
    let store = StateStore::open(folder.path(), &StateOptions::default()).unwrap();
    let mut replica = Replica::open(&store, GROUP);
    let commands = vec![Command::by_node(1, Op::OutboxDone(vec![1])); 4 * COMMANDS_PER_TURN];
    for (entry_commands, turns) in [(64, 4), (commands.len(), 1)] {
        let (mut applying, mut polls) = (Box::pin(replica.run(&commands, entry_commands)), 0);
        poll_fn(|context| {
            polls += 1;
            applying.as_mut().poll(context)
        })
        .await;
        assert_eq!(polls, turns, "entries of {entry_commands} commands");
    }
}
