//! Checks a client that only follows pushes and cursors: `ok` means all, and cursors never go back.
//!
//! The client always resumes from its newest cursor. It is owed every event behind its entering that was certainly
//! written after it last began anew (without a cursor, `limited` or `reset`), in order. A stay that has ended may
//! lack its last events, but has no hole. Nothing is owed of a room that was shed, or got a `head` in a resume.
//!
//! A room reaches its user's list some time after the user entered it, under faults seconds later. So the answer `ok`
//! is a deadline only for rooms that the client has heard of; of the others, a later event shows the hole.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::coverage::Coverage;
use super::index::Index;
use super::record::{ClientRecord, ClientResume, Door, Moment, RecordEntry, RoomIndex, Told};
use super::stays::{Stay, Stays};
use super::violation::{Spot, Violation};

/// What was written this long before an `ok` resume began does not come again from that connection's cursors.
const OLD_AFTER_OK: Duration = Duration::from_secs(5);
/// The same for a connection that began anew: its node may be behind by the longest fault, or by an outage.
const OLD_AFTER_ANEW: Duration = Duration::from_secs(15);

/// One client on its way through its record.
struct Following<'a> {
    index: &'a Index<'a>,
    stays: &'a Stays<'a>,
    user: &'a str,
    findings: &'a mut Vec<Violation>,
    /// When it last began anew.
    anew: Moment,
    cursor: Option<HeldCursor<'a>>,
    /// By room and the event of entering.
    heard: BTreeMap<(RoomIndex, u64), HeardStay>,
    shed: BTreeSet<RoomIndex>,
    /// Once `connect` is answered: the door, and the last seq of each room on this connection.
    connection: Option<(Door, BTreeMap<RoomIndex, u64>)>,
}

/// The newest cursor.
#[derive(Clone, Copy)]
struct HeldCursor<'a> {
    positions: &'a [u64],
    /// When the connection that gave it began, and how.
    began: Moment,
    resume: Option<ClientResume>,
}

/// A stay that the client has heard of.
struct HeardStay {
    stay: Stay,
    since: Moment,
    /// Up to here all was heard, or has been reported.
    through: u64,
}

pub(super) fn check<'a>(
    (index, stays): (&'a Index<'a>, &'a Stays<'a>),
    client: &'a ClientRecord,
    coverage: &mut Coverage,
    findings: &'a mut Vec<Violation>,
) {
    let mut following = Following {
        index,
        stays,
        user: &client.user,
        findings,
        anew: Moment(0),
        cursor: None,
        heard: BTreeMap::new(),
        shed: BTreeSet::new(),
        connection: None,
    };
    // What comes before the answer to `connect` is judged by that answer. Without one it comes again.
    let mut early = Vec::new();
    for entry in &client.entries {
        match &entry.told {
            Told::Welcomed { door, resume, cursor } => {
                if let Some(resume) = resume {
                    *coverage.resumes.entry((*door, *resume)).or_default() += 1;
                }
                let cursor = HeldCursor { positions: cursor, began: entry.begin, resume: *resume };
                following.welcome(entry, *door, cursor, &std::mem::take(&mut early));
            }
            Told::Parted { .. } => (following.connection, early) = (None, Vec::new()),
            Told::Awaited { room, seq } => following.awaited(entry, *room, *seq),
            _ if following.connection.is_some() => following.take(entry),
            _ => early.push(entry),
        }
    }
}

