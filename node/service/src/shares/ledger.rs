//! Who holds which of the places that last, such as connections, and who gives way when they are short. Pure.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::net::IpAddr;

use madang_model::id::UserId;

/// Nobody gives way who holds only so many. Otherwise each newcomer to a full node would displace somebody's second device.
const KEPT_PLACES: usize = 32;

/// Whose share a place counts towards. It is a hash, since each connection keeps one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ShareHolder(u64);

/// A place in a [`ShareLedger`]. Those of one holder are ordered by age.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct HeldPlace {
    holder: ShareHolder,
    number: u64,
}

/// The places that are held, each with a `T` by which it can be ended.
#[derive(Debug)]
pub struct ShareLedger<T> {
    places: BTreeMap<HeldPlace, T>,
    counts: BTreeMap<ShareHolder, usize>,
    /// The counts above [`KEPT_PLACES`].
    large: BTreeSet<(usize, ShareHolder)>,
    last_number: u64,
}

impl ShareHolder {
    /// A user.
    pub fn user(user: &UserId) -> Self {
        Self::hashed(("user", user))
    }

    /// Whoever has shown no token at this address.
    pub fn address(address: IpAddr) -> Self {
        Self::hashed(("address", address))
    }

    fn hashed(name: impl Hash) -> Self {
        Self(BuildHasherDefault::<DefaultHasher>::new().hash_one(name))
    }
}

impl<T> Default for ShareLedger<T> {
    fn default() -> Self {
        Self { places: BTreeMap::new(), counts: BTreeMap::new(), large: BTreeSet::new(), last_number: 0 }
    }
}

impl<T> ShareLedger<T> {
    /// How many places are held.
    pub fn held(&self) -> usize {
        self.places.len()
    }

    /// Whether this one is.
    pub fn has(&self, place: HeldPlace) -> bool {
        self.places.contains_key(&place)
    }

    /// Gives a holder one more place.
    pub fn add(&mut self, holder: ShareHolder, value: T) -> HeldPlace {
        self.last_number += 1;
        let place = HeldPlace { holder, number: self.last_number };
        self.places.insert(place, value);
        self.set_count(holder, self.count_of(holder) + 1);
        place
    }

    /// Frees a place. `None`: it has given way before.
    pub fn remove(&mut self, place: HeldPlace) -> Option<T> {
        let value = self.places.remove(&place)?;
        self.set_count(place.holder, self.count_of(place.holder) - 1);
        Some(value)
    }

    /// Frees the oldest place of whoever holds the most, which the caller must end. `None`: nobody holds many, or the newcomer
    /// would then hold more.
    pub fn make_room_for(&mut self, newcomer: ShareHolder) -> Option<T> {
        let (count, holder) = *self.large.last()?;
        if count <= self.count_of(newcomer) + 1 {
            return None;
        }
        self.remove_oldest_of(holder)
    }

    /// Frees a place although nobody may hold many. `None`: none is held.
    pub fn make_room(&mut self) -> Option<T> {
        let holder = self.large.last().map(|(_, holder)| holder).or(self.counts.keys().next());
        self.remove_oldest_of(*holder?)
    }

    fn remove_oldest_of(&mut self, holder: ShareHolder) -> Option<T> {
        let (oldest, _) = self.places.range(HeldPlace { holder, number: 0 }..).next()?;
        self.remove(*oldest)
    }

    fn count_of(&self, holder: ShareHolder) -> usize {
        self.counts.get(&holder).copied().unwrap_or(0)
    }

    fn set_count(&mut self, holder: ShareHolder, count: usize) {
        let before = if count == 0 { self.counts.remove(&holder) } else { self.counts.insert(holder, count) };
        self.large.remove(&(before.unwrap_or(0), holder));
        if count > KEPT_PLACES {
            self.large.insert((count, holder));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_values::user;

    fn holder(name: &str) -> ShareHolder {
        ShareHolder::user(&user(name))
    }

    fn ledger(counts: &[(&'static str, usize)]) -> ShareLedger<(&'static str, usize)> {
        let mut ledger = ShareLedger::default();
        for (name, count) in counts {
            (0..*count).for_each(|number| _ = ledger.add(holder(name), (*name, number)));
        }
        ledger
    }

    #[test]
    fn the_oldest_place_of_the_largest_holder_gives_way() {
        for (counts, expected, case) in [
            ([("eve", 90), ("bob", 50)], Some(("eve", 0)), "to somebody without any"),
            ([("eve", 50), ("jun", 48)], Some(("eve", 0)), "until both have as many"),
            ([("eve", 50), ("jun", 49)], None, "they would only change sides"),
            ([("eve", 50), ("jun", 90)], None, "the newcomer holds the most"),
            ([("eve", 33), ("bob", 1)], Some(("eve", 0)), "one more than is kept"),
            ([("eve", 32), ("bob", 1)], None, "nobody holds many"),
        ] {
            assert_eq!(ledger(&counts).make_room_for(holder("jun")), expected, "{case}");
        }
    }

    #[test]
    fn a_place_is_freed_once_and_a_holder_without_any_is_forgotten() {
        let mut ledger = ShareLedger::default();
        let places: Vec<_> = (0..40).map(|number| ledger.add(holder("eve"), number)).collect();
        assert_eq!(ledger.make_room_for(holder("jun")), Some(0));
        let freed: Vec<_> = places.into_iter().filter_map(|place| ledger.remove(place)).collect();
        assert_eq!(freed, Vec::from_iter(1..40));
        assert_eq!((ledger.held(), ledger.counts.len(), ledger.large.len()), (0, 0, 0));
    }
}
