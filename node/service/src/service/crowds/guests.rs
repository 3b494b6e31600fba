//! Watch links, and the guests who use them. A guest has no row, so each request checks the link.

use madang_model::id::{LinkCode, LinkId, LinkSecret, RoomId, SessionId, UserId};
use madang_model::row::{RoomLife, RoomLink, WatchTerms};
use madang_protocol::rooms::moderation::LinkInfo;
use madang_protocol::watching::CreateWatchLink;
use madang_rules::command::{CrowdOp, Refusal, RoomOp};
use madang_rules::room::links::{holds, link_id};

use crate::caller::Caller;
use crate::readers::ShardReaders;
use crate::service::{Service, ServiceError};
use crate::validity::{self, AccountValidity};

/// How long a link is valid unless the request says it: a week.
const VALID_MS: u64 = 7 * 24 * 3_600_000;

pub(super) const NO_LINK: ServiceError = ServiceError::RefusedBecause {
    refusal: Refusal::Forbidden,
    why: "this watch link has ended, or is for another room",
};

impl Service {
    /// Creates a link that lets people watch without an account.
    pub async fn create_watch_link(
        &self,
        caller: &Caller,
        request: CreateWatchLink,
    ) -> Result<LinkInfo, ServiceError> {
        let CreateWatchLink { room, for_ms, files, signals } = request;
        self.check_crowds_format()?;
        let secret = LinkSecret(rand::random());
        let terms = WatchTerms {
            has_files: files == Some(true),
            has_signals: signals == Some(true),
            key: caller.is_server().then_some(caller.session),
        };
        let make = CrowdOp::MakeWatchLink { secret, for_ms: for_ms.map_or(VALID_MS, |ms| ms.get()), terms };
        match self.change_room_for(caller, room, RoomOp::Crowd(make)).await {
            Err(ServiceError::Refused(refusal @ Refusal::FeatureOff)) => {
                let why = "nobody may watch this room: turn `features.preview` on with `set_room` first";
                Err(ServiceError::RefusedBecause { refusal, why })
            }
            made => made,
        }?;
        self.new_link_info(room, &secret).await
    }

    /// The caller who has this code. It has the number 0 until the node gives it that of its address.
    pub async fn authenticate_guest(&self, code: &LinkCode) -> Result<Caller, ServiceError> {
        let link = self.valid_watch_link(&self.readers(), code.room, link_id(&code.secret)).await?;
        let link = link.ok_or(ServiceError::Unauthenticated(
            "this is no watch link, or it has ended: ask for a new one",
        ))?;
        Ok(Caller {
            user: UserId::of_guest(0),
            session: SessionId(link.id.0),
            scopes: None,
            token_until_ms: link.until.end_ms(),
            key: None,
            token_issued_ms: None,
        })
    }

    /// Whether a watch link still holds. Errors: that cannot be told now.
    pub async fn is_watch_link_valid(&self, room: RoomId, link: LinkId) -> Result<bool, ServiceError> {
        Ok(self.valid_watch_link(&self.readers(), room, link).await?.is_some())
    }

    /// The link of a guest, if it lets the guest read this room now.
    pub(in crate::service) async fn link_of_guest(
        &self,
        readers: &ShardReaders,
        guest: &Caller,
        room: RoomId,
    ) -> Result<(LinkCode, WatchTerms), ServiceError> {
        let link = self.valid_watch_link(readers, room, LinkId(guest.session.0)).await?;
        let Some(RoomLink { secret, watch: Some(terms), .. }) = link else {
            return Err(NO_LINK);
        };
        if readers.of_room(&room).await?.room(&room).await?.is_none_or(|row| !row.has_preview()) {
            let why = "only members may read this room now: it is archived, or its `preview` is off";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        Ok((LinkCode { room, secret }, terms))
    }

    /// The same for a guest who wants files.
    pub(in crate::service) async fn code_for_files(
        &self,
        guest: &Caller,
        room: RoomId,
    ) -> Result<LinkCode, ServiceError> {
        let (code, terms) = self.link_of_guest(&self.readers(), guest, room).await?;
        if !terms.has_files {
            let why = "this watch link allows no files: make one with `files`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        Ok(code)
    }

    /// `None`: there is no such watch link, it is over, or its maker could not make it anew.
    async fn valid_watch_link(
        &self,
        readers: &ShardReaders,
        room: RoomId,
        id: LinkId,
    ) -> Result<Option<RoomLink>, ServiceError> {
        let (cluster, reader) = (&self.0.cluster, readers.of_room(&room).await?);
        readers.check_current()?;
        let link = reader.links(&room).await?.links.into_iter().find(|link| link.id == id);
        let Some(link @ RoomLink { watch: Some(terms), .. }) = link else { return Ok(None) };
        let Some(row) = reader.room(&room).await?.filter(|row| row.life != RoomLife::Deleted) else {
            return Ok(None);
        };
        let maker = reader.member(&room, &link.by).await?;
        if !holds(&row, &link, maker.as_ref(), self.now_ms()) {
            return Ok(None);
        }
        let is_maker_valid = match terms.key {
            Some(key) => {
                let keys = validity::current(cluster, cluster.slots().of_user(&link.by)).await?;
                keys.session(&link.by, &key).await?.is_some()
            }
            None => validity::of_account(cluster, &link.by).await? == AccountValidity::Good,
        };
        validity::check_confirmed(cluster, link.made_ms)?;
        Ok(is_maker_valid.then_some(link))
    }
}
