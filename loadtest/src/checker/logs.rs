//! Checks the final logs: without gaps, equal on every node, each send once, and nothing that was not sent.

use std::collections::HashMap;

use super::index::{Index, Reference, SendName};
use super::record::{FinalLog, ReadBack, RoomIndex, Seen, SeenKind};
use super::violation::Violation;

pub(super) fn check(index: &Index<'_>, read_back: &ReadBack, findings: &mut Vec<Violation>) {
    for log in &read_back.0 {
        holes(index, log, findings);
        if let Some(reference) = index.references.get(&log.room).filter(|other| other.node != log.node) {
            compare(index, log, *reference, findings);
        }
    }
    let mut rooms: Vec<(&RoomIndex, &Reference<'_>)> = index.references.iter().collect();
    rooms.sort_by_key(|(room, _)| **room);
    for (room, reference) in rooms {
        doubles(index, *room, *reference, findings);
        sources(index, *room, *reference, findings);
    }
}

/// Every seq that does not follow the one before it.
fn holes(index: &Index<'_>, log: &FinalLog, findings: &mut Vec<Violation>) {
    let mut expected = 1;
    for found in log.events.iter().map(|event| event.seq) {
        if found != expected {
            findings.push(Violation::Hole { room: index.room(log.room), node: log.node, expected, found });
        }
        expected = found + 1;
    }
}

/// Only the first difference of two logs: behind it everything may be shifted.
fn compare(index: &Index<'_>, log: &FinalLog, reference: Reference<'_>, findings: &mut Vec<Violation>) {
    let length = log.events.len().max(reference.events.len());
    let differs = |at: &usize| log.events.get(*at) != reference.events.get(*at);
    let Some(at) = (0..length).find(differs) else { return };
    let say = |event: Option<&Seen>| match event {
        Some(event) => format!("{event} logged at {} ms", event.at_ms),
        None => "nothing more".to_owned(),
    };
    findings.push(Violation::LogsDiffer {
        room: index.room(log.room),
        node: log.node,
        here: say(log.events.get(at)),
        reference: reference.node,
        there: say(reference.events.get(at)),
    });
}

fn doubles(index: &Index<'_>, room: RoomIndex, reference: Reference<'_>, findings: &mut Vec<Violation>) {
    let mut first_seqs: HashMap<(&str, &str), u64> = HashMap::new();
    for event in reference.events {
        let SeenKind::Message { cid, .. } = &event.what else { continue };
        if let Some(first) = first_seqs.insert((&event.by, cid), event.seq) {
            findings.push(Violation::Doubled {
                room: index.room(room),
                node: reference.node,
                client: event.by.clone(),
                cid: cid.clone(),
                first,
                second: event.seq,
            });
        }
    }
}

fn sources(index: &Index<'_>, room: RoomIndex, reference: Reference<'_>, findings: &mut Vec<Violation>) {
    for event in reference.events {
        let SeenKind::Message { cid, text } = &event.what else { continue };
        match index.sends.get(&SendName { room, user: &event.by, cid }) {
            Some(send) if send.attempt.text == *text => {
                if !send.may_be_logged {
                    findings.push(Violation::RefusedButLogged {
                        spot: index.spot(&event.by, room, send.last),
                        cid: cid.clone(),
                        seq: event.seq,
                    });
                }
            }
            Some(_) | None => findings.push(Violation::NeverSent {
                room: index.room(room),
                node: reference.node,
                event: event.to_string(),
            }),
        }
    }
}
