//! Suspends users and restores them. For the staff, and for server keys with the scope `accounts`.

use madang_model::id::UserId;
use madang_model::row::{SuspensionRow, Until};
use madang_protocol::Operation;
use madang_protocol::people::OfUser;
use madang_protocol::rows::until_ms;
use madang_protocol::staff::suspension::{Suspend, Suspension, Suspensions, SuspensionsPage};
use madang_rules::command::{Authority, Refusal, StaffOp};

use crate::service::caller::Caller;
use crate::service::{Expiry, Service, ServiceError, page_cursor};

impl Service {
    /// Ends all sessions of a user and allows no new ones until the suspension is over. Answered only when
    /// both are durable.
    pub async fn suspend(&self, caller: &Caller, request: Suspend) -> Result<(), ServiceError> {
        let Suspend { user, for_ms, reason } = request;
        let reason = reason.map_or_else(String::new, |text| text.into_string());
        if caller.is_server() {
            let key = self.key_over_account(caller, &user).await?;
            let by = (caller.user.clone(), Authority::Named);
            return self
                .suspend_with(by, Some(key), user, (for_ms.into(), reason))
                .await
                .map_err(explained_to_key);
        }
        self.check_staff(caller).await?;
        self.suspend_as((caller.user.clone(), self.standing(caller)), user, for_ms.into(), reason).await
    }

    /// The same for anybody with this authority.
    pub(crate) async fn suspend_as(
        &self,
        by: (UserId, Authority),
        user: UserId,
        lasting: Expiry,
        reason: String,
    ) -> Result<(), ServiceError> {
        self.suspend_with(by, None, user, (lasting, reason)).await
    }

    /// The same, by the server key with this name if there is one.
    async fn suspend_with(
        &self,
        by: (UserId, Authority),
        key: Option<String>,
        user: UserId,
        (lasting, reason): (Expiry, String),
    ) -> Result<(), ServiceError> {
        self.readers().existing(&user).await?;
        if self.is_named_admin(&user).await? {
            return Err(Refusal::OfStaff.into());
        }
        let for_ms = lasting.for_ms();
        let mut op = StaffOp::Suspend { user: user.clone(), until: Until::FOREVER, reason, for_ms };
        if let Some(key) = key {
            op = StaffOp::ByKey { key, op: Box::new(op) };
        }
        self.change_staff_as(by, op).await?;
        self.check_suspension_has_arrived(&user).await?;
        self.0.session_ends.close_on_all_nodes(&user).await;
        Ok(())
    }

    /// Errors: the staff's shard has a suspension that the user's shard lacks. It gets there as soon as it can.
    async fn check_suspension_has_arrived(&self, user: &UserId) -> Result<(), ServiceError> {
        let decided = self.staff_reader().await?.suspensions_of(vec![user.clone()]).await?;
        let arrived = self.0.cluster.reader_of_user(user).await?.bot_suspensions(user).await?;
        let now_ms = self.now_ms();
        let is_owed = decided.iter().any(|(_, row)| row.until.holds(now_ms));
        if is_owed && !arrived.iter().any(|row| row.until.holds(now_ms)) {
            Err(ServiceError::Timeout)
        } else {
            Ok(())
        }
    }

    /// Lifts a suspension. Without one this does nothing.
    pub async fn restore(&self, caller: &Caller, OfUser { user }: OfUser) -> Result<(), ServiceError> {
        if caller.is_server() {
            let key = self.key_over_account(caller, &user).await?;
            let op = StaffOp::ByKey { key, op: Box::new(StaffOp::Restore(user)) };
            return self
                .change_staff_as((caller.user.clone(), Authority::Named), op)
                .await
                .map_err(explained_to_key);
        }
        self.change_staff(caller, StaffOp::Restore(user)).await
    }

    /// The suspended users by user id. A page may have fewer users than `limit` although more follow, because
    /// expired suspensions are left out.
    pub async fn suspensions(
        &self,
        caller: &Caller,
        request: SuspensionsPage,
    ) -> Result<Suspensions, ServiceError> {
        let limit = Operation::Suspensions.page_items(request.limit);
        let after = page_cursor::parse::<UserId>(request.next.as_deref())?;
        self.check_staff(caller).await?;
        let readers = self.readers();
        let mut rows = readers.of_staff().await?.suspensions(after, limit + 1).await?;
        let next = page_cursor::cut(&mut rows, limit, |(user, _)| user.clone());
        let now_ms = self.now_ms();
        rows.retain(|(_, row)| row.until.holds(now_ms));
        let suspension = |(user, SuspensionRow { by, at_ms, until, reason })| Suspension {
            user,
            by,
            at_ms,
            until_ms: until_ms(until),
            reason,
        };
        Ok(Suspensions { suspensions: rows.into_iter().map(suspension).collect(), next })
    }
}

fn explained_to_key(error: ServiceError) -> ServiceError {
    match error {
        ServiceError::Refused(refusal @ Refusal::Forbidden) => ServiceError::RefusedBecause {
            refusal,
            why: "the staff has suspended that user, and only the staff can change or lift that",
        },
        other => other,
    }
}
