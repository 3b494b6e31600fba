//! Makes the notices and reviews of a batch of rooms. It reads the rows of a room once for all recipients of a message.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use madang_cluster::{ClusterError, ShardReader};
use madang_model::Since;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{EventBody, NotificationReason, RoomLife, RoomRow};
use madang_rules::event::RoomEvent;
use madang_rules::slots::{Slot, SlotRange};

use super::actor::TICK;
use super::backlog::{CrowdTask, EventTime, RemainingMembers, RoomWork};
use super::concerned::{self, EndedFor, MemberScope, NoticeToMember, ToEverybody};
use super::event_class::MergeKey;
use super::machine::RoomsToNotify;
use super::mailbox::BatchOutcome;
use super::parts::FanOutParts;
use super::requests;
use crate::notifications::content::{FactsReader, RoomFacts, messages};
use crate::notifications::wire::{CompleteNotice, InboxRecheck};

/// Pages of a room's members that go with the event. The rest is a crowd.
const PAGES_WITH_EVENT: usize = 2;
/// Pages of a crowd in one batch.
const PAGES_OF_CROWD: usize = 5;
/// How long the shard of an author may take. Then the notice goes without its text, and holds up no other.
const NAMED_WITHIN: Duration = Duration::from_secs(1);

/// What a batch sends for one room.
struct RoomBatch<'a> {
    parts: &'a FanOutParts,
    source: &'a FactsReader<'a>,
    reader: &'a ShardReader,
    work: &'a RoomWork,
    notices: Vec<CompleteNotice>,
    reviews: Vec<InboxRecheck>,
    crowds: Vec<RemainingMembers>,
}

/// Returns when the notifiers have stored the batch. The users in `skipped` are left out.
pub(super) async fn run(
    parts: Arc<FanOutParts>,
    shard: ShardId,
    RoomsToNotify { urgency, rooms }: RoomsToNotify,
    skipped: Vec<SlotRange>,
) -> BatchOutcome {
    loop {
        let source = FactsReader::new(&parts.facts).named_within(NAMED_WITHIN);
        let made = async {
            let reader = source.of(shard).await?;
            try_join_all(rooms.iter().map(|work| RoomBatch::make(&parts, &source, reader, work))).await
        };
        let Ok(made) =
            made.await.inspect_err(|error| tracing::debug!(%shard, %error, "people are notified later"))
        else {
            tokio::time::sleep(TICK).await;
            continue;
        };
        let mut outcome = BatchOutcome::default();
        let mut notices = Vec::new();
        let mut reviews = Vec::new();
        for room in made {
            outcome.rooms.insert(room.work.room, room.crowds);
            notices.extend(room.notices);
            reviews.extend(room.reviews);
        }
        let is_served = |user: &UserId| !skipped.iter().any(|slots| slots.contains(Slot::of_user(user)));
        notices.retain(|(notice, _)| is_served(&notice.to));
        reviews.retain(|review| is_served(&review.user));
        let (mut delayed, skipped) = requests::send(&parts, urgency.class(), notices, reviews).await;
        // A review, or any other event, may have ended the delay.
        let stays = |work: &RoomWork, user: &UserId| {
            work.crowd.is_none()
                && !work.reads.contains_key(user)
                && work.events.iter().all(|(event, _)| MergeKey::of(event) == MergeKey::Plain)
        };
        let works: BTreeMap<_, _> = rooms.iter().map(|work| (work.room, work)).collect();
        delayed.retain(|(user, room)| works.get(&Some(*room)).is_some_and(|work| stays(work, user)));
        return BatchOutcome { delayed, skipped, ..outcome };
    }
}

impl<'a> RoomBatch<'a> {
    async fn make(
        parts: &'a FanOutParts,
        source: &'a FactsReader<'a>,
        reader: &'a ShardReader,
        work: &'a RoomWork,
    ) -> Result<Self, ClusterError> {
        // Reads of local rows never wait.
        tokio::task::coop::consume_budget().await;
        let review = |(user, read): (&UserId, &Vec<_>)| InboxRecheck {
            user: user.clone(),
            room: work.room,
            read: read.clone(),
            by: None,
        };
        let reviews = work.reads.iter().map(review).collect();
        let mut batch =
            Self { parts, source, reader, work, notices: Vec::new(), reviews, crowds: Vec::new() };
        let Some(id) = work.room else { return Ok(batch) };
        if work.events.is_empty() && work.crowd.is_none() {
            return Ok(batch);
        }
        if let Some(room) = reader.room(&id).await?.filter(|room| room.life != RoomLife::Deleted) {
            if let Some(crowd) = &work.crowd {
                Box::pin(batch.go_on(crowd, (&id, &room))).await?;
            }
            batch.notify(&room).await?;
        }
        Box::pin(batch.review(&id)).await?;
        Ok(batch)
    }

