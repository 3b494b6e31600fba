//! The users who are connected to this node, as recorded by their connections, and whether they are active.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use madang_model::id::{SessionId, UserId};
use parking_lot::Mutex;

use crate::session::views::Attention;

/// The number of parts, each with its own lock, so that threads rarely wait for each other.
const PARTS: usize = 16;
/// How long a session is remembered after a connection of it has closed.
const DEPARTED_FOR_MS: u64 = 30_000;

/// The connected users. Bounded by the number of connections. Clones share it.
#[derive(Debug, Clone)]
pub(crate) struct ConnectedUsers(Arc<ConnectedTables>);

#[derive(Debug)]
struct ConnectedTables {
    hasher: RandomState,
    /// Trees, because the hash maps of all parts would grow at nearly the same number of users.
    parts: [Mutex<BTreeMap<UserId, UserSessions>>; PARTS],
    /// Bounded by the connections that close within [`DEPARTED_FOR_MS`].
    departed: [Mutex<BTreeMap<UserId, Vec<DepartedSession>>>; PARTS],
    connections: AtomicUsize,
    idle_after_ms: u64,
}

/// One user's sessions, and their combined state.
#[derive(Debug)]
struct UserSessions {
    sessions: Vec<ConnectedSession>,
    attention: Attention,
}

#[derive(Debug, Clone, Copy)]
struct ConnectedSession {
    session: SessionId,
    connections: usize,
    /// What the client reports.
    says: Attention,
    /// When it was last active.
    active_ms: u64,
}

/// A session whose connection has just closed. Its next long poll continues from this state.
#[derive(Debug)]
struct DepartedSession {
    state: ConnectedSession,
    /// Its last sign of life while it was in use.
    alive_ms: u64,
    closed_ms: u64,
}

/// Whether a user's state has changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PresenceChanged {
    Yes,
    No,
    /// The session is not connected to this node.
    Unknown,
}

impl ConnectedUsers {
    /// Without any connection. A session without activity for `idle_after_ms` counts as away.
    pub(crate) fn new(idle_after_ms: u64) -> Self {
        Self(Arc::new(ConnectedTables {
            hasher: RandomState::new(),
            parts: std::array::from_fn(|_| Mutex::default()),
            departed: std::array::from_fn(|_| Mutex::default()),
            connections: AtomicUsize::new(0),
            idle_after_ms,
        }))
    }

    /// Adds a connection of a session.
    pub(crate) fn enter(&self, user: &UserId, session: SessionId, now_ms: u64) -> PresenceChanged {
        let new = ConnectedSession { session, connections: 1, says: Attention::Active, active_ms: now_ms };
        self.add_connection(user, new, now_ms)
    }

    /// Adds a connection that continues the session's last one, and so is no activity.
    pub(crate) fn resume(&self, user: &UserId, session: SessionId, now_ms: u64) -> PresenceChanged {
        let mut earlier = self.connected(user, session);
        if earlier.is_none() {
            self.with_departed(user, session, |state| earlier = Some(*state));
        }
        match earlier {
            Some(earlier) => {
                self.add_connection(user, ConnectedSession { connections: 1, ..earlier }, now_ms)
            }
            None => self.enter(user, session, now_ms),
        }
    }

    fn add_connection(&self, user: &UserId, new: ConnectedSession, now_ms: u64) -> PresenceChanged {
        self.0.connections.fetch_add(1, Ordering::Relaxed);
        let mut part = self.part(user).lock();
        let first = !part.contains_key(user);
        let devices = part.entry(user.clone()).or_insert_with(UserSessions::empty);
        match devices.sessions.iter_mut().find(|device| device.session == new.session) {
            Some(device) => {
                device.connections += 1;
                device.says = new.says;
                device.active_ms = new.active_ms;
            }
            None => devices.sessions.push(new),
        }
        let changed = devices.settle(now_ms, self.0.idle_after_ms);
        if first { PresenceChanged::Yes } else { changed }
    }

    /// Everybody who is connected, by name.
    pub(crate) fn names(&self) -> Vec<UserId> {
        let mut names = Vec::new();
        for part in &self.0.parts {
            names.extend(part.lock().keys().cloned());
        }
        names.sort();
        names
    }

