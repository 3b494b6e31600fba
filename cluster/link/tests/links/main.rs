//! Links between nodes: two of them in one process, over real sockets, with failures in between.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]

mod asks;
mod exchange;
mod overload;
mod process;
mod proxy;
mod refusals;
mod relay;
mod silence;
mod slow_line;
mod strangers;
mod support;
mod tls;
