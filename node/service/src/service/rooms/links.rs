//! Invitation links: creating, listing and previewing them, and joining a room by one.
//!
//! Where signing up takes an invitation, an admin of the staff can make a link that is one. That is decided when it is
//! made, so no link that is around gains the power by a promotion or by another setting.

use madang_model::id::{LinkCode, LinkSecret, RoomId, UserId};
use madang_model::row::{AccountState, MemberState, Right, RoomLife, RoomLink, RoomRow, Until};
use madang_protocol::accounts::invitations::SignUpBy;
use madang_protocol::fields::{DurationMs, LinkUses};
use madang_protocol::rooms::moderation::{
    ByCode, CreateLink, LinkCard, LinkInfo, Links, Preview, RevokeLink,
};
use madang_protocol::rooms::{InRoom, Room};
use madang_protocol::rows::{room_picture_path, until_ms};
use madang_protocol::watching::GuestRights;
use madang_rules::command::{BotEntry, ModerationOp, NewcomerOp, Refusal, RoomOp};
use madang_rules::room::links::{admits, link_id};
use madang_rules::room::rights;
use madang_rules::room::rights::RoomAction;

use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};
use crate::validity::{self, AccountValidity};

impl Service {
    /// Creates a link to a room. With `sign_up` it is also an invitation to sign up.
    pub async fn create_link(&self, caller: &Caller, request: CreateLink) -> Result<LinkInfo, ServiceError> {
        let (room, uses_max) = (request.room, request.uses_max.map(LinkUses::get));
        let secret = LinkSecret(rand::random());
        let for_ms = request.for_ms.map(DurationMs::get);
        if request.sign_up == Some(true) {
            self.check_may_make_sign_up_link(caller).await?;
            let make = NewcomerOp::MakeLink { secret, for_ms, uses_max };
            self.change_room_for(caller, room, RoomOp::Newcomer(make)).await?;
        } else {
            let make = ModerationOp::MakeLink { secret, until: Until::FOREVER, uses_max, for_ms };
            self.moderate(caller, room, make).await?;
        }
        self.new_link_info(room, &secret).await
    }

    /// The link that was just made.
    pub(in crate::service) async fn new_link_info(
        &self,
        room: RoomId,
        secret: &LinkSecret,
    ) -> Result<LinkInfo, ServiceError> {
        let id = link_id(secret);
        let row = self.readers().of_room(&room).await?.links(&room).await?;
        let link = row.links.into_iter().find(|link| link.id == id);
        let link = link.ok_or(Refusal::LinkExpired)?;
        Ok(link_info(room, link.signs_up, link))
    }

    async fn check_may_make_sign_up_link(&self, caller: &Caller) -> Result<(), ServiceError> {
        if self.sign_up_by() != SignUpBy::Invited {
            let what = "field `sign_up`: links sign up only where auth.sign_up is `invited`".to_owned();
            return Err(ServiceError::BadRequest { what });
        }
        self.check_admin(caller).await?;
        self.check_is_fresh(caller).await
    }

    /// Whether the link is an invitation to sign up now.
    async fn signs_up(&self, link: &RoomLink) -> Result<bool, ServiceError> {
        Ok(link.signs_up && self.sign_up_by() == SignUpBy::Invited && self.may_invite(&link.by).await?)
    }

    /// A room's valid links: all of them for users who may manage links, otherwise the caller's own.
    pub async fn links(&self, caller: &Caller, InRoom { room }: InRoom) -> Result<Links, ServiceError> {
        let readers = self.readers();
        readers.allowed(&caller.user, &room, RoomAction::Use(Right::Invite)).await?;
        let (room_row, member_row) = readers.visible_room(&caller.user, &room).await?;
        let all = member_row.is_some_and(|row| rights::allows(&room_row, &row, RoomAction::ManageLinks));
        let now_ms = self.now_ms();
        let row = readers.of_room(&room).await?.links(&room).await?;
        let links = row.links.into_iter().filter(|link| link.is_open(now_ms));
        let mine: Vec<RoomLink> = links.filter(|link| all || link.by == caller.user).collect();
        let mut links = Vec::with_capacity(mine.len());
        for link in mine {
            let sign_up = self.signs_up(&link).await?;
            if sign_up {
                self.check_is_fresh(caller).await?;
            }
            links.push(link_info(room, sign_up, link));
        }
        Ok(Links { links })
    }

    /// Revokes a link.
    pub async fn revoke_link(&self, caller: &Caller, request: RevokeLink) -> Result<(), ServiceError> {
        let RevokeLink { room, link } = request;
        self.moderate(caller, room, ModerationOp::RevokeLink(link)).await
    }

