//! Measures the busy rooms ten times a second, sets what is shed in them, and notifies their listeners.

use std::sync::Arc;
use std::time::{Duration, Instant};

use madang_supervision::TaskGuard;
use tokio::time::MissedTickBehavior;

use crate::runtime::cluster_port::ClusterPort;
use crate::runtime::counters::ActorCounters;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::{Deliver, DeliveryPace, Hubs, Receivers};
use crate::session::shed::{BusyRooms, NodePressure, ShedChange, ShedStatus, ShedTable, WatchedRoom};

/// The time between two polls.
const POLL_EVERY: Duration = Duration::from_millis(100);

impl Drop for Shedder {
    fn drop(&mut self) {
        self.levels.forgo();
    }
}

/// Starts the task. It ends when the returned guard is dropped.
pub(crate) fn start(
    cluster: Arc<dyn ClusterPort>,
    hubs: Hubs,
    encoder: Arc<dyn FrameEncoder>,
    counters: Arc<ActorCounters>,
) -> TaskGuard {
    let supervisor = cluster.supervisor().clone();
    let shedder = Shedder { cluster, levels: hubs.levels().clone(), hubs, encoder, counters };
    supervisor.start("shedding", move || shedder.clone().run())
}

#[derive(Clone)]
struct Shedder {
    cluster: Arc<dyn ClusterPort>,
    levels: ShedTable,
    hubs: Hubs,
    encoder: Arc<dyn FrameEncoder>,
    counters: Arc<ActorCounters>,
}

impl Shedder {
    async fn run(self) {
        self.levels.start_counting();
        let mut busy_rooms = BusyRooms::default();
        let mut pressure = NodePressure::default();
        let epoch = Instant::now();
        let mut ticks = tokio::time::interval(POLL_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            // Without a busy room the task sleeps.
            if self.levels.is_quiet() {
                self.levels.counted().await;
            }
            ticks.tick().await;
            let now_ms = u64::try_from(epoch.elapsed().as_millis()).unwrap_or(u64::MAX);
            let others_wait = self.levels.take_others_wait();
            let limits = pressure.poll(others_wait, &self.cluster.tuned().shed, now_ms);
            let (changes, watched) = busy_rooms.poll(self.levels.take_demands(), &limits, now_ms);
            self.levels.watch(watched.into_iter().map(|WatchedRoom { room, level, load }| {
                (room, ShedStatus { level, deliveries_per_s: load })
            }));
            changes.into_iter().for_each(|change| self.change(change));
        }
    }

    /// The table is set before the frame is sent: a session that enters in between gets it twice, not never.
    fn change(&self, ShedChange { room, level, taken, spread_ms }: ShedChange) {
        tracing::info!(%room, level = level.map_or("none", |class| class.name()), "a room's shed level changes");
        self.counters.shed_changed();
        let frame = self.encoder.shed(&room, level, &taken.classes(), spread_ms);
        self.levels.set(room, taken, frame.clone());
        for hub in self.hubs.all().iter() {
            // Sent regardless of the hub's backlog: the frame is small and rare, and most useful when a hub
            // is full.
            hub.insist(Deliver {
                room,
                logged: None,
                frame: frame.clone(),
                pace: DeliveryPace::AtOnce,
                to: Receivers::All,
            });
        }
    }
}
