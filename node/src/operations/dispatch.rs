//! Carries out requests. The table of operations names the handler of each operation; this file calls it.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_model::id::UserId;
use madang_protocol::accounts::ClientLimits;
use madang_protocol::fields::Secret;
use madang_protocol::operation::{Access, BotAccess, Priority, WayIn, WrittenRequest, for_each_operation};
use madang_protocol::{ApiError, ErrorKind, Operation, Request, Response};
use madang_service::service::caller::Caller;
use madang_service::service::{Service, ServiceError};
use madang_service::shares::UserTurns;

use super::access::check_access;
use super::public_call::PublicCall;
use super::{accounts, connection, errors, mail, sending, server, tunables, web_previews, webhooks};
use crate::admission::AdmissionControl;
use crate::command_line::OperatorCommandLine;
use crate::content_filter::ContentFilter;
use crate::dispatch::{ClientCaller, Dispatch};
use crate::forwarding::Forwarder;
use crate::identity::Issuers;
use crate::mail::Mailer;
use crate::nodes::Directory;
use crate::rate_limit::UserRateLimits;
use crate::telemetry::{OperationTimes, SlowRequestLog, traces};
use crate::web_previews::WebPreviews;
use crate::webhooks::WebhookPace;

/// What the operations depend on.
pub struct OperationParts {
    /// Carries them out.
    pub service: Service,
    /// The nodes that clients are sent to.
    pub directory: Directory,
    /// Where people reach this cluster; if empty, this node's address counts.
    pub public_url: String,
    /// Checks words before others see them.
    pub filter: ContentFilter,
    /// Fetches pages to which messages link.
    pub web_previews: WebPreviews,
    /// How often a user may send requests.
    pub paces: UserRateLimits,
    /// How often a webhook may post.
    pub webhook_pace: WebhookPace,
    /// The limits that clients get to know.
    pub limits: ClientLimits,
    /// Those who vouch for users that log in elsewhere.
    pub issuers: Issuers,
    /// Sends mail.
    pub mailer: Mailer,
    /// How operators run a command for this node, as far as users may know it.
    pub command_line: OperatorCommandLine,
    /// Has other nodes run the operations whose data this one lacks.
    pub forwarder: Forwarder,
    /// Decides which requests begin.
    pub admission: AdmissionControl,
}

/// Carries out requests with the service. Clones share everything.
#[derive(Clone)]
pub struct Operations {
    pub(super) service: Service,
    pub(super) directory: Directory,
    pub(super) filter: ContentFilter,
    pub(super) web_previews: WebPreviews,
    pub(super) paces: Arc<UserRateLimits>,
    pub(super) webhook_pace: Arc<WebhookPace>,
    pub(super) public_url: Arc<str>,
    pub(super) limits: Arc<ClientLimits>,
    pub(super) issuers: Issuers,
    pub(super) mailer: Mailer,
    pub(super) command_line: Arc<OperatorCommandLine>,
    pub(super) forwarder: Arc<Forwarder>,
    /// Cleared for good by the first look that does not find the server without accounts.
    pub(super) may_be_empty: Arc<AtomicBool>,
    /// Cleared for good once the cluster is seen to have an admin.
    pub(super) may_lack_admin: Arc<AtomicBool>,
    times: OperationTimes,
    slow_requests: SlowRequestLog,
    admission: AdmissionControl,
    turns: Arc<UserTurns>,
}

pub(crate) type ResponseFuture = BoxFuture<'static, Result<Response, ApiError>>;

impl Operations {
    /// What every token, key and watch link has.
    pub const ANY_TOKEN: &'static [BotAccess] = &[BotAccess::Any, BotAccess::AnyKey, BotAccess::Guests];

