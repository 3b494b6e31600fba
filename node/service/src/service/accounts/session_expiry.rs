//! Ends the sessions of people that were unused for too long, or are too old. A session is judged when its token is used,
//! and regularly while it is connected. Tokens of bots and server keys never expire, and those of other issuers do so
//! by themselves.

use std::sync::Weak;
use std::time::Duration;

use madang_cluster::Cluster;
use madang_model::id::{SessionId, UserId};
use madang_model::row::SessionRow;
use madang_rules::command::AccountOp;
use madang_supervision::TaskGuard;
use tokio::time::{Instant, sleep};

use super::sessions::SEEN_EVERY_MS;
use crate::service::{Service, ServiceError, ServiceShared};

const EXPIRED: &str = "this session has expired (`auth.session_idle_ms`, `auth.session_age_ms`, or the same for the \
                       staff): log in again";
/// Connected sessions are judged so many times within the shortest limit,
const ROUNDS_PER_LIMIT: u64 = 10;
/// and at least this often.
const ROUND_MAX_MS: u64 = 6 * 3_600_000;
/// How often the task looks whether a round is due: the limits can change.
const TURN: Duration = Duration::from_secs(10);
/// The pause after each user, so that a round is no burst.
const PAUSE: Duration = Duration::from_millis(1);
/// How far the time in the id of a login may be from that of its command.
const ID_TIME_DIFFERS_MS: u64 = 3_600_000;

impl Service {
    /// Ends and refuses a session that has expired. It reads nothing for one that is within all limits.
    pub(super) async fn check_expiry(
        &self,
        user: &UserId,
        session: SessionId,
        row: &SessionRow,
    ) -> Result<(), ServiceError> {
        let (policy, now_ms) = (self.account_policy(), self.now_ms());
        let is_over =
            |since_ms: u64, limit_ms: u64| limit_ms > 0 && now_ms.saturating_sub(since_ms) > limit_ms;
        let used_ms = row.seen_ms.max(row.created_ms).saturating_add(SEEN_EVERY_MS);
        let judged = |idle_ms, age_ms| Overdue {
            idle: is_over(used_ms, idle_ms),
            age: is_over(row.created_ms, age_ms),
        };
        let of_all = judged(policy.session_idle_ms, policy.session_age_ms);
        let of_staff = judged(policy.staff_session_idle_ms, policy.staff_session_age_ms);
        if !(of_all.is_any() || of_staff.is_any()) || !is_of_login(session, row) {
            return Ok(());
        }
        // Boxed, so that this rare path does not enlarge the future of every request.
        Box::pin(self.end_if_expired(user, session, (of_all, of_staff))).await
    }

    async fn end_if_expired(
        &self,
        user: &UserId,
        session: SessionId,
        (mut over, of_staff): (Overdue, Overdue),
    ) -> Result<(), ServiceError> {
        if of_staff.is_any() && self.is_known_as_staff(user).await {
            over = Overdue { idle: over.idle || of_staff.idle, age: over.age || of_staff.age };
        }
        let is_unused = over.idle
            && !self.0.seen.is_waiting(&session)
            && !self.0.devices.connected(user).await.contains(&session);
        if !(over.age || is_unused) {
            return Ok(());
        }
        self.change_user(user, AccountOp::CloseSession(session)).await?;
        Err(ServiceError::Unauthenticated(EXPIRED))
    }

    /// Without a read barrier, so that nobody's chat waits for the staff's shard.
    async fn is_known_as_staff(&self, user: &UserId) -> bool {
        let cluster = &self.0.cluster;
        let listed =
            async { cluster.reader_now(cluster.slots().staff_shard()).ok()?.staff(user).await.ok()? };
        self.is_named_admin(user).await == Ok(true) || listed.await.is_some()
    }

    /// Judges a connected session, and stores that it is in use: its node may be killed before it disconnects.
    async fn review_connected(&self, user: &UserId, session: SessionId) -> Result<(), ServiceError> {
        let row = self.session_row(user, &session).await?;
        let Some(row) = row.filter(|row| is_of_login(session, row)) else { return Ok(()) };
        self.check_expiry(user, session, &row).await?;
        self.note_seen(&self.caller(user.clone(), session, None).await?, row.seen_ms);
        Ok(())
    }
}

/// Which of two limits a session is over.
#[derive(Clone, Copy)]
struct Overdue {
    idle: bool,
    age: bool,
}

impl Overdue {
    fn is_any(self) -> bool {
        self.idle || self.age
    }
}

/// Whether a person's login has opened the session. Its id then begins with its time, while the id for the tokens of another
/// issuer is a hash.
fn is_of_login(session: SessionId, row: &SessionRow) -> bool {
    row.scopes.is_none()
        && ulid::Ulid::from_bytes(session.0).timestamp_ms().abs_diff(row.created_ms) < ID_TIME_DIFFERS_MS
}

/// Judges the sessions that are connected to this node, as long as the guard exists.
pub(in crate::service) fn start(cluster: &Cluster, service: Weak<ServiceShared>) -> TaskGuard {
    cluster.supervisor().start("session expiry", move || run(service.clone()))
}

async fn run(shared: Weak<ServiceShared>) {
    let mut last = Instant::now();
    loop {
        sleep(TURN).await;
        let Some(service) = shared.upgrade().map(Service) else { continue };
        let policy = service.account_policy();
        let limits = [
            policy.session_idle_ms,
            policy.session_age_ms,
            policy.staff_session_idle_ms,
            policy.staff_session_age_ms,
        ];
        let shortest_ms = limits.into_iter().filter(|limit_ms| *limit_ms > 0).min().unwrap_or(u64::MAX);
        if last.elapsed() < Duration::from_millis((shortest_ms / ROUNDS_PER_LIMIT).min(ROUND_MAX_MS)) {
            continue;
        }
        last = Instant::now();
        let devices = service.0.devices.clone();
        // A long round must not keep a node from stopping.
        drop(service);
        for user in devices.users_here() {
            for session in devices.connected_here(&user) {
                if let Some(service) = shared.upgrade().map(Service)
                    && let Err(error) = service.review_connected(&user, session).await
                {
                    tracing::debug!(%error, %user, "a connected session has expired, or is judged in the next round");
                }
            }
            sleep(PAUSE).await;
        }
    }
}
