//! Invitation links: creating, listing and previewing them, and joining a room by one.
//!
//! Where signing up takes an invitation, an admin of the staff can make a link that is one. That is decided when it is
//! made, so no link that is around gains the power by a promotion or by another setting.

use madang_actors::views::RoomView;
use madang_model::id::{LinkCode, LinkId, LinkSecret, RoomId, UserId};
use madang_model::row::{
    AccountState, MemberRow, MemberState, Right, RoomKind, RoomLife, RoomLink, RoomRow, Switch,
};
use madang_protocol::accounts::invitations::SignUpBy;
use madang_rules::command::{BotEntry, ModerationOp, NewcomerOp, Refusal, RoomOp};
use madang_rules::room::links::{admits, link_id};
use madang_rules::room::rights;
use madang_rules::room::rights::RoomAction;

use super::moderation::Expiry;
use crate::service::accounts::NEWCOMERS_SINCE_FORMAT;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};
use crate::standing::{self, AccountStanding};

/// A link, for users who may share it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkView {
    /// The code with which users join.
    pub code: LinkCode,
    /// The link.
    pub link: RoomLink,
    /// Whether people can sign up with it now, where that takes an invitation.
    pub signs_up: bool,
}

/// What a link shows of its room to a user who has it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkPreview {
    /// The room.
    pub room: RoomId,
    /// Its kind.
    pub kind: RoomKind,
    /// Its title.
    pub title: String,
    /// Its topic.
    pub topic: String,
    /// The URL of its picture; empty: none.
    pub picture: String,
    /// How many members have joined.
    pub members: u64,
    /// The caller's row in the room, if there is one.
    pub place: Option<MemberRow>,
}

/// What a link shows to somebody without an account: no id, and nothing that was said.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkCardView {
    /// The room's title.
    pub title: String,
    /// The display name of who made the link.
    pub host: String,
    /// How many members have joined.
    pub members: u64,
    /// Whether who has the link can sign up now.
    pub can_sign_up: bool,
}

impl Service {
    /// Creates a link to a room. `signs_up`: whether it is also an invitation to sign up.
    pub async fn make_link(
        &self,
        caller: &Caller,
        room: RoomId,
        (lasting, uses_max): (Expiry, Option<u32>),
        signs_up: Switch,
    ) -> Result<LinkView, ServiceError> {
        let secret = LinkSecret(rand::random());
        let (until, for_ms) = lasting.end(&self.0.cluster);
        if signs_up == Switch::On {
            self.check_may_make_sign_up_link(caller).await?;
            let make = NewcomerOp::MakeLink { secret, for_ms, uses_max };
            self.change_room(room, &caller.user, RoomOp::Newcomer(make)).await?;
        } else {
            self.moderate(caller, room, ModerationOp::MakeLink { secret, until, uses_max, for_ms }).await?;
        }
        let id = link_id(&secret);
        let row = self.readers().of_room(&room).await?.links(&room).await?;
        let link = row.links.into_iter().find(|link| link.id == id);
        let link = link.ok_or(Refusal::LinkExpired)?;
        Ok(LinkView { code: LinkCode { room, secret }, signs_up: link.signs_up, link })
    }

    async fn check_may_make_sign_up_link(&self, caller: &Caller) -> Result<(), ServiceError> {
        if self.options().sign_up != SignUpBy::Invited {
            let what = "field `sign_up`: links sign up only where auth.sign_up is `invited`".to_owned();
            return Err(ServiceError::BadRequest { what });
        }
        self.check_admin(caller).await.and(self.check_format(NEWCOMERS_SINCE_FORMAT))
    }

    /// Whether the link is an invitation to sign up now.
    async fn signs_up(&self, link: &RoomLink) -> Result<bool, ServiceError> {
        Ok(link.signs_up && self.options().sign_up == SignUpBy::Invited && self.may_invite(&link.by).await?)
    }

    /// A room's valid links: all of them for users who may manage links, otherwise the caller's own.
    pub async fn links(&self, caller: &Caller, room: RoomId) -> Result<Vec<LinkView>, ServiceError> {
        let readers = self.readers();
        readers.allowed(&caller.user, &room, RoomAction::Use(Right::Invite)).await?;
        let (head, place) = readers.visible_room(&caller.user, &room).await?;
        let all = place.is_some_and(|place| rights::allows(&head, &place, RoomAction::ManageLinks));
        let now_ms = self.now_ms();
        let row = readers.of_room(&room).await?.links(&room).await?;
        let links = row.links.into_iter().filter(|link| link.is_open(now_ms));
        let mine: Vec<RoomLink> = links.filter(|link| all || link.by == caller.user).collect();
        let mut views = Vec::with_capacity(mine.len());
        for link in mine {
            let signs_up = self.signs_up(&link).await?;
            views.push(LinkView { code: LinkCode { room, secret: link.secret }, link, signs_up });
        }
        Ok(views)
    }

    /// Revokes a link.
    pub async fn revoke_link(&self, caller: &Caller, room: RoomId, link: LinkId) -> Result<(), ServiceError> {
        self.moderate(caller, room, ModerationOp::RevokeLink(link)).await
    }

