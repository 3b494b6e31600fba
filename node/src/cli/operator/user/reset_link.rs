//! `madang user reset-link`.

use madang_model::id::UserId;
use madang_service::service::operators::client;
use serde::Serialize;

use super::invitations::origin;
use super::{Output, shown, text};
use crate::cli::operator::wait;
use crate::cli::output::{CommandEnd, note};

/// A reset link, as `--json` prints it.
#[derive(Serialize)]
struct ResetLinkReport {
    user: UserId,
    link: String,
    /// The address to open; `null`: this node was not told where clients reach it.
    address: Option<String>,
    expires_ms: u64,
}

pub(super) fn make(user: UserId, Output { json, contact }: Output) -> anyhow::Result<CommandEnd> {
    let mut contact = contact.open()?;
    let ((link, expires_ms), details, overview) = wait(async {
        let details = contact.account(async |node| client::show(&node, user.clone()).await).await?;
        let made = contact.account(async |node| client::reset_link(&node, user.clone()).await).await?;
        Ok((made, details, contact.overview().await?))
    })?;
    let address = origin(&overview).map(|origin| format!("{origin}/#reset/{link}"));
    let report = ResetLinkReport { user, link, address, expires_ms };
    let ended =
        shown(json, &report, |report| format!("{}\n", report.address.as_ref().unwrap_or(&report.link)))?;
    note(&text::reset_link_note(&report.user, report.expires_ms, report.address.as_deref()));
    if details.summary.suspended.is_some() {
        note(&format!("{} is suspended: the link works only after the suspension has ended.\n", report.user));
    }
    Ok(ended)
}
