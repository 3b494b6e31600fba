//! Writes the cluster in madang's own format, one page for each request of an operator's command line.
//!
//! An export has three parts: rooms, blocks, users. The users come last, so that it has everybody whom an earlier line names.
//! It is no snapshot: each page is as it is when it is read. `wire` has the requests and `client` asks them; `rooms`,
//! `messages`, `members` and `users` write the lines.

pub mod client;
mod members;
mod messages;
mod rooms;
mod users;
mod wire;

use std::sync::{Arc, Weak};

use bytes::{Bytes, BytesMut};
use futures_util::future::BoxFuture;
use madang_cluster::PeerService;
use madang_model::id::{RoomId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::StoredFile;
use madang_protocol::transfer::{SourceId, TransferLine};
use madang_rules::command::{Authority, StaffOp};

use super::command_line::{refusal, respond};
use super::import::operator;
use super::{Service, ServiceError, ServiceShared};
use crate::readers::ShardReaders;
use wire::{ExportAnswer, ExportQuestion};
pub use wire::{ExportPage, ExportPosition, ExportScope, RoomExportStage};

/// A page ends once it has so many bytes, or has looked at so many rows.
const PAGE_BYTES: usize = 512 * 1024;
const PAGE_ROWS: usize = 4_000;
/// Bytes of a file in one response.
const FILE_BYTES_AT_ONCE: u64 = 768 * 1024;

/// The handler of the requests of exports.
pub(super) struct ExportRequests(Weak<ServiceShared>);

/// One page while it is written.
struct PageWriter<'a> {
    service: &'a Service,
    readers: &'a ShardReaders,
    scope: &'a ExportScope,
    now_ms: u64,
    page: ExportPage,
    rows_read: usize,
}

impl ExportRequests {
    pub(super) fn of(service: &Service) -> Self {
        Self(Arc::downgrade(&service.0))
    }
}

impl PeerService for ExportRequests {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        respond(&self.0, &payload, |service, request| async move {
            service.yield_to_clients().await;
            let answer = match request {
                ExportQuestion::Begin(scope) => service.begin_export(&scope).await,
                ExportQuestion::Page(scope, position) => service.export_page(&scope, position).await,
                ExportQuestion::File(room, stored, at) => service.export_file(room, stored, at).await,
            };
            answer.or_else(|error| refusal(error).map(ExportAnswer::Refused))
        })
    }
}

impl Service {
    /// Checks the rooms, and writes the export to the audit log.
    async fn begin_export(&self, scope: &ExportScope) -> Result<ExportAnswer, ServiceError> {
        self.check_transfers_format()?;
        let readers = self.readers();
        for room in &scope.rooms {
            let what = match readers.of_room(room).await?.room(room).await? {
                None => format!("there is no room {room}"),
                Some(row) if row.is_secret => {
                    format!("{room} is a secret room, which only its members' devices can read")
                }
                Some(_) => continue,
            };
            return Err(ServiceError::BadRequest { what });
        }
        let field = if scope.has_password_hashes { "exported_with_hashes" } else { "exported" };
        let rooms: Vec<String> = scope.rooms.iter().map(RoomId::to_string).collect();
        let note = StaffOp::NoteSettings {
            change: rand::random(),
            values: vec![(field.to_owned(), rooms.join(" "))],
        };
        self.change_staff_as((operator()?, Authority::Named), note).await?;
        Ok(ExportAnswer::Begun)
    }

    async fn export_page(
        &self,
        scope: &ExportScope,
        position: ExportPosition,
    ) -> Result<ExportAnswer, ServiceError> {
        let readers = &self.readers();
        let page = ExportPage::default();
        let mut writer =
            PageWriter { service: self, readers, scope, now_ms: self.now_ms(), page, rows_read: 0 };
        writer.page.next = match position {
            ExportPosition::Rooms { after } => Some(writer.rooms(after).await?),
            ExportPosition::InRoom(room, part) => Some(writer.room(room, part).await?),
            ExportPosition::Blocks { after } => Some(writer.blocks(after).await?),
            ExportPosition::Users { after } => writer.users(after).await?,
        };
        if readers.completeness().is_stale() {
            return Err(ServiceError::Unavailable(
                "a shard that has a part of the export has no leader".to_owned(),
            ));
        }
        Ok(ExportAnswer::Page(writer.page))
    }

    async fn export_file(
        &self,
        room: RoomId,
        stored: StoredFile,
        at: u64,
    ) -> Result<ExportAnswer, ServiceError> {
        let end = stored.bytes.min(at.saturating_add(FILE_BYTES_AT_ONCE));
        let mut reader = self.open_file(room, stored, at.min(end)..end).await?;
        let mut bytes = BytesMut::new();
        while let Some(part) = reader.next().await? {
            bytes.extend_from_slice(&part);
        }
        Ok(ExportAnswer::File(bytes.freeze()))
    }
}

impl PageWriter<'_> {
    fn write(&mut self, line: &TransferLine) -> Result<(), ServiceError> {
        let text = serde_json::to_string(line).map_err(|error| ServiceError::Internal(error.to_string()))?;
        self.page.lines.push_str(&text);
        self.page.lines.push('\n');
        Ok(())
    }

    fn is_full(&self) -> bool {
        self.page.lines.len() >= PAGE_BYTES || self.rows_read >= PAGE_ROWS
    }
}

fn id_of(name: &impl ToString) -> SourceId {
    SourceId(name.to_string())
}

/// `None`: the name stands for the system, for webhooks or for operators, and is no account.
fn person(user: &UserId) -> Option<SourceId> {
    let is_nobody = user.is_server() || *user == UserId::of_webhooks() || user.as_str() == OPERATOR_NAME;
    (!is_nobody).then(|| id_of(user))
}
