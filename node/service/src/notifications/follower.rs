//! Follows the shards that this node leads, and tells the homes of people what concerns them, and what may have ended.
//!
//! The shard stores up to where that is done. A new leader reads from the logs what came after, so some notices
//! come twice, and none is missing. So does the leader of a new shard, which begins with the position of its parent.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_cluster::{ClusterError, ShardReader};
use madang_model::Since;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{EventBody, NotificationReason};
use madang_rules::command::{MarkerMove, Op};
use madang_rules::event::RoomEvent;
use madang_rules::fault_switch::FaultSwitch;
use tokio::time::{Instant, timeout};

use super::NotificationsShared;
use super::concerned::{self, EndedFor, MemberScope, ToEverybody};
use super::crowds::{RoomCrowd, RoomCrowds};
use super::gathered::{GatheredEvents, RoomReads};
use super::held::HeldNotices;
use super::home_requests::PAGES_AT_ONCE;
use super::metrics::NotificationStage;
use super::pager::PAGE_ITEMS_MAX;
use super::skipped_homes::NotifiedHomes;
use super::wire::NotificationRequest::{Review, Take};
use super::wire::{RoomRead, UserNotice, UserReview};
use crate::shard_follower::{MissedPages, ShardFollower};
use crate::splits::is_being_split;

/// How long until the next try after a failure, and how long to wait for events while something is left to do.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// How long the shard of somebody who has left may take to say whether the account is deleted.
const ASKED_WITHIN: Duration = Duration::from_secs(5);
/// Pages of a room's members that are notified with the event. The rest is a crowd.
const PAGES_WITH_EVENT: usize = 2;
/// How long crowds go on before new events are read.
const CROWDS_TURN: Duration = Duration::from_millis(100);
/// The longest that crowds wait for the queue between two turns.
const CROWDS_WAIT_MAX: Duration = Duration::from_secs(1);
/// How often the position is stored at most, and held notices are sent. Well below [`super::held::HELD_WITHIN`].
const SAVED_EVERY: Duration = Duration::from_secs(5);
/// Older events call nobody any more: the shard had no leader for so long.
const TOO_OLD: Duration = Duration::from_secs(24 * 3600);
/// How far back a shard is looked at for the first time.
const JUST_NOW: Duration = Duration::from_secs(60);
/// How long events are waited for between two pages of a large room's members.
const BETWEEN_PAGES: Duration = Duration::from_millis(5);

/// A large room whose members are still to be reviewed.
struct ReviewWalk {
    room: RoomId,
    scope: MemberScope,
    /// The member behind whom it goes on.
    after: Option<UserId>,
    /// Only what this user has caused is reviewed.
    by: Option<UserId>,
}

/// What is left to do in large rooms. It takes turns with new events.
#[derive(Default)]
struct LargeRooms {
    /// A room is here at most twice for each scope. A new leader does not go on with them.
    walks: VecDeque<ReviewWalk>,
    crowds: RoomCrowds,
    /// Since when the crowds wait for the queue.
    waiting_since: Option<Instant>,
}

impl LargeRooms {
    /// Whether a crowd may go on. Crowds wait while the queue is behind: it is sent in its order, so a later crowd would
    /// wait for all that is in it.
    fn has_turn(&mut self, is_queue_behind: bool) -> bool {
        let waits = !self.crowds.is_empty()
            && is_queue_behind
            && self.waiting_since.get_or_insert_with(Instant::now).elapsed() < CROWDS_WAIT_MAX;
        if !waits {
            self.waiting_since = None;
        }
        !waits && !self.crowds.is_empty()
    }
}

