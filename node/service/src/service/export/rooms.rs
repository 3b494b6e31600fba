//! The rooms of an export, in the order of their ids, each with its parts.

use madang_cluster::ShardReader;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Feature, PictureRow, Right, RoomChange, RoomKind, RoomLife, RoomRow, ServerRoomRow};
use madang_protocol::custom::Custom;
use madang_protocol::rooms::settings::Changed;
use madang_protocol::rows::switch;
use madang_protocol::transfer::{BanLine, RoomLine, SourceId, TransferLine};

use super::wire::{ExportPosition, RoomExportStage};
use super::{PageWriter, id_of, person};
use crate::service::ServiceError;

/// Rooms, or bans of one, that are listed at once.
const LISTED_AT_ONCE: usize = 256;
/// What a small room costs, in rows.
const ROWS_OF_ROOM: usize = 10;

/// A room whose parts are written.
pub(super) struct ExportedRoomRows<'a> {
    pub(super) reader: &'a ShardReader,
    pub(super) id: RoomId,
    pub(super) head: RoomRow,
}

impl PageWriter<'_> {
    pub(super) async fn rooms(&mut self, after: Option<RoomId>) -> Result<ExportPosition, ServiceError> {
        let mut position = ExportPosition::Blocks { after: None };
        for id in self.rooms_after(after).await? {
            position = self.whole_room(id).await?;
            if self.is_full() {
                break;
            }
        }
        Ok(position)
    }

    async fn rooms_after(&self, after: Option<RoomId>) -> Result<Vec<RoomId>, ServiceError> {
        let mut rooms: Vec<RoomId> =
            self.scope.rooms.iter().copied().filter(|room| Some(*room) > after).collect();
        if self.scope.rooms.is_empty() {
            for shard in self.readers.shards() {
                rooms.extend(self.readers.of(shard).await?.rooms_after(after, LISTED_AT_ONCE).await?);
            }
        }
        rooms.sort_unstable();
        rooms.dedup();
        rooms.truncate(LISTED_AT_ONCE);
        Ok(rooms)
    }

    async fn whole_room(&mut self, id: RoomId) -> Result<ExportPosition, ServiceError> {
        self.rows_read += ROWS_OF_ROOM;
        let done = ExportPosition::Rooms { after: Some(id) };
        let reader = self.readers.of_room(&id).await?;
        let Some(head) = reader.room(&id).await? else { return Ok(done) };
        if head.life == RoomLife::Deleted {
            // A chat with oneself goes with its account.
            if head.kind != RoomKind::Direct {
                self.write(&TransferLine::Room(Box::new(RoomLine {
                    id: id_of(&id),
                    deleted: true,
                    ..RoomLine::default()
                })))?;
            }
            return Ok(done);
        }
        if head.is_secret {
            self.page.secret_rooms += 1;
            return Ok(done);
        }
        let server = if head.has_server_row { reader.server_room(&id).await? } else { None };
        self.write(&TransferLine::Room(Box::new(room_line(id, &head, server.unwrap_or_default()))))?;
        self.page.rooms += 1;
        self.parts(&ExportedRoomRows { reader, id, head }, RoomExportStage::Messages { after: 0 }).await
    }

    /// Goes on in a room that an earlier page has begun.
    pub(super) async fn room(
        &mut self,
        id: RoomId,
        part: RoomExportStage,
    ) -> Result<ExportPosition, ServiceError> {
        let reader = self.readers.of_room(&id).await?;
        match reader.room(&id).await?.filter(|head| head.life != RoomLife::Deleted) {
            Some(head) => self.parts(&ExportedRoomRows { reader, id, head }, part).await,
            None => Ok(ExportPosition::Rooms { after: Some(id) }),
        }
    }

    async fn parts(
        &mut self,
        room: &ExportedRoomRows<'_>,
        mut part: RoomExportStage,
    ) -> Result<ExportPosition, ServiceError> {
        while !self.is_full() {
            part = match part {
                RoomExportStage::Messages { after } => self.messages(room, after).await?,
                RoomExportStage::Members { after } => self.members(room, after).await?,
                RoomExportStage::Bans { after } => match self.bans(room, after).await? {
                    None => return Ok(ExportPosition::Rooms { after: Some(room.id) }),
                    after => RoomExportStage::Bans { after },
                },
            };
        }
        Ok(ExportPosition::InRoom(room.id, part))
    }

    /// Returns the user after whom more may follow.
    async fn bans(
        &mut self,
        room: &ExportedRoomRows<'_>,
        after: Option<UserId>,
    ) -> Result<Option<UserId>, ServiceError> {
        if room.head.bans == 0 {
            return Ok(None);
        }
        let bans = room.reader.bans(&room.id, after.as_ref(), LISTED_AT_ONCE).await?;
        self.rows_read += bans.len();
        let last = bans.last().map(|(user, _)| user.clone());
        for (user, ban) in bans {
            if let Some(user) = person(&user)
                && ban.until.holds(self.now_ms)
            {
                let (by, until_ms) = (person(&ban.by), ban.until.end_ms());
                self.write(&TransferLine::Ban(BanLine {
                    room: id_of(&room.id),
                    user,
                    by,
                    at_ms: ban.at_ms,
                    until_ms,
                    reason: ban.reason,
                    lifted: false,
                }))?;
            }
        }
        Ok(last)
    }
}

fn room_line(id: RoomId, head: &RoomRow, server: ServerRoomRow) -> RoomLine {
    let mut line = RoomLine {
        id: id_of(&id),
        kind: Some(head.kind.into()),
        created_ms: Some(head.created_ms),
        custom: server.custom.and_then(|custom| Custom::stored(&custom.0)),
        ..RoomLine::default()
    };
    if let Some((one, other)) = &head.pair {
        line.users = vec![id_of(one), id_of(other)];
        line.users.dedup();
        return line;
    }
    let is_open = head.kind == RoomKind::Open;
    let features = Feature::ALL.into_iter().filter(|feature| is_open || *feature != Feature::Preview);
    let features = features.map(|feature| (feature, switch(head.features.has(feature)))).collect();
    let rights = Right::ALL.into_iter().map(|right| (right, head.rights.least(right))).collect();
    let settings = Changed::new(id, RoomChange { features, rights, ..RoomChange::default() });
    let has_address = !head.picture.is_empty() && PictureRow::id_in(&head.picture).is_none();
    RoomLine {
        key: server.key.map(SourceId),
        title: head.title.clone(),
        topic: head.topic.clone(),
        picture: has_address.then(|| head.picture.clone()),
        features: settings.features,
        rights: settings.rights,
        slow_mode_s: head.slow_mode_s,
        places_max: Some(head.places_max),
        retention_days: head.retention.own.days,
        retention_messages: head.retention.own.messages,
        frozen: head.is_frozen,
        signals: if is_open { head.signals.clone() } else { Vec::new() },
        archived: head.life == RoomLife::Archived,
        complete: true,
        ..line
    }
}
