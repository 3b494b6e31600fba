//! The facts about an entry or a notification: whether its cause still holds, and what its text says.
//!
//! [`FactsReader::facts`] is the one function that gives them, on whichever node it runs. A node that lacks the rows of the
//! room runs it as a [lookup](crate::lookups), with the queries of many callers.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::{Cluster, ClusterError, Freshness, ShardReader};
use madang_model::id::{ShardId, UserId};
use madang_model::row::{
    ContactRow, InboxEntry, MemberState, NotificationSubject as Subject, Relation, RoomClass, RoomLife,
    ShownInNotification, Switch, UserRow,
};
use madang_rules::slots::SlotMap;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use super::causes::RoomFacts;
use super::messages::is_open_invitation;
use crate::lookups::{lookup, remote_leader};
use crate::notifications::coalescer::NodeCoalescers;
use crate::notifications::wire::{FactsDetail, FactsQuery, InboxCause, NotificationAbout, SharedAccount};
use crate::readers::ShardReaders;
use crate::unread_counts::SharedLogEnds;

type ReadOnce<T> = OnceCell<Result<T, String>>;

/// The result of [`FactsReader::facts`]; `None`: it has failed.
type FoundFacts = Option<Option<InboxCause>>;
/// [`FoundFacts`] between nodes. MessagePack has one value for `None` and `Some(None)`.
type SentFacts = Result<Option<InboxCause>, ()>;

lookup!(FACTS version 1 (readers, (): (), (_, queries): (ShardId, Vec<FactsQuery>)) -> Vec<SentFacts> {
    let source = FactsSource::new(readers.cluster().clone());
    let reader = FactsReader::new(&source);
    Ok(join_all(queries.iter().map(async |query| reader.facts(query).await.map_err(drop))).await)
});

lookup!(AUTHORS version 1 (readers, (): (), user: UserId) -> SharedAccount {
    Ok(readers.of_user(user).await?.user(user).await?.map(Arc::new))
});

/// What all readers of facts on a node share.
pub(crate) struct FactsSource {
    cluster: Cluster,
    /// The queries that wait for a lookup at another node.
    queries: NodeCoalescers<FactsQuery, FoundFacts>,
    /// For the number of unread messages that a notification shows.
    log_ends: SharedLogEnds,
}

impl FactsSource {
    pub(crate) fn new(cluster: Cluster) -> Self {
        Self { cluster, queries: NodeCoalescers::default(), log_ends: SharedLogEnds::default() }
    }

    /// The facts of each query, in order. The leader of `shard` leads all their rooms. They are one key, so that it reads each
    /// author once.
    async fn look_up(&self, shard: ShardId, page: Vec<FactsQuery>) -> Option<Vec<FoundFacts>> {
        let readers = ShardReaders::new(&self.cluster);
        let found = readers.look_up_available(&FACTS, &(), [(shard, page)]).await.ok()?.pop()?;
        Some(found.into_iter().map(Result::ok).collect())
    }
}

/// Reads facts for many users, and each shard's barrier and each author only once. It shows all that was acknowledged before
/// it was made.
pub(crate) struct FactsReader<'a> {
    shared: &'a FactsSource,
    /// When it was made, milliseconds since the epoch.
    pub(crate) made_ms: u64,
    /// The map when it was made. Reads of one room or user follow it into a new shard.
    slots: SlotMap,
    readers: Box<[ReadOnce<ShardReader>]>,
    accounts: Mutex<HashMap<UserId, Arc<ReadOnce<SharedAccount>>>>,
    named_within: Option<Duration>,
}

impl<'a> FactsReader<'a> {
    pub(crate) fn new(shared: &'a FactsSource) -> Self {
        let slots = shared.cluster.slots();
        let made_ms = shared.cluster.now_ms();
        let readers = slots.all().map(|_| OnceCell::new()).collect();
        Self { shared, made_ms, slots, readers, accounts: Mutex::default(), named_within: None }
    }

    /// Gives the read of each account a timeout.
    pub(crate) fn named_within(self, timeout: Duration) -> Self {
        Self { named_within: Some(timeout), ..self }
    }

