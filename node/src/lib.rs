//! The outer layer of a madang node: everything that clients and operators reach directly.
//!
//! It owns the WebSocket edge, the HTTP API, the settings, the command line and the chat page. It makes no
//! decisions about rooms and users: [`operations`] passes requests on to the service in `madang_service`.
//!
//! Reading order: [`serve`] (how a node is put together), [`edge`], [`session`], [`stomp`], [`http`],
//! [`admission`], [`dispatch`], [`operations`], [`forwarding`].

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

pub mod acme;
pub mod admission;
mod answer_body;
pub mod cli;
pub mod client;
mod cluster_settings;
pub mod command_line;
pub mod config;
pub mod content_filter;
mod derived_key;
pub mod dispatch;
pub mod edge;
mod error_cause;
pub mod forwarding;
pub mod http;
pub mod identity;
pub mod import;
pub mod login_rate;
pub mod mail;
pub mod nodes;
pub mod operations;
mod outgoing_http;
mod plural;
pub mod public_http;
pub mod push_services;
pub mod rate_limit;
pub mod serve;
pub mod session;
pub mod stomp;
pub mod telemetry;
pub mod tunables;
pub mod web;
pub mod web_previews;
pub mod webhooks;