    /// The room behind a link. Errors: `LinkExpired` if the caller could not join by it now, also if there is
    /// no such room.
    pub async fn preview(&self, caller: &Caller, code: &LinkCode) -> Result<LinkPreview, ServiceError> {
        let room = code.room;
        let (head, mut link) = self.stored_link(code).await?;
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let place = reader.member(&room, &caller.user).await?;
        if place.as_ref().is_none_or(|place| place.state != MemberState::Joined) {
            let now_ms = self.now_ms();
            let ban = reader.ban(&room, &caller.user).await?.filter(|ban| ban.until.holds(now_ms));
            if let Some(ban) = ban {
                return Err(Refusal::Banned { retry_after_ms: ban.until.remaining_ms(now_ms) }.into());
            }
            if self.holds_unspent_use(&caller.user, room, &link).await? {
                link.uses_max = None;
            }
            self.check_admits(room, &head, &link).await?;
        }
        let (kind, members) = (head.kind, head.joined);
        let (title, topic, picture) = (head.title, head.topic, head.picture);
        Ok(LinkPreview { room, kind, title, topic, picture, members, place })
    }

    /// The same for somebody without an account.
    pub async fn link_card(&self, code: &LinkCode) -> Result<LinkCardView, ServiceError> {
        let (head, link) = self.stored_link(code).await?;
        self.check_admits(code.room, &head, &link).await?;
        let can_sign_up = self.options().sign_up == SignUpBy::Open || self.signs_up(&link).await?;
        let host = self.readers().profile(&link.by).await?.display_name;
        Ok(LinkCardView { title: head.title, host, members: head.joined, can_sign_up })
    }

    /// Refuses a link with which nobody can sign up now. If a use is about to be taken for `user`, the room counts: it may
    /// have counted that name before.
    pub(in crate::service) async fn check_sign_up_link(
        &self,
        code: &LinkCode,
        user: Option<&UserId>,
    ) -> Result<(), ServiceError> {
        let (head, mut link) = self.stored_link(code).await?;
        link.uses_max = link.uses_max.filter(|_| user.is_none() || !link.signs_up);
        self.check_admits(code.room, &head, &link).await?;
        if self.options().sign_up == SignUpBy::Open || self.signs_up(&link).await? {
            return Ok(());
        }
        Err(ServiceError::SignUpClosed(
            "this link opens a room to who has an account; signing up takes an invitation from an admin of this server",
        ))
    }

    async fn stored_link(&self, code: &LinkCode) -> Result<(RoomRow, RoomLink), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&code.room).await?;
        let head = reader.room(&code.room).await?.filter(|head| head.life != RoomLife::Deleted);
        let id = link_id(&code.secret);
        let link = reader.links(&code.room).await?.links.into_iter().find(|link| link.id == id);
        Ok(head.zip(link).ok_or(Refusal::LinkExpired)?)
    }

    /// Refuses a link that is over, or whose maker could not make it anew.
    async fn check_admits(&self, room: RoomId, head: &RoomRow, link: &RoomLink) -> Result<(), ServiceError> {
        let maker = self.readers().of_room(&room).await?.member(&room, &link.by).await?;
        if !admits(head, link, maker.as_ref(), self.now_ms())
            || standing::of_account(&self.0.cluster, &link.by).await? != AccountStanding::Good
        {
            return Err(Refusal::LinkExpired.into());
        }
        Ok(())
    }

    /// Whether the user signed up with the link and has never entered by it, as when a node stopped between the two.
    async fn holds_unspent_use(
        &self,
        user: &UserId,
        room: RoomId,
        link: &RoomLink,
    ) -> Result<bool, ServiceError> {
        let readers = self.readers();
        let reader = readers.of_user(user).await?;
        Ok(link.signs_up
            && reader.user(user).await?.is_some_and(|row| row.state == AccountState::Invited(link.id))
            && reader.user_room(user, &room).await?.is_none()
            && reader.gone_before(user).await? == 0)
    }

    /// Joins a room by a link.
    pub async fn join_by_link(&self, caller: &Caller, code: &LinkCode) -> Result<RoomView, ServiceError> {
        let room = code.room;
        self.check_limits(&self.readers(), &caller.user, &room, MemberState::Joined).await?;
        // A retry finds the caller inside, and must not bring back somebody who is put out just now.
        let inside = self.readers().of_room(&room).await?.member(&room, &caller.user).await?;
        if inside.is_some_and(|row| row.state == MemberState::Joined) {
            return self.readers().room(&caller.user, &room).await;
        }
        // The room knows nothing of its members' accounts, and would admit again whom a used-up link has counted.
        self.preview(caller, code).await?;
        self.enter(caller, room, BotEntry::Link(code.secret)).await.map_err(hide_room)?;
        self.readers().room(&caller.user, &room).await
    }
}

/// The error of a link must not reveal whether the room exists.
pub(in crate::service) fn hide_room(error: ServiceError) -> ServiceError {
    match error {
        ServiceError::Refused(Refusal::NoRoom) => ServiceError::Refused(Refusal::LinkExpired),
        error => error,
    }
}
