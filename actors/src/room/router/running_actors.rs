//! Tracks which rooms have an actor, and which actors hibernate. Pure. `O` is an actor's address, `M` a
//! message to it.

use std::collections::{HashMap, VecDeque};

use madang_model::id::RoomId;

/// One in this many actors hibernates at once. At the limit, this saves a search for the longest idle actor
/// with each new one. It also bounds how many idle actors stop together.
const EVICT_SHARE: usize = 16;

/// What to do with a message.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Routed<O, M> {
    /// Send it to this actor.
    To(O, M),
    /// Start an actor and send it this message.
    Start(M),
    /// The message waits for the actor's successor.
    Waits,
    /// Too many messages are waiting: refuse this one.
    Full(M),
}

/// The rooms that have an actor.
#[derive(Debug)]
pub(super) struct RunningActors<O, M> {
    rooms: HashMap<RoomId, RoomActorSlot<O, M>>,
    awake: usize,
    awake_max: usize,
    queue_max: usize,
    idle_ms: u64,
}

#[derive(Debug)]
enum RoomActorSlot<O, M> {
    /// The room has an actor.
    Awake { room_actor: O, used_ms: u64 },
    /// The actor is stopping. These messages wait for its successor.
    Ending(VecDeque<M>),
}

impl<O: Clone, M> RunningActors<O, M> {
    /// Without any actor.
    pub(super) fn new(awake_max: usize, queue_max: usize, idle_ms: u64) -> Self {
        Self { rooms: HashMap::new(), awake: 0, awake_max: awake_max.max(1), queue_max, idle_ms }
    }

    /// Changes how many actors there may be. Actors above that limit hibernate when others start.
    pub(super) fn limit_awake(&mut self, awake_max: usize) {
        self.awake_max = awake_max.max(1);
    }

    /// Takes a message for a room's actor.
    pub(super) fn route(&mut self, room: RoomId, message: M, now_ms: u64) -> Routed<O, M> {
        match self.rooms.get_mut(&room) {
            Some(RoomActorSlot::Awake { room_actor, used_ms }) => {
                *used_ms = now_ms;
                Routed::To(room_actor.clone(), message)
            }
            Some(RoomActorSlot::Ending(queue)) if queue.len() >= self.queue_max => Routed::Full(message),
            Some(RoomActorSlot::Ending(queue)) => {
                queue.push_back(message);
                Routed::Waits
            }
            None => Routed::Start(message),
        }
    }

    /// An actor was started. Returns the actors that must hibernate to make room for it.
    pub(super) fn started(&mut self, room: RoomId, room_actor: O, now_ms: u64) -> Vec<O> {
        let asleep = if self.awake >= self.awake_max { self.evict() } else { Vec::new() };
        self.rooms.insert(room, RoomActorSlot::Awake { room_actor, used_ms: now_ms });
        self.awake += 1;
        asleep
    }

    /// The actor did not take the message: it is stopping, and its successor will get it.
    pub(super) fn rejected(&mut self, room: RoomId, message: M) {
        self.end(room);
        if let Some(RoomActorSlot::Ending(queue)) = self.rooms.get_mut(&room) {
            queue.push_back(message);
        }
    }

    /// The actor has stopped. Returns the messages for its successor. If there are none, no successor is
    /// needed.
    pub(super) fn ended(&mut self, room: RoomId) -> VecDeque<M> {
        match self.rooms.remove(&room) {
            Some(RoomActorSlot::Ending(queue)) => queue,
            Some(RoomActorSlot::Awake { .. }) => {
                self.awake -= 1;
                VecDeque::new()
            }
            None => VecDeque::new(),
        }
    }

    /// Returns idle actors, which must hibernate: the longest idle first, and a few at a time, so that rooms
    /// that became idle together do not free their memory together.
    pub(super) fn sweep(&mut self, now_ms: u64) -> Vec<O> {
        let idle_ms = self.idle_ms;
        let mut idle = self.by_use();
        idle.retain(|(used_ms, _)| used_ms + idle_ms <= now_ms);
        self.end_first(idle)
    }

    fn evict(&mut self) -> Vec<O> {
        let all = self.by_use();
        self.end_first(all)
    }

    fn end_first(&mut self, mut rooms: Vec<(u64, RoomId)>) -> Vec<O> {
        rooms.sort_unstable();
        rooms.truncate((self.awake_max / EVICT_SHARE).max(1));
        self.end_all(rooms.into_iter().map(|(_, room)| room).collect())
    }

    fn by_use(&self) -> Vec<(u64, RoomId)> {
        let used = |(room, slot): (&RoomId, &RoomActorSlot<O, M>)| match slot {
            RoomActorSlot::Awake { used_ms, .. } => Some((*used_ms, *room)),
            RoomActorSlot::Ending(_) => None,
        };
        self.rooms.iter().filter_map(used).collect()
    }

    fn end_all(&mut self, rooms: Vec<RoomId>) -> Vec<O> {
        rooms.into_iter().filter_map(|room| self.end(room)).collect()
    }

    fn end(&mut self, room: RoomId) -> Option<O> {
        let slot = self.rooms.get_mut(&room)?;
        match std::mem::replace(slot, RoomActorSlot::Ending(VecDeque::new())) {
            RoomActorSlot::Awake { room_actor, .. } => {
                self.awake -= 1;
                Some(room_actor)
            }
            ending @ RoomActorSlot::Ending(_) => {
                *slot = ending;
                None
            }
        }
    }
}
