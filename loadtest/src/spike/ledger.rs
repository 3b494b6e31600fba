//! What each user sent and received, and its comparison with the room's log. Pure.

use std::collections::HashMap;
use std::ops::Range;

use serde::Serialize;

use crate::client::{ClientError, ClientEvent, ClientEventKind};

/// What the check found.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct SpikeCheck {
    /// Acknowledged sends that were looked for.
    pub acked: u64,
    /// Sends that were only refused or never offered, and were looked for too.
    pub refused: u64,
    /// Times that a listener was told to fetch events, which then count as received.
    pub told_to_fetch: u64,
    /// Acks that are not at their place in the history.
    pub lost: u64,
    /// Acks times the members who did not receive them.
    pub unheard: u64,
    /// Refused sends in the history, and listeners who received more than it has.
    pub unexpected: u64,
    /// Messages that are twice in the history, or came twice or out of order on one connection.
    pub doubled: u64,
}

impl SpikeCheck {
    /// What must not happen, in words. Empty if all is well.
    pub fn wrong(&self) -> Vec<String> {
        let faults = [
            (self.lost, "acknowledged messages are not in the history"),
            (self.unheard, "deliveries are missing"),
            (self.unexpected, "messages exist that were refused, or were pushed but not logged"),
            (self.doubled, "messages came twice or out of order"),
        ];
        faults.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}")).collect()
    }

    /// Adds a room. The ledgers of its members must be older than the log.
    pub(super) fn add_room(&mut self, members: &[SpikeLedger], log: &[ClientEvent]) {
        let mut logged = HashMap::new();
        for event in log {
            if let ClientEventKind::Message { cid, .. } = &event.kind {
                let send = (event.user.as_str(), cid.parse::<usize>().ok());
                self.doubled += u64::from(logged.insert(send, event.seq).is_some());
            }
        }
        for member in members {
            self.doubled += member.doubled;
            self.told_to_fetch += member.told_to_fetch;
            self.unexpected += u64::from(member.through > log.last().map_or(0, |event| event.seq));
            for (cid, send) in member.sends.iter().enumerate() {
                let found = logged.get(&(member.user.as_str(), Some(cid)));
                match send {
                    SpikeSend::Acked { seq } => {
                        self.acked += 1;
                        self.lost += u64::from(found != Some(seq));
                        self.unheard += members.iter().filter(|member| !member.has(*seq)).count() as u64;
                    }
                    SpikeSend::Open { unrefused: 0 } => {
                        self.refused += 1;
                        self.unexpected += u64::from(found.is_some());
                    }
                    SpikeSend::Open { .. } => {}
                }
            }
        }
    }
}

#[derive(Debug, Clone, Copy)]
enum SpikeSend {
    /// So many of its attempts may have been executed.
    Open {
        unrefused: u32,
    },
    Acked {
        seq: u64,
    },
}

/// Of one user, who is in one room.
#[derive(Debug, Clone, Default)]
pub(super) struct SpikeLedger {
    user: String,
    /// By cid.
    sends: Vec<SpikeSend>,
    /// The greatest seq that was received.
    through: u64,
    gaps: Vec<Range<u64>>,
    last_on_connection: u64,
    /// A client would fetch what is not pushed, up to this seq.
    fetch_through: u64,
    told_to_fetch: u64,
    doubled: u64,
}

impl SpikeLedger {
    pub(super) fn new(user: &str) -> Self {
        Self { user: user.to_owned(), ..Self::default() }
    }

    pub(super) fn next_cid(&mut self) -> usize {
        self.sends.push(SpikeSend::Open { unrefused: 0 });
        self.sends.len() - 1
    }

    pub(super) fn begin(&mut self, cid: usize) {
        if let Some(SpikeSend::Open { unrefused }) = self.sends.get_mut(cid) {
            *unrefused += 1;
        }
    }

    pub(super) fn end(&mut self, cid: usize, seq: &Result<u64, ClientError>) {
        match (self.sends.get_mut(cid), seq) {
            (Some(send), Ok(seq)) => *send = SpikeSend::Acked { seq: *seq },
            (Some(SpikeSend::Open { unrefused }), Err(error)) if error.is("overloaded") => *unrefused -= 1,
            _ => {}
        }
    }

    pub(super) fn new_connection(&mut self) {
        self.last_on_connection = 0;
    }

    /// The events up to this seq, or up to the next one that is pushed, are left to `history`.
    pub(super) fn must_fetch(&mut self, through: u64) {
        self.fetch_through = through;
        self.told_to_fetch += 1;
    }

    pub(super) fn hear(&mut self, seq: u64) {
        self.doubled += u64::from(seq <= self.last_on_connection);
        self.last_on_connection = seq;
        if seq > self.through {
            let gap = self.through.max(self.fetch_through).saturating_add(1)..seq;
            if !gap.is_empty() {
                self.gaps.push(gap);
            }
            (self.through, self.fetch_through) = (seq, 0);
        }
    }

    fn has(&self, seq: u64) -> bool {
        seq <= self.through.max(self.fetch_through) && !self.gaps.iter().any(|gap| gap.contains(&seq))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::ServerError;

    /// Cids 0 and 1 are acknowledged and 2 is refused. 3 is refused after an attempt without a response.
    fn check(heard: &[u64], logged_cids: &[usize]) -> [u64; 4] {
        let (name, message) = ("overloaded".to_owned(), String::new());
        let refused =
            Err(ServerError { code: 1009, name, message, temporary: true, retry_after_ms: None }.into());
        let mut ledger = SpikeLedger::new("jun");
        for (attempts, result) in [(1, Ok(1)), (1, Ok(2)), (1, refused.clone()), (2, refused)] {
            let cid = ledger.next_cid();
            (0..attempts).for_each(|_| ledger.begin(cid));
            ledger.end(cid, &result);
        }
        heard.iter().for_each(|seq| ledger.hear(*seq));
        let event = |(cid, seq): (&usize, u64)| {
            let kind = ClientEventKind::Message { cid: cid.to_string(), text: String::new() };
            ClientEvent { room: "R".into(), seq, at_ms: 0, user: "jun".into(), kind }
        };
        let mut found = SpikeCheck::default();
        found.add_room(&[ledger], &logged_cids.iter().zip(1..).map(event).collect::<Vec<_>>());
        [found.lost, found.unheard, found.unexpected, found.doubled]
    }

    #[test]
    fn each_fault_is_found_and_a_send_in_doubt_is_none() {
        assert_eq!(check(&[1, 2], &[0, 1]), [0; 4]);
        assert_eq!(check(&[1, 2, 3], &[0, 1, 3]), [0; 4]);
        assert_eq!(check(&[1, 2], &[0, 3]), [1, 0, 0, 0]);
        assert_eq!(check(&[1], &[0, 1]), [0, 1, 0, 0]);
        assert_eq!(check(&[2], &[0, 1]), [0, 1, 0, 0]);
        assert_eq!(check(&[1, 2], &[0, 1, 2]), [0, 0, 1, 0]);
        assert_eq!(check(&[1, 2, 3], &[0, 1]), [0, 0, 1, 0]);
        assert_eq!(check(&[1, 2, 2], &[0, 1, 3, 3]), [0, 0, 0, 2]);
    }
}
