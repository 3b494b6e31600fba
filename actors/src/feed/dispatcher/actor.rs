//! The dispatcher actor: receives the feed, reads the log in tasks of its own, and sends frames to the hubs.

mod healing;
mod receipts;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use bytes::Bytes;
use madang_cluster::{ClusterError, LogEnds, LogPage};
use madang_model::id::RoomId;
use madang_model::row::UnreadCounts;
use madang_rules::event::ShardEvent;
use madang_supervision::TaskGuard;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use tokio::sync::Semaphore;

use super::early_frames::EarlyFrames;
use super::feed_interest::{FeedInterest, FeedWish, ListenerState};
use super::feed_progress::{FeedProgress, LookupId, LookupStep};
use super::frame_sink::HubSink;
use super::handle::ShardDispatcher;
use super::lagging_rooms::LaggingRooms;
use super::lease_renewal::LeaseRenewal;
use super::machine::{Heal, RETRY_MS_MIN, longer};
use super::mailbox::DispatcherMessage;
use super::member_counts::{ChangedCounts, changes_size};
use super::progress_timer::ProgressTimer;
use super::read_pushes::ReadPushes;
use super::receipt_batch::{Gathered, PendingReceipts, ReceiptMark};
use super::user_events::{UserEventParts, UserEventTask};
use crate::feed::dispatcher::member_counts;
use crate::feed::session_ends::SessionEnds;
use crate::feed::subscription::{FeedMessage, forward_feed};
use crate::runtime::cluster_port::ShardLog;
use crate::runtime::counters::ActorCounters;
use crate::runtime::linked_tasks::LinkedTasks;
use crate::runtime::options::{ActorOptions, shard_share};
use crate::session::hub::Receivers;

/// Events in one page that heals a gap.
const PAGE_EVENTS: usize = 200;
/// Its bytes for each event of the gap. It reads beyond the gap, where the feed may be bringing the same events.
const PAGE_BYTES_EACH: usize = 32 * 1024;
/// Rooms whose newest seq is read at once.
const TAILS_AT_ONCE: usize = 1_000;
/// From this retry delay on a failed read is logged as a warning: right after the start no shard can be read.
const LASTS_MS: u64 = 2_000;
/// Concurrent reads for dispatchers. Each shard has its [`shard_share`].
const READS_AT_ONCE: usize = 32;

/// The dispatcher of one shard. The node's supervisor starts and restarts it.
pub(crate) struct EventDispatcher;

/// What a dispatcher starts with.
pub(crate) struct DispatcherArguments {
    /// The state that outlives the actor.
    pub(crate) dispatcher: Arc<ShardDispatcher>,
    /// Handles of the cluster, the hubs and presence.
    pub(crate) parts: UserEventParts,
    pub(crate) counters: Arc<ActorCounters>,
    pub(crate) options: Arc<ActorOptions>,
}

/// The state of a running dispatcher.
pub(crate) struct DispatcherState {
    dispatcher: Arc<ShardDispatcher>,
    parts: UserEventParts,
    user_events: UserEventTask,
    read_pushes: ReadPushes,
    lease: LeaseRenewal,
    counters: Arc<ActorCounters>,
    reads: Arc<Semaphore>,
    progress: FeedProgress,
    interest: FeedInterest,
    receipts: PendingReceipts,
    sizes: ChangedCounts,
    early: EarlyFrames,
    lagging: LaggingRooms,
    timer: ProgressTimer,
    _feed: TaskGuard,
}

impl Actor for EventDispatcher {
    type Msg = DispatcherMessage;
    type State = DispatcherState;
    type Arguments = DispatcherArguments;

