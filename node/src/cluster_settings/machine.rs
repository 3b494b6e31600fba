//! What one machine knows of the settings that all name, what it has yet to tell each peer, and which values are in force.
//!
//! Messages are JSON with names, so a release passes on the settings that it does not know.

use std::collections::{BTreeMap, BTreeSet};

use madang_link::is_gateway;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::strictest::strictest;
use super::values::{SettingValues, default_of, shared};
use crate::config::{SettingInfo, SettingScope, Strictest};

/// Stands for the nodes of the cluster that a restore has replaced. No node has this id.
pub(super) const BEFORE_RESTORE: u64 = 0;
/// A message takes no further declaration once it has this size.
const MESSAGE_BYTES: usize = 512 << 10;

/// What one machine names.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Declaration {
    /// Higher after each start.
    pub(super) version: u64,
    pub(super) rules: SettingValues,
    /// The other settings, which may be secrets. `None`: unknown, because they are never stored.
    pub(super) others: Option<SettingValues>,
}

impl Declaration {
    /// The value that it names. Except in a rule, an empty text names nothing.
    pub(super) fn value(&self, setting: &SettingInfo) -> Option<&Value> {
        match setting.scope {
            SettingScope::Rule(_) => self.rules.get(setting.key),
            SettingScope::With(_) => self.others.as_ref()?.get(setting.key),
            _ => self.others.as_ref()?.get(setting.key).filter(|value| **value != ""),
        }
    }

    /// Tells two states of one node's declaration apart: within a version, rules are only removed.
    fn mark(&self) -> DeclarationMark {
        (self.version, self.rules.len(), self.others.is_some())
    }
}

type DeclarationMark = (u64, usize, bool);

/// How a running machine deviates from the nodes. It is forgotten with the link.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Deviation {
    /// The settings for which a gateway names another value. Only rules have their values here.
    pub(super) named: SettingValues,
    /// The settings in which it follows only after a restart.
    pub(super) outdated: BTreeSet<String>,
    /// What an operator should know of its certificates and its secret.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) concerns: Vec<String>,
}

/// What one machine tells another. It has no response, and a repeat changes nothing.
#[derive(Serialize, Deserialize)]
pub(super) struct SettingsMessage {
    /// The sender wants to be told everything again.
    is_first: bool,
    /// The declarations that are new to the receiver.
    nodes: BTreeMap<u64, Declaration>,
    /// `None`: more declarations follow.
    summary: Option<SenderSummary>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct SenderSummary {
    is_informed: bool,
    /// Of the sender and of its gateways.
    deviations: BTreeMap<u64, Deviation>,
}

#[derive(Default)]
struct ToldToPeer {
    is_lost: bool,
    nodes: BTreeMap<u64, DeclarationMark>,
    summary: Option<SenderSummary>,
}

/// What META and the links say.
#[derive(Default)]
pub(super) struct ClusterFacts {
    /// The nodes that are not removed, and whose release takes part.
    pub(super) members: BTreeSet<u64>,
    /// Those of older releases.
    pub(super) older: BTreeSet<u64>,
    /// The id of the next new node.
    pub(super) next_node: u64,
    pub(super) linked: BTreeSet<u64>,
    /// What admins have chosen.
    pub(super) of_admins: SettingValues,
}

impl ClusterFacts {
    pub(super) fn is_removed(&self, node: u64) -> bool {
        node < self.next_node && !self.members.contains(&node) && !self.older.contains(&node)
    }
}

/// The state of one machine.
#[derive(Default)]
pub(super) struct SettingsMachine {
    me: u64,
    own: Declaration,
    /// The declarations of all nodes. That of a removed node ends up empty, and stays so that no old copy brings it back.
    pub(super) nodes: BTreeMap<u64, Declaration>,
    pub(super) facts: ClusterFacts,
    /// Whether it has ever had the cluster's rules.
    pub(super) is_informed: bool,
    pub(super) deviation: Deviation,
    heard: BTreeMap<u64, BTreeMap<u64, Deviation>>,
    told: BTreeMap<u64, ToldToPeer>,
}

impl SettingsMachine {
    /// `stored`: what it knew before it stopped.
    pub(super) fn new(me: u64, own: Declaration, stored: Option<BTreeMap<u64, Declaration>>) -> Self {
        let (is_informed, mut nodes) = (stored.is_some(), stored.unwrap_or_default());
        nodes.extend((!is_gateway(me)).then(|| (me, own.clone())));
        Self { me, own, nodes, is_informed, ..Self::default() }
    }

