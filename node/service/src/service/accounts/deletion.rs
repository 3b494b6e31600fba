//! Deletion of accounts. The account is gone with one command; the leader of its shard then makes it leave its rooms
//! and contacts, in small steps. The shard stores which accounts are left, so a new leader continues where the
//! previous one stopped. If its messages go too, [`erasure`] then looks through all other rooms.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use madang_actors::presence::PresenceHandle;
use madang_actors::signals::profile_changes::ProfileChanges;
use madang_cluster::{Cluster, ClusterError, ShardChanges, ShardReader};
use madang_model::Since;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_model::row::{Role, RoomLife, RoomRow};
use madang_protocol::accounts::DeleteAccount;
use madang_protocol::fields::Secret;
use madang_rules::command::{
    AccountOp, AccountSweep, Authority, Op, Refusal, Reply, RoomOp, StaffOp, SweepOp,
};
use madang_supervision::TaskGuard;
use tokio::time::sleep;

use crate::notifications::Notifications;
use crate::service::accounts::erasure::{self, RoomErasure};
use crate::service::accounts::sessions::password_of;
use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::rooms::member_pages::MemberPages;
use crate::service::{Service, ServiceError};
use crate::splits;
use crate::validity::{self, AccountValidity};

/// How often a leader looks for deleted accounts.
const TURN: Duration = Duration::from_secs(1);
/// Accounts that are removed at the same time.
const ACCOUNTS_AT_ONCE: usize = 16;

impl Service {
    /// Deletes the caller's account. All sessions end; the rest follows within seconds.
    pub async fn delete_account(&self, caller: &Caller, request: DeleteAccount) -> Result<(), ServiceError> {
        let password = request.password.as_ref().map_or("", Secret::expose);
        let hash = match self.deletion_needs_password(caller).await? {
            true => self.check_own_password(caller, password).await?,
            false => self.account_row(&caller.user).await?.password_hash,
        };
        let op = if request.messages == Some(true) {
            self.check_own_erasure()?;
            AccountOp::Erase { checked: Some(hash), by: None }
        } else {
            AccountOp::Delete { checked: Some(hash), by: None }
        };
        self.step_down_for_deletion(caller).await?;
        self.change_user(&caller.user, op).await
    }

    /// Refuses if users cannot delete their accounts with their messages.
    pub(super) fn check_own_erasure(&self) -> Result<(), ServiceError> {
        if self.protects_sent() {
            let why =
                "the product decides about messages here: its key erases them with `server_delete_user`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::FeatureOff, why });
        }
        self.check_erasure()
    }

    fn check_erasure(&self) -> Result<(), ServiceError> {
        let why = if !self.options().erase_messages {
            "this server keeps the messages of deleted accounts (`safety.erase_messages`)"
        } else if !self.0.cluster.supports(Since::OwnErasures) {
            "an account can be deleted with its messages once the operator has finished the cluster's upgrade"
        } else {
            return Ok(());
        };
        Err(ServiceError::RefusedBecause { refusal: Refusal::FeatureOff, why })
    }

    /// Who logs in elsewhere needs a fresh login there instead, even if the account was once given a password.
    pub(super) async fn deletion_needs_password(&self, caller: &Caller) -> Result<bool, ServiceError> {
        let row = self.account_row(&caller.user).await?;
        let is_vouched =
            caller.token_until_ms.is_some() || self.readers().logs_in_elsewhere(&caller.user, &row).await?;
        Ok(!is_vouched && password_of(row).is_some())
    }

    /// Deletes the account of somebody else.
    pub(in crate::service) async fn delete_account_of(
        &self,
        user: &UserId,
        by: UserId,
    ) -> Result<(), ServiceError> {
        self.change_user(user, AccountOp::Delete { checked: None, by: Some(by) }).await
    }

    /// The same with all that the user has written.
    pub(in crate::service) async fn erase_account_of(
        &self,
        user: &UserId,
        by: UserId,
    ) -> Result<(), ServiceError> {
        self.check_erasure()?;
        self.change_user(user, AccountOp::Erase { checked: None, by: Some(by) }).await
    }
}

/// Makes deleted accounts leave rooms and contacts as long as this exists.
pub(in crate::service) struct AccountRemoval {
    _running: TaskGuard,
    _erasing: TaskGuard,
}

impl AccountRemoval {
    /// Starts the tasks on the current runtime.
    pub(in crate::service) fn start(
        cluster: &Cluster,
        notifications: &Notifications,
        presence: &PresenceHandle,
        profiles: &Arc<ProfileChanges>,
    ) -> Self {
        let cluster = cluster.clone();
        let notifications = notifications.clone();
        let presence = presence.clone();
        let profiles = profiles.clone();
        let supervisor = cluster.supervisor().clone();
        Self {
            _erasing: erasure::start(cluster.clone()),
            _running: supervisor.start("account removal", move || {
                run(cluster.clone(), notifications.clone(), presence.clone(), profiles.clone())
            }),
        }
    }
}