    /// Remembers a session whose connection is about to [leave](Self::leave), after it was silent for `silent_ms`.
    pub(crate) fn depart(&self, user: &UserId, session: SessionId, silent_ms: u64, now_ms: u64) {
        let Some(state) = self.connected(user, session) else { return };
        let mut alive_ms = state.active_ms;
        if state.attention(now_ms, self.0.idle_after_ms) == Attention::Active {
            alive_ms = alive_ms.max(now_ms.saturating_sub(silent_ms));
        }
        let mut part = self.departed_part(user).lock();
        let sessions = part.entry(user.clone()).or_insert_with(|| Vec::with_capacity(1));
        sessions.retain(|departed| departed.state.session != session);
        sessions.push(DepartedSession { state, alive_ms, closed_ms: now_ms });
    }

    /// When the user was last active on this node. `None`: the user is active now, or is not known.
    pub(crate) fn inactive_since(&self, user: &UserId) -> Option<u64> {
        let connected_ms = match self.part(user).lock().get(user) {
            Some(devices) if devices.attention == Attention::Active => return None,
            Some(devices) => devices.active_ms(),
            None => None,
        };
        let part = self.departed_part(user).lock();
        let departed_ms = part.get(user).into_iter().flatten().map(|departed| departed.alive_ms).max();
        connected_ms.max(departed_ms)
    }

    /// The connected users who were active at or after this time, each with the latest time.
    pub(crate) fn active_since(&self, since_ms: u64) -> Vec<(UserId, u64)> {
        let mut users = Vec::new();
        for part in &self.0.parts {
            for (user, devices) in part.lock().iter() {
                if let Some(active_ms) = devices.active_ms()
                    && active_ms >= since_ms
                {
                    users.push((user.clone(), active_ms));
                }
            }
        }
        users.sort_unstable();
        users
    }

    /// The users of whom a connection has just closed, each with the last sign of life.
    pub(crate) fn recently_departed(&self) -> Vec<(UserId, u64)> {
        let mut users = Vec::new();
        for part in &self.0.departed {
            for (user, sessions) in part.lock().iter() {
                if let Some(alive_ms) = sessions.iter().map(|departed| departed.alive_ms).max() {
                    users.push((user.clone(), alive_ms));
                }
            }
        }
        users.sort_unstable();
        users
    }

    /// Removes a connection of a session.
    pub(crate) fn leave(&self, user: &UserId, session: SessionId, now_ms: u64) -> PresenceChanged {
        let mut part = self.part(user).lock();
        let Some(devices) = part.get_mut(user) else { return PresenceChanged::Unknown };
        if let Some(device) = devices.sessions.iter_mut().find(|device| device.session == session) {
            device.connections -= 1;
            self.0.connections.fetch_sub(1, Ordering::Relaxed);
        }
        devices.sessions.retain(|device| device.connections > 0);
        if devices.sessions.is_empty() {
            part.remove(user);
            return PresenceChanged::Yes;
        }
        devices.settle(now_ms, self.0.idle_after_ms)
    }

    /// A session reports whether its user is active.
    pub(crate) fn attend(
        &self,
        user: &UserId,
        session: SessionId,
        says: Attention,
        now_ms: u64,
    ) -> PresenceChanged {
        self.with_session(user, session, now_ms, |device| {
            // To repeat that nobody is looking is no activity.
            if says == Attention::Active || device.says == Attention::Active {
                device.active_ms = now_ms;
            }
            device.says = says;
        })
    }

    /// A session has sent a request. That is no activity while its client says that nobody is looking.
    pub(crate) fn active(&self, user: &UserId, session: SessionId, now_ms: u64) -> PresenceChanged {
        self.with_session(user, session, now_ms, |device| {
            if device.says == Attention::Active {
                device.active_ms = now_ms;
            }
        })
    }

    /// Marks sessions as away that have been inactive for too long. Returns the users whose state has
    /// changed.
    pub(crate) fn sweep(&self, now_ms: u64) -> Vec<UserId> {
        for part in &self.0.departed {
            part.lock().retain(|_, sessions| {
                sessions.retain(|departed| now_ms.saturating_sub(departed.closed_ms) < DEPARTED_FOR_MS);
                !sessions.is_empty()
            });
        }
        let mut changed = Vec::new();
        for part in &self.0.parts {
            for (user, devices) in part.lock().iter_mut() {
                if devices.settle(now_ms, self.0.idle_after_ms) == PresenceChanged::Yes {
                    changed.push(user.clone());
                }
            }
        }
        changed
    }

    /// Whether the user is active on any session here; `None`: there is no session.
    pub(crate) fn attention(&self, user: &UserId) -> Option<Attention> {
        self.part(user).lock().get(user).map(|devices| devices.attention)
    }

