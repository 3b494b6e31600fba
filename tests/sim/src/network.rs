//! The kernel of a machine: a host of turmoil that copies bytes between its TCP streams and the sockets of the machine's
//! process. So a process that is paused still has its connections accepted and its bytes buffered, as a real one has.

use std::collections::BTreeMap;
use std::io::{self, IoSlice};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, try_join};
use madang_system::{SimulatedListener, SimulatedSocket};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, DuplexStream, ReadBuf};
use tokio::sync::{mpsc, oneshot};
use tokio::task::spawn_local;
use tokio::time::{Instant, sleep_until};
use turmoil::net::{TcpListener, TcpStream};

use crate::line::{Line, LineQueue, QUEUE_LASTS};

/// What a socket buffers in each direction.
const BUFFER_BYTES: usize = 64 << 10;
const SEGMENT_BYTES: usize = 8 << 10;

type OpenSocket = Box<dyn SimulatedSocket>;

enum KernelCall {
    Connect(SocketAddr, oneshot::Sender<io::Result<OpenSocket>>),
    Listen(u16, mpsc::UnboundedSender<OpenSocket>),
}

#[derive(Default)]
pub(crate) struct Kernel {
    calls: Mutex<Option<mpsc::UnboundedSender<KernelCall>>>,
    /// By the address of the other machine.
    queues: Mutex<BTreeMap<IpAddr, LineQueue>>,
}

impl Kernel {
    /// What the host runs. When turmoil starts it again, all connections and ports close.
    pub(crate) fn boot(&'static self) -> impl Future<Output = turmoil::Result> + use<> {
        let (sender, mut calls) = mpsc::unbounded_channel();
        *self.calls.lock() = Some(sender);
        self.queues.lock().values_mut().for_each(|queue| queue.empty_at = None);
        async move {
            while let Some(call) = calls.recv().await {
                match call {
                    KernelCall::Connect(to, done) => spawn_local(async move {
                        let _ = done.send(TcpStream::connect(to).await.and_then(|it| open(self, it)));
                    }),
                    KernelCall::Listen(port, accepted) => spawn_local(listen(self, port, accepted)),
                };
            }
            Ok(())
        }
    }

    pub(crate) fn connect(&self, address: &str) -> BoxFuture<'static, io::Result<OpenSocket>> {
        let (done, connected) = oneshot::channel();
        self.call(KernelCall::Connect(address.parse().expect("machines have no names"), done));
        connected.map(|done| done.map_err(io::Error::other).flatten()).boxed()
    }

    pub(crate) fn listen(&self, address: SocketAddr) -> Box<dyn SimulatedListener> {
        let (sender, accepted) = mpsc::unbounded_channel();
        self.call(KernelCall::Listen(address.port(), sender));
        Box::new(OpenPort { address, accepted })
    }

    pub(crate) fn line_to(&self, to: IpAddr) -> Line {
        self.queues.lock().entry(to).or_default().line
    }

    pub(crate) fn set_line_to(&self, to: IpAddr, line: Line) {
        self.queues.lock().entry(to).or_default().line = line;
    }

    /// Counts from the beginning of the world.
    pub(crate) fn bytes_sent_to(&self, to: IpAddr) -> u64 {
        self.queues.lock().entry(to).or_default().sent_bytes
    }

    /// The same for writes to sockets. On a real machine, each is a system call.
    pub(crate) fn writes_to(&self, to: IpAddr) -> u64 {
        self.queues.lock().entry(to).or_default().writes
    }

    fn count_write(&self, to: SocketAddr) {
        self.queues.lock().entry(to.ip()).or_default().writes += 1;
    }

    fn call(&self, call: KernelCall) {
        let _ = self.calls.lock().as_ref().expect("the machine has booted").send(call);
    }
}

