//! Opens a session: subscribes it to its user's rooms, pushes what it missed, and answers `connect` with a cursor.

use std::pin::pin;
use std::rc::Rc;
use std::time::Duration;

use futures_util::FutureExt;
use madang_actors::session::feed_position::{Positions, SessionStart};
use madang_actors::session::hub::Begun;
use madang_actors::session::outbound::Close;
use madang_cluster::Freshness;
use madang_model::id::RoomId;
use madang_protocol::accounts::{ClientLimits, Connected, Resume};
use madang_protocol::{ApiError, ErrorKind, Response};
use madang_service::service::caller::Caller;
use madang_service::service::{ListedRooms, RoomList, ServiceError};

use super::{HubRegistration, OpeningWishes, SessionShared};
use crate::admission::RequestPermit;
use crate::forwarding::wire::EncodedResume;
use crate::session::{drain_notice, missed_events};

/// How often a user's room list is read until it stays unchanged. It only changes if the user joined or left a
/// room in the milliseconds before.
pub(super) const ROOM_LIST_READS_MAX: usize = 8;

/// Rooms that a session subscribes to before other work of the thread gets its turn.
pub(super) const ROOMS_AT_ONCE: usize = 256;

/// The pause before a session that does not hear all its rooms checks whether it could, in milliseconds. Each has its own,
/// since they all resume then.
const COMPLETE_CHECK_MS: std::ops::Range<u64> = 500..5_000;

/// What a session has subscribed to.
struct RoomSubscriptions {
    list: RoomList,
    freshness: Freshness,
    /// Whether all events of these rooms are pushed from now on, and none that the user may not hear. Not while the shard
    /// of one cannot be reached.
    is_complete: bool,
}

/// What a session has found out before it answers `connect`.
pub(super) struct OpenedRooms {
    pub(super) list_pos: u64,
    /// All joined rooms, unless the subscriptions are [complete](RoomSubscriptions::is_complete).
    pub(super) incomplete: Option<Vec<(RoomId, u64)>>,
    /// How far the feeds had come, if another node has looked.
    pub(super) ends: Option<Positions>,
    /// `None`: the client has no cursor.
    pub(super) resumed: Option<EncodedResume>,
}

impl SessionShared {
    /// Registers the session, subscribes it to its rooms, pushes what it missed, then answers `connect`. `id`: that of
    /// the command, if there was one. `rooms`: the user's, if another node has read them with the token.
    pub(in crate::session) fn welcome(
        self: &Rc<Self>,
        id: Option<u64>,
        (caller, rooms): (Caller, Option<ListedRooms>),
        cursor: Option<String>,
        permit: RequestPermit,
    ) {
        let OpeningWishes { follow, watch, continues_poll } =
            self.wishes.take().map(|wishes| *wishes).unwrap_or_default();
        if caller.is_guest() {
            if self.welcome_guest(id, &caller)
                && let Some(watch) = watch
            {
                self.link.spawn(Rc::clone(self).watch_or_close(caller, watch).map(move |()| drop(permit)));
            }
            return;
        }
        let hub = self.parts.hubs.local();
        let (user, session) = (caller.user.clone(), caller.session);
        let Some(key) = hub.register(self.link.outbound().clone(), user, session) else {
            let error = ApiError::new(ErrorKind::Overloaded, "too many sessions on this node");
            self.reply(id, Err(&error));
            self.link.close(Close::INTERNAL);
            return;
        };
        hub.hold(key);
        hub.follow(key, follow.clone());
        if continues_poll {
            self.parts.presence.resumed(&caller.user, caller.session);
        } else {
            self.parts.presence.opened(&caller.user, caller.session);
        }
        self.parts.hubs.user_came(&caller.user);
        self.parts.operations.service().device_connected(&caller);
        self.link.label(drain_notice::label(self.parts.operations.directory().home_shard(&caller.user)));
        let _token_watch = self.watch_token(&caller);
        *self.place.borrow_mut() =
            Some(HubRegistration { key, caller: caller.clone(), _token_watch, checked_link: None });
        let live = Rc::clone(self);
        self.link.spawn(async move {
            let holder = live.parts.operations.service().share_holder(&caller).await;
            live.link.count_for(&holder);
            let opening =
                pin!(live.open(id, (&caller, rooms), (cursor.as_deref(), follow.as_deref()), permit));
            if let Err(error) = live.parts.operations.turns().request(&holder, opening).await {
                tracing::warn!(user = %caller.user, %error, "a session could not be opened");
                let close = match error {
                    ServiceError::Unauthenticated(_) => Close::REVOKED,
                    // Connecting again would not help.
                    ServiceError::LongRoomList { .. } => {
                        live.reply(id, Err(&ApiError::new(ErrorKind::TooLarge, error.to_string())));
                        Close::PROTOCOL
                    }
                    _ => Close::INTERNAL,
                };
                live.link.close(close);
            } else if let Some(watch) = watch {
                Box::pin(Rc::clone(&live).watch_or_close(caller.clone(), watch)).await;
            }
        });
    }

