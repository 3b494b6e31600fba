//! The open WebSocket connections, and those that listen over HTTP. Counts and limits them for the whole node, and
//! keeps their links per worker thread, so that a draining node can disconnect clients in batches and a stopping one
//! can close all. On a full node, whoever holds the most connections gives way to a newcomer, or else a guest.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::task::Poll;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_actors::room::rate_limit::{RateDecision, RateLimiter};
use madang_actors::session::outbound::Close;
use madang_service::shares::{HeldPlace, ShareHolder, ShareLedger};
use madang_supervision::TaskSupervisor;
use parking_lot::Mutex;
use slab::Slab;
use tokio::sync::{Notify, mpsc, oneshot};

use super::drain::ReconnectDelay;
use super::handler::{LastFrameWriter, SessionLink};
use super::handshake_rate::ConnectionAdmission;
use super::returning_clients::ReturningClients;
use super::unread_output::ThreadOutput;
use crate::client::{ClientAddress, counted_address};

/// Connections closed before other work of the thread gets its turn.
const CLOSES_PER_TURN: usize = 64;
/// Guests take no free place on a node that is fuller than this.
const GUESTS_UP_TO_PERCENT: usize = 90;
/// How often the log says that the node is full.
const FULL_WARNING_EVERY: Duration = Duration::from_secs(60);

/// The state of the node, shared by all workers.
pub(super) struct Connections {
    /// With those that have given way, and are not closed yet.
    open: AtomicUsize,
    places: Mutex<ShareLedger<ConnectionKey>>,
    /// Those of the places that guests hold, by address. It is locked after `places`.
    guests: Mutex<ShareLedger<HeldPlace>>,
    given_way: AtomicU64,
    warned_full_at: Mutex<Option<Instant>>,
    /// Those of the open ones that listen over HTTP.
    over_http: AtomicUsize,
    open_max: usize,
    admission: ConnectionAdmission,
    handshake_rate: Mutex<RateLimiter>,
    put_off: AtomicU64,
    /// Writes to the sockets of WebSocket connections.
    socket_writes: Arc<AtomicU64>,
    waiting: AtomicUsize,
    began: Instant,
    refusing: AtomicBool,
    /// Set while only clients that come back are admitted.
    returning: Mutex<Option<ReturningClients>>,
    workers: Mutex<Vec<mpsc::UnboundedSender<WorkerOrder>>>,
    emptied: Notify,
}

/// Where a connection is: the indices of its worker, and in that worker's list.
#[derive(Clone, Copy)]
struct ConnectionKey {
    worker: usize,
    index: usize,
}

/// Requests to the workers. They are rare, or one for a connection, so the queue needs no limit.
enum WorkerOrder {
    /// Close the connection at this index, which has lost its place.
    GiveWay(usize),
    /// Disconnect `count` clients.
    SendAway { count: usize, goodbye: Arc<dyn LastFrameWriter>, respite: ReconnectDelay },
    /// Return the number of connections that are not closing yet.
    Count(oneshot::Sender<usize>),
    /// Close all connections.
    CloseAll(Close),
}

/// What a connection uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ConnectionKind {
    WebSocket,
    /// A request that listens.
    Http,
}

/// Why a connection is not admitted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AdmissionRefusal {
    /// The limit of open connections is reached.
    Limit,
    /// The node is draining.
    Draining,
    /// Too many handshakes at the same time; the client tries again after this time.
    Later(Duration),
}

impl Connections {
    pub(super) fn new(open_max: usize, admission: ConnectionAdmission) -> Self {
        Self {
            open: AtomicUsize::new(0),
            places: Mutex::default(),
            guests: Mutex::default(),
            given_way: AtomicU64::new(0),
            warned_full_at: Mutex::default(),
            over_http: AtomicUsize::new(0),
            open_max,
            admission,
            handshake_rate: Mutex::default(),
            put_off: AtomicU64::new(0),
            socket_writes: Arc::default(),
            waiting: AtomicUsize::new(0),
            began: Instant::now(),
            refusing: AtomicBool::new(false),
            returning: Mutex::default(),
            workers: Mutex::default(),
            emptied: Notify::new(),
        }
    }

    pub(super) fn open(&self) -> usize {
        self.open.load(Ordering::Acquire)
    }

