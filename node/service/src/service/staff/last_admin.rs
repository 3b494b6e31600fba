//! Keeps the last admin from leaving: invitations and default rooms stop without one. The operator is not held to this.
//!
//! Only the admin's own acts need a check. Whoever dismisses another one remains an admin, and nobody can suspend a
//! member of the staff or delete one with a key.

use madang_model::Since;
use madang_model::id::UserId;
use madang_model::row::StaffRole;
use madang_protocol::staff as json;
use madang_rules::command::{Op, Refusal, StaffOp};

use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};
use crate::validity::{self, AccountValidity};

const LAST_ADMIN: ServiceError = ServiceError::RefusedBecause {
    refusal: Refusal::OfStaff,
    why: "you are the only admin: make somebody else an admin with `appoint` first",
};

impl Service {
    /// Gives the caller, who is an admin, a lower role or none.
    pub(super) async fn step_down(
        &self,
        caller: &Caller,
        role: Option<StaffRole>,
    ) -> Result<(), ServiceError> {
        let op = self.step_down_command(&caller.user, role).await?;
        match self.change_staff(caller, op).await {
            Err(ServiceError::Refused(Refusal::OfStaff)) => Err(LAST_ADMIN),
            changed => changed,
        }
    }

    /// Takes the role from an admin who is about to delete the own account. The deletion is its notice.
    pub(in crate::service) async fn step_down_for_deletion(
        &self,
        caller: &Caller,
    ) -> Result<(), ServiceError> {
        if self.current_staff_role(&caller.user).await? != Some(StaffRole::Admin) {
            return Ok(());
        }
        let op = self.step_down_command(&caller.user, None).await?;
        let op = Op::Staff { by: caller.user.clone(), standing: self.standing(caller), op };
        match self.0.cluster.propose(self.0.cluster.slots().staff_shard(), op).await? {
            Ok(_) => Ok(()),
            Err(Refusal::OfStaff) => Err(LAST_ADMIN),
            Err(refusal) => Err(refusal.into()),
        }
    }

    /// Errors: no other admin has an account that is neither deleted nor suspended.
    async fn step_down_command(
        &self,
        user: &UserId,
        role: Option<StaffRole>,
    ) -> Result<StaffOp, ServiceError> {
        for member in self.all_staff().await? {
            if member.role != json::StaffRole::Admin
                || member.user == *user
                || validity::of_account(&self.0.cluster, &member.user).await? != AccountValidity::Good
            {
                continue;
            }
            // An admin of the settings has no row that the staff's shard could check.
            let is_listed = member.by.is_some();
            if is_listed && self.0.cluster.supports(Since::SteppingDown) {
                return Ok(StaffOp::StepDown { role, remaining: member.user });
            }
            return Ok(StaffOp::Appoint { user: user.clone(), role });
        }
        Err(LAST_ADMIN)
    }
}