impl<'a> Following<'a> {
    fn welcome(
        &mut self,
        entry: &RecordEntry,
        door: Door,
        cursor: HeldCursor<'a>,
        early: &[&'a RecordEntry],
    ) {
        self.connection = Some((door, BTreeMap::new()));
        let named = self.cursor.filter(|_| cursor.resume == Some(ClientResume::Ok));
        match named {
            Some(named) => {
                self.compare(entry, named.positions, cursor.positions);
                self.repeats(entry, named, early);
            }
            None => self.anew = entry.end,
        }
        early.iter().for_each(|push| self.take(push));
        if named.is_some() {
            self.deadline(entry, door);
        }
        self.cursor = Some(cursor);
    }

    fn take(&mut self, entry: &'a RecordEntry) {
        match &entry.told {
            Told::Heard { room, event } => self.hear(entry, *room, event.seq),
            Told::RoomAdded { room, last_seq } => {
                // In a later stay it may be the news of an earlier one, which shows the room as it is now.
                if let Some(stay) =
                    self.stays.around(*room, self.user, *last_seq).filter(|stay| stay.number == 0)
                {
                    self.heard_of(*room, stay, entry.end);
                }
            }
            Told::Shed { room } => drop(self.shed.insert(*room)),
            Told::Cursor(positions) => {
                if let Some(before) = self.cursor {
                    self.compare(entry, before.positions, positions);
                    self.cursor = Some(HeldCursor { positions, ..before });
                }
            }
            _ => {}
        }
    }

    fn hear(&mut self, entry: &RecordEntry, room: RoomIndex, seq: u64) {
        let Some((door, last)) = &mut self.connection else { return };
        let (door, before) = (*door, last.get(&room).copied().unwrap_or(0));
        last.insert(room, seq.max(before));
        if seq <= before {
            let spot = self.spot(room, entry);
            return self.findings.push(Violation::RepeatedPush { spot, expected: before + 1, found: seq });
        }
        let Some(stay) = self.stays.around(room, self.user, seq).filter(|stay| seq > stay.entered) else {
            return;
        };
        let through = self.heard_of(room, stay, entry.end).through;
        // Once pushes have begun on a connection, they go on without a hole.
        let from = self.next_of(room, stay);
        let from = from.map(|from| if before > stay.entered { through + 1 } else { from });
        if let Some(from) = from.filter(|from| *from < seq) {
            let spot = self.spot(room, entry);
            self.findings.push(Violation::NeverPushed {
                spot,
                door,
                from,
                found: seq,
                entered: stay.entered,
            });
        }
        self.heard_of(room, stay, entry.end).through = through.max(seq);
    }

    /// All that was acknowledged before the `connect` has come before its answer.
    fn deadline(&mut self, entry: &RecordEntry, door: Door) {
        let stays: Vec<_> = self.heard.iter().map(|((room, _), heard)| (*room, heard.stay)).collect();
        for (room, stay) in stays {
            let acked = self.index.times(room).certainly_before(entry.begin);
            if let Some(from) = self.owed_from(room, stay, entry.end).filter(|from| *from <= acked) {
                let spot = self.spot(room, entry);
                self.findings.push(Violation::OkWithoutAll {
                    spot,
                    door,
                    from,
                    acked,
                    entered: stay.entered,
                });
                self.heard_of(room, stay, entry.end).through = acked;
            }
        }
    }

    fn awaited(&mut self, entry: &RecordEntry, room: RoomIndex, seq: u64) {
        let stay = self.stays.around(room, self.user, seq);
        if let Some(from) =
            stay.and_then(|stay| self.owed_from(room, stay, entry.end)).filter(|from| *from <= seq)
        {
            let spot = self.spot(room, entry);
            self.findings.push(Violation::PushesStopped { spot, heard: from - 1, acked: seq });
        }
    }

    /// What an `ok` resume has pushed is not what its cursor has long covered.
    fn repeats(&mut self, answer: &RecordEntry, named: HeldCursor<'_>, early: &[&RecordEntry]) {
        let resumed = named.resume == Some(ClientResume::Ok);
        let age_max =
            if resumed { OLD_AFTER_OK } else { OLD_AFTER_ANEW.max(OLD_AFTER_OK + self.index.record.outage) };
        // A room that is added may come with all since its entering. Each of the others is reported once.
        let mut passed = BTreeSet::new();
        for entry in early {
            let Told::RoomAdded { room, last_seq } = entry.told else { continue };
            passed.insert(room);
            let stay = self.stays.around(room, self.user, last_seq).filter(|stay| stay.number == 0);
            let lasting = stay.filter(|stay| stay.outlasts(self.index, room, answer.end));
            let known =
                lasting.and_then(|stay| self.heard.get(&(room, stay.entered))).map(|heard| heard.since);
            if let Some(known) = known.filter(|known| resumed && *known < named.began) {
                let spot = self.spot(room, entry);
                self.findings.push(Violation::AddedAgain { spot, known, began: named.began });
            }
        }
        for entry in early {
            let Told::Heard { room, event } = &entry.told else { continue };
            let age = named.began.since(self.index.times(*room).latest(event.seq));
            if age > age_max && passed.insert(*room) {
                let spot = self.spot(*room, entry);
                self.findings.push(Violation::OldPush { spot, seq: event.seq, age });
            }
        }
    }

    fn compare(&mut self, entry: &RecordEntry, before: &[u64], found: &[u64]) {
        let Some((door, _)) = self.connection else { return };
        let first_shards = self.index.record.first_shards;
        let back = (0..before.len().max(found.len())).find_map(|shard| {
            let [before, found] = [before, found].map(|cursor| position(cursor, shard, first_shards));
            (found < before).then_some((shard, before, found))
        });
        if let Some((shard, before, found)) = back {
            let (client, node, at) = (self.user.to_owned(), entry.node, entry.end);
            self.findings.push(Violation::CursorWentBack { client, node, at, door, shard, before, found });
        }
    }

    /// The first event of a stay that the client is still owed at `moment`; `None`: nothing is owed.
    fn owed_from(&self, room: RoomIndex, stay: Stay, moment: Moment) -> Option<u64> {
        self.next_of(room, stay).filter(|_| stay.outlasts(self.index, room, moment))
    }

    /// The event of a stay that must come next, if any comes; `None`: the room was shed.
    fn next_of(&self, room: RoomIndex, stay: Stay) -> Option<u64> {
        let through = self.heard.get(&(room, stay.entered)).map_or(stay.entered, |heard| heard.through);
        (!self.shed.contains(&room)).then(|| through.max(self.index.times(room).possibly_by(self.anew)) + 1)
    }

    fn heard_of(&mut self, room: RoomIndex, stay: Stay, since: Moment) -> &mut HeardStay {
        self.heard.entry((room, stay.entered)).or_insert(HeardStay { stay, since, through: stay.entered })
    }

    fn spot(&self, room: RoomIndex, entry: &RecordEntry) -> Spot {
        self.index.spot(self.user, room, entry)
    }
}

/// Where a cursor is in a shard. If it is too short for that, it is where it is in the shard from which this one was split
/// off: each time that the number of shards doubles, they are split in their order.
fn position(cursor: &[u64], shard: usize, first_shards: Option<u16>) -> u64 {
    let in_parent = || {
        let first = usize::from(first_shards?);
        let doublings = shard.checked_div(first)?.checked_ilog2()?;
        Some(position(cursor, shard - (first << doublings), first_shards))
    };
    cursor.get(shard).copied().or_else(in_parent).unwrap_or(0)
}