    /// The sockets that are no longer counted as HTTP.
    pub(super) fn websockets(&self) -> usize {
        self.open().saturating_sub(self.over_http.load(Ordering::Acquire))
    }

    /// The number of handshakes that wait for their turn now, and of clients that were told to try again.
    pub(super) fn put_off(&self) -> (usize, u64) {
        (self.waiting.load(Ordering::Relaxed), self.put_off.load(Ordering::Relaxed))
    }

    pub(super) fn given_way(&self) -> u64 {
        self.given_way.load(Ordering::Relaxed)
    }

    pub(super) fn socket_writes(&self) -> u64 {
        self.socket_writes.load(Ordering::Relaxed)
    }

    pub(super) fn open_max(&self) -> usize {
        self.open_max
    }

    /// Stops admitting connections.
    pub(super) fn stop_admitting(&self) {
        self.refusing.store(true, Ordering::SeqCst);
    }

    /// Admits connections again.
    pub(super) fn resume_admitting(&self) {
        *self.returning.lock() = None;
        self.refusing.store(false, Ordering::SeqCst);
    }

    /// Admits only clients that were turned away before.
    pub(super) fn admit_returning(&self) {
        self.returning.lock().get_or_insert_default();
        self.refusing.store(false, Ordering::SeqCst);
    }

    /// The number of connections on each worker that are not closing yet.
    pub(super) async fn count(&self) -> Vec<usize> {
        let asked: Vec<_> = self
            .workers
            .lock()
            .iter()
            .map(|worker| {
                let (count, told) = oneshot::channel();
                let _ = worker.send(WorkerOrder::Count(count));
                told
            })
            .collect();
        // A worker that has died has no connections.
        join_all(asked).await.into_iter().map(|told| told.unwrap_or(0)).collect()
    }

    /// Disconnects `shares` clients of each worker.
    pub(super) fn send_away(
        &self,
        shares: &[usize],
        goodbye: &Arc<dyn LastFrameWriter>,
        respite: ReconnectDelay,
    ) {
        for (worker, count) in self.workers.lock().iter().zip(shares.iter().copied()) {
            let _ = worker.send(WorkerOrder::SendAway { count, goodbye: Arc::clone(goodbye), respite });
        }
    }

    /// Stops admitting connections and closes all open ones, each after its queued frames.
    pub(super) fn close_all(&self, close: Close) {
        self.stop_admitting();
        for worker in self.workers.lock().iter() {
            // A worker that has died has no connections.
            let _ = worker.send(WorkerOrder::CloseAll(close));
        }
    }

    /// Waits until no connection is open.
    pub(super) async fn wait_until_empty(&self) {
        loop {
            let emptied = self.emptied.notified();
            tokio::pin!(emptied);
            emptied.as_mut().enable();
            if self.open() == 0 {
                return;
            }
            emptied.await;
        }
    }

    fn try_enter(&self, client: ClientAddress, key: ConnectionKey) -> Result<HeldPlace, AdmissionRefusal> {
        let is_new = |returning: &mut ReturningClients| !returning.admits(client.ip(), Instant::now());
        if self.returning.lock().as_mut().is_some_and(is_new) || self.refusing.load(Ordering::SeqCst) {
            return Err(AdmissionRefusal::Draining);
        }
        let holder = ShareHolder::address(counted_address(client.ip()));
        let mut places = self.places.lock();
        if places.held() >= self.open_max {
            self.warn_full();
            let of_guest = || std::iter::from_fn(|| self.guests.lock().make_room());
            let displaced =
                places.make_room_for(holder).or_else(|| of_guest().find_map(|place| places.remove(place)));
            self.give_way(displaced.ok_or(AdmissionRefusal::Limit)?);
        }
        self.open.fetch_add(1, Ordering::AcqRel);
        Ok(places.add(holder, key))
    }

    /// Counts a place as a guest's. On a nearly full node that takes the place of a guest from an address with many more.
    fn try_enter_as_guest(&self, client: ClientAddress, place: HeldPlace) -> Option<HeldPlace> {
        let holder = ShareHolder::address(counted_address(client.ip()));
        let mut places = self.places.lock();
        let mut guests = self.guests.lock();
        if places.held().saturating_mul(100) > self.open_max.saturating_mul(GUESTS_UP_TO_PERCENT)
            && let Some(displaced) = places.remove(guests.make_room_for(holder)?)
        {
            self.give_way(displaced);
        }
        Some(guests.add(holder, place))
    }

