//! The frames of one room that wait to be delivered to the sessions of a thread.
//!
//! They go out in *runs*: the hub goes round the room's members and gives each all frames of the run (up to
//! [`RUN_FRAMES_MAX`] and [`RUN_BYTES_MAX`]) in one piece. A frame joins the run at whichever member is next, and leaves
//! it after one full round. So a write carries all that its member lacks, and no frame waits for a round to end. The
//! members between two points where a frame leaves, or the list ends, are a *stretch*.
//!
//! A room may be *held* until a tick for three reasons. It has used up its write rate (`write_pacing`), perhaps in the
//! middle of a run. Its frames are gathered, to be merged into one. Or it has a *head*, which replaces all events up to
//! it and goes out when it is due, unless a newer one replaces it.

use std::collections::VecDeque;

use super::delivery::OutgoingFrame;
use super::mailbox::DeliveryPace;
use super::write_pacing::{HEAD_TICKS, WritePacing, Writes};

/// Frames in one run at most.
pub(super) const RUN_FRAMES_MAX: usize = 64;
/// Bytes in one run at most (one frame may overshoot). A run goes to a session in one piece and must fit into
/// its queue.
pub(super) const RUN_BYTES_MAX: usize = 128 * 1024;

/// The waiting frames of one room.
pub(super) struct RoomFeed {
    /// The frames of the run, merged. Empty from the end of a stretch until the next [begins](Self::begin).
    pub(super) run: Vec<OutgoingFrame>,
    /// The index in the room's member list of the next one to get the run.
    pub(super) next: usize,
    /// The frames that some member lacks, the oldest first.
    frames: VecDeque<FeedFrame>,
    /// So many of the first are in the run; the others wait.
    running: usize,
    /// So many of the first have passed the end of the member list: only members before their `joined_at` lack them.
    wrapped: usize,
    /// The bytes of the run's frames before they were merged.
    run_bytes: usize,
    head: Option<FeedHead>,
    /// The tick at which the gathered frames are due; `None`: nothing is gathered.
    due: Option<u64>,
    /// Whether the waiting frames go out as soon as possible.
    goes: bool,
    /// Whether they are merged into one frame.
    together: bool,
    writes: Writes,
    /// How many frames are still before the mark, if one is set.
    before_mark: Option<usize>,
}

struct FeedFrame {
    frame: OutgoingFrame,
    /// The index of the first member who got it; 0 while it waits.
    joined_at: usize,
}

struct FeedHead {
    frame: OutgoingFrame,
    due: u64,
}

/// What follows a stretch or a tick.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum AfterRun {
    /// The run goes on, or another begins.
    Run,
    /// The room waits for a tick.
    Held,
    /// Nothing.
    Nothing,
}

impl RoomFeed {
    /// Without any frame.
    pub(super) fn new(writes: Writes) -> Self {
        Self {
            run: Vec::new(),
            next: 0,
            frames: VecDeque::new(),
            running: 0,
            wrapped: 0,
            run_bytes: 0,
            head: None,
            due: None,
            goes: false,
            together: false,
            writes,
            before_mark: None,
        }
    }

    /// Takes a frame at this tick; with gathered ones it waits until another. `writes`: the room's allowance now.
    /// Returns the bytes of the head that it replaces, if any.
    pub(super) fn push(
        &mut self,
        frame: OutgoingFrame,
        pace: DeliveryPace,
        tick: u64,
        gathered_until: u64,
        writes: Writes,
    ) -> usize {
        if frame.at.is_none()
            && let Some(head) = self.head.take_if(|head| head.due == 0)
        {
            // The mark counts this head: no frame may overtake it, or the mark would be passed without it.
            self.queue(head.frame);
        }
        // A frame that is not logged replaces no head.
        let superfluous = if frame.at.is_some() { self.head.take() } else { None };
        let due = superfluous.as_ref().map_or(tick + HEAD_TICKS, |head| head.due);
        match pace {
            DeliveryPace::Head => self.head = Some(FeedHead { frame, due }),
            DeliveryPace::AtOnce | DeliveryPace::Gathered => {
                self.goes |= pace == DeliveryPace::AtOnce;
                self.together = pace == DeliveryPace::Gathered;
                if self.together {
                    self.due.get_or_insert(gathered_until);
                }
                self.writes = self.writes.under(writes);
                self.queue(frame);
            }
        }
        superfluous.map_or(0, |head| head.frame.bytes.len())
    }

    /// Whether a run can begin now.
    pub(super) fn goes(&self) -> bool {
        self.goes && self.running == 0 && self.writes.any()
    }

    /// Takes one write from the room's allowance. A room with more frames than fit into a run may always write,
    /// so that it does not fall further behind.
    pub(super) fn may_write(&mut self) -> bool {
        self.writes.take() || self.frames.len() > RUN_FRAMES_MAX
    }