/// Announces each deleted account once, however many turns its removal takes.
struct DeletionAnnouncer {
    presence: PresenceHandle,
    profiles: Arc<ProfileChanges>,
    last_turn: BTreeSet<UserId>,
    this_turn: BTreeSet<UserId>,
}

impl DeletionAnnouncer {
    fn begin_turn(&mut self) {
        self.last_turn = std::mem::take(&mut self.this_turn);
    }

    async fn announce(&mut self, users: &[UserId]) {
        self.this_turn.extend(users.iter().cloned());
        let new = users.iter().filter(|user| !self.last_turn.contains(*user));
        let announcements: Vec<_> = new.map(|user| self.announce_one(user)).collect();
        join_all(announcements).await;
    }

    async fn announce_one(&self, user: &UserId) {
        self.presence.announce_deleted(user).await;
        self.profiles.announce_now(user.clone()).await;
    }
}

async fn run(
    cluster: Cluster,
    notifications: Notifications,
    presence: PresenceHandle,
    profiles: Arc<ProfileChanges>,
) {
    let mut announcer =
        DeletionAnnouncer { presence, profiles, last_turn: BTreeSet::new(), this_turn: BTreeSet::new() };
    // The shards that had no deleted account, and their changes since.
    let mut without: BTreeMap<ShardId, ShardChanges> = BTreeMap::new();
    loop {
        sleep(TURN).await;
        announcer.begin_turn();
        without.retain(|_, changes| !changes.has_any());
        for shard in cluster.slots().all() {
            if without.contains_key(&shard) || !cluster.leads(shard) {
                continue;
            }
            if let Ok(Some(changes)) = changes_if_none(&cluster, shard).await {
                without.insert(shard, changes);
                continue;
            }
            if let Err(error) = remove_all(&cluster, &notifications, &mut announcer, shard).await {
                tracing::debug!(%error, %shard, "deleted accounts leave their rooms later");
            }
        }
    }
}

/// The changes of a shard from now on, if it has no deleted account.
async fn changes_if_none(cluster: &Cluster, shard: ShardId) -> Result<Option<ShardChanges>, ClusterError> {
    let changes = cluster.changes(shard)?;
    Ok(cluster.reader_now(shard)?.deleted_accounts(None, 1).await?.is_empty().then_some(changes))
}

/// Takes each deleted account of a shard one round further. One that fails is left to the next turn.
async fn remove_all(
    cluster: &Cluster,
    notifications: &Notifications,
    announcer: &mut DeletionAnnouncer,
    shard: ShardId,
) -> Result<(), ServiceError> {
    let mut after = None;
    while cluster.leads(shard) {
        let mut users = cluster.reader_now(shard)?.deleted_accounts(after.as_ref(), ACCOUNTS_AT_ONCE).await?;
        announcer.announce(&users).await;
        let removals: Vec<_> =
            users.iter().map(|user| Removal { cluster, notifications, shard, user }).collect();
        let outcomes = join_all(removals.iter().map(Removal::run)).await;
        for error in outcomes.into_iter().filter_map(Result::err) {
            tracing::debug!(%error, %shard, "a deleted account leaves its rooms later");
        }
        if users.len() < ACCOUNTS_AT_ONCE {
            break;
        }
        after = users.pop();
    }
    Ok(())
}

/// Who could own a room next; the greater, the better.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Successor {
    /// A bot, or an account that is deleted too.
    Program(Role),
    /// Somebody who is suspended or muted: owning the room would undo that, or leave it without a keeper.
    Restricted(Role),
    Person(Role),
}

/// The removal of one deleted account.
struct Removal<'a> {
    cluster: &'a Cluster,
    notifications: &'a Notifications,
    shard: ShardId,
    user: &'a UserId,
}

