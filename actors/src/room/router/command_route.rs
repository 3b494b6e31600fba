//! Decides where commands go: to the actors on this node while it leads the shard, to the leader's node, or
//! into a queue while there is no leader. `C` is a command. Pure.
//!
//! No command is sent twice, except one that comes back undone from a node that turned out not to be the
//! leader. That one is sent again before all waiting commands, unless a later command of its room was already
//! sent.

use std::collections::{HashMap, VecDeque};

use madang_cluster::Leader;
use madang_model::id::RoomId;

/// The pause after the leader's node has responded that it does not lead.
pub(super) const PAUSE_MS: u64 = 50;

/// What the router does next.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum RouterStep<C> {
    /// Send the command to the room's actor on this node.
    Here(RoomId, C),
    /// Forward the command to this node, then call [`CommandRoute::completed`] or [`CommandRoute::refused`].
    There(u64, ForwardPass, C),
    /// The command waits.
    Waits,
    /// Respond to the caller that nothing was done.
    Refuse(C, RouteRefusal),
}

/// Why a command is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RouteRefusal {
    /// This many commands are waiting already.
    Full(usize),
    /// No leader was found in time.
    Leaderless,
    /// It came back, but a later command of its room was already sent.
    Overtaken,
}

/// The router's data on a forwarded command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ForwardPass {
    /// The command's room.
    pub(super) room: RoomId,
    number: u64,
    until_ms: u64,
}

/// The routing state of one shard's commands.
#[derive(Debug)]
pub(super) struct CommandRoute<C> {
    leader: Leader,
    waiting: VecDeque<WaitingCommand<C>>,
    waiting_max: usize,
    wait_ms: u64,
    /// The leader's node responded that it does not lead: nothing is sent before this time.
    paused_until_ms: Option<u64>,
    forwarded: HashMap<RoomId, ForwardingRoom>,
    /// The number of the last command that was sent.
    handed: u64,
}

#[derive(Debug)]
struct WaitingCommand<C> {
    room: RoomId,
    command: C,
    until_ms: u64,
}

/// A room with forwarded commands.
#[derive(Debug)]
struct ForwardingRoom {
    /// How many of them have no response yet.
    under_way: usize,
    /// The number of the room's last command that was sent, to any node.
    last: u64,
}

impl<C> CommandRoute<C> {
    /// Without any command. At most `waiting_max` commands may wait, each for `wait_ms`.
    pub(super) fn new(leader: Leader, waiting_max: usize, wait_ms: u64) -> Self {
        Self {
            leader,
            waiting: VecDeque::new(),
            waiting_max,
            wait_ms,
            paused_until_ms: None,
            forwarded: HashMap::new(),
            handed: 0,
        }
    }

    /// The leader, as far as it is known.
    pub(super) fn leads(&self) -> Leader {
        self.leader
    }

    /// Takes a command of a caller on this node, which has wanted it since `since_ms`.
    pub(super) fn submit(&mut self, room: RoomId, command: C, since_ms: u64) -> RouterStep<C> {
        let until_ms = since_ms.saturating_add(self.wait_ms);
        if self.waiting.is_empty() && self.is_open() {
            return self.hand_over(WaitingCommand { room, command, until_ms });
        }
        if self.waiting.len() >= self.waiting_max {
            return RouterStep::Refuse(command, RouteRefusal::Full(self.waiting_max));
        }
        self.waiting.push_back(WaitingCommand { room, command, until_ms });
        RouterStep::Waits
    }

    /// The shard has another leader, or none.
    pub(super) fn lead_changed(&mut self, leader: Leader) -> Vec<RouterStep<C>> {
        self.leader = leader;
        self.paused_until_ms = None;
        self.go_on()
    }

    /// A forwarded command has got its response.
    pub(super) fn completed(&mut self, pass: ForwardPass) {
        self.returned(pass);
    }

    /// A forwarded command came back undone: the node does not lead, or cannot be reached.
    pub(super) fn refused(
        &mut self,
        pass: ForwardPass,
        node: u64,
        command: C,
        now_ms: u64,
    ) -> Vec<RouterStep<C>> {
        let overtaken = self.returned(pass);
        if overtaken {
            return vec![RouterStep::Refuse(command, RouteRefusal::Overtaken)];
        }
        if pass.until_ms <= now_ms {
            return vec![RouterStep::Refuse(command, RouteRefusal::Leaderless)];
        }
        let ForwardPass { room, until_ms, .. } = pass;
        self.waiting.push_front(WaitingCommand { room, command, until_ms });
        if self.leader == Leader::Node(node) {
            self.paused_until_ms = Some(now_ms.saturating_add(PAUSE_MS));
        }
        self.go_on()
    }

    /// Ends a pause that is over, and refuses commands that have waited too long.
    pub(super) fn wake(&mut self, now_ms: u64) -> Vec<RouterStep<C>> {
        if self.paused_until_ms.is_some_and(|until_ms| until_ms <= now_ms) {
            self.paused_until_ms = None;
        }
        let (late, waiting) = std::mem::take(&mut self.waiting)
            .into_iter()
            .partition::<VecDeque<_>, _>(|waiting| waiting.until_ms <= now_ms);
        self.waiting = waiting;
        let mut steps = self.go_on();
        steps.extend(late.into_iter().map(|late| RouterStep::Refuse(late.command, RouteRefusal::Leaderless)));
        steps
    }

    /// When to call [`wake`](Self::wake); `None`: not at all.
    pub(super) fn wake_at_ms(&self) -> Option<u64> {
        // The oldest command is at the front. A repeated one behind it is refused when the front's time is over, or by
        // its caller.
        let patience = self.waiting.front()?.until_ms;
        Some(self.paused_until_ms.map_or(patience, |until_ms| until_ms.min(patience)))
    }

    fn is_open(&self) -> bool {
        self.leader != Leader::Unknown && self.paused_until_ms.is_none()
    }

    fn go_on(&mut self) -> Vec<RouterStep<C>> {
        if !self.is_open() {
            return Vec::new();
        }
        let waiting = std::mem::take(&mut self.waiting);
        waiting.into_iter().map(|waiting| self.hand_over(waiting)).collect()
    }

    fn hand_over(&mut self, WaitingCommand { room, command, until_ms }: WaitingCommand<C>) -> RouterStep<C> {
        self.handed += 1;
        let number = self.handed;
        if let Some(forwarded) = self.forwarded.get_mut(&room) {
            forwarded.last = number;
        }
        match self.leader {
            Leader::Here => RouterStep::Here(room, command),
            Leader::Node(node) => {
                let forwarded =
                    self.forwarded.entry(room).or_insert(ForwardingRoom { under_way: 0, last: number });
                forwarded.under_way += 1;
                RouterStep::There(node, ForwardPass { room, number, until_ms }, command)
            }
            // Callers check for a leader first; without one the command would wait on.
            Leader::Unknown => {
                self.waiting.push_back(WaitingCommand { room, command, until_ms });
                RouterStep::Waits
            }
        }
    }

    /// Removes a forwarded command. Returns whether a later command of its room was sent since.
    fn returned(&mut self, pass: ForwardPass) -> bool {
        let Some(forwarded) = self.forwarded.get_mut(&pass.room) else { return false };
        let overtaken = forwarded.last != pass.number;
        forwarded.under_way = forwarded.under_way.saturating_sub(1);
        if forwarded.under_way == 0 {
            self.forwarded.remove(&pass.room);
        }
        overtaken
    }
}