    /// What an entry has become; `None`: nothing is left of it. Errors: a shard does not respond.
    pub(crate) async fn facts(&self, query: &FactsQuery) -> Result<Option<InboxCause>, ClusterError> {
        let FactsQuery { user, entry, .. } = query;
        let Some(id) = entry.subject.room() else {
            let cause = match &entry.subject {
                Subject::ContactRequest(other) => match self.relation(user, other).await? {
                    relation @ (Relation::RequestReceived | Relation::Contact) => {
                        self.request(query, relation == Relation::RequestReceived).await
                    }
                    Relation::None | Relation::RequestSent => None,
                },
                _ => Some(InboxCause::bare(entry.clone())),
            };
            let Some(mut cause) = cause else { return Ok(None) };
            if matches!(query.detail, FactsDetail::Text(_)) {
                cause.about = Some(NotificationAbout {
                    sender: self.name(&entry.by).await?,
                    ..NotificationAbout::default()
                });
            }
            return Ok(Some(cause));
        };
        let reader = self.of(self.slots.of_room(id)).await?;
        let room = reader.room(id).await?.filter(|room| room.life != RoomLife::Deleted);
        let Some((room, member)) = room.zip(reader.member(id, user).await?) else { return Ok(None) };
        let in_room = RoomFacts::new(self, reader, (id, &room));
        let cause = match entry.subject {
            Subject::Invitation(_) => {
                self.request(query, is_open_invitation(&member, &entry.by, entry.seq)).await
            }
            _ if member.state == MemberState::Joined => in_room.judge(query, &member).await?,
            _ => None,
        };
        let Some(mut cause) = cause else { return Ok(None) };
        if let FactsDetail::Text(show) = query.detail
            && cause.is_unread()
        {
            // Without the words, the text joins the sender with the reason.
            let with_reason =
                if show == ShownInNotification::All { None } else { cause.reason_message.as_deref() };
            let message = cause.message.as_deref();
            let member = (user, &member, &*query.blocked);
            cause.about =
                Some(in_room.about((&entry.subject, &cause.entry.by), (message, with_reason), member).await?);
        }
        if query.detail != FactsDetail::Messages {
            cause.message = None;
            cause.reason_message = None;
        }
        Ok(Some(InboxCause { class: RoomClass::of(&room), ..cause }))
    }

    /// The facts from the leader of the entry's room. `None`: they are to be read from here.
    pub(super) async fn facts_elsewhere(&self, query: &FactsQuery) -> FoundFacts {
        let shared = self.shared;
        let shard = shared.cluster.slots().of_room(query.entry.subject.room()?);
        let node = remote_leader(&shared.cluster, shard)?;
        shared.queries.submit(node, query, |page| shared.look_up(shard, page)).await
    }

    pub(super) fn log_ends(&self) -> &SharedLogEnds {
        &self.shared.log_ends
    }

    /// An invitation or a contact request, which is read once it is not open any more.
    async fn request(&self, query: &FactsQuery, is_open: bool) -> Option<InboxCause> {
        let entry = InboxEntry {
            unread: if is_open { query.entry.unread } else { Switch::Off },
            ..query.entry.clone()
        };
        (!self.is_shut_out_for(query, &entry.by).await).then(|| InboxCause::bare(entry))
    }

    /// Each side from its own shard: the copy in the other one may not have arrived.
    async fn relation(&self, user: &UserId, other: &UserId) -> Result<Relation, ClusterError> {
        let mine = self.of_user(user).await?.contact(user, other).await?.unwrap_or_default();
        let theirs = self.of_user(other).await?.contact(other, user).await?.unwrap_or_default().mine;
        Ok(ContactRow { theirs, ..mine }.relation())
    }

    /// Whether somebody's account is deleted, or blocked, or a bot of somebody who is. If its shard does not respond, only the
    /// block counts: that must not hold up what others have said.
    pub(crate) async fn is_shut_out(&self, by: &UserId, blocked: &BTreeSet<UserId>) -> bool {
        blocked.contains(by)
            || self.account(by).await.unwrap_or_default().is_some_and(|row| is_out(&row, blocked))
    }

