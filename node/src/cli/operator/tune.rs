//! `madang tune`: shows and changes the settings of the running cluster.

use madang_rules::meta::{Tunables, TuneError};

use super::contact::ContactFlags;
use super::{expiry, tables, wait};
use crate::cli::confirmation;
use crate::cli::output::{CommandEnd, print};
use crate::config::ConfigError;
use crate::tunables::{TunablesReport, change};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct TuneArgs {
    /// New values, such as `shed.typing=500`; without any, all values are shown
    #[arg(value_name = "NAME=VALUE", value_parser = pair)]
    changes: Vec<(String, u64)>,

    /// Print one JSON object with all values, for programs
    #[arg(long)]
    json: bool,

    /// Do not ask for confirmation if messages would be removed
    #[arg(long)]
    yes: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

fn pair(text: &str) -> Result<(String, u64), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE, such as shed.typing=500")?;
    let value = value.parse().map_err(|_| format!("`{value}` is not a whole number"))?;
    Ok((name.to_owned(), value))
}

pub(in crate::cli) fn run(args: TuneArgs) -> anyhow::Result<CommandEnd> {
    let TuneArgs { changes, json, yes, contact } = args;
    let mut contact = contact.open()?;
    wait(async {
        let changed = |before: &Tunables| {
            let now = change(before, changes.iter().map(|(name, value)| (name.as_str(), *value)));
            now.map_err(|wrong: TuneError| ConfigError::Invalid(vec![wrong.to_string()]))
        };
        let mut before = contact.overview().await?.tunables;
        let limits = changed(&before)?.retention.in_rooms();
        if limits != before.retention.in_rooms() {
            if !confirmation::is_accepted(expiry::warning(&mut contact, limits, None).await, yes)? {
                return Ok(CommandEnd::Unhealthy);
            }
            // Somebody may have tuned something else while the question was open.
            before = contact.overview().await?.tunables;
        }
        let now = changed(&before)?;
        if now != before {
            contact.tune(&now).await?;
        }
        let report = TunablesReport::new(&now);
        print(&if json {
            format!("{}\n", serde_json::to_string(&report)?)
        } else if changes.is_empty() {
            tables::tunables(&report)
        } else {
            tables::changed(&TunablesReport::new(&before), &report)
        })?;
        Ok(CommandEnd::Done)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_a_name_and_a_whole_number() {
        assert_eq!(pair("shed.typing=500"), Ok(("shed.typing".to_owned(), 500)));
        assert!(pair("shed.typing").unwrap_err().contains("NAME=VALUE"));
        for wrong in ["a=", "a=-1", "a=1.5", "a=many"] {
            assert!(pair(wrong).unwrap_err().contains("is not a whole number"), "{wrong}");
        }
    }
}
