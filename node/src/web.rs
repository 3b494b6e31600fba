//! The chat page, the cluster page and the staff page: the files in `node/web`, embedded in the binary.

pub(crate) mod gzip;
pub mod page;
