//! Hands a room's log and the acks of its senders to the [checker](crate::checker), and counts what it finds. Pure.

use std::collections::BTreeSet;

use super::faults::Wrong;
use crate::chat::Payload;
use crate::checker::record::{
    Attempt, ChatRecord, ClientRecord, FinalLog, Moment, NodeIndex, ReadBack, RecordEntry, RoomIndex, Seen,
    SeenKind, SendOutcome, TextHash, Told,
};
use crate::checker::{Violation, violations};
use crate::client::{ClientEvent, ClientEventKind};

const ROOM: RoomIndex = RoomIndex(0);
const NODE: NodeIndex = NodeIndex(0);
/// Stands for every text that reads as a [`Payload`]: these are unchanged.
const INTACT: TextHash = TextHash(0);

/// An ack: the number of the sender, that of its message, and the position in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct AckedPosition {
    pub(super) user: usize,
    pub(super) number: u64,
    pub(super) seq: u64,
}

/// Compares a whole log, oldest event first, with what was told.
pub(super) fn check_log(events: &[ClientEvent], told: &[AckedPosition]) -> Wrong {
    let mut logged = BTreeSet::new();
    let seen = |event: &ClientEvent| {
        let ClientEventKind::Message { text, .. } = &event.kind else { return Seen::from(event) };
        let Some(Payload { user, number, .. }) = Payload::read(text) else { return Seen::from(event) };
        logged.insert((user, number));
        let what = SeenKind::Message { cid: number.to_string(), text: INTACT };
        Seen { seq: event.seq, at_ms: event.at_ms, by: user.to_string(), what }
    };
    let log = FinalLog { room: ROOM, node: NODE, events: events.iter().map(seen).collect() };
    // An intact text was sent, and belongs behind its sender's last one that was not given up.
    let mut attempts: Vec<_> = logged.iter().map(|send| (*send, SendOutcome::Unknown)).collect();
    attempts.extend(
        told.iter().map(|ack| ((ack.user, ack.number), SendOutcome::Acked { seq: ack.seq, dup: true })),
    );
    attempts.sort_by_key(|(send, _)| *send);
    let entry = |((user, number), outcome): &((usize, u64), SendOutcome)| {
        let after =
            logged.range((*user, 0)..(*user, *number)).next_back().map(|(_, before)| before.to_string());
        let attempt =
            Attempt { room: ROOM, cid: number.to_string(), text: INTACT, after, outcome: outcome.clone() };
        RecordEntry { node: NODE, begin: Moment(0), end: Moment(0), told: Told::Sent(attempt) }
    };
    let clients = attempts.chunk_by(|(one, _), (next, _)| one.0 == next.0).filter_map(|attempts| {
        let ((user, _), _) = attempts.first()?;
        Some(ClientRecord { user: user.to_string(), entries: attempts.iter().map(entry).collect() })
    });
    let record =
        ChatRecord { rooms: vec![String::new()], clients: clients.collect(), ..ChatRecord::default() };
    let mut faults = Wrong { logs: 1, ..Wrong::default() };
    for violation in violations(&record, &ReadBack(vec![log])) {
        *match violation {
            Violation::Lost { .. } => &mut faults.lost_acks,
            Violation::Doubled { .. } => &mut faults.logged_twice,
            Violation::Moved { .. } => &mut faults.misplaced,
            Violation::Overtook { .. } => &mut faults.logged_out_of_order,
            Violation::Hole { .. } => &mut faults.holes,
            // `NeverSent`: all others need pushes, pages, times or a second log.
            _ => &mut faults.changed,
        } += 1;
    }
    faults
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn message(seq: u64, user: usize, number: u64) -> ClientEvent {
        let text = Payload { user, number, sent: Duration::ZERO }.text(50);
        let kind = ClientEventKind::Message { cid: String::new(), text };
        ClientEvent { room: "R".to_owned(), seq, at_ms: 0, user: user.to_string(), kind }
    }

    fn clean() -> Wrong {
        Wrong { logs: 1, ..Wrong::default() }
    }

    fn told(user: usize, number: u64, seq: u64) -> AckedPosition {
        AckedPosition { user, number, seq }
    }

    #[test]
    fn a_log_that_holds_everything_once_and_in_order_is_without_fault() {
        let created = ClientEvent { kind: ClientEventKind::Created, ..message(1, 0, 0) };
        // The last was never acknowledged, and may well be there.
        let log = [created, message(2, 1, 0), message(3, 2, 0), message(4, 1, 1)];
        assert_eq!(check_log(&log, &[told(1, 0, 2), told(2, 0, 3)]), clean());
    }

    #[test]
    fn every_kind_of_fault_is_counted() {
        let log = [message(1, 1, 0), message(2, 1, 0), message(4, 1, 2), message(5, 1, 1)];
        let faults = check_log(&log, &[told(1, 0, 1), told(1, 1, 4), told(1, 9, 3)]);
        let expected = Wrong {
            lost_acks: 1,
            logged_twice: 1,
            misplaced: 1,
            logged_out_of_order: 1,
            holes: 1,
            ..clean()
        };
        assert_eq!(faults, expected);
        assert_eq!(check_log(&log, &[told(1, 0, 2)]).misplaced, 1, "the first of two counts");
        assert_eq!(
            check_log(&[message(2, 1, 0), message(3, 1, 2), message(5, 1, 3)], &[]),
            Wrong { holes: 2, ..clean() }
        );
        let mut changed = message(1, 1, 0);
        changed.kind = ClientEventKind::Message { cid: String::new(), text: "1 0 0 zzz".to_owned() };
        assert_eq!(check_log(&[changed], &[]).changed, 1);
    }
}