    async fn notify(&mut self, room: &RoomRow) -> Result<(), ClusterError> {
        let mut found = Vec::new();
        for (event, only) in &self.work.events {
            found.push((event, *only, concerned::find(self.reader, room, event).await?));
        }
        // Of many messages to everybody only the newest notifies.
        let newest = newest_of_kinds(found.iter().map(|(.., one)| one.everybody.as_ref().map(kind_of)));
        for (index, (event, only, one)) in found.into_iter().enumerate() {
            self.complete((one.ended.as_ref().unwrap_or(event), room), one.notices, only).await?;
            if let Some((everybody, stands_for_older)) = one.everybody.zip(newest.get(&index).copied()) {
                let (mut first, last) = everybody.pages(self.reader, None, PAGES_WITH_EVENT).await?;
                let since = self.work.since.unwrap_or(EventTime::of(event));
                if let Some(since_ms) = self.merged_since_ms(&everybody, since) {
                    first.extend(everybody.to_author(self.reader).await?);
                    mark_as_merged(&mut first, since_ms);
                }
                first.retain(|(notice, _)| !self.work.delayed.contains(&notice.to));
                self.complete((&everybody.message, room), first, only).await?;
                let stands_for_older = stands_for_older || is_merged(&everybody, since);
                self.leave(CrowdTask::Notify { everybody, only, stands_for_older }, last, since);
            }
        }
        Ok(())
    }

    /// The time of the oldest event that a plain message may stand for; `None`: it stands only for itself.
    fn merged_since_ms(&self, everybody: &ToEverybody, since: EventTime) -> Option<u64> {
        let is_known = self.parts.cluster.supports(Since::MergedNotices);
        (is_known && is_merged(everybody, since)).then_some(since.at_ms)
    }

    /// Adds the notices of an event, each with its text if the event is a message that is still as it was sent.
    async fn complete(
        &mut self,
        (event, room): (&Arc<RoomEvent>, &RoomRow),
        mut notices: Vec<NoticeToMember>,
        only: Option<SlotRange>,
    ) -> Result<(), ClusterError> {
        // Joining accepts an invitation, but not one with which the system has added the user.
        let is_readable = !matches!(event.row.body, EventBody::Invited { .. }) || !event.row.user.is_server();
        notices.retain(|(notice, _)| {
            // It may be marked as unread again by now.
            let moves = self.work.reads.get(&notice.to);
            let is_read = is_readable && moves.is_some_and(|moves| messages::is_read_by(moves, event));
            !is_read && only.is_none_or(|slots| slots.contains(Slot::of_user(&notice.to)))
        });
        let is_message = matches!(event.row.body, EventBody::Message { .. });
        let message = if notices.is_empty() || !is_message {
            None
        } else if room.last_seq == event.seq {
            Some(Arc::clone(event))
        } else {
            self.reader.event(&event.room, event.seq).await?
        };
        let facts = RoomFacts::new(self.source, self.reader, (&event.room, room));
        let is_hot = self.parts.heats.is_hot(&event.room);
        for (mut notice, member) in notices {
            notice.is_hot = is_hot;
            let text = match &message {
                Some(message) => facts.of_notice(&notice, message, &member).await,
                None => None,
            };
            self.notices.push((notice, text));
        }
        Ok(())
    }

