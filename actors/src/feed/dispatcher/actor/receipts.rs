//! Gathers the receipts that the feed brings, and sends them to the rooms' listeners.

use madang_model::id::{RoomId, UserId};
use ractor::ActorRef;

use super::DispatcherState;
use crate::feed::dispatcher::mailbox::DispatcherMessage;
use crate::feed::dispatcher::receipt_batch::{GATHER_FOR, Gathered, ReceiptMark};
use crate::session::shed::ShedClass;

impl DispatcherState {
    /// Adds those receipts to the batch to whose rooms a hub listens.
    pub(super) fn gather_receipts(
        &mut self,
        receipts: Vec<(RoomId, &UserId, ReceiptMark)>,
        myself: &ActorRef<DispatcherMessage>,
    ) {
        for (room, user, mark) in receipts {
            let has_listeners = self.dispatcher.table.lock().is_listened_to(&room);
            let is_pushed = has_listeners && !self.parts.hubs.levels().sheds(&room, ShedClass::Receipts);
            if is_pushed && self.receipts.add(room, user, mark) == Gathered::First {
                myself.send_after(GATHER_FOR, || DispatcherMessage::SendReceipts);
            }
        }
    }

    pub(super) fn send_receipts(&mut self) {
        let receipts = self.receipts.take();
        let mut sink = self.sink();
        let table = self.dispatcher.table.lock();
        for ((room, user), mark) in receipts {
            let frame = self.parts.encoder.receipt(&room, &user, mark.read_seq, mark.received_seq);
            table.hubs(&room).for_each(|hub| sink.send_to_members(hub, room, &frame));
        }
    }
}
