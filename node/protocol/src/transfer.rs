//! The file with which a product moves in and out: JSON Lines, as `madang export` writes and `madang import` reads them.
//! `docs/operating/transfer.md` is its manual.
//!
//! `lines` has the types, `reading` checks one line by itself, and `schema` describes them as JSON Schema. Whether the lines
//! of a file fit together is the importer's business.

mod lines;
mod reading;
mod schema;
#[cfg(test)]
mod tests;

pub use lines::{
    Attachment, AttachmentKind, BanLine, BlockLine, ForwardedFrom, HeaderLine, MemberLine, MemberPresence,
    MessageLine, OpaqueData, PollWithResult, ReactionUsers, RoomLine, SourceId, ThreadReadState,
    TransferLine, UserLine,
};
pub use schema::json_schema;

/// The version of the format.
pub const TRANSFER_VERSION: u32 = 1;
/// The longest text of a message, in bytes.
pub const TRANSFER_TEXT_BYTES_MAX: usize = 256 * 1024;
/// The most reactions to one message.
pub const TRANSFER_REACTIONS_MAX: usize = 10_000;
