//! Decides which commands a room actor submits, and whether a page comes from the cache.

use std::sync::Arc;

use madang_cluster::{EventPage, LogPage};
use madang_model::id::UserId;
use madang_rules::command::RoomOp;
use madang_rules::event::RoomEvent;
use madang_rules::meta::JoinLimits;

use super::shared_reads::{PageKey, ReadDone, ReadJoined, SharedPage, SharedReads};
use super::typing_rate::TypingRate;
use crate::feed::newest_events::{NewestEvents, PageRequest, TailBudget};
use crate::room::heat::RequestKind;
use crate::room::rate_limit::{Bucket, RateLimiter, TooFast, UserRates};
use crate::runtime::error::ActorError;
use crate::runtime::options::{ActorOptions, SendRate};

/// How often one user may try to join. Further tries do not use up the rate that all users share.
const OWN_TRIES: SendRate = SendRate { per_second: 1, burst: 10 };

/// What the actor does next. `W` is a reader who waits for a page.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum RoomEffect<W> {
    /// Respond to the reader with this page.
    Give(W, EventPage),
    /// Read the newest events in a task, then call [`RoomMachine::loaded`].
    Load { events_max: usize },
    /// Read this page in a task, for this reader only.
    ReadFor(W, PageRequest),
    /// Read this page in a task for this reader, then call [`RoomMachine::landed`].
    ReadForAll(PageKey, W, PageRequest),
    /// Respond that too many readers are waiting.
    Refuse(W, usize),
    /// Respond that the read has failed.
    Fail(W),
}

/// One room's actor.
#[derive(Debug)]
pub(super) struct RoomMachine<W> {
    limits: Arc<ActorOptions>,
    rates: UserRates,
    /// The rates of users who tried to join lately.
    entrants: UserRates,
    /// The rate of all senders together.
    everybody: Bucket,
    typists: TypingRate,
    join_limit: RateLimiter,
    /// The rate limit for reads that catch up.
    catch_up_limit: RateLimiter,
    newest_events: NewestEvents,
    loading: Loading<W>,
    shared_reads: SharedReads<W>,
}

/// Whether the newest events are being read, and which readers wait for them.
#[derive(Debug)]
enum Loading<W> {
    No,
    For {
        /// Readers who came before the load began: it includes all that they must see.
        asked: PageWaiters<W>,
        /// Readers who came later: they may have to see newer events.
        late: PageWaiters<W>,
    },
}

type PageWaiters<W> = Vec<(PageRequest, W)>;

impl<W> RoomMachine<W> {
    /// The machine of an actor that has just started.
    pub(super) fn new(options: &Arc<ActorOptions>, budget: TailBudget) -> Self {
        Self {
            limits: Arc::clone(options),
            rates: UserRates::default(),
            entrants: UserRates::default(),
            everybody: Bucket::default(),
            typists: TypingRate::new(options.typing),
            join_limit: RateLimiter::default(),
            catch_up_limit: RateLimiter::default(),
            newest_events: NewestEvents::new(options.tail_events_max, budget),
            loading: Loading::No,
            shared_reads: SharedReads::new(options.room_readers_max),
        }
    }

    /// Sets whether the room is hot. A hot room caches more events, because many clients catch up with it
    /// page by page.
    pub(super) fn heated(&mut self, hot: bool) {
        let busy_max = if hot { self.limits.busy_tail_events_max } else { 0 };
        self.newest_events.keep(busy_max.max(self.limits.tail_events_max));
    }

    /// Whether a command may be submitted, with `in_flight` commands of the room waiting for a response.
    pub(super) fn admit(
        &mut self,
        user: &UserId,
        op: &RoomOp,
        in_flight: usize,
        now_us: u64,
    ) -> Result<(), ActorError> {
        if in_flight >= self.limits.room_commands_max {
            let limit = self.limits.room_commands_max;
            return Err(ActorError::Overloaded { what: "the room's commands", limit });
        }
        if RequestKind::by(op) != Some(RequestKind::Send) {
            return Ok(());
        }
        // The user's own rate comes first, so that refused messages do not use up the rate of all users.
        let own = self.limits.send_rate.map(|rate| self.rates.admit(user, rate, now_us));
        own.transpose().map_err(|why| match why {
            TooFast::Wait { retry_after_ms } => ActorError::RateLimited { retry_after_ms },
            TooFast::TooMany { users_max } => {
                ActorError::Overloaded { what: "the people who send to the room", limit: users_max }
            }
        })?;
        let all = self.limits.room_rate.map(|rate| self.everybody.admit(rate, now_us));
        all.transpose().map_err(|retry_after_ms| ActorError::RateLimited { retry_after_ms })?;
        Ok(())
    }

    /// Whether this user may join now.
    pub(super) fn admit_entry(
        &mut self,
        user: &UserId,
        limits: JoinLimits,
        now_us: u64,
    ) -> Result<(), ActorError> {
        // If too many users try to join to count each of them, only the shared rate applies.
        if limits.per_s > 0
            && let Err(TooFast::Wait { retry_after_ms }) = self.entrants.admit(user, OWN_TRIES, now_us)
        {
            return Err(ActorError::RateLimited { retry_after_ms });
        }
        let rate = SendRate { per_second: limits.per_s, burst: limits.burst };
        let admitted = self.join_limit.admit(rate, now_us);
        admitted.map_err(|retry_after_ms| ActorError::RateLimited { retry_after_ms })
    }

