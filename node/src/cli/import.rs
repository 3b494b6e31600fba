//! `madang import`: brings what people said in another program into a running cluster.
//!
//! Every importer writes the steps of its rooms into a `spool`, which `lanes` sends. A file in madang's format says all that is
//! needed for that (`own`). Of another program, the whole export is read first (`survey`) and compared with the cluster
//! (`people`, `logins`, `present`, `comparison`). That gives a `plan`, which `--check` only shows (`report`), and which `dedup`
//! and `send` turn into steps. Everything is named after the export, so the same command goes on where an earlier one has
//! stopped, and adds what a later export has more.

mod args;
mod comparison;
mod dedup;
mod lanes;
mod logins;
mod own;
mod people;
mod plan;
mod present;
mod report;
mod send;
mod spool;
mod survey;

use anyhow::bail;
use madang_cluster::Operator;

use super::confirmation;
use super::operator::contact::OperatorContact;
use super::operator::wait;
use super::output::{CommandEnd, note, print};
use crate::import::{ChatExport, OwnFile, Remarks};
use crate::plural::counted;
pub(super) use args::ImportArgs;
use plan::ImportPlan;
use survey::ExportSurvey;

/// Reads the export and sends it to a node.
pub(super) fn run(args: ImportArgs) -> anyhow::Result<CommandEnd> {
    if let Some(file) = OwnFile::open(&args.files, args.choices.reading().unpacked_bytes_max)? {
        return wait(own::run(file, args));
    }
    let ImportArgs { files, check, yes, choices, contact } = args;
    let mut remarks = Remarks::default();
    let mut export = ChatExport::open(&files, &choices.reading(), &mut remarks)?;
    let survey = ExportSurvey::of(&mut export, remarks, &choices)?;
    let contact = contact.open();
    wait(async {
        if check {
            let cluster = async { reach(contact?).await }.await;
            if let Err(why) = &cluster {
                note(&format!("Accounts and rooms are shown as for an empty cluster, since {why}\n"));
            }
            let (node, days) = cluster.ok().unzip();
            let mut plan = ImportPlan::make(node.as_ref(), &mut export, survey, &choices).await?;
            plan.remarks.doubts.extend(too_old(&mut export, days.unwrap_or_default())?);
            print(&report::whole(&plan, &choices))?;
            return Ok(plan.end());
        }
        let (node, days) = reach(contact?).await?;
        let mut plan = ImportPlan::make(Some(&node), &mut export, survey, &choices).await?;
        if !plan.questions.is_empty() {
            bail!("{}\nNothing was imported", plan.questions.join("\n"));
        }
        if !confirmation::is_accepted(warnings(&plan, too_old(&mut export, days)?), yes)? {
            return Ok(CommandEnd::Unhealthy);
        }
        send::all(&node, &mut export, &mut plan).await?;
        print(&report::whole(&plan, &choices))?;
        print(&report::summary(&plan))?;
        Ok(plan.end())
    })
}

/// A node that answers, and for how many days the cluster keeps messages.
async fn reach(mut contact: OperatorContact) -> anyhow::Result<(Operator, u32)> {
    Ok((contact.node().await?, contact.overview().await?.tunables.retention.days))
}

/// What the operator may want to stop for.
fn warnings(plan: &ImportPlan, too_old: Option<String>) -> Option<String> {
    let doubts = Some(report::doubts(&plan.remarks)).filter(|doubts| !doubts.is_empty());
    let all: Vec<String> = doubts.into_iter().chain(too_old).collect();
    (!all.is_empty()).then(|| all.concat().trim_end().to_owned())
}

/// Says how many messages of an export are older than retention allows, if any are. 0 days: it allows all.
fn too_old(export: &mut ChatExport, days: u32) -> anyhow::Result<Option<String>> {
    if days == 0 {
        return Ok(None);
    }
    let kept_ms = expired_ms(days);
    let (mut old, mut all) = (0, 0);
    for (index, room) in export.rooms().to_vec().into_iter().enumerate() {
        for part in 0..room.parts {
            let messages = export.messages(index, part, &mut Remarks::default())?;
            old += messages.iter().filter(|message| message.at_ms <= kept_ms).count() as u64;
            all += messages.len() as u64;
        }
    }
    Ok(retention_warning(old, all, days))
}

/// Retention removes the messages up to this time.
fn expired_ms(days: u32) -> u64 {
    if days == 0 {
        return 0;
    }
    let now_ms = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    now_ms.saturating_sub(u64::from(days) * 24 * 3_600_000)
}

fn retention_warning(old: u64, all: u64, days: u32) -> Option<String> {
    (old > 0).then(|| {
        let (all, are) = (counted(all, "message", "messages"), if old == 1 { "is" } else { "are" });
        format!(
            "{old} of {all} {are} older than retention.days={days}. Retention removes them permanently, and no \
             later import brings them back. `madang tune retention.days=0` before the import keeps them." ) })
}
