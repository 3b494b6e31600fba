//! Reads exports: madang's own format (`own`), a Slack workspace, a bulk export of Mattermost, and chats of KakaoTalk.
//!
//! Pure except for files. `madang import` sends the result to a node. Reading order: `export` (what an
//! export is made of), `remarks` and `fields` (what is not imported), `files`, `memory`, then `slack`, `mattermost` and `kakaotalk`.
//!
//! Everything that names something here follows from the export alone, so a second import finds what the first one
//! made: rooms, accounts and messages.

mod error;
mod export;
mod fields;
mod files;
#[doc(hidden)]
pub mod fuzz;
mod kakaotalk;
mod mattermost;
mod memory;
mod names;
mod own;
mod remarks;
mod shifted;
mod slack;
mod sorter;
mod source;

pub use error::ImportError;
pub use export::{
    ChatExport, ExportedFile, ExportedLogin, ExportedMessage, ExportedPerson, ExportedRoom, MemberList,
    PersonKind, ReadOptions,
};
pub use kakaotalk::EXPORTER_NAMES;
pub use names::{identity_in, one_line, other_room_id, room_id_in};
pub use own::{ClusterLimits, OwnFile, OwnSummary, UNFINISHED_EXPORT};
pub use remarks::{LeftOut, Remarks, UnreadFolder, some_of};
pub use shifted::{TimedMessage, shifted_pairs};
pub use sorter::read_range;