    async fn pre_start(
        &self,
        myself: ActorRef<DispatcherMessage>,
        arguments: DispatcherArguments,
    ) -> Result<DispatcherState, ActorProcessingErr> {
        let DispatcherArguments { dispatcher, parts, counters, options } = arguments;
        let feed = parts.cluster.feed(parts.shard)?;
        let complete_at = parts.cluster.feed_complete_at(parts.shard)?;
        let tasks = LinkedTasks::new(&*parts.cluster, myself.get_cell());
        let shards = parts.cluster.slots().shards();
        let news_max = shard_share(options.user_news_max, shards);
        let user_events = UserEventTask::start(&tasks, parts.clone(), Arc::clone(&dispatcher), news_max);
        let read_pushes = ReadPushes::start(&tasks, parts.clone(), news_max);
        let ends = SessionEnds {
            cluster: Arc::clone(&parts.cluster),
            hubs: parts.hubs.clone(),
            connected_users: parts.connected_users.clone(),
            sessions_per_user_max: parts.sessions_per_user_max,
            leases: parts.dispatchers.session_leases().clone(),
        };
        let lease = LeaseRenewal::start(&tasks, parts.shard, ends, parts.dispatchers.clone());
        let (to, shortcut) = (myself.clone(), lease.shortcut());
        let feed = forward_feed(feed, complete_at, options.feed_batches_ahead_max, move |fed| {
            shortcut.takes(&fed) || to.cast(DispatcherMessage::Fed(fed)).is_ok()
        });
        let feed = tasks.start("dispatcher's feed", feed);
        let reads = Arc::new(Semaphore::new(shard_share(READS_AT_ONCE, shards)));
        let (receipts, sizes) = (PendingReceipts::default(), ChangedCounts::default());
        let mut state = DispatcherState {
            dispatcher,
            parts,
            user_events,
            read_pushes,
            lease,
            counters,
            reads,
            progress: FeedProgress::default(),
            interest: FeedInterest::default(),
            receipts,
            sizes,
            early: EarlyFrames::new(shards),
            lagging: LaggingRooms::new(),
            timer: ProgressTimer::start(&tasks, myself.clone()),
            _feed: feed,
        };
        // Finds what an earlier instance of this actor missed. The feed is already open, so no event falls in
        // between.
        state.dispatcher.table.lock().forget_reads();
        state.skipped(&myself);
        state.timer.soon();
        Ok(state)
    }

    async fn handle(
        &self,
        myself: ActorRef<DispatcherMessage>,
        message: DispatcherMessage,
        state: &mut DispatcherState,
    ) -> Result<(), ActorProcessingErr> {
        if matches!(message, DispatcherMessage::Fed(_)) {
            state.lease.count_fed();
        }
        if !matches!(message, DispatcherMessage::SendProgress) {
            state.timer.soon();
        }
        match message {
            DispatcherMessage::Fed(FeedMessage::Batch(batch, _permit)) => state.fed(&batch.events, &myself),
            DispatcherMessage::Fed(FeedMessage::Skipped(events)) => {
                tracing::warn!(shard = %state.parts.shard, events, "the feed was too fast: healing from the log");
                state.counters.feed_skipped();
                state.skipped(&myself);
            }
            DispatcherMessage::Fed(FeedMessage::Complete(at)) => state.lease.complete(at),
            DispatcherMessage::NewRooms(rooms) => state.read_tails(None, rooms, RETRY_MS_MIN, &myself),
            DispatcherMessage::LogEnds { lookup, tails } => state.tails(lookup, &tails, &myself),
            DispatcherMessage::LogEndsFailed { lookup, rooms, error, wait_ms } => {
                let (shard, what) = (state.parts.shard, "cannot read where rooms are");
                if wait_ms >= LASTS_MS {
                    tracing::warn!(%shard, %error, "{what}");
                } else {
                    tracing::debug!(%shard, %error, "{what}");
                }
                let retry =
                    move || DispatcherMessage::RetryLogEnds { lookup, rooms, wait_ms: longer(wait_ms) };
                myself.send_after(Duration::from_millis(wait_ms), retry);
            }
            DispatcherMessage::RetryLogEnds { lookup, rooms, wait_ms } => {
                state.read_tails(lookup, rooms, wait_ms, &myself);
            }
            DispatcherMessage::SendProgress => {
                state.poll_listeners();
                state.early.tick();
                if !state.send_progress() || !state.early.is_empty() {
                    state.timer.soon();
                }
            }
            DispatcherMessage::SendReach => _ = state.send_progress(),
            DispatcherMessage::SendReceipts => state.send_receipts(),
            DispatcherMessage::ReadMemberCounts => state.read_sizes(&myself),
            DispatcherMessage::MemberCounts(sizes) => state.send_member_counts(&sizes, &myself),
            DispatcherMessage::Page { room, page } => state.page(room, page, &myself),
            DispatcherMessage::Retry(room) => {
                let heal = state.dispatcher.table.lock().retry(room);
                state.heal_on(room, heal, &myself);
            }
            DispatcherMessage::Broadcast { rooms, frame } => {
                let mut sink = state.sink();
                let table = state.dispatcher.table.lock();
                for room in rooms {
                    table.hubs(&room).for_each(|hub| sink.send_to_members(hub, room, &frame));
                }
            }
            DispatcherMessage::SendBehind { room, after_seq, frame } => {
                state.send_behind(room, after_seq, frame);
                return Ok(());
            }
            #[cfg(test)]
            DispatcherMessage::Fail => panic!("a failure on purpose"),
        }
        state.send_early_frames();
        Ok(())
    }
}

