//! Responses that last, such as event streams: their connection leaves the HTTP dispatcher after the head.

use std::sync::Arc;
use std::time::Duration;

use actix_web::middleware::DefaultHeaders;
use actix_web::{App, HttpRequest, HttpResponse, web};
use bytes::Bytes;
use futures_util::stream::poll_fn;
use madang_node::edge::{EdgeConfig, EdgeHandle, EdgeServer, SessionFactory, Tls, lasting_response};
use madang_test_support::certificate::Issued;
use madang_test_support::wait_until;
use rustls::ClientConfig;
use rustls::version::TLS13;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::server::{LIMIT, LONG_BYTES};
use super::tls;

const REQUEST: &str = "GET /lasting HTTP/1.1\r\nhost: x\r\n\r\n";
const LAST_CHUNK: &[u8] = b"0\r\n\r\n";

trait Duplex: AsyncRead + AsyncWrite + Unpin {}
impl<S: AsyncRead + AsyncWrite + Unpin> Duplex for S {}

/// An edge whose lasting responses get their pieces from the test.
struct Edge {
    handle: EdgeHandle,
    bodies: mpsc::UnboundedReceiver<mpsc::Sender<Bytes>>,
    tls: Option<Arc<ClientConfig>>,
}

impl Edge {
    fn start(config: EdgeConfig) -> Self {
        let (opened, bodies) = mpsc::unbounded_channel();
        let app = move || {
            let opened = opened.clone();
            let lasting = move |request: HttpRequest| {
                let (body, mut pieces) = mpsc::channel::<Bytes>(1);
                opened.send(body).unwrap();
                let pieces = poll_fn(move |cx| pieces.poll_recv(cx));
                std::future::ready(lasting_response(&request, HttpResponse::Ok(), pieces))
            };
            App::new()
                .route("/lasting", web::get().to(lasting))
                .route("/long", web::get().to(async || HttpResponse::Ok().body(vec![b'a'; LONG_BYTES])))
                .wrap(DefaultHeaders::new().add(("middleware", "ran")))
        };
        let sessions: SessionFactory = Arc::new(|_| panic!("no WebSocket is opened"));
        let handle = EdgeServer::start(EdgeConfig { workers: 1, ..config }, app, sessions).unwrap();
        Self { handle, bodies, tls: None }
    }

    fn plain_and_tls(config: EdgeConfig) -> [Self; 2] {
        let issued = Issued::new();
        let tls = Some(Tls::load(tls::options(&issued)).unwrap());
        let mut secure = Self::start(EdgeConfig { tls, ..config.clone() });
        secure.tls = Some(Arc::new(issued.client_of(&[&TLS13])));
        [Self::start(config), secure]
    }

    async fn ask(&self, request: &str) -> Reader {
        let socket = TcpStream::connect(self.handle.addrs()[0]).await.unwrap();
        let mut reader = match &self.tls {
            Some(config) => Reader(Box::new(tls::connect(socket, config).await.unwrap())),
            None => Reader(Box::new(socket)),
        };
        reader.0.write_all(request.as_bytes()).await.unwrap();
        reader
    }

    /// Feeds the body of the next response. The body ends when this is dropped.
    async fn body(&mut self) -> mpsc::Sender<Bytes> {
        timeout(LIMIT, self.bodies.recv()).await.expect("a request").unwrap()
    }

    /// A response whose head is read.
    async fn open(&mut self) -> (Reader, mpsc::Sender<Bytes>) {
        let mut reader = self.ask(REQUEST).await;
        reader.head().await;
        (reader, self.body().await)
    }

    async fn until_no_sockets(&self) {
        wait_until("the socket's permit is back", LIMIT, || self.handle.http_sockets() == (0, 0)).await;
    }
}

struct Reader(Box<dyn Duplex>);

impl Reader {
    async fn head(&mut self) -> String {
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            head.push(timeout(LIMIT, self.0.read_u8()).await.expect("a head").unwrap());
        }
        String::from_utf8(head).unwrap()
    }

    async fn expect(&mut self, expected: &[u8]) {
        let mut read = vec![0; expected.len()];
        timeout(LIMIT, self.0.read_exact(&mut read)).await.expect("the bytes").unwrap();
        assert!(read == expected, "{:.200}", String::from_utf8_lossy(&read));
    }

    /// Under TLS it fails unless TLS was closed in order too.
    async fn rest(&mut self) -> Vec<u8> {
        let mut rest = Vec::new();
        timeout(LIMIT, self.0.read_to_end(&mut rest)).await.expect("the end").unwrap();
        rest
    }
}