    fn give_way(&self, displaced: ConnectionKey) {
        self.given_way.fetch_add(1, Ordering::Relaxed);
        if let Some(worker) = self.workers.lock().get(displaced.worker) {
            // A worker that has died has no connections.
            let _ = worker.send(WorkerOrder::GiveWay(displaced.index));
        }
    }

    fn warn_full(&self) {
        let mut warned_at = self.warned_full_at.lock();
        if warned_at.is_some_and(|at| at.elapsed() < FULL_WARNING_EVERY) {
            return;
        }
        *warned_at = Some(Instant::now());
        tracing::warn!(
            limit = self.open_max,
            "this node has as many connections as `http.connections_max` and its open files allow: whoever holds the \
             most gives way, or else newcomers are refused. Raise the limit, or add a gateway"
        );
    }

    /// How long a connection that was already counted waits for its turn.
    fn take_turn(&self) -> Result<Duration, AdmissionRefusal> {
        let now_us = u64::try_from(self.began.elapsed().as_micros()).unwrap_or(u64::MAX);
        match self.admission.turn(&mut self.handshake_rate.lock(), now_us) {
            RateDecision::Now => Ok(Duration::ZERO),
            RateDecision::After(wait) => Ok(wait),
            RateDecision::RetryAfter(wait) => {
                self.put_off.fetch_add(1, Ordering::Relaxed);
                Err(AdmissionRefusal::Later(wait))
            }
        }
    }

    fn leave(&self, place: HeldPlace) {
        self.places.lock().remove(place);
        if self.open.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.emptied.notify_waiters();
        }
    }
}

thread_local! {
    /// The worker of this thread, for handlers of the HTTP application.
    static CURRENT: RefCell<Weak<Worker>> = const { RefCell::new(Weak::new()) };
}

/// The state of one worker thread.
pub(super) struct Worker {
    connections: Arc<Connections>,
    /// Its index among the node's workers.
    number: usize,
    open: RefCell<Slab<SessionLink>>,
}

impl Worker {
    /// Creates the worker state and starts the tasks that carry out its requests and watch its `output`.
    pub(super) fn start(
        connections: Arc<Connections>,
        output: Rc<ThreadOutput>,
        supervisor: TaskSupervisor,
    ) -> Rc<Self> {
        let (sender, mut orders) = mpsc::unbounded_channel();
        let number = {
            let mut workers = connections.workers.lock();
            workers.push(sender);
            workers.len() - 1
        };
        let worker = Rc::new(Self { connections, number, open: RefCell::default() });
        let weak = Rc::downgrade(&worker);
        CURRENT.set(Weak::clone(&weak));
        let watched = Weak::clone(&weak);
        let watch = output.watch(move || Some(watched.upgrade()?.with_unread_output()));
        drop(actix_rt::spawn(supervisor.clone().vital("unread output", watch)));
        drop(actix_rt::spawn(supervisor.vital("edge worker", async move {
            while let Some(order) = orders.recv().await {
                let Some(worker) = weak.upgrade() else { return };
                worker.carry_out(order).await;
            }
        })));
        worker
    }

    /// The worker of this thread. `None`: it has none, or the node has stopped.
    pub(super) fn current() -> Option<Rc<Self>> {
        CURRENT.with_borrow(Weak::upgrade)
    }

    /// The node's counter of writes to sockets.
    pub(super) fn socket_writes(&self) -> Arc<AtomicU64> {
        Arc::clone(&self.connections.socket_writes)
    }

    /// Counts a new connection, and returns how long it waits for its turn.
    pub(super) fn admit(
        self: &Rc<Self>,
        link: SessionLink,
        kind: ConnectionKind,
    ) -> Result<(Permit, Duration), AdmissionRefusal> {
        let key = ConnectionKey { worker: self.number, index: self.open.borrow().vacant_key() };
        let place = Cell::new(self.connections.try_enter(link.remote(), key)?);
        let share = Rc::new(ConnectionShare {
            connections: Arc::clone(&self.connections),
            place,
            as_guest: Cell::default(),
        });
        link.set_share(Rc::clone(&share));
        if kind == ConnectionKind::Http {
            self.connections.over_http.fetch_add(1, Ordering::AcqRel);
        }
        let key = self.open.borrow_mut().insert(link);
        let permit = Permit { worker: self.clone(), key, kind, share };
        let wait = self.connections.take_turn()?;
        Ok((permit, wait))
    }