    /// Like [`Self::is_shut_out`], with the account that the query brings along. That may be too old for other queries.
    pub(super) async fn is_shut_out_for(&self, query: &FactsQuery, by: &UserId) -> bool {
        match &query.author {
            Some(author) if *by == query.entry.by => {
                query.blocked.contains(by) || is_out(author, &query.blocked)
            }
            _ => self.is_shut_out(by, &query.blocked).await,
        }
    }

    /// The display name, or the id of somebody without an account.
    pub(crate) async fn name(&self, user: &UserId) -> Result<String, ClusterError> {
        Ok(self.account(user).await?.map_or_else(|| user.to_string(), |row| row.display_name.clone()))
    }

    /// Reads the authors of these entries with one request to each node, unless their rooms and accounts are all here. What
    /// fails is read again when it is needed.
    pub(crate) async fn read_authors(&self, entries: Vec<&InboxEntry>) {
        // The author of a single entry is read as quickly at its room.
        if entries.len() < 2 {
            return;
        }
        let cluster = &self.shared.cluster;
        let slots = self.slots;
        let is_here = |entry: &&InboxEntry| {
            let shards = entry.subject.room().map(|room| slots.of_room(room));
            shards.into_iter().chain([slots.of_user(&entry.by)]).all(|shard| cluster.votes(shard))
        };
        let authors: BTreeSet<UserId> =
            entries.into_iter().filter(|entry| !is_here(entry)).map(|entry| entry.by.clone()).collect();
        if !authors.is_empty() {
            let readers = ShardReaders::new(cluster);
            for (user, account) in readers.look_up_all(&AUTHORS, &(), authors).await.unwrap_or_default() {
                if let Some(account) = account {
                    // One that was read meanwhile stays.
                    drop(self.accounts.lock().entry(user).or_default().set(Ok(account)));
                }
            }
        }
    }

    pub(super) fn known_account(&self, user: &UserId) -> SharedAccount {
        self.accounts.lock().get(user)?.get()?.clone().ok()?
    }

    /// An outdated row will do.
    pub(crate) async fn account(&self, user: &UserId) -> Result<Option<Arc<UserRow>>, ClusterError> {
        let cell = Arc::clone(self.accounts.lock().entry(user.clone()).or_default());
        let read = async { self.of_any_age(self.slots.of_user(user)).await?.user(user).await };
        let in_time = async || match self.named_within {
            Some(limit) => tokio::time::timeout(limit, read)
                .await
                .map_err(|late| late.to_string())?
                .map_err(|error| error.to_string()),
            None => read.await.map_err(|error| error.to_string()),
        };
        let found = cell.get_or_init(|| Box::pin(async { Ok(in_time().await?.map(Arc::new)) })).await;
        found.clone().map_err(|why| ClusterError::Unavailable { why })
    }

    pub(crate) async fn of_user(&self, user: &UserId) -> Result<&ShardReader, ClusterError> {
        self.of(self.slots.of_user(user)).await
    }

    /// Errors: also if the rows may be outdated, since these vouch for no right.
    pub(crate) async fn of(&self, shard: ShardId) -> Result<&ShardReader, ClusterError> {
        let reader =
            Some(self.of_any_age(shard).await?).filter(|reader| reader.freshness() == Freshness::Current);
        reader.ok_or_else(|| ClusterError::Unavailable {
            why: format!("the leader of shard {shard} cannot be asked"),
        })
    }

    async fn of_any_age(&self, shard: ShardId) -> Result<&ShardReader, ClusterError> {
        let cell = self.readers.get(usize::from(shard.0)).ok_or_else(ClusterError::just_split)?;
        let reader = || async { self.shared.cluster.reader(shard).await.map_err(|error| error.to_string()) };
        cell.get_or_init(reader).await.as_ref().map_err(|why| ClusterError::Unavailable { why: why.clone() })
    }
}

fn is_out(account: &UserRow, blocked: &BTreeSet<UserId>) -> bool {
    account.is_deleted() || account.bot_owner().is_some_and(|owner| blocked.contains(owner))
}
