//! `madang verify`: reads a whole backup and says what is wrong with it. Needs no cluster.
//!
//! It removes and renames nothing. For an object that was read whole and has another hash it leaves a note, by which
//! the next backup knows to store it again.

use std::collections::BTreeSet;

use madang_cluster::{BackupCheck, unpack_changes};
use madang_model::row::FileHash;
use madang_rules::reconcile::Losses;

use super::catalog::damaged_note;
use super::manifest::{BackupManifest, BackupObject};
use super::target::{BackupObjectError, BackupTarget, ChosenBackup};
use crate::cli::losses::SavedWithLosses;
use crate::cli::operator::wait;
use crate::cli::output::{CommandEnd, print};
use crate::cli::progress::CommandProgress;
use crate::config::UsedSettings;
use crate::plural::counted;

/// After so many objects in a row that could not be read, the rest is not tried: each may take a minute.
const UNREAD_IN_A_ROW_MAX: usize = 5;

/// Exits with 1 if something is wrong, or could not be read, and with 3 if the cluster could not give the backup everything.
pub(in crate::cli) fn verify(chosen: ChosenBackup) -> anyhow::Result<CommandEnd> {
    let target =
        BackupTarget::open(&chosen.place, &chosen.settings.layers()?.load_for(UsedSettings::Store)?.config)?;
    wait(async {
        let (name, manifest) = target.manifest(chosen.at.as_deref()).await?;
        let mut check = ObjectCheck {
            progress: CommandProgress::begin("verified", manifest.objects().values().sum()),
            target: &target,
            seen: BTreeSet::new(),
            read: 0,
            wrong: Vec::new(),
            unread: Vec::new(),
            unread_in_a_row: 0,
        };
        let losses = manifest.losses();
        for group in 0..manifest.groups.len() {
            check.group(group, manifest.parts_of(group), &losses).await;
        }
        for file in &manifest.files {
            check.object(file, |_| ()).await;
        }
        let ObjectCheck { progress, wrong, unread, .. } = check;
        drop(progress);
        print(&report(&name, &manifest, &wrong, &unread))?;
        match wrong.is_empty() && unread.is_empty() {
            true if manifest.is_complete() => Ok(CommandEnd::Done),
            true => Err(SavedWithLosses.into()),
            false => Ok(CommandEnd::Unhealthy),
        }
    })
}

struct ObjectCheck<'f> {
    progress: CommandProgress,
    target: &'f BackupTarget,
    /// Objects that were read already: several groups may have equal parts.
    seen: BTreeSet<FileHash>,
    read: u64,
    wrong: Vec<String>,
    /// Why objects could not be read.
    unread: Vec<String>,
    unread_in_a_row: usize,
}

impl ObjectCheck<'_> {
    async fn group(&mut self, group: usize, parts: impl Iterator<Item = &BackupObject>, losses: &Losses) {
        let (mut rows, mut is_whole) = (BackupCheck::default(), true);
        for part in parts {
            let mut packed = Vec::new();
            if !self.object(part, |piece| packed.extend_from_slice(piece)).await {
                is_whole = false;
            } else if let Err(error) = check_part(part, &packed, &mut rows) {
                self.wrong.push(format!("part {}: {error:#}", part.sha256));
                is_whole = false;
            }
        }
        // With a part missing, nothing would agree.
        if is_whole {
            self.wrong
                .extend(rows.without(losses).finish().into_iter().map(|why| format!("group {group}: {why}")));
        }
    }

    /// Reads an object. Answers whether its bytes are right.
    async fn object(&mut self, object: &BackupObject, mut take: impl FnMut(&[u8])) -> bool {
        if self.unread_in_a_row >= UNREAD_IN_A_ROW_MAX {
            return false;
        }
        let read = self.target.read_pieces(object, |piece| {
            take(piece);
            Ok(())
        });
        let read = read.await;
        let unread_before = std::mem::take(&mut self.unread_in_a_row);
        match &read {
            Ok(()) => {}
            Err(error @ BackupObjectError::Missing { .. }) => self.wrong.push(error.to_string()),
            Err(error @ BackupObjectError::Damaged { name, .. }) => {
                self.wrong.push(match self.target.note(&damaged_note(name)).await {
                    Ok(()) => error.to_string(),
                    Err(why) => {
                        let effect = "the next backup will not replace it, because `verify` could not record the damage";
                        format!("{error}; {effect}: {why:#}")
                    }
                });
            }
            Err(error @ BackupObjectError::Unread { .. }) => {
                self.unread_in_a_row = unread_before + 1;
                let is_last = self.unread_in_a_row == UNREAD_IN_A_ROW_MAX;
                self.unread.push(format!("{error}{}", if is_last { "; the rest was not tried" } else { "" }));
            }
        }
        if self.seen.insert(object.sha256) {
            self.read += object.bytes;
            self.progress.add(object.bytes, self.read);
        }
        read.is_ok()
    }
}

fn check_part(part: &BackupObject, packed: &[u8], check: &mut BackupCheck) -> anyhow::Result<()> {
    let rows = unpack_changes(packed)?;
    if let Some(expected) = part.rows.filter(|expected| *expected != rows.len() as u64) {
        anyhow::bail!("it has {} rows instead of {expected}", rows.len());
    }
    Ok(rows.iter().try_for_each(|(key, value)| check.change(key, value.as_deref()))?)
}

fn report(name: &str, manifest: &BackupManifest, wrong: &[String], unread: &[String]) -> String {
    let (rows, files) = (manifest.rows(), manifest.files.len());
    let missing =
        manifest.missing.iter().map(|file| format!("the file {} was missing in the cluster", file.sha256));
    let lines = wrong.iter().chain(unread).cloned().chain(missing);
    let list: String = lines.map(|line| format!("  {line}\n")).collect();
    if !wrong.is_empty() {
        format!(
            "{name} is DAMAGED:\n{list}The next `madang backup` into this folder stores again what the cluster still has\n"
        )
    } else if !unread.is_empty() {
        format!(
            "{name} is NOT VERIFIED:\n{list}Nothing was changed; try again. If a disk cannot read an object any \
             more, move that object out of the folder: the next backup stores it again\n"
        )
    } else if !manifest.losses().is_empty() {
        format!("{name} is INCOMPLETE. The cluster could not read rows of:\n{}{list}", manifest.losses())
    } else if !manifest.missing.is_empty() {
        format!("{name} is INCOMPLETE:\n{list}")
    } else {
        format!("{name} is good: {} and {}\n", counted(rows, "row", "rows"), counted(files, "file", "files"))
    }
}