    /// Takes a peer's message. [`Self::review`] must follow.
    pub(super) fn hear(&mut self, from: u64, message: SettingsMessage) {
        if message.is_first {
            self.told.insert(from, ToldToPeer::default());
        }
        for (node, theirs) in message.nodes {
            match self.nodes.get_mut(&node) {
                // An earlier start had a clock that was ahead.
                Some(own) if node == self.me && theirs.version > own.version => {
                    own.version = theirs.version.saturating_add(1)
                }
                Some(known) if node == self.me || known.version > theirs.version => {}
                Some(known) if known.version == theirs.version => {
                    known.rules.retain(|key, _| theirs.rules.contains_key(key));
                    known.others = known.others.take().or(theirs.others);
                }
                _ => drop(self.nodes.insert(node, theirs)),
            }
        }
        if let Some(summary) = message.summary {
            self.is_informed |= summary.is_informed;
            self.heard.insert(from, summary.deviations);
        }
    }

    /// Forgets what no longer counts. The rule of a removed node stays until a member names that setting, so that
    /// replacing machines opens nothing.
    pub(super) fn review(&mut self, facts: ClusterFacts) {
        self.heard.retain(|peer, _| facts.linked.contains(peer));
        self.told.retain(|peer, _| facts.linked.contains(peer));
        let members = facts.members.iter().filter_map(|node| self.nodes.get(node));
        let named: BTreeSet<String> = members.flat_map(|node| node.rules.keys().cloned()).collect();
        for (_, removed) in self.nodes.iter_mut().filter(|(node, _)| facts.is_removed(**node)) {
            removed.rules.retain(|key, value| !named.contains(key) && value != default_of(key));
            removed.others = None;
        }
        self.is_informed |= facts.members.iter().all(|node| self.nodes.contains_key(node));
        self.facts = facts;
        if is_gateway(self.me) && self.is_informed {
            let differing = shared().filter_map(|setting| {
                let of_nodes = self.of_nodes(setting).unwrap_or_else(|| self.unnamed(setting).clone());
                let own = self.own.value(setting).filter(|own| **own != of_nodes)?;
                let is_rule = matches!(setting.scope, SettingScope::Rule(_));
                Some((setting.key.to_owned(), if is_rule { own.clone() } else { Value::Null }))
            });
            self.deviation.named = differing.collect();
        }
    }

    /// Whether it has all members' settings, as a majority of them knows them now.
    pub(super) fn is_current(&self) -> bool {
        let members = &self.facts.members;
        let heard = members.iter().filter(|node| **node == self.me || self.heard.contains_key(node)).count();
        let is_known = |node| self.nodes.get(node).is_some_and(|it| it.others.is_some());
        members.is_empty() || (2 * heard > members.len() && members.iter().all(is_known))
    }

    /// What a peer has not been told yet. It then counts as told.
    pub(super) fn message_for(&mut self, peer: u64) -> Option<SettingsMessage> {
        let of_gateways = self.heard.iter().filter(|(peer, _)| is_gateway(**peer));
        let mut deviations: BTreeMap<u64, Deviation> = of_gateways.flat_map(|(_, own)| own.clone()).collect();
        deviations
            .extend((self.deviation != Deviation::default()).then(|| (self.me, self.deviation.clone())));
        // A gateway passes on no declarations, so it informs nobody.
        let is_node = !is_gateway(self.me);
        let summary = Some(SenderSummary { is_informed: self.is_informed && is_node, deviations });
        let (is_first, told) = (!self.told.contains_key(&peer), self.told.entry(peer).or_default());
        if told.is_lost {
            return None;
        }
        let (mut nodes, mut bytes) = (BTreeMap::new(), 0);
        for (node, declaration) in self.nodes.iter().filter(|_| is_node) {
            if told.nodes.get(node) == Some(&declaration.mark()) {
                continue;
            }
            if bytes >= MESSAGE_BYTES {
                return Some(SettingsMessage { is_first, nodes, summary: None });
            }
            bytes += json!(declaration).to_string().len();
            told.nodes.insert(*node, declaration.mark());
            nodes.insert(*node, declaration.clone());
        }
        let is_news = std::mem::replace(&mut told.summary, summary.clone()) != summary || !nodes.is_empty();
        is_news.then_some(SettingsMessage { is_first, nodes, summary })
    }

