//! The flag of `madang restore` and `madang recover` that makes room for the new cluster.

use std::path::PathBuf;

use super::output::note;
use crate::config::Config;
use crate::serve::set_data_aside;

#[derive(Debug, clap::Args)]
pub(super) struct SetAsideFlag {
    /// First move the existing data in node.data_dir into a new subfolder old-TIME. The node must be stopped
    #[arg(long)]
    pub(super) set_aside: bool,
}

impl SetAsideFlag {
    /// Moves the data if the flag is given and there is any. Returns where it is now.
    pub(super) fn carry_out(&self, config: &Config) -> anyhow::Result<Option<PathBuf>> {
        let aside = if self.set_aside { set_data_aside(config)? } else { None };
        if let Some(aside) = &aside {
            note(&format!("the old data is now in {}\n", aside.display()));
        }
        Ok(aside)
    }
}
