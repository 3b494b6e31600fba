//! Messages about hot rooms between nodes and from operators, as MessagePack. The number of a variant (its
//! serde name) and the order of fields never change.

use madang_model::id::RoomId;
use madang_model::row::RoomKind;
use serde::{Deserialize, Serialize};

use crate::room::heat::Heat;
use crate::session::shed::{ShedLevel, ShedStatus};

/// A request to a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum HeatRequest {
    /// The warmest rooms of this node, this many at most. The response is a list of their loads.
    #[serde(rename = "1")]
    Here(u32),
    /// From an operator: the warmest rooms of the cluster, this many at most. The response is [`HotRooms`].
    #[serde(rename = "2")]
    Everywhere(u32),
}

/// A room's load on one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RoomLoad {
    pub(super) room: RoomId,
    pub(super) sends_per_s: u32,
    pub(super) fetches_per_s: u32,
    pub(super) joins_per_s: u32,
    /// How long it has been hot on that node; `None`: it is not hot.
    pub(super) hot_for_ms: Option<u64>,
    /// Events times listeners a second on that node, as if nothing were shed.
    #[serde(default)]
    pub(super) deliveries_per_s: u64,
    /// Its shed level on that node.
    #[serde(default)]
    pub(super) level: ShedLevel,
}

impl RoomLoad {
    /// The load that the room's actor measures.
    pub(super) fn asked(room: RoomId, heat: Heat, hot_for_ms: Option<u64>) -> Self {
        let Heat { sends_per_s, fetches_per_s, joins_per_s } = heat;
        Self { room, sends_per_s, fetches_per_s, joins_per_s, hot_for_ms, deliveries_per_s: 0, level: None }
    }

    /// The load of delivering the room's events.
    pub(super) fn delivered(room: RoomId, ShedStatus { level, deliveries_per_s }: ShedStatus) -> Self {
        Self { deliveries_per_s, level, ..Self::asked(room, Heat::default(), None) }
    }

    pub(super) fn heat(&self) -> Heat {
        let Self { sends_per_s, fetches_per_s, joins_per_s, .. } = *self;
        Heat { sends_per_s, fetches_per_s, joins_per_s }
    }
}

/// The warmest rooms of the cluster, as collected by one node.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct HotRooms {
    /// Hot rooms first, then by how close they are to the limits.
    pub rooms: Vec<HotRoom>,
    /// Nodes that did not respond in time: their share of the load is missing.
    pub silent: Vec<u64>,
}

/// A room's load on all nodes together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HotRoom {
    /// The room.
    pub room: RoomId,
    /// Direct, group or open; `None`: its row could not be read.
    pub kind: Option<RoomKind>,
    /// How many members have joined; `None`: its row could not be read.
    pub members: Option<u64>,
    /// The node that leads the room's shard; `None`: there is no leader now.
    pub leader: Option<u64>,
    /// Sent messages and changes of messages a second. This and the next two count requests, granted or not.
    pub sends_per_s: u32,
    /// Requests for pages of history a second.
    pub fetches_per_s: u32,
    /// Requests to join a second.
    pub joins_per_s: u32,
    /// How long it has been hot, on the node where that is longest; `None`: it is hot on no node.
    pub hot_for_ms: Option<u64>,
    /// Events times listeners a second on all nodes together, as if nothing were shed.
    #[serde(default)]
    pub deliveries_per_s: u64,
    /// Its shed level on the node where that is highest.
    #[serde(default)]
    pub level: ShedLevel,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::wire::{check, read};
    use crate::session::shed::ShedClass;

    #[test]
    fn what_is_said_about_hot_rooms_never_changes() {
        let room = RoomId([7; 16]);
        let id = "c41007070707070707070707070707070707";
        check(&HeatRequest::Here(9), "81a13109");
        check(&HeatRequest::Everywhere(9), "81a13209");
        let heat = Heat { sends_per_s: 1, fetches_per_s: 2, joins_per_s: 3 };
        check(&RoomLoad::asked(room, heat, Some(4)), &format!("97{id}0102030400c0"));
        let shed = ShedStatus { level: Some(ShedClass::Typing), deliveries_per_s: 5 };
        check(&RoomLoad::delivered(room, shed), &format!("97{id}000000c005a131"));
        let classes: Vec<u8> = (1..=6).flat_map(|number: u8| [0xa1, b'0' + number]).collect();
        let hex: String = classes.iter().map(|byte| format!("{byte:02x}")).collect();
        check(&ShedClass::ALL.to_vec(), &format!("96{hex}"));
        let hot = HotRoom {
            room,
            kind: Some(RoomKind::Open),
            members: Some(5),
            leader: Some(6),
            sends_per_s: 1,
            fetches_per_s: 2,
            joins_per_s: 3,
            hot_for_ms: Some(4),
            deliveries_per_s: 9,
            level: Some(ShedClass::Heads),
        };
        check(
            &HotRooms { rooms: vec![hot], silent: vec![8] },
            &format!("92919a{id}a13305060102030409a136 9108").replace(' ', ""),
        );
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<HeatRequest>(&bytes);
            let _ = read::<Vec<RoomLoad>>(&bytes);
            let _ = read::<HotRooms>(&bytes);
        }
    }
}
