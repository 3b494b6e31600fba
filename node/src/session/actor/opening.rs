//! Opens a session: subscribes it to its user's rooms, pushes what it missed, and answers `connect` with a cursor.

use std::rc::Rc;

use madang_actors::feed_position::Positions;
use madang_actors::hub::Begun;
use madang_actors::outbound::Close;
use madang_cluster::Freshness;
use madang_model::id::RoomId;
use madang_protocol::accounts::{ClientLimits, Connected, Resume};
use madang_protocol::{ApiError, ErrorKind, Response};
use madang_service::service::caller::Caller;
use madang_service::service::{ResumeLimits, Resumed, RoomList, ServiceError};

use super::{HubRegistration, SessionShared};
use crate::session::{drain_notice, missed_events};

/// How often a user's room list is read until it stays unchanged. It only changes if the user joined or left a
/// room in the milliseconds before.
const ROOM_LIST_READS_MAX: usize = 8;

/// Rooms that a session subscribes to before other work of the thread gets its turn.
const ROOMS_AT_ONCE: usize = 256;

/// Whether the session is certainly subscribed to all rooms of its user.
enum RoomSubscriptions {
    Complete(RoomList),
    /// The list may be outdated, or it is unknown from which event on a room is pushed.
    Uncertain,
}

impl RoomSubscriptions {
    /// The position of the room list's last change in the feed of the user's home shard; 0: not known.
    fn list_changed(&self) -> u64 {
        match self {
            Self::Complete(list) => list.last_change(),
            Self::Uncertain => 0,
        }
    }
}

/// How the session starts.
enum Opened {
    Anew,
    Resumed(Resumed),
}

impl SessionShared {
    /// Registers the session, subscribes it to its rooms, pushes what it missed, then answers `connect`. `id`: that of
    /// the command, if there was one.
    pub(in crate::session) fn welcome(
        self: &Rc<Self>,
        id: Option<u64>,
        caller: Caller,
        cursor: Option<String>,
    ) {
        let hub = self.parts.hubs.local();
        let (user, session) = (caller.user.clone(), caller.session);
        let Some(key) = hub.register(self.link.outbound().clone(), user, session) else {
            let error = ApiError::new(ErrorKind::Overloaded, "too many sessions on this node");
            self.reply(id, Err(&error));
            self.link.close(Close::INTERNAL);
            return;
        };
        if cursor.is_some() {
            // Other pushes wait until the missed events are sent.
            hub.hold(key);
        }
        self.parts.presence.opened(&caller.user, caller.session);
        self.parts.operations.service().device_connected(&caller);
        self.link.label(drain_notice::label(self.parts.operations.directory().home_shard(&caller.user)));
        let _token_watch = self.watch_token(&caller);
        *self.place.borrow_mut() = Some(HubRegistration { key, caller: caller.clone(), _token_watch });
        let live = Rc::clone(self);
        self.link.spawn(async move {
            let opened = async {
                let listening = live.subscribe_to_all_rooms(&caller).await?;
                let list_changed = listening.list_changed();
                Ok((live.resume(&caller, cursor.as_deref(), listening).await?, list_changed))
            };
            match opened.await {
                Ok((opened, list_changed)) => live.begin(id, &caller, opened, list_changed),
                Err(error) => {
                    tracing::warn!(user = %caller.user, %error, "a session could not be opened");
                    let close = match error {
                        ServiceError::Unauthenticated(_) => Close::REVOKED,
                        _ => Close::INTERNAL,
                    };
                    live.link.close(close);
                }
            }
        });
    }

    /// Subscribes to all rooms of the user. The session is already registered, so later changes of the room
    /// list arrive as events. Changes during the read are found by reading the list again.
    async fn subscribe_to_all_rooms(&self, caller: &Caller) -> Result<RoomSubscriptions, ServiceError> {
        let home = self.parts.operations.service().user_room_list(caller).await?;
        let (mut list, mut heard) = (home.rooms().await?, Vec::new());
        for _ in 0..ROOM_LIST_READS_MAX {
            let joined = list.joined();
            self.update_subscriptions(&joined, &heard).await;
            if !home.is_unchanged(&list).await? {
                list = home.rooms().await?;
                if list.joined() != joined {
                    heard = joined;
                    continue;
                }
            }
            // Checked last, to find a session that was ended before it was registered.
            home.check_session().await?;
            let begun = self.parts.hubs.begun(joined).await;
            let whole = begun == Begun::Yes && home.freshness() == Freshness::Current;
            return Ok(if whole { RoomSubscriptions::Complete(list) } else { RoomSubscriptions::Uncertain });
        }
        Err(ServiceError::Overloaded)
    }

