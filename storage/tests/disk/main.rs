//! The stores on real file systems that run full or lose their power.

#![allow(clippy::expect_used, reason = "a test ends at the first thing that goes wrong")]

mod command;
mod full_disk;
mod power_loss;