impl DispatcherState {
    fn fed(&mut self, events: &[ShardEvent], myself: &ActorRef<DispatcherMessage>) {
        self.begin_batch(events);
        let mut skipped = false;
        let (mut receipts, mut resized, mut heals) = (Vec::new(), Vec::new(), Vec::new());
        let mut sink = HubSink::new(&self.parts.hubs, &*self.parts.encoder, self.parts.shard);
        for event in events {
            match event {
                ShardEvent::Room(event) => {
                    self.progress.received(event.row.pos);
                    if changes_size(&event.row.body) {
                        resized.push(event.room);
                    }
                    self.lagging.fed(event);
                    heals.extend(self.dispatcher.table.lock().fed(event, &mut sink));
                }
                ShardEvent::Deferred(run) => {
                    self.progress.received(run.pos);
                    let mut table = self.dispatcher.table.lock();
                    heals.extend(table.deferred(*run));
                    if !table.has_delivered(&run.room, run.seq) {
                        self.lagging.deferred(*run, Instant::now());
                    }
                }
                ShardEvent::Resized(room) => resized.push(*room),
                ShardEvent::UserRoom { user, room, state, pos } => {
                    self.progress.received(*pos);
                    self.user_events.moved(user, *room, *state, *pos);
                }
                &ShardEvent::Read { ref user, ref room, read_seq, unread, mentions, unread_in_threads } => {
                    let none = UnreadCounts::default();
                    let counts = UnreadCounts { read_seq, unread, mentions, unread_in_threads, ..none };
                    self.read_pushes.changed(user, room, Some(&counts));
                }
                ShardEvent::Marked { user, room, counts, .. } => {
                    self.read_pushes.changed(user, room, counts.as_deref());
                }
                ShardEvent::SessionEnded { user, session, why } => {
                    self.user_events.session_ended(user, *session, *why);
                    self.lease.session_ended();
                }
                ShardEvent::Receipt { user, room, read_seq, received_seq } => {
                    let mark = ReceiptMark { read_seq: *read_seq, received_seq: *received_seq };
                    receipts.push((*room, user, mark));
                }
                ShardEvent::Sections { user, row } => {
                    self.progress.received(row.pos);
                    self.user_events.sorted(user, row);
                }
                ShardEvent::Contact { .. }
                | ShardEvent::RoomPreferences { .. }
                | ShardEvent::NotificationChoice { .. }
                | ShardEvent::Inbox { .. }
                | ShardEvent::Saved { .. }
                | ShardEvent::Block { .. } => self.user_events.send_device_changes(event),
                ShardEvent::Skipped => {
                    self.begin_at_offered_heads();
                    skipped = true;
                }
                ShardEvent::Continued => self.parts.presence.feed_continued(),
                ShardEvent::LeftOut { pos } | ShardEvent::Incomplete { pos } => self.progress.received(*pos),
                ShardEvent::Presence { user, row } => self.user_events.shows(user, row),
                ShardEvent::Outbox | ShardEvent::Sweep => {}
            }
        }
        heals.into_iter().for_each(|heal| self.heal(heal, myself));
        resized.into_iter().for_each(|room| self.gather_size(room, myself));
        self.gather_receipts(receipts, myself);
        if skipped {
            self.skipped(myself);
        }
    }

    fn begin_batch(&mut self, events: &[ShardEvent]) {
        self.parts.dispatchers.cache_validity().fed(events);
        // The positions may be from after a split, and do not hold for the rooms that it has taken.
        self.parts.dispatchers.slots();
        self.dispatcher.table.lock().begin_batch(self.fed_pos());
        self.progress.begin_batch(events);
    }

    /// Looks all rooms up again, then all users: until that is done, it is unknown what was missed.
    fn skipped(&mut self, myself: &ActorRef<DispatcherMessage>) {
        self.parts.dispatchers.cache_validity().skipped(self.parts.shard);
        self.begin_at_offered_heads();
        self.lease.skipped();
        let lookup = self.progress.skipped();
        self.read_tails(Some(lookup), Vec::new(), RETRY_MS_MIN, myself);
    }

