//! `madang export`: writes the pages of an export into a `folder`, one after the other.

mod folder;

use std::collections::HashSet;
use std::path::PathBuf;

use anyhow::{Context, ensure};
use indicatif::HumanBytes;
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use madang_cluster::Operator;
use madang_model::id::RoomId;
use madang_model::row::StoredFile;
use madang_protocol::transfer::{TransferLine, json_schema};
use madang_service::service::export::{ExportPosition, ExportScope, client};

use super::operator::contact::ContactFlags;
use super::operator::{stopped, wait};
use super::output::{note, print};
use super::patience::patiently;
use super::progress::CommandProgress;
use crate::plural::counted;
use folder::ExportFolder;

#[derive(Debug, clap::Args)]
pub(super) struct ExportArgs {
    /// The folder, which gets `madang.jsonl` and the files in `data`. After a break, the same command goes on in it
    #[arg(required_unless_present = "schema")]
    folder: Option<PathBuf>,
    /// Only this room, and the users whom it names; may be repeated
    #[arg(long = "room", value_name = "ROOM", value_parser = RoomId::parse)]
    rooms: Vec<RoomId>,
    /// Only messages that were sent, edited or deleted from this time on: 2025-03-01, in UTC, or 2025-03-01T09:00+09:00
    #[arg(long, value_name = "TIME", value_parser = milliseconds)]
    from: Option<u64>,
    /// Only messages that were sent, edited or deleted before this time
    #[arg(long, value_name = "TIME", value_parser = milliseconds)]
    until: Option<u64>,
    /// Also the hashes of passwords, so that people can log in after an import
    #[arg(long)]
    password_hashes: bool,
    /// Print the JSON Schema of the format, and export nothing
    #[arg(long, exclusive = true)]
    schema: bool,
    #[command(flatten)]
    contact: ContactFlags,
}

pub(super) fn run(args: ExportArgs) -> anyhow::Result<()> {
    let ExportArgs { folder, mut rooms, from, until, password_hashes, schema: _, contact } = args;
    let Some(path) = folder else { return print(&json_schema()) };
    ensure!(from.zip(until).is_none_or(|(from, until)| from < until), "--from must be before --until");
    rooms.sort_unstable();
    rooms.dedup();
    let scope = ExportScope { rooms, from_ms: from, until_ms: until, has_password_hashes: password_hashes };
    let mut contact = contact.open()?;
    wait(async {
        let (node, source) = (contact.node().await?, contact.overview().await?.cluster);
        patiently(async || client::begin(&node, scope.clone()).await).await?;
        let mut folder =
            ExportFolder::open(&path, &scope, source).with_context(|| path.display().to_string())?;
        write_pages(&node, &scope, &mut folder).await?;
        let state = folder.finish()?;
        if state.secret_rooms > 0 {
            note(&format!(
                "{} left out: the cluster cannot read secret rooms.\n",
                counted(state.secret_rooms, "room is", "rooms are")
            ));
        }
        print(&format!(
            "Exported {} with {} to {}\n",
            counted(state.rooms, "room", "rooms"),
            counted(state.messages, "message", "messages"),
            path.display()
        ))
    })
}

async fn write_pages(node: &Operator, scope: &ExportScope, folder: &mut ExportFolder) -> anyhow::Result<()> {
    let mut progress = CommandProgress::begin("export", 0);
    let mut named_users = None;
    while let Some(position) = folder.state.next.clone() {
        let is_of_users = matches!(position, ExportPosition::Blocks { .. } | ExportPosition::Users { .. });
        let page = patiently(async || client::page(node, scope.clone(), position.clone()).await).await;
        let mut page = page.map_err(stopped)?;
        for (room, stored) in &page.files {
            download(node, folder, *room, *stored).await?;
        }
        if is_of_users && !scope.rooms.is_empty() {
            let users = match &mut named_users {
                Some(users) => users,
                unknown => unknown.insert(folder.named_users()?),
            };
            page.lines = page.lines.split_inclusive('\n').filter(|line| is_among(line, users)).collect();
        }
        folder.append(page)?;
        let state = &folder.state;
        progress.advance(1, || {
            format!("{} rooms, {} messages, {}", state.rooms, state.messages, HumanBytes(state.bytes))
        });
    }
    Ok(())
}

async fn download(
    node: &Operator,
    folder: &ExportFolder,
    room: RoomId,
    stored: StoredFile,
) -> anyhow::Result<()> {
    let Some(mut file) = folder.begin_file(stored)? else { return Ok(()) };
    while file.bytes < stored.bytes {
        let part =
            patiently(async || client::file(node, room, stored, file.bytes).await).await.map_err(stopped)?;
        file.write(&part)?;
    }
    file.finish()
}

/// Whether a line of a user or a block is only about these users.
fn is_among(line: &str, users: &HashSet<String>) -> bool {
    match TransferLine::read(line) {
        Ok(TransferLine::User(user)) => users.contains(&user.id.0),
        Ok(line) => line.users().into_iter().all(|user| users.contains(&user.0)),
        Err(_) => false,
    }
}

fn milliseconds(text: &str) -> Result<u64, String> {
    let midnight = || TimeZone::UTC.to_timestamp(Date::strptime("%Y-%m-%d", text)?.into());
    let time = text.parse::<Timestamp>().or_else(|_| midnight());
    let time = time
        .map_err(|_| "write a date like 2025-03-01, or a time with its offset like 2025-03-01T09:00+09:00")?;
    Ok(u64::try_from(time.as_millisecond()).unwrap_or_default())
}
