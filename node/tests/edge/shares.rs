//! One user or address may have what is idle, and gives way when others need it.

use madang_test_support::wait_until;
use tokio::io::AsyncReadExt;
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;

use super::client::{Client, HANDSHAKE};
use super::server::{LIMIT, LONG_BYTES, TestServer};

const PLACES: usize = 40;

async fn socket_from(server: &TestServer, last_byte: u8) -> TcpStream {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, last_byte], 0).into()).unwrap();
    socket.connect(server.addr()).await.unwrap()
}

async fn connection_of(server: &TestServer, user: &str) -> Client {
    let mut client = Client::open(server.addr()).await;
    client.text(&format!("user {user}")).await;
    client.expect_text(user).await;
    client
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_has_all_connections_gives_the_oldest_to_others_and_keeps_some() {
    let server = TestServer::start(|config| (config.connections_max, config.workers) = (PLACES, 2));
    let mut leaked = Vec::new();
    for _ in 0..PLACES {
        leaked.push(connection_of(&server, "eve").await);
    }
    let mut others = Vec::new();
    for (number, oldest) in leaked.iter_mut().enumerate().take(PLACES - 32) {
        others.push(connection_of(&server, &format!("user{number}")).await);
        oldest.expect_close(3003).await;
        oldest.expect_end().await;
    }
    let (_, head) = Client::request(server.addr(), HANDSHAKE, b"").await;
    assert!(head.starts_with("HTTP/1.1 503 "), "{head}");
    for client in others.iter_mut().chain(&mut leaked[PLACES - 32..]) {
        client.text("still here").await;
        client.expect_text("still here").await;
    }
    assert_eq!(server.handle.given_way(), 8);
}

#[tokio::test(flavor = "multi_thread")]
#[cfg(target_os = "linux")]
async fn connections_without_a_user_count_for_their_address() {
    let server = TestServer::start(|config| config.connections_max = PLACES);
    let mut leaked = Vec::new();
    for _ in 0..PLACES {
        leaked.push(Client::open(server.addr()).await);
    }
    let (_, head) = Client::request(server.addr(), HANDSHAKE, b"").await;
    assert!(head.starts_with("HTTP/1.1 503 "), "{head}");
    Client::open_over(socket_from(&server, 2).await).await;
    leaked[0].expect_close(3003).await;
}

#[tokio::test(flavor = "multi_thread")]
#[cfg(target_os = "linux")]
async fn an_address_that_has_all_sockets_gives_the_oldest_to_another() {
    let server = TestServer::start(|config| {
        config.sockets_max = PLACES;
        config.request_head_timeout = 2 * LIMIT;
    });
    let mut idle = Vec::new();
    for _ in 0..PLACES {
        idle.push(socket_from(&server, 1).await);
    }
    let request = "GET /hello HTTP/1.1\r\nhost: x\r\n";
    let (_client, head) = Client::request_over(socket_from(&server, 2).await, request, b"").await;
    assert!(head.starts_with("HTTP/1.1 200 "), "{head}");
    assert_eq!(timeout(LIMIT, idle[0].read(&mut [0])).await.unwrap().unwrap(), 0);
    wait_until("its permit is back", LIMIT, || server.handle.http_sockets() == (PLACES, 0)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn websockets_that_do_not_read_share_one_budget_and_others_are_served() {
    // One burst fits.
    const BUDGET: usize = 20 << 20;
    let server =
        TestServer::start(|config| (config.outbound_bytes_max, config.unread_bytes_max) = (1 << 30, BUDGET));
    let mut reading = Client::open(server.addr()).await;
    let mut stalled = Vec::new();
    for _ in 0..5 {
        let mut client = Client::open(server.addr()).await;
        client.text("burst 15000").await;
        stalled.push(client);
    }
    wait_until("four are cut off", LIMIT, || server.handle.unread_output().1 == 4).await;
    server.until_connections(2).await;
    assert!(server.handle.unread_output().0 <= BUDGET);
    reading.text("still here").await;
    reading.expect_text("still here").await;
    drop(stalled);
    wait_until("nothing waits", LIMIT, || server.handle.unread_output() == (0, 4)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn responses_that_are_not_read_share_it_too() {
    let server = TestServer::start(|config| config.unread_bytes_max = LONG_BYTES + LONG_BYTES / 2);
    let request = "GET /long HTTP/1.1\r\nhost: x\r\n";
    let (_older, _) = Client::request(server.addr(), request, b"").await;
    wait_until("the first is counted", LIMIT, || server.handle.unread_output().0 >= LONG_BYTES).await;
    let (_newer, _) = Client::request(server.addr(), request, b"").await;
    wait_until("one is cut off", LIMIT, || server.handle.unread_output().1 == 1).await;
    wait_until("its socket is closed", LIMIT, || server.handle.http_sockets() == (1, 0)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[cfg(target_os = "linux")]
async fn while_the_workers_are_held_up_few_sockets_are_accepted() {
    let server = TestServer::start(|config| config.sockets_max = 1_000);
    let mut blocker = Client::open(server.addr()).await;
    let gate = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    blocker.text(&format!("block {}", gate.local_addr().unwrap())).await;
    let (held, _) = gate.accept().unwrap();
    let crowd: Vec<_> = (0..300).map(|_| std::net::TcpStream::connect(server.addr()).unwrap()).collect();
    wait_until("the rest waits in the kernel", LIMIT, || backlog_of(server.addr().port()) == 300 - 120).await;
    drop(held);
    wait_until("all are served", LIMIT, || server.handle.http_sockets() == (crowd.len(), 0)).await;
}

/// The connections that wait to be accepted.
#[cfg(target_os = "linux")]
fn backlog_of(port: u16) -> usize {
    let sockets = std::fs::read_to_string("/proc/net/tcp").unwrap();
    let listening = format!("0100007F:{port:04X} 00000000:0000 0A ");
    let queues = sockets.split_once(&listening).unwrap().1;
    usize::from_str_radix(&queues[9..17], 16).unwrap()
}
