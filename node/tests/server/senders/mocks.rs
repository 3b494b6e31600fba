//! An HTTP server and an SMTP server that can stall.

use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use madang_test_support::wait_until;
use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::node::LIMIT;

/// A larger request gets no response.
pub(super) const STALLS_ABOVE_BYTES: usize = 1 << 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MockKind {
    /// A receiver of webhooks, and an empty store. It stalls at the path `/stalls`, and at large requests. It
    /// refuses `/fails` and `/is-full`.
    Http,
    /// Its first put fails, later than other requests are retried.
    SlowStore,
    /// It stalls at the recipient `stalls@` and defers `fails@`, as do those below.
    Smtp,
    /// Each reply takes half a second.
    SlowSmtp,
    /// The first two connections stall at the sender.
    HangingSmtp,
    /// Each connection ends between the text and its reply.
    BreakingSmtp,
}

#[derive(Default)]
pub(super) struct MockLog {
    /// Requests that have stalled or were refused.
    pub(super) failed: usize,
    /// The heads of requests, or the texts of mails.
    pub(super) taken: Vec<String>,
}

pub(super) struct Mock {
    pub(super) address: SocketAddr,
    pub(super) log: Arc<Mutex<MockLog>>,
}

impl Mock {
    pub(super) async fn start(kind: MockKind) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mock = Self { address: listener.local_addr().unwrap(), log: Arc::default() };
        let log = Arc::clone(&mock.log);
        tokio::spawn(async move {
            while let Ok((socket, _)) = listener.accept().await {
                let (socket, log) = (BufReader::new(socket), Arc::clone(&log));
                match kind {
                    MockKind::Http | MockKind::SlowStore => drop(tokio::spawn(http(kind, socket, log))),
                    _ => drop(tokio::spawn(smtp(kind, socket, log))),
                }
            }
        });
        mock
    }

    pub(super) fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.address)
    }

    pub(super) async fn has_failed(&self, requests: usize) {
        wait_until("requests to stall or be refused", LIMIT, || self.log.lock().failed >= requests).await;
    }

    pub(super) async fn has_taken(&self, part: &str) {
        wait_until(part, LIMIT, || self.log.lock().taken.iter().any(|taken| taken.contains(part))).await;
    }
}

async fn read_until(socket: &mut BufReader<TcpStream>, end: &str) -> io::Result<String> {
    let mut text = String::new();
    while !text.ends_with(end) {
        if socket.read_line(&mut text).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(text)
}

async fn stall(log: &Mutex<MockLog>) -> io::Result<()> {
    log.lock().failed += 1;
    pending().await
}

async fn http(kind: MockKind, mut socket: BufReader<TcpStream>, log: Arc<Mutex<MockLog>>) -> io::Result<()> {
    let head = read_until(&mut socket, "\r\n\r\n").await?;
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
    let mut body = vec![0; length.map_or(0, |length| length.parse().unwrap())];
    socket.read_exact(&mut body).await?;
    if body.len() > STALLS_ABOVE_BYTES || head.starts_with("POST /stalls ") {
        return stall(&log).await;
    }
    let text = if head.starts_with("GET") { "<ListBucketResult></ListBucketResult>" } else { "" };
    let fails_late = kind == MockKind::SlowStore && head.starts_with("PUT") && log.lock().failed == 0;
    if fails_late {
        tokio::time::sleep(Duration::from_secs(11)).await;
    }
    let status = match head.split(' ').nth(1) {
        path if fails_late || path == Some("/fails") => "500 Internal Server Error",
        Some("/is-full") => "429 Too Many Requests\r\nretry-after: 600",
        _ => "200 OK",
    };
    log.lock().failed += usize::from(status != "200 OK");
    log.lock().taken.push(head);
    let length = text.len();
    let response = format!(
        "HTTP/1.1 {status}\r\nconnection: close\r\netag: \"1\"\r\ncontent-length: {length}\r\n\r\n{text}"
    );
    socket.write_all(response.as_bytes()).await
}

async fn smtp(kind: MockKind, mut socket: BufReader<TcpStream>, log: Arc<Mutex<MockLog>>) -> io::Result<()> {
    let mut code = 220;
    loop {
        if kind == MockKind::SlowSmtp {
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        socket.write_all(format!("{code} mock\r\n").as_bytes()).await?;
        let is_text = code == 354;
        let said = read_until(&mut socket, if is_text { "\r\n.\r\n" } else { "\r\n" }).await?;
        let hangs = kind == MockKind::HangingSmtp && said.starts_with("MAIL") && log.lock().failed < 2;
        if hangs || said.starts_with("RCPT TO:<stalls@") {
            return stall(&log).await;
        }
        code = if said.starts_with("DATA") { 354 } else { 250 };
        if said.starts_with("RCPT TO:<fails@") {
            log.lock().failed += 1;
            code = 450;
        }
        if is_text {
            log.lock().taken.push(said);
            if kind == MockKind::BreakingSmtp {
                return Ok(());
            }
        }
    }
}
