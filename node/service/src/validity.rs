//! Whether what somebody has set up still holds. It is asked when the thing is used, so it holds for everything that is
//! stored, whichever release stored it. `docs/security.md` has the table.

use madang_cluster::{Cluster, ClusterError, Freshness, ShardReader};
use madang_model::Since;
use madang_model::id::{SessionId, ShardId, UserId};
use sha2::{Digest, Sha256};

/// The bytes of a mark.
const MARK_BYTES: usize = 6;

/// Reads a shard. Errors: also if its rows may be outdated, since these vouch for no right.
pub(crate) async fn current(cluster: &Cluster, shard: ShardId) -> Result<ShardReader, ClusterError> {
    let reader = cluster.reader(shard).await?;
    match reader.freshness() {
        Freshness::Current => Ok(reader),
        Freshness::Stale => Err(ClusterError::Unavailable {
            why: "a right cannot be checked without the shard's leader".to_owned(),
        }),
    }
}

/// What has become of an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AccountValidity {
    /// It may act.
    Good,
    /// It is suspended, or a bot of somebody who is.
    Suspended,
    /// It is deleted, or a bot of somebody who is.
    Deleted,
}

/// What has become of the account. The owner of a bot is read too: the bot's own shard hears of them later.
pub(crate) async fn of_account(cluster: &Cluster, user: &UserId) -> Result<AccountValidity, ClusterError> {
    let (validity, owner) = alone(cluster, user).await?;
    match owner.filter(|_| validity == AccountValidity::Good) {
        Some(owner) => Ok(alone(cluster, &owner).await?.0),
        None => Ok(validity),
    }
}

async fn alone(cluster: &Cluster, user: &UserId) -> Result<(AccountValidity, Option<UserId>), ClusterError> {
    let reader = current(cluster, cluster.slots().of_user(user)).await?;
    let row = reader.user(user).await?;
    let is_suspended = cluster.supports(Since::ManagedAccounts)
        && reader.bot_suspensions(user).await?.iter().any(|row| row.until.holds(cluster.now_ms()));
    let validity = match &row {
        _ if is_suspended => AccountValidity::Suspended,
        Some(row) if !row.is_deleted() => AccountValidity::Good,
        _ => AccountValidity::Deleted,
    };
    Ok((validity, row.and_then(|row| row.bot_owner().cloned())))
}

/// Replaces the end of a random value by a mark of the session that makes it. A new password keeps only what has the
/// mark of the session that sets it.
pub(crate) fn marked<const N: usize>(mut value: [u8; N], session: &SessionId) -> [u8; N] {
    let (random, mark) = value.split_at_mut(N.saturating_sub(MARK_BYTES));
    let hash = Sha256::new().chain_update("madang made by 1").chain_update(session.0).chain_update(random);
    mark.iter_mut().zip(hash.finalize()).for_each(|(to, from)| *to = from);
    value
}

/// Whether one of these sessions made the value.
pub(crate) fn is_made_by<const N: usize>(value: [u8; N], sessions: &[SessionId]) -> bool {
    sessions.iter().any(|session| marked(value, session) == value)
}
