//! The record of the cluster's settings: which node has named which value, and what has become of it. Pure.
//!
//! Invariant: a value ends only after a node has started with another one or without it, or by an operator's command.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::listing::shown;
use super::machine::{BEFORE_RESTORE, ClusterFacts, Declaration};
use super::strictest::strictest;
use super::values::{ALWAYS_NAMED, SettingValues, default_of, main_settings, shared};
use crate::config::{SettingInfo, SettingScope, Strictest, ValueShape};

/// The store of uploaded files. A machine cannot serve them without it.
pub(super) const STORE: &str = "files.s3_endpoint";
/// The services that wait for an operator after a restore that may be a trial.
pub(super) const OUTSIDE: [&str; 6] =
    ["mail.host", "push.apns_key_file", "push.contact", "push.fcm_account_file", "push.webhook_url", STORE];
/// How many changes wait for the audit log. Beyond that the oldest are lost.
const UNAUDITED_MAX: usize = 256;

#[derive(Clone, Default, PartialEq)]
pub(super) struct SettingsRecord {
    /// That of META's record which this is, or follows.
    pub(super) version: u64,
    pub(super) cluster: String,
    /// The version of each node's newest declaration.
    pub(super) starts: BTreeMap<u64, u64>,
    /// By main setting and node.
    pub(super) named: BTreeMap<String, BTreeMap<u64, NamedValue>>,
    /// The settings that have changed, with their values in words, until the audit log has them.
    pub(super) unaudited: Vec<(String, String)>,
    /// It is sealed with other keys than this machine would use.
    pub(super) has_old_seals: bool,
}

/// What one node names for a main setting and for those that go with it.
#[derive(Clone, PartialEq)]
pub(super) struct NamedValue {
    pub(super) values: SettingValues,
    pub(super) state: ValueState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ValueState {
    /// It counts, also while its node is down.
    Set,
    /// Another node has withdrawn it since this node's start. It counts while this node lives.
    Withdrawn,
    /// It is kept only to recognise the node's old file.
    Ended,
    /// It is from before a restore, and waits for an operator.
    Held,
}

impl NamedValue {
    pub(super) fn counts(&self) -> bool {
        matches!(self.state, ValueState::Set | ValueState::Withdrawn)
    }

    /// Whether it allows more than the default, or may name another system that is trusted with users or their data.
    fn grants(&self, setting: &SettingInfo) -> bool {
        let Some(value) = self.values.get(setting.key) else { return false };
        match setting.scope {
            SettingScope::Rule(Strictest::Union | Strictest::Claims) => false,
            _ if is_sealed(setting) => setting.key != STORE,
            _ => strictest(setting, &[value, default_of(setting.key)]).is_some_and(|strict| strict != *value),
        }
    }
}

/// Whether the value of a main setting, or one that goes with it, may be a secret.
pub(super) fn is_sealed(setting: &SettingInfo) -> bool {
    match setting.scope {
        SettingScope::Rule(order) => order == Strictest::Given,
        _ => !matches!(setting.shape, ValueShape::Number { .. } | ValueShape::Flag),
    }
}

impl SettingsRecord {
    /// What the nodes name for a setting, whether it counts or not.
    pub(super) fn all(&self, setting: &SettingInfo) -> impl Iterator<Item = (u64, &NamedValue)> + use<'_> {
        self.named.get(setting.main_key()).into_iter().flatten().map(|(node, named)| (*node, named))
    }

    /// The values that count, by node.
    pub(super) fn naming(&self, setting: &SettingInfo) -> BTreeMap<u64, &Value> {
        let counting = self.all(setting).filter(|(_, named)| named.counts());
        counting.filter_map(|(node, named)| Some((node, named.values.get(setting.key)?))).collect()
    }

    /// What a machine takes that names nothing. It takes no withdrawn value that it would keep until its next start.
    pub(super) fn followed(&self, setting: &SettingInfo) -> Option<&NamedValue> {
        let takes_withdrawn = setting.is_followed_at_once() || setting.main_key() == STORE;
        let first = self.all(setting).map(|(_, named)| named).min_by_key(|named| named.state)?;
        (first.state == ValueState::Set || (first.counts() && takes_withdrawn)).then_some(first)
    }

    /// Whether a node's `value` is only the default that every node names, and yields to a value from before a restore.
    pub(super) fn overrides_default(&self, setting: &SettingInfo, value: &Value) -> bool {
        setting.key == ALWAYS_NAMED
            && value == default_of(ALWAYS_NAMED)
            && self.naming(setting).get(&BEFORE_RESTORE).is_some_and(|restored| *restored != value)
    }