    async fn open(
        &self,
        id: Option<u64>,
        (caller, rooms): (&Caller, Option<ListedRooms>),
        (cursor, followed): (Option<&str>, Option<&[RoomId]>),
        permit: RequestPermit,
    ) -> Result<(), ServiceError> {
        let service = self.parts.operations.service();
        let opening = service.note_opening(&caller.user);
        // With the lease comes the feed of the user's shard. Without one the session still opens, to read.
        service.session_leases().wait(&caller.user).await;
        let since = match cursor {
            Some(cursor) => Some(service.read_cursor(cursor).await),
            None => None,
        };
        let (mut opened, mut heard) = (None, Vec::new());
        // Another node would push the missed events of all rooms.
        if followed.is_none() && self.opening_target(caller).is_some() {
            opened = Box::pin(self.open_elsewhere((caller, rooms), cursor, &mut heard)).await;
        }
        let OpenedRooms { list_pos, incomplete, ends, resumed } = match opened {
            Some(opened) => opened,
            None => self.open_here(caller, since.as_ref(), heard, followed).await?,
        };
        // It is shown nothing unless it is known not to have ended.
        let is_hidden = matches!(resumed, Some(EncodedResume::Missed { .. }))
            && !service.session_leases().wait(&caller.user).await;
        drop((opening, permit));
        let resume = match resumed {
            None => None,
            Some(EncodedResume::Reset) => Some(Resume::Reset),
            Some(EncodedResume::Missed { frames, told, ended_stays }) if !is_hidden => {
                for stay in ended_stays {
                    self.with_registration(|hub, key| hub.forget(key, stay));
                }
                if let Some(frames) = frames {
                    for frame in frames {
                        // The link handles a peer that is too slow or gone.
                        let _ = self.link.push(frame);
                    }
                    self.reply(id, Ok(&self.connected(caller, Some(Resume::Ok), &told)));
                    self.with_registration(|hub, key| hub.release(key, SessionStart::Resumed(told)));
                    return Ok(());
                }
                Some(Resume::Limited)
            }
            Some(EncodedResume::Limited | EncodedResume::Missed { .. }) => Some(Resume::Limited),
        };
        let mut positions = self.first_positions(caller, list_pos, ends.as_ref());
        if let (Some(Resume::Limited), Some(Some(since))) = (resume, &since) {
            positions.advance_all(since);
        }
        let connected = self.connected(caller, resume, &positions);
        // The cursor in the response covers the pushes that have waited, so they are released first.
        let start =
            if incomplete.is_none() { SessionStart::Anew(positions) } else { SessionStart::Incomplete };
        if let Some(joined) = &incomplete {
            self.with_registration(|hub, key| hub.note_not_begun(key, joined.iter().map(|(room, _)| *room)));
        }
        self.with_registration(|hub, key| hub.release(key, start));
        self.reply(id, Ok(&connected));
        if let Some(joined) = incomplete {
            self.close_once_complete(caller, &joined).await;
        }
        Ok(())
    }

    /// Subscribes to the user's rooms and finds what was missed, with reads of this node. `since`: the cursor's positions, if
    /// there is a cursor. `heard`: the subscriptions so far.
    async fn open_here(
        &self,
        caller: &Caller,
        since: Option<&Option<Positions>>,
        heard: Vec<(RoomId, u64)>,
        followed: Option<&[RoomId]>,
    ) -> Result<OpenedRooms, ServiceError> {
        let RoomSubscriptions { list, freshness, is_complete } =
            self.subscribe_to_all_rooms(caller, heard).await?;
        let (list_pos, incomplete) = (list.pos(), (!is_complete).then(|| list.joined()));
        let resumed = match since {
            None => None,
            Some(None) => Some(EncodedResume::Reset),
            Some(Some(since)) if is_complete && freshness == Freshness::Current => {
                let (service, bytes_max) =
                    (self.parts.operations.service(), self.parts.options.page_backlog_bytes_max);
                let resumed =
                    service.missed(caller, since, list, missed_events::limits(bytes_max), followed).await;
                Some(missed_events::encoded(resumed, bytes_max))
            }
            Some(Some(_)) => Some(EncodedResume::Limited),
        };
        Ok(OpenedRooms { list_pos, incomplete, ends: None, resumed })
    }

