//! Pages of a room's log that are being read from disk: each is read once for all readers who want it at the
//! same time. Pure.
//!
//! A read shows at least what its first reader must see. Readers who come during the read may have to see
//! newer events. They wait for the next read together, so a page that all want at once costs two reads at
//! most, however many readers there are.

use std::collections::HashMap;

use madang_cluster::{EventPage, LogPage};

use crate::feed::newest_events::PageRequest;

/// Pages of one room that are read for several readers at the same time.
const FLIGHTS_MAX: usize = 64;

/// Identifies a page, whoever asks for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct PageKey {
    page: LogPage,
    limit: usize,
    bytes_max: usize,
}

impl PageKey {
    fn of(wanted: &PageRequest) -> Self {
        let PageRequest { page, limit, bytes_max, .. } = *wanted;
        Self { page, limit, bytes_max }
    }
}

/// The pages that are being read. `W` is a reader who waits for one.
#[derive(Debug)]
pub(super) struct SharedReads<W> {
    flights: HashMap<PageKey, SharedRead<W>>,
    waiting: usize,
    waiting_max: usize,
}

#[derive(Debug)]
struct SharedRead<W> {
    /// The read shows the log at least up to this seq.
    shows: u64,
    waiting: Vec<W>,
    /// Readers who must see newer events.
    late: Vec<(PageRequest, W)>,
}

/// What to do for a reader.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum ReadJoined<W> {
    /// Read the page for this reader, then call [`SharedReads::landed`].
    Read(PageKey, PageRequest, W),
    /// Read the page for this reader only.
    ReadAlone(W, PageRequest),
    /// The reader waits for a read in progress.
    Waits,
    /// Too many readers are waiting.
    Full(W),
}

/// The readers that a read serves, and the read that follows.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ReadDone<W> {
    /// These readers get the page.
    pub(super) served: Vec<W>,
    /// Read this page once more, for this reader.
    pub(super) again: Option<(PageKey, PageRequest, W)>,
}

impl<W> SharedReads<W> {
    /// Without any read. `waiting_max` limits the waiting readers.
    pub(super) fn new(waiting_max: usize) -> Self {
        Self { flights: HashMap::new(), waiting: 0, waiting_max }
    }

    /// A reader wants a page.
    pub(super) fn join(&mut self, wanted: PageRequest, reader: W) -> ReadJoined<W> {
        let key = PageKey::of(&wanted);
        let full = self.waiting >= self.waiting_max;
        let all_taken = self.flights.len() >= FLIGHTS_MAX;
        match self.flights.get_mut(&key) {
            Some(_) if full => ReadJoined::Full(reader),
            Some(flight) => {
                self.waiting += 1;
                if wanted.at_least <= flight.shows {
                    flight.waiting.push(reader);
                } else {
                    flight.late.push((wanted, reader));
                }
                ReadJoined::Waits
            }
            None if all_taken => ReadJoined::ReadAlone(reader, wanted),
            None => {
                let flight = SharedRead { shows: wanted.at_least, waiting: Vec::new(), late: Vec::new() };
                self.flights.insert(key, flight);
                ReadJoined::Read(key, wanted, reader)
            }
        }
    }

    /// The page was read, or the read has failed. The reader for whom it was made already has the result.
    pub(super) fn landed(&mut self, key: PageKey) -> ReadDone<W> {
        let Some(flight) = self.flights.remove(&key) else {
            return ReadDone { served: Vec::new(), again: None };
        };
        let SharedRead { waiting: served, mut late, .. } = flight;
        self.waiting = self.waiting.saturating_sub(served.len());
        // The reader who must see the newest seq reads for all of them.
        let most = late.iter().enumerate().max_by_key(|(_, (wanted, _))| wanted.at_least).map(|(at, _)| at);
        let again = most.map(|at| {
            self.waiting = self.waiting.saturating_sub(1);
            let (wanted, reader) = late.swap_remove(at);
            let waiting = late.into_iter().map(|(_, reader)| reader).collect();
            self.flights.insert(key, SharedRead { shows: wanted.at_least, waiting, late: Vec::new() });
            (key, wanted, reader)
        });
        ReadDone { served, again }
    }
}

/// The result of a shared read.
pub(crate) type SharedPage = Result<EventPage, madang_cluster::ClusterError>;

#[cfg(test)]
mod tests {
    use super::*;

    fn wanted(before: u64, at_least: u64) -> PageRequest {
        PageRequest { page: LogPage::Before(before), limit: 50, bytes_max: 1_000, at_least }
    }

    #[test]
    fn a_page_is_read_once_for_all_who_know_no_more() {
        let mut flights = SharedReads::new(100);
        let ReadJoined::Read(key, _, "first") = flights.join(wanted(40, 90), "first") else { panic!() };
        for reader in ["second", "third"] {
            assert_eq!(flights.join(wanted(40, 90), reader), ReadJoined::Waits);
        }
        assert!(matches!(flights.join(wanted(41, 90), "other page"), ReadJoined::Read(..)));
        assert_eq!(flights.landed(key), ReadDone { served: vec!["second", "third"], again: None });
        assert!(matches!(flights.join(wanted(40, 90), "later"), ReadJoined::Read(..)), "it was not kept");
    }

    #[test]
    fn who_knows_more_waits_for_one_read_that_shows_it_to_all_of_them() {
        let mut flights = SharedReads::new(100);
        let ReadJoined::Read(key, ..) = flights.join(wanted(40, 90), 1) else { panic!() };
        for (reader, at_least) in [(2, 91), (3, 93), (4, 92), (5, 90)] {
            assert_eq!(flights.join(wanted(40, at_least), reader), ReadJoined::Waits);
        }
        let landed = flights.landed(key);
        assert_eq!((landed.served, landed.again), (vec![5], Some((key, wanted(40, 93), 3))));
        let ReadDone { mut served, again } = flights.landed(key);
        served.sort_unstable();
        assert_eq!((served, again), (vec![2, 4], None));
    }

    #[test]
    fn no_more_wait_than_may() {
        let mut flights = SharedReads::new(2);
        let ReadJoined::Read(key, ..) = flights.join(wanted(40, 9), 0) else { panic!() };
        assert_eq!(flights.join(wanted(40, 9), 1), ReadJoined::Waits);
        assert_eq!(flights.join(wanted(40, 10), 2), ReadJoined::Waits);
        assert_eq!(flights.join(wanted(40, 9), 3), ReadJoined::Full(3));
        flights.landed(key);
        assert_eq!(flights.join(wanted(40, 9), 4), ReadJoined::Waits);
        flights.landed(key);
        for page in 0..FLIGHTS_MAX as u64 {
            assert!(matches!(flights.join(wanted(100 + page, 9), 5), ReadJoined::Read(..)));
        }
        assert!(matches!(flights.join(wanted(300, 9), 6), ReadJoined::ReadAlone(6, _)));
    }
}
