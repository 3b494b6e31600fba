//! Walks the messages of the searched rooms from new to old, through all segments at once. So whenever it stops, all
//! that is newer has been searched.
//!
//! The lists of words are only asked about these messages, with two exceptions:
//! - A rare word leads the walk. If that is cheaper than to look up the rooms, a filter checks the room of each message.
//! - To look up a beginning that many words have costs what everybody has written. If the candidates' texts promise to be
//!   cheaper, they are read instead, until that has cost as much.

use std::collections::{BinaryHeap, HashSet};

use tantivy::DocId;

use crate::conditions::{STEPS_A_TEXT, SegmentConditions, WideCost, WideEnds, of_rooms};
use crate::mentions::MentionedUsers;
use crate::message::MessageKey;
use crate::pending::PendingMessage;
use crate::postings::Condition;
use crate::query::{NewestHits, SearchRequest};
use crate::segment::SegmentView;

/// A word is rare if it is in less than this share of a segment's messages.
const RARE_SHARE: usize = 64;
/// Passing over so many messages of other rooms takes as long as a step, such as looking up a room.
const SKIPS_A_STEP: usize = 16;
/// Without a filter, finding the room of a candidate takes as long as looking up so many rooms.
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
    texts_read: usize,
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
        let rooms = segment.searched_rooms(request);
        if rooms.is_empty() {
            return Ok(None);
        }
        if let Some(mentioned) = mentioned {
            segment.mentioned(request, &rooms, mentioned)?;
        }
        let Some(conditions) = SegmentConditions::open(segment, request, WideEnds::LeftOut)? else {
            return Ok(None);
        };
        let doc = segment.first_until(request.newest_ms());
        let mut scan = Self { segment, rooms: None, conditions, texts_read: 0, doc };
        // A rare beginning may spare looking up the rooms.
        if scan
            .conditions
            .left_out
            .is_some_and(|cost| cost.texts_a_hit > RARE_SHARE && cost.steps < rooms.len())
        {
            scan.look_up_wide_ends(request)?;
        }
        let candidates = scan.conditions.size();
        let has_few = match scan.is_rare() && segment.has_filters() {
            true => candidates / SKIPS_A_STEP < rooms.len(),
            false => candidates < rooms.len() / ROOMS_A_CANDIDATE,
        };
        if !has_few {
            scan.rooms = Some(of_rooms(segment, request, &rooms)?);
        }
        scan.go_to(scan.doc, request);
        Ok(Some(scan))
    }

    fn is_rare(&self) -> bool {
        self.conditions.size() < self.segment.reader.max_doc() as usize / RARE_SHARE
    }

    /// Goes to the first candidate from `doc` on.
    fn go_to(&mut self, mut doc: DocId, request: &SearchRequest<'_>) {
        let (end, is_rare, mut skips) = (self.segment.reader.max_doc(), self.is_rare(), 0);
        while doc < end {
            doc = self.rooms.as_mut().map_or(doc, |rooms| rooms.next_from(doc));
            let Some(rarest) = self.conditions.all.first_mut().filter(|_| is_rare && doc < end) else {
                break;
            };
            let next = rarest.next_from(doc);
            if self.rooms.is_none() && next < end && !self.segment.may_be_searched(next, request) {
                doc = next + 1;
            } else if next > doc {
                doc = next;
            } else {
                break;
            }
            skips += 1;
        }
        request.count(skips / SKIPS_A_STEP);
        self.doc = doc;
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
            if let Some(cost) = self.conditions.left_out.filter(|_| matches) {
                // A late search ends after this candidate.
                let texts = if request.host.is_late() { 1 } else { self.texts_for(newest.missing(), cost) };
                let is_cheaper = texts.max(self.texts_read + 1) <= cost.steps / STEPS_A_TEXT;
                let message = if is_cheaper { request.host.message(&hit) } else { None };
                let Some(message) = message else { return self.look_up_wide_ends(request) };
                self.texts_read += 1;
                request.count(STEPS_A_TEXT);
                matches = PendingMessage::new(0, message).has_words(&request.patterns);
            }
            if matches {
                newest.offer(hit);
            }
        }
        self.go_to(later.unwrap_or(doc + 1), request);
        Ok(())
    }

    /// About how many texts of the segment are read to find so many hits.
    fn texts_for(&self, hits: usize, cost: WideCost) -> usize {
        let in_rooms = self.rooms.as_ref().map_or(usize::MAX, |rooms| rooms.size() as usize);
        hits.saturating_mul(cost.texts_a_hit).min(in_rooms).min(self.conditions.size())
    }

    fn look_up_wide_ends(&mut self, request: &SearchRequest<'_>) -> tantivy::Result<()> {
        match SegmentConditions::open(self.segment, request, WideEnds::LookedUp)? {
            Some(conditions) => self.conditions = conditions,
            None => self.doc = self.segment.reader.max_doc(),
        }
        Ok(())
    }
}
