//! Merges the boards of several nodes into one list. Pure.

use std::collections::HashMap;

use madang_model::id::RoomId;
use madang_rules::meta::HeatLimits;

use super::wire::RoomLoad;

/// Adds up the nodes' numbers and keeps the warmest `limit` rooms. Hot rooms come first, then rooms with a
/// higher shed level, then by how close they are to the limits, then by the total rate of requests.
pub(super) fn merge(
    loads: impl IntoIterator<Item = RoomLoad>,
    limit: usize,
    limits: &HeatLimits,
) -> Vec<RoomLoad> {
    let mut rooms: HashMap<RoomId, RoomLoad> = HashMap::new();
    for one in loads {
        rooms.entry(one.room).and_modify(|sum| *sum = add(sum, &one)).or_insert(one);
    }
    let mut rooms: Vec<RoomLoad> = rooms.into_values().collect();
    rooms.sort_unstable_by_key(|warm| {
        let heat = warm.heat();
        let rank = (
            warm.hot_for_ms.is_some(),
            warm.level,
            heat.degree(limits),
            heat.total_per_s(),
            warm.deliveries_per_s,
        );
        // Equally warm rooms keep their order from report to report.
        (std::cmp::Reverse(rank), warm.room)
    });
    rooms.truncate(limit);
    rooms
}

fn add(one: &RoomLoad, other: &RoomLoad) -> RoomLoad {
    let heat = one.heat().zip(other.heat(), u32::saturating_add);
    let delivered = one.deliveries_per_s.saturating_add(other.deliveries_per_s);
    let level = one.level.max(other.level);
    RoomLoad {
        deliveries_per_s: delivered,
        level,
        ..RoomLoad::asked(one.room, heat, one.hot_for_ms.max(other.hot_for_ms))
    }
}
