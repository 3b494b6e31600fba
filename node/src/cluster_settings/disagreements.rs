//! What `madang status`, the log and the metric say of the settings. They show no text or list, which may be secret.

use std::collections::{BTreeMap, BTreeSet};

use madang_link::is_gateway;
use serde_json::Value;

use super::machine::{BEFORE_RESTORE, SettingsMachine};
use super::record::ValueState;
use super::trial::TRIAL_NOTICE;
use super::values::shared;
use crate::config::{SettingScope, Strictest, ValueShape};

/// How many machines a list names.
const NAMED_MAX: usize = 8;
/// How the concern of a machine with two secrets begins.
pub(crate) const SECRET_CHANGE: &str = "the secret is being changed";

/// What is said of the values in these states.
const UNSETTLED: [(ValueState, &str, &str); 3] = [
    (
        ValueState::Withdrawn,
        "was withdrawn by another node, but is still set by",
        "restart there, with the value or without",
    ),
    (
        ValueState::Ended,
        "has ended, but is still set by",
        "change it there, or run `madang settings --resume`",
    ),
    (
        ValueState::Held,
        "is off, and was set by",
        "set it on a node, or run `madang settings --resume` or `--remove`",
    ),
];

/// A setting that needs an operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Disagreement {
    pub(super) setting: &'static str,
    pub(super) machines: String,
    pub(super) sentence: String,
}

pub(super) fn disagreements(machine: &SettingsMachine) -> Vec<Disagreement> {
    let (deviations, values, mut found) = (machine.deviations(), machine.values(), Vec::new());
    for setting in shared().filter(|it| !machine.is_off(it)) {
        let (key, naming) = (setting.key, machine.naming(setting));
        let mut note = |machines: String, what: &str, advice: &str| {
            if !machines.is_empty() {
                found.push(Disagreement {
                    setting: key,
                    sentence: format!("`{key}` {what} {machines}: {advice}"),
                    machines,
                });
            }
        };
        let mut sides = sides(&naming);
        let gateways =
            names(deviations.iter().filter(|(_, it)| it.named.contains_key(key)).map(|(id, _)| id));
        if !gateways.is_empty() {
            sides.extend(sides.is_empty().then(|| "the nodes".to_owned()).into_iter().chain([gateways]));
        }
        let advice = match setting.scope {
            // Each machine may have credentials of its own for a store or a mail server.
            SettingScope::With(_) if !setting.is_of_issuer() => None,
            SettingScope::Rule(order) if order != Strictest::Given => Some(
                "the strictest value of the nodes holds on all, and that of a gateway only there; set one value, and only on nodes",
            ),
            _ => Some("each uses its own value; set one value, and only on nodes"),
        };
        if let Some(advice) = advice.filter(|_| sides.len() > 1) {
            let in_force = match (setting.scope, setting.shape, values.get(key)) {
                (
                    SettingScope::Rule(_),
                    ValueShape::Word(_) | ValueShape::Flag | ValueShape::Number { .. },
                    Some(value),
                ) => format!("it is {value}, since "),
                _ => String::new(),
            };
            note(sides.join(" and "), "differs between", &format!("{in_force}{advice}"));
        }
        if setting.main_key() == key {
            let removed = naming.keys().filter(|node| machine.facts.is_removed(**node));
            let advice =
                "it holds until a node of the cluster sets a value, or `madang settings --remove` ends it";
            note(names(removed), "is left over from", advice);
            for (state, what, advice) in UNSETTLED {
                note(names(machine.nodes_with(setting, state).iter()), what, advice);
            }
        }
        let outdated = deviations.iter().filter(|(_, it)| it.outdated.contains(key)).map(|(id, _)| id);
        note(names(outdated), "has changed since the start of", "a restart takes the cluster's value");
    }
    found
}

/// What machines say of their certificates and secrets: each sentence once, with all that say it. During a change of
/// the secret, also the running machines that take no part in it. Last, that the cluster is a trial.
pub(super) fn concerns(machine: &SettingsMachine) -> Vec<String> {
    let mut said = BTreeMap::<&str, Vec<u64>>::new();
    for (id, deviation) in machine.deviations() {
        deviation
            .concerns
            .iter()
            .chain(&deviation.unrecorded)
            .for_each(|concern| said.entry(concern).or_default().push(id));
    }
    let changing = said.iter().filter(|(concern, _)| concern.starts_with(SECRET_CHANGE));
    let changing: BTreeSet<u64> = changing.flat_map(|(_, machines)| machines.iter().copied()).collect();
    let running: BTreeSet<u64> =
        machine.deviations().into_keys().chain(machine.facts.linked.iter().copied()).collect();
    if !changing.is_empty() && changing != running {
        let concern =
            "there is only one secret: unless it is the new one, add the `accept` line before you go on";
        said.insert(concern, running.difference(&changing).copied().collect());
    }
    let sentences =
        said.iter().map(|(concern, machines)| format!("on {}, {concern}", names(machines.iter())));
    sentences.chain(machine.is_trial.then(|| TRIAL_NOTICE.to_owned())).collect()
}

/// The settings that some members name and others do not, with the former.
pub(super) fn named_only_by(machine: &SettingsMachine) -> BTreeMap<String, Vec<u64>> {
    let is_known = |node: &u64| machine.nodes.get(node).is_some_and(|it| it.others.is_some());
    let members: BTreeSet<u64> = machine.facts.members.iter().copied().filter(is_known).collect();
    let settings = shared().filter(|setting| !matches!(setting.scope, SettingScope::With(_)));
    let naming =
        settings.map(|setting| (setting.key.to_owned(), Vec::from_iter(machine.naming(setting).into_keys())));
    naming
        .filter(|(_, nodes)| {
            nodes.iter().any(|it| members.contains(it)) && members.iter().any(|it| !nodes.contains(it))
        })
        .collect()
}

/// For each value, the nodes that name it.
fn sides(naming: &BTreeMap<u64, &Value>) -> Vec<String> {
    let mut sides: Vec<(&Value, Vec<u64>)> = Vec::new();
    for (node, value) in naming {
        match sides.iter_mut().find(|(known, _)| known == value) {
            Some((_, nodes)) => nodes.push(*node),
            None => sides.push((value, vec![*node])),
        }
    }
    sides.iter().map(|(_, nodes)| names(nodes.iter())).collect()
}

pub(super) fn names<'a>(mut machines: impl Iterator<Item = &'a u64>) -> String {
    let name = |id: &u64| match *id {
        BEFORE_RESTORE => "the cluster before the restore".to_owned(),
        id if is_gateway(id) => format!("gateway {id}"),
        id => format!("node {id}"),
    };
    let named = machines.by_ref().take(NAMED_MAX).map(name).collect::<Vec<_>>().join(" + ");
    match machines.count() {
        0 => named,
        more => format!("{named} + {more} more"),
    }
}