    /// Subscribes to all rooms of the user. The session is already registered, so later changes of the room
    /// list arrive as events. The list is read again until it is no older than the subscriptions.
    async fn subscribe_to_all_rooms(
        &self,
        caller: &Caller,
        mut heard: Vec<(RoomId, u64)>,
    ) -> Result<RoomSubscriptions, ServiceError> {
        let home = self.parts.operations.service().user_room_list(caller).await?;
        let mut list = home.rooms().await?;
        for _ in 0..ROOM_LIST_READS_MAX {
            let joined = list.joined();
            self.with_registration(|hub, key| hub.list_read(key, list.pos()));
            self.update_subscriptions(&joined, &heard).await;
            let has_begun = self.has_begun(&joined).await;
            if !home.is_unchanged(&list).await? {
                list = home.rooms().await?;
                if list.joined() != joined {
                    heard = joined;
                    continue;
                }
                self.with_registration(|hub, key| hub.list_read(key, list.pos()));
            }
            // Checked last, to find a session or a membership that ended before the subscriptions.
            home.check_session().await?;
            let (left, all_answered) = home.take_left(&mut list).await;
            for room in left {
                self.with_registration(|hub, key| hub.forget(key, room));
            }
            let is_complete = has_begun && all_answered;
            return Ok(RoomSubscriptions { list, freshness: home.freshness(), is_complete });
        }
        Err(ServiceError::Overloaded)
    }

    /// Subscribes to `rooms` and unsubscribes from those in `before` that are not among them. Both are sorted.
    pub(super) async fn update_subscriptions(&self, rooms: &[(RoomId, u64)], before: &[(RoomId, u64)]) {
        for room in before.iter().filter(|room| rooms.binary_search(room).is_err()) {
            self.with_registration(|hub, key| hub.forget(key, *room));
        }
        for (number, some) in rooms.chunks(ROOMS_AT_ONCE).enumerate() {
            if number > 0 {
                tokio::task::yield_now().await;
            }
            self.with_registration(|hub, key| hub.join(key, some));
        }
    }

    /// Does not wait for the rooms of a shard without a majority.
    pub(super) async fn has_begun(&self, rooms: &[(RoomId, u64)]) -> bool {
        let (hubs, rooms) = (&self.parts.hubs, rooms.iter().map(|(room, _)| *room).collect());
        let (served, without_majority) = self.parts.operations.service().partition_by_majority(rooms).await;
        hubs.begun(served).await == Begun::Yes
            && hubs.begun(without_majority).now_or_never() == Some(Begun::Yes)
    }

    /// Waits until all rooms of the user can be heard, then closes the connection: the client resumes from the only cursor
    /// that it got.
    async fn close_once_complete(&self, caller: &Caller, joined: &[(RoomId, u64)]) {
        while self.link.is_open() && self.place.borrow().is_some() {
            tokio::time::sleep(Duration::from_millis(rand::random_range(COMPLETE_CHECK_MS))).await;
            if !self.has_begun(joined).await {
                continue;
            }
            let checked = async {
                let home = self.parts.operations.service().user_room_list(caller).await?;
                Ok::<_, ServiceError>(home.take_left(&mut home.rooms().await?).await.1)
            };
            if checked.await.unwrap_or(false) {
                self.link.close(Close::INTERNAL);
            }
        }
    }

    /// Where a session begins that does not resume: at the hub's positions, unless later ones are known that also
    /// lie before the answer to `connect`.
    fn first_positions(&self, caller: &Caller, list_pos: u64, ends: Option<&Positions>) -> Positions {
        let (service, hubs) = (self.parts.operations.service(), &self.parts.hubs);
        let (home, mut looked_up_at) =
            (self.parts.operations.directory().home_shard(&caller.user), hubs.looked_up_at());
        if let Some(ends) = ends {
            looked_up_at.advance_all(ends);
        }
        let mut positions = service.cursors().start();
        positions.advance_all(&hubs.local().delivered_positions());
        // In a shard without a replica here, the hub's position stands still while nobody listens. The next resume
        // would repeat all that was said since then. In the user's own shard, a position behind the list would cover rooms
        // that the session does not hear yet.
        for shard in looked_up_at.shards().filter(|shard| *shard != home) {
            positions.advance(shard, looked_up_at.of(shard));
        }
        positions.advance(home, list_pos);
        positions
    }

    pub(super) fn connected(&self, caller: &Caller, resume: Option<Resume>, cursor: &Positions) -> Response {
        let (options, service) = (&self.parts.options, self.parts.operations.service());
        Response::Connect(Connected {
            user: caller.user.clone(),
            session: caller.session,
            node: options.node.clone(),
            ping_ms: options.ping_ms,
            limits: ClientLimits {
                text_bytes_max: service.text_bytes_max(),
                ..self.parts.operations.client_limits()
            },
            resume,
            cursor: service.cursors().text(cursor),
            nodes: self.parts.operations.directory().best(&caller.user),
            token_ms: self.token_ms(caller),
            web_previews: self.parts.operations.web_previews().is_some(),
            cache: service.has_cache(),
            regions: self.parts.operations.directory().has_regions(),
            secret_rooms: service.has_secret_rooms(),
        })
    }
}
