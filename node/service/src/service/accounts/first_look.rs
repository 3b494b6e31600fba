//! The first look: on a new cluster, people at a node's own machine sign up without an invitation.
//!
//! A bare proxy makes strangers look local. So the first look ends for good with the first sign of real use: an import, a
//! server key, a login from elsewhere, or a setting that publishes the server. META records whether it lasts. A cluster that
//! an earlier release has formed has none, since nobody knows who has logged in there.

use madang_actors::runtime::options::OnOff;
use madang_model::id::UserId;
use madang_model::row::CommunityValues;
use madang_rules::command::Refusal;

use crate::service::{Service, ServiceError};

/// Where a request without a session comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum VisitorOrigin {
    /// It has a loopback address, a local host name and no header of a proxy.
    ThisMachine,
    Elsewhere,
}

impl Service {
    /// Whether the visitor needs no invitation, although others do. A policy that somebody has chosen holds for all.
    pub fn waives_invitation(&self, visitor: VisitorOrigin) -> bool {
        let is_fixed = self.options().community.sign_up.is_fixed;
        let is_chosen = is_fixed || self.stored(|values| values.sign_up.is_some());
        !is_chosen && self.is_first_look(visitor)
    }

    /// Ends the first look on all nodes, if it still lasts.
    pub async fn end_first_look(&self) -> Result<(), ServiceError> {
        if self.first_look_lasts() {
            let ended = CommunityValues { first_look: Some(false), ..CommunityValues::default() };
            self.0.cluster.set_community(ended).await??;
            tracing::info!(
                "the server is in real use: people at its machine sign up like all others from now on"
            );
        }
        Ok(())
    }

    /// Notes that the visitor has logged in. A failure does not undo that, and the next login tries again.
    pub async fn note_login(&self, visitor: VisitorOrigin) {
        if visitor == VisitorOrigin::Elsewhere
            && let Err(error) = self.end_first_look().await
        {
            tracing::debug!(%error, "the first look ends with the next login from elsewhere");
        }
    }

    /// Refuses a name of `safety.admins` to all who may be strangers, since its account is an admin at once.
    pub(super) fn check_listed_name(
        &self,
        user: &UserId,
        visitor: VisitorOrigin,
    ) -> Result<(), ServiceError> {
        let is_guarded = self.0.guard_of_listed_names == OnOff::On && self.options().admins.contains(user);
        if is_guarded && !self.is_first_look(visitor) {
            let why = "this user name is reserved: choose another, or have the operator create it with `madang user add`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::UserExists, why });
        }
        Ok(())
    }

    fn is_first_look(&self, visitor: VisitorOrigin) -> bool {
        visitor == VisitorOrigin::ThisMachine
            && !self.options().newcomers.is_published
            && self.first_look_lasts()
    }

    fn first_look_lasts(&self) -> bool {
        self.stored(|values| values.first_look == Some(true))
    }
}
