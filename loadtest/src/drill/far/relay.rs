//! TCP relays on the loopback device that stand for the lines between sites. They delay, throttle and count bytes.
//!
//! All callers have the same IP address, so a relay finds a caller's site by the process that owns its socket.

use std::collections::BTreeMap;
use std::net::{SocketAddr, SocketAddrV4};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use parking_lot::Mutex;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpSocket, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::line::{ChunkTimes, LineShape, OneWayLine};
use crate::local::free_addresses;
use crate::process::{has_socket, socket_inode};

/// Chunks on their way in one direction of a connection. With more, the relay stops reading.
const CHUNKS_MAX: usize = 4_096;
/// Without a limit the kernel would receive megabytes for the relay, which a sender would take as delivered.
const RECEIVE_BUFFER_BYTES: u32 = 64 << 10;

/// Where a process is. There is a line between any two sites, and none within a site.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum LineSite {
    Nodes(usize),
    /// All processes that were not placed.
    Gateways,
}

/// Dropping it closes all connections.
#[derive(Debug)]
pub(super) struct LineRelays {
    network: Arc<RelayNetwork>,
    accepting: JoinSet<()>,
}

/// The bytes that each line has taken, by the sites from and to which it leads.
#[derive(Debug)]
pub(super) struct LineBytes(pub(super) BTreeMap<(LineSite, LineSite), u64>);

#[derive(Debug, Default)]
struct RelayNetwork {
    shape: LineShape,
    processes: Mutex<BTreeMap<u32, LineSite>>,
    lines: Mutex<BTreeMap<(LineSite, LineSite), OneWayLine>>,
}

impl LineRelays {
    pub(super) fn new(shape: LineShape) -> Self {
        Self {
            network: Arc::new(RelayNetwork { shape, ..RelayNetwork::default() }),
            accepting: JoinSet::new(),
        }
    }

    /// Starts a relay to `target`, which is at `site`. Returns where the relay listens.
    pub(super) fn add(&mut self, target: SocketAddrV4, site: LineSite) -> anyhow::Result<SocketAddrV4> {
        let address = free_addresses(1)?.pop().context("no address for a relay")?.peer;
        let socket = socket()?;
        socket.set_reuseaddr(true)?;
        socket.bind(address.into())?;
        let (listener, network) = (socket.listen(1_024)?, Arc::clone(&self.network));
        self.accepting.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((caller, _)) = listener.accept().await {
                while connections.try_join_next().is_some() {}
                connections.spawn(Arc::clone(&network).relay(caller, target, site));
            }
        });
        Ok(address)
    }

    /// Places the process whose id `start` returns. No caller is looked up meanwhile, so it cannot call too early.
    pub(super) fn place(
        &self,
        site: LineSite,
        start: impl FnOnce() -> anyhow::Result<u32>,
    ) -> anyhow::Result<()> {
        let mut processes = self.network.processes.lock();
        processes.insert(start()?, site);
        Ok(())
    }

    /// For so long the lines in use carry nothing. Connections stay open and lose nothing, as with TCP.
    pub(super) fn cut_for(&self, duration: Duration) {
        let end = Instant::now() + duration;
        self.network.lines.lock().values_mut().for_each(|line| line.cut_until(end));
    }

    /// The bytes since the last call.
    pub(super) fn take_bytes(&self) -> LineBytes {
        let mut lines = self.network.lines.lock();
        LineBytes(lines.iter_mut().map(|(ends, line)| (*ends, std::mem::take(&mut line.bytes))).collect())
    }
}

impl LineBytes {
    /// The bytes of all lines, as a multiple of the useful ones.
    pub(super) fn times(&self, useful_bytes: usize) -> f64 {
        self.0.values().sum::<u64>() as f64 / useful_bytes as f64
    }
}

impl RelayNetwork {
    async fn relay(
        self: Arc<Self>,
        caller: TcpStream,
        target: SocketAddrV4,
        to: LineSite,
    ) -> anyhow::Result<()> {
        let called = socket()?.connect(target.into()).await?;
        let (SocketAddr::V4(source), SocketAddr::V4(relay)) = (caller.peer_addr()?, caller.local_addr()?)
        else {
            bail!("a caller without an IPv4 address")
        };
        let network = Arc::clone(&self);
        let from = tokio::task::spawn_blocking(move || network.site_of(source, relay)).await?;
        let from = from.context("the caller has gone")?;
        caller.set_nodelay(true)?;
        called.set_nodelay(true)?;
        let ((from_caller, to_caller), (from_called, to_called)) = (caller.into_split(), called.into_split());
        tokio::join!(
            self.carry(from_caller, to_called, (from, to)),
            self.carry(from_called, to_caller, (to, from))
        );
        Ok(())
    }

    fn site_of(&self, source: SocketAddrV4, relay: SocketAddrV4) -> Option<LineSite> {
        let inode = socket_inode(source, relay)?;
        let processes = self.processes.lock().clone();
        let owner = processes.into_iter().find(|(pid, _)| has_socket(*pid, inode));
        Some(owner.map_or(LineSite::Gateways, |(_, site)| site))
    }

    fn take(&self, (from, to): (LineSite, LineSite), bytes: usize) -> ChunkTimes {
        let now = Instant::now();
        if from == to {
            return ChunkTimes { next_at: now, arrives_at: now };
        }
        self.lines
            .lock()
            .entry((from, to))
            .or_insert_with(|| OneWayLine::new(self.shape, now))
            .take(bytes, now)
    }

