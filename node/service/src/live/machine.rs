//! The texts that a node holds, and when their messages are closed. Pure: `now` is the time since the node began.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use madang_actors::signals::live_parts::LivePart;
use madang_model::id::{RoomId, UserId};
use madang_model::row::LiveState;

use super::screened_text::ScreenedText;
use super::wire::{LiveAnswer, LiveAsk, LiveFailure, LiveRequest};
use super::{LiveFilter, LiveMetrics};

/// Messages that a node holds at most.
pub(super) const MESSAGES_MAX: usize = 50_000;
/// Once their texts have so many bytes, a node takes no more parts.
pub(super) const BYTES_MAX: usize = 64 << 20;
/// A sender who holds less than this fraction of a limit is served until the limit is reached.
const SMALL_SHARE: usize = 512;
/// A sender who is asked to stop has so long to finish.
const STOP_WITHIN: Duration = Duration::from_secs(5);
/// No message is written for longer.
const LIFETIME: Duration = Duration::from_secs(3_600);
/// A text that nobody has asked about for so long is dropped: its message has ended, or another node leads.
const FORGET_AFTER: Duration = Duration::from_secs(10);
/// How often such texts are looked for.
const FORGET_EVERY: Duration = Duration::from_secs(1);
/// For so long the account of a sender is believed to be as it was read.
const ACCOUNT_BELIEVED_FOR: Duration = Duration::from_secs(1);

/// What the rows say of a message that is being written.
#[derive(Debug, Clone, Copy)]
pub(super) struct LoggedOpening<'a> {
    pub(super) sender: &'a UserId,
    pub(super) text: &'a str,
    pub(super) age: Duration,
    /// The newest seq of its room.
    pub(super) last_seq: u64,
}

/// What must be done about a message that the rows call open.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum LiveDue {
    Nothing,
    /// It is not held, so its time does not run yet.
    Hold,
    /// Log its end, with this text. It takes no more parts.
    Close(LiveState, String),
}

/// The texts of one node.
pub(super) struct LiveMachine {
    idle: Duration,
    filter: Arc<dyn LiveFilter>,
    held: BTreeMap<(RoomId, u64), HeldMessage>,
    bytes: usize,
    shares: BTreeMap<UserId, HeldShare>,
    forgot_at: Duration,
}

/// What is held for one sender.
#[derive(Clone, Copy, Default)]
struct HeldShare {
    messages: usize,
    bytes: usize,
}

struct HeldMessage {
    sender: UserId,
    text: ScreenedText,
    last_part_at: Duration,
    asked_about_at: Duration,
    ends_at: Duration,
    stop_asked_at: Option<Duration>,
    closing_as: Option<LiveState>,
    account_read_at: Option<Duration>,
}

impl LiveMachine {
    pub(super) fn new(idle: Duration, filter: Arc<dyn LiveFilter>) -> Self {
        Self {
            idle,
            filter,
            held: BTreeMap::new(),
            bytes: 0,
            shares: BTreeMap::new(),
            forgot_at: Duration::ZERO,
        }
    }

    pub(super) fn metrics(&self) -> LiveMetrics {
        LiveMetrics { held: self.held.len() as u64, held_bytes: self.bytes as u64 }
    }

    pub(super) fn holds(&self, room: RoomId, seq: u64) -> bool {
        self.held.contains_key(&(room, seq))
    }

    /// Whether the sender's account was found in good standing a moment ago.
    pub(super) fn believes_account(&self, room: RoomId, seq: u64, now: Duration) -> bool {
        let read_at = self.held.get(&(room, seq)).and_then(|message| message.account_read_at);
        read_at.is_some_and(|read_at| now < read_at + ACCOUNT_BELIEVED_FOR)
    }

    /// It has just been.
    pub(super) fn account_read(&mut self, room: RoomId, seq: u64, now: Duration) {
        self.held.entry((room, seq)).and_modify(|message| message.account_read_at = Some(now));
    }

