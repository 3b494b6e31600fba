//! Walks the messages of the searched rooms from new to old, through all segments at once. So whenever it stops, all
//! that is newer has been searched.
//!
//! The lists of words are only asked about these messages. The exception is a beginning that many words have: to look
//! it up costs what everybody has written. So the candidates' texts are read instead, until that has cost as much.

use std::collections::{BinaryHeap, HashSet};

use tantivy::DocId;

use crate::conditions::{SegmentConditions, WideEnds, of_rooms};
use crate::mentions::MentionedUsers;
use crate::message::MessageKey;
use crate::pending::PendingMessage;
use crate::postings::Condition;
use crate::query::{NewestHits, SearchRequest};
use crate::segment::SegmentView;

/// Reading a message and its words takes as long as so many steps.
const STEPS_A_TEXT: usize = 16;
/// Finding the room of a candidate takes as long as looking up so many rooms.
const ROOMS_A_CANDIDATE: usize = 4;

/// Offers what matches until the page is full or the time is over. Messages in `replaced` have a newer version elsewhere.
pub(crate) fn search(
    segments: &[SegmentView],
    request: &SearchRequest<'_>,
    replaced: &HashSet<MessageKey>,
    newest: &mut NewestHits,
    mut mentioned: Option<&mut MentionedUsers>,
) -> tantivy::Result<()> {
    let until = request.newest_ms();
    let mut scans: Vec<(_, Option<SegmentScan<'_>>)> = segments
        .iter()
        .filter(|segment| *segment.times().start() <= until)
        .map(|segment| (segment, None))
        .collect();
    // For each segment, the latest time that its next hit may have.
    let mut next: BinaryHeap<(u64, usize)> =
        scans.iter().map(|(segment, _)| until.min(*segment.times().end())).zip(0..).collect();
    // Each page leaves a candidate or a segment behind, however late it is.
    let mut passed_ms = 0;
    while let Some((at_ms, index)) = next.pop() {
        if at_ms < request.oldest_ms() || newest.is_past(at_ms) {
            break;
        }
        if at_ms < passed_ms && request.host.is_late() {
            newest.stop_at(at_ms);
            break;
        }
        let Some((segment, scan)) = scans.get_mut(index) else { break };
        let segment: &SegmentView = segment;
        passed_ms = passed_ms.max(if scan.is_some() { at_ms } else { *segment.times().start() });
        let next_ms = segment.read(|| {
            match scan.as_mut() {
                Some(scan) => scan.step(request, replaced, newest)?,
                None => *scan = SegmentScan::open(segment, request, mentioned.as_deref_mut())?,
            }
            Ok(scan.as_ref().and_then(|scan| segment.time_of(scan.doc)))
        })?;
        match next_ms {
            Some(next_ms) => next.push((next_ms.min(at_ms), index)),
            None => *scan = None,
        }
    }
    Ok(())
}

/// Where a search is in one segment.
struct SegmentScan<'a> {
    segment: &'a SegmentView,
    /// `None` if there are so few candidates that the room of each is checked.
    rooms: Option<Condition>,
    conditions: SegmentConditions,
    /// The next candidate.
    doc: DocId,
}

impl<'a> SegmentScan<'a> {
    /// `None` if the segment has no hit.
    fn open(
        segment: &'a SegmentView,
        request: &SearchRequest<'_>,
        mentioned: Option<&mut MentionedUsers>,
    ) -> tantivy::Result<Option<Self>> {
        let rooms: Vec<_> = request.rooms().filter(|room| segment.may_have(*room)).collect();
        if rooms.is_empty() {
            return Ok(None);
        }
        if let Some(mentioned) = mentioned {
            segment.mentioned(request, &rooms, mentioned)?;
        }
        let Some(conditions) = SegmentConditions::open(segment, request, WideEnds::LeftOut)? else {
            return Ok(None);
        };
        let has_few = conditions
            .all
            .first()
            .is_some_and(|rarest| rarest.size() as usize * ROOMS_A_CANDIDATE < rooms.len());
        let rooms = if has_few { None } else { Some(of_rooms(segment, request, &rooms)?) };
        let mut scan = Self { segment, rooms, conditions, doc: 0 };
        scan.go_to(segment.first_until(request.newest_ms()));
        Ok(Some(scan))
    }

    fn go_to(&mut self, doc: DocId) {
        let doc = doc.min(self.segment.reader.max_doc());
        self.doc = self.rooms.as_mut().map_or(doc, |rooms| rooms.next_from(doc));
    }

    /// Looks at the next candidate.
    fn step(
        &mut self,
        request: &SearchRequest<'_>,
        replaced: &HashSet<MessageKey>,
        newest: &mut NewestHits,
    ) -> tantivy::Result<()> {
        request.count(1);
        let doc = self.doc;
        let later =
            self.conditions.all.iter_mut().map(|condition| condition.next_from(doc)).find(|next| *next > doc);
        if later.is_none() && !self.segment.reader.is_deleted(doc) {
            let hit = self.segment.hit(doc)?;
            let mut matches = request.covers(&hit) && !replaced.contains(&hit.key());
            if let Some(saved) = self.conditions.saved_steps.as_mut().filter(|_| matches) {
                let message = if *saved >= STEPS_A_TEXT { request.host.message(&hit) } else { None };
                let Some(message) = message else { return self.look_up_wide_ends(request) };
                *saved -= STEPS_A_TEXT;
                request.count(STEPS_A_TEXT);
                matches = PendingMessage::new(0, message).has_words(&request.patterns);
            }
            if matches {
                newest.offer(hit);
            }
        }
        self.go_to(later.unwrap_or(doc + 1));
        Ok(())
    }

    fn look_up_wide_ends(&mut self, request: &SearchRequest<'_>) -> tantivy::Result<()> {
        match SegmentConditions::open(self.segment, request, WideEnds::LookedUp)? {
            Some(conditions) => self.conditions = conditions,
            None => self.doc = self.segment.reader.max_doc(),
        }
        Ok(())
    }
}
