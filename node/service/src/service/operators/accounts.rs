//! The operations of operators on accounts.

use std::collections::HashMap;
use std::time::Duration;

use madang_cluster::Name;
use madang_model::Since;
use madang_model::id::{LinkId, SessionId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::{AccountState, MemberState, StaffRole, SuspensionRow, UserRow};
use madang_protocol::accounts::SessionInfo;
use madang_rules::account::NO_PASSWORD;
use madang_rules::command::{AccountOp, Authority, GuardOp, Refusal, StaffOp};

use super::wire::{
    AccountAnswer, AccountDetails, AccountDevice, AccountPage, AccountRefusal, AccountSummary,
    AccountSuspension,
};
use crate::auth::random_password;
use crate::lookups::lookup;
use crate::service::people::search::NameIndex;
use crate::service::readers::ShardReaders;
use crate::service::{Completeness, Expiry, Service, ServiceError, page_cursor};

/// Accounts on a page at most.
const PAGE_MAX: usize = 200;

/// An account, and whether its user logs in elsewhere.
type ListedAccount = (UserId, UserRow, bool);

lookup!(LISTED_ACCOUNTS version 1 (readers, (): (), user: UserId) -> Option<ListedAccount> {
    let Some(row) = readers.of_user(user).await?.user(user).await? else { return Ok(None) };
    readers.listed_account(user, row).await.map(Some)
});

impl ShardReaders {
    async fn listed_account(&self, user: &UserId, row: UserRow) -> Result<ListedAccount, ServiceError> {
        let logs_in_elsewhere = self.logs_in_elsewhere(user, &row).await?;
        Ok((user.clone(), row, logs_in_elsewhere))
    }
}

impl Service {
    /// Accounts whose user name or display name begins with `search`, or all of them by user name.
    pub(in crate::service) async fn account_page(
        &self,
        search: &str,
        limit: usize,
        next: Option<&str>,
    ) -> Result<(AccountPage, Completeness), ServiceError> {
        let limit = limit.clamp(1, PAGE_MAX);
        let (search, after) = (self.search_text(search), page_cursor::parse::<Name>(next)?);
        let read = || async {
            let readers = self.readers();
            found(&readers, &search, after.clone(), limit).await.map(|found| (found, readers))
        };
        let ((users, next), readers) = self.read_across_splits(read).await?;
        let rows = readers.look_up_available(&LISTED_ACCOUNTS, &(), users).await?;
        let accounts = self.summaries(rows.into_iter().flatten().collect()).await?;
        Ok((AccountPage { accounts, next: next.as_ref().map(page_cursor::text) }, readers.completeness()))
    }

    /// The same for a command line, whose page cannot say that accounts are missing.
    pub(super) async fn all_accounts(
        &self,
        search: &str,
        limit: usize,
        next: Option<&str>,
    ) -> Result<AccountPage, ServiceError> {
        let (page, completeness) = self.account_page(search, limit, next).await?;
        if completeness.is_partial() {
            let why = "a shard cannot be read, so the list would lack accounts: see `madang status`";
            return Err(ServiceError::Unavailable(why.to_owned()));
        }
        Ok(page)
    }

    /// Everything that operators see of an account.
    pub(super) async fn account_details(&self, user: &UserId) -> Result<AccountDetails, ServiceError> {
        let (summary, rooms, sessions) = self.account_parts(user, None).await?;
        let devices = sessions.into_iter().map(|session| AccountDevice {
            device: session.device,
            created_ms: session.created_ms,
            seen_ms: session.seen_ms,
            online: session.online,
        });
        let devices: Vec<AccountDevice> = devices.collect();
        let has_second_factor = self.has_second_factor(user).await?;
        Ok(AccountDetails { summary, rooms, devices, has_second_factor })
    }

    /// An account, the number of rooms that it is in, and its sessions, of which `current` is marked.
    pub(in crate::service) async fn account_parts(
        &self,
        user: &UserId,
        current: Option<SessionId>,
    ) -> Result<(AccountSummary, u32, Vec<SessionInfo>), ServiceError> {
        let row = self.account_row(user).await?;
        let (readers, mut joined, mut from) = (self.readers(), 0, None);
        loop {
            let (rooms, next) = readers.page_of_rooms(user, from).await?;
            joined += rooms.iter().filter(|(_, row)| row.state == Some(MemberState::Joined)).count();
            from = next;
            if from.is_none() {
                break;
            }
        }
        let rooms = count(joined);
        let sessions = self.sessions_of(user, current).await?;
        let summary = self.summaries(vec![readers.listed_account(user, row).await?]).await?.pop();
        let summary = summary.ok_or_else(|| ServiceError::NoUser(user.clone()))?;
        Ok((summary, rooms, sessions))
    }

    /// Refuses a bot. Who logs in elsewhere gets no first password either: it would open the account after the issuer has
    /// closed it.
    pub(in crate::service) async fn check_gets_password(&self, user: &UserId) -> Result<(), ServiceError> {
        let row = self.account_row(user).await?;
        if row.bot_owner().is_some() {
            return Err(Refusal::NoUser.into());
        }
        if row.password_hash == NO_PASSWORD && self.readers().logs_in_elsewhere(user, &row).await? {
            let what =
                format!("{user} logs in elsewhere and gets no password here: renew it where {user} logs in");
            return Err(ServiceError::BadRequest { what });
        }
        Ok(())
    }

    /// Replaces the password with a random one, which ends all sessions. Answers it.
    pub(in crate::service) async fn renew_password_as(
        &self,
        user: &UserId,
        by: UserId,
    ) -> Result<String, ServiceError> {
        self.check_gets_password(user).await?;
        let password = random_password();
        let new_hash = self.0.passwords.hash(&password).await?;
        self.with_new_password(user, None, AccountOp::GivePassword { new_hash, by }).await?;
        Ok(password)
    }

    /// Creates an account with a random password. Answers it.
    pub(super) async fn add_account(
        &self,
        user: &UserId,
        display_name: Option<String>,
    ) -> Result<String, ServiceError> {
        self.check_is_free(user).await?;
        let password = random_password();
        let password_hash = self.0.passwords.hash(&password).await?;
        self.create_account(user, password_hash, display_name, AccountState::Open).await?;
        self.change_user(user, AccountOp::Guard(GuardOp::HandOut)).await?;
        Ok(password)
    }

    /// Suspends a user from the whole cluster; without `for_ms` until the user is restored.
    pub(super) async fn suspend_by_operator(
        &self,
        user: UserId,
        for_ms: Option<u64>,
        reason: String,
    ) -> Result<AccountAnswer, ServiceError> {
        if self.is_named_admin(&user).await? {
            return Ok(AccountAnswer::Refused(AccountRefusal::InSettings(user)));
        }
        let lasting = for_ms.map_or(Expiry::Never, |for_ms| Expiry::For(Duration::from_millis(for_ms)));
        match self.suspend_as(operator()?, user.clone(), lasting, reason).await {
            Err(ServiceError::Refused(Refusal::OfStaff)) => {
                Ok(AccountAnswer::Refused(AccountRefusal::OfStaff(user)))
            }
            other => other.map(|()| AccountAnswer::Done),
        }
    }

    /// Lifts a suspension.
    pub(super) async fn restore_by_operator(&self, user: UserId) -> Result<AccountAnswer, ServiceError> {
        // Also a deleted account: its suspension keeps its user from getting a new one.
        self.readers().profile(&user).await?;
        self.change_staff_as(operator()?, StaffOp::Restore(user.clone())).await?;
        match self.account_row(&user).await {
            Err(ServiceError::NoUser(_)) => {
                let why = format!(
                    "{user} is deleted, which cannot be undone. The name has no suspension, so a user of single \
                     sign-on can get a new, empty account: see `madang user readmit`"
                );
                Ok(AccountAnswer::Refused(AccountRefusal::Other(why)))
            }
            found => found.map(|_| AccountAnswer::Done),
        }
    }

    /// Revokes an invitation to sign up. A mistyped id is refused, because the invitation that was meant would stay valid.
    pub(super) async fn revoke_invitation_by_operator(
        &self,
        link: LinkId,
    ) -> Result<AccountAnswer, ServiceError> {
        let known = self.staff_reader().await?.sign_up_links().await?.links;
        if !known.iter().any(|known| known.id == link) {
            let why =
                format!("there is no invitation {link}: `madang user invitations` shows the valid ones");
            return Ok(AccountAnswer::Refused(AccountRefusal::Other(why)));
        }
        self.change_staff_as(operator()?, StaffOp::RevokeInvitation(link)).await?;
        Ok(AccountAnswer::Done)
    }

    /// Gives a user a role in the staff, or takes it away.
    pub(super) async fn appoint_by_operator(
        &self,
        user: UserId,
        role: Option<StaffRole>,
    ) -> Result<AccountAnswer, ServiceError> {
        self.check_appointable(&user, role).await?;
        if role != Some(StaffRole::Admin) && self.is_named_admin(&user).await? {
            return Ok(AccountAnswer::Refused(AccountRefusal::InSettings(user)));
        }
        self.change_staff_as(operator()?, StaffOp::Appoint { user, role }).await?;
        Ok(AccountAnswer::Done)
    }

    /// The row of an account that is not deleted.
    pub(in crate::service) async fn account_row(&self, user: &UserId) -> Result<UserRow, ServiceError> {
        let row = self.readers().of_user(user).await?.user(user).await?;
        let row = row.filter(|row| !row.is_deleted());
        row.ok_or_else(|| ServiceError::NoUser(user.clone()))
    }

    async fn summaries(&self, rows: Vec<ListedAccount>) -> Result<Vec<AccountSummary>, ServiceError> {
        let staff = self.staff_reader().await?;
        let mut roles: HashMap<UserId, StaffRole> =
            staff.all_staff().await?.into_iter().map(|(user, row)| (user, row.role)).collect();
        let named = rows
            .iter()
            .filter(|(user, row, _)| row.bot_owner().is_none() && self.options().admins.contains(user));
        roles.extend(named.map(|(user, ..)| (user.clone(), StaffRole::Admin)));
        let users = rows.iter().map(|(user, ..)| user.clone()).collect();
        let now_ms = self.now_ms();
        let suspended = staff.suspensions_of(users).await?.into_iter();
        let mut suspended: HashMap<UserId, SuspensionRow> =
            suspended.filter(|(_, row)| row.until.holds(now_ms)).collect();
        let summary = |(user, row, logs_in_elsewhere): ListedAccount| AccountSummary {
            logs_in_elsewhere,
            display_name: row.display_name,
            created_ms: row.created_ms,
            devices: count(row.sessions.len()),
            role: roles.get(&user).copied(),
            suspended: suspended.remove(&user).map(|SuspensionRow { by, at_ms, until, reason }| {
                AccountSuspension { by, at_ms, until, reason }
            }),
            user,
        };
        Ok(rows.into_iter().map(summary).collect())
    }
}

/// Up to `limit` users with a name that begins with `search`, and the name behind which the next page starts.
async fn found(
    readers: &ShardReaders,
    search: &str,
    mut after: Option<Name>,
    limit: usize,
) -> Result<(Vec<UserId>, Option<Name>), ServiceError> {
    let mut users: Vec<UserId> = Vec::new();
    let mut at_once = limit;
    let by_id = search.is_empty() && readers.cluster().supports(Since::AccountIds);
    let index = if by_id { NameIndex::Ids } else { NameIndex::All };
    loop {
        // A user may have several names.
        at_once = (4 * at_once).min(PAGE_MAX);
        let names = readers.names(index, search, after.as_ref(), at_once).await?;
        let is_last = names.len() < at_once;
        for name in names {
            if users.len() == limit {
                return Ok((users, after));
            }
            // Until an upgrade is finished, the ids are picked from among all names.
            let is_listed = !search.is_empty() || name.0 == name.1.as_str();
            if is_listed && !users.contains(&name.1) {
                users.push(name.1.clone());
            }
            after = Some(name);
        }
        if is_last {
            return Ok((users, None));
        }
    }
}

/// Who acts, and with which authority.
pub(in crate::service) fn operator() -> Result<(UserId, Authority), ServiceError> {
    let name = UserId::parse(OPERATOR_NAME).map_err(|error| ServiceError::Internal(error.to_string()))?;
    Ok((name, Authority::Named))
}

fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}
