//! Puts load on a running madang and checks what comes out of it.
//!
//! Owns: a client of the protocol (`docs/protocol.md`); scenarios, which run against any cluster; drills, which
//! start nodes of their own and kill, restart or overload them; the checker of logs; local nodes; measurements;
//! records of runs, their pages, and how two of them compare. Never: anything of the server, but for how it reads
//! text files. The server is only known by its protocol, so that a mistake in the server's own types cannot hide
//! itself here.
//!
//! Read in this order: [`client`], [`chat`], [`scenario`], [`hot_room`], [`local`], [`drill`], [`checker`],
//! [`measure`], [`report`]. For people who use it: `docs/loadtest.md`.

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

pub mod accounts;
pub mod age;
pub mod benchmark_page;
pub mod chat;
pub mod checker;
pub mod cli;
pub mod client;
pub mod compare;
pub mod drill;
pub mod fetch_storm;
mod flag_values;
mod folder_size;
pub mod goal;
pub mod goose_attack;
pub mod history;
pub mod hold;
pub mod hot_room;
pub mod idle;
pub mod irc;
pub mod join_storm;
pub mod latency;
pub mod life;
pub mod live_stream;
pub mod local;
pub mod measure;
pub mod media;
pub mod meters;
pub mod mixed_day;
mod page;
pub mod presence_flap;
pub mod process;
mod program;
mod push_service;
pub mod reconnect_storm;
pub mod replay;
pub mod report;
pub mod run_outcome;
pub mod scenario;
pub mod scripted_request;
pub mod search;
pub mod spike;
pub mod user_socket;
mod words;

/// For scenarios of one's own: the version that [`user_socket`] fits.
pub use goose;
