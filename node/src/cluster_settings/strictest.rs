//! Finds the strictest of the values that machines name for a rule.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::config::{SettingInfo, SettingScope, Strictest, ValueShape};

/// Stands for the value of a claim on which the machines do not agree, so that nobody is admitted.
const NO_VALUE: &str = "\0no value that all machines allow";

/// `None`: there is no value, or the setting is no rule.
pub(super) fn strictest(setting: &SettingInfo, values: &[&Value]) -> Option<Value> {
    let (SettingScope::Rule(order), first) = (setting.scope, *values.first()?) else { return None };
    let mut all = values.iter().copied();
    if all.clone().all(|value| value == first) {
        return Some(first.clone());
    }
    let rank = |value: &&Value| match setting.shape {
        ValueShape::Word(words) => words.iter().position(|word| *value == word).map(|index| index as u64),
        _ => value.as_u64().or(value.as_bool().map(u64::from)),
    };
    match order {
        Strictest::Lowest => all.min_by_key(rank).cloned(),
        Strictest::LowestLimit => all.filter(|value| **value != 0).min_by_key(rank).cloned(),
        Strictest::Highest => all.max_by_key(rank).cloned(),
        Strictest::Union => all.map(items).reduce(|one, other| &one | &other).map(Value::from_iter),
        Strictest::Intersection => all.map(items).reduce(|one, other| &one & &other).map(Value::from_iter),
        Strictest::Claims => Some(claims(values)),
        Strictest::Given => all.find(|value| **value != "").cloned(),
    }
}

fn items(list: &Value) -> BTreeSet<&str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str).collect()
}

/// In one list, any value of a claim is enough. So the union of two lists would admit more people than either.
fn claims(lists: &[&Value]) -> Value {
    let mut required = BTreeMap::<&str, BTreeSet<&str>>::new();
    for list in lists {
        let mut allowed = BTreeMap::<&str, BTreeSet<&str>>::new();
        for (claim, value) in items(list).into_iter().filter_map(|text| text.split_once('=')) {
            allowed.entry(claim.trim()).or_default().insert(value.trim());
        }
        for (claim, values) in allowed {
            required
                .entry(claim)
                .and_modify(|known| known.retain(|it| values.contains(it)))
                .or_insert(values);
        }
    }
    for values in required.values_mut().filter(|values| values.is_empty()) {
        values.insert(NO_VALUE);
    }
    required
        .iter()
        .flat_map(|(claim, values)| values.iter().map(move |value| format!("{claim}={value}")))
        .collect()
}
