//! Gathers the receipts that the feed brings, and sends them to the rooms' listeners.

use madang_model::id::{RoomId, UserId};
use ractor::ActorRef;

use super::AudienceState;
use crate::audience::mailbox::AudienceMessage;
use crate::audience::receipt_batch::{GATHER_FOR, Gathered, ReceiptMark};
use crate::shed::ShedClass;

impl AudienceState {
    /// Adds those receipts to the batch to whose rooms a hub listens.
    pub(super) fn gather_receipts(
        &mut self,
        receipts: Vec<(RoomId, &UserId, ReceiptMark)>,
        myself: &ActorRef<AudienceMessage>,
    ) {
        for (room, user, mark) in receipts {
            let heard = self.audience.table.lock().is_heard(&room);
            let told = heard && !self.parts.hubs.levels().sheds(&room, ShedClass::Receipts);
            if told && self.receipts.add(room, user, mark) == Gathered::First {
                myself.send_after(GATHER_FOR, || AudienceMessage::SendReceipts);
            }
        }
    }

    pub(super) fn tell_receipts(&mut self) {
        let receipts = self.receipts.take();
        let mut sink = self.sink();
        let table = self.audience.table.lock();
        for ((room, user), mark) in receipts {
            let frame = self.parts.encoder.receipt(&room, &user, mark.read_seq, mark.received_seq);
            table.hubs(&room).for_each(|hub| sink.tell(hub, room, &frame));
        }
    }
}
