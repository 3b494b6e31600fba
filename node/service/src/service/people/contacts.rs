//! Contacts, blocks, and privacy settings.

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use madang_actors::session::views::ProfileView;
use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::UserId;
use madang_model::row::{
    Blocked, ContactRow, ContactSettingsRow, Findable, MemberState, ReadPrivacy, Relation,
};
use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::people::{
    BlockInfo, Blocks, Contact, Contacts, OfUser, PeoplePage, Privacy, SetPrivacy,
};
use madang_protocol::rooms::InRoom;
use madang_protocol::rows::picture_path;
use madang_rules::command::{AccountOp, ContactOp, Op, Refusal, Reply};

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor};
use crate::splits;

/// Rows that are read at once to find those that still hold.
const ROWS_AT_ONCE: usize = 512;

/// The future of a list's rows.
type RowsFuture<'a, R> = BoxFuture<'a, Result<Vec<(UserId, R)>, ClusterError>>;

impl Service {
    /// The caller's contacts and contact requests, by user id.
    pub async fn contacts(&self, caller: &Caller, request: PeoplePage) -> Result<Contacts, ServiceError> {
        let limit = Operation::Contacts.page_items(request.limit);
        let after = page_cursor::parse::<UserId>(request.next.as_deref())?;
        let readers = self.readers();
        let reader = readers.of_user(&caller.user).await?;
        let read = |after: Option<UserId>, limit| {
            async move { reader.contacts(&caller.user, after.as_ref(), limit).await }.boxed()
        };
        let (rows, next) = live(limit, after, read, |row| row.relation() != Relation::None).await?;
        let (users, rows): (Vec<_>, Vec<_>) = rows.into_iter().unzip();
        let profiles = readers.profiles_or_ids(users).await?;
        let contacts = profiles.into_iter().zip(&rows).map(|(profile, row)| contact(profile, row)).collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(Contacts { contacts, next, stale, partial })
    }

    /// Sends a contact request, or accepts the other user's.
    pub async fn request_contact(
        &self,
        caller: &Caller,
        OfUser { user }: OfUser,
    ) -> Result<Contact, ServiceError> {
        let readers = self.readers();
        self.check_not_blocked(&readers, caller, &user).await?;
        // A bot would never respond.
        if readers.profile(&user).await?.bot_owner.is_some() {
            return Err(Refusal::Private.into());
        }
        self.change_contact(caller, &user, ContactOp::Request(user.clone())).await
    }

    pub async fn accept_contact(
        &self,
        caller: &Caller,
        OfUser { user }: OfUser,
    ) -> Result<Contact, ServiceError> {
        self.change_contact(caller, &user, ContactOp::Accept(user.clone())).await
    }

    pub async fn decline_contact(
        &self,
        caller: &Caller,
        OfUser { user }: OfUser,
    ) -> Result<Contact, ServiceError> {
        self.change_contact(caller, &user, ContactOp::Decline(user.clone())).await
    }

    /// Removes a contact, or withdraws a contact request.
    pub async fn remove_contact(
        &self,
        caller: &Caller,
        OfUser { user }: OfUser,
    ) -> Result<Contact, ServiceError> {
        self.change_contact(caller, &user, ContactOp::Remove(user.clone())).await
    }

    /// Changes the relation between the caller and `other`. Returns the new relation.
    async fn change_contact(
        &self,
        caller: &Caller,
        other: &UserId,
        op: ContactOp,
    ) -> Result<Contact, ServiceError> {
        let is_request = matches!(op, ContactOp::Request(_));
        self.change_people(caller, op).await?;
        let readers = self.readers();
        let profile = readers.profile(other).await?;
        let row =
            readers.of_user(&caller.user).await?.contact(&caller.user, other).await?.unwrap_or_default();
        if is_request && row.relation() == Relation::RequestSent {
            self.call_for_contact(caller, other).await;
        } else {
            self.forget_contact_request(caller, other).await;
        }
        Ok(contact(profile, &row))
    }

    /// The users whom the caller blocks, by user id.
    pub async fn blocks(&self, caller: &Caller, request: PeoplePage) -> Result<Blocks, ServiceError> {
        let limit = Operation::Blocks.page_items(request.limit);
        let after = page_cursor::parse::<UserId>(request.next.as_deref())?;
        let readers = self.readers();
        let reader = readers.of_user(&caller.user).await?;
        let read = |after: Option<UserId>, limit| {
            async move { reader.blocks(&caller.user, after.as_ref(), limit).await }.boxed()
        };
        let (rows, next) = live(limit, after, read, |row| row.blocked == Blocked::Yes).await?;
        let blocks = rows.into_iter().map(|(user, row)| BlockInfo { user, at_ms: row.at_ms }).collect();
        Ok(Blocks { blocks, next })
    }

    /// Blocks `other` and their bots: no direct messages, no presence, no invitations. Their pending invitations are
    /// declined.
    pub async fn block(&self, caller: &Caller, OfUser { user: other }: OfUser) -> Result<(), ServiceError> {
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
    pub async fn unblock(&self, caller: &Caller, OfUser { user: other }: OfUser) -> Result<(), ServiceError> {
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
    pub async fn privacy(&self, caller: &Caller, _: Empty) -> Result<Privacy, ServiceError> {
        let row = self.readers().of_user(&caller.user).await?.people(&caller.user).await?;
        let ContactSettingsRow { reading, findable, .. } = row.unwrap_or_default();
        Ok(Privacy { private_reading: reading == ReadPrivacy::Private, findable: findable == Findable::Yes })
    }

    /// Changes the caller's privacy settings; `None` leaves a setting as it is.
    pub async fn set_privacy(&self, caller: &Caller, request: SetPrivacy) -> Result<Privacy, ServiceError> {
        let reading =
            request.private_reading.map(|yes| if yes { ReadPrivacy::Private } else { ReadPrivacy::Shown });
        let findable = request.findable.map(|yes| if yes { Findable::Yes } else { Findable::No });
        self.change_people(caller, ContactOp::Show { reading, findable }).await?;
        self.privacy(caller, Empty {}).await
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
    pub(in crate::service) async fn blockable(&self, caller: &Caller) -> Result<Vec<UserId>, ServiceError> {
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

fn contact(
    ProfileView { user, display_name, deleted, picture, .. }: ProfileView,
    row: &ContactRow,
) -> Contact {
    Contact {
        picture: picture_path(&user, picture),
        user,
        display_name,
        deleted,
        state: row.relation().into(),
        at_ms: row.at_ms,
    }
}

/// Whether `user` blocks one of the others.
pub(in crate::service) async fn blocks_any(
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
    // Most rows are live, so the first read is mostly enough.
    let mut wanted = limit + 1;
    loop {
        let rows = read(after, wanted).await?;
        let last = rows.len() < wanted;
        wanted = ROWS_AT_ONCE;
        after = rows.last().map(|(user, _)| user.clone());
        found.extend(rows.into_iter().filter(|(_, row)| lives(row)));
        if last || found.len() > limit {
            let next = page_cursor::cut(&mut found, limit, |(user, _)| user.clone());
            return Ok((found, next));
        }
    }
}