/// Runs until the notifications stop.
pub(super) async fn run(shared: Weak<NotificationsShared>, shard: ShardId) {
    let Some(Ok(mut changes)) = shared.upgrade().map(|now| now.parts.cluster.changes(shard)) else { return };
    loop {
        let Some(now) = shared.upgrade() else { return };
        let leads = now.leads(shard);
        if leads && let Err(error) = now.follow_shard(shard).await {
            tracing::debug!(%shard, %error, "people are notified later");
        }
        if !now.leads(shard) {
            now.counters.note_oldest(shard, NotificationStage::Events, None);
        }
        drop(now);
        changes.next_look(AGAIN_AFTER, leads).await;
    }
}

impl NotificationsShared {
    /// Whether this node calls the people of a shard.
    pub(super) fn leads(&self, shard: ShardId) -> bool {
        let cluster = &self.parts.cluster;
        cluster.leads(shard) && cluster.supports(Since::Notifications)
    }

    /// Follows the shard as long as this node leads it.
    async fn follow_shard(self: &Arc<Self>, shard: ShardId) -> Result<(), ClusterError> {
        let mut follower = ShardFollower::subscribe(&self.parts.cluster, shard)?;
        let (homes, mut large) = (&NotifiedHomes::all(shard), LargeRooms::default());
        let mut read = self.catch_up(homes, &mut large).await?;
        let (mut saved, mut homes_checked) =
            ((large.crowds.told_up_to(read), Instant::now()), Instant::now());
        let mut held = HeldNotices::default();
        while self.leads(shard) {
            self.counters.note_oldest(shard, NotificationStage::Events, large.crowds.oldest_ms());
            let is_walking = !large.walks.is_empty() || !large.crowds.is_empty();
            let wait = if is_walking { BETWEEN_PAGES } else { AGAIN_AFTER };
            let has_work = is_walking || read > saved.0 || !homes.are_all();
            let Some(gathered) = follower.next_events::<GatheredEvents>(wait, has_work).await else { break };
            read = read.max(gathered.pos);
            match self.parts.cluster.fault_switch() {
                FaultSwitch::NoticedTooEarly => self.save(homes, read).await?,
                FaultSwitch::HeldNoticesLost => held.lose_all(),
                _ => {}
            }
            self.tell(homes, gathered, &mut large, &mut held).await?;
            self.go_on(homes, &mut large).await?;
            if !homes.are_all() && homes_checked.elapsed() >= AGAIN_AFTER {
                self.catch_up_returned(homes, &mut large).await?;
                // What was not stored while a home was skipped is due now.
                (saved.0, homes_checked) = (0, Instant::now());
            }
            let done = large.crowds.told_up_to(read);
            if saved.1.elapsed() < SAVED_EVERY {
                continue;
            }
            let delayed = self.send_notices(homes, held.release_all()).await?;
            held.admit(delayed, &GatheredEvents::default());
            if done > saved.0 {
                self.save(homes, done).await?;
                saved = (done, Instant::now());
            }
        }
        Ok(())
    }

    /// Gives the large rooms their turn.
    async fn go_on(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        large: &mut LargeRooms,
    ) -> Result<(), ClusterError> {
        let begun = Instant::now();
        // Members are spread evenly over the shards, so this shard's queue stands for all.
        while large.crowds.are_too_many()
            || (begun.elapsed() < CROWDS_TURN && large.has_turn(self.is_queue_behind(homes.from)))
        {
            self.tell_crowd(homes, &mut large.crowds).await?;
        }
        // A review must not overtake the notices that it may have to take back.
        let next = large.walks.iter().position(|walk| !large.crowds.has_room(&walk.room));
        if let Some(walk) = next.and_then(|index| large.walks.remove(index))
            && let Some(last) = self.review_members(homes, &walk).await?
        {
            large.walks.push_front(ReviewWalk { after: Some(last), ..walk });
        }
        Ok(())
    }