    /// The room behind a link. Errors: `LinkExpired` if the caller could not join by it now, also if there is
    /// no such room.
    pub async fn preview_link(&self, caller: &Caller, request: ByCode) -> Result<Preview, ServiceError> {
        let ByCode { code } = request;
        let room = code.room;
        let (room_row, mut link) = self.stored_link(&code).await?;
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let member_row = reader.member(&room, &caller.user).await?;
        let joined = member_row.is_some_and(|row| row.state == MemberState::Joined);
        if !joined {
            let now_ms = self.now_ms();
            let ban = reader.ban(&room, &caller.user).await?.filter(|ban| ban.until.holds(now_ms));
            if let Some(ban) = ban {
                return Err(Refusal::Banned { retry_after_ms: ban.until.remaining_ms(now_ms) }.into());
            }
            if self.holds_unspent_use(&caller.user, room, &link).await? {
                link.uses_max = None;
            }
            self.check_admits(room, &room_row, &link).await?;
        }
        let (kind, members, picture_path) =
            (room_row.kind.into(), room_row.joined, room_picture_path(room, &room_row.picture));
        let (title, topic, picture) = (room_row.title, room_row.topic, room_row.picture);
        Ok(Preview {
            room,
            kind,
            title,
            topic,
            picture,
            picture_path,
            members,
            joined,
            secret: room_row.is_secret,
        })
    }

    /// The same for somebody without an account.
    pub async fn link_card(&self, ByCode { code }: ByCode) -> Result<LinkCard, ServiceError> {
        let (room_row, link) = self.stored_link(&code).await?;
        self.check_admits(code.room, &room_row, &link).await?;
        let sign_up = self.sign_up_by() == SignUpBy::Open || self.signs_up(&link).await?;
        let host = self.readers().profile(&link.by).await?.display_name;
        Ok(LinkCard { title: room_row.title, host, members: room_row.joined, sign_up })
    }

    /// Refuses a link with which nobody can sign up now. If a use is about to be taken for `user`, the room counts: it may
    /// have counted that name before.
    pub(in crate::service) async fn check_sign_up_link(
        &self,
        policy: SignUpBy,
        code: &LinkCode,
        user: Option<&UserId>,
    ) -> Result<(), ServiceError> {
        let (room_row, mut link) = self.stored_link(code).await?;
        link.uses_max = link.uses_max.filter(|_| user.is_none() || !link.signs_up);
        self.check_admits(code.room, &room_row, &link).await?;
        if policy == SignUpBy::Open || self.signs_up(&link).await? {
            return Ok(());
        }
        Err(ServiceError::SignUpClosed(
            "this link opens a room to who has an account; signing up takes an invitation from an admin of this server",
        ))
    }

    async fn stored_link(&self, code: &LinkCode) -> Result<(RoomRow, RoomLink), ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&code.room).await?;
        let room_row = reader.room(&code.room).await?.filter(|row| row.life != RoomLife::Deleted);
        let id = link_id(&code.secret);
        let link = reader.links(&code.room).await?.links.into_iter().find(|link| link.id == id);
        if link.as_ref().is_some_and(|link| link.watch.is_some()) {
            let why = "this is a watch link, which admits nobody: use its code in place of a token, or ask for an invitation";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::LinkExpired, why });
        }
        Ok(room_row.zip(link).ok_or(Refusal::LinkExpired)?)
    }

    /// Refuses a link that is over, or whose maker could not make it anew.
    async fn check_admits(
        &self,
        room: RoomId,
        room_row: &RoomRow,
        link: &RoomLink,
    ) -> Result<(), ServiceError> {
        let maker = self.readers().of_room(&room).await?.member(&room, &link.by).await?;
        if !admits(room_row, link, maker.as_ref(), self.now_ms())
            || validity::of_account(&self.0.cluster, &link.by).await? != AccountValidity::Good
        {
            return Err(Refusal::LinkExpired.into());
        }
        Ok(validity::check_confirmed(&self.0.cluster, link.made_ms)?)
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
    pub async fn join_link(&self, caller: &Caller, ByCode { code }: ByCode) -> Result<Room, ServiceError> {
        let room = code.room;
        self.check_limits(&self.readers(), &caller.user, &room, MemberState::Joined).await?;
        // A retry finds the caller inside, and must not bring back somebody who is put out just now.
        let inside = self.readers().of_room(&room).await?.member(&room, &caller.user).await?;
        if inside.is_some_and(|row| row.state == MemberState::Joined) {
            return self.changed_room(caller, room).await;
        }
        // The room knows nothing of its members' accounts, and would admit again whom a used-up link has counted.
        self.preview_link(caller, ByCode { code }).await?;
        self.enter(caller, room, BotEntry::Link(code.secret)).await.map_err(hide_room)?;
        self.changed_room(caller, room).await
    }
}

fn link_info(room: RoomId, sign_up: bool, link: RoomLink) -> LinkInfo {
    let RoomLink { id, secret, by, made_ms, until, uses, uses_max, watch, .. } = link;
    let watch = watch.map(|terms| GuestRights { files: terms.has_files, signals: terms.has_signals });
    let code = LinkCode { room, secret };
    LinkInfo {
        link: id,
        code,
        by,
        created_ms: made_ms,
        until_ms: until_ms(until),
        uses,
        uses_max,
        sign_up,
        watch,
    }
}

/// The error of a link must not reveal whether the room exists.
pub(in crate::service) fn hide_room(error: ServiceError) -> ServiceError {
    match error {
        ServiceError::Refused(Refusal::NoRoom) => ServiceError::Refused(Refusal::LinkExpired),
        error => error,
    }
}
