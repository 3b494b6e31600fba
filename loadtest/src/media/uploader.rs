//! Somebody who uploads pictures and files to a room, one after the other, and sends each.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::{Duration, Instant};

use reqwest::Body;
use serde_json::json;

use super::file_payload::{FilePayload, PART_BYTES};
use super::photo::photo;
use super::run::{MediaExchange, PATIENCE};
use crate::accounts::patiently;
use crate::client::{ClientConnection, ClientError, ClientFile, HttpClient, Pushes, SendAck, UploadStep};
use crate::scenario::PartReporter;

/// From the first byte until it can be sent.
pub(super) const PICTURE: &str = "picture upload";
pub(super) const FILE: &str = "file upload";
/// From the last byte of a file in parts until it can be sent.
pub(super) const STORED: &str = "file stored";
/// Acks of the messages that bring them.
pub(super) const SENT: &str = "file message ack";
/// Bytes that the server took.
pub(super) const UP: &str = "bytes up";
/// Parts that were refused for a while.
pub(super) const REFUSED: &str = "parts refused";

pub(super) struct Uploader {
    /// Number among all people.
    pub(super) user: usize,
    pub(super) room: String,
    pub(super) url: String,
    pub(super) token: String,
    pub(super) http: HttpClient,
    pub(super) exchange: Arc<MediaExchange>,
}

impl Uploader {
    /// Uploads everything, from the end of the calm on.
    pub(super) async fn live(self, mut tell: PartReporter) -> anyhow::Result<()> {
        let MediaExchange { args, limit, .. } = &*self.exchange;
        let (connection, ..) =
            ClientConnection::connect(&self.url, &self.token, Pushes::Ignored, *limit).await?;
        let begin = tell.in_place().await? + args.beside.calm;
        tokio::time::sleep_until(begin.into()).await;
        let (pictures, all) = (args.pictures as usize, args.each());
        for number in 0..all {
            // Some begin with pictures and others with files, so that both are under way all the time.
            let is_picture = (number + self.user) % all < pictures;
            let begun = Instant::now();
            let (row, file, caption) = if is_picture {
                (PICTURE, self.picture(&tell).await?, String::new())
            } else {
                let payload = FilePayload { tag: rand::random(), bytes: args.file_kb as usize * 1_000 };
                (FILE, self.file(&payload, &tell).await?, payload.caption())
            };
            tell.done(row, begun);
            tell.count(row, 1);
            let message = json!({
                "room": self.room, "cid": format!("file-{number}"), "text": caption,
                "content": { "type": file.r#type, "file": file.file },
            });
            let sent = Instant::now();
            patiently(PATIENCE, || connection.call::<SendAck>("send", &message, *limit)).await?;
            tell.done(SENT, sent);
            self.exchange.note_progress();
        }
        Ok(())
    }

    async fn picture(&self, tell: &PartReporter) -> Result<ClientFile, ClientError> {
        let photo = photo(self.exchange.args.picture_kb as usize * 1_000, rand::random());
        self.at_once("photo.jpg", photo, tell).await
    }

    async fn at_once(
        &self,
        name: &str,
        bytes: Vec<u8>,
        tell: &PartReporter,
    ) -> Result<ClientFile, ClientError> {
        let length = bytes.len() as u64;
        let file = patiently(PATIENCE, || self.http.upload(&self.room, name, bytes.clone())).await?;
        tell.count(UP, length);
        Ok(file)
    }

    async fn file(&self, payload: &FilePayload, tell: &PartReporter) -> Result<ClientFile, ClientError> {
        if payload.bytes <= PART_BYTES {
            return self.at_once("noise.bin", payload.whole(), tell).await;
        }
        let bytes = payload.bytes as u64;
        let path = patiently(PATIENCE, || self.http.begin_upload(&self.room, bytes)).await?;
        let mut at = 0;
        loop {
            let piece = payload.piece(usize::try_from(at).unwrap_or(usize::MAX));
            let (begun, is_last) = (Instant::now(), at + piece.len() as u64 == bytes);
            let body = match piece {
                Cow::Borrowed(piece) => Body::from(piece),
                Cow::Owned(piece) => Body::from(piece),
            };
            let step = match self.http.upload_part(&path, at, body).await {
                Err(error) if error.is_temporary() => {
                    tell.failed(FILE, REFUSED, begun, &error);
                    tokio::time::sleep(error.retry_after().unwrap_or(Duration::from_millis(200))).await;
                    patiently(PATIENCE, || self.http.upload_step(&path)).await?
                }
                step => step?,
            };
            match step {
                UploadStep::At(offset) => {
                    tell.count(UP, offset.saturating_sub(at));
                    at = offset;
                }
                UploadStep::Done(file) => {
                    tell.count(UP, bytes - at);
                    if is_last {
                        tell.done(STORED, begun);
                    }
                    return Ok(file);
                }
            }
        }
    }
}
