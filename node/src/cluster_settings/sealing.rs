//! Converts between a [`SettingsRecord`] and its bytes in META, which are JSON with names.

use std::collections::BTreeMap;

use bytes::Bytes;
use madang_link::ClusterSecret;
use madang_rules::meta::{MetaRow, StoredSettings};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use sha2::{Digest, Sha256};

use super::record::{NamedValue, STORE, SettingsRecord, ValueState, is_sealed};
use super::values::{SettingValues, main_settings};
use crate::config::Files;
use crate::identity::Seal;

const PURPOSE: &str = "settings record";
pub(super) const UNREADABLE: &str = "the cluster's addresses, credentials and other texts were sealed with another \
    `peer.secret`, or without one: name them on a node again";

/// The keys of the sealed part. A backup has none of them.
#[derive(Clone, Default, PartialEq)]
pub(super) struct RecordKeys {
    pub(super) of_secrets: Vec<[u8; 32]>,
    /// It seals only in a cluster without a secret, since it is in the data folders.
    pub(super) live: Option<[u8; 32]>,
}

#[derive(Default, Serialize, Deserialize)]
struct OpenSettings {
    cluster: String,
    starts: BTreeMap<u64, u64>,
    named: Vec<ValueOfNodes>,
    unaudited: Vec<(String, String)>,
}

/// A value is stored once, however many nodes name it.
#[derive(Serialize, Deserialize)]
struct ValueOfNodes {
    key: String,
    values: SettingValues,
    nodes: BTreeMap<u64, ValueState>,
}

impl RecordKeys {
    pub(super) fn of(secret: &ClusterSecret, row: &MetaRow) -> Self {
        let secrets = secret.each().filter(|secret| !secret.is_empty());
        Self {
            of_secrets: secrets.map(|secret| Sha256::digest(secret.reveal()).into()).collect(),
            live: row.live_key.as_ref().map(|live| *live.key.reveal()),
        }
    }

    /// The version that follows `record.version`. `None`: there is no key yet.
    pub(super) fn seal(&self, record: &SettingsRecord) -> Option<StoredSettings> {
        let mut all = Vec::<ValueOfNodes>::new();
        for (key, nodes) in &record.named {
            for (node, NamedValue { values, state }) in nodes {
                let nodes = BTreeMap::from([(*node, *state)]);
                match all.iter_mut().find(|known| known.values == *values) {
                    Some(known) => known.nodes.extend(nodes),
                    None => all.push(ValueOfNodes { key: key.clone(), values: values.clone(), nodes }),
                }
            }
        }
        let (named, secret): (Vec<_>, Vec<_>) = all
            .into_iter()
            .partition(|named| main_settings().any(|it| it.key == named.key && !is_sealed(it)));
        let mut sealed = Vec::new();
        if !secret.is_empty() {
            self.sealing().first()?;
            for key in self.sealing() {
                sealed.push(Bytes::from(Seal::new(key, PURPOSE)?.seal_bytes(&secret)?));
            }
        }
        let open = OpenSettings {
            cluster: record.cluster.clone(),
            starts: record.starts.clone(),
            named,
            unaudited: record.unaudited.clone(),
        };
        Some(StoredSettings {
            version: record.version + 1,
            open: serde_json::to_vec(&open).ok()?.into(),
            sealed,
        })
    }

    /// What can be read of a record, and whether that is all of it.
    pub(super) fn open(&self, stored: &StoredSettings) -> (SettingsRecord, bool) {
        let StoredSettings { version, open, sealed } = stored;
        let with = |key: &[u8; 32]| -> Option<Vec<ValueOfNodes>> {
            sealed.iter().find_map(|bytes| Seal::new(key, PURPOSE)?.open_bytes(bytes))
        };
        let secret = self.of_secrets.iter().chain(&self.live).find_map(with);
        let is_whole = sealed.is_empty() || secret.is_some();
        let fits =
            sealed.len() == self.sealing().len() && self.sealing().iter().all(|key| with(key).is_some());
        let open: OpenSettings = serde_json::from_slice(open).unwrap_or_default();
        let mut named = BTreeMap::<String, BTreeMap<u64, NamedValue>>::new();
        for ValueOfNodes { key, values, nodes } in open.named.into_iter().chain(secret.unwrap_or_default()) {
            let nodes =
                nodes.into_iter().map(|(node, state)| (node, NamedValue { values: values.clone(), state }));
            named.entry(key).or_default().extend(nodes);
        }
        let record = SettingsRecord {
            version: *version,
            cluster: open.cluster,
            starts: open.starts,
            named,
            unaudited: open.unaudited,
            has_old_seals: !(sealed.is_empty() || fits),
        };
        (record, is_whole)
    }

    fn sealing(&self) -> &[[u8; 32]] {
        if self.of_secrets.is_empty() { self.live.as_slice() } else { &self.of_secrets }
    }
}

/// The store in which a cluster kept its files, for a recovery.
pub(crate) fn recorded_store(row: &MetaRow, secret: &ClusterSecret) -> Option<Files> {
    let (record, _) = RecordKeys::of(secret, row).open(&row.settings);
    let store = record.followed(main_settings().find(|it| it.key == STORE)?)?;
    let fields = store.values.iter().map(|(key, value)| (key.replace("files.", ""), value.clone()));
    let mut fields: Map<String, Value> = fields.collect();
    // The record has the file's text.
    if let Some(text) = fields.remove("s3_secret_key_file").filter(|text| *text != "") {
        fields.insert("s3_secret_key".to_owned(), text);
    }
    serde_json::from_value(fields.into()).ok()
}

/// Tells an operator which settings will not be in force in a cluster that is made of this one.
/// `is_purpose_known`: the command has `--trial` or `--replaces`.
pub(crate) fn left_out_by_restore(
    row: &MetaRow,
    secret: &ClusterSecret,
    is_purpose_known: bool,
) -> Option<String> {
    let (record, is_whole) = RecordKeys { live: None, ..RecordKeys::of(secret, row) }.open(&row.settings);
    if !is_whole {
        return Some(UNREADABLE.to_owned());
    }
    let mut held = record.restored(String::new(), ValueState::Held).named;
    held.retain(|_, nodes| nodes.values().any(|named| named.state == ValueState::Held));
    let held = Vec::from_iter(held.into_keys()).join(", ");
    (!held.is_empty() && !is_purpose_known).then(|| {
        format!("this may be a trial, so these stay off until a node sets them, or `madang settings --resume`: {held}")
    })
}