    /// Puts the parts together.
    pub fn new(parts: OperationParts) -> Self {
        Self {
            service: parts.service,
            directory: parts.directory,
            filter: parts.filter,
            web_previews: parts.web_previews,
            paces: Arc::new(parts.paces),
            webhook_pace: Arc::new(parts.webhook_pace),
            public_url: parts.public_url.into(),
            limits: Arc::new(parts.limits),
            issuers: parts.issuers,
            mailer: parts.mailer,
            command_line: Arc::new(parts.command_line),
            forwarder: Arc::new(parts.forwarder),
            may_be_empty: Arc::new(AtomicBool::new(true)),
            may_lack_admin: Arc::new(AtomicBool::new(true)),
            times: OperationTimes::default(),
            slow_requests: SlowRequestLog::default(),
            admission: parts.admission,
            turns: Arc::default(),
        }
    }

    /// The limits that clients get to know, as they are now.
    pub fn client_limits(&self) -> ClientLimits {
        ClientLimits { file_bytes_max: self.service.file_bytes_max(), ..ClientLimits::clone(&self.limits) }
    }

    /// Carries out the request of an authenticated caller. Order: a send is queued behind the caller's
    /// earlier sends before this returns; every other operation starts when the future is polled.
    pub fn run(&self, caller: Caller, request: Request) -> ResponseFuture {
        self.admit(caller, request, |caller, request| self.begin(caller, request))
    }

    /// Checks access and rates, and measures what `begin` starts.
    pub(super) fn admit(
        &self,
        caller: Caller,
        request: Request,
        begin: impl FnOnce(Caller, Request) -> ResponseFuture,
    ) -> ResponseFuture {
        let allowed = check_access(&caller, request.operation().bots())
            .and_then(|()| self.paces.check(&caller, &request));
        if let Err(error) = allowed {
            return ready(Err(error)).boxed();
        }
        let name = request.operation().name();
        let room = request.room_in_path();
        let span = traces::of_operation(name, room);
        let watched = self.slow_requests.watch(name, room, &span);
        let noted = self.note_command(&caller.user, &request);
        let response = if span.is_disabled() {
            self.times.measure(name, begin(caller, request)).inspect(move |_| drop(watched)).boxed()
        } else {
            let response = span.in_scope(|| begin(caller, request));
            self.times.measure(name, traces::follow(span, response)).inspect(move |_| drop(watched)).boxed()
        };
        match noted {
            Some(noted) => response.inspect(move |_| drop(noted)).boxed(),
            None => response,
        }
    }

    /// Carries out a request here, after checking its token. Returns the response, and the user as whom it ran.
    pub(crate) async fn run_by_token(
        &self,
        token: &Secret,
        client: &ClientCaller,
        request: Request,
    ) -> Result<(Response, UserId), ApiError> {
        let (operation, began) = (request.operation(), Instant::now());
        let caller = match operation.only_reads() {
            true => self.identify(token.expose(), Self::ANY_TOKEN).await?,
            false => self.identify_for_command(token.expose(), Self::ANY_TOKEN).await?,
        };
        if !operation.works_without_factor() {
            self.check_demand(&caller).await?;
        }
        // `set_presence` says itself whether the device is in use.
        if operation != Operation::SetPresence {
            self.service.device_used(&caller);
        }
        let mut acting = self.acting((&caller, client), operation.bots(), operation.key_rule()).await?;
        if acting.is_server()
            && !operation.only_reads()
            && let Some(room) = request.room_in_path()
        {
            let changed_seq = match &request {
                Request::Edit(edit) => Some(edit.seq),
                Request::Delete(at) => Some(at.seq),
                _ => None,
            };
            let reached = Box::pin(self.service.reach_into(acting, room, changed_seq)).await;
            acting = reached.map_err(|error| errors::api_error(operation, &error))?;
        }
        let user = acting.user.clone();
        let response = self.run(acting, request).await?;
        if operation.only_reads() {
            let checked = self.service.check_after_read(&caller, began).await;
            checked.map_err(|error| errors::api_error(operation, &error))?;
        }
        Ok((response, user))
    }

