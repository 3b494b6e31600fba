//! Tracks which rooms have an owner, and which owners hibernate. Pure. `O` is an owner's address, `M` a
//! message to it.

use std::collections::{HashMap, VecDeque};

use madang_model::id::RoomId;

/// One search finds one in this many owners, the longest idle. It also bounds how many idle owners stop together.
const EVICT_SHARE: usize = 16;

/// What to do with a message.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Routed<O, M> {
    /// Send it to this owner.
    To(O, M),
    /// Start an owner and send it this message.
    Start(M),
    /// The message waits for the owner's successor.
    Waits,
    /// Too many messages are waiting: refuse this one.
    Full(M),
}

/// The rooms that have an owner.
#[derive(Debug)]
pub(super) struct RoomOwners<O, M> {
    rooms: HashMap<RoomId, OwnerSlot<O, M>>,
    /// The next to be evicted, unless they were used after this time.
    oldest: VecDeque<(u64, RoomId)>,
    awake: usize,
    awake_max: usize,
    queue_max: usize,
    idle_ms: u64,
}

#[derive(Debug)]
enum OwnerSlot<O, M> {
    /// The room has an owner.
    Awake { owner: O, used_ms: u64 },
    /// The owner is stopping. These messages wait for its successor.
    Ending(VecDeque<M>),
}

impl<O: Clone, M> RoomOwners<O, M> {
    /// Without any owner.
    pub(super) fn new(awake_max: usize, queue_max: usize, idle_ms: u64) -> Self {
        let (rooms, oldest) = (HashMap::new(), VecDeque::new());
        Self { rooms, oldest, awake: 0, awake_max: awake_max.max(1), queue_max, idle_ms }
    }

    /// Changes how many owners there may be. Those above that hibernate when others start.
    pub(super) fn limit_awake(&mut self, awake_max: usize) {
        self.awake_max = awake_max.max(1);
    }

    /// Takes a message for a room's owner.
    pub(super) fn route(&mut self, room: RoomId, message: M, now_ms: u64) -> Routed<O, M> {
        match self.rooms.get_mut(&room) {
            Some(OwnerSlot::Awake { owner, used_ms }) => {
                *used_ms = now_ms;
                Routed::To(owner.clone(), message)
            }
            Some(OwnerSlot::Ending(queue)) if queue.len() >= self.queue_max => Routed::Full(message),
            Some(OwnerSlot::Ending(queue)) => {
                queue.push_back(message);
                Routed::Waits
            }
            None => Routed::Start(message),
        }
    }

    /// A room has got an owner.
    pub(super) fn started(&mut self, room: RoomId, owner: O, now_ms: u64) {
        self.rooms.insert(room, OwnerSlot::Awake { owner, used_ms: now_ms });
        self.awake += 1;
    }

    /// The owner did not take the message: it is stopping, and its successor will get it.
    pub(super) fn rejected(&mut self, room: RoomId, message: M) {
        self.end(room);
        if let Some(OwnerSlot::Ending(queue)) = self.rooms.get_mut(&room) {
            queue.push_back(message);
        }
    }

    /// The owner has stopped. Returns the messages for its successor. If there are none, no successor is
    /// needed.
    pub(super) fn ended(&mut self, room: RoomId) -> VecDeque<M> {
        match self.rooms.remove(&room) {
            Some(OwnerSlot::Ending(queue)) => queue,
            Some(OwnerSlot::Awake { .. }) => {
                self.awake -= 1;
                VecDeque::new()
            }
            None => VecDeque::new(),
        }
    }

    /// Returns idle owners, which must hibernate: the longest idle first, and a few at a time, so that rooms
    /// that became idle together do not free their memory together.
    pub(super) fn sweep(&mut self, now_ms: u64) -> Vec<O> {
        let Some(until_ms) = now_ms.checked_sub(self.idle_ms) else { return Vec::new() };
        self.longest_idle(until_ms).into_iter().filter_map(|(_, room)| self.end(room)).collect()
    }

    /// The longest idle owner, if it must give way to a new one.
    pub(super) fn evict(&mut self) -> Option<O> {
        while self.awake >= self.awake_max {
            if self.oldest.is_empty() {
                self.oldest = self.longest_idle(u64::MAX).into();
            }
            let (at_ms, room) = self.oldest.pop_front()?;
            if matches!(self.rooms.get(&room), Some(OwnerSlot::Awake { used_ms, .. }) if *used_ms == at_ms) {
                return self.end(room);
            }
        }
        None
    }

    /// A few of the rooms that were last used up to this time, the longest idle first.
    fn longest_idle(&self, until_ms: u64) -> Vec<(u64, RoomId)> {
        let used = |(room, place): (&RoomId, &OwnerSlot<O, M>)| match place {
            OwnerSlot::Awake { used_ms, .. } if *used_ms <= until_ms => Some((*used_ms, *room)),
            _ => None,
        };
        let mut rooms: Vec<_> = self.rooms.iter().filter_map(used).collect();
        rooms.sort_unstable();
        rooms.truncate((self.awake_max / EVICT_SHARE).max(1));
        rooms
    }

    fn end(&mut self, room: RoomId) -> Option<O> {
        let place = self.rooms.get_mut(&room)?;
        match std::mem::replace(place, OwnerSlot::Ending(VecDeque::new())) {
            OwnerSlot::Awake { owner, .. } => {
                self.awake -= 1;
                Some(owner)
            }
            ending @ OwnerSlot::Ending(_) => {
                *place = ending;
                None
            }
        }
    }
}
