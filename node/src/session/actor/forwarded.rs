//! What a session does differently where this node has no voter: it has requests [run elsewhere](crate::forwarding), and
//! opens in two round trips.

use std::rc::Rc;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, LocalBoxFuture};
use madang_actors::room::handle::for_client;
use madang_actors::session::lease::SESSION_LEASE;
use madang_model::id::RoomId;
use madang_protocol::operation::{OperationPlace, WrittenRequest};
use madang_protocol::{ApiError, Request, Response};
use madang_service::service::caller::Caller;
use madang_service::service::{ConfirmedRooms, ListedRooms};
use tokio::time::Instant;

use super::SessionShared;
use super::opening::{OpenedRooms, ROOM_LIST_READS_MAX, ROOMS_AT_ONCE};
use crate::forwarding::ForwardingTarget;
use crate::forwarding::wire::{ForwardedCaller, SecondOutcome};
use crate::operations::Operations;
use crate::session::command_order::OrderTicket;

type CommandFuture = LocalBoxFuture<'static, Result<Response, ApiError>>;

impl SessionShared {
    /// Whether another node may run a request that has just arrived.
    pub(super) fn may_forward(&self, request: &Request) -> bool {
        request.operation().place() == OperationPlace::Data && {
            let place = self.place.borrow();
            self.parts
                .operations
                .forwarder()
                .may_forward(request, place.as_ref().map(|place| &place.caller.user))
        }
    }

    /// Starts a request that only reads.
    pub(super) fn start_read(
        &self,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> BoxFuture<'static, Result<Response, ApiError>> {
        let operations = &self.parts.operations;
        let written = written.filter(|_| self.has_lease(&caller));
        if let Request::History(history) = &request
            && history.cached == Some(true)
            && self.hears(history.room)
        {
            return operations.run_for_listener(caller, request, written);
        }
        match written {
            Some(written) => operations.run_written(caller, request, written),
            None => operations.run(caller, request),
        }
    }

    /// Whether a command must [start in order](Self::start_in_order): it, or one beside it, may be forwarded.
    pub(super) fn needs_order(&self, caller: &Caller, request: &Request) -> bool {
        !self.order.borrow().is_empty()
            || self.parts.operations.forwarder().may_forward(request, Some(&caller.user))
    }

    /// Starts a command of a session that has a lease, as [`command_order`](crate::session::command_order) describes.
    pub(super) fn start_in_order(
        self: &Rc<Self>,
        caller: Caller,
        request: Request,
        written: Option<WrittenRequest>,
    ) -> CommandFuture {
        let (live, room, operations) = (Rc::clone(self), request.room(), &self.parts.operations);
        let OrderTicket { is_alone, before, release } = self.order.borrow_mut().enter(room);
        // The order does not have those that began while this node still voted.
        let is_alone =
            is_alone && !room.is_some_and(|room| operations.service().has_command_in_flight(&caller, room));
        let response: CommandFuture = match (written.filter(|_| is_alone), before) {
            (Some(written), _) => {
                let outbound = self.link.outbound().clone();
                let response = operations.run_written(caller, request, written);
                for_client(move || !outbound.is_open(), response)
                    .inspect(move |_| drop(release))
                    .boxed_local()
            }
            (None, None) => self.start_here(caller, request),
            (None, Some(before)) => {
                let (live, arrived) = (Rc::clone(self), Instant::now());
                async move {
                    let _ = before.await;
                    // The lease with which it was accepted does not cover a longer wait.
                    if arrived.elapsed() > SESSION_LEASE
                        && (!live.has_lease(&caller) || live.link.outbound().is_ending())
                    {
                        return Err(Operations::session_unconfirmed(request.operation()));
                    }
                    let response = live.start_here(caller, request);
                    drop(release);
                    response.await
                }
                .boxed_local()
            }
        };
        response.inspect(move |_| live.order.borrow_mut().leave(room)).boxed_local()
    }

    /// Where the reads are made with which the session opens; `None`: on this node.
    pub(super) fn opening_target(&self, caller: &Caller) -> Option<ForwardingTarget> {
        let forwarder = self.parts.operations.forwarder();
        forwarder.target(forwarder.shard_of(None, &caller.user)).filter(|_| self.has_lease(caller))
    }

    /// Subscribes to the user's rooms and finds what was missed. `first`: what was read with the token. `None`: this node
    /// must do it itself, and `heard` has the subscriptions so far.
    pub(super) async fn open_elsewhere(
        &self,
        (caller, first): (&Caller, Option<ListedRooms>),
        cursor: Option<&str>,
        heard: &mut Vec<(RoomId, u64)>,
    ) -> Option<OpenedRooms> {
        let (forwarder, bytes_max) =
            (self.parts.operations.forwarder(), self.parts.options.page_backlog_bytes_max);
        let mut list = match first {
            Some(list) => list,
            None => {
                let who = ForwardedCaller::Session(caller.clone());
                forwarder.open_first(self.opening_target(caller)?, who).await?.ok()?.1?
            }
        };
        for _ in 0..ROOM_LIST_READS_MAX {
            let ListedRooms { pos, joined, heads } = list;
            self.with_registration(|hub, key| hub.list_read(key, pos));
            self.update_subscriptions(&joined, heard).await;
            heard.clone_from(&joined);
            for (number, some) in heads.chunks(ROOMS_AT_ONCE).enumerate() {
                if number > 0 {
                    tokio::task::yield_now().await;
                }
                self.parts.hubs.offer_heads(some);
            }
            if !self.has_begun(&joined).await {
                return None;
            }
            let (target, cursor) = (self.opening_target(caller)?, cursor.map(str::to_owned));
            match forwarder.open_second(target, (caller.clone(), joined), cursor, bytes_max).await? {
                SecondOutcome::Changed(changed) => list = changed,
                SecondOutcome::Confirmed(ConfirmedRooms { pos, left, ends }, resumed) => {
                    self.with_registration(|hub, key| hub.list_read(key, pos));
                    for room in left {
                        self.with_registration(|hub, key| hub.forget(key, room));
                    }
                    return Some(OpenedRooms { list_pos: pos, incomplete: None, ends: Some(ends), resumed });
                }
            }
        }
        None
    }

    fn start_here(&self, caller: Caller, request: Request) -> CommandFuture {
        match request {
            // A send goes on if its client hangs up.
            Request::Send(_) => self.parts.operations.run(caller, request).boxed_local(),
            request => self.start(caller, request).boxed_local(),
        }
    }

    fn has_lease(&self, caller: &Caller) -> bool {
        self.parts.operations.service().session_leases().holds(&caller.user)
    }

    /// Whether the session gets the events of a room as they come.
    fn hears(&self, room: RoomId) -> bool {
        self.with_registration(|hub, key| hub.wait_for_room(key, room).now_or_never()).flatten().is_some()
    }
}
