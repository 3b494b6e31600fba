//! A TCP relay on the loopback device that stands for a long way. Each chunk leaves a fixed time after it has arrived, so
//! the relay adds latency, and chunks that follow each other do not wait for each other.

use std::net::SocketAddrV4;
use std::time::Duration;

use anyhow::Context;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use crate::local::free_addresses;

const CHUNK_BYTES_MAX: usize = 64 << 10;
/// Chunks on their way in one direction of a connection. With more, the relay stops reading.
const CHUNKS_MAX: usize = 4_096;

/// Dropping it cuts its connections.
#[derive(Debug)]
pub(super) struct DelayingRelay {
    /// Where it listens.
    pub(super) address: String,
    round_trip: watch::Sender<Duration>,
    _accepting: JoinSet<()>,
}

impl DelayingRelay {
    /// Relays to `target`, at first without delay.
    pub(super) async fn start(target: SocketAddrV4) -> anyhow::Result<Self> {
        let address = free_addresses(1)?.pop().context("no address for a relay")?.peer;
        let listener = TcpListener::bind(address).await?;
        let (round_trip, wanted) = watch::channel(Duration::ZERO);
        let mut accepting = JoinSet::new();
        accepting.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((caller, _)) = listener.accept().await {
                while connections.try_join_next().is_some() {}
                let one_way = *wanted.borrow() / 2;
                connections.spawn(relay(caller, target, one_way));
            }
        });
        Ok(Self { address: address.to_string(), round_trip, _accepting: accepting })
    }

    /// Connections that begin from now on have this round trip. Those that are open keep theirs.
    pub(super) fn delay_new_connections(&self, round_trip: Duration) {
        self.round_trip.send_replace(round_trip);
    }
}

async fn relay(caller: TcpStream, target: SocketAddrV4, one_way: Duration) -> std::io::Result<()> {
    let called = TcpStream::connect(target).await?;
    caller.set_nodelay(true)?;
    called.set_nodelay(true)?;
    let ((from_caller, to_caller), (from_called, to_called)) = (caller.into_split(), called.into_split());
    tokio::join!(carry(from_caller, to_called, one_way), carry(from_called, to_caller, one_way));
    Ok(())
}

/// One direction, until either end closes it.
async fn carry(mut from: OwnedReadHalf, mut to: OwnedWriteHalf, delay: Duration) {
    let (arrived, mut chunks) = mpsc::channel::<(Instant, Vec<u8>)>(CHUNKS_MAX);
    let read = async move {
        let mut buffer = Vec::with_capacity(CHUNK_BYTES_MAX);
        while from.read_buf(&mut buffer).await.is_ok_and(|bytes| bytes > 0)
            && arrived.send((Instant::now() + delay, buffer.clone())).await.is_ok()
        {
            buffer.clear();
        }
    };
    let write = async move {
        while let Some((due, chunk)) = chunks.recv().await {
            // A timer takes up to a millisecond, even if it is due.
            if due > Instant::now() {
                sleep_until(due).await;
            }
            if to.write_all(&chunk).await.is_err() {
                break;
            }
        }
    };
    tokio::join!(read, write);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn all_bytes_come_back_in_order_and_not_before_the_round_trip() {
        let target = free_addresses(1).unwrap()[0].peer;
        let echo = TcpListener::bind(target).await.unwrap();
        tokio::spawn(async move {
            let (mut from, mut to) = echo.accept().await.unwrap().0.into_split();
            tokio::io::copy(&mut from, &mut to).await.unwrap();
        });
        let (relay, round_trip) = (DelayingRelay::start(target).await.unwrap(), Duration::from_millis(40));
        relay.delay_new_connections(round_trip);

        let sent: Vec<u8> = (0..=250).cycle().take(3 * CHUNK_BYTES_MAX).collect();
        let (mut caller, began) = (TcpStream::connect(&relay.address).await.unwrap(), Instant::now());
        caller.write_all(&sent).await.unwrap();
        caller.shutdown().await.unwrap();
        let mut received = Vec::new();
        caller.read_to_end(&mut received).await.unwrap();
        assert!(began.elapsed() >= round_trip);
        assert!(received == sent);
    }
}