    /// Has everybody reviewed for whom an event may have ended a cause.
    async fn review(&mut self, id: &RoomId) -> Result<(), ClusterError> {
        // For each scope the user whose causes have ended, if they are those of only one.
        let mut scopes = BTreeMap::<MemberScope, (Option<UserId>, EventTime)>::new();
        for (event, _) in &self.work.events {
            let mut widen = |scope, by: Option<UserId>| {
                scopes
                    .entry(scope)
                    .and_modify(|(known, _)| *known = None)
                    .or_insert((by, EventTime::of(event)));
            };
            let EndedFor { users, scope } = concerned::ended_for(self.reader, event).await?;
            self.reviews.extend(users.into_iter().map(|user| InboxRecheck {
                user,
                room: Some(*id),
                read: Vec::new(),
                by: None,
            }));
            scope.into_iter().for_each(|scope| widen(scope, None));
            if event.row.body == EventBody::Left
                && self.source.is_shut_out(&event.row.user, &BTreeSet::new()).await
            {
                widen(MemberScope::All, Some(event.row.user.clone()));
            }
        }
        for (scope, (by, oldest)) in scopes {
            let last = self.review_members((id, scope, &by), None, PAGES_WITH_EVENT).await?;
            self.leave(CrowdTask::Review(scope, by), last, oldest);
        }
        Ok(())
    }

    /// Returns the last of the members if more follow.
    async fn review_members(
        &mut self,
        (room, scope, by): (&RoomId, MemberScope, &Option<UserId>),
        after: Option<UserId>,
        pages: usize,
    ) -> Result<Option<UserId>, ClusterError> {
        let (members, last) = concerned::members(self.reader, room, scope, after, pages).await?;
        let review = |(user, _)| InboxRecheck { user, room: Some(*room), read: Vec::new(), by: by.clone() };
        self.reviews.extend(members.into_iter().map(review));
        Ok(last)
    }

    /// Does the next pages of a crowd. It ends early if its only message is deleted.
    async fn go_on(
        &mut self,
        crowd: &RemainingMembers,
        (id, room): (&RoomId, &RoomRow),
    ) -> Result<(), ClusterError> {
        let after = Some(crowd.after.clone());
        let last = match &crowd.task {
            CrowdTask::Review(scope, by) => {
                self.review_members((id, *scope, by), after, PAGES_OF_CROWD).await?
            }
            CrowdTask::Notify { everybody, only, stands_for_older } => {
                let now = self.reader.event(id, everybody.message.seq).await?;
                if !stands_for_older
                    && !now.is_some_and(|now| matches!(now.row.body, EventBody::Message { .. }))
                {
                    return Ok(());
                }
                let (mut notices, last) = everybody.pages(self.reader, after, PAGES_OF_CROWD).await?;
                if let Some(since_ms) = self.merged_since_ms(everybody, crowd.oldest) {
                    if !crowd.has_begun {
                        notices.extend(everybody.to_author(self.reader).await?);
                    }
                    mark_as_merged(&mut notices, since_ms);
                }
                self.complete((&everybody.message, room), notices, *only).await?;
                last
            }
        };
        let rest = last.map(|after| RemainingMembers {
            task: crowd.task.clone(),
            after,
            oldest: crowd.oldest,
            has_begun: true,
        });
        self.crowds.extend(rest);
        Ok(())
    }

    /// Leaves the members behind `last` to later batches.
    fn leave(&mut self, task: CrowdTask, last: Option<UserId>, oldest: EventTime) {
        self.crowds.extend(last.map(|after| RemainingMembers { task, after, oldest, has_begun: false }));
    }
}

/// Whether it is a plain message that may stand for others, since older events have waited with it.
fn is_merged(everybody: &ToEverybody, since: EventTime) -> bool {
    everybody.reason == NotificationReason::Message && since.pos < everybody.message.row.pos
}

fn mark_as_merged(notices: &mut [NoticeToMember], since_ms: u64) {
    for (notice, _) in notices {
        notice.since_ms = since_ms;
    }
}

/// The same for messages to everybody of which the newest says all. What goes into the inbox is kept apart by author and
/// thread: writing there may leave the others unread.
fn kind_of(to_all: &ToEverybody) -> (NotificationReason, Option<(UserId, Option<u64>)>) {
    let ToEverybody { message, subject, reason, .. } = to_all;
    let thread = subject.root().or(messages::only_thread(message));
    (*reason, (*reason != NotificationReason::Message).then(|| (message.row.user.clone(), thread)))
}

/// The index of the last one of each kind, and whether there are older ones of that kind.
fn newest_of_kinds<K: Ord>(kinds: impl Iterator<Item = Option<K>>) -> BTreeMap<usize, bool> {
    let mut newest = BTreeMap::<K, (usize, bool)>::new();
    for (index, kind) in kinds.enumerate().filter_map(|(index, kind)| Some((index, kind?))) {
        newest.entry(kind).and_modify(|known| *known = (index, true)).or_insert((index, false));
    }
    newest.into_values().collect()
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
