//! Checks the links by which guests watch on this node, once for all guests of a link. The room's log tells of a revocation,
//! but not of what becomes of the link's maker.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_actors::hub::Hubs;
use madang_actors::outbound::Close;
use madang_model::id::{LinkId, RoomId, SessionId};
use madang_service::service::Service;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

const CHECK_EVERY: Duration = Duration::from_secs(4);
/// For so long guests stay while their link cannot be checked, as during an election.
const UNCHECKED_MAX: Duration = Duration::from_secs(12);

/// The links that have guests on this node.
#[derive(Default)]
pub struct GuestLinks(Mutex<HashMap<LinkId, Weak<CheckedLink>>>);

/// A link is checked as long as a guest keeps this.
pub(super) struct CheckedLink;

impl GuestLinks {
    pub(super) fn keep_checking(
        &self,
        service: &Service,
        hubs: &Hubs,
        room: RoomId,
        link: LinkId,
    ) -> Arc<CheckedLink> {
        let mut links = self.0.lock();
        if let Some(checked) = links.get(&link).and_then(Weak::upgrade) {
            return checked;
        }
        links.retain(|_, checked| checked.strong_count() > 0);
        let checked = Arc::new(CheckedLink);
        links.insert(link, Arc::downgrade(&checked));
        tokio::spawn(check(service.clone(), hubs.clone(), (room, link), Arc::downgrade(&checked)));
        checked
    }
}

async fn check(service: Service, hubs: Hubs, (room, link): (RoomId, LinkId), guests: Weak<CheckedLink>) {
    let mut valid_at = Instant::now();
    loop {
        sleep(CHECK_EVERY).await;
        if guests.strong_count() == 0 {
            return;
        }
        // A guest's session has the id of its link.
        match service.is_watch_link_valid(room, link).await {
            Ok(true) => valid_at = Instant::now(),
            Ok(false) => hubs.close_session(SessionId(link.0), Close::REVOKED),
            Err(_) if valid_at.elapsed() >= UNCHECKED_MAX => {
                hubs.close_session(SessionId(link.0), Close::INTERNAL)
            }
            Err(error) => tracing::debug!(%error, "a watch link is checked again later"),
        }
    }
}
