//! A push service that a node reaches with its real HTTP client. That client takes no simulated sockets, so the service
//! listens on the loopback interface. It runs on the node's thread, and so in simulated time.

use std::collections::BTreeMap;
use std::io;
use std::net::Ipv4Addr;
use std::time::Duration;

use madang_tests::stories::PhonePosts;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::spawn_local;

use crate::machine::Machine;
use crate::process;
use crate::world::World;

const SECRET_FILE: &str = "push-secret";
/// The kernel would repeat a refused handshake in real time.
const BACKLOG: u32 = 4_096;

/// What the service has received.
#[derive(Clone, Default)]
pub(crate) struct PushRequests {
    /// The id of each notification that it has taken, also if the node did not wait for the response.
    pub(crate) taken: Vec<String>,
    /// The same with their bodies.
    pub(crate) bodies: Vec<(String, Value)>,
    /// The same by address. It also decides which addresses are refused.
    pub(crate) phones: PhonePosts,
    /// Its URL on each machine, by the machine's own.
    pub(crate) urls: BTreeMap<String, String>,
    pub(crate) refused: usize,
    /// Until this time of the world it responds with 429.
    pub(crate) refuses_until: Duration,
    /// While this holds, it responds with 503.
    pub(crate) is_down: bool,
    /// It responds with 500 to bodies that contain this text.
    pub(crate) fails_at: Option<&'static str>,
}

/// Starts the service, and names it in the machine's settings.
pub(crate) fn start(world: &'static World, machine: &Machine) -> io::Result<()> {
    let socket = TcpSocket::new_v4()?;
    socket.bind((Ipv4Addr::LOCALHOST, 0).into())?;
    let listener = socket.listen(BACKLOG)?;
    std::fs::write(SECRET_FILE, format!("whsec_{}", "A".repeat(32)))?;
    machine.set("push.webhook_secret_file", SECRET_FILE);
    let url = format!("http://{}/", listener.local_addr()?);
    world.push_requests.lock().urls.insert(machine.url(), url.clone());
    machine.set("push.webhook_url", url);
    spawn_local(async move {
        loop {
            let (stream, _) = listener.accept().await.expect("a connection");
            spawn_local(serve(world, BufReader::new(stream)));
        }
    });
    Ok(())
}

async fn serve(world: &'static World, mut stream: BufReader<TcpStream>) -> io::Result<()> {
    loop {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if stream.read_line(&mut head).await? == 0 {
                return Ok(());
            }
        }
        let header = |name: &str| head.lines().find_map(|line| line.strip_prefix(name)).expect(name);
        let mut body = vec![0; header("content-length: ").parse().expect("a length")];
        stream.read_exact(&mut body).await?;
        let id = header("webhook-id: ");
        let pause = world.push_requests.lock().receive(id);
        let status = match pause {
            Some(pause) => format!("429 Too Many Requests\r\nretry-after: {}", pause.as_secs() + 1),
            None if world.push_requests.lock().is_down => "503 Service Unavailable".to_owned(),
            None if world.push_requests.lock().fails(&body) => "500 Internal Server Error".to_owned(),
            None => {
                let (body, mut requests) =
                    (serde_json::from_slice::<Value>(&body)?, world.push_requests.lock());
                let is_for_phone = body["type"] == "notification";
                let status = if is_for_phone { requests.phones.receive(id, &body) } else { 200 };
                requests.bodies.push((id.to_owned(), body));
                format!("{status} Status")
            }
        };
        let takes = *world.push_takes.lock();
        tokio::time::sleep(takes).await;
        stream.write_all(format!("HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n").as_bytes()).await?;
    }
}

impl PushRequests {
    fn fails(&mut self, body: &[u8]) -> bool {
        let fails = self.fails_at.is_some_and(|text| String::from_utf8_lossy(body).contains(text));
        self.refused += usize::from(fails);
        fails
    }

    /// Returns the rest of the pause if the request is refused.
    pub(crate) fn receive(&mut self, id: &str) -> Option<Duration> {
        let pause = self.refuses_until.saturating_sub(process::current().expect("a process").now());
        if pause.is_zero() {
            self.taken.push(id.to_owned());
            return None;
        }
        self.refused += 1;
        Some(pause)
    }
}
