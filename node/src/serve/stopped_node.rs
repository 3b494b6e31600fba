//! Opens the folder of another node, which does not run.

use std::path::Path;

use anyhow::{Context, ensure};
use madang_storage::{LogStore, StateStore};

use super::options;
use crate::config::Config;

/// Opens the stores in `folder`, and creates none. Errors: the node still runs, or this is not its folder.
pub(crate) fn open_stopped_node(config: &Config, folder: &Path) -> anyhow::Result<(LogStore, StateStore)> {
    let (log, state, name) = (folder.join("log"), folder.join("state"), folder.display());
    let is_store = |path: &Path| path.join("CURRENT").is_file();
    ensure!(
        is_store(&log) && is_store(&state),
        "{name} is not the data folder of a node: it lacks `log` or `state`"
    );
    let memory = options::memory(config);
    let open = || -> anyhow::Result<_> {
        Ok((
            LogStore::open(&log, &options::log(config, &memory))?,
            StateStore::open(&state, &options::state(&memory))?,
        ))
    };
    open().with_context(|| format!("{name} cannot be read; its node must be stopped"))
}
