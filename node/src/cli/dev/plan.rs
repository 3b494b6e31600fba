//! The nodes of `madang dev`: their addresses, folders, files and command lines.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::args::DevArgs;
use crate::cli::settings::non_empty_path;
use crate::command_line::quoted;
use crate::config::ConfigError;

/// The settings of one run of `madang dev`.
#[derive(Debug, Clone)]
pub(super) struct DevPlan {
    data_dir: PathBuf,
    nodes: u16,
    http_port: u16,
    peer_port: u16,
    config: Option<PathBuf>,
    set: Vec<String>,
}

impl DevPlan {
    /// Errors: the port ranges for clients and for nodes overlap.
    pub(super) fn new(args: DevArgs) -> Result<Self, ConfigError> {
        let DevArgs { nodes, data_dir, http_port, peer_port, config, set, .. } = args;
        if http_port.abs_diff(peer_port) < nodes {
            let why = format!(
                "--http-port {http_port} and --peer-port {peer_port} are too close: {nodes} nodes need {nodes} \
                 consecutive ports from each of them"
            );
            return Err(ConfigError::Invalid(vec![why]));
        }
        Ok(Self { data_dir, nodes, http_port, peer_port, config: non_empty_path(config), set })
    }

    /// The numbers of the nodes: 1, 2, 3 …
    pub(super) fn numbers(&self) -> std::ops::RangeInclusive<u16> {
        1..=self.nodes
    }

    /// The folder with the data of all nodes.
    pub(super) fn folder(&self) -> &Path {
        &self.data_dir
    }

    /// A node's address for clients.
    pub(super) fn http(&self, number: u16) -> String {
        at(self.http_port, number)
    }

    /// A node's address for other nodes.
    pub(super) fn peer(&self, number: u16) -> String {
        at(self.peer_port, number)
    }

    /// A node's data folder.
    pub(super) fn data(&self, number: u16) -> PathBuf {
        self.data_dir.join(format!("node-{number}"))
    }

    /// The file that a node writes when it is ready.
    pub(super) fn ready_file(&self, number: u16) -> PathBuf {
        self.data_dir.join(format!("node-{number}.ready"))
    }

    /// The log file of a node.
    pub(super) fn log_file(&self, number: u16) -> PathBuf {
        self.data_dir.join(format!("node-{number}.log"))
    }

    /// The arguments that start a node.
    pub(super) fn arguments(&self, number: u16) -> Vec<OsString> {
        let seeds: Vec<String> = self.numbers().map(|each| self.peer(each)).collect();
        let mut words: Vec<OsString> = vec!["serve".into()];
        let mut flag = |name: &str, value: OsString| words.extend([name.into(), value]);
        if let Some(file) = &self.config {
            flag("--config", file.into());
        }
        flag("--data-dir", self.data(number).into());
        flag("--http-listen", self.http(number).into());
        flag("--peer-listen", self.peer(number).into());
        flag("--seeds", seeds.join(",").into());
        for pair in &self.set {
            flag("--set", pair.into());
        }
        words
    }

    /// The same as a command line for a shell.
    pub(super) fn command_line(&self, number: u16) -> String {
        let words = self.arguments(number).into_iter().map(|word| quoted(&word.to_string_lossy()));
        std::iter::once("madang".to_owned()).chain(words).collect::<Vec<_>>().join(" ")
    }
}

fn at(base: u16, number: u16) -> String {
    format!("127.0.0.1:{}", base.saturating_add(number.saturating_sub(1)))
}

/// Reads `3s` or `500ms`.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    let wrong = || format!("`{text}` is not a time such as 3s or 500ms");
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let number: u32 = digits.parse().map_err(|_| wrong())?;
    match text.get(digits.len()..) {
        Some("ms") => Ok(Duration::from_millis(number.into())),
        Some("s") => Ok(Duration::from_secs(number.into())),
        _ => Err(wrong()),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        args: DevArgs,
    }

    pub(in super::super) fn plan(line: &str) -> DevPlan {
        try_plan(line).unwrap()
    }

    fn try_plan(line: &str) -> Result<DevPlan, ConfigError> {
        DevPlan::new(Line::try_parse_from(line.split(' ')).unwrap().args)
    }

    #[test]
    fn every_node_knows_all_seeds_and_has_its_own_ports_and_folder() {
        let plan = plan("dev --data-dir yard --set raft.shards=4");
        assert_eq!(
            plan.command_line(2),
            "madang serve --data-dir yard/node-2 --http-listen 127.0.0.1:7301 --peer-listen 127.0.0.1:7401 \
             --seeds 127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402 --set raft.shards=4"
        );
    }

    #[test]
    fn what_a_shell_would_take_apart_is_quoted() {
        assert_eq!(quoted("a folder"), "'a folder'");
        assert_eq!(quoted("it's"), r"'it'\''s'");
        assert_eq!(quoted(""), "''");
    }

    #[test]
    fn ports_that_run_into_each_other_are_refused() {
        let message = try_plan("dev --http-port 7400 --peer-port 7402").unwrap_err().to_string();
        assert!(message.contains("too close"), "{message}");
        try_plan("dev --nodes 2 --http-port 7400 --peer-port 7402").unwrap();
        assert!(Line::try_parse_from(["dev", "--nodes", "10"]).is_err());
        assert!(Line::try_parse_from(["dev", "--http-port", "65535"]).is_err());
    }

    #[test]
    fn times_have_a_unit() {
        assert_eq!(duration("3s"), Ok(Duration::from_secs(3)));
        assert_eq!(duration("500ms"), Ok(Duration::from_millis(500)));
        for wrong in ["3", "s", "3m", "-1s", "3 s", ""] {
            assert!(duration(wrong).is_err(), "{wrong}");
        }
    }
}
