//! The loads that servers are compared under. Pure.

use std::time::Duration;

use super::figures::PeerFigure::{
    self, AckCpu, AckP50, AckP99, Acks, Deliveries, DeliveryCpu, DeliveryP50, DeliveryP99, IdleCores,
};
use crate::chat::{Load, Plan};
use crate::local::LOAD_SETTINGS;

pub(super) const TEXT_BYTES: usize = 200;
const WARM_UP: Duration = Duration::from_secs(2);
/// Everybody sends the next message when the last one is acknowledged.
const ONE_IN_FLIGHT: &[Load] = &[Load::Closed { in_flight: 1 }];
/// In each room one member sends, and the other only listens. If both wrote, nobody would have unread messages, and the
/// nodes would never have to consider a notification.
const PAIRS: Plan = Plan { users: 400, room_size: 2, senders: 200, rooms_each: 1 };
const HOT_ROOM: Plan = Plan { users: 5_000, room_size: 5_000, senders: 20, rooms_each: 1 };
const JETSTREAM: &[NatsMode] = &[NatsMode::Stored, NatsMode::Synced];

/// What NATS does with a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NatsMode {
    /// JetStream stores it on every server, and acknowledges it without a sync.
    Stored,
    /// The same with `sync_interval: always`.
    Synced,
    /// It passes it on, and neither stores it nor keeps an order between senders.
    Relayed,
}

/// Who receives the messages on madang.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PeerListeners {
    Members,
    /// Guests who watch the plan's one room. Members are measured beside them.
    Watchers,
}

/// A load, and what is told of it.
#[derive(Debug)]
pub(super) struct PeerLoad {
    pub(super) name: &'static str,
    pub(super) row: &'static str,
    pub(super) nodes: usize,
    /// Settings of the nodes beside those of every load, which only lift limits.
    pub(super) settings: &'static [(&'static str, &'static str)],
    pub(super) plan: Plan,
    pub(super) listeners: PeerListeners,
    /// Each is measured on new servers.
    pub(super) paces: &'static [Load],
    pub(super) nats: &'static [NatsMode],
    pub(super) figures: &'static [PeerFigure],
}