    /// Calls the handler, after the checks of a demand for a second factor, of a closed server and of a fresh proof. Sends
    /// must be queued at once: the first check was made with their token, and they need no other.
    pub(crate) fn begin(&self, caller: Caller, request: Request) -> ResponseFuture {
        let operation = request.operation();
        let is_closed = self.service.options().closed.is_some();
        let needs_proof = operation.way_in() == WayIn::Fresh;
        let meets_demand =
            || operation.works_without_factor() || self.service.is_known_to_meet_demand(&caller);
        if operation.access() == Access::Ordered || (!is_closed && !needs_proof && meets_demand()) {
            return self.begin_allowed(caller, request);
        }
        let operations = self.clone();
        async move {
            let service = &operations.service;
            if !operation.works_without_factor() {
                operations.check_demand(&caller).await?;
            }
            if is_closed {
                let checked = service.read_across_splits(|| service.check_closed(&caller, &request)).await;
                checked.map_err(|error| errors::api_error(operation, &error))?;
            }
            if needs_proof {
                let checked =
                    service.read_across_splits(|| service.check_fresh_proof(&caller, &request)).await;
                checked.map_err(|error| errors::api_error(operation, &error))?;
            }
            operations.begin_allowed(caller, request).await
        }
        .boxed()
    }

    /// Sends have a queue of their own. Every other request waits for its user's turn.
    pub(super) fn begin_allowed(&self, caller: Caller, request: Request) -> ResponseFuture {
        let operation = request.operation();
        if operation.access() == Access::Ordered {
            return self.handle(caller, request);
        }
        // A preview only waits for another server, and has shares of its own.
        let is_list = operation.only_reads()
            && operation.priority() == Priority::List
            && operation != Operation::WebPreview;
        let response = self.handle_across_splits(caller.clone(), request);
        let (turns, service) = (Arc::clone(&self.turns), self.service.clone());
        async move {
            let user = service.share_holder(&caller).await;
            if is_list { turns.list(&user, response).await } else { turns.request(&user, response).await }
        }
        .boxed()
    }

    /// An operation that only reads is repeated if a shard is split under it.
    fn handle_across_splits(&self, caller: Caller, request: Request) -> ResponseFuture {
        if !request.operation().only_reads() {
            return self.handle(caller, request);
        }
        let operations = self.clone();
        async move {
            let read = || operations.handle(caller.clone(), request.clone());
            operations.service.read_across_splits(read).await
        }
        .boxed()
    }

    /// The nodes that clients are sent to.
    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// Has other nodes run operations.
    pub fn forwarder(&self) -> &Forwarder {
        &self.forwarder
    }

    /// Decides which requests begin. Transports ask it before they call an operation.
    pub fn admission(&self) -> &AdmissionControl {
        &self.admission
    }

    /// What the requests of one user wait for, also those that are no operations.
    pub fn turns(&self) -> &Arc<UserTurns> {
        &self.turns
    }

    /// Sends mail.
    pub fn mailer(&self) -> &Mailer {
        &self.mailer
    }

    /// How long operations take.
    pub fn times(&self) -> &OperationTimes {
        &self.times
    }

    /// The service behind the operations.
    pub fn service(&self) -> &Service {
        &self.service
    }
}

/// Most handlers in the table are methods of the service. This gives them their `self`.
impl AsRef<Service> for Operations {
    fn as_ref(&self) -> &Service {
        &self.service
    }
}

/// The other handlers need parts of the node.
impl AsRef<Self> for Operations {
    fn as_ref(&self) -> &Self {
        self
    }
}

/// Checks the words of a request with the content filter, if other people will see them.
macro_rules! check_words {
    ([filtered $($rest:tt)*], $operations:expr, $user:expr, $request:ident) => {
        $operations.filter.check(&$user, &(&$request).into()).await?
    };
    ([$other:tt $($rest:tt)*], $($arguments:tt)*) => { check_words!([$($rest)*], $($arguments)*) };
    ([], $($arguments:tt)*) => {};
}