async fn listen(kernel: &'static Kernel, port: u16, accepted: mpsc::UnboundedSender<OpenSocket>) {
    // The port may have been closed in the same turn.
    tokio::time::sleep(Duration::from_millis(1)).await;
    let listener = TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await.expect("a free port");
    loop {
        tokio::select! {
            biased;
            () = accepted.closed() => return,
            stream = listener.accept() => drop(stream.and_then(|(stream, _)| open(kernel, stream)).map(|it| accepted.send(it))),
        }
    }
}

fn open(kernel: &'static Kernel, stream: TcpStream) -> io::Result<OpenSocket> {
    let (peer, (near, far)) = (stream.peer_addr()?, tokio::io::duplex(BUFFER_BYTES));
    spawn_local(async move {
        let (mut from_peer, to_peer) = tokio::io::split(stream);
        let (from_process, mut to_process) = tokio::io::split(far);
        let receive = async {
            tokio::io::copy(&mut from_peer, &mut to_process).await?;
            to_process.shutdown().await
        };
        try_join(receive, transmit(kernel, peer.ip(), from_process, to_peer)).await
    });
    Ok(Box::new(ProcessSocket { kernel, peer, pipe: Mutex::new(near), writer: Waker::noop().clone() }))
}

/// Copies what a process writes to the network, through the queue of the line.
async fn transmit(
    kernel: &Kernel,
    to: IpAddr,
    mut process: impl AsyncRead + Unpin,
    mut network: impl AsyncWrite + Unpin,
) -> io::Result<()> {
    let (queue, mut queued) = mpsc::unbounded_channel::<(Instant, Vec<u8>)>();
    let enter = async move {
        loop {
            let mut segment = Vec::with_capacity(SEGMENT_BYTES);
            if process.read_buf(&mut segment).await? == 0 {
                return io::Result::Ok(());
            }
            let leaves = kernel.queues.lock().entry(to).or_default().push(segment.len(), Instant::now());
            let _ = queue.send((leaves, segment));
            if leaves > Instant::now() + QUEUE_LASTS {
                sleep_until(leaves - QUEUE_LASTS).await;
            }
        }
    };
    let leave = async {
        while let Some((leaves, segment)) = queued.recv().await {
            if leaves > Instant::now() {
                sleep_until(leaves).await;
            }
            network.write_all(&segment).await?;
        }
        network.shutdown().await
    };
    try_join(enter, leave).await.map(drop)
}

struct OpenPort {
    address: SocketAddr,
    accepted: mpsc::UnboundedReceiver<OpenSocket>,
}

impl SimulatedListener for OpenPort {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<OpenSocket>> {
        self.accepted.recv().map(|socket| socket.ok_or_else(|| io::ErrorKind::NotConnected.into())).boxed()
    }

    fn local_addr(&self) -> SocketAddr {
        self.address
    }
}

struct ProcessSocket {
    kernel: &'static Kernel,
    peer: SocketAddr,
    pipe: Mutex<DuplexStream>,
    /// The task that waited last for room. The pipe wakes only one.
    writer: Waker,
}

impl SimulatedSocket for ProcessSocket {
    fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        self.kernel.count_write(self.peer);
        match Pin::new(&mut *self.pipe.lock())
            .poll_write_vectored(&mut Context::from_waker(&self.writer), slices)
        {
            Poll::Ready(written) => written,
            Poll::Pending => Err(io::ErrorKind::WouldBlock.into()),
        }
    }

    fn peer_addr(&self) -> SocketAddr {
        self.peer
    }
}

impl AsyncRead for ProcessSocket {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(self.get_mut().pipe.get_mut()).poll_read(cx, buffer)
    }
}

impl AsyncWrite for ProcessSocket {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        this.kernel.count_write(this.peer);
        this.writer.clone_from(cx.waker());
        Pin::new(this.pipe.get_mut()).poll_write_vectored(cx, slices)
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(self.get_mut().pipe.get_mut()).poll_shutdown(cx)
    }
}