pub(super) static LOADS: [PeerLoad; 10] = [
    PeerLoad {
        name: "acks-ring",
        row: "three nodes, 200 × 1 in rooms of 2",
        nodes: 3,
        settings: &[],
        plan: PAIRS,
        listeners: PeerListeners::Members,
        paces: ONE_IN_FLIGHT,
        nats: JETSTREAM,
        figures: &[Acks, AckCpu, AckP99],
    },
    PeerLoad {
        name: "acks-ring-8-shards",
        row: "three nodes with eight shards, 200 × 1 in rooms of 2",
        nodes: 3,
        settings: &[("MADANG_RAFT__SHARDS", "8")],
        plan: PAIRS,
        listeners: PeerListeners::Members,
        paces: ONE_IN_FLIGHT,
        nats: JETSTREAM,
        figures: &[Acks, AckCpu, AckP99],
    },
    PeerLoad {
        name: "acks-ring-many-rooms",
        row: "three nodes, 200 × 1 in 20,000 rooms of 2",
        nodes: 3,
        settings: &[],
        plan: Plan { rooms_each: 100, ..PAIRS },
        listeners: PeerListeners::Members,
        paces: ONE_IN_FLIGHT,
        nats: JETSTREAM,
        figures: &[Acks, AckCpu, AckP99],
    },
    PeerLoad {
        name: "rooms-ring",
        row: "three nodes, 1,000 messages a second in rooms of 10",
        nodes: 3,
        settings: &[],
        plan: Plan { users: 1_000, room_size: 10, senders: 1_000, rooms_each: 1 },
        listeners: PeerListeners::Members,
        paces: &[Load::Open { rate: 1_000.0 }],
        nats: JETSTREAM,
        figures: &[AckCpu, AckP99, DeliveryP50, DeliveryP99],
    },
    PeerLoad {
        name: "lone-ring",
        row: "three nodes, a lone message",
        nodes: 3,
        settings: &[],
        // Many rooms, so that it does not matter which node leads one of them.
        plan: Plan { users: 60, room_size: 2, senders: 60, rooms_each: 1 },
        listeners: PeerListeners::Members,
        paces: &[Load::Open { rate: 30.0 }],
        nats: JETSTREAM,
        figures: &[AckP50, DeliveryP50],
    },
    PeerLoad {
        name: "acks",
        row: "200 × 1 in rooms of 2",
        nodes: 1,
        settings: &[],
        plan: PAIRS,
        listeners: PeerListeners::Members,
        paces: ONE_IN_FLIGHT,
        nats: JETSTREAM,
        figures: &[Acks, AckCpu, AckP99],
    },
    PeerLoad {
        name: "deliveries",
        row: "2,000 × 1 in rooms of 10",
        nodes: 1,
        settings: &[],
        plan: Plan { users: 2_000, room_size: 10, senders: 2_000, rooms_each: 1 },
        listeners: PeerListeners::Members,
        paces: ONE_IN_FLIGHT,
        nats: &[NatsMode::Relayed],
        figures: &[Deliveries, DeliveryCpu, DeliveryP99],
    },
    PeerLoad {
        name: "hot",
        row: "room of 5,000, 50 messages a second",
        nodes: 1,
        settings: &[],
        plan: HOT_ROOM,
        listeners: PeerListeners::Members,
        paces: &[Load::Open { rate: 50.0 }],
        nats: &[NatsMode::Relayed],
        figures: &[Deliveries, DeliveryP50, DeliveryP99, IdleCores],
    },
    PeerLoad {
        name: "watched",
        row: "5,000 watchers, 50 messages a second",
        nodes: 1,
        settings: &[],
        plan: HOT_ROOM,
        listeners: PeerListeners::Watchers,
        paces: &[Load::Open { rate: 50.0 }],
        nats: &[NatsMode::Relayed],
        figures: &[DeliveryCpu, DeliveryP50, DeliveryP99],
    },
    PeerLoad {
        name: "rising",
        row: "room of 5,000, rising load",
        nodes: 1,
        settings: &[],
        plan: HOT_ROOM,
        listeners: PeerListeners::Members,
        paces: &[Load::Open { rate: 100.0 }, Load::Open { rate: 170.0 }, Load::Open { rate: 250.0 }],
        nats: &[],
        figures: &[Deliveries, DeliveryP99, IdleCores],
    },
];

impl PeerLoad {
    /// All settings of its nodes, apart from `peer.secret`, which every local cluster has.
    pub(super) fn node_settings(&self) -> Vec<(&'static str, &'static str)> {
        LOAD_SETTINGS.iter().chain(self.settings).copied().collect()
    }
}

/// A load at one of its paces.
#[derive(Debug, Clone, Copy)]
pub(super) struct PeerRun {
    pub(super) load: &'static PeerLoad,
    pub(super) pace: Load,
    /// How long it counts.
    pub(super) lasts: Duration,
}

impl PeerRun {
    /// Whether the servers' CPU time is told.
    pub(super) fn tells_cpu(&self) -> bool {
        self.load.figures.iter().any(|figure| matches!(figure, AckCpu | DeliveryCpu))
    }

    /// None where CPU time is told: work that a warm-up puts off would be counted, but not its messages.
    pub(super) fn warm_up(&self) -> Duration {
        if self.tells_cpu() { Duration::ZERO } else { WARM_UP }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_room_of_the_acks_has_a_sender_and_a_member_who_only_listens() {
        for PeerLoad { name, plan, .. } in LOADS.iter().filter(|load| load.name.starts_with("acks")) {
            for members in plan.groups() {
                let sends: Vec<bool> = members.map(|user| plan.sender_number(user).is_some()).collect();
                assert_eq!(sends, [false, true], "{name}");
            }
        }
    }

    #[test]
    fn only_the_load_with_eight_shards_sets_the_number_of_shards() {
        let sets_shards =
            |load: &&PeerLoad| load.node_settings().iter().any(|(name, _)| name.ends_with("SHARDS"));
        let names: Vec<&str> = LOADS.iter().filter(sets_shards).map(|load| load.name).collect();
        assert_eq!(names, ["acks-ring-8-shards"]);
    }
}