    /// Handles a tick for a room that is held: the gathered frames or the head may be due.
    pub(super) fn tick(&mut self, tick: u64, pacing: WritePacing) {
        self.writes.tick(pacing);
        if let Some(head) = self.head.take_if(|head| head.due <= tick) {
            self.queue(head.frame);
            self.goes = true;
        }
        self.goes |= self.due.is_some_and(|due| due <= tick);
    }

    /// What the room does next.
    pub(super) fn after(&self) -> AfterRun {
        if self.running > 0 || self.goes() {
            AfterRun::Run
        } else if self.on_its_way() > 0 || !self.writes.is_negligible() {
            AfterRun::Held
        } else {
            AfterRun::Nothing
        }
    }

    /// Lets the waiting frames join the run, if they may go and fit. This happens in the hub's batch, not with the first
    /// frame, so that frames that come before the batch go out with it.
    pub(super) fn begin(&mut self) {
        while self.goes
            && self.running < RUN_FRAMES_MAX
            && self.run_bytes < RUN_BYTES_MAX
            && let Some(waiting) = self.frames.get_mut(self.running)
        {
            waiting.joined_at = self.next;
            self.run_bytes += waiting.frame.bytes.len();
            self.running += 1;
            self.run.clear();
        }
        if self.running == self.frames.len() {
            self.goes = false;
            self.due = None;
        }
        if self.run.is_empty() {
            let run = self.frames.iter().take(self.running).map(|each| each.frame.clone()).collect();
            self.run =
                if self.together { OutgoingFrame::together(run) } else { OutgoingFrame::in_one_piece(run) };
        }
    }

    /// The members who are left of this stretch.
    pub(super) fn stretch<'a>(&self, members: &'a [u32]) -> &'a [u32] {
        let end = match self.frames.front() {
            Some(oldest) if self.wrapped > 0 => oldest.joined_at,
            _ => members.len(),
        };
        members.get(self.next..end).unwrap_or_default()
    }

    /// Ends a stretch: the frames that all members have now leave the run. Returns their bytes.
    pub(super) fn end_stretch(&mut self) -> usize {
        if self.wrapped == 0 {
            self.next = 0;
            self.wrapped = self.running;
        }
        let through = self.frames.iter().take(self.wrapped).take_while(|each| each.joined_at <= self.next);
        let count = through.count();
        let bytes: usize = self.frames.drain(..count).map(|each| each.frame.bytes.len()).sum();
        self.running -= count;
        self.wrapped -= count;
        self.run_bytes -= bytes;
        debug_assert!(
            self.wrapped <= self.running && self.running <= self.frames.len(),
            "invariant: a run consists of a room's oldest frames"
        );
        debug_assert!(
            self.running > 0 || self.run_bytes == 0,
            "invariant: the count of bytes matches the run"
        );
        self.before_mark = self.before_mark.map(|before| before.saturating_sub(count));
        self.run.clear();
        if self.running == 0 {
            self.next = 0;
        }
        bytes
    }

    /// The member list is about to change between two rounds; `moved` gives the new index for an old one.
    pub(super) fn renumber(&mut self, moved: impl Fn(usize) -> usize) {
        self.frames.iter_mut().take(self.wrapped).for_each(|each| each.joined_at = moved(each.joined_at));
    }

    /// The bytes of this run before its frames were merged.
    pub(super) fn run_bytes(&self) -> usize {
        self.run_bytes
    }

    /// All frames that the member at this index still lacks, except a head.
    pub(super) fn due(&self, member_at: usize) -> Vec<OutgoingFrame> {
        let lacks = |(index, each): &(usize, &FeedFrame)| {
            let is_ahead = member_at >= self.next;
            let is_skipped = member_at < each.joined_at;
            if *index < self.wrapped {
                is_ahead && is_skipped
            } else {
                is_ahead || is_skipped || *index >= self.running
            }
        };
        self.frames.iter().enumerate().filter(lacks).map(|(_, each)| each.frame.clone()).collect()
    }

    /// How many frames have not yet reached every member.
    pub(super) fn on_its_way(&self) -> usize {
        self.frames.len() + usize::from(self.head.is_some())
    }

    /// Sets a mark behind the waiting frames. Returns true if there was none and frames are waiting.
    pub(super) fn mark(&mut self) -> bool {
        let on_its_way = self.on_its_way();
        let is_first = self.before_mark.is_none() && on_its_way > 0;
        if is_first {
            self.before_mark = Some(on_its_way);
            if let Some(head) = &mut self.head {
                // A head is due at once, so that the mark is passed soon.
                head.due = 0;
            }
        }
        is_first
    }

    /// Whether the last frame before the mark has just left the run.
    pub(super) fn has_passed_mark(&mut self) -> bool {
        self.before_mark.take_if(|before| *before == 0).is_some()
    }

    fn queue(&mut self, frame: OutgoingFrame) {
        self.frames.push_back(FeedFrame { frame, joined_at: 0 });
    }
}
