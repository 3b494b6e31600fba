//! Nodes that a run starts for itself, instead of using those at `--url`, and whether the nodes are a closed server.

use std::path::PathBuf;

use anyhow::bail;
use clap::Args;
use serde_json::{Map, Value};

use crate::accounts::LoadProduct;
use crate::local::{KeepFiles, LocalCluster, server_binary};

#[derive(Debug, Args)]
pub(super) struct OwnNodesArgs {
    /// Start a cluster of this many nodes on this machine, use it instead of `--url`, and stop it afterwards
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=9))]
    own_nodes: Option<u32>,
    /// The server's binary for `--own-nodes`; the default is `MADANG_BIN`, or the one beside this program
    #[arg(long, value_name = "FILE")]
    madang: Option<PathBuf>,
    /// Set a cluster-wide value on the nodes of `--own-nodes`, as `madang tune` does; may be repeated
    #[arg(long, value_name = "NAME=VALUE", value_parser = tunable, requires = "own_nodes")]
    tune: Vec<(String, u64)>,
    /// Run against a closed server: a server key creates the users, and the load tester signs their tokens. It closes
    /// the nodes of `--own-nodes`. For others it needs `MADANG_KEY`, `MADANG_JWT__ISSUER`, `MADANG_JWT__AUDIENCE` and
    /// `MADANG_JWT__SECRET_FILE`
    #[arg(long)]
    closed_server: bool,
}

impl OwnNodesArgs {
    /// How many nodes the run starts for itself.
    pub(super) fn count(&self) -> Option<usize> {
        self.own_nodes.and_then(|count| usize::try_from(count).ok())
    }

    /// Starts them, and tells how many there are; `None` if none are wanted. So many more are `spare`: they can join later.
    pub(super) async fn start(
        &self,
        settings: &[(&str, &str)],
        spare: usize,
    ) -> anyhow::Result<Option<(LocalCluster, usize)>> {
        let Some(count) = self.count() else {
            if self.closed_server {
                LoadProduct::from_environment()?.install()?;
            }
            return Ok(None);
        };
        let madang = server_binary(self.madang.clone());
        let mut cluster = LocalCluster::prepare_with(&madang, count + spare, KeepFiles::No, settings)?;
        if self.closed_server {
            LoadProduct::close(&mut cluster)?;
        }
        if let Err(error) = cluster.start_first(count).await {
            cluster.keep_files();
            bail!(error);
        }
        if self.closed_server {
            LoadProduct::of_own(&cluster)?.install()?;
        }
        if !self.tune.is_empty() {
            let values = self.tune.iter().map(|(name, value)| (name.clone(), Value::from(*value)));
            cluster.tune(&Value::Object(values.collect::<Map<_, _>>())).await?;
        }
        Ok(Some((cluster, count)))
    }
}

fn tunable(text: &str) -> Result<(String, u64), String> {
    let (name, value) = text.split_once('=').ok_or("say NAME=VALUE, such as shed.heads=100000")?;
    let value = value.parse().map_err(|_| format!("{value} is no whole number"))?;
    Ok((name.to_owned(), value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tunable_is_a_name_and_a_whole_number() {
        assert_eq!(tunable("shed.heads=7"), Ok(("shed.heads".to_owned(), 7)));
        assert!(tunable("shed.heads").unwrap_err().contains("NAME=VALUE"));
        assert!(tunable("shed.heads=many").unwrap_err().contains("many"));
    }
}
