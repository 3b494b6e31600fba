//! Finds the terms of a [spelling](crate::spelling) in one text.
//!
//! Each term of the text is looked up once, however many slots ask for it. The slots are then compared for 64 positions at a
//! time. So a text that repeats the spelling's terms costs hardly more than any other.

use crate::spelling::{TermChoice, TermSlot};
use crate::terms::IndexTerms;

const WORD_BITS: usize = u64::BITS as usize;

/// Where a text has the terms that some slots ask for.
pub(crate) struct TermPlaces<'a> {
    /// The offset of each slot, and the indices of its choices in `choices`.
    slots: Vec<(usize, Vec<usize>)>,
    /// Each choice once.
    choices: Vec<(&'a TermChoice, PositionBits)>,
}

/// A set of positions, a bit each.
#[derive(Default)]
struct PositionBits(Vec<u64>);

impl<'a> TermPlaces<'a> {
    pub(crate) fn find(slots: &'a [TermSlot], folded: &str) -> Self {
        let mut choices: Vec<&TermChoice> = slots.iter().flat_map(|slot| &slot.choices).collect();
        choices.sort_unstable_by_key(|choice| sort_key(choice));
        choices.dedup();
        let index_of =
            |choice: &TermChoice| choices.partition_point(|other| sort_key(other) < sort_key(choice));
        let slots =
            slots.iter().map(|slot| (slot.offset as usize, slot.choices.iter().map(index_of).collect()));
        let slots = slots.collect();
        let choices = choices.into_iter().map(|choice| (choice, PositionBits::default())).collect();
        let mut places = Self { slots, choices };
        let mut text = String::new();
        for term in IndexTerms::new(folded) {
            term.write_to(&mut text);
            places.add(&text, term.position as usize);
        }
        places
    }

    /// The positions from which each slot has one of its terms at its offset, in order.
    pub(crate) fn starts(&self) -> Vec<usize> {
        let words = self.choices.iter().map(|(_, positions)| positions.0.len()).max().unwrap_or(0);
        let mut starts = Vec::new();
        for first in (0..words).map(|word| word * WORD_BITS) {
            let mut fitting = u64::MAX;
            for (offset, choices) in &self.slots {
                let of_slot = choices.iter().filter_map(|index| self.choices.get(*index));
                fitting &= of_slot.fold(0, |bits, (_, positions)| bits | positions.word_from(first + offset));
                if fitting == 0 {
                    break;
                }
            }
            while fitting != 0 {
                starts.push(first + fitting.trailing_zeros() as usize);
                fitting &= fitting - 1;
            }
        }
        starts
    }

    fn add(&mut self, term: &String, position: usize) {
        let exact =
            self.choices.binary_search_by_key(&(false, term.as_str()), |(choice, _)| sort_key(choice));
        if let Some((_, positions)) = exact.ok().and_then(|index| self.choices.get_mut(index)) {
            positions.insert(position);
        }
        if let Some((TermChoice::Between(range), positions)) = self.choices.last_mut()
            && range.contains(term)
        {
            positions.insert(position);
        }
    }
}

impl PositionBits {
    fn insert(&mut self, position: usize) {
        let index = position / WORD_BITS;
        self.0.resize(self.0.len().max(index + 1), 0);
        if let Some(word) = self.0.get_mut(index) {
            *word |= 1 << (position % WORD_BITS);
        }
    }

    /// The bits of this position and the 63 behind it.
    fn word_from(&self, position: usize) -> u64 {
        let word = |index: usize| self.0.get(index).copied().unwrap_or(0);
        let index = position / WORD_BITS;
        let shift = u32::try_from(position % WORD_BITS).unwrap_or(0);
        (word(index) >> shift) | word(index + 1).unbounded_shl(u64::BITS - shift)
    }
}

/// Puts the range last. A spelling has one at most.
fn sort_key(choice: &TermChoice) -> (bool, &str) {
    match choice {
        TermChoice::Exact(term) => (false, term),
        TermChoice::Between(range) => (true, &range.start),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::fold::fold;
    use crate::spelling::{Spelling, SpellingEnd};

    /// Compares each slot with each term, at each position.
    fn starts_by_trying(slots: &[TermSlot], folded: &str) -> Vec<usize> {
        let written = IndexTerms::new(folded).map(|term| {
            let mut text = String::new();
            term.write_to(&mut text);
            (term.position as usize, text)
        });
        let terms: Vec<_> = written.collect();
        let is_at = |choice: &TermChoice, at: usize| {
            terms.iter().filter(|(position, _)| *position == at).any(|(_, text)| match choice {
                TermChoice::Exact(exact) => exact == text,
                TermChoice::Between(range) => range.contains(text),
            })
        };
        let fits = |start: &usize| {
            slots
                .iter()
                .all(|slot| slot.choices.iter().any(|choice| is_at(choice, start + slot.offset as usize)))
        };
        (0..folded.chars().count()).filter(fits).collect()
    }

    #[test]
    fn a_term_that_many_slots_ask_for_is_noted_once() {
        let spelling = Spelling::all(&"하".repeat(120), SpellingEnd::Open).remove(0);
        let places = TermPlaces::find(&spelling.slots, &"하".repeat(5_400));
        let noted = places.choices.iter().flat_map(|(_, positions)| &positions.0);
        assert_eq!(noted.map(|word| word.count_ones()).sum::<u32>(), 5_400);
        assert_eq!(places.starts(), Vec::from_iter(0..=5_280));
    }

    proptest! {
        #[test]
        fn it_finds_what_trying_each_position_finds(
            text in "(하|하하|호| |a|ab|1|-|\\+){0,150}",
            words in "(하|호| |a|ab|1|-|\\+){1,5}",
            is_open: bool,
        ) {
            let (text, words) = (fold(&text), fold(&words));
            prop_assume!(!words.is_empty());
            for spelling in Spelling::all(&words, if is_open { SpellingEnd::Open } else { SpellingEnd::Whole }) {
                let found = TermPlaces::find(&spelling.slots, &text).starts();
                prop_assert_eq!(found, starts_by_trying(&spelling.slots, &text));
            }
        }
    }
}
