//! Notifies the request handler when peers are linked and unlinked. It runs in its own task, so that the
//! handler may call back into the links. It compares the current state with the last one reported, so events
//! do not pile up when links change faster than they are reported.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::shared_state::LinksShared;
use super::table::LanePair;

/// Runs until the links are shut down.
pub(super) async fn tell(shared: Arc<LinksShared>) {
    let mut told = BTreeMap::new();
    loop {
        tokio::select! {
            () = shared.stop.cancelled() => return,
            () = shared.table.changed() => {}
        }
        for news in difference(&mut told, shared.table.pairs()) {
            match news {
                LinkEvent::Linked(node) => shared.handler.linked(node),
                LinkEvent::Unlinked(node) => shared.handler.unlinked(node),
            }
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LinkEvent {
    Linked(u64),
    Unlinked(u64),
}

/// The events between the state `told` and the state `now`, which replaces it. A link that was replaced in
/// between counts as broken and made.
fn difference(told: &mut BTreeMap<u64, LanePair>, now: BTreeMap<u64, LanePair>) -> Vec<LinkEvent> {
    let before = std::mem::replace(told, now);
    let broken = before.iter().filter(|(node, pair)| told.get(node) != Some(pair));
    let made = told.iter().filter(|(node, pair)| before.get(node) != Some(pair));
    let broken = broken.map(|(node, _)| LinkEvent::Unlinked(*node));
    broken.chain(made.map(|(node, _)| LinkEvent::Linked(*node))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_changed_is_told_once_and_a_link_made_anew_was_broken() {
        let mut told = BTreeMap::new();
        let mut look = |now: &[(u64, LanePair)]| difference(&mut told, now.iter().copied().collect());
        assert_eq!(look(&[(2, (1, 2))]), [LinkEvent::Linked(2)]);
        assert_eq!(look(&[(2, (1, 2)), (3, (3, 4))]), [LinkEvent::Linked(3)]);
        assert_eq!(look(&[(2, (1, 5)), (3, (3, 4))]), [LinkEvent::Unlinked(2), LinkEvent::Linked(2)]);
        assert_eq!(look(&[(2, (1, 5))]), [LinkEvent::Unlinked(3)]);
        assert_eq!(look(&[(2, (1, 5))]), []);
    }
}
