//! Links to a real process that is suspended, resumed and killed.
//!
//! The peer is this test program itself, started again to run only [`the_peer`].

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};

use bytes::Bytes;
use madang_link::{Lane, LinkError, LinkOptions};
use madang_test_support::wait_until;

use crate::support::{ECHO, GATED, Heard, Node, SOON, calm, myself};

/// Set for the peer: the address of node 1.
const NODE_ONE: &str = "MADANG_TEST_LINKS_NODE_ONE";

/// Silence is noticed after five seconds: on a busy machine a process may stall for less without being stopped.
fn attentive() -> LinkOptions {
    LinkOptions { heartbeat_ms: 100, heartbeats_missed_max: 50, ..calm() }
}

/// Runs node 2, in the process that the test has started of itself.
async fn be_the_peer(one: &str) {
    let node = Node::start(attentive(), myself(2)).await;
    node.knows(myself(1), one.parse().unwrap());
    println!("\nlistening on {}", node.address());
    std::future::pending::<()>().await;
}

/// A process that is killed when this is dropped.
struct Peer(Child);

impl Peer {
    /// Starts node 2. Answers its address.
    fn start(one: &Node) -> (Self, std::net::SocketAddr) {
        let mut child = Command::new(std::env::current_exe().unwrap())
            .args(["--exact", std::thread::current().name().unwrap(), "--nocapture"])
            .env(NODE_ONE, one.address().to_string())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
        let line = lines.find_map(|line| Some(line.strip_prefix("listening on ")?.to_owned()));
        (Self(child), line.unwrap().parse().unwrap())
    }

    fn signal(&self, name: &str) {
        let sent = Command::new("kill").args([name, &self.0.id().to_string()]).status().unwrap();
        assert!(sent.success());
    }
}

impl Drop for Peer {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopped_process_is_noticed_and_linked_again_when_it_goes_on() {
    if let Ok(one) = std::env::var(NODE_ONE) {
        return be_the_peer(&one).await;
    }
    let one = Node::start(attentive(), myself(1)).await;
    let (peer, address) = Peer::start(&one);
    one.knows(myself(2), address);
    one.is_linked_to(2).await;
    for lane in Lane::REQUIRED {
        assert_eq!(one.asks(2, lane, ECHO, "hello").await.unwrap(), "hello");
    }

    let waiting = one.links.request(2, Lane::Bulk, GATED, Bytes::new(), SOON);
    peer.signal("-STOP");
    assert_eq!(waiting.await, Err(LinkError::Broken { node: 2 }));
    one.is_not_linked_to(2).await;
    wait_until("the door is told", SOON, || one.door.count(&Heard::Unlinked(2)) > 0).await;
    peer.signal("-CONT");
    one.is_linked_to(2).await;

    peer.signal("-KILL");
    one.is_not_linked_to(2).await;
    drop(peer);
    let (_again, address) = Peer::start(&one);
    one.knows(myself(2), address);
    one.is_linked_to(2).await;
}
