//! Brings the parts of live messages from the leader of their room's shard to the listeners of all nodes. Nothing is
//! stored: a client that misses a part asks for the text so far.
//!
//! A part travels faster than the log. So each node's dispatcher keeps it back until the listeners have the events before it:
//! nobody gets a part before its message, or after being removed from the room.

use std::sync::Arc;

use madang_cluster::ServiceId;
use madang_model::id::RoomId;

use crate::feed::dispatcher::EventDispatchers;
use crate::runtime::cluster_port::ClusterPort;
use crate::session::frame_encoder::FrameEncoder;
use crate::session::hub::Hubs;
use crate::session::shed::ShedClass;
pub use crate::session::views::LivePart;
use crate::signals::notice_relay::{NoticeRelay, RelayedNotice};

/// The approximate bytes of a part besides its text.
const PART_BYTES: usize = 48;

/// Forwards parts to all listeners. Clones share it.
#[derive(Clone)]
pub struct LivePartRelay(Arc<NoticeRelay<LivePart>>);

impl LivePartRelay {
    /// Creates the relay and registers it for parts from other nodes.
    pub(crate) fn new(
        cluster: Arc<dyn ClusterPort>,
        dispatchers: EventDispatchers,
        hubs: Hubs,
        encoder: Arc<dyn FrameEncoder>,
    ) -> Self {
        Self(NoticeRelay::new(cluster, move |part: &LivePart| {
            if dispatchers.is_listened_to(&part.room) && !hubs.levels().sheds(&part.room, ShedClass::Typing) {
                dispatchers.send_behind(part.room, part.after_seq, encoder.part(part));
            }
        }))
    }

    /// Sends a part to all listeners of its room, and never waits. Order: as of calls.
    pub fn broadcast(&self, part: &LivePart) {
        self.0.broadcast(part);
    }
}

impl RelayedNotice for LivePart {
    const SERVICE: ServiceId = ServiceId::LIVE_PARTS;
    const TASK: &'static str = "relay of parts";
    const WAITING_MAX: usize = 512 * 1024;

    fn room(&self) -> Option<RoomId> {
        Some(self.room)
    }

    fn weight(&self) -> usize {
        PART_BYTES + self.text.len()
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::SessionId;

    use super::*;
    use crate::runtime::wire::{check, read};
    use crate::tests::fake_cluster::{FakeCluster, user};
    use crate::tests::test_node::{TestNode, options, run};

    const ROOM: RoomId = RoomId([1; 16]);

    fn part(offset: u64, text: &str, after_seq: u64) -> LivePart {
        LivePart { room: ROOM, seq: 2, offset, text: text.to_owned(), after_seq }
    }

    #[test]
    fn parts_between_nodes_never_change() {
        check(&vec![part(3, "a", 4)], &format!("9195c410{}0203a16104", "01".repeat(16)));
    }

    #[test]
    fn a_node_that_is_behind_pushes_parts_after_the_events_before_them() {
        run(async {
            let (one, two) = (FakeCluster::new(1), FakeCluster::of_node(2, 1));
            one.link(&two);
            let first = TestNode::start(one.clone(), options()).await;
            let second = TestNode::start(two.clone(), options()).await;
            let mut jun = second.listener(&user("jun"), SessionId([1; 16]));
            jun.join(ROOM);
            two.log(ROOM, &user("ci"), "before");
            let relay = first.actors.live_parts();
            relay.broadcast(&part(0, "a", 1));
            relay.broadcast(&part(1, "b", 2));
            relay.broadcast(&part(2, "c", 2));
            let lines =
                ["1 before\n", "part 0 a\n", "2 later\n", "part 1 b\n", "part 2 c\n"].map(String::from);
            jun.expect_lines(&lines[..2]).await;
            two.log(ROOM, &user("ci"), "later");
            jun.expect_lines(&lines).await;
            first.actors.stop().await;
            second.actors.stop().await;
        });
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<Vec<LivePart>>(&bytes);
        }
    }
}
