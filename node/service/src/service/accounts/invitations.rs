//! Who may sign up, and invitations to do so.

use std::time::Duration;

use madang_model::Since;
use madang_model::id::{LinkCode, LinkSecret, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::{AccountState, RoomLink, StaffRole};
use madang_protocol::accounts::Empty;
use madang_protocol::accounts::invitations::{
    InviteToSignUp, RevokeSignUpInvitation, SignUpBy, SignUpCode, SignUpInvitation, SignUpInvitations,
};
use madang_protocol::fields::LinkUses;
use madang_protocol::staff as json;
use madang_rules::command::{Authority, NewcomerOp, Refusal, RoomOp, StaffOp};
use madang_rules::room::links::link_id;
use madang_rules::staff::sign_up_links::admitting;

use crate::service::caller::Caller;
use crate::service::rooms::links::hide_room;
use crate::service::{Service, ServiceError};
use crate::validity::{self, AccountValidity};

impl Service {
    /// Who may sign up. With a ticket: refuses if it admits nobody now.
    pub async fn sign_up_policy(&self, ticket: Option<SignUpCode>) -> Result<SignUpBy, ServiceError> {
        let policy = self.sign_up_by();
        match (policy, ticket) {
            (SignUpBy::Invited, Some(SignUpCode::Invitation(secret))) => {
                self.check_format(Since::ManagedAccounts)?;
                admitting(&self.staff_reader().await?.sign_up_links().await?, &secret, self.now_ms())?;
                self.check_maker(&secret).await?;
            }
            (SignUpBy::Open | SignUpBy::Invited, Some(SignUpCode::Link(code))) => {
                self.check_sign_up_link(&code, None).await?;
            }
            _ => {}
        }
        Ok(policy)
    }

    /// Whether anybody has an account, or may have one in a shard that cannot be read.
    pub async fn has_accounts(&self) -> Result<bool, ServiceError> {
        let (page, completeness) = self.account_page("", 1, None).await?;
        Ok(!page.accounts.is_empty() || page.next.is_some() || completeness.is_partial())
    }

    /// Whether anybody is an admin of the staff, or becomes one by signing up with a name of the settings.
    pub async fn has_admin(&self) -> Result<bool, ServiceError> {
        Ok(self.all_staff().await?.iter().any(|member| member.role == json::StaffRole::Admin))
    }

    /// Makes an invitation to sign up. Only for admins.
    pub async fn invite_to_sign_up(
        &self,
        caller: &Caller,
        request: InviteToSignUp,
    ) -> Result<SignUpInvitation, ServiceError> {
        let lasting = request.for_ms.map(|for_ms| Duration::from_millis(for_ms.get()));
        let by = (caller.user.clone(), self.standing(caller));
        Ok(self.invite_as(by, lasting, request.uses_max.map(LinkUses::get)).await?.into())
    }

    /// The same for anybody with this authority.
    pub(in crate::service) async fn invite_as(
        &self,
        by: (UserId, Authority),
        lasting: Option<Duration>,
        uses_max: Option<u32>,
    ) -> Result<RoomLink, ServiceError> {
        self.check_format(Since::ManagedAccounts)?;
        let secret = LinkSecret(rand::random());
        let for_ms = lasting.map(|time| u64::try_from(time.as_millis()).unwrap_or(u64::MAX));
        let invite = StaffOp::Invite { secret, for_ms, uses_max };
        match self.change_staff_as(by.clone(), invite.clone()).await {
            // Those of former admins are not listed, so nobody else would make room.
            Err(ServiceError::Refused(Refusal::TooMany { .. })) => {
                for link in self.staff_reader().await?.sign_up_links().await?.links {
                    if !self.may_invite(&link.by).await? {
                        self.change_staff_as(by.clone(), StaffOp::RevokeInvitation(link.id)).await?;
                    }
                }
                self.change_staff_as(by, invite).await?;
            }
            made => made?,
        }
        let (id, row) = (link_id(&secret), self.staff_reader().await?.sign_up_links().await?);
        Ok(row.links.into_iter().find(|link| link.id == id).ok_or(Refusal::InvitationUnknown)?)
    }

    /// The valid invitations to sign up, oldest first. Only for the staff.
    pub async fn sign_up_invitations(
        &self,
        caller: &Caller,
        _: Empty,
    ) -> Result<SignUpInvitations, ServiceError> {
        self.check_staff(caller).await?;
        let valid = self.valid_invitations().await?;
        // Whoever reads a code can sign up with it.
        if !valid.is_empty() {
            self.check_is_fresh(caller).await?;
        }
        Ok(SignUpInvitations { invitations: valid.into_iter().map(Into::into).collect() })
    }

    pub(in crate::service) async fn valid_invitations(&self) -> Result<Vec<RoomLink>, ServiceError> {
        self.check_format(Since::ManagedAccounts)?;
        let now_ms = self.now_ms();
        let row = self.staff_reader().await?.sign_up_links().await?;
        let mut valid = Vec::new();
        for link in row.links {
            if link.is_open(now_ms) && self.may_invite(&link.by).await? {
                valid.push(link);
            }
        }
        Ok(valid)
    }

    /// Whether the maker of an invitation could make it anew: an admin of the staff, in good standing.
    pub(in crate::service) async fn may_invite(&self, maker: &UserId) -> Result<bool, ServiceError> {
        if maker.as_str() == OPERATOR_NAME {
            return Ok(true);
        }
        let cluster = &self.0.cluster;
        let listed = validity::current(cluster, cluster.slots().staff_shard()).await?.staff(maker).await?;
        let is_admin =
            self.options().admins.contains(maker) || listed.is_some_and(|row| row.role == StaffRole::Admin);
        Ok(is_admin && validity::of_account(cluster, maker).await? == AccountValidity::Good)
    }

    /// Refuses an invitation whose maker could not make it anew.
    async fn check_maker(&self, secret: &LinkSecret) -> Result<(), ServiceError> {
        let (id, row) = (link_id(secret), self.staff_reader().await?.sign_up_links().await?);
        let link = row.links.iter().find(|link| link.id == id).ok_or(Refusal::InvitationUnknown)?;
        if self.may_invite(&link.by).await? { Ok(()) } else { Err(Refusal::InvitationExpired.into()) }
    }

    /// Revokes an invitation to sign up. Only for admins.
    pub async fn revoke_sign_up_invitation(
        &self,
        caller: &Caller,
        request: RevokeSignUpInvitation,
    ) -> Result<(), ServiceError> {
        self.check_format(Since::ManagedAccounts)?;
        self.change_staff(caller, StaffOp::RevokeInvitation(request.link)).await
    }

    /// The ticket of which signing up takes a use; `None`: it takes none. Refuses where nobody signs up, without a ticket
    /// that is needed, and with a link that does not lead in.
    pub(super) async fn needed_ticket(
        &self,
        user: &UserId,
        ticket: Option<SignUpCode>,
    ) -> Result<Option<SignUpCode>, ServiceError> {
        let needed = match (self.sign_up_by(), ticket) {
            (SignUpBy::Open, _) => None,
            (SignUpBy::Closed, _) => {
                return Err(ServiceError::SignUpClosed(
                    "nobody can sign up here: whoever runs this server creates the accounts",
                ));
            }
            (SignUpBy::Invited, None) => {
                return Err(ServiceError::SignUpClosed(
                    "signing up takes an invitation: open its link, or ask whoever runs this server for one",
                ));
            }
            (SignUpBy::Invited, Some(_)) => {
                self.check_format(Since::ManagedAccounts)?;
                ticket
            }
        };
        if let Some(SignUpCode::Link(code)) = &ticket {
            self.check_sign_up_link(code, needed.map(|_| user)).await?;
        }
        Ok(needed)
    }

    /// Takes a use of the ticket that `user` needs, if any.
    pub(super) async fn admit(
        &self,
        user: &UserId,
        needed: Option<SignUpCode>,
    ) -> Result<AccountState, ServiceError> {
        match needed {
            None => Ok(AccountState::Open),
            Some(SignUpCode::Invitation(secret)) => {
                self.check_maker(&secret).await?;
                let by = (user.clone(), Authority::Listed);
                self.change_staff_as(by, StaffOp::UseInvitation(secret)).await?;
                Ok(AccountState::Invited(link_id(&secret)))
            }
            Some(SignUpCode::Link(LinkCode { room, secret })) => {
                let taken = self.change_room(room, user, RoomOp::Newcomer(NewcomerOp::TakeUse(secret))).await;
                taken.map(|()| AccountState::Invited(link_id(&secret))).map_err(hide_room)
            }
        }
    }

    /// Gives the use of a ticket back if the user name was taken by somebody who did not sign up with it.
    pub(super) async fn give_use_back(
        &self,
        user: &UserId,
        used: Option<SignUpCode>,
    ) -> Result<(), ServiceError> {
        let (link, room) = match used {
            None => return Ok(()),
            Some(SignUpCode::Invitation(secret)) => (link_id(&secret), None),
            Some(SignUpCode::Link(code)) => (link_id(&code.secret), Some(code.room)),
        };
        let row = self.readers().of_user(user).await?.user(user).await?;
        if row.is_none_or(|row| row.state == AccountState::Invited(link)) {
            return Ok(());
        }
        match room {
            Some(room) => self.change_room(room, user, RoomOp::Newcomer(NewcomerOp::ReturnUse(link))).await,
            None => {
                self.change_staff_as((user.clone(), Authority::Listed), StaffOp::ReturnInvitation(link)).await
            }
        }
    }
}