    /// Whether the user has a connection to this node.
    pub(crate) fn is_here(&self, user: &UserId) -> bool {
        self.part(user).lock().contains_key(user)
    }

    /// The user's sessions that have a connection to this node.
    pub(crate) fn sessions_of(&self, user: &UserId) -> Vec<SessionId> {
        let part = self.part(user).lock();
        part.get(user)
            .map_or_else(Vec::new, |devices| devices.sessions.iter().map(|device| device.session).collect())
    }

    /// How many connections this node has.
    pub(crate) fn connections(&self) -> usize {
        self.0.connections.load(Ordering::Relaxed)
    }

    /// How many users are connected.
    pub(crate) fn users(&self) -> usize {
        self.0.parts.iter().map(|part| part.lock().len()).sum()
    }

    /// Whether `which` accepts any connected user.
    pub(crate) fn any_user(&self, which: impl Fn(&UserId) -> bool) -> bool {
        let picks = |part: &Mutex<BTreeMap<UserId, UserSessions>>| {
            part.lock().iter().any(|(user, devices)| !devices.sessions.is_empty() && which(user))
        };
        self.0.parts.iter().any(picks)
    }

    /// The connected users that `which` accepts, with their sessions.
    pub(crate) fn users_where(&self, which: impl Fn(&UserId) -> bool) -> Vec<(UserId, Vec<SessionId>)> {
        let mut people = Vec::new();
        for part in &self.0.parts {
            let part = part.lock();
            for (user, devices) in part.iter().filter(|(user, _)| which(user)) {
                people.push((user.clone(), devices.sessions.iter().map(|device| device.session).collect()));
            }
        }
        people
    }

    fn with_session(
        &self,
        user: &UserId,
        session: SessionId,
        now_ms: u64,
        act: impl FnOnce(&mut ConnectedSession),
    ) -> PresenceChanged {
        let mut part = self.part(user).lock();
        if let Some(devices) = part.get_mut(user)
            && let Some(device) = devices.sessions.iter_mut().find(|device| device.session == session)
        {
            act(device);
            return devices.settle(now_ms, self.0.idle_after_ms);
        }
        drop(part);
        // The session may be between two long polls, or connected to another node by now.
        self.with_departed(user, session, act);
        PresenceChanged::Unknown
    }

    fn with_departed(&self, user: &UserId, session: SessionId, act: impl FnOnce(&mut ConnectedSession)) {
        let mut part = self.departed_part(user).lock();
        let Some(sessions) = part.get_mut(user) else { return };
        if let Some(departed) = sessions.iter_mut().find(|departed| departed.state.session == session) {
            act(&mut departed.state);
        }
    }

    fn connected(&self, user: &UserId, session: SessionId) -> Option<ConnectedSession> {
        let part = self.part(user).lock();
        part.get(user)?.sessions.iter().find(|device| device.session == session).copied()
    }

    fn part(&self, user: &UserId) -> &Mutex<BTreeMap<UserId, UserSessions>> {
        self.part_of(&self.0.parts, user)
    }

    fn departed_part(&self, user: &UserId) -> &Mutex<BTreeMap<UserId, Vec<DepartedSession>>> {
        self.part_of(&self.0.departed, user)
    }

    fn part_of<'a, T>(&self, parts: &'a [T; PARTS], user: &UserId) -> &'a T {
        let [first, ..] = parts;
        let hash = usize::try_from(self.0.hasher.hash_one(user) % PARTS as u64).unwrap_or_default();
        parts.get(hash).unwrap_or(first)
    }
}

impl ConnectedSession {
    fn attention(&self, now_ms: u64, idle_after_ms: u64) -> Attention {
        if now_ms.saturating_sub(self.active_ms) < idle_after_ms { self.says } else { Attention::Away }
    }
}

impl UserSessions {
    /// When any of the sessions was last active.
    fn active_ms(&self) -> Option<u64> {
        self.sessions.iter().map(|device| device.active_ms).max()
    }

    fn empty() -> Self {
        // Most users have one session, but a vector that grows by itself starts with four.
        Self { sessions: Vec::with_capacity(1), attention: Attention::Away }
    }

