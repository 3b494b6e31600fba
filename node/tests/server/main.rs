//! A whole node in one process, tested over real sockets against docs/protocol.md.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]
#![allow(clippy::cast_possible_truncation, clippy::too_many_lines)]
#![recursion_limit = "256"]

mod accounts;
mod backup;
mod bad_input;
mod bots;
mod checked_http;
mod client;
mod deletion;
mod document;
mod export;
mod files;
mod hook;
mod hot_rooms;
mod http;
mod identities;
mod idle_proxies;
mod inbox;
mod invitations;
mod last_seen;
mod limits;
mod messages;
mod moderation;
mod monitoring;
mod newcomers;
mod node;
mod notifications;
mod older_data;
mod openapi;
mod operators;
mod people;
mod pictures;
mod polls;
mod presence;
mod presence_in_splits;
mod proxies;
mod reading;
mod restart;
mod resume;
mod retention;
mod retries;
mod rights;
mod room_list;
mod room_summary;
mod rooms;
mod safety;
mod saved;
mod search;
mod sending;
mod splits;
mod staff;
mod stolen_keys;
mod stomp;
mod strangers;
mod stream;
#[cfg(debug_assertions)]
mod supervision;
mod tls;
mod unicode;
mod unread_model;
mod web_previews;
mod webhooks;
mod with_pebble;
mod with_seaweedfs;
