//! Uploaded files: what they are, made safe and small to look at.
//!
//! [`prepare()`] takes a file from a stranger. It finds out its type, removes the place where it was taken or
//! says that it may be left, and makes previews of pictures. The upload itself never changes; what must differ is a new file. [`file_name()`]
//! makes a name fit to be shown. [`thumbnail()`] makes a small copy of a picture in memory.
//!
//! Guarantees:
//! - Only the system's errors are errors. A damaged, hostile or unknown file is a file without preview.
//! - Memory and time are bounded by [`MediaLimits`], whatever a file claims to be. Files are read in pieces; only
//!   pictures within the limits are decoded.
//! - Pictures keep their quality: metadata is cut out around them, and nothing is encoded again.
//! - No type that a browser would run is given to a file.
//!
//! Never here: where files are kept, who may see them, and how they are sent. The crate depends on nothing else
//! of the project, and only this crate uses `image`.
//!
//! Reading order: `prepare`, `file_type`, `probe`, `edits`, `preview`, `thumbnail`; `file_name` stands alone.

mod error;
mod prepare;

mod file_type;

mod probe;

mod edits;
mod fields;
mod source;

mod preview;

mod thumbnail;

mod file_name;

pub use error::MediaError;
pub use file_name::file_name;
pub use file_type::{MediaKind, may_have_location};
pub use prepare::{PreparedFile, UploadedFile, prepare};
pub use preview::{MediaLimits, Preview, PreviewSize};
pub use thumbnail::{Thumbnail, is_heic, thumbnail, thumbnail_within};
