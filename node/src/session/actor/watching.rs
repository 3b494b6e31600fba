//! The requests that change what this connection gets: watches, and which rooms it follows. Also how a guest's connection opens.

use std::rc::Rc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use madang_actors::session::hub::{Begun, WATCHES_MAX, WatchGrant};
use madang_actors::session::outbound::Close;
use madang_model::id::LinkId;
use madang_protocol::accounts::Empty;
use madang_protocol::rooms::MemberState;
use madang_protocol::watching::{Watch, Watching};
use madang_protocol::{ApiError, ErrorKind, Operation, Request, Response};
use madang_service::caller::Caller;
use madang_service::service::ServiceError;

use super::{HubRegistration, SessionShared};
use crate::operations::api_error;

/// How often a watch begins anew because its rights have changed while they were read.
const TRIES_MAX: usize = 3;
/// When a guest comes back to a node that is nearly full. Each gets another time.
const FULL_RETRY: std::ops::Range<Duration> = Duration::from_secs(5)..Duration::from_secs(15);

impl SessionShared {
    /// Whether [`Self::run_in_hub`] carries out this request. A watcher's signal needs no read.
    pub(super) fn is_for_hub(&self, request: &Request) -> bool {
        match request {
            Request::Watch(_) | Request::Unwatch(_) | Request::Follow(_) => true,
            Request::Signal(signal) => {
                self.with_registration(|hub, key| hub.may_signal(key, signal.room, &signal.kind))
                    == Some(true)
            }
            _ => false,
        }
    }

    pub(super) fn run_in_hub(
        self: &Rc<Self>,
        caller: Caller,
        request: Request,
    ) -> LocalBoxFuture<'static, Result<Response, ApiError>> {
        if let Request::Watch(watch) = request {
            return Rc::clone(self).watch(caller, watch).boxed_local();
        }
        let operations = &self.parts.operations;
        operations.run_in_session(caller, request, |caller, request| match request {
            Request::Signal(signal) => {
                operations.service().count_signal(caller, &signal).map(|()| Response::Signal(Empty {}))
            }
            Request::Unwatch(unwatch) => {
                self.with_registration(|hub, key| hub.unwatch(key, unwatch.room));
                Ok(Response::Unwatch(Empty {}))
            }
            Request::Follow(follow) => {
                self.with_registration(|hub, key| hub.follow(key, follow.rooms));
                Ok(Response::Follow(Empty {}))
            }
            _ => Err(ServiceError::Internal("this operation is not the session's".to_owned())),
        })
    }

    /// Begins the watch that an event stream was opened with. The stream ends if that fails.
    pub(super) async fn watch_or_close(self: Rc<Self>, caller: Caller, watch: Watch) {
        let outcome = Rc::clone(&self).watch(caller, watch).await;
        self.reply(None, outcome.as_ref());
        if let Err(error) = outcome {
            self.link.close(if error.kind.is_temporary() { Close::INTERNAL } else { Close::PROTOCOL });
        }
    }

    /// Registers a guest's connection and answers `connect`. Returns whether the node has a place for it.
    pub(super) fn welcome_guest(self: &Rc<Self>, id: Option<u64>, guest: &Caller) -> bool {
        let hub = self.parts.hubs.local();
        let register = || hub.register(self.link.outbound().clone(), guest.user.clone(), guest.session);
        let Some(key) = self.link.count_as_guest().then(register).flatten() else {
            let what = "this node is nearly full, and keeps its last connections for people with an account";
            let wait_ms = u64::try_from(rand::random_range(FULL_RETRY).as_millis()).unwrap_or(u64::MAX);
            self.reply(id, Err(&ApiError::new(ErrorKind::Overloaded, what).retry_after_ms(wait_ms)));
            self.link.close(Close::TOO_MANY_CONNECTIONS);
            return false;
        };
        let _token_watch = self.watch_token(guest);
        *self.place.borrow_mut() =
            Some(HubRegistration { key, caller: guest.clone(), _token_watch, checked_link: None });
        let cursor = self.parts.operations.service().cursors().start();
        self.reply(id, Ok(&self.connected(guest, None, &cursor)));
        true
    }

    /// [`Self::reply`] releases the room's pushes behind the response, which must follow without an `await`.
    async fn watch(self: Rc<Self>, caller: Caller, watch: Watch) -> Result<Response, ApiError> {
        let outcome = self.try_watch(&caller, &watch).await;
        if outcome.is_err() {
            self.with_registration(|hub, key| hub.unwatch(key, watch.room));
        }
        outcome.map(Response::Watch)
    }

    async fn try_watch(self: &Rc<Self>, caller: &Caller, watch: &Watch) -> Result<Watching, ApiError> {
        let room = watch.room;
        for _ in 0..TRIES_MAX {
            if self.with_registration(|hub, key| hub.begin_watch(key, room)) == Some(false) {
                let what = format!("a connection watches up to {WATCHES_MAX} rooms: `unwatch` one first");
                return Err(ApiError::new(ErrorKind::TooLarge, what));
            }
            if self.parts.hubs.begun(vec![room]).await == Begun::Unknown {
                break;
            }
            let response = Rc::clone(self).read(caller.clone(), Request::Watch(watch.clone()), None).await?;
            let Response::Watch(mut watching) = response else { break };
            if self.grant(caller, &watching) {
                watching.watchers = self.parts.operations.service().crowds().watchers(&room);
                return Ok(watching);
            }
        }
        let why = "this node cannot tell now where the room's log ends: try again".to_owned();
        Err(api_error(Operation::Watch, &ServiceError::Unavailable(why)))
    }

    /// Returns false if what was read is outdated.
    fn grant(&self, caller: &Caller, watching: &Watching) -> bool {
        let (service, room) = (self.parts.operations.service(), &watching.room);
        let grant = WatchGrant {
            checked_seq: room.last_seq,
            through_seq: watching.page.through_seq.unwrap_or(0),
            is_member: room.my.as_ref().is_some_and(|my| my.state == MemberState::Joined),
            signals: watching.may_signal.then(|| room.signals.clone()),
            counted: Box::new(service.crowds().count_watcher(room.room)),
        };
        if caller.is_guest()
            && let Some(place) = self.place.borrow_mut().as_mut()
        {
            let link = LinkId(caller.session.0);
            place.checked_link =
                Some(self.parts.guest_links.keep_checking(service, &self.parts.hubs, room.room, link));
        }
        self.with_registration(|hub, key| hub.grant_watch(key, room.room, grant)) == Some(true)
    }
}
