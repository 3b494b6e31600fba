//! A value that every request reads, and that is replaced when an operator changes a setting.
//!
//! A reader takes no lock and writes no counter. In return the earlier values stay in memory. Settings that come back, as with
//! a gateway that an autoscaler starts and stops, use their earlier value again.

use std::ops::Deref;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

/// How many different values may follow the first.
const VALUES_MAX: usize = 256;

/// Identifies the settings from which a value was built.
pub type SettingsDigest = [u8; 32];

/// There is no place for another value.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("the settings have had {VALUES_MAX} different values since the start")]
pub struct ReplacedTooOften;

type LaterValue<T> = OnceLock<Box<(SettingsDigest, T)>>;

/// Dereferences to the current value.
pub struct Replaceable<T> {
    first: T,
    later: Vec<LaterValue<T>>,
    /// An index of `later`, or beyond its end for `first`.
    current: AtomicUsize,
}

impl<T> Replaceable<T> {
    /// Begins with `first`.
    pub fn new(first: T) -> Self {
        let later = (0..VALUES_MAX).map(|_| OnceLock::new()).collect();
        Self { first, later, current: AtomicUsize::new(VALUES_MAX) }
    }

    /// Switches to `value`, or to the earlier one with this digest. Only one task may call it.
    pub fn replace(&self, digest: SettingsDigest, value: T) -> Result<(), ReplacedTooOften> {
        let mut places = self.later.iter().enumerate();
        let (index, place) = places
            .find(|(_, place)| place.get().is_none_or(|kept| kept.0 == digest))
            .ok_or(ReplacedTooOften)?;
        place.get_or_init(|| Box::new((digest, value)));
        self.current.store(index, Ordering::Release);
        Ok(())
    }
}

impl<T> Deref for Replaceable<T> {
    type Target = T;

    fn deref(&self) -> &T {
        let later = self.later.get(self.current.load(Ordering::Acquire));
        later.and_then(OnceLock::get).map_or(&self.first, |kept| &kept.1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_new_settings_use_up_a_place() {
        let value = Replaceable::new(7);
        assert_eq!(*value, 7);
        for number in (0..=u8::MAX).chain(0..=3) {
            value.replace([number; 32], number).unwrap();
            assert_eq!(*value, number);
        }
        let other = std::array::from_fn(|index| u8::from(index == 0));
        assert_eq!((value.replace(other, 9), *value), (Err(ReplacedTooOften), 3));
    }
}
