//! Contacts, blocks, and privacy settings.

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, TryStreamExt, stream};
use madang_actors::views::ProfileView;
use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{FileId, UserId};
use madang_model::row::{
    Blocked, ContactRow, ContactSettingsRow, Findable, MemberState, ReadPrivacy, Relation,
};
use madang_protocol::rooms::InRoom;
use madang_rules::command::{AccountOp, ContactOp, Op, Refusal, Reply};
use tokio::task::coop;

use crate::service::caller::Caller;
use crate::service::readers::{Completeness, ShardReaders};
use crate::service::{Service, ServiceError, page_cursor};
use crate::splits;

/// Rows of one list that are read at the same time.
const READS_AT_ONCE: usize = 32;
/// Rows that are read at once to find those that still hold.
const ROWS_AT_ONCE: usize = 512;

/// The future of a list's rows.
type RowsFuture<'a, R> = BoxFuture<'a, Result<Vec<(UserId, R)>, ClusterError>>;

/// An entry in a list of contacts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContactView {
    /// The other user.
    pub user: UserId,
    /// The other user's display name.
    pub display_name: String,
    /// The id of the other user's picture.
    pub picture: Option<FileId>,
    /// The relation between the two.
    pub relation: Relation,
    /// Since when, milliseconds since the epoch.
    pub at_ms: u64,
}

/// A user whom the caller blocks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BlockView {
    /// The blocked user.
    pub user: UserId,
    /// Since when, milliseconds since the epoch.
    pub at_ms: u64,
}

/// A page of a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeopleList<T> {
    /// The items.
    pub items: Vec<T>,
    /// The cursor of the next page, if there is one.
    pub next: Option<String>,
    /// Whether it may be outdated or incomplete.
    pub completeness: Completeness,
}

impl ShardReaders {
    /// A page of what these readers have read.
    pub(in crate::service) fn page<T>(&self, items: Vec<T>, next: Option<String>) -> PeopleList<T> {
        PeopleList { items, next, completeness: self.completeness() }
    }
}

/// A user's privacy settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PrivacyView {
    /// Who sees how far the user has read.
    pub reading: ReadPrivacy,
    /// Whether searches find the user.
    pub findable: Findable,
}

/// A change of the relation between two users.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ContactStep {
    /// Send a contact request, or accept the other user's.
    Request,
    /// Accept the other user's request.
    Accept,
    /// Decline the other user's request.
    Decline,
    /// Remove the contact or request.
    Remove,
}

impl Service {
    /// The caller's contacts and contact requests, by user id.
    pub async fn contacts(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<PeopleList<ContactView>, ServiceError> {
        let after = page_cursor::parse::<UserId>(next)?;
        let readers = self.readers();
        let reader = readers.of_user(&caller.user).await?;
        let read = |after: Option<UserId>, limit| {
            async move { reader.contacts(&caller.user, after.as_ref(), limit).await }.boxed()
        };
        let (rows, next) = live(limit, after, read, |row| row.relation() != Relation::None).await?;
        let views = rows.into_iter().map(|(user, row)| {
            let readers = &readers;
            async move {
                coop::consume_budget().await;
                let ProfileView { display_name, picture, .. } = readers.profile_or_id(&user).await?;
                let (relation, at_ms) = (row.relation(), row.at_ms);
                Ok::<_, ServiceError>(ContactView { user, display_name, picture, relation, at_ms })
            }
        });
        let items = stream::iter(views).buffered(READS_AT_ONCE).try_collect().await?;
        Ok(readers.page(items, next))
    }

    /// Changes the relation between the caller and `other`. Returns the new relation.
    pub async fn contact(
        &self,
        caller: &Caller,
        other: UserId,
        step: ContactStep,
    ) -> Result<ContactView, ServiceError> {
        let op = match step {
            ContactStep::Request => {
                let readers = self.readers();
                self.check_not_blocked(&readers, caller, &other).await?;
                // A bot would never answer.
                if readers.profile(&other).await?.bot_owner.is_some() {
                    return Err(Refusal::Private.into());
                }
                ContactOp::Request(other.clone())
            }
            ContactStep::Accept => ContactOp::Accept(other.clone()),
            ContactStep::Decline => ContactOp::Decline(other.clone()),
            ContactStep::Remove => ContactOp::Remove(other.clone()),
        };
        self.change_people(caller, op).await?;
        let readers = self.readers();
        let ProfileView { display_name, picture, .. } = readers.profile(&other).await?;
        let row = readers.of_user(&caller.user).await?.contact(&caller.user, &other).await?;
        let row: ContactRow = row.unwrap_or_default();
        match step {
            ContactStep::Request if row.relation() == Relation::RequestSent => {
                self.call_for_contact(caller, &other).await;
            }
            _ => self.forget_contact_request(caller, &other).await,
        }
        let (relation, at_ms) = (row.relation(), row.at_ms);
        Ok(ContactView { user: other, display_name, picture, relation, at_ms })
    }

    /// The users whom the caller blocks, by user id.
    pub async fn blocks(
        &self,
        caller: &Caller,
        limit: usize,
        next: Option<&str>,
    ) -> Result<PeopleList<BlockView>, ServiceError> {
        let after = page_cursor::parse::<UserId>(next)?;
        let readers = self.readers();
        let reader = readers.of_user(&caller.user).await?;
        let read = |after: Option<UserId>, limit| {
            async move { reader.blocks(&caller.user, after.as_ref(), limit).await }.boxed()
        };
        let (rows, next) = live(limit, after, read, |row| row.blocked == Blocked::Yes).await?;
        let items = rows.into_iter().map(|(user, row)| BlockView { user, at_ms: row.at_ms }).collect();
        Ok(readers.page(items, next))
    }

    /// Blocks `other` and their bots: no direct messages, no presence, no invitations. Their pending invitations are
    /// declined.
    pub async fn block(&self, caller: &Caller, other: UserId) -> Result<(), ServiceError> {
        self.readers().profile(&other).await?;
        self.change_people(caller, ContactOp::Block(other.clone())).await?;
        // Their direct rooms and the pushes of presence go by blocks of their own.
        let mut blocked = self.bots_of(&other).await?;
        for bot in &blocked {
            self.change_people(caller, ContactOp::Block(bot.clone())).await?;
        }
        blocked.push(other);
        let rooms = self.readers().of_user(&caller.user).await?.user_rooms(&caller.user).await?;
        for (room, row) in rooms {
            if row.state == Some(MemberState::Invited) && row.by.is_some_and(|by| blocked.contains(&by)) {
                match self.decline(caller, InRoom { room }).await {
                    // Another device has answered it meanwhile.
                    Ok(()) | Err(ServiceError::Refused(_) | ServiceError::NoRoom(_)) => {}
                    Err(error) => return Err(error),
                }
            }
        }
        Ok(())
    }

    /// Removes a block, and those of the user's bots that came with it.
    pub async fn unblock(&self, caller: &Caller, other: UserId) -> Result<(), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_user(&caller.user).await?;
        if let Some(block) =
            reader.block(&caller.user, &other).await?.filter(|row| row.blocked == Blocked::Yes)
        {
            for bot in self.bots_of(&other).await? {
                if reader.block(&caller.user, &bot).await?.is_some_and(|row| row.at_ms >= block.at_ms) {
                    self.change_people(caller, ContactOp::Unblock(bot)).await?;
                }
            }
        }
        self.change_people(caller, ContactOp::Unblock(other)).await
    }

