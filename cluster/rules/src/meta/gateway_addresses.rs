//! The addresses at which gateways serve clients, or did so lately. A page outlives the gateway that served it, so every node
//! and gateway must still know its origin. Nothing else is stored of a gateway.

use std::collections::BTreeSet;

use super::MetaRow;
use crate::command::MetaOp;

/// How often an address that is in use is noted again.
pub(super) const DAY_MS: u64 = 24 * 3_600_000;
/// How long an address is kept after it was last noted. It may get another owner.
const KEPT_MS: u64 = 30 * DAY_MS;
/// Twice as many as the gateways that a node accepts by default.
pub(super) const ADDRESSES_MAX: usize = 512;
/// A scheme, the longest name in the DNS, and a port.
const ADDRESS_BYTES_MAX: usize = 270;

impl MetaRow {
    /// The command that is due while gateways serve at these addresses, if any.
    pub fn gateway_note(&self, serving: &BTreeSet<String>, now_ms: u64) -> Option<MetaOp> {
        let addresses: Vec<String> = storable(serving).collect();
        let known = &self.gateway_addresses;
        let is_due = |address: &String| known.get(address).is_none_or(|ms| ms.abs_diff(now_ms) >= DAY_MS);
        let has_expired = known.values().any(|ms| ms.abs_diff(now_ms) >= KEPT_MS);
        (has_expired || addresses.iter().any(is_due)).then_some(MetaOp::NoteGateways { addresses })
    }
}

/// Keeps these addresses, and as many of the newest others as fit.
pub(super) fn note(row: &mut MetaRow, addresses: &[String], at_ms: u64) {
    let serving = storable(addresses).map(|address| (address, at_ms)).collect();
    let known = &mut row.gateway_addresses;
    let mut former = Vec::from_iter(std::mem::replace(known, serving));
    former.retain(|(address, ms)| ms.abs_diff(at_ms) < KEPT_MS && !known.contains_key(address));
    former.sort_by_key(|(_, ms)| ms.abs_diff(at_ms));
    former.truncate(ADDRESSES_MAX.saturating_sub(known.len()));
    known.extend(former);
}

fn storable<'a>(addresses: impl IntoIterator<Item = &'a String>) -> impl Iterator<Item = String> {
    let fits = |address: &&String| (1..=ADDRESS_BYTES_MAX).contains(&address.len());
    addresses.into_iter().filter(fits).take(ADDRESSES_MAX).cloned()
}
