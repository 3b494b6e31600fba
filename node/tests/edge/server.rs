//! An edge whose sessions follow simple commands.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use actix_web::{App, HttpRequest, HttpResponse, web};
use bytes::Bytes;
use futures_util::StreamExt;
use madang_model::id::UserId;
use madang_node::client::TrustedProxies;
use madang_node::edge::{
    Close, Closed, ConnectionLabel, EdgeConfig, EdgeHandle, EdgeServer, ListeningConnection, Pushed,
    SessionFactory, SessionHandler, SessionLink,
};
use madang_test_support::wait_until;

/// The time limit of every wait.
pub(crate) const LIMIT: Duration = Duration::from_secs(20);

/// More than the kernels of both sides buffer for a client that does not read.
pub(crate) const LONG_BYTES: usize = 64 << 20;

pub(crate) struct TestServer {
    pub(crate) handle: EdgeHandle,
    pub(crate) closed: Arc<Mutex<Vec<Closed>>>,
}

impl TestServer {
    /// Starts with one worker, so that a blocked worker would affect all connections.
    pub(crate) fn start(change: impl FnOnce(&mut EdgeConfig)) -> Self {
        let closed = Arc::new(Mutex::new(Vec::new()));
        let log = closed.clone();
        let factory: SessionFactory =
            Arc::new(move |_| Box::new(Obedient { link: None, closed: log.clone() }));
        Self { handle: start(change, factory), closed }
    }

    pub(crate) fn addr(&self) -> SocketAddr {
        self.handle.addrs()[0]
    }

    pub(crate) async fn until_closed(&self, expected: &[Closed]) {
        wait_until("the handlers hear of the end", LIMIT, || *self.closed.lock().unwrap() == expected).await;
    }

    pub(crate) async fn until_connections(&self, count: usize) {
        wait_until("the number of connections", LIMIT, || self.handle.connections() == count).await;
    }
}

pub(crate) fn start(change: impl FnOnce(&mut EdgeConfig), factory: SessionFactory) -> EdgeHandle {
    let mut config = EdgeConfig { workers: 1, ..EdgeConfig::default() };
    change(&mut config);
    let app = || {
        App::new()
            .route("/hello", web::get().to(async || HttpResponse::Ok().body("hello")))
            .route("/listen", web::get().to(listen))
            .route("/long", web::get().to(async || HttpResponse::Ok().body(vec![b'a'; LONG_BYTES])))
    };
    EdgeServer::start(config, app, factory).unwrap()
}

/// Listens until the client goes.
async fn listen(request: HttpRequest) -> HttpResponse {
    let client = TrustedProxies::default().client(request.head());
    let connection = ListeningConnection::open(client, LONG_BYTES).await.unwrap();
    let first = Bytes::from_static(b"hello");
    let nothing_more = futures_util::stream::pending().map(move |never: Infallible| {
        let _held = &connection;
        match never {}
    });
    HttpResponse::Ok().streaming(futures_util::stream::iter([Ok::<_, Infallible>(first)]).chain(nothing_more))
}

/// Echoes texts, except for a few commands.
struct Obedient {
    link: Option<SessionLink>,
    closed: Arc<Mutex<Vec<Closed>>>,
}

impl SessionHandler for Obedient {
    fn on_open(&mut self, link: SessionLink) {
        self.link = Some(link);
    }

    fn on_text(&mut self, text: &str) {
        let link = self.link.as_ref().unwrap();
        let (order, rest) = text.split_once(' ').unwrap_or((text, ""));
        let sent = match order {
            "panic" => panic!("as ordered"),
            "panic-later" => {
                link.spawn(async { panic!("as ordered") });
                return;
            }
            "close" => {
                link.close(Close::REVOKED);
                return;
            }
            "label" => {
                link.label(ConnectionLabel(rest.parse().unwrap()));
                link.text(rest)
            }
            // Holds the whole thread, until whoever listens there hangs up.
            "block" => {
                let _ = std::net::TcpStream::connect(rest).unwrap().peek(&mut [0]);
                return;
            }
            "user" => {
                link.count_for(&UserId::parse(rest).unwrap());
                link.text(rest)
            }
            "writes" => link.text(&writes_of_this_thread()),
            // Frames "0", "1" …, each padded with spaces to 1 KiB.
            "burst" => (0..rest.parse::<usize>().unwrap())
                .fold(Pushed::Queued, |_, n| link.text(&format!("{n:<1024}"))),
            _ => link.text(text),
        };
        assert!(order == "burst" || sent == Pushed::Queued);
    }

    fn on_closed(&mut self, why: Closed) {
        self.closed.lock().unwrap().push(why);
    }
}

fn writes_of_this_thread() -> String {
    let io = std::fs::read_to_string("/proc/thread-self/io").unwrap();
    io.lines().find_map(|line| line.strip_prefix("syscw: ")).unwrap().to_owned()
}
