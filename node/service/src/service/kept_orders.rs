//! Keeps the order of a list for its next page. A list of rooms or threads is sorted from all of a user's rooms, however
//! short the page is.
//!
//! An order has only sort keys. What a page shows, and whether the user may see it, is read for each page.

use std::any::{Any, TypeId};
use std::sync::Arc;
use std::time::Duration;

use madang_model::id::UserId;
use moka::policy::EvictionPolicy;
use moka::sync::Cache;

use crate::service::readers::{Completeness, ShardReaders};

/// What an entry takes beside the keys of its order.
const ENTRY_BYTES: usize = 256;

/// The limits of the cached orders.
#[derive(Debug, Clone, Copy)]
pub struct ListOrderOptions {
    /// How long an order is cached after its last page. 0: not at all.
    pub kept_ms: u64,
    /// Bytes of all cached orders together.
    pub kept_bytes_max: u64,
}

/// The order of one kind of list.
pub(crate) trait ListOrder: Any + Send + Sync {
    /// The time that it stands for, milliseconds since the epoch. Cursors name it.
    fn as_of_ms(&self) -> u64;

    /// The approximate size of its keys.
    fn bytes(&self) -> usize;
}

/// The cached orders, by user, time and kind. Clones share them.
#[derive(Clone)]
pub(crate) struct KeptOrders(Cache<(UserId, u64, TypeId), Arc<dyn ListOrder>>);

impl KeptOrders {
    pub(crate) fn new(options: ListOrderOptions) -> Self {
        // A cache with a capacity of 0 keeps nothing.
        let bytes_max = if options.kept_ms == 0 { 0 } else { options.kept_bytes_max };
        let cache = Cache::builder()
            .max_capacity(bytes_max)
            .weigher(|_, order: &Arc<dyn ListOrder>| {
                u32::try_from(ENTRY_BYTES + order.bytes()).unwrap_or(u32::MAX)
            })
            .time_to_idle(Duration::from_millis(options.kept_ms.max(1)))
            // The next page is requested soon or never, so the frequency of use says nothing.
            .eviction_policy(EvictionPolicy::lru())
            .build();
        Self(cache)
    }

    /// The order that a cursor names, if it is still here.
    pub(crate) fn get<T: ListOrder>(&self, user: &UserId, as_of_ms: u64) -> Option<Arc<T>> {
        let order: Arc<dyn Any + Send + Sync> = self.0.get(&(user.clone(), as_of_ms, TypeId::of::<T>()))?;
        order.downcast().ok()
    }

    /// Caches an order for the next page.
    pub(crate) fn keep<T: ListOrder>(&self, readers: &ShardReaders, user: &UserId, order: Arc<T>) {
        // An outdated or incomplete order must not be used for pages that are current.
        if readers.completeness() == Completeness::Current {
            self.0.insert((user.clone(), order.as_of_ms(), TypeId::of::<T>()), order);
        }
    }

    /// The size of all cached orders.
    pub(crate) fn bytes(&self) -> u64 {
        // Removes expired entries first, so that the size is exact.
        self.0.run_pending_tasks();
        self.0.weighted_size()
    }
}
