//! `madang lead-in`: names the region in which shards are led.

use clap::builder::NonEmptyStringValueParser;

use super::contact::ContactFlags;
use super::wait;
use crate::cli::output::{CommandEnd, print};

#[derive(Debug, clap::Args)]
pub(in crate::cli) struct LeadInArgs {
    /// The region, as in peer.region of its nodes
    #[arg(value_name = "REGION", required_unless_present = "anywhere", value_parser = NonEmptyStringValueParser::new())]
    lead_region: Option<String>,

    /// Spread the leaders over all nodes again
    #[arg(long, conflicts_with = "lead_region")]
    anywhere: bool,

    #[command(flatten)]
    contact: ContactFlags,
}

/// Exits with 0 once the cluster has stored the region. The leaders move within seconds.
pub(in crate::cli) fn run(args: LeadInArgs) -> anyhow::Result<CommandEnd> {
    let LeadInArgs { lead_region, anywhere, contact } = args;
    let (region, mut contact) = (lead_region.unwrap_or_default(), contact.open()?);
    wait(async { Ok(contact.lead_in(&region).await?) })?;
    if anywhere {
        print("The leaders of the shards are spread over all nodes.\n")?;
    } else {
        print(&format!(
            "Shards are led in {region}. `madang status` names those that have no voter there.\n"
        ))?;
    }
    Ok(CommandEnd::Done)
}
