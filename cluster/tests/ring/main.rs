//! Several nodes in one process, linked over loopback.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

mod absence;
mod backup;
mod commands;
mod damage;
mod feed;
mod grow;
mod lead_region;
mod retention;
mod splits;
mod support;
mod sweep;
