//! The record of the cluster's settings. META only stores it: the layer that knows the settings computes each version.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::{MetaRow, check};
use crate::command::MetaRefusal;

/// One version of the record.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredSettings {
    /// One more than that of the record from which it was computed; 0: there is none yet.
    pub version: u64,
    /// The part without secrets.
    pub open: Bytes,
    /// The rest, once for each key that opens it. No such key is in a backup.
    pub sealed: Vec<Bytes>,
}

impl StoredSettings {
    /// The largest record.
    pub const BYTES_MAX: u64 = 1 << 20;

    /// Its size.
    pub fn bytes(&self) -> u64 {
        self.sealed.iter().chain([&self.open]).map(|part| part.len() as u64).sum()
    }
}

/// Takes the next version. Any other changes nothing.
pub(super) fn set(row: &mut MetaRow, settings: &StoredSettings) -> Result<(), MetaRefusal> {
    check("the size of the cluster's settings", settings.bytes(), 0, StoredSettings::BYTES_MAX)?;
    if row.settings.version.checked_add(1) == Some(settings.version) {
        row.settings = settings.clone();
    }
    Ok(())
}
