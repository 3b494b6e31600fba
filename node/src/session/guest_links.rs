//! Checks the links by which guests watch on this node, once for all guests of a link. The room's log tells of a revocation,
//! but not of what becomes of the link's maker.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use madang_actors::session::hub::Hubs;
use madang_actors::session::outbound::Close;
use madang_model::id::{LinkId, RoomId, SessionId};
use madang_service::service::Service;
use madang_supervision::{TaskGuard, TaskSupervisor};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

const CHECK_EVERY: Duration = Duration::from_secs(4);
/// For so long guests stay while their link cannot be checked, as during an election.
const UNCHECKED_MAX: Duration = Duration::from_secs(12);

/// The links that have guests on this node.
pub struct GuestLinks {
    supervisor: TaskSupervisor,
    checks: Mutex<HashMap<LinkId, Weak<TaskGuard>>>,
}

impl GuestLinks {
    /// Without any link.
    pub fn new(supervisor: TaskSupervisor) -> Self {
        Self { supervisor, checks: Mutex::default() }
    }

    /// The link is checked as long as one of its guests keeps the result.
    pub(super) fn keep_checking(
        &self,
        service: &Service,
        hubs: &Hubs,
        room: RoomId,
        link: LinkId,
    ) -> Arc<TaskGuard> {
        let mut checks = self.checks.lock();
        if let Some(running) = checks.get(&link).and_then(Weak::upgrade) {
            return running;
        }
        checks.retain(|_, task| task.strong_count() > 0);
        let (service, hubs) = (service.clone(), hubs.clone());
        let task = self
            .supervisor
            .start("check of a watch link", move || check(service.clone(), hubs.clone(), room, link));
        let task = Arc::new(task);
        checks.insert(link, Arc::downgrade(&task));
        task
    }
}

async fn check(service: Service, hubs: Hubs, room: RoomId, link: LinkId) {
    let mut valid_at = Instant::now();
    loop {
        sleep(CHECK_EVERY).await;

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