    /// To be called before the first event after a skip, and before a look-up of all rooms, which must heal these too.
    fn begin_at_offered_heads(&self) {
        self.dispatcher.table.lock().begin_at_offered_heads(self.fed_pos());
    }

    /// How far the feed has come, also under an earlier instance of this actor or before a split.
    fn fed_pos(&self) -> u64 {
        self.progress.received_pos().max(self.dispatcher.reached.load(Ordering::Acquire))
    }

    /// The feed's position is known: looks the rooms up in chunks.
    fn look_up_rooms(&mut self, lookup: LookupId, myself: &ActorRef<DispatcherMessage>) {
        self.begin_at_offered_heads();
        let rooms = self.dispatcher.table.lock().all_rooms();
        let mut parts: Vec<Vec<RoomId>> = rooms.chunks(TAILS_AT_ONCE).map(<[RoomId]>::to_vec).collect();
        if parts.is_empty() {
            // An empty chunk, so that the look-up still ends.
            parts.push(Vec::new());
        }
        self.progress.counted(lookup, parts.len());
        parts.into_iter().for_each(|rooms| self.read_tails(Some(lookup), rooms, RETRY_MS_MIN, myself));
    }

    fn tails(&mut self, lookup: Option<LookupId>, tails: &LogEnds, myself: &ActorRef<DispatcherMessage>) {
        // The position may be from after a split.
        self.parts.dispatchers.slots();
        // Stored first: whoever finds that a room has begun reads it.
        self.dispatcher.looked_up_at.fetch_max(tails.pos, Ordering::AcqRel);
        for tail in &tails.rooms {
            let heal = self.dispatcher.table.lock().head(tail.room, tail.seq);
            if let Some(heal) = heal {
                self.heal(heal, myself);
            }
        }
        self.dispatcher.looked_up.notify_waiters();
        let Some(lookup) = lookup else { return };
        match self.progress.on_read(lookup, tails.pos) {
            LookupStep::Begun => self.look_up_rooms(lookup, myself),
            // Only now, so that the users' rows are at least as new as the position that was reached.
            LookupStep::All => self.user_events.catch_up(),
            LookupStep::Part => {}
        }
    }

    /// Sends the hubs how far the feed was delivered, behind all that was sent to them before. Returns whether they know it.
    fn send_progress(&self) -> bool {
        let healing = self.dispatcher.table.lock().healing();
        let Some(through) = self.progress.through(healing) else { return false };
        self.parts.dispatchers.cache_validity().caught_up(self.parts.shard);
        self.user_events.reached(through)
    }

    /// Requests the feed as long as this node has a listener to a room of the shard, or a connected user
    /// whose rows are in the shard.
    fn poll_listeners(&mut self) {
        let slots = self.parts.dispatchers.slots();
        // The lock is held until the request is made: a listener that comes meanwhile makes its own request
        // afterwards.
        let table = self.dispatcher.table.lock();
        let (cluster, shard) = (&self.parts.cluster, self.parts.shard);
        let listens =
            !table.is_empty() || self.parts.connected_users.any_user(|user| slots.of_user(user) == shard);
        let listeners = if listens { ListenerState::Some } else { ListenerState::None };
        match self.interest.on_poll(listeners, Instant::now()) {
            Some(FeedWish::Want) => cluster.want_feed(shard),
            Some(FeedWish::Forgo) => cluster.forgo_feed(shard),
            None => {}
        }
    }

    /// Adds a room whose member count changed to the batch if a hub listens to it.
    fn gather_size(&mut self, room: RoomId, myself: &ActorRef<DispatcherMessage>) {
        let has_listeners = self.dispatcher.table.lock().is_listened_to(&room);
        if has_listeners && self.sizes.add(room) == Gathered::First {
            myself.send_after(member_counts::GATHER_FOR, || DispatcherMessage::ReadMemberCounts);
        }
    }

    fn read_sizes(&mut self, myself: &ActorRef<DispatcherMessage>) {
        let rooms = self.sizes.take();
        let now = self.reader_now();
        let reads = self.reads.clone();
        let myself = myself.clone();
        tokio::spawn(async move {
            let _permit = reads.acquire_owned().await;
            let mut sizes = Vec::with_capacity(rooms.len());
            if let Ok(now) = now {
                for room in rooms {
                    // A count that cannot be read now is sent with the next change: reads that heal gaps must
                    // not wait for it.
                    let Ok(head) = now.head(&room).await else { break };
                    sizes.extend(head.map(|head| (room, head.joined)));
                    tokio::task::coop::consume_budget().await;
                }
            }
            let _ = myself.cast(DispatcherMessage::MemberCounts(sizes));
        });
    }

