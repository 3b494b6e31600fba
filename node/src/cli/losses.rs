//! How a command ends that has saved what damage has left.

/// The result is written and can be used, but lacks what the command has listed. It has an exit code of its own.
#[derive(Debug, thiserror::Error)]
#[error("some data is damaged and was left out, as listed above; all the rest is saved")]
pub(super) struct SavedWithLosses;