    /// Updates the combined state of all sessions.
    fn settle(&mut self, now_ms: u64, idle_after_ms: u64) -> PresenceChanged {
        let attention = |device: &ConnectedSession| device.attention(now_ms, idle_after_ms);
        let now = self.sessions.iter().map(attention).max().unwrap_or(Attention::Away);
        if std::mem::replace(&mut self.attention, now) == now {
            PresenceChanged::No
        } else {
            PresenceChanged::Yes
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::fake_cluster::user;

    const PHONE: SessionId = SessionId([1; 16]);
    const LAPTOP: SessionId = SessionId([2; 16]);

    #[test]
    fn a_user_is_as_active_as_the_most_active_device() {
        let (connected_users, jun) = (ConnectedUsers::new(100), user("jun"));
        assert_eq!(connected_users.attention(&jun), None);
        assert_eq!(connected_users.enter(&jun, PHONE, 0), PresenceChanged::Yes);
        assert_eq!(connected_users.enter(&jun, LAPTOP, 0), PresenceChanged::No);
        assert_eq!(connected_users.attend(&jun, PHONE, Attention::Away, 1), PresenceChanged::No);
        assert_eq!(connected_users.leave(&jun, LAPTOP, 2), PresenceChanged::Yes, "the phone is in a pocket");
        assert_eq!(connected_users.attention(&jun), Some(Attention::Away));
        assert_eq!(connected_users.attend(&jun, PHONE, Attention::Active, 3), PresenceChanged::Yes);
        assert_eq!(connected_users.leave(&jun, PHONE, 4), PresenceChanged::Yes);
        assert_eq!(connected_users.attention(&jun), None);
        assert_eq!(connected_users.attend(&jun, PHONE, Attention::Active, 5), PresenceChanged::Unknown);
    }

    #[test]
    fn who_does_nothing_is_away_after_a_while_and_back_with_the_first_thing_done() {
        let (connected_users, jun) = (ConnectedUsers::new(100), user("jun"));
        connected_users.enter(&jun, PHONE, 0);
        assert_eq!(connected_users.sweep(99), []);
        assert_eq!(connected_users.active(&jun, PHONE, 99), PresenceChanged::No);
        assert_eq!(connected_users.sweep(198), []);
        assert_eq!(connected_users.sweep(199), std::slice::from_ref(&jun));
        assert_eq!(connected_users.sweep(300), []);
        assert_eq!(connected_users.active(&jun, PHONE, 300), PresenceChanged::Yes);
        assert_eq!(connected_users.attention(&jun), Some(Attention::Active));
    }

    #[test]
    fn the_last_activity_is_the_last_sign_of_life_and_not_when_its_end_is_noticed() {
        let (connected_users, jun) = (ConnectedUsers::new(100), user("jun"));
        connected_users.enter(&jun, PHONE, 0);
        connected_users.active(&jun, PHONE, 10);
        assert_eq!(connected_users.inactive_since(&jun), None);
        connected_users.sweep(110);
        assert_eq!(connected_users.inactive_since(&jun), Some(10));
        connected_users.attend(&jun, PHONE, Attention::Active, 200);
        connected_users.depart(&jun, PHONE, 62, 290);
        connected_users.leave(&jun, PHONE, 290);
        assert_eq!(connected_users.inactive_since(&jun), Some(228));
        connected_users.sweep(290 + DEPARTED_FOR_MS);
        assert_eq!(connected_users.recently_departed(), []);
    }

    #[test]
    fn a_long_poll_continues_with_what_was_said_since_the_last_one() {
        let (connected_users, jun) = (ConnectedUsers::new(100), user("jun"));
        connected_users.resume(&jun, PHONE, 0);
        assert_eq!(connected_users.attention(&jun), Some(Attention::Active));
        connected_users.depart(&jun, PHONE, 0, 1);
        connected_users.leave(&jun, PHONE, 1);
        connected_users.attend(&jun, PHONE, Attention::Away, 2);
        connected_users.resume(&jun, PHONE, 3);
        assert_eq!(connected_users.attention(&jun), Some(Attention::Away));
        connected_users.attend(&jun, PHONE, Attention::Away, 4);
        connected_users.active(&jun, PHONE, 5);
        assert_eq!(connected_users.inactive_since(&jun), Some(2));
    }

    #[test]
    fn connections_of_one_session_count_until_the_last_is_gone() {
        let (connected_users, jun) = (ConnectedUsers::new(100), user("jun"));
        connected_users.enter(&jun, PHONE, 0);
        connected_users.enter(&jun, PHONE, 0);
        assert_eq!((connected_users.connections(), connected_users.users()), (2, 1));
        assert_eq!(connected_users.leave(&jun, PHONE, 0), PresenceChanged::No);
        assert!(connected_users.is_here(&jun));
        assert_eq!(connected_users.leave(&jun, PHONE, 0), PresenceChanged::Yes);
        assert_eq!((connected_users.connections(), connected_users.users()), (0, 0));
    }
}
