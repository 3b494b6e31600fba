//! Uploading files to rooms, and reading them. Who may read a room may read its files, as long as the message
//! that names them exists.

pub(crate) mod forwards;
mod quota;
pub(crate) mod reading;
pub(crate) mod reported;
pub(crate) mod uploads;
