//! Imports a file in madang's own format: checks all of it, then brings the accounts, the blocks and the rooms.

mod accounts;
mod messages;
mod report;
mod rooms;

use std::collections::{BTreeSet, HashMap};

use anyhow::{bail, ensure};
use madang_cluster::Operator;
use madang_model::id::UserId;
use madang_protocol::transfer::TRANSFER_TEXT_BYTES_MAX;
use madang_service::service::import::{ImportRequest, client};

use super::args::{ImportArgs, ImportChoices};
use super::people::ImportedPeople;
use super::{expired_ms, lanes, retention_warning};
use crate::cli::confirmation;
use crate::cli::operator::contact::ContactFlags;
use crate::cli::output::{CommandEnd, note, print};
use crate::cli::patience::patiently;
use crate::import::{ClusterLimits, OwnFile};
use accounts::FileAccounts;
use report::OwnReport;
use rooms::RoomSpooler;

/// The cluster that gets the file.
struct ReceivingCluster {
    node: Operator,
    cluster_id: String,
    retention_days: u32,
    text_bytes_max: usize,
}

pub(super) async fn run(mut file: OwnFile, args: ImportArgs) -> anyhow::Result<CommandEnd> {
    let ImportArgs { files: _, check, yes, choices, contact } = args;
    if let Some(flag) = choices.flag_of_other_programs() {
        bail!("{flag} is for the exports of other programs: a file in madang's format says this itself");
    }
    let destination = match ReceivingCluster::reach(contact).await {
        Err(why) if check => {
            note(&format!("The file is checked as for an empty cluster, since {why}\n"));
            None
        }
        reached => Some(reached?),
    };
    let is_own_export =
        destination.as_ref().is_some_and(|cluster| cluster.cluster_id == file.header.source.0);
    ensure!(
        !is_own_export,
        "this is an export of this cluster. To go back to an earlier state, restore a backup"
    );
    let days = destination.as_ref().map_or(0, |cluster| cluster.retention_days);
    let text_bytes_max =
        destination.as_ref().map_or(TRANSFER_TEXT_BYTES_MAX, |cluster| cluster.text_bytes_max);
    let summary = file.check(ClusterLimits { text_bytes_max, expired_ms: expired_ms(days) })?;
    let warning = retention_warning(summary.expired_messages, summary.messages, days);

    let node = destination.as_ref().map(|cluster| &cluster.node);
    let chosen = chosen_accounts(&file, &choices)?;
    let people = accounts::people_of(node, &file).await?;
    let mut people = ImportedPeople::forecast(node, people, &chosen, choices.taken_names).await?;
    let question = people.question_of_taken_names(file.users.keys());
    if let Some(node) = node {
        patiently(async || client::carry_out(node, &ImportRequest::CheckBulk(summary.file_bytes)).await)
            .await?;
    }
    print(&report::contents(&summary, &people))?;
    let Some(node) = node.filter(|_| !check) else {
        print(&warning.into_iter().chain(question).map(|text| text + "\n").collect::<String>())?;
        return Ok(CommandEnd::Done);
    };
    if let Some(question) = question {
        bail!("{question}\nNothing was imported");
    }
    if !confirmation::is_accepted(warning, yes)? {
        return Ok(CommandEnd::Unhealthy);
    }

    people.create(node, &file.users.keys().collect::<BTreeSet<_>>()).await?;
    let mut refusals = accounts::describe(node, &file, &people).await?;
    let accounts = FileAccounts::of(node, &file, &people).await?;
    let mut spooler = RoomSpooler::new(file.header.source.clone(), &accounts)?;
    file.for_each(|line| spooler.line(line))?;
    let forgotten_messages = spooler.forgotten_messages;
    let (spool, blocks) = spooler.finish()?;
    refusals.extend(accounts::block(node, blocks).await?);
    let mut report = OwnReport::new(&mut file, refusals, forgotten_messages);
    lanes::send(node, spool, &mut report).await?;
    print(&report.text())?;
    Ok(report.end())
}

impl ReceivingCluster {
    async fn reach(contact: ContactFlags) -> anyhow::Result<Self> {
        let mut contact = contact.open()?;
        let (node, overview) = (contact.node().await?, contact.overview().await?);
        let text_bytes_max =
            patiently(async || client::carry_out(&node, &ImportRequest::TextBytesMax).await).await?;
        Ok(Self {
            node,
            cluster_id: overview.cluster,
            retention_days: overview.tunables.retention.days,
            text_bytes_max: usize::try_from(text_bytes_max)?,
        })
    }
}

fn chosen_accounts(file: &OwnFile, choices: &ImportChoices) -> anyhow::Result<HashMap<String, UserId>> {
    for (id, _) in &choices.users {
        ensure!(
            file.users.contains_key(id),
            "--user: no user of the file has the id `{id}`. In this format it takes ID=ACCOUNT"
        );
    }
    Ok(choices.users.iter().cloned().collect())
}
