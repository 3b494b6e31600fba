//! A map that is bounded in bytes, with the replacement policy 2Q. Pure.
//!
//! A new entry passes through a short queue, however often it is used there. It enters the main queue only if it is needed
//! again after it has left. So a burst of keys that never return, such as those of a connect, an import or a sweep, takes
//! little memory and displaces nothing that is hot. The main queue gives a used entry a second chance, so that a hit moves
//! nothing and needs no exclusive lock.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};
use std::sync::atomic::{AtomicBool, Ordering};

use twox_hash::XxHash3_64;

/// The short queue has one of so many bytes.
const SHORT_SHARE: usize = 16;
/// The memory of an entry beside its key and what its value points to, about.
const ENTRY_BYTES: usize = 144;
/// One key that has left the short queue is remembered for so many bytes of the limit.
const BYTES_PER_GHOST: usize = 256;

/// A key with its hash. Keys with equal hashes only displace each other.
#[derive(Clone, Copy)]
pub(super) struct HashedKey<'k> {
    pub(super) bytes: &'k [u8],
    pub(super) hash: u64,
}

impl<'k> HashedKey<'k> {
    pub(super) fn new(bytes: &'k [u8]) -> Self {
        Self { bytes, hash: XxHash3_64::oneshot(bytes) }
    }
}

/// What a [`TwoQueues`] holds.
pub(super) trait QueuedValue {
    /// The memory that it points to. It must not change.
    fn heap_bytes(&self) -> usize;

    /// Whether this key may enter the main queue.
    fn may_stay(key: &[u8]) -> bool;
}

pub(super) struct TwoQueues<V> {
    /// Each is in exactly one of the queues.
    entries: HashMap<u64, QueuedEntry<V>>,
    short: HashQueue,
    main: HashQueue,
    /// Parts of the hashes of keys that have left the short queue.
    ghosts: Vec<u16>,
}

struct QueuedEntry<V> {
    key: Box<[u8]>,
    /// `None`: it was removed, and keeps its place for the next value.
    value: Option<V>,
    is_in_main: bool,
    is_used: AtomicBool,
}

struct HashQueue {
    hashes: VecDeque<u64>,
    bytes: usize,
    bytes_max: usize,
}

impl<V: QueuedValue> TwoQueues<V> {
    pub(super) fn new(bytes_max: usize) -> Self {
        let queue = |bytes_max| HashQueue { hashes: VecDeque::new(), bytes: 0, bytes_max };
        Self {
            entries: HashMap::new(),
            short: queue(bytes_max / SHORT_SHARE),
            main: queue(bytes_max - bytes_max / SHORT_SHARE),
            ghosts: vec![0; bytes_max / BYTES_PER_GHOST],
        }
    }

    pub(super) fn bytes(&self) -> usize {
        self.short.bytes + self.main.bytes
    }

    pub(super) fn get(&self, key: HashedKey<'_>) -> Option<&V> {
        let entry = self.entries.get(&key.hash).filter(|entry| *entry.key == *key.bytes)?;
        if !entry.is_used.load(Ordering::Relaxed) {
            entry.is_used.store(true, Ordering::Relaxed);
        }
        entry.value.as_ref()
    }

    /// Replaces the value of a key. `None` removes it, and so does a value that is too large for the short queue.
    pub(super) fn set(&mut self, key: HashedKey<'_>, value: Option<V>) {
        let value = value.filter(|value| weight(key.bytes, Some(value)) <= self.short.bytes_max);
        let bytes = weight(key.bytes, value.as_ref());
        match self.entries.entry(key.hash) {
            Entry::Occupied(known) => {
                let entry = known.into_mut();
                let queue = if entry.is_in_main { &mut self.main } else { &mut self.short };
                queue.bytes = queue.bytes + bytes - weight(&entry.key, entry.value.as_ref());
                if *entry.key != *key.bytes {
                    entry.key = key.bytes.into();
                }
                entry.value = value;
            }
            Entry::Vacant(_) if value.is_none() => {}
            Entry::Vacant(place) => {
                let is_in_main = V::may_stay(key.bytes)
                    && by_hash(&mut self.ghosts, key.hash).is_some_and(|ghost| *ghost == ghost_of(key.hash));
                let queue = if is_in_main { &mut self.main } else { &mut self.short };
                queue.hashes.push_back(key.hash);
                queue.bytes += bytes;
                place.insert(QueuedEntry { key: key.bytes.into(), value, is_in_main, is_used: false.into() });
            }
        }
        self.evict();
    }

    /// Looks at every key.
    pub(super) fn remove_where(&mut self, is_removed: impl Fn(&[u8]) -> bool) {
        for entry in self.entries.values_mut().filter(|entry| is_removed(&entry.key)) {
            let queue = if entry.is_in_main { &mut self.main } else { &mut self.short };
            queue.bytes -= entry.value.take().map_or(0, |value| value.heap_bytes());
        }
    }

    fn evict(&mut self) {
        while self.short.bytes > self.short.bytes_max
            && let Some(hash) = self.short.hashes.pop_front()
            && let Some(entry) = self.entries.remove(&hash)
        {
            self.short.bytes -= weight(&entry.key, entry.value.as_ref());
            if let Some(ghost) = by_hash(&mut self.ghosts, hash).filter(|_| V::may_stay(&entry.key)) {
                *ghost = ghost_of(hash);
            }
        }
        while self.main.bytes > self.main.bytes_max
            && let Some(hash) = self.main.hashes.pop_front()
            && let Entry::Occupied(mut oldest) = self.entries.entry(hash)
        {
            if std::mem::take(oldest.get_mut().is_used.get_mut()) {
                self.main.hashes.push_back(hash);
            } else {
                let entry = oldest.remove();
                self.main.bytes -= weight(&entry.key, entry.value.as_ref());
            }
        }
    }
}

/// The place of a hash in a table; `None` if that is empty.
pub(super) fn by_hash<T>(table: &mut [T], hash: u64) -> Option<&mut T> {
    table.get_mut(usize::try_from(hash.checked_rem(table.len() as u64)?).ok()?)
}

/// Never 0, which marks an empty place.
fn ghost_of(hash: u64) -> u16 {
    (hash >> 48) as u16 | 1
}

fn weight(key: &[u8], value: Option<&impl QueuedValue>) -> usize {
    ENTRY_BYTES + key.len() + value.map_or(0, QueuedValue::heap_bytes)
}
