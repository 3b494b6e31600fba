//! The flags that all drills have, and the nodes that are started from them.

use std::path::PathBuf;

use clap::Args;

use crate::accounts::fresh_run_id;
use crate::local::{KeepFiles, LOAD_SETTINGS, LocalCluster, server_binary};

/// For drills in which every node must lead shards, and their number must stay.
pub(super) const EIGHT_SHARDS: [(&str, &str); 1] = [("MADANG_RAFT__SHARDS", "8")];

/// For drills in which few users make many requests, or many users sign up.
pub(super) const QUICK_SETUP: [(&str, &str); 4] = [
    ("MADANG_LIMITS__COMMANDS_PER_SECOND", "0"),
    ("MADANG_LIMITS__SEARCHES_PER_MINUTE", "0"),
    ("MADANG_LIMITS__ROOMS_PER_USER_MAX", "100000"),
    ("MADANG_AUTH__ARGON2_ITERATIONS", "1"),
];

#[derive(Debug, Args)]
pub struct DrillSetting {
    /// The server's binary; the default is `MADANG_BIN`, or the one beside this program
    #[arg(long, value_name = "FILE")]
    pub madang: Option<PathBuf>,
    /// Keep the data and logs of the nodes, and print where they are
    #[arg(long)]
    pub keep: bool,
    /// The prefix of all user names and room titles.
    #[arg(skip = fresh_run_id())]
    pub run_id: String,
}

impl DrillSetting {
    /// Nodes that have [`LOAD_SETTINGS`] and `more` settings. None of them is started.
    pub(super) fn prepare(&self, nodes: usize, more: &[(&str, &str)]) -> anyhow::Result<LocalCluster> {
        let files = if self.keep { KeepFiles::Yes } else { KeepFiles::No };
        let settings = [&LOAD_SETTINGS, more].concat();
        LocalCluster::prepare_with(&server_binary(self.madang.clone()), nodes, files, &settings)
    }

    /// Starts such nodes as one cluster, and waits until it is healthy.
    pub(super) async fn start(&self, nodes: usize, more: &[(&str, &str)]) -> anyhow::Result<LocalCluster> {
        let mut cluster = self.prepare(nodes, more)?;
        cluster.start_all().await?;
        Ok(cluster)
    }
}