    /// Takes in what a node names, while the nodes in `down` cannot be reached. A repeat only has its restrictions count again.
    pub(super) fn declare(&mut self, node: u64, declaration: &Declaration, down: &BTreeSet<u64>) {
        let earlier = self.starts.insert(node, declaration.version);
        let is_restart = earlier.is_some_and(|earlier| earlier < declaration.version);
        for setting in main_settings() {
            let value = declaration.value(setting).filter(|value| !self.overrides_default(setting, value));
            let new: Option<SettingValues> = value.map(|_| {
                let together = shared().filter(|it| it.main_key() == setting.key);
                together.filter_map(|it| Some((it.key.to_owned(), declaration.value(it)?.clone()))).collect()
            });
            let nodes = self.named.entry(setting.key.to_owned()).or_default();
            if let Some(same) = nodes.get_mut(&node).filter(|old| Some(&old.values) == new.as_ref()) {
                let is_set = if same.counts() { is_restart } else { !same.grants(setting) };
                if is_set {
                    same.state = ValueState::Set;
                }
                continue;
            }
            let old = nodes.remove(&node).filter(NamedValue::counts).map(|old| old.values);
            if is_restart {
                withdraw(setting, nodes, (old.as_ref(), new.as_ref()), down);
            }
            nodes.extend(new.map(|values| (node, NamedValue { values, state: ValueState::Set })));
        }
    }

    /// Ends the withdrawn values of `dead` and removed nodes. Other values of a removed node stay until a member names
    /// that setting, so that replacing machines opens nothing.
    pub(super) fn prune(&mut self, facts: &ClusterFacts, dead: &BTreeSet<u64>) {
        self.starts.retain(|node, _| !facts.is_removed(*node));
        self.named.retain(|key, nodes| {
            for (node, named) in nodes.iter_mut() {
                if named.state == ValueState::Withdrawn && (dead.contains(node) || facts.is_removed(*node)) {
                    named.state = ValueState::Ended;
                }
            }
            let is_named = nodes.iter().any(|(node, named)| named.counts() && !facts.is_removed(*node));
            nodes.retain(|node, named| {
                let is_void =
                    named.state == ValueState::Ended || named.values.get(key) == Some(default_of(key));
                !(facts.is_removed(*node) && (is_named || is_void))
            });
            !nodes.is_empty()
        });
    }

    /// The record of a cluster that a restore or a recovery has made of this one. The old nodes count as one that was
    /// removed, and services outside get the state `outside`.
    pub(super) fn restored(mut self, cluster: String, outside: ValueState) -> Self {
        for setting in main_settings() {
            let Some(nodes) = self.named.get_mut(setting.key) else { continue };
            nodes.retain(|_, named| match named.state {
                ValueState::Set | ValueState::Held => true,
                ValueState::Withdrawn => !named.grants(setting),
                ValueState::Ended => false,
            });
            let all: Vec<&Value> = nodes.values().filter_map(|named| named.values.get(setting.key)).collect();
            let values = match strictest(setting, &all) {
                Some(value) => Some(SettingValues::from([(setting.key.to_owned(), value)])),
                None => nodes.values().min_by_key(|named| named.state).map(|named| named.values.clone()),
            };
            let state = if OUTSIDE.contains(&setting.key) { outside } else { ValueState::Set };
            *nodes =
                values.map(|values| (BEFORE_RESTORE, NamedValue { values, state })).into_iter().collect();
        }
        Self { cluster, starts: BTreeMap::new(), ..self }
    }

    /// Notes for the audit log which values in force differ from those `before`. The first record changes none.
    pub(super) fn note_changes(&mut self, before: &Self) {
        for setting in main_settings().filter(|_| before.version > 0) {
            let now = self.in_force(setting);
            let was = before.in_force(setting);
            if now.iter().all(|it| was.contains(it)) && was.iter().all(|it| now.contains(it)) {
                continue;
            }
            let newest = now.iter().find(|it| !was.contains(it)).or(now.first());
            let words = match newest.and_then(|values| values.get(setting.key)) {
                Some(_) if is_sealed(setting) => "(hidden)".to_owned(),
                Some(value) => shown(setting, value),
                None => String::new(),
            };
            self.unaudited.push((setting.key.to_owned(), words));
        }
        self.unaudited.drain(..self.unaudited.len().saturating_sub(UNAUDITED_MAX));
    }

    fn in_force(&self, setting: &SettingInfo) -> Vec<SettingValues> {
        let values = Vec::from_iter(self.naming(setting).into_values());
        match strictest(setting, &values).filter(|_| !is_sealed(setting)) {
            Some(value) => vec![[(setting.key.to_owned(), value)].into()],
            None => {
                self.all(setting).filter(|(_, it)| it.counts()).map(|(_, it)| it.values.clone()).collect()
            }
        }
    }
}

/// What it means for the other nodes' values that one has changed its own from `old` to `new`.
fn withdraw(
    setting: &SettingInfo,
    others: &mut BTreeMap<u64, NamedValue>,
    (old, new): (Option<&SettingValues>, Option<&SettingValues>),
    down: &BTreeSet<u64>,
) {
    for (node, named) in others.iter_mut().filter(|(_, it)| it.counts() && Some(&it.values) != new) {
        let is_same = Some(&named.values) == old;
        let is_overruled = match new {
            Some(_) => matches!(setting.scope, SettingScope::Rule(_)),
            None => old.is_some() && named.grants(setting),
        };
        if down.contains(node) && (is_same || is_overruled) {
            named.state = ValueState::Ended;
        } else if is_same {
            named.state = ValueState::Withdrawn;
        }
    }
}
