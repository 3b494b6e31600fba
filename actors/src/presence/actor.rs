//! The registry and entry actors: read what the home knows of a user, let the machine decide, and announce
//! the result.

use std::collections::{HashMap, hash_map};
use std::sync::Arc;
use std::time::Duration;

use actix::{Actor, ActorContext, ActorFutureExt, Addr, AsyncContext, Context, Handler, WrapFuture};
use madang_model::id::UserId;
use madang_model::row::{PresenceRow, Visibility};

use super::machine::{AbsenceKind, HomeView, PresenceEffect, PresenceMachine};
use super::mailbox::{CheckPresence, CheckReason, Idle, ToEntry};
use super::shared_state::PresenceCore;
use crate::session::views::{Availability, VisiblePresence};

/// Starts an entry for each user who has a pending change and whose home is this node. An idle user needs no
/// entry, because a new one continues from what was announced last. Only the registry sends messages to
/// entries.
pub(crate) struct Registry {
    core: Arc<PresenceCore>,
    entries: HashMap<UserId, KnownEntry>,
    checks: u64,
}

/// A running entry.
struct KnownEntry {
    entry: Addr<PresenceEntry>,
    /// The number of the last check that it was asked for.
    check: u64,
}

impl Registry {
    pub(super) fn new(core: Arc<PresenceCore>) -> Self {
        Self { core, entries: HashMap::new(), checks: 0 }
    }

    fn check(&mut self, user: UserId, why: CheckReason, registry: Addr<Self>) {
        self.checks += 1;
        let number = self.checks;
        let message = ToEntry::Check { why, number };
        match self.entries.get_mut(&user) {
            Some(known) if known.entry.connected() => {
                known.check = number;
                known.entry.do_send(message);
            }
            _ => {
                let announced = self.core.announced(&user);
                let machine = PresenceMachine::new(announced.state, announced.last_active_ms);
                let core = self.core.clone();
                let entry = PresenceEntry { user: user.clone(), core, registry, machine, check: 0 }.start();
                entry.do_send(message);
                self.entries.insert(user, KnownEntry { entry, check: number });
            }
        }
    }
}

impl Actor for Registry {
    type Context = Context<Self>;

    /// Has every known user checked, in place of an earlier registry that failed.
    fn started(&mut self, ctx: &mut Context<Self>) {
        let mut users = Vec::new();
        for (_, shard) in self.core.shards() {
            let home = shard.home.lock();
            users.extend(home.iter().flat_map(|home| home.users().cloned()));
            drop(home);
            users.extend(shard.table.lock().online_users().map(|(user, _)| user.clone()));
        }
        for user in users {
            self.check(user, CheckReason::Connections(AbsenceKind::Fresh), ctx.address());
        }
    }
}

impl Handler<CheckPresence> for Registry {
    type Result = ();

    fn handle(&mut self, CheckPresence { user, why }: CheckPresence, ctx: &mut Context<Self>) {
        let concerned = match why {
            CheckReason::Connections(_) => true,
            CheckReason::Row => {
                matches!(self.core.seen(&user), Some(HomeView::Here(_))) || self.entries.contains_key(&user)
            }
            CheckReason::Home => self.entries.contains_key(&user),
        };
        if concerned {
            self.check(user, why, ctx.address());
        }
    }
}

impl Handler<Idle> for Registry {
    type Result = ();

    fn handle(&mut self, Idle { user, check }: Idle, _: &mut Context<Self>) {
        // An entry that was asked to check again meanwhile reports idle again afterwards.
        if let hash_map::Entry::Occupied(known) = self.entries.entry(user)
            && known.get().check == check
        {
            known.remove().entry.do_send(ToEntry::Stop);
        }
    }
}

/// The actor of one user with a pending change: an announcement, or an absence that may be short.
pub(super) struct PresenceEntry {
    user: UserId,
    core: Arc<PresenceCore>,
    registry: Addr<Registry>,
    machine: PresenceMachine,
    /// The number of the last check.
    check: u64,
}

