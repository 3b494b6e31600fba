use std::sync::Arc;

use bytes::Bytes;
use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use madang_test_support::wait_until;
use parking_lot::Mutex;

use super::{Deliver, DeliveryPace, HubId, HubOptions, Hubs, Interest, Logged, Receivers};
use crate::session::feed_position::FeedPos;
use crate::session::outbound::Outbound;
use crate::tests::fake_cluster::LIMIT;

const ROOM: RoomId = RoomId([1; 16]);

fn event(seq: u64) -> Deliver {
    let at = FeedPos { shard: ShardId(0), pos: seq };
    Deliver {
        room: ROOM,
        logged: Some(Logged { seq, at }),
        frame: Bytes::from_static(b"event"),
        pace: DeliveryPace::AtOnce,
        to: Receivers::All,
    }
}

#[derive(Default)]
struct InterestCalls(Mutex<Vec<(HubId, RoomId, bool)>>);

impl Interest for InterestCalls {
    fn gained(&self, hub: HubId, rooms: &[RoomId]) {
        self.0.lock().extend(rooms.iter().map(|room| (hub, *room, true)));
    }

    fn lost(&self, hub: HubId, room: RoomId) {
        self.0.lock().push((hub, room, false));
    }
}

#[test]
fn a_thread_has_one_hub_and_its_sessions_receive_what_others_deliver() {
    actix_rt::System::new().block_on(async {
        let interest = Arc::new(InterestCalls::default());
        let hubs = Hubs::new(HubOptions::default(), Some(interest.clone()));
        let local = hubs.local();
        assert_eq!(hubs.local().hub().id(), local.hub().id());
        assert_eq!(hubs.all().len(), 1);

        let outbound = Outbound::new(1000);
        let minji = UserId::parse("minji").unwrap();
        let key = local.register(outbound.clone(), minji, SessionId([1; 16])).unwrap();
        local.join(key, &[(ROOM, 0)]);
        let hub = hubs.get(local.hub().id()).unwrap();
        std::thread::spawn(move || hub.try_deliver(event(1)).unwrap()).join().unwrap();
        wait_until("the event is queued", LIMIT, || outbound.waiting_bytes() == 5).await;
        hubs.handled().await;

        local.unregister(key);
        assert_eq!(*interest.0.lock(), [(HubId(0), ROOM, true), (HubId(0), ROOM, false)]);
    });
}

#[test]
fn a_full_backlog_refuses_and_lets_senders_wait() {
    actix_rt::System::new().block_on(async {
        let hubs = Hubs::new(HubOptions { backlog_bytes_max: 10, ..HubOptions::default() }, None);
        let local = hubs.local();
        let outbound = Outbound::new(1000);
        let key = local.register(outbound.clone(), UserId::parse("minji").unwrap(), SessionId([1; 16]));
        local.join(key.unwrap(), &[(ROOM, 0)]);
        let hub = local.hub().clone();
        // Nothing runs on this thread until it awaits, so the backlog only grows.
        hub.try_deliver(event(1)).unwrap();
        hub.try_deliver(event(2)).unwrap();
        assert_eq!(hub.try_deliver(event(3)).unwrap_err().0, event(3));
        hub.deliver(event(3)).await;
        wait_until("all three are queued", LIMIT, || outbound.waiting_bytes() == 15).await;
        assert_eq!(hub.backlog_bytes(), 0);
    });
}