/// Calls the macro `$then` with the access that these marks name, and the other arguments.
macro_rules! by_access {
    ([access: $access:ident $($rest:tt)*], $then:ident, $($arguments:tt)*) => { $then!($access, $($arguments)*) };
    ([$other:tt $($rest:tt)*], $($arguments:tt)*) => { by_access!([$($rest)*], $($arguments)*) };
    ([], $then:ident, $($arguments:tt)*) => { $then!(Session, $($arguments)*) };
}

/// The future that calls the handler of an operation for a session.
macro_rules! for_session {
    (Session, $operations:ident, $caller:ident, $request:ident, $op:ident, $marks:tt, $handler:path) => {{
        let operations = $operations.clone();
        async move {
            check_words!($marks, operations, $caller.user, $request);
            let done = $handler(operations.as_ref(), &$caller, $request).await;
            let response = done.map_err(|error| errors::api_error(Operation::$op, &error))?;
            Ok(Response::$op(response.into()))
        }
        .boxed()
    }};
    (Ordered, $operations:ident, $caller:ident, $request:ident, $op:ident, $marks:tt, $handler:path) => {
        $handler($operations, $caller, $request)
    };
    (Public, $operations:ident, $caller:ident, $request:ident, $op:ident, $marks:tt, $handler:path) => {{
        let _ = ($caller, $request);
        let error = ServiceError::Internal("this operation is not for a session".to_owned());
        ready(Err(errors::api_error(Operation::$op, &error))).boxed()
    }};
}

/// The future that calls the handler of an operation for a caller without a session.
macro_rules! for_anybody {
    (Public, $call:ident, $request:ident, $op:ident, $marks:tt, $handler:path) => {{
        async move {
            check_words!($marks, $call.operations, $request.user, $request);
            let done = $handler($call.as_ref(), $request).await;
            done.map(Response::$op).map_err(|error| errors::api_error(Operation::$op, &error))
        }
        .boxed()
    }};
    ($access:ident, $call:ident, $request:ident, $op:ident, $marks:tt, $handler:path) => {{
        let _ = $request;
        ready(Err(ApiError::new(ErrorKind::Unauthenticated, "a token is needed"))).boxed()
    }};
}

macro_rules! define {
    ($( $chapter:literal { $(
        $(#[doc = $doc:literal])*
        $op:ident $name:literal $route:tt $types:tt $handler:path { $($marks:tt)* };
    )* } )*) => {
        impl Operations {
            fn handle(&self, caller: Caller, request: Request) -> ResponseFuture {
                let operations = self;
                match request { $($(
                    Request::$op(request) => {
                        by_access!([$($marks)*], for_session, operations, caller, request, $op, [$($marks)*], $handler)
                    }
                )*)* }
            }

            fn handle_public(call: PublicCall, request: Request) -> ResponseFuture {
                match request { $($(
                    Request::$op(request) => {
                        by_access!([$($marks)*], for_anybody, call, request, $op, [$($marks)*], $handler)
                    }
                )*)* }
            }
        }
    };
}

for_each_operation!(define);

impl Dispatch for Operations {
    fn dispatch(&self, mut client: ClientCaller, request: Request) -> ResponseFuture {
        let Some(token) = client.token.take().filter(|_| request.operation().access() != Access::Public)
        else {
            return Self::handle_public(PublicCall::new(self.clone(), client.remote), request);
        };
        let operations = self.clone();
        async move { Ok(operations.run_by_token(&token, &client, request).await?.0) }.boxed()
    }

    fn dispatch_written(
        &self,
        client: ClientCaller,
        request: Request,
        written: &dyn Fn() -> Option<WrittenRequest>,
    ) -> ResponseFuture {
        self.dispatch_or_forward(client, request, written)
    }
}
