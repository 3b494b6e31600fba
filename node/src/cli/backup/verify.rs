//! `madang verify`: reads a whole backup and says what is wrong with it. Needs no cluster.

use std::collections::BTreeSet;

use madang_cluster::{BackupCheck, unpack_part};
use madang_model::row::FileHash;

use super::manifest::{BackupManifest, BackupObject};
use super::progress::BackupProgress;
use super::target::{BackupTarget, ChosenBackup};
use crate::cli::operator::wait;
use crate::cli::output::{CommandEnd, print};

/// Exits with 1 if something is wrong.
pub(in crate::cli) fn verify(chosen: ChosenBackup) -> anyhow::Result<CommandEnd> {
    let target = BackupTarget::open(&chosen.place, &chosen.settings.layers()?.load()?.config)?;
    wait(async {
        let (name, manifest) = target.manifest(chosen.at.as_deref()).await?;
        let mut check = ObjectCheck {
            progress: BackupProgress::begin("verified", manifest.objects().values().sum()),
            target: &target,
            seen: BTreeSet::new(),
            read: 0,
            wrong: Vec::new(),
        };
        for (group, parts) in manifest.groups.iter().enumerate() {
            check.group(group, parts).await;
        }
        for file in &manifest.files {
            check.file(file).await;
        }
        let wrong = std::mem::take(&mut check.wrong);
        drop(check);
        print(&report(&name, &manifest, &wrong))?;
        Ok(if wrong.is_empty() { CommandEnd::Done } else { CommandEnd::Unhealthy })
    })
}

struct ObjectCheck<'f> {
    progress: BackupProgress,
    target: &'f BackupTarget,
    /// Objects that were read already: several groups may have equal parts.
    seen: BTreeSet<FileHash>,
    read: u64,
    wrong: Vec<String>,
}

impl ObjectCheck<'_> {
    async fn group(&mut self, group: usize, parts: &[BackupObject]) {
        let (mut rows, before) = (BackupCheck::default(), self.wrong.len());
        for part in parts {
            if let Err(error) = self.part(part, &mut rows).await {
                self.damaged(&part.sha256, &error).await;
            }
        }
        // With a part missing, nothing would agree.
        if self.wrong.len() == before {
            self.wrong.extend(rows.finish().into_iter().map(|why| format!("group {group}: {why}")));
        }
    }

    async fn part(&mut self, part: &BackupObject, check: &mut BackupCheck) -> anyhow::Result<()> {
        let packed = self.target.read(part).await?;
        self.count(part);
        let rows = unpack_part(&packed)?;
        if part.rows.is_some_and(|expected| expected != rows.len() as u64) {
            anyhow::bail!("part {} has {} rows instead of {:?}", part.sha256, rows.len(), part.rows);
        }
        Ok(rows.iter().try_for_each(|row| check.row(row))?)
    }

    async fn file(&mut self, file: &BackupObject) {
        let read = self.target.read_pieces(file, |_| Ok(())).await;
        self.count(file);
        if let Err(error) = read {
            self.damaged(&file.sha256, &error).await;
        }
    }

    async fn damaged(&mut self, name: &FileHash, error: &anyhow::Error) {
        let aside = if self.target.put_aside(name).await { "; put aside" } else { "" };
        self.wrong.push(format!("{error:#}{aside}"));
    }

    fn count(&mut self, object: &BackupObject) {
        if self.seen.insert(object.sha256) {
            self.read += object.bytes;
            self.progress.add(object.bytes, self.read);
        }
    }
}

fn report(name: &str, manifest: &BackupManifest, wrong: &[String]) -> String {
    let (rows, files) = (manifest.rows(), manifest.files.len());
    let missing =
        manifest.missing.iter().map(|file| format!("the file {} was missing in the cluster", file.sha256));
    let lines: Vec<String> = wrong.iter().cloned().chain(missing).collect();
    let list: String = lines.iter().map(|line| format!("  {line}\n")).collect();
    if wrong.is_empty() {
        format!("{name} is good: {rows} rows and {files} files\n{list}")
    } else {
        format!(
            "{name} is DAMAGED:\n{list}The next `madang backup` into this folder stores again what the cluster still has\n"
        )
    }
}
