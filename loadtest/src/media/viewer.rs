//! A member who reads what others upload: of a picture the small version, as a page shows it, of a file everything.

use std::sync::Arc;
use std::time::Instant;

use serde::Deserialize;

use super::file_payload::FilePayload;
use super::run::{MediaExchange, PATIENCE};
use crate::accounts::patiently;
use crate::client::{ClientConnection, ClientError, HttpClient, Pushes, ServerPush};
use crate::scenario::PartReporter;

/// From asking for its address to the last byte.
pub(super) const SHOWN: &str = "picture read";
pub(super) const READ: &str = "file read";
/// Bytes that came.
pub(super) const DOWN: &str = "bytes down";
/// Files that are not what was uploaded.
pub(super) const CHANGED: &str = "files that came back changed";
/// Pictures that are read as large as they are.
pub(super) const LARGE: &str = "pictures without a smaller version";
/// Pushes that may wait while a file is read.
const FEED_MAX: usize = 10_000;

pub(super) struct Viewer {
    pub(super) room: String,
    pub(super) url: String,
    pub(super) token: String,
    pub(super) http: HttpClient,
    pub(super) exchange: Arc<MediaExchange>,
}

/// A message with a file, as much of it as is wanted.
#[derive(Deserialize)]
struct Brought {
    room: String,
    text: String,
    content: BroughtContent,
}

#[derive(Deserialize)]
struct BroughtContent {
    r#type: String,
    file: String,
    bytes: u64,
}

impl Viewer {
    /// Reads until everything that the room gets was read.
    pub(super) async fn live(self, mut tell: PartReporter) -> anyhow::Result<()> {
        let MediaExchange { args, limit, .. } = &*self.exchange;
        let pushes = Pushes::Plain { max: FEED_MAX };
        let (connection, mut feed, _) =
            ClientConnection::connect(&self.url, &self.token, pushes, *limit).await?;
        tell.in_place().await?;
        let mut read = 0;
        while read < args.each() {
            let Some((_, push)) = feed.next().await else {
                return Err(ClientError::Disconnected(connection.wait_closed().await).into());
            };
            // Most of what is said brings no file.
            if let ServerPush::Other(_, event) = push
                && let Ok(brought) = serde_json::from_value::<Brought>(event)
                && brought.room == self.room
            {
                self.read(&brought, &tell).await?;
                self.exchange.note_progress();
                read += 1;
            }
        }
        Ok(())
    }

    async fn read(&self, brought: &Brought, tell: &PartReporter) -> Result<(), ClientError> {
        let BroughtContent { r#type, file, bytes } = &brought.content;
        let begun = Instant::now();
        let mut address = patiently(PATIENCE, || self.http.file_address(&self.room, file)).await?;
        if r#type == "image" {
            address.push_str("&size=small");
            let read = patiently(PATIENCE, || self.fetch(&address, None, tell)).await?;
            tell.done(SHOWN, begun);
            tell.count(SHOWN, 1);
            if read.is_none_or(|read| read >= *bytes) {
                tell.count(LARGE, 1);
            }
        } else {
            let payload = FilePayload::read(&brought.text);
            let read = patiently(PATIENCE, || self.fetch(&address, payload, tell)).await?;
            tell.done(READ, begun);
            tell.count(READ, 1);
            if payload.is_none_or(|payload| read != Some(payload.bytes as u64)) {
                tell.count(CHANGED, 1);
            }
        }
        Ok(())
    }

    /// Reads what is at an address. Answers how much there is; `None` if it differs from what it has to be.
    async fn fetch(
        &self,
        address: &str,
        payload: Option<FilePayload>,
        tell: &PartReporter,
    ) -> Result<Option<u64>, ClientError> {
        let (mut at, mut same) = (0, true);
        let read = self.http.read_signed(address, |piece| {
            tell.count(DOWN, piece.len() as u64);
            same &= payload.is_none_or(|payload| payload.has(at, piece));
            at += piece.len();
        });
        let read = read.await?;
        Ok(same.then_some(read))
    }
}
