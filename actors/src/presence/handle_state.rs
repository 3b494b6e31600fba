//! What all handles of presence share.

use std::sync::{Arc, Weak};

use actix::Addr;
use madang_model::id::UserId;
use madang_supervision::TaskGuard;
use parking_lot::Mutex;

use crate::presence::actor::{Registry, start_registry};
use crate::presence::machine::{AbsenceKind, HomeView};
use crate::presence::mailbox::{CheckPresence, CheckReason};
use crate::presence::shared_state::PresenceCore;
use crate::presence::thread::PresenceThread;
use crate::session::views::VisiblePresence;

pub(crate) struct PresenceShared {
    pub(crate) core: Arc<PresenceCore>,
    pub(crate) thread: PresenceThread,
    pub(crate) registry: Mutex<Addr<Registry>>,
    pub(crate) tasks: Mutex<Vec<TaskGuard>>,
}

impl PresenceShared {
    /// The connections of a user to this node have changed.
    pub(crate) fn report(&self, user: &UserId) {
        if self.core.report(user) {
            self.check(user.clone(), CheckReason::Connections(AbsenceKind::Fresh));
        }
    }

    pub(crate) fn check_all(&self, users: Vec<UserId>, absence: AbsenceKind) {
        users.into_iter().for_each(|user| self.check(user, CheckReason::Connections(absence)));
    }

    /// The settings of any of these users may have changed. Few have, so only those get an actor.
    pub(crate) fn check_settings(self: &Arc<Self>, users: Vec<UserId>) {
        if users.is_empty() {
            return;
        }
        let check = move |inner| Self::check_rows(inner, users.clone());
        self.core.cluster.supervisor().start_on("presence settings", self, check).detach();
    }

    async fn check_rows(inner: Weak<Self>, users: Vec<UserId>) {
        for user in users {
            let Some(inner) = inner.upgrade() else { return };
            let Some(seen) = inner.core.seen(&user) else { continue };
            let row = inner.core.row(&user).await;
            let shown = inner.core.announced(&user);
            let by_row =
                VisiblePresence::of(shown.state, shown.last_active_ms, &row, inner.core.cluster.now_ms());
            if shown.state.attention().map(HomeView::Here) != Some(seen) || by_row != shown {
                inner.check(user, CheckReason::Row);
            }
            tokio::task::coop::consume_budget().await;
        }
    }

    pub(crate) fn check(&self, user: UserId, why: CheckReason) {
        let mut registry = self.registry.lock();
        if !registry.connected() {
            tracing::error!("presence failed and is started again");
            self.core.cluster.supervisor().count_failure();
            *registry = start_registry(&self.thread, &self.core);
        }
        registry.do_send(CheckPresence { user, why });
    }
}
