//! The stores on real file systems that run full or lose their power.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

mod command;
mod full_disk;
mod power_loss;