    /// One direction, until either end closes it. The end of the stream crosses the line as an empty chunk.
    async fn carry(&self, mut from: OwnedReadHalf, mut to: OwnedWriteHalf, ends: (LineSite, LineSite)) {
        let shape = if ends.0 == ends.1 { LineShape::default() } else { self.shape };
        let (taken, mut chunks) = mpsc::channel::<(Instant, Vec<u8>)>(CHUNKS_MAX);
        let read = async move {
            let mut buffer = Vec::with_capacity(shape.chunk_bytes());
            loop {
                let bytes = from.read_buf(&mut buffer).await.unwrap_or(0);
                let times = self.take(ends, bytes);
                if taken.send((times.arrives_at, buffer.clone())).await.is_err() || bytes == 0 {
                    break;
                }
                buffer.clear();
                wait_until(times.next_at).await;
            }
        };
        let write = async move {
            while let Some((due, chunk)) = chunks.recv().await {
                wait_until(due).await;
                if to.write_all(&chunk).await.is_err() {
                    break;
                }
            }
        };
        tokio::join!(read, write);
    }
}

fn socket() -> std::io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    socket.set_recv_buffer_size(RECEIVE_BUFFER_BYTES)?;
    Ok(socket)
}

/// A timer takes up to a millisecond, even if it is due.
async fn wait_until(due: Instant) {
    if due > Instant::now() {
        sleep_until(due).await;
    }
}

/// They assert only that nothing is too fast, so a busy machine cannot fail them.
#[cfg(test)]
mod tests {
    use tokio::net::TcpListener;

    use super::*;

    const SHAPE: LineShape = LineShape { round_trip: Duration::from_millis(40), mbit_per_s: Some(8) };
    const HERE: LineSite = LineSite::Nodes(0);
    const THERE: LineSite = LineSite::Nodes(1);

    /// A relay to an echo server at `site`.
    async fn echo(relays: &mut LineRelays, site: LineSite) -> SocketAddrV4 {
        let target = free_addresses(1).unwrap()[0].peer;
        let listener = TcpListener::bind(target).await.unwrap();
        tokio::spawn(async move {
            loop {
                let (mut from, mut to) = listener.accept().await.unwrap().0.into_split();
                tokio::spawn(async move { tokio::io::copy(&mut from, &mut to).await });
            }
        });
        relays.add(target, site).unwrap()
    }

    async fn assert_echoed(relay: SocketAddrV4, bytes: usize) {
        let sent: Vec<u8> = (0..=250).cycle().take(bytes).collect();
        let mut caller = TcpStream::connect(relay).await.unwrap();
        caller.write_all(&sent).await.unwrap();
        caller.shutdown().await.unwrap();
        let mut received = Vec::new();
        caller.read_to_end(&mut received).await.unwrap();
        assert!(received == sent);
    }

    #[tokio::test]
    async fn all_connections_between_two_sites_share_one_rate() {
        let mut relays = LineRelays::new(SHAPE);
        let (one, other) = (echo(&mut relays, THERE).await, echo(&mut relays, THERE).await);
        let began = Instant::now();
        tokio::join!(assert_echoed(one, 50_000), assert_echoed(one, 50_000), assert_echoed(other, 50_000));
        assert!(began.elapsed() >= Duration::from_millis(150 + 40));
        let counted = [((LineSite::Gateways, THERE), 150_000), ((THERE, LineSite::Gateways), 150_000)];
        assert_eq!(relays.take_bytes().0, BTreeMap::from(counted));
    }

    #[tokio::test]
    async fn a_caller_is_at_the_site_of_its_process_and_needs_no_line_there() {
        let mut relays = LineRelays::new(SHAPE);
        relays.place(HERE, || Ok(std::process::id())).unwrap();
        assert_echoed(echo(&mut relays, HERE).await, 5).await;
        assert_echoed(echo(&mut relays, THERE).await, 7).await;
        assert_eq!(relays.take_bytes().0, BTreeMap::from([((HERE, THERE), 7), ((THERE, HERE), 7)]));
    }

    #[tokio::test]
    async fn a_cut_delays_new_connections_too_and_loses_nothing() {
        let mut relays = LineRelays::new(SHAPE);
        let relay = echo(&mut relays, THERE).await;
        assert_echoed(relay, 1).await;
        let began = Instant::now();
        relays.cut_for(Duration::from_millis(150));
        assert_echoed(relay, 10_000).await;
        assert!(began.elapsed() >= Duration::from_millis(150 + 10 + 40));
    }

    #[tokio::test]
    async fn the_relay_takes_no_more_than_the_line_carries_and_its_queue_holds() {
        let mut relays = LineRelays::new(SHAPE);
        let mut caller = TcpStream::connect(echo(&mut relays, THERE).await).await.unwrap();
        let began = Instant::now();
        let ((mut from, mut to), flood, mut first) = (caller.split(), vec![0; 16 << 20], [0; 20_000]);
        tokio::select! {
            _ = to.write_all(&flood) => {}
            read = from.read_exact(&mut first) => assert_eq!(read.unwrap(), 20_000),
        }
        let taken = relays.take_bytes().0[&(LineSite::Gateways, THERE)];
        // The line carries a byte in a microsecond.
        assert!(u128::from(taken) <= began.elapsed().as_micros() + 50_000 + 2_000, "{taken}");
    }
}