    fn send_member_counts(&mut self, sizes: &[(RoomId, u64)], myself: &ActorRef<DispatcherMessage>) {
        if self.sizes.read() == Gathered::First {
            myself.send_after(member_counts::GATHER_FOR, || DispatcherMessage::ReadMemberCounts);
        }
        let mut sink = self.sink();
        let table = self.dispatcher.table.lock();
        for (room, members) in sizes {
            let frame = self.parts.encoder.size(room, *members);
            table.hubs(room).for_each(|hub| sink.send_to_members(hub, *room, &frame));
        }
    }

    fn send_behind(&mut self, room: RoomId, after_seq: u64, frame: Bytes) {
        let mut sink = HubSink::new(&self.parts.hubs, &*self.parts.encoder, self.parts.shard);
        let table = self.dispatcher.table.lock();
        if self.early.has(&room) || !table.has_delivered(&room, after_seq) {
            return self.early.add(room, after_seq, frame);
        }
        table.hubs(&room).for_each(|hub| sink.send_to(Receivers::All, hub, room, &frame));
    }

    fn send_early_frames(&mut self) {
        if self.early.is_empty() {
            return;
        }
        let mut sink = HubSink::new(&self.parts.hubs, &*self.parts.encoder, self.parts.shard);
        let table = self.dispatcher.table.lock();
        for (room, frame) in self.early.take_due(|room, seq| table.has_delivered(room, seq)) {
            table.hubs(&room).for_each(|hub| sink.send_to(Receivers::All, hub, room, &frame));
        }
    }

    fn sink(&self) -> HubSink<'_> {
        HubSink::new(&self.parts.hubs, &*self.parts.encoder, self.parts.shard)
    }

    fn heal(&mut self, heal: Heal, myself: &ActorRef<DispatcherMessage>) {
        match heal {
            Heal::Later { room, wait_ms } => {
                myself.send_after(Duration::from_millis(wait_ms), move || DispatcherMessage::Retry(room));
            }
            Heal::Read { room, after } => {
                let gap = self.dispatcher.table.lock().count_after(&room, after).clamp(1, PAGE_EVENTS);
                let bytes_max = self.lagging.ask(&room, Instant::now()).min(gap * PAGE_BYTES_EACH);
                self.counters.heal_read();
                let now = self.reader_now();
                let reads = self.reads.clone();
                let myself = myself.clone();
                tokio::spawn(async move {
                    let _permit = reads.acquire_owned().await;
                    let page = match now {
                        Ok(now) => now.page(&room, LogPage::After(after), PAGE_EVENTS, bytes_max).await,
                        Err(error) => Err(error),
                    };
                    // If the actor is gone, its successor looks all rooms up.
                    let _ = myself.cast(DispatcherMessage::Page { room, page });
                });
            }
        }
    }

    /// Reads at least what the feed has shown, which is enough to heal gaps.
    fn reader_now(&self) -> Result<Arc<dyn ShardLog>, ClusterError> {
        self.parts.cluster.reader_now(self.parts.shard)
    }

    /// Reads the newest seqs of these rooms. `wait_ms` is the delay before the next try if that fails.
    fn read_tails(
        &self,
        lookup: Option<LookupId>,
        mut rooms: Vec<RoomId>,
        wait_ms: u64,
        myself: &ActorRef<DispatcherMessage>,
    ) {
        // Rooms that a split has taken since are looked up by the new dispatcher.
        let slots = self.parts.dispatchers.slots();
        rooms.retain(|room| !slots.has_grown() || slots.of_room(room) == self.parts.shard);
        let now = self.reader_now();
        let reads = self.reads.clone();
        let myself = myself.clone();
        tokio::spawn(async move {
            let _permit = reads.acquire_owned().await;
            let tails = match now {
                Ok(now) => now.tails(rooms.clone()).await,
                Err(error) => Err(error),
            };
            let _ = myself.cast(match tails {
                Ok(tails) => DispatcherMessage::LogEnds { lookup, tails },
                Err(error) => DispatcherMessage::LogEndsFailed { lookup, rooms, error, wait_ms },
            });
        });
    }
}