    /// Notifies some pages of the crowd whose turn it is. It ends early if its only message is deleted.
    async fn tell_crowd(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        crowds: &mut RoomCrowds,
    ) -> Result<(), ClusterError> {
        let Some(crowd) = crowds.pop() else { return Ok(()) };
        let reader = self.parts.cluster.reader_now(homes.from)?;
        let message = reader.event(&crowd.everybody.message.room, crowd.everybody.message.seq).await?;
        let is_there = message.is_some_and(|message| matches!(message.row.body, EventBody::Message { .. }));
        if !is_there && !crowd.stands_for_older {
            return Ok(());
        }
        let (notices, last) =
            crowd.everybody.pages(&reader, Some(crowd.after.clone()), PAGES_AT_ONCE).await?;
        self.send_notices(homes, notices).await?;
        if let Some(after) = last {
            crowds.push(RoomCrowd { after, ..crowd });
        }
        Ok(())
    }

    /// Sends each skipped home that has a majority again what it has missed.
    async fn catch_up_returned(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        large: &mut LargeRooms,
    ) -> Result<(), ClusterError> {
        for (home, slots) in homes.skipped() {
            if !self.parts.cluster.lacks_majority(home).await {
                let returned = NotifiedHomes::only(homes.from, slots);
                self.catch_up(&returned, large).await?;
                if returned.skipped().is_empty() {
                    homes.restore(home);
                }
            }
        }
        Ok(())
    }

    /// Stores nothing while a home is skipped. Nor during a split: a catch-up reads only the rooms that stay, and the new
    /// shard would take over its position.
    async fn save(&self, homes: &NotifiedHomes, pos: u64) -> Result<(), ClusterError> {
        if !homes.are_all() || is_being_split(&self.parts.cluster, homes.from) {
            return Ok(());
        }
        self.parts.cluster.propose(homes.from, Op::Noticed(pos)).await.map(|_| ())
    }

    /// Tells what came after the stored position. Returns the position up to which all is told, but for crowds.
    async fn catch_up(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        large: &mut LargeRooms,
    ) -> Result<u64, ClusterError> {
        let reader = self.parts.cluster.reader(homes.from).await?;
        let newest = reader.log_ends(Vec::new()).await?.pos;
        // Nobody is called for what was said long before there were notifications.
        let (known, age_max) = reader.noticed().await?.map_or((0, JUST_NOW), |known| (known, TOO_OLD));
        let age_max_ms = u64::try_from(age_max.as_millis()).unwrap_or(u64::MAX);
        let oldest_ms = self.parts.cluster.now_ms().saturating_sub(age_max_ms);
        if newest > known {
            let is_new = |event: &Arc<RoomEvent>| event.row.pos > known && event.row.at_ms >= oldest_ms;
            let mut missed = MissedPages::after(&reader, known);
            while let Some(page) = missed.next_page().await? {
                let mut gathered = GatheredEvents::default();
                page.events.iter().filter(|event| is_new(event)).for_each(|event| gathered.keep(event));
                self.tell(homes, gathered, large, &mut HeldNotices::default()).await?;
                if !page.events.iter().all(is_new) {
                    missed.skip_room();
                }
            }
            self.save(homes, large.crowds.told_up_to(newest)).await?;
        }
        Ok(newest)
    }

