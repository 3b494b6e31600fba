//! How far a subscription to a room is, and whether something in between is missing. Pure.

/// What to do with an event that was pushed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum EventArrival {
    /// It is the next one.
    Next,
    /// It was sent already, or comes with what is being read.
    Known,
    /// Events in front of it are missing: read the log.
    BehindGap,
}

/// The position of one subscription in its room's log.
#[derive(Debug)]
pub(super) struct RoomPosition {
    /// Everything up to this seq was sent, or is not wanted. `None` until the room was read.
    through: Option<u64>,
    /// The newest event of which anything was heard.
    newest: u64,
    /// From the moment in which something is missing until nothing is.
    reads: bool,
}

impl RoomPosition {
    /// A new subscription. It begins by reading the room.
    pub(super) fn new() -> Self {
        Self { through: None, newest: 0, reads: true }
    }

    /// Where to read on.
    pub(super) fn through(&self) -> Option<u64> {
        self.through
    }

    pub(super) fn on_event(&mut self, seq: u64) -> EventArrival {
        self.newest = self.newest.max(seq);
        match self.through {
            Some(through) if !self.reads && seq == through + 1 => {
                self.through = Some(seq);
                EventArrival::Next
            }
            Some(through) if !self.reads && seq > through => {
                self.reads = true;
                EventArrival::BehindGap
            }
            _ => EventArrival::Known,
        }
    }

    /// The log goes through here. Returns whether to begin to read it.
    pub(super) fn on_head(&mut self, last_seq: u64) -> bool {
        self.newest = self.newest.max(last_seq);
        let begins = !self.reads && self.through.is_some_and(|through| through < self.newest);
        self.reads |= begins;
        begins
    }

    /// A watcher does not get the events after `after`, up to `through`.
    pub(super) fn on_skip(&mut self, after: u64, through: u64) {
        if let Some(known) = self.through.filter(|known| *known >= after) {
            self.through = Some(known.max(through));
        }
    }

    /// Events may have been missed. Returns whether to begin to read.
    pub(super) fn on_break(&mut self) -> bool {
        !std::mem::replace(&mut self.reads, true)
    }

    /// The room was read. `after`: where the client wants to begin; without it, behind the newest event.
    pub(super) fn on_room(&mut self, last_seq: u64, after: Option<u64>) {
        self.through = Some(after.unwrap_or(last_seq));
        self.newest = self.newest.max(last_seq);
    }

    /// Takes an event that was read. Returns whether it is sent.
    pub(super) fn on_read(&mut self, seq: u64) -> bool {
        let is_new = self.through.is_none_or(|through| seq > through);
        if is_new {
            self.through = Some(seq);
        }
        is_new
    }

    /// A page, or the room, has been read. `more`: the log has more than the page. Returns whether to read on.
    pub(super) fn reads_on(&mut self, more: bool) -> bool {
        self.reads = more || self.through.is_none_or(|through| through < self.newest);
        self.reads
    }

    /// The log has no more events, whatever was heard of.
    pub(super) fn on_end(&mut self) {
        self.newest = self.through.unwrap_or_default();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A subscription to a room with 5 events.
    fn at_five() -> RoomPosition {
        let mut position = RoomPosition::new();
        assert_eq!(position.on_event(5), EventArrival::Known, "nothing is known yet");
        position.on_room(5, None);
        assert!(!position.reads_on(false));
        position
    }

    #[test]
    fn events_come_once_and_a_gap_is_read_before_what_is_behind_it() {
        let mut position = at_five();
        assert_eq!(position.on_event(5), EventArrival::Known);
        assert_eq!(position.on_event(6), EventArrival::Next);
        assert_eq!(position.on_event(9), EventArrival::BehindGap);
        assert_eq!(position.on_event(10), EventArrival::Known, "it is read with the others");
        assert_eq!([7, 8, 9].map(|seq| position.on_read(seq)), [true; 3]);
        assert!(position.reads_on(false), "10 is missing");
        assert!(position.on_read(10));
        assert!(!position.reads_on(false));
        assert_eq!(position.on_event(11), EventArrival::Next);
    }

    #[test]
    fn a_position_of_the_past_is_read_on_from() {
        let mut position = RoomPosition::new();
        position.on_room(5, Some(3));
        assert!(position.reads_on(false));
        assert_eq!([3, 4, 5].map(|seq| position.on_read(seq)), [false, true, true]);
        assert!(!position.reads_on(false));
    }

    #[test]
    fn a_position_of_the_future_waits_for_it() {
        let mut position = RoomPosition::new();
        position.on_room(5, Some(9));
        assert!(!position.reads_on(false));
        assert_eq!(position.on_event(6), EventArrival::Known);
        assert_eq!(position.on_event(10), EventArrival::Next);
    }

    #[test]
    fn a_head_or_a_break_makes_it_read_once() {
        let mut position = at_five();
        assert!(!position.on_head(5));
        assert!(position.on_head(7));
        assert!(!position.on_head(8), "it reads already");
        assert!(!position.on_break());
        position.on_end();
        assert!(!position.reads_on(false));
        assert!(position.on_break());
    }
}