    /// Whether a page may be read now. Reads that catch up with the log share a rate, because thousands of
    /// them would slow down all other rooms of the node. Clients that open the room or scroll in it are not
    /// limited.
    pub(super) fn admit_page(
        &mut self,
        page: LogPage,
        per_second: u32,
        now_us: u64,
    ) -> Result<(), ActorError> {
        if !matches!(page, LogPage::After(_)) {
            return Ok(());
        }
        let admitted = self.catch_up_limit.admit(SendRate { per_second, burst: per_second }, now_us);
        admitted.map_err(|retry_after_ms| ActorError::RateLimited { retry_after_ms })
    }

    /// The rate limits for typing notices.
    pub(super) fn typists(&mut self) -> &mut TypingRate {
        &mut self.typists
    }

    /// The room's log has a new event.
    pub(super) fn logged(&mut self, event: Arc<RoomEvent>) {
        self.newest_events.push(event);
    }

    /// A reader wants a page.
    pub(super) fn read(&mut self, wanted: PageRequest, reader: W) -> Vec<RoomEffect<W>> {
        if let Some(page) = self.newest_events.page(wanted) {
            return vec![RoomEffect::Give(reader, page)];
        }
        // A load would shorten the longer cache of a hot room, and missing events are already coming from the
        // feed.
        if self.newest_events.is_longer_than(self.limits.tail_events_max)
            || !self.could_be_in_the_tail(wanted)
        {
            return self.read_off_the_thread(wanted, reader).into_iter().collect();
        }
        match &mut self.loading {
            Loading::For { asked, late } if asked.len() + late.len() >= self.limits.room_readers_max => {
                vec![RoomEffect::Refuse(reader, self.limits.room_readers_max)]
            }
            Loading::For { late, .. } => {
                late.push((wanted, reader));
                Vec::new()
            }
            Loading::No => {
                self.loading = Loading::For { asked: vec![(wanted, reader)], late: Vec::new() };
                vec![RoomEffect::Load { events_max: self.limits.tail_events_max }]
            }
        }
    }

    /// The newest events were read. All readers who waited for this load are served, from the cache or with a
    /// read of their own. Only readers who came later may wait for another load.
    pub(super) fn loaded(&mut self, page: EventPage) -> Vec<RoomEffect<W>> {
        let (asked, late) = self.no_longer_loading();
        self.newest_events.load(page);
        let mut effects = Vec::new();
        let mut again = Vec::new();
        for (wanted, reader) in asked {
            effects.extend(self.give_or_read(wanted, reader));
        }
        for (wanted, reader) in late {
            if self.newest_events.last_seq() < wanted.at_least {
                again.push((wanted, reader));
            } else {
                effects.extend(self.give_or_read(wanted, reader));
            }
        }
        self.newest_events.trim();
        if !again.is_empty() {
            self.loading = Loading::For { asked: again, late: Vec::new() };
            effects.push(RoomEffect::Load { events_max: self.limits.tail_events_max });
        }
        effects
    }

    /// The newest events could not be read. A reader's own source may still have them, if it accepts stale rows.
    pub(super) fn load_failed(&mut self) -> Vec<RoomEffect<W>> {
        let (asked, late) = self.no_longer_loading();
        let waiting = asked.into_iter().chain(late);
        waiting.filter_map(|(wanted, reader)| self.read_off_the_thread(wanted, reader)).collect()
    }

    /// A shared page was read, or the read has failed.
    pub(super) fn landed(&mut self, key: PageKey, read: &SharedPage) -> Vec<RoomEffect<W>> {
        let ReadDone { served, again } = self.shared_reads.landed(key);
        let give = |reader| match read {
            Ok(page) => RoomEffect::Give(reader, page.clone()),
            Err(_) => RoomEffect::Fail(reader),
        };
        let again = again.map(|(key, wanted, reader)| RoomEffect::ReadForAll(key, reader, wanted));
        served.into_iter().map(give).chain(again).collect()
    }

    fn give_or_read(&mut self, wanted: PageRequest, reader: W) -> Option<RoomEffect<W>> {
        match self.newest_events.page(wanted) {
            Some(page) => Some(RoomEffect::Give(reader, page)),
            None => self.read_off_the_thread(wanted, reader),
        }
    }

    /// `None`: the reader waits for a read in progress.
    fn read_off_the_thread(&mut self, wanted: PageRequest, reader: W) -> Option<RoomEffect<W>> {
        match self.shared_reads.join(wanted, reader) {
            ReadJoined::Read(key, wanted, reader) => Some(RoomEffect::ReadForAll(key, reader, wanted)),
            ReadJoined::ReadAlone(reader, wanted) => Some(RoomEffect::ReadFor(reader, wanted)),
            ReadJoined::Waits => None,
            ReadJoined::Full(reader) => Some(RoomEffect::Refuse(reader, self.limits.room_readers_max)),
        }
    }

    fn no_longer_loading(&mut self) -> (PageWaiters<W>, PageWaiters<W>) {
        match std::mem::replace(&mut self.loading, Loading::No) {
            Loading::For { asked, late } => (asked, late),
            Loading::No => (Vec::new(), Vec::new()),
        }
    }

    /// Old pages are not cached: they would displace the newest events.
    fn could_be_in_the_tail(&self, wanted: PageRequest) -> bool {
        let reach = self.limits.tail_events_max as u64;
        match wanted.page {
            LogPage::Newest => wanted.limit <= self.limits.tail_events_max,
            LogPage::After(seq) => seq.saturating_add(reach) >= wanted.at_least,
            LogPage::Before(_) | LogPage::Around(_) => false,
        }
    }
}
