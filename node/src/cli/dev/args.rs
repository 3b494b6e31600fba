//! The flags of `madang dev`.

use std::path::PathBuf;
use std::time::Duration;

use super::plan;
use crate::cli::settings::path;

/// The highest number of nodes. Each takes one port after each base port, so the two ranges must not overlap.
const NODES_MAX: u16 = 9;

fn base_port() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(u16::MAX - NODES_MAX))
}

#[derive(Debug, clap::Args)]
pub(crate) struct DevArgs {
    /// Number of nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=i64::from(NODES_MAX)))]
    pub(crate) nodes: u16,

    /// Folder for the data of all nodes
    #[arg(long, value_name = "FOLDER", default_value = "./madang-dev", value_parser = path())]
    pub(crate) data_dir: PathBuf,

    /// The first node's port for clients; the other nodes use the following ports
    #[arg(long, value_name = "PORT", default_value_t = 7300, value_parser = base_port())]
    pub(crate) http_port: u16,

    /// The first node's port for connections between nodes; the other nodes use the following ports
    #[arg(long, value_name = "PORT", default_value_t = 7400, value_parser = base_port())]
    pub(crate) peer_port: u16,

    /// How long to wait before restarting a node that has exited, such as 3s or 500ms
    #[arg(long, value_name = "TIME", default_value = "3s", value_parser = plan::duration)]
    pub(crate) restart_after: Duration,

    /// Do not restart nodes that have exited
    #[arg(long, conflicts_with = "restart_after")]
    pub(crate) no_restart: bool,

    /// Write each node's log to a file next to its data folder, instead of to the terminal
    #[arg(long)]
    pub(crate) log_files: bool,

    /// File with settings for all nodes (TOML) [default: madang.toml, if it exists here]
    #[arg(long, value_name = "FILE", env = "MADANG_CONFIG", value_parser = path())]
    pub(crate) config: Option<PathBuf>,

    /// A setting for all nodes; may be repeated
    #[arg(long, value_name = "KEY=VALUE")]
    pub(crate) set: Vec<String>,
}