    /// A message may not have reached this peer. It gets no other until it asks, or until [`Self::tell_again`].
    pub(super) fn lose(&mut self, peer: u64) {
        // Without a message since, the peer has asked for everything meanwhile.
        if let Some(told) = self.told.get_mut(&peer) {
            told.is_lost = told.summary.is_some() || !told.nodes.is_empty();
        }
    }

    /// Begins anew with this peer.
    pub(super) fn tell_again(&mut self, peer: u64) {
        self.told.remove(&peer);
    }

    /// The deviations of all running machines. What a machine says itself counts before what is said of it.
    pub(super) fn deviations(&self) -> BTreeMap<u64, &Deviation> {
        let mut all = BTreeMap::new();
        for (peer, deviations) in &self.heard {
            let best = deviations
                .iter()
                .filter(|(machine, _)| *machine == peer || !self.heard.contains_key(machine));
            all.extend(best.map(|(machine, deviation)| (*machine, deviation)));
        }
        all.insert(self.me, &self.deviation);
        all
    }

    /// The values that this machine should use, of the settings that anybody names.
    pub(super) fn values(&self) -> SettingValues {
        let deviations = self.deviations();
        let value = |setting: &SettingInfo| {
            let (own, of_nodes) = (self.own.value(setting), self.of_nodes(setting));
            match setting.scope {
                SettingScope::Rule(Strictest::Given) if own.is_some_and(|own| *own != "") => own.cloned(),
                SettingScope::Rule(_) => {
                    let mut all = vec![of_nodes.as_ref().unwrap_or_else(|| self.unnamed(setting))];
                    all.extend(deviations.values().filter_map(|it| it.named.get(setting.key)).chain(own));
                    strictest(setting, &all).filter(|_| of_nodes.is_some() || all.len() > 1)
                }
                // An empty text that this machine names still overrides what admins have chosen.
                _ => {
                    own.cloned().or(of_nodes).or_else(|| self.own.others.as_ref()?.get(setting.key).cloned())
                }
            }
        };
        shared().filter_map(|setting| Some((setting.key.to_owned(), value(setting)?))).collect()
    }

    /// The nodes that name a setting, with their values.
    pub(super) fn naming(&self, setting: &SettingInfo) -> BTreeMap<u64, &Value> {
        self.nodes.iter().filter_map(|(node, it)| Some((*node, it.value(setting)?))).collect()
    }

    /// The value that the nodes give a setting. Only all of them together can loosen what admins have chosen.
    fn of_nodes(&self, setting: &SettingInfo) -> Option<Value> {
        let naming = self.naming(setting);
        let mut values: Vec<&Value> = naming.values().copied().collect();
        let first = *values.first()?;
        if self.facts.members.iter().any(|node| !naming.contains_key(node)) {
            values.extend(self.facts.of_admins.get(setting.key));
        }
        strictest(setting, &values).or_else(|| Some(first.clone()))
    }

    /// The value of a setting that no node names.
    fn unnamed(&self, setting: &SettingInfo) -> &Value {
        // Nodes of an older release do not say what they name.
        let own = self.own.value(setting).filter(|_| self.facts.members.is_empty());
        own.or(self.facts.of_admins.get(setting.key)).unwrap_or_else(|| default_of(setting.key))
    }
}