    /// Subscribes to `rooms` and unsubscribes from those in `before` that are not among them. Both are sorted.
    async fn update_subscriptions(&self, rooms: &[RoomId], before: &[RoomId]) {
        for room in before.iter().filter(|room| rooms.binary_search(room).is_err()) {
            self.with_registration(|hub, key| hub.leave(key, *room));
        }
        for (number, some) in rooms.chunks(ROOMS_AT_ONCE).enumerate() {
            if number > 0 {
                tokio::task::yield_now().await;
            }
            self.with_registration(|hub, key| hub.join_all(key, some));
        }
    }

    /// Finds out how the session can resume from the client's cursor.
    async fn resume(
        &self,
        caller: &Caller,
        cursor: Option<&str>,
        listening: RoomSubscriptions,
    ) -> Result<Opened, ServiceError> {
        let Some(cursor) = cursor else { return Ok(Opened::Anew) };
        let service = self.parts.operations.service();
        let Some(since) = service.cursors().read(cursor) else { return Ok(Opened::Resumed(Resumed::Reset)) };
        let RoomSubscriptions::Complete(list) = listening else {
            return Ok(Opened::Resumed(Resumed::Limited));
        };
        let limits = ResumeLimits::default();
        let bytes_max = limits.bytes_max.min(self.parts.options.page_backlog_bytes_max);
        let limits = ResumeLimits { bytes_max, ..limits };
        Ok(Opened::Resumed(service.missed(caller, &since, list, limits).await))
    }

    /// Pushes the missed events, answers `connect` and releases the waiting pushes, without other pushes in
    /// between.
    fn begin(&self, id: Option<u64>, caller: &Caller, opened: Opened, list_changed: u64) {
        let (resume, told) = match opened {
            Opened::Anew => (None, None),
            Opened::Resumed(Resumed::Reset) => (Some(Resume::Reset), None),
            Opened::Resumed(Resumed::Limited) => (Some(Resume::Limited), None),
            Opened::Resumed(Resumed::Missed(missed)) => {
                let told = missed.told.clone();
                match missed_events::frames(missed, self.parts.options.page_backlog_bytes_max) {
                    Some(frames) => {
                        for frame in frames {
                            // The link handles a peer that is too slow or gone.
                            let _ = self.link.push(frame);
                        }
                        (Some(Resume::Ok), Some(told))
                    }
                    None => (Some(Resume::Limited), None),
                }
            }
        };
        if told.is_none() {
            // The cursor in the response covers these pushes, so they are released first.
            self.with_registration(|hub, key| hub.release(key, None));
        }
        let cursor = told.clone().or_else(|| self.first_positions(caller, list_changed));
        let connected = self.connected(caller, resume, cursor);
        self.reply(id, Ok(&connected));
        if told.is_some() {
            self.with_registration(|hub, key| hub.release(key, told));
        }
    }

    /// Where a session begins that does not resume: at the hub's positions, unless later ones are known that also
    /// lie before the answer to `connect`.
    fn first_positions(&self, caller: &Caller, list_changed: u64) -> Option<Positions> {
        let mut positions = self.with_registration(|hub, _| hub.delivered_positions())?;
        // In a shard without a replica here, the hub's position stands still while nobody listens. The next resume
        // would repeat all that was said since then.
        positions.advance_all(&self.parts.hubs.looked_up_at());
        // Elsewhere it is up to two seconds old. A room that the user entered since then would count as new at the
        // next resume, and come without its missed events.
        positions.advance(self.parts.operations.directory().home_shard(&caller.user), list_changed);
        Some(positions)
    }

    fn connected(&self, caller: &Caller, resume: Option<Resume>, cursor: Option<Positions>) -> Response {
        let (options, service) = (&self.parts.options, self.parts.operations.service());
        let cursors = service.cursors();
        Response::Connect(Connected {
            user: caller.user.clone(),
            session: caller.session,
            node: options.node.clone(),
            ping_ms: options.ping_ms,
            limits: ClientLimits { text_bytes_max: service.text_bytes_max(), ..options.limits.clone() },
            resume,
            cursor: cursors.text(&cursor.unwrap_or_else(|| cursors.start())),
            nodes: self.parts.operations.directory().best(&caller.user),
            token_ms: self.token_ms(caller),
            web_previews: self.parts.operations.web_previews().is_some(),
        })
    }
}
