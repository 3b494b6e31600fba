//! Answers the requests of imports.

use std::sync::{Arc, Weak};

use bytes::Bytes;
use futures_util::future::BoxFuture;
use madang_cluster::PeerService;

use super::wire::{ImportAnswer, ImportRequest};

use crate::service::command_line::{refusal, respond};
use crate::service::{Service, ServiceError, ServiceShared};

/// The handler of these requests.
pub(in crate::service) struct ImportRequests(Weak<ServiceShared>);

impl ImportRequests {
    pub(in crate::service) fn of(service: &Service) -> Self {
        Self(Arc::downgrade(&service.0))
    }
}

impl PeerService for ImportRequests {
    fn request(&self, _: u64, payload: Bytes) -> BoxFuture<'static, Result<Bytes, String>> {
        respond(&self.0, &payload, |service, request| async move {
            service.yield_to_clients().await;
            match answer(&service, request).await {
                Ok(answer) => Ok(answer),

                Err(error) => Ok(ImportAnswer::Refused(refusal(error)?)),
            }
        })
    }
}

async fn answer(service: &Service, request: ImportRequest) -> Result<ImportAnswer, ServiceError> {
    match request {
        ImportRequest::People { people, taken } => {
            service.end_first_look().await?;
            service.import_people(people, taken).await
        }
        ImportRequest::Merge(rooms) => {
            service.end_first_look().await?;
            service.merge_rooms(rooms).await
        }
        ImportRequest::Describe(accounts) => service.describe_accounts(accounts).await,
        ImportRequest::Blocks(blocks) => service.import_blocks(blocks).await,
        ImportRequest::Forgotten(deleted) => service.forgotten_among(deleted).await,
        ImportRequest::TextBytesMax => Ok(ImportAnswer::Done(service.text_bytes_max() as u64)),
        ImportRequest::Forecast(people) => {
            service.check_transfers_format()?;
            service.forecast_accounts(people).await
        }
        ImportRequest::Log { room, after } => service.present_log(room, after).await,
        ImportRequest::Members { room, after } => service.present_members(room, after).await,
        ImportRequest::BroughtIn { room, after } => service.present_brought_in(room, after).await,
        ImportRequest::CheckBulk(bytes) => {
            service.check_bulk_import(bytes).await.map(|()| ImportAnswer::Done(0))
        }
        ImportRequest::Known(room, messages) => service.known_messages(room, messages).await,
        ImportRequest::BeginFile { room, user, name, bytes } => {
            service.begin_imported_file(room, user, name, bytes).await.map(ImportAnswer::File)
        }
        ImportRequest::WriteFile(room, file, at, bytes) => {
            service.write_imported_file(room, file, at, &bytes).await.map(|_| ImportAnswer::Done(0))
        }
        ImportRequest::Issuers => Ok(service.import_issuers()),
        ImportRequest::Holder(identity) => {
            Ok(ImportAnswer::People(Vec::from_iter(service.identity_holder(&identity).await?)))
        }
        ImportRequest::Grant(user, grant) => {
            service.grant_to_account(&user, grant).await.map(|()| ImportAnswer::Done(0))
        }
        ImportRequest::Pins(room) => {
            let pins = service.readers().of_room(&room).await?.pins(&room).await?.pins;
            Ok(ImportAnswer::Done(pins.len() as u64))
        }
        ImportRequest::CompareAddresses(people) => service.compare_addresses(people).await,
        ImportRequest::NoteAddresses(people) => service.note_addresses(people).await,
    }
}
