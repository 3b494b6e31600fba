//! What went wrong with the users of a run.

use parking_lot::Mutex;

/// So many are told in words; the others are counted.
const WORDS_MAX: usize = 10;

/// How many there are, and the first of them.
#[derive(Debug, Default)]
pub(super) struct Complaints(Mutex<(usize, Vec<String>)>);

impl Complaints {
    pub(super) fn add(&self, error: &anyhow::Error) {
        let (all, words) = &mut *self.0.lock();
        *all += 1;
        if words.len() < WORDS_MAX {
            words.push(format!("{error:#}"));
        }
    }

    pub(super) fn take(&self) -> Vec<String> {
        let (all, mut words) = std::mem::take(&mut *self.0.lock());
        if all > words.len() {
            words.push(format!("and {} more", all - words.len()));
        }
        words
    }
}
