//! Decides when nodes are started and restarted, and what is printed. Pure; [`mod@super::run`] carries out its
//! effects.

use std::collections::BTreeMap;
use std::time::Duration;

/// A node that fails this many starts in a row is not started again.
const FAILED_STARTS_MAX: u32 = 5;

/// What happened to a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum KeeperInput {
    /// The node reports that it is ready.
    Ready(u16),
    /// The node's process failed; the text says how.
    Ended(u16, String),
    /// The node's process ended without an error although nobody stopped it: the node has left the cluster.
    Left(u16),
    /// The node's process ended because the disk did not store what was written.
    DiskFailed(u16),
    /// Time has passed.
    Tick,
}

/// What the caller must do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum KeeperEffect {
    /// Start the node.
    Start(u16),
    /// All nodes are ready for the first time: print the banner.
    Announce,
    /// Print a message.
    Print(String),
    /// Print the command that starts this node by hand.
    PrintStartCommand(u16),
    /// The cluster cannot start: stop everything.
    Fail(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ChildState {
    Starting { failed: u32 },
    Ready,
    Waiting { until: Duration, failed: u32 },
    Down,
}

/// The states of all nodes.
#[derive(Debug)]
pub(super) struct NodeKeeper {
    nodes: BTreeMap<u16, ChildState>,
    restart_after: Option<Duration>,
    is_announced: bool,
}

impl NodeKeeper {
    /// Creates the keeper and the effects that start all nodes. `restart_after`: `None` means that nodes that
    /// ended are not restarted.
    pub(super) fn new(
        nodes: impl IntoIterator<Item = u16>,
        restart_after: Option<Duration>,
    ) -> (Self, Vec<KeeperEffect>) {
        let nodes: BTreeMap<u16, ChildState> =
            nodes.into_iter().map(|node| (node, ChildState::Starting { failed: 0 })).collect();
        let effects = nodes.keys().map(|node| KeeperEffect::Start(*node)).collect();
        (Self { nodes, restart_after, is_announced: false }, effects)
    }

    /// Handles one input. `now` is the time since any fixed point.
    pub(super) fn on(&mut self, input: KeeperInput, now: Duration) -> Vec<KeeperEffect> {
        match input {
            KeeperInput::Ready(node) => self.ready(node),
            KeeperInput::Ended(node, how) => self.ended(node, &how, now),
            KeeperInput::Left(node) => self.left(node),
            KeeperInput::DiskFailed(node) => self.disk_failed(node),
            KeeperInput::Tick => self.start_due(now),
        }
    }

    /// When the next node has to be started.
    pub(super) fn next_due(&self) -> Option<Duration> {
        let due = |state: &ChildState| match state {
            ChildState::Waiting { until, .. } => Some(*until),
            ChildState::Starting { .. } | ChildState::Ready | ChildState::Down => None,
        };
        self.nodes.values().filter_map(due).min()
    }

    /// Nodes that were started and are not ready yet.
    pub(super) fn starting(&self) -> Vec<u16> {
        let starting = self.nodes.iter().filter(|(_, state)| matches!(state, ChildState::Starting { .. }));
        starting.map(|(node, _)| *node).collect()
    }

    fn ready(&mut self, node: u16) -> Vec<KeeperEffect> {
        self.nodes.insert(node, ChildState::Ready);
        if self.is_announced {
            return vec![KeeperEffect::Print(format!("node {node} is back"))];
        }
        self.is_announced = self.nodes.values().all(|state| *state == ChildState::Ready);
        if self.is_announced { vec![KeeperEffect::Announce] } else { Vec::new() }
    }

    fn ended(&mut self, node: u16, how: &str, now: Duration) -> Vec<KeeperEffect> {
        if !self.is_announced {
            return vec![KeeperEffect::Fail(format!(
                "node {node} ended before the cluster was ready: {how}"
            ))];
        }
        let failed = match self.nodes.get(&node) {
            Some(ChildState::Starting { failed }) => failed + 1,
            _ => 0,
        };
        let (state, effects) = match self.restart_after {
            Some(_) if failed >= FAILED_STARTS_MAX => {
                let said = format!("node {node} ended ({how}), {failed} times in a row, and stays down");
                (ChildState::Down, vec![KeeperEffect::Print(said), KeeperEffect::PrintStartCommand(node)])
            }
            Some(after) => {
                let said = format!("node {node} ended ({how}); it starts again in {} ms", after.as_millis());
                (ChildState::Waiting { until: now + after, failed }, vec![KeeperEffect::Print(said)])
            }
            None => {
                let said = format!("node {node} ended ({how}) and stays down");
                (ChildState::Down, vec![KeeperEffect::Print(said), KeeperEffect::PrintStartCommand(node)])
            }
        };
        self.nodes.insert(node, state);
        effects
    }

    /// A node that has left cannot return with its old data, so it is not restarted.
    fn left(&mut self, node: u16) -> Vec<KeeperEffect> {
        self.nodes.insert(node, ChildState::Down);
        let said =
            format!("node {node} has left the cluster; with an empty folder it can join again as a new node");
        vec![KeeperEffect::Print(said), KeeperEffect::PrintStartCommand(node)]
    }

    /// A restart would read from the system's cache what is not on the disk.
    fn disk_failed(&mut self, node: u16) -> Vec<KeeperEffect> {
        self.nodes.insert(node, ChildState::Down);
        vec![KeeperEffect::Print(format!("the disk of node {node} failed, so it stays down"))]
    }

    fn start_due(&mut self, now: Duration) -> Vec<KeeperEffect> {
        let mut effects = Vec::new();
        for (node, state) in &mut self.nodes {
            if let ChildState::Waiting { until, failed } = *state
                && until <= now
            {
                *state = ChildState::Starting { failed };
                effects.push(KeeperEffect::Start(*node));
            }
        }
        effects
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AT: Duration = Duration::from_secs(10);
    const AFTER: Duration = Duration::from_secs(3);

    fn running(restart_after: Option<Duration>) -> NodeKeeper {
        let (mut keeper, effects) = NodeKeeper::new([1, 2], restart_after);
        assert_eq!(effects, [KeeperEffect::Start(1), KeeperEffect::Start(2)]);
        assert_eq!(keeper.on(KeeperInput::Ready(2), AT), []);
        assert_eq!(keeper.on(KeeperInput::Ready(1), AT), [KeeperEffect::Announce]);
        keeper
    }

    fn killed(node: u16) -> KeeperInput {
        KeeperInput::Ended(node, "signal 9".to_owned())
    }

    #[test]
    fn a_node_that_was_killed_starts_again_after_a_while() {
        let mut keeper = running(Some(AFTER));
        let said = "node 2 ended (signal 9); it starts again in 3000 ms".to_owned();
        assert_eq!(keeper.on(killed(2), AT), [KeeperEffect::Print(said)]);
        assert_eq!(keeper.next_due(), Some(AT + AFTER));
        assert_eq!(keeper.on(KeeperInput::Tick, AT + AFTER / 2), []);
        assert_eq!(keeper.on(KeeperInput::Tick, AT + AFTER), [KeeperEffect::Start(2)]);
        assert_eq!((keeper.next_due(), keeper.starting()), (None, vec![2]));
        assert_eq!(keeper.on(KeeperInput::Ready(2), AT), [KeeperEffect::Print("node 2 is back".to_owned())]);
    }

    #[test]
    fn a_node_that_has_left_stays_away() {
        let mut keeper = running(Some(AFTER));
        let effects = keeper.on(KeeperInput::Left(2), AT);
        assert_eq!(effects.last(), Some(&KeeperEffect::PrintStartCommand(2)));
        assert_eq!(keeper.next_due(), None);
    }

    #[test]
    fn a_node_whose_disk_failed_stays_down() {
        let mut keeper = running(Some(AFTER));
        let said = "the disk of node 2 failed, so it stays down".to_owned();
        assert_eq!(keeper.on(KeeperInput::DiskFailed(2), AT), [KeeperEffect::Print(said)]);
        assert_eq!(keeper.next_due(), None);
    }

    #[test]
    fn without_restarts_it_is_said_how_to_start_the_node() {
        let mut keeper = running(None);
        let said = "node 1 ended (signal 9) and stays down".to_owned();
        assert_eq!(keeper.on(killed(1), AT), [KeeperEffect::Print(said), KeeperEffect::PrintStartCommand(1)]);
        assert_eq!(keeper.next_due(), None);
    }

    #[test]
    fn a_node_that_ends_at_once_every_time_is_left_alone() {
        let mut keeper = running(Some(AFTER));
        for _ in 0..FAILED_STARTS_MAX {
            keeper.on(killed(1), AT);
            assert_eq!(keeper.on(KeeperInput::Tick, AT + AFTER), [KeeperEffect::Start(1)]);
        }
        let effects = keeper.on(killed(1), AT);
        assert_eq!(effects.last(), Some(&KeeperEffect::PrintStartCommand(1)));
        assert_eq!(keeper.next_due(), None);
    }

    #[test]
    fn a_node_that_ends_before_all_were_ready_ends_everything() {
        let (mut keeper, _) = NodeKeeper::new([1, 2], Some(AFTER));
        keeper.on(KeeperInput::Ready(1), AT);
        let effects = keeper.on(KeeperInput::Ended(2, "exit code 1".to_owned()), AT);
        assert_eq!(
            effects,
            [KeeperEffect::Fail("node 2 ended before the cluster was ready: exit code 1".into())]
        );
    }
}
