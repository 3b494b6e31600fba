//! `madang config print` and `madang config check`.

use std::path::PathBuf;

use super::output::print;
use super::settings::{SettingFlags, non_empty_path, path};
use crate::config::{defaults_toml, loaded_toml, setting_warnings};
use crate::serve::check;
use crate::telemetry::start_logging;

/// The subcommands of `madang config`.
#[derive(Debug, clap::Subcommand)]
pub(super) enum Action {
    /// Print a complete settings file, with the meaning of each setting, its value and where the value comes from. The
    /// common settings come first.
    Print {
        /// Print the defaults, ignoring the settings file, environment variables and flags.
        #[arg(long)]
        defaults: bool,
        #[command(flatten)]
        settings: SettingFlags,
    },
    /// Check the settings that `serve` would use, and the files that they refer to, without starting a node.
    Check {
        /// The file to check [default: the one that `serve` would use].
        #[arg(value_parser = path())]
        file: Option<PathBuf>,
        #[command(flatten)]
        settings: SettingFlags,
    },
}

pub(super) fn run(action: Action) -> anyhow::Result<()> {
    match action {
        Action::Print { defaults: true, .. } => print(&defaults_toml()),
        Action::Print { defaults: false, settings } => print(&loaded_toml(&settings.layers()?.load()?)),
        Action::Check { file, mut settings } => {
            settings.config = non_empty_path(file).or(settings.config);
            let loaded = settings.layers()?.load()?;
            // Logging is needed for warnings, such as that of a certificate that expires soon.
            let _log = start_logging(&loaded.config.log, &loaded.config.traces)?;
            loaded.warnings.iter().for_each(|caution| tracing::warn!("{caution}"));
            check(&loaded.config)?;
            setting_warnings(&loaded.config).into_iter().for_each(|caution| tracing::warn!("{caution}"));
            print(&format!("the settings are good ({})\n", loaded.summary()))
        }
    }
}