    /// The caller's privacy settings.
    pub async fn privacy(&self, caller: &Caller) -> Result<PrivacyView, ServiceError> {
        let row = self.readers().of_user(&caller.user).await?.people(&caller.user).await?;
        let ContactSettingsRow { reading, findable, .. } = row.unwrap_or_default();
        Ok(PrivacyView { reading, findable })
    }

    /// Changes the caller's privacy settings; `None` leaves a setting as it is.
    pub async fn set_privacy(
        &self,
        caller: &Caller,
        reading: Option<ReadPrivacy>,
        findable: Option<Findable>,
    ) -> Result<PrivacyView, ServiceError> {
        self.change_people(caller, ContactOp::Show { reading, findable }).await?;
        self.privacy(caller).await
    }
}

impl Service {
    /// Refuses if there is no such user, or if the user blocks `by`. A request that is in progress when a
    /// block is made is declined in the shard of the user who blocks.
    pub(crate) async fn check_not_blocked(
        &self,
        readers: &ShardReaders,
        by: &Caller,
        user: &UserId,
    ) -> Result<(), ServiceError> {
        let reader = readers.of_user(user).await?;
        if reader.user(user).await?.is_none_or(|row| row.is_deleted()) {
            return Err(ServiceError::NoUser(user.clone()));
        }
        if blocks_any(reader, user, &self.blockable(by).await?).await? {
            Err(Refusal::Private.into())
        } else {
            Ok(())
        }
    }

    /// Those whose block holds for the caller: the caller, and the owner of a bot.
    pub(super) async fn blockable(&self, caller: &Caller) -> Result<Vec<UserId>, ServiceError> {
        Ok(self.owner_of_caller(caller).await?.into_iter().chain([caller.user.clone()]).collect())
    }

    /// Submits a command to the caller's account, and waits until the shards of all users concerned have
    /// applied its effects.
    async fn change_people(&self, caller: &Caller, op: ContactOp) -> Result<(), ServiceError> {
        let shard = self.0.cluster.slots().of_user(&caller.user);
        let op = Op::User { user: caller.user.clone(), op: AccountOp::Contact(op) };
        if let Reply::Done { outbox } = self.0.cluster.propose(shard, op).await?? {
            splits::settle(&self.0.cluster, shard, self.0.cluster.slots().of_user(&caller.user), &outbox)
                .await;
        }
        Ok(())
    }
}

/// Whether `user` blocks one of the others.
pub(super) async fn blocks_any(
    reader: &ShardReader,
    user: &UserId,
    others: &[UserId],
) -> Result<bool, ServiceError> {
    for other in others {
        if reader.block(user, other).await?.is_some_and(|row| row.blocked == Blocked::Yes) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The next rows that still hold, and the cursor of the page after them.
async fn live<'a, R>(
    limit: usize,
    mut after: Option<UserId>,
    read: impl Fn(Option<UserId>, usize) -> RowsFuture<'a, R>,
    lives: impl Fn(&R) -> bool,
) -> Result<(Vec<(UserId, R)>, Option<String>), ServiceError> {
    let mut found: Vec<(UserId, R)> = Vec::new();
    loop {
        let rows = read(after, ROWS_AT_ONCE).await?;
        let last = rows.len() < ROWS_AT_ONCE;
        after = rows.last().map(|(user, _)| user.clone());
        found.extend(rows.into_iter().filter(|(_, row)| lives(row)));
        if last || found.len() > limit {
            let next = page_cursor::cut(&mut found, limit, |(user, _)| user.clone());
            return Ok((found, next));
        }
    }
}
