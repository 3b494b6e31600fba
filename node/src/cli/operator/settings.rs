//! `madang settings`: shows the cluster's settings and where each value comes from.

use anyhow::anyhow;
use madang_cluster::ServiceId;
use serde_json::json;

use super::contact::ContactFlags;
use super::{tables, wait};
use crate::cli::output::{CommandEnd, print};
use crate::cluster_settings::{ListedSetting, SettingsRequest};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct SettingsArgs {
    /// End this setting's values that come from nodes which are down or removed, or from before a restore
    #[arg(long, value_name = "KEY")]
    remove: Option<String>,

    /// Put this setting's held or ended values in force again
    #[arg(long, value_name = "KEY", conflicts_with = "remove")]
    resume: Option<String>,

    /// Print JSON
    #[arg(long)]
    json: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

/// Prints the settings as they are after the change.
pub(in crate::cli) fn run(args: SettingsArgs) -> anyhow::Result<CommandEnd> {
    let change = args.remove.map(SettingsRequest::Remove).or(args.resume.map(SettingsRequest::Resume));
    let request = serde_json::to_vec(&change.unwrap_or(SettingsRequest::List))?;
    let mut contact = args.contact.open()?;
    let response =
        wait(async { Ok(contact.node().await?.request(ServiceId::SETTINGS_RECORD, request.into()).await?) })?;
    let lines: Result<Vec<ListedSetting>, String> = serde_json::from_slice(&response)?;
    let lines = lines.map_err(|why| anyhow!(why))?;
    print(&if args.json {
        format!("{:#}\n", json!({ "settings": lines }))
    } else {
        tables::settings(&lines)
    })?;
    Ok(CommandEnd::Done)
}
