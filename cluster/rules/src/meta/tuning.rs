//! Who changed which of the settings that can be tuned at runtime, and when.

use madang_model::id::UserId;
use serde::{Deserialize, Serialize};

use super::{TUNABLES, Tunables};

/// Changes that are kept. The oldest go first.
const CHANGES_MAX: usize = 100;

/// A change of one setting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TuningChange {
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// The admin; `None`: an operator, who has proven the cluster's secret.
    pub by: Option<UserId>,
    /// The name of the setting.
    pub name: String,
    /// The value before.
    pub from: u64,
    /// The value after.
    pub to: u64,
}

/// Adds what differs between `before` and `after` to the history, which is oldest first.
pub(super) fn note(
    history: &mut Vec<TuningChange>,
    (before, after): (&Tunables, &Tunables),
    by: Option<&UserId>,
    at_ms: u64,
) {
    for tunable in TUNABLES {
        let (from, to) = (tunable.of(before), tunable.of(after));
        if from != to {
            history.push(TuningChange { at_ms, by: by.cloned(), name: tunable.name.to_owned(), from, to });
        }
    }
    let excess = history.len().saturating_sub(CHANGES_MAX);
    history.drain(..excess);
}

#[cfg(test)]
mod tests {
    use madang_model::row::Row;

    use super::*;
    use crate::command::{MetaOp, NewNode};
    use crate::meta::{MetaRow, decide};

    fn formed() -> MetaRow {
        let (peer, http, zone) = (String::new(), String::new(), String::new());
        let node = NewNode { incarnation: 1, peer, http, zone, weight: 100, protocol: 5, stamp: None };
        let form = MetaOp::Form { cluster_id: [7; 16], shards: 4, replication: 3, node };
        decide(None, &form, 1).unwrap().0
    }

    fn tuned(row: MetaRow, by: Option<&UserId>, moves_at_once: u16) -> MetaRow {
        let tunables = Tunables { moves_at_once, ..Tunables::default() };
        decide(Some(row), &MetaOp::TuneBy { by: by.cloned(), tunables }, 9).unwrap().0
    }

    #[test]
    fn it_is_kept_who_changed_which_setting() {
        let minji = UserId::parse("minji").unwrap();
        let row = tuned(formed(), Some(&minji), 5);
        assert_eq!(tuned(row.clone(), None, 5), row, "a repeat changes nothing");
        let row = tuned(row, None, 6);
        let change = |by, from, to| TuningChange { at_ms: 9, by, name: "moves_at_once".to_owned(), from, to };
        assert_eq!(row.tuned, [change(Some(minji), 4, 5), change(None, 5, 6)]);
        let row = (0..=CHANGES_MAX).fold(row, |row, number| tuned(row, None, u16::from(number % 2 == 0)));
        assert_eq!(row.tuned.len(), CHANGES_MAX, "the oldest go first");
        assert_eq!(row.tuned.last(), Some(&change(None, 0, 1)));
    }

    #[test]
    fn the_history_keeps_its_bytes_also_in_a_row_without_a_key() {
        let change = TuningChange { at_ms: 1, by: None, name: "n".to_owned(), from: 2, to: 3 };
        let hex = |row: &MetaRow| -> String {
            row.encode().unwrap().iter().map(|byte| format!("{byte:02x}")).collect()
        };
        let (before, after) = (formed(), MetaRow { tuned: vec![change], ..formed() });
        let before = hex(&before);
        let rest = before.strip_prefix("9a").expect("an array of ten fields");
        assert_eq!(hex(&after), format!("9d{rest}c0c0919501c0a16e0203"));
        assert_eq!(MetaRow::decode(&after.encode().unwrap()).unwrap(), after);
    }
}
