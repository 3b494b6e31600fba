//! Links between nodes: two of them in one process, over real sockets, with failures in between.

mod asks;
mod exchange;
mod overload;
mod process;
mod proxy;
mod refusals;
mod silence;
mod strangers;
mod support;
mod tls;