impl Removal<'_> {
    async fn run(&self) -> Result<(), ServiceError> {
        self.notifications.forget(self.user);
        // One page in each round, so that a long list does not hold up other accounts. What is done leaves the list.
        let (page, next) = ShardReaders::new(self.cluster).page_of_rooms(self.user, None).await?;
        // The format is not checked: this node may hear of a switch later than of the deletion, and a leader reads its own rows.
        let is_erased = self.reader().await?.is_erased(self.user).await?;
        let mut former = Vec::new();
        for (room, row) in page {
            if is_erased {
                let erasure = RoomErasure { cluster: self.cluster, room, user: self.user };
                erasure.delete_messages().await?;
                // Only the list tells of a room in which the user has taken all reactions back. It is about to lose this one.
                if row.state.is_none() || self.is_direct(&room).await? {
                    erasure.erase_reactions_and_votes().await?;
                }
            }
            if row.state.is_some() || self.is_direct(&room).await? {
                self.leave(room).await?;
            }
            if row.state.is_none() {
                former.push(room);
            }
        }
        for rooms in former.chunks(SweepOp::ROWS_MAX) {
            self.step(AccountSweep::FormerRooms(rooms.to_vec())).await?;
        }
        if next.is_some() {
            return Ok(());
        }
        self.end_contacts().await?;
        // A room whose shard could not be asked, or that has added the user meanwhile, is left in the next round.
        let (rooms, _) = ShardReaders::new(self.cluster).page_of_rooms(self.user, None).await?;
        if rooms.iter().any(|(_, row)| is_erased || row.state.is_some()) {
            return Ok(());
        }
        let dismiss = StaffOp::Appoint { user: self.user.clone(), role: None };
        let op = Op::Staff { by: self.user.clone(), standing: Authority::Named, op: dismiss };
        self.cluster.propose(self.cluster.slots().staff_shard(), op).await??;
        self.step(AccountSweep::Done).await
    }

    async fn reader(&self) -> Result<ShardReader, ClusterError> {
        self.cluster.reader(self.shard).await
    }

    /// Whether it is a room of two users, which a message would bring back after the user has left it.
    async fn is_direct(&self, room: &RoomId) -> Result<bool, ClusterError> {
        let row = self.cluster.reader_of_room(room).await?.room(room).await?;
        Ok(row.and_then(|row| row.pair).is_some_and(|(one, other)| one != other))
    }

    /// Leaves one room. Its owner hands it over first. The chat with oneself is deleted.
    async fn leave(&self, room: RoomId) -> Result<(), ServiceError> {
        let reader = self.cluster.reader_of_room(&room).await?;
        let Some(room_row) = reader.room(&room).await?.filter(|row| row.life != RoomLife::Deleted) else {
            // The room's own deletion takes it out of the list.
            return Ok(());
        };
        let op = match &room_row.pair {
            Some((a, b)) if a == b => RoomOp::DeleteSelfChat,
            Some((a, b)) => {
                let other = if a == self.user { b } else { a };
                self.notifications.review_room(other, room).await;
                return self.step(AccountSweep::DirectRoom(other.clone())).await;
            }
            None => RoomOp::LeaveForGood { successor: self.successor(&reader, &room, &room_row).await? },
        };
        let op = Op::Room { room, user: self.user.clone(), op };
        let shard = self.cluster.slots().of_room(&room);
        match self.cluster.propose(shard, op).await? {
            Ok(Reply::Done { outbox }) => {
                splits::settle(self.cluster, shard, self.cluster.slots().of_room(&room), &outbox).await;
            }
            // The member or the room has gone meanwhile.
            Ok(_) | Err(Refusal::NotMember | Refusal::NoRoom | Refusal::OwnerLeaves) => {}
            Err(refusal) => return Err(refusal.into()),
        }
        Ok(())
    }

    /// Who owns the room next: the member with the highest role; among equals, the first by user name. A bot only if
    /// there is nobody else. `None` if the user does not own it.
    async fn successor(
        &self,
        reader: &ShardReader,
        room: &RoomId,
        room_row: &RoomRow,
    ) -> Result<Option<UserId>, ServiceError> {
        let me = reader.member(room, self.user).await?;
        if room_row.joined < 2 || me.is_none_or(|me| me.role != Role::Owner) {
            return Ok(None);
        }
        let accounts = ShardReaders::new(self.cluster);
        let (mut pages, mut best) = (MemberPages::all(reader, *room), None::<(Successor, UserId)>);
        while let Some(members) = pages.next_page().await? {
            for (user, row) in members {
                let is_better = |than: Successor| best.as_ref().is_none_or(|(best, _)| than > *best);
                if user == *self.user || !is_better(Successor::Person(row.role)) {
                    continue;
                }
                let account = accounts.of_user(&user).await?.user(&user).await?;
                let is_person = account.is_some_and(|row| !row.is_deleted() && row.bot_owner().is_none());
                let candidate = if !is_person {
                    Successor::Program(row.role)
                } else if row.muted.holds(self.cluster.now_ms())
                    || validity::of_account(self.cluster, &user).await? != AccountValidity::Good
                {
                    Successor::Restricted(row.role)
                } else {
                    Successor::Person(row.role)
                };
                if is_better(candidate) {
                    best = Some((candidate, user));
                }
            }
        }
        Ok(best.map(|(_, user)| user))
    }

    /// Ends the relations to contacts and blocked users, in both lists.
    async fn end_contacts(&self) -> Result<(), ServiceError> {
        loop {
            let reader = self.reader().await?;
            let contacts = reader.contacts(self.user, None, SweepOp::MEMBERS_MAX).await?;
            let mut others: Vec<UserId> = contacts.into_iter().map(|(other, _)| other).collect();
            if others.is_empty() {
                let blocks = reader.blocks(self.user, None, SweepOp::MEMBERS_MAX).await?;
                others.extend(blocks.into_iter().map(|(other, _)| other));
            }
            if others.is_empty() {
                return Ok(());
            }
            self.step(AccountSweep::Contacts(others)).await?;
        }
    }

    /// Carries out a step, and waits until its effects are delivered: at most those of one step are ahead of others.
    async fn step(&self, step: AccountSweep) -> Result<(), ServiceError> {
        let op = Op::Sweep(SweepOp::Account { user: self.user.clone(), step });
        if let Reply::Done { outbox } = self.cluster.propose(self.shard, op).await?? {
            self.cluster.settle(self.shard, &outbox).await;
        }
        Ok(())
    }
}
