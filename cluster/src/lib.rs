//! The replicated core of madang: raft groups, the rules that they replicate, the placement of rooms and
//! users on them, and a feed of every change.
//!
//! The crate owns consensus (openraft, in `replication/raft` alone). It stands on `madang_link`, the links between
//! nodes, and `madang_rules`, the pure rules for rooms, accounts and the cluster. It knows no clients: the layers above
//! call [`Cluster`] and listen to its feeds.
//!
//! Promises: an answer means durable on a majority; one order per room; a repeated command gets the first
//! answer again; equal commands give equal rows on every replica.
//!
//! Never here: passwords in clear, client JSON, rate limits, presence.
//!
//! Each module uses only those before it: `jobs`, [`replication`], `reads` (the rows of a shard), `peers` (requests between
//! nodes), `clock`, `router` (commands to the leader of a group), `remote_reads`, `leader_tasks`, `backup`, `integrity`,
//! [`placement`], `membership`, `node_parts`, `operators`, `peer_requests`, `start`, [`Cluster`].

#![cfg_attr(test, allow(clippy::cast_possible_truncation, clippy::too_many_lines))]

#[cfg(test)]
mod ailing_tests;
mod backup;
mod clock;
mod cluster;
mod error;
#[cfg(test)]
mod failover_tests;
mod integrity;
mod jobs;
mod leader_tasks;
mod membership;

mod node_parts;
mod operators;
mod options;
mod peer_requests;
mod peers;
pub mod placement;
mod reads;
mod remote_reads;
pub mod replication;
mod router;
mod start;
#[cfg(test)]
mod test_meta;

pub use backup::parts::{BackupChange, BackupRow, unpack_changes, unpack_part};
pub use backup::row_check::{BackupCheck, meta_row, stored_files};
pub use cluster::{Cluster, TRACED};
pub use error::ClusterError;
#[doc(hidden)]
pub use integrity::replica_check::name_program;
pub use jobs::{Job, JobReport, JobReports, JobRun, Jobs};
pub use leader_tasks::shard_changes::ShardChanges;
pub use madang_link::is_gateway;
pub use madang_model::disk_space::{DiskSpace, DiskState};
pub use membership::newcomer::NewcomerPlace;
pub use membership::old_format::FORMAT_OLDEST;
pub use operators::client::Operator;
pub use operators::requests::NOT_A_MEMBER;
pub use options::{
    ClusterOptions, DiskCheckOptions, ENTRY_BYTES, GatewayOptions, PeerOptions, RaftOptions, SplitOptions,
};
pub use peers::backup::{BackupContent, BackupCut, BackupPart, BackupPosition, BackupStage, BackupStep};
pub use peers::clocks::{ClockReport, ClocksBefore, ExpiryCount, RetentionPause};
pub use peers::feed_request::FeedTopic;
#[doc(hidden)]
pub use peers::fuzz::peer_messages;
pub use peers::gateways::GatewayInfo;
pub use peers::health::{ClusterHealth, FileCopying, RelayedLink, StorageHealth};
pub use peers::holdings::{FileCount, FileReporter, NodeFiles, ShardFiles};
pub use peers::message::{ClientLoad, FormatView};
pub use peers::overview::{AutomaticShards, GroupView, NodeView, Overview, SettingsView};
pub use peers::release::NodeRelease;
pub use peers::round_trips::RoundTrip;
pub use peers::service::{PeerService, ServiceId};
pub use peers::shard_usage::ShardUsage;
pub use placement::controller::Shortfalls;
pub use reads::reader::log_page::{EventPage, LogEnd, LogEnds, LogPage};
pub use reads::reader::{
    AuditPosition, CountableMessage, CountedPart, DirectoryEntry, FileEntry, Freshness, Name, NewestReply,
    OpenLiveEntry, RecipientSettings, ReportPosition, ShardReader, SharedRooms, SiblingReaders,
    WebhookPosition,
};
pub use replication::batcher::{CommandResponse, OnResponse};
pub use replication::command_wait::while_committing;
pub use replication::identity::Beginning;
pub use replication::known_leader::Leader;
pub use replication::known_shards::{GrowingTable, KnownShards};
pub use replication::metrics::{ClusterMetrics, PROBE_ROOM};
pub use start::recovery::{RecoveredRows, RecoveredShard, Recovery};
pub use start::restore::Restore;