    /// Waits for a turn. A connection that is closed meanwhile stops waiting, since it only has to be closed in
    /// order.
    pub(super) async fn wait(&self, turn: Duration, link: &SessionLink) {
        self.connections.waiting.fetch_add(1, Ordering::Relaxed);
        let closed = std::future::poll_fn(|context| {
            link.outbound().register(context);
            if link.is_open() { Poll::Pending } else { Poll::Ready(()) }
        });
        tokio::select! {
            () = tokio::time::sleep(turn) => {}
            () = closed => {}
        }
        self.connections.waiting.fetch_sub(1, Ordering::Relaxed);
    }

    async fn carry_out(&self, order: WorkerOrder) {
        match order {
            WorkerOrder::GiveWay(index) => {
                // The index may be that of a newer connection by now.
                let link = self.open.borrow().get(index).cloned();
                if let Some(link) = link.filter(SessionLink::has_lost_place) {
                    link.cut_off(Close::TOO_MANY_CONNECTIONS);
                }
            }
            WorkerOrder::Count(count) => {
                let _ = count.send(self.count());
            }
            WorkerOrder::SendAway { count, goodbye, respite } => {
                let last_words = |link: &SessionLink| {
                    let frame = goodbye.frame(link.connection_label(), respite.draw(rand::random()));
                    // A client whose queue is full is closed all the same.
                    let _ = link.outbound().push(frame);
                };
                self.close(Close::DRAINING, count, last_words).await;
            }
            WorkerOrder::CloseAll(close) => self.close(close, usize::MAX, |_| ()).await,
        }
    }

    fn with_unread_output(&self) -> Vec<SessionLink> {
        let open = self.open.borrow();
        let links = open.iter().map(|(_, link)| link);
        links.filter(|link| link.waiting_bytes() > 0 && !link.outbound().is_cut_off()).cloned().collect()
    }

    fn count(&self) -> usize {
        self.open.borrow().iter().filter(|(_, link)| link.of_session().is_open()).count()
    }

    /// Closes up to `count` connections, each after its last frame.
    async fn close(&self, close: Close, mut count: usize, last_words: impl Fn(&SessionLink)) {
        let end = self.open.borrow().capacity();
        for key in 0..end {
            if count == 0 {
                return;
            }
            let link = self.open.borrow().get(key).map(|link| link.of_session().clone());
            if let Some(link) = link.filter(SessionLink::is_open) {
                last_words(&link);
                link.close(close);
                count -= 1;
            }
            if key % CLOSES_PER_TURN == 0 {
                tokio::task::yield_now().await;
            }
        }
    }
}

/// A connection's place among those of the node.
pub(super) struct ConnectionShare {
    connections: Arc<Connections>,
    place: Cell<HeldPlace>,
    as_guest: Cell<Option<HeldPlace>>,
}

impl ConnectionShare {
    /// A place that has ended or given way stays lost.
    pub(super) fn pass_to(&self, holder: ShareHolder) {
        let mut places = self.connections.places.lock();
        if let Some(key) = places.remove(self.place.get()) {
            self.place.set(places.add(holder, key));
        }
    }

    /// Returns false if the node has no place for a guest from there.
    pub(super) fn pass_to_guest(&self, client: ClientAddress) -> bool {
        let known = self.as_guest.get();
        self.as_guest.set(known.or_else(|| self.connections.try_enter_as_guest(client, self.place.get())));
        self.as_guest.get().is_some()
    }

    pub(super) fn is_lost(&self) -> bool {
        !self.connections.places.lock().has(self.place.get())
    }
}

/// One open connection; dropping it removes it from the count.
pub(super) struct Permit {
    worker: Rc<Worker>,
    key: usize,
    kind: ConnectionKind,
    share: Rc<ConnectionShare>,
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.worker.open.borrow_mut().try_remove(self.key);
        if self.kind == ConnectionKind::Http {
            self.worker.connections.over_http.fetch_sub(1, Ordering::AcqRel);
        }
        if let Some(place) = self.share.as_guest.take() {
            self.worker.connections.guests.lock().remove(place);
        }
        self.worker.connections.leave(self.share.place.get());
    }
}
