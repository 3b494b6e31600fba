//! `madang renew-certificate`: has the cluster order a new certificate for clients now.

use super::contact::ContactFlags;
use super::wait;
use crate::cli::output::{CommandEnd, print};

/// Exits with 0 once the cluster has noted it. The order takes some seconds more.
pub(in crate::cli) fn run(contact: ContactFlags) -> anyhow::Result<CommandEnd> {
    let mut contact = contact.open()?;
    wait(async { Ok(contact.node().await?.request_certificate().await?) })?;
    print(
        "The cluster orders a new certificate for http.acme_names, with a new key. The result appears in the log of \
         the node that leads META.\n",
    )?;
    Ok(CommandEnd::Done)
}
