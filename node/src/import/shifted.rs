//! Finds the messages of a chat to which two devices have given different minutes.

use std::collections::{HashMap, HashSet, VecDeque};

/// A message in one of two records of a chat.
pub struct TimedMessage<'a> {
    /// Its minute, counted from any beginning.
    pub minute: u64,
    /// Its author and its text.
    pub said: (Option<&'a str>, Option<&'a str>),
    /// Whether the other record seems to lack it.
    pub is_own: bool,
}

/// The indexes of own messages that are one message: with the same author and text, at most a minute apart, and with the
/// same neighbour. Records that share nothing have none, since they may just follow each other.
pub fn shifted_pairs(one: &[TimedMessage<'_>], other: &[TimedMessage<'_>]) -> Vec<(usize, usize)> {
    if one.iter().all(|message| message.is_own) {
        return Vec::new();
    }
    let mut waiting = HashMap::<_, VecDeque<usize>>::new();
    for (index, message, side, neighbour) in with_neighbours(other) {
        waiting.entry((message.minute, message.said, side, neighbour.said)).or_default().push_back(index);
    }
    let (mut pairs, mut taken) = (Vec::<(usize, usize)>::new(), HashSet::new());
    for (index, message, side, neighbour) in with_neighbours(one) {
        if pairs.last().is_some_and(|(last, _)| *last == index) {
            continue;
        }
        let found = (message.minute.saturating_sub(1)..=message.minute + 1).find_map(|minute| {
            let alike = waiting.get_mut(&(minute, message.said, side, neighbour.said))?;
            std::iter::from_fn(|| alike.pop_front()).find(|other| taken.insert(*other))
        });
        pairs.extend(found.map(|other| (index, other)));
    }
    pairs
}

/// Each own message with the nearest different one before it (side 0), and again with that behind it (side 1).
fn with_neighbours<'m, 'a>(
    messages: &'m [TimedMessage<'a>],
) -> Vec<(usize, &'m TimedMessage<'a>, usize, &'m TimedMessage<'a>)> {
    let (mut all, mut start) = (Vec::new(), 0_usize);
    for run in messages.chunk_by(|one, other| one.said == other.said) {
        let around = [start.checked_sub(1), Some(start + run.len())].map(|index| messages.get(index?));
        for (index, message) in (start..).zip(run).filter(|(_, message)| message.is_own) {
            all.extend(
                around
                    .into_iter()
                    .enumerate()
                    .filter_map(|(side, neighbour)| Some((index, message, side, neighbour?))),
            );
        }
        start += run.len();
    }
    all
}
