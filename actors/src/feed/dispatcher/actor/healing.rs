//! Delivers the pages that heal a gap.

use std::time::Instant;

use madang_cluster::{ClusterError, EventPage};
use madang_model::id::RoomId;
use ractor::ActorRef;

use super::DispatcherState;
use crate::feed::dispatcher::machine::Heal;
use crate::feed::dispatcher::mailbox::DispatcherMessage;
use crate::feed::dispatcher::member_counts::changes_size;

impl DispatcherState {
    pub(super) fn page(
        &mut self,
        room: RoomId,
        page: Result<EventPage, ClusterError>,
        myself: &ActorRef<DispatcherMessage>,
    ) {
        self.parts.dispatchers.cache_validity().healed(&room);
        let mut heal = match page {
            Ok(page) => {
                if page.events.iter().any(|event| changes_size(&event.row.body)) {
                    self.gather_size(room, myself);
                }
                let mut sink = self.sink();
                self.dispatcher.table.lock().page(room, &page.events, &mut sink)
            }
            Err(error) => {
                tracing::warn!(shard = %self.parts.shard, %error, "cannot read a room's log");
                self.dispatcher.table.lock().failed(room)
            }
        };
        if let Some(Heal::Read { after, .. }) = heal
            && let Some(run) = self.lagging.still_behind(&room, after, Instant::now())
        {
            tracing::warn!(%room, events = run.seq - after, "the line to the nodes is too slow for a room: pushing a head");
            self.gather_size(room, myself);
            let mut sink = self.sink();
            heal = self.dispatcher.table.lock().shed(run, |hub| sink.offer_head(hub, run));
        }
        self.heal_on(room, heal, myself);
    }

    /// Takes the next step for a room that was being healed; `None`: it is done.
    pub(super) fn heal_on(&mut self, room: RoomId, heal: Option<Heal>, myself: &ActorRef<DispatcherMessage>) {
        match heal {
            Some(heal) => self.heal(heal, myself),
            None => self.lagging.caught_up(&room),
        }
    }
}