/// Feeds the body until the edge drops it, which it must do before it has taken `LONG_BYTES`.
async fn feed_until_dropped(body: &mpsc::Sender<Bytes>) {
    let piece = Bytes::from(vec![b'a'; 64 * 1024]);
    for _ in 0..LONG_BYTES / piece.len() {
        if timeout(LIMIT, body.send(piece.clone())).await.expect("the end of the body").is_err() {
            return;
        }
    }
    panic!("the edge took more than a client can have got");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_body_comes_in_chunks_behind_the_usual_head_and_the_connection_ends_with_it() {
    for mut edge in Edge::plain_and_tls(EdgeConfig::default()) {
        let mut reader = edge.ask(REQUEST).await;
        let (head, body) = (reader.head().await, edge.body().await);
        assert!(head.starts_with("HTTP/1.1 200 OK\r\n"), "{head}");
        for header in ["transfer-encoding: chunked", "connection: close", "middleware: ran"] {
            assert!(head.contains(&format!("\r\n{header}\r\n")), "{head}");
        }
        for piece in ["", "hello world"] {
            body.send(piece.into()).await.unwrap();
        }
        reader.expect(b"B\r\nhello world\r\n").await;
        assert_eq!(edge.handle.http_sockets(), (1, 0));

        // The socket takes it in parts.
        let long: Vec<u8> = (0..=250).cycle().take(0x80_0000).collect();
        body.send(long.clone().into()).await.unwrap();
        reader.expect(&[b"800000\r\n".as_slice(), &long, b"\r\n"].concat()).await;
        drop(body);
        assert_eq!(reader.rest().await, LAST_CHUNK);
        edge.until_no_sockets().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_of_http_1_0_gets_no_chunks() {
    for mut edge in Edge::plain_and_tls(EdgeConfig::default()) {
        let mut reader = edge.ask("GET /lasting HTTP/1.0\r\nconnection: keep-alive\r\n\r\n").await;
        let (head, body) = (reader.head().await, edge.body().await);
        assert!(head.starts_with("HTTP/1.0 200 OK\r\n"), "{head}");
        for absent in ["transfer-encoding", "content-length", "keep-alive"] {
            assert!(!head.contains(absent), "{head}");
        }
        body.send("hello".into()).await.unwrap();
        reader.expect(b"hello").await;
        drop(body);
        assert_eq!(reader.rest().await, b"");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_response_before_is_written_whole_and_no_later_request_is_answered() {
    let mut edge = Edge::start(EdgeConfig::default());
    let mut reader = edge.ask(&format!("GET /long HTTP/1.1\r\nhost: x\r\n\r\n{REQUEST}{REQUEST}")).await;
    reader.head().await;
    reader.expect(&vec![b'a'; LONG_BYTES]).await;
    assert!(reader.head().await.starts_with("HTTP/1.1 200 OK\r\n"));
    let body = edge.body().await;
    reader.0.write_all(REQUEST.as_bytes()).await.unwrap();
    body.send("hello".into()).await.unwrap();
    reader.expect(b"5\r\nhello\r\n").await;
    drop(body);
    assert_eq!(reader.rest().await, LAST_CHUNK);
    assert!(edge.bodies.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn an_idle_body_ends_in_order_when_the_client_closes_its_side() {
    for mut edge in Edge::plain_and_tls(EdgeConfig::default()) {
        let (mut reader, body) = edge.open().await;
        body.send("hello".into()).await.unwrap();
        reader.expect(b"5\r\nhello\r\n").await;
        reader.0.shutdown().await.unwrap();
        timeout(LIMIT, body.closed()).await.expect("the end of the body");
        assert_eq!(reader.rest().await, LAST_CHUNK);
        edge.until_no_sockets().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reset_ends_an_idle_body() {
    let mut edge = Edge::start(EdgeConfig::default());
    let mut socket = TcpStream::connect(edge.handle.addrs()[0]).await.unwrap();
    socket.set_zero_linger().unwrap();
    socket.write_all(REQUEST.as_bytes()).await.unwrap();
    let mut reader = Reader(Box::new(socket));
    reader.head().await;
    let body = edge.body().await;
    drop(reader);
    timeout(LIMIT, body.closed()).await.expect("the end of the body");
    edge.until_no_sockets().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_that_does_not_read_holds_the_body_back_and_is_cut_off() {
    let hasty = EdgeConfig {
        keep_alive: Duration::from_millis(200),
        request_head_timeout: Duration::ZERO,
        answer_timeout: Duration::from_secs(4),
        ..EdgeConfig::default()
    };
    let stall = async |mut edge: Edge| {
        let (_reader, body) = edge.open().await;
        feed_until_dropped(&body).await;
        edge.until_no_sockets().await;
    };
    let [plain, secure] = Edge::plain_and_tls(hasty);
    tokio::join!(stall(plain), stall(secure));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_that_keeps_sending_is_cut_off() {
    let mut edge = Edge::start(EdgeConfig::default());
    let (mut reader, body) = edge.open().await;
    let sent = timeout(LIMIT, reader.0.write_all(&vec![b'a'; LONG_BYTES])).await.expect("the end");
    assert!(sent.is_err(), "all of it was read");
    timeout(LIMIT, body.closed()).await.expect("the end of the body");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_edge_that_stops_lets_a_body_end_in_order() {
    let mut edge = Edge::start(EdgeConfig { http_drain_timeout: LIMIT, ..EdgeConfig::default() });
    let mut idle = edge.ask("GET /nothing HTTP/1.1\r\nhost: x\r\n\r\n").await;
    idle.head().await;
    let (mut reader, body) = edge.open().await;
    let last_words = async {
        // Its end shows that the workers stop.
        idle.rest().await;
        body.send("bye".into()).await.unwrap();
        reader.expect(b"3\r\nbye\r\n").await;
        drop(body);
        reader.rest().await
    };
    let (stopped, rest) = tokio::join!(edge.handle.stop(LIMIT), last_words);
    stopped.unwrap();
    assert_eq!(rest, LAST_CHUNK);
}
