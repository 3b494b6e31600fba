//! How far one watcher has the room, by the rules of the protocol, and which events it has taken. Pure.

use crate::client::ClientError;

/// Stands for a set of seqs in 16 bytes, so that each of many watchers can be compared with the log.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct SeqDigest {
    count: u64,
    sum: u64,
}

#[derive(Debug)]
pub(super) struct WatcherPosition {
    /// Where its first page ended.
    begin: u64,
    /// It has the room up to here.
    through: u64,
    /// The log goes at least up to here.
    head: u64,
    /// The last event that was pushed on this connection.
    last_pushed: u64,
    taken: SeqDigest,
}

impl WatcherPosition {
    /// The position behind a watcher's first page.
    pub(super) fn behind(through: u64) -> Self {
        Self { begin: through, through, head: through, last_pushed: 0, taken: SeqDigest::default() }
    }

    pub(super) fn through(&self) -> u64 {
        self.through
    }

    /// How many events it has taken after its first page.
    pub(super) fn taken(&self) -> u64 {
        self.taken.count
    }

    /// Whether it has to read the history.
    pub(super) fn has_gap(&self) -> bool {
        self.head > self.through
    }

    pub(super) fn reconnected(&mut self) {
        self.last_pushed = 0;
    }

    /// The push `event`. Returns whether it is taken: one behind a gap is not, and is read later.
    pub(super) fn pushed(&mut self, seq: u64) -> Result<bool, ClientError> {
        if seq <= self.last_pushed {
            return Err(ClientError::Protocol(format!("event {seq} came after {}", self.last_pushed)));
        }
        self.last_pushed = seq;
        self.head(seq);
        Ok(seq == self.through + 1 && self.read(seq))
    }

    /// The push `skip`, or the end of a page: nothing more is to be taken behind `after`, up to `through`.
    pub(super) fn skip(&mut self, after: u64, through: u64) {
        self.head(through);
        if after <= self.through {
            self.through = self.through.max(through);
        }
    }

    pub(super) fn head(&mut self, last_seq: u64) {
        self.head = self.head.max(last_seq);
    }

    /// The next event of a page that follows on. Returns whether it is new.
    pub(super) fn read(&mut self, seq: u64) -> bool {
        if seq <= self.through {
            return false;
        }
        self.through = seq;
        self.taken.add(seq);
        true
    }

    /// Compares what it has taken with the seqs of all messages of the room. A `skip` that hid a message shows here.
    pub(super) fn check(&self, messages: &[u64]) -> Result<(), ClientError> {
        let mut owed = SeqDigest::default();
        for seq in messages.iter().filter(|seq| **seq > self.begin) {
            owed.add(*seq);
        }
        if owed == self.taken {
            return Ok(());
        }
        Err(ClientError::Protocol(format!(
            "the {} events that it got after seq {} are not the {} messages of the log",
            self.taken.count, self.begin, owed.count
        )))
    }
}

impl SeqDigest {
    fn add(&mut self, seq: u64) {
        self.count += 1;
        self.sum += seq;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skip_closes_the_gap_of_joins_and_is_found_out_if_it_hides_a_message() {
        let mut position = WatcherPosition::behind(10);
        assert_eq!(position.pushed(11), Ok(true));
        position.skip(11, 14);
        assert_eq!(position.pushed(15), Ok(true));
        assert!(!position.has_gap());
        assert_eq!(position.check(&[9, 11, 15]), Ok(()));
        assert!(position.check(&[9, 11, 13, 15]).is_err());
        assert!(position.check(&[9, 12, 15]).is_err());
    }

    #[test]
    fn what_comes_behind_a_gap_is_taken_from_a_page_and_only_once() {
        let mut position = WatcherPosition::behind(10);
        position.skip(11, 12);
        assert_eq!(position.pushed(13), Ok(false));
        assert_eq!((position.through(), position.has_gap()), (10, true));
        assert_eq!([11, 13, 14].map(|seq| position.read(seq)), [true; 3]);
        assert_eq!(position.pushed(14), Ok(false));
        assert!(!position.has_gap());
        assert_eq!(position.check(&[11, 13, 14]), Ok(()));
    }

    #[test]
    fn only_a_new_connection_may_repeat_an_event() {
        let mut position = WatcherPosition::behind(10);
        assert_eq!(position.pushed(11), Ok(true));
        assert!(position.pushed(11).is_err());
        position.reconnected();
        assert_eq!(position.pushed(11), Ok(false));
    }
}
