//! Requests and responses of uploaded files. The bytes themselves go over HTTP: see `node/src/http/files.rs`.

use std::collections::BTreeMap;

use madang_model::id::{FileId, RoomId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::fields::Check;

/// How many addresses one request may ask for.
const ADDRESSES_MAX: usize = 100;

/// Asks for addresses at which a browser can show files of a room.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GetFileAddresses {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The files, up to 100.
    #[schema(value_type = Vec<String>, max_items = 100)]
    pub files: Vec<FileId>,
}

impl Check for GetFileAddresses {
    fn check(&self) -> Result<(), String> {
        if self.files.len() > ADDRESSES_MAX {
            return Err(format!("field `files`: up to {ADDRESSES_MAX} at once"));
        }
        Ok(())
    }
}

/// Addresses of files. They need no token, and stay the same for an hour.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct FileAddresses {
    /// For each file id, a path that every node serves. Append `&size=small` or `&size=large` for a smaller picture, or
    /// `&download=1` for a download.
    #[schema(value_type = BTreeMap<String, String>)]
    pub addresses: BTreeMap<FileId, String>,
    /// For how many milliseconds the paths are valid, at least.
    pub valid_ms: u64,
}

/// What a file is sent as: the `type` of the message's `content`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SentAs {
    /// A picture.
    Image,
    /// Sound.
    Voice,
    /// Any other file.
    File,
}

/// A file that was uploaded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct UploadedFile {
    /// Its id, for `content.file` of a message.
    #[schema(value_type = String)]
    pub file: FileId,
    /// The `content.type` with which to send it.
    pub r#type: SentAs,
    /// Its name.
    pub name: String,
    /// Its MIME type, detected from its content.
    pub mime: String,
    /// Its size in bytes.
    pub bytes: u64,
    /// The width in pixels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub width: Option<u32>,
    /// The height in pixels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub height: Option<u32>,
    /// The playing time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duration_ms: Option<u64>,
    /// Whether it is a picture or video that may still contain the location where it was taken. If so, ask the user
    /// before you send it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub may_have_location: bool,
}
