//! `madang credentials`: lists, revokes and confirms the server keys, webhooks and links that a restore has brought back.

use std::collections::BTreeSet;

use anyhow::Context;
use clap::Subcommand;
use madang_model::id::RoomId;
use madang_service::service::operators::{CredentialId, WaitingCredential, client};
use serde::Serialize;

use super::contact::{ContactFlags, OperatorContact};
use super::user::{Output, date, said, shown};
use super::{tables, wait};
use crate::cli::confirmation;
use crate::cli::output::{CommandEnd, print, printable};
use crate::plural::counted;

const NONE_WAITS: &str = "No credentials wait.\n";

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum CredentialAction {
    /// List the credentials that wait, without their secrets.
    List {
        #[command(flatten)]
        output: Output,
    },
    /// Revoke one of them, for example because it was revoked after the backup was made.
    Revoke {
        /// Its id, as `madang credentials list` shows it
        #[arg(value_name = "ID")]
        id: String,

        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,

        #[command(flatten)]
        contact: ContactFlags,
    },
    /// Show the list, and let all that are on it work again.
    Confirm {
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,

        #[command(flatten)]
        contact: ContactFlags,
    },
}

/// The list, as `--json` prints it.
#[derive(Serialize)]
struct CredentialsReport {
    credentials: Vec<CredentialReport>,
}

#[derive(Serialize)]
struct CredentialReport {
    #[serde(skip)]
    credential: CredentialId,
    id: String,
    kind: &'static str,
    name: String,
    room: Option<String>,
    room_title: String,
    by: String,
    created_ms: u64,
    posts_to: Option<String>,
}

impl CredentialReport {
    fn new(waiting: WaitingCredential) -> Self {
        let WaitingCredential { id: credential, name, room_title, by, created_ms, posts_to } = waiting;
        let (kind, id, room) = match credential {
            CredentialId::Key(key) => ("key", key.to_string(), None),
            CredentialId::Invitation(link) => ("invitation", link.to_string(), None),
            CredentialId::Link(room, link) => ("link", link.to_string(), Some(room)),
            CredentialId::Webhook(room, webhook) => ("webhook", webhook.to_string(), Some(room)),
        };
        let room = room.as_ref().map(RoomId::to_string);
        Self { credential, id, kind, name, room, room_title, by: by.to_string(), created_ms, posts_to }
    }
}

pub(in crate::cli) fn run(action: CredentialAction) -> anyhow::Result<CommandEnd> {
    match action {
        CredentialAction::List { output: Output { json, contact } } => {
            let credentials = list(&mut contact.open()?)?.unwrap_or_default();
            shown(json, &CredentialsReport { credentials }, |report| table(&report.credentials))
        }
        CredentialAction::Revoke { id, yes, contact } => {
            let mut contact = contact.open()?;
            let found = list(&mut contact)?.unwrap_or_default().into_iter().find(|listed| listed.id == id);
            let found = found
                .with_context(|| format!("{id} does not wait: `madang credentials list` shows the ids"))?;
            let consequences = format!("The {} {id} would be revoked. This cannot be undone.", found.kind);
            if !yes && !confirmation::ask(&consequences)? {
                return Ok(CommandEnd::Unhealthy);
            }
            let credential = found.credential;
            wait(async {
                Ok(contact.account(async |node| client::revoke_credential(&node, credential).await).await?)
            })?;
            said(&format!("{} {id} is revoked\n", found.kind))
        }
        CredentialAction::Confirm { yes, contact } => {
            let mut contact = contact.open()?;
            let Some(credentials) = list(&mut contact)? else { return said(NONE_WAITS) };
            let count = counted(credentials.len(), "credential", "credentials");
            if !credentials.is_empty() {
                print(&table(&credentials))?;
                let consequences = format!(
                    "{count} would work again, even if revoked after the restored data was written. \
                     `madang credentials revoke ID` takes one off the list."
                );
                if !yes && !confirmation::ask(&consequences)? {
                    return Ok(CommandEnd::Unhealthy);
                }
            }
            wait(async { Ok(contact.confirm_credentials().await?) })?;
            said(&format!("confirmed {count}\n"))
        }
    }
}

/// `None`: there is nothing to confirm.
fn list(contact: &mut OperatorContact) -> anyhow::Result<Option<Vec<CredentialReport>>> {
    let waiting =
        wait(async { Ok(contact.account(async |node| client::waiting_credentials(&node).await).await?) })?;
    let Some(waiting) = waiting else { return Ok(None) };
    let mut credentials: Vec<_> = waiting.into_iter().map(CredentialReport::new).collect();
    let mut seen = BTreeSet::new();
    credentials.retain(|credential| seen.insert(credential.id.clone()));
    Ok(Some(credentials))
}

fn table(credentials: &[CredentialReport]) -> String {
    if credentials.is_empty() {
        return NONE_WAITS.to_owned();
    }
    let rows = credentials.iter().map(|credential| {
        let CredentialReport { id, kind, name, room_title, by, created_ms, posts_to, .. } = credential;
        let created = date(*created_ms);
        let cells =
            [id.as_str(), *kind, name, room_title, by, &created, posts_to.as_deref().unwrap_or_default()];
        // Users have written some of them.
        cells.iter().map(|cell| printable(cell)).collect()
    });
    tables::of(&["id", "kind", "name", "room", "by", "created", "posts to"], &[], rows)
}