    /// Answers a request, and returns what listeners get.
    pub(super) fn on(
        &mut self,
        request: &LiveRequest,
        opening: LoggedOpening<'_>,
        now: Duration,
    ) -> Result<(LiveAnswer, Option<LivePart>), LiveFailure> {
        let LiveRequest { room, seq, ref ask } = *request;
        let share = self.shares.get(opening.sender).copied().unwrap_or_default();
        let has_no_bytes = is_used_up(share.bytes, self.bytes, BYTES_MAX);
        if !self.holds(room, seq) {
            if has_no_bytes || is_used_up(share.messages, self.held.len(), MESSAGES_MAX) {
                return Ok((self.answer_unheld(ask, opening)?, None));
            }
            self.hold(room, seq, opening, now);
        }
        let message = self.held.get_mut(&(room, seq)).ok_or(LiveFailure::Full)?;
        message.asked_about_at = now;
        let offset = message.text.shown().len();
        let text = match ask {
            LiveAsk::Shown => message.text.shown().to_owned(),
            // Only the rows say that it has ended: the end may never be logged, and a new leader goes on.
            _ if message.closing_as.is_some() => return Err(LiveFailure::closing()),
            LiveAsk::Stop => {
                message.stop_asked_at.get_or_insert(now);
                String::new()
            }
            LiveAsk::Whole(part) => {
                let whole = message.text.ending_with(part)?;
                message.last_part_at = now;
                whole
            }
            LiveAsk::Append(part) if has_no_bytes && !part.text.is_empty() => {
                return Err(LiveFailure::Full);
            }
            LiveAsk::Append(part) => {
                let before = message.text.len();
                let appended = message.text.append(part, &*self.filter);
                self.bytes = self.bytes + message.text.len() - before;
                if let Some(share) = self.shares.get_mut(&message.sender) {
                    share.bytes = share.bytes + message.text.len() - before;
                }
                appended?;
                message.last_part_at = now;
                String::new()
            }
        };
        let new = message.text.shown().get(offset..).filter(|new| !new.is_empty());
        let (offset, after_seq) = (offset as u64, opening.last_seq);
        let part = new.map(|new| LivePart { room, seq, offset, text: new.to_owned(), after_seq });
        let (length, stop_asked) = (message.text.len() as u64, message.stop_asked_at.is_some());
        Ok((LiveAnswer { length, stop_asked, text }, part))
    }

    /// The rows say that a reader wants no more of a message.
    pub(super) fn ask_to_stop(&mut self, room: RoomId, seq: u64, now: Duration) {
        if let Some(message) = self.held.get_mut(&(room, seq)) {
            message.stop_asked_at.get_or_insert(now);
        }
    }

    /// The whole text of a message, if listeners have not seen all of it.
    pub(super) fn text_beyond_shown(&self, room: RoomId, seq: u64) -> Option<String> {
        let text = &self.held.get(&(room, seq))?.text;
        (text.len() > text.shown().len()).then(|| text.whole().to_owned())
    }

    /// Looks at an open message of a shard that this node leads. To be called for each about once a second.
    pub(super) fn due(&mut self, room: RoomId, seq: u64, now: Duration) -> LiveDue {
        let Some(message) = self.held.get_mut(&(room, seq)) else { return LiveDue::Hold };
        message.asked_about_at = now;
        let is_over = now >= message.ends_at.min(message.last_part_at + self.idle);
        message.closing_as = message.closing_as.or(match message.stop_asked_at {
            Some(asked_at) => (is_over || now >= asked_at + STOP_WITHIN).then_some(LiveState::Stopped),
            None => is_over.then_some(LiveState::Abandoned),
        });
        message
            .closing_as
            .map_or(LiveDue::Nothing, |state| LiveDue::Close(state, message.text.shown().to_owned()))
    }

    /// Drops the texts that are no longer needed.
    pub(super) fn forget(&mut self, now: Duration) {
        if now >= self.forgot_at + FORGET_EVERY {
            self.forgot_at = now;
            self.held.retain(|_, message| now < message.asked_about_at + FORGET_AFTER);
            self.shares.clear();
            for message in self.held.values() {
                self.shares.entry(message.sender.clone()).or_default().add(message.text.len());
            }
            self.bytes = self.shares.values().map(|share| share.bytes).sum();
        }
    }

    /// Without a place for it, a message takes no parts, but can be read and finished.
    fn answer_unheld(&self, ask: &LiveAsk, opening: LoggedOpening<'_>) -> Result<LiveAnswer, LiveFailure> {
        let text = match ask {
            LiveAsk::Append(_) | LiveAsk::Stop => return Err(LiveFailure::Full),
            LiveAsk::Whole(part) => {
                ScreenedText::new(opening.text, self.filter.checks()).ending_with(part)?
            }
            LiveAsk::Shown => opening.text.to_owned(),
        };
        Ok(LiveAnswer { length: opening.text.len() as u64, stop_asked: false, text })
    }

    fn hold(&mut self, room: RoomId, seq: u64, opening: LoggedOpening<'_>, now: Duration) {
        self.bytes += opening.text.len();
        self.shares.entry(opening.sender.clone()).or_default().add(opening.text.len());
        let message = HeldMessage {
            sender: opening.sender.clone(),
            text: ScreenedText::new(opening.text, self.filter.checks()),
            last_part_at: now,
            asked_about_at: now,
            ends_at: now + LIFETIME.saturating_sub(opening.age),
            stop_asked_at: None,
            closing_as: None,
            account_read_at: None,
        };
        self.held.insert((room, seq), message);
    }
}

impl HeldShare {
    fn add(&mut self, bytes: usize) {
        self.messages += 1;
        self.bytes += bytes;
    }
}

/// Whether a sender who holds `own` of `all` gets no more. The last quarter of the limit is kept for small senders. Of the
/// rest, nobody gets more than what then remains for the others.
fn is_used_up(own: usize, all: usize, max: usize) -> bool {
    all >= max || (own >= max / SMALL_SHARE && own + all >= max - max / 4)
}