    /// Tells the homes what was gathered, and waits until they have stored it, except for what is `held`.
    async fn tell(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        gathered: GatheredEvents,
        large: &mut LargeRooms,
        held: &mut HeldNotices,
    ) -> Result<(), ClusterError> {
        let oldest_ms = gathered.oldest_ms.into_iter().chain(large.crowds.oldest_ms()).min();
        if oldest_ms.is_some() {
            self.counters.note_oldest(homes.from, NotificationStage::Events, oldest_ms);
        }
        if !self.corrects() {
            self.send(homes, reads_of(&gathered.reads), |read| &read.user, |reads| Take(reads, Vec::new()))
                .await?;
        }
        let reader = self.parts.cluster.reader_now(homes.from)?;
        let mut found = Vec::new();
        for event in gathered.events() {
            found.push((event, concerned::find(&reader, event).await?));
        }
        // Of many such messages in a moment only the newest calls.
        let newest = newest_of_kinds(found.iter().map(|(_, one)| one.everybody.as_ref().map(kind_of)));
        // It may be marked as unread again by now.
        let unread = |event: &RoomEvent, mut notices: Vec<UserNotice>| {
            let moves = |notice: &UserNotice| gathered.reads.get(&(notice.to.clone(), event.room));
            // Joining answers an invitation, but not one with which the system has added the user.
            if !matches!(event.row.body, EventBody::Invited { .. }) || !event.row.user.is_server() {
                notices
                    .retain(|notice| !moves(notice).is_some_and(|moves| concerned::is_read_by(moves, event)));
            }
            notices
        };
        let (mut notices, mut delayed) = (held.release(&gathered), Vec::new());
        // An edit may be news of an older message, which a home compares with what it has stored.
        if gathered.not_plain().any(|event| matches!(event.row.body, EventBody::Edited { .. })) {
            self.send_notices(homes, std::mem::take(&mut notices)).await?;
        }
        for (at, (event, one)) in found.into_iter().enumerate() {
            notices.extend(unread(one.ended.as_ref().unwrap_or(event), one.notices));
            if let Some((everybody, stands_for_older)) = one.everybody.zip(newest.get(&at).copied()) {
                let (first, last) = everybody.pages(&reader, None, PAGES_WITH_EVENT).await?;
                notices.extend(
                    unread(&everybody.message, first).into_iter().filter_map(|notice| held.pass(notice)),
                );
                if let Some(after) = last {
                    large.crowds.begin(RoomCrowd {
                        everybody,
                        after,
                        pos: event.row.pos,
                        at_ms: event.row.at_ms,
                        stands_for_older,
                    });
                }
            }
            if notices.len() >= PAGES_AT_ONCE * PAGE_ITEMS_MAX {
                delayed.extend(self.send_notices(homes, std::mem::take(&mut notices)).await?);
            }
        }
        delayed.extend(self.send_notices(homes, notices).await?);
        held.admit(delayed, &gathered);
        large.crowds.leave_out(|message| readers_of(&gathered.reads, message));
        // Not while only a home that has returned is told: the others would miss these pages.
        while homes.are_all() && large.crowds.are_too_many() {
            self.tell_crowd(homes, &mut large.crowds).await?;
        }
        if self.corrects() { self.ask_for_reviews(homes, &reader, gathered, large).await } else { Ok(()) }
    }

    /// Has the homes review everybody for whom a cause may have ended.
    async fn ask_for_reviews(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        reader: &ShardReader,
        gathered: GatheredEvents,
        large: &mut LargeRooms,
    ) -> Result<(), ClusterError> {
        // Each room with the user whose causes have ended, if they are those of only one.
        let (mut rooms, mut named) = (BTreeMap::<(RoomId, MemberScope), Option<UserId>>::new(), Vec::new());
        for event in gathered.events() {
            let whole = (event.room, MemberScope::All);
            match concerned::ended_for(reader, event).await? {
                EndedFor::Members => _ = rooms.insert(whole, None),
                EndedFor::UsersAndSubscribers(users) => {
                    rooms.insert((event.room, MemberScope::Subscribers), None);
                    named.extend(users.into_iter().map(|user| (user, event.room)));
                }
                EndedFor::Users(users) => named.extend(users.into_iter().map(|user| (user, event.room))),
            }
            if event.row.body == EventBody::Left && self.is_deleted(&event.row.user).await {
                let is_alone = self.has_pages() && !rooms.contains_key(&whole);
                rooms.insert(whole, is_alone.then(|| event.row.user.clone()));
            }
        }
        let (mut reads, users) = (gathered.reads, gathered.users);
        named.into_iter().for_each(|key| _ = reads.entry(key).or_default());
        let in_rooms = reads.into_iter().map(|((user, room), read)| UserReview {
            user,
            room: Some(room),
            read,
            by: None,
        });
        let anywhere =
            users.into_iter().map(|user| UserReview { user, room: None, read: Vec::new(), by: None });
        let reviews: Vec<_> = in_rooms.chain(anywhere).collect();
        self.send(homes, reviews, |review| &review.user, Review).await?;
        for ((room, scope), by) in rooms {
            if let Some(waiting) = large
                .walks
                .iter_mut()
                .find(|walk| (walk.room, walk.scope) == (room, scope) && walk.after.is_none())
            {
                waiting.by = by.filter(|by| waiting.by.as_ref() == Some(by));
                continue;
            }
            let walk = ReviewWalk { room, scope, after: None, by };
            if self.review_members(homes, &walk).await?.is_some() {
                large.walks.push_back(walk);
            }
        }
        Ok(())
    }

