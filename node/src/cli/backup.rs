//! `madang backup`, `madang verify` and `madang restore`.
//!
//! A backup is a manifest (`manifest`) and the objects that it names: parts of rows, and uploaded files. Objects are
//! named by the hash of their bytes, so backups in one folder share what has not changed. `target` is where they are
//! (`folder`, `bucket`), `catalog` which backups it has and in which order, `lineage` whose they are. `progress` says
//! how far a command is; `create`, `verify` and `restore` are the commands. Only `prune` removes backups and objects,
//! and `spared` says which it must leave. `chain` says what an incremental backup builds on, and `rows` copies the rest. `salvage` finds what a restore can take
//! from a damaged backup, and `holes` whose rows it then lacks.

mod bucket;
mod catalog;
mod chain;
mod create;
mod folder;
mod holes;
mod lineage;
mod manifest;
mod prune;
mod restore;
mod rows;
mod salvage;
mod spared;
mod target;
mod verify;

pub(super) use create::{BackupArgs, back_up};
pub(super) use restore::{RestoreArgs, restore};
pub(super) use target::ChosenBackup;
pub(super) use verify::verify;
