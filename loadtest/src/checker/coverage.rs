//! What a record has put to the test beside sends, and how late the latest things were. A record with little of it
//! proves little.

use std::collections::BTreeMap;
use std::time::Duration;

use super::record::{ClientResume, Door, LostRight};

/// The counts and times of one record, or of several.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// Answers to a `connect` with a cursor.
    pub resumes: BTreeMap<(Door, ClientResume), usize>,
    /// Sessions and stays in rooms that were ended.
    pub rights: BTreeMap<LostRight, usize>,
    /// Files that were acknowledged.
    pub files: usize,
    /// How long after the end of its session the latest command was sent that a node took.
    pub taken_late: Duration,
    /// How long after the end of a session the latest event was written that it was shown, at least.
    pub shown_late: Duration,
    /// How long after its last attempt the latest send without an acknowledgement was logged, at least.
    pub abandoned_late: Duration,
}

impl Coverage {
    /// Takes in those of another record.
    pub fn add(&mut self, other: &Self) {
        other.resumes.iter().for_each(|(kind, count)| *self.resumes.entry(*kind).or_default() += count);
        other.rights.iter().for_each(|(kind, count)| *self.rights.entry(*kind).or_default() += count);
        self.files += other.files;
        self.taken_late = self.taken_late.max(other.taken_late);
        self.shown_late = self.shown_late.max(other.shown_late);
        self.abandoned_late = self.abandoned_late.max(other.abandoned_late);
    }

    /// What a run must have tried and has not: a sentence each.
    pub fn gaps(&self) -> Vec<String> {
        let ok = |door| self.resumed(door, ClientResume::Ok);
        let (all_ok, all) = (self.answered(ClientResume::Ok), self.resumes.values().sum::<usize>());
        let unused = Door::ALL.into_iter().filter(|door| ok(*door) == 0);
        let mut gaps: Vec<String> = unused.map(|door| format!("no resume by {door} was ok")).collect();
        gaps.extend((2 * all_ok <= all).then(|| format!("only {all_ok} of {all} resumes were ok")));
        for (kinds, gap) in
            [(LostRight::SESSION, "no session was ended"), (LostRight::ROOM, "nobody left a room")]
        {
            gaps.extend(kinds.iter().all(|kind| !self.rights.contains_key(kind)).then(|| gap.to_owned()));
        }
        gaps.extend((self.files == 0).then(|| "no file was uploaded".to_owned()));
        gaps
    }

    /// How many resumes had this answer, by any door.
    pub fn answered(&self, resume: ClientResume) -> usize {
        Door::ALL.into_iter().map(|door| self.resumed(door, resume)).sum()
    }

    fn resumed(&self, door: Door, resume: ClientResume) -> usize {
        self.resumes.get(&(door, resume)).copied().unwrap_or(0)
    }
}

impl std::fmt::Display for Coverage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let resumes = Door::ALL.map(|door| {
            let outcomes = [ClientResume::Ok, ClientResume::Limited, ClientResume::Reset];
            let [ok, limited, reset] = outcomes.map(|resume| self.resumed(door, resume));
            format!("{door} {ok}/{limited}/{reset}")
        });
        let rights = LostRight::SESSION.iter().chain(&LostRight::ROOM);
        let rights: Vec<String> =
            rights.map(|kind| format!("{kind} {}", self.rights.get(kind).copied().unwrap_or(0))).collect();
        write!(
            f,
            "resumes ok/limited/reset: {}; rights taken: {}; {} files; latest after a session's end: command taken \
             {} ms, event shown {} ms; latest abandoned send logged after {} ms",
            resumes.join(", "),
            rights.join(", "),
            self.files,
            self.taken_late.as_millis(),
            self.shown_late.as_millis(),
            self.abandoned_late.as_millis()
        )
    }
}