    /// Has one page of a room's members reviewed. Returns the last of them if more follow.
    async fn review_members(
        self: &Arc<Self>,
        homes: &NotifiedHomes,
        walk: &ReviewWalk,
    ) -> Result<Option<UserId>, ClusterError> {
        let (room, after) = (walk.room, walk.after.as_ref());
        let (members, last) =
            concerned::members(&self.parts.cluster.reader_now(homes.from)?, &room, walk.scope, after).await?;
        let review = |(user, _)| UserReview { user, room: Some(room), read: Vec::new(), by: walk.by.clone() };
        self.send(homes, members.into_iter().map(review).collect(), |review| &review.user, Review).await?;
        Ok(last)
    }

    /// Whether an account is deleted. If its shard does not answer soon, it counts as not.
    async fn is_deleted(&self, user: &UserId) -> bool {
        let account = async { self.parts.cluster.reader_of_user(user).await?.user(user).await };
        matches!(timeout(ASKED_WITHIN, account).await, Ok(Ok(Some(row))) if row.is_deleted())
    }
}

/// The same for messages to everybody of which the newest says all. What goes into the inbox is kept apart by author and
/// thread: writing there may leave the others unread.
fn kind_of(to_all: &ToEverybody) -> (RoomId, NotificationReason, Option<(UserId, Option<u64>)>) {
    let ToEverybody { message, subject, reason, .. } = to_all;
    let thread = subject.root().or(concerned::only_thread(message));
    (
        message.room,
        *reason,
        (*reason != NotificationReason::Message).then(|| (message.row.user.clone(), thread)),
    )
}

/// The index of the last one of each kind, and whether there are older ones of that kind.
fn newest_of_kinds<K: Ord>(kinds: impl Iterator<Item = Option<K>>) -> BTreeMap<usize, bool> {
    let mut newest = BTreeMap::<K, (usize, bool)>::new();
    for (at, kind) in kinds.enumerate().filter_map(|(at, kind)| Some((at, kind?))) {
        newest.entry(kind).and_modify(|known| *known = (at, true)).or_insert((at, false));
    }
    newest.into_values().collect()
}

/// The users who have read a message by these moves of their markers.
fn readers_of(reads: &RoomReads, message: &RoomEvent) -> Vec<UserId> {
    let readers = reads
        .iter()
        .filter(|((_, room), moves)| *room == message.room && concerned::is_read_by(moves, message));
    readers.map(|((user, _), _)| user.clone()).collect()
}

/// How far users have read, as homes before format 9 are told it.
fn reads_of(reads: &RoomReads) -> Vec<RoomRead> {
    let read = reads.iter().filter_map(|((user, room), moves)| match moves.last()? {
        MarkerMove::All(seq) | MarkerMove::Room(seq) => {
            Some(RoomRead { user: user.clone(), room: *room, seq: *seq })
        }
        MarkerMove::Thread { .. } | MarkerMove::Unread(_) => None,
    });
    read.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_of_a_kind_stands_for_the_older_ones() {
        let kinds = [Some('a'), None, Some('b'), Some('a')];
        assert_eq!(newest_of_kinds(kinds.into_iter()), BTreeMap::from([(2, false), (3, true)]));
    }
}
