//! Makes sure that a session gets all later events of a room that its user just joined. Otherwise its
//! connection is closed.

use madang_actors::hub::{Begun, Hubs};
use madang_model::id::RoomId;
use madang_protocol::rooms::Room;
use madang_service::service::ServiceError;

/// The result of reading the room after the subscription.
#[derive(Debug, PartialEq)]
pub(super) enum JoinedRoom {
    /// All events after the `last_seq` of this room are pushed to the session.
    Subscribed(Box<Room>),
    /// The user is no longer a member.
    NotMember,
    /// It is unknown which events are pushed. The session's cursors would cover events that it never got.
    Unknown,
}

/// Reads the room that a session has subscribed to; `read` returns `None` if the user is not a member. It first
/// waits until the start of the subscription is known: on a node without a replica, earlier events are not
/// pushed.
pub(super) async fn read_joined_room(
    hubs: &Hubs,
    room: RoomId,
    read: impl Future<Output = Result<Option<Room>, ServiceError>>,
) -> JoinedRoom {
    if hubs.begun(vec![room]).await == Begun::Unknown {
        return JoinedRoom::Unknown;
    }
    match read.await {
        Ok(Some(room)) => JoinedRoom::Subscribed(Box::new(room)),
        Ok(None) => JoinedRoom::NotMember,
        Err(error) => {
            tracing::warn!(%room, %error, "a room that was entered cannot be read: closing the connection");
            JoinedRoom::Unknown
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::ready;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, Ordering};

    use futures_util::FutureExt;
    use futures_util::future::BoxFuture;
    use madang_actors::hub::{HubId, HubOptions, Interest};

    use super::*;

    const ROOM: RoomId = RoomId([1; 16]);

    /// An audience that takes a moment to find out where the subscription starts.
    #[derive(Default)]
    struct Slow {
        has_begun: AtomicBool,
    }

    impl Interest for Slow {
        fn gained(&self, _: HubId, _: &[RoomId]) {}

        fn lost(&self, _: HubId, _: RoomId) {}

        fn begun(&self, rooms: Vec<RoomId>) -> BoxFuture<'static, ()> {
            assert_eq!(rooms, [ROOM]);
            self.has_begun.store(true, Ordering::Relaxed);
            ready(()).boxed()
        }
    }

    #[tokio::test]
    async fn the_room_is_read_once_it_is_known_where_the_listening_began() {
        let slow = Arc::new(Slow::default());
        let hubs = Hubs::new(HubOptions::default(), Some(slow.clone()));
        let read = async {
            assert!(slow.has_begun.load(Ordering::Relaxed));
            Ok(None)
        };
        assert_eq!(read_joined_room(&hubs, ROOM, read).await, JoinedRoom::NotMember);
    }

    #[tokio::test]
    async fn a_room_that_cannot_be_read_is_not_one_that_was_left() {
        let hubs = Hubs::new(HubOptions::default(), None);
        for error in [ServiceError::Timeout, ServiceError::Unavailable("no leader".to_owned())] {
            assert_eq!(read_joined_room(&hubs, ROOM, ready(Err(error))).await, JoinedRoom::Unknown);
        }
    }
}