impl PresenceEntry {
    fn check(&mut self, why: CheckReason, ctx: &mut Context<Self>) {
        let Some(seen) = self.core.seen(&self.user) else {
            // The user has another home now. A new entry there continues from what was announced.
            self.registry.do_send(Idle { user: self.user.clone(), check: self.check });
            return;
        };
        let effect = match why {
            CheckReason::Connections(absence) => {
                self.machine.check(seen, absence, self.active_until_ms(absence))
            }
            // The last announcement may have hidden that the user is online.
            CheckReason::Row => {
                self.machine.check(seen, AbsenceKind::Fresh, self.active_until_ms(AbsenceKind::Fresh))
            }
            CheckReason::Home => None,
        };
        if why != CheckReason::Row {
            return self.carry_out(effect, ctx);
        }
        if matches!(effect, Some(PresenceEffect::Wait(_))) {
            self.carry_out(effect, ctx);
        }
        self.carry_out(Some(PresenceEffect::Announce), ctx);
    }

    /// The user's last sign of life. A node that has died or has an older release does not report it.
    fn active_until_ms(&self, absence: AbsenceKind) -> u64 {
        let reported = self.core.activity_reports.lock().fresh(&self.user, self.core.now_ms());
        let now_ms = self.core.cluster.now_ms();
        reported.unwrap_or(match absence {
            AbsenceKind::Fresh => now_ms,
            AbsenceKind::Over => now_ms.saturating_sub(self.core.options.grace_ms),
        })
    }

    fn carry_out(&mut self, effect: Option<PresenceEffect>, ctx: &mut Context<Self>) {
        match effect {
            None => self.rest(),
            Some(PresenceEffect::Announce) => {
                let core = self.core.clone();
                let user = self.user.clone();
                let row = async move { core.row(&user).await };
                // The entry takes no message until the announcement is out, which keeps announcements in
                // order.
                ctx.wait(row.into_actor(self).map(|row, entry, _| entry.announce(&row)));
            }
            Some(PresenceEffect::Wait(absence)) => {
                ctx.run_later(Duration::from_millis(self.core.options.grace_ms), move |entry, ctx| {
                    let effect = entry.machine.grace_over(absence);
                    entry.carry_out(effect, ctx);
                });
            }
        }
    }

    fn announce(&mut self, row: &PresenceRow) {
        let mut state = self.machine.state();
        let mut since = self.machine.last_active_ms();
        let mut row = row.clone();
        let now_ms = self.core.cluster.now_ms();
        let was_shown = self.core.announced(&self.user).state != Availability::Offline;
        if was_shown && row.visibility == Visibility::Invisible {
            // A user who hides is announced and stored like one who left a grace period ago.
            if state == Availability::Online {
                let left_ms = now_ms.saturating_sub(self.core.options.grace_ms);
                since = Some(left_ms.max(row.last_active_ms));
            }
            state = Availability::Offline;
            row.visibility = Visibility::Visible;
        }
        self.core.announce(&self.user, VisiblePresence::of(state, since, &row, now_ms));
        if let (Availability::Offline, Some(last_active_ms), Visibility::Visible) = (state, since, row.visibility)
            // The stored time may lie in the future if a clock was wrong.
            && (last_active_ms > row.last_active_ms || row.last_active_ms > now_ms)
        {
            self.core.remember(&self.user, last_active_ms);
        }
        self.rest();
    }

    fn rest(&self) {
        if self.machine.is_at_rest() {
            self.registry.do_send(Idle { user: self.user.clone(), check: self.check });
        }
    }
}

impl Actor for PresenceEntry {
    type Context = Context<Self>;
}

impl Handler<ToEntry> for PresenceEntry {
    type Result = ();

    fn handle(&mut self, message: ToEntry, ctx: &mut Context<Self>) {
        match message {
            ToEntry::Check { why, number } => {
                self.check = number;
                self.check(why, ctx);
            }
            ToEntry::Stop => ctx.stop(),
        }
    }
}

/// Starts the registry on the presence thread.
pub(crate) fn start_registry(
    thread: &super::thread::PresenceThread,
    core: &Arc<PresenceCore>,
) -> Addr<Registry> {
    let core = core.clone();
    thread.start_actor(|| Registry::new(core))
}
