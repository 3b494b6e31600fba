//! A sender's event and response leave in one write on a busy thread, and nothing waits on an idle one.

use std::cell::RefCell;
use std::io::{self, IoSlice};
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Wake, Waker};

use bytes::Bytes;

use super::machine_tests::{Bench, OTHER, ROOM};
use super::sessions::SessionKey;
use crate::outbound::{CoarseTime, Direct, Outbound};

/// Keeps each write.
#[derive(Default)]
struct Socket(RefCell<Vec<String>>);

impl Direct for Socket {
    fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        let bytes: Vec<u8> = slices.iter().flat_map(|slice| slice.iter().copied()).collect();
        let length = bytes.len();
        self.0.borrow_mut().push(String::from_utf8(bytes).unwrap());
        Ok(length)
    }
}

#[derive(Default)]
struct Woken(AtomicBool);

impl Wake for Woken {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::Relaxed);
    }
}

/// A session in [`ROOM`].
struct Client {
    key: SessionKey,
    outbound: Outbound,
    socket: Rc<Socket>,
    driver: Arc<Woken>,
}

impl Client {
    fn new(bench: &mut Bench, user: &str) -> Self {
        let (key, outbound) = bench.session(user);
        bench.machine.join(key, ROOM, 0);
        let (socket, driver) = (Rc::<Socket>::default(), Arc::<Woken>::default());
        let direct: Weak<Socket> = Rc::downgrade(&socket);
        outbound.write_to(direct);
        outbound.register(&Context::from_waker(&Waker::from(Arc::clone(&driver))));
        Self { key, outbound, socket, driver }
    }

    fn sending(bench: &mut Bench) -> Self {
        let client = Self::new(bench, "minji");
        bench.machine.send_began(client.key);
        client
    }

    fn send_in_turn(&self, bench: &mut Bench) {
        self.outbound.begin_turn(CoarseTime::now());
        self.writes();
        bench.machine.send_began(self.key);
    }

    fn respond(&self, bench: &mut Bench, seq: Option<u64>) {
        let _ = self.outbound.put_or_close(Bytes::from_static(b"ack"));
        bench.machine.send_answered(self.key, &self.outbound, seq.map(|seq| (ROOM, seq)));
    }

    /// Runs the driver if it was woken, and returns all writes so far.
    fn writes(&self) -> Vec<String> {
        if self.driver.0.swap(false, Ordering::Relaxed) {
            self.outbound.register(&Context::from_waker(&Waker::from(Arc::clone(&self.driver))));
            let _ = self.outbound.write_batch(|slices| self.socket.try_write(slices));
        }
        self.socket.0.borrow().clone()
    }
}

/// A hub with many senders to another room.
fn busy() -> (Bench, Vec<SessionKey>) {
    let mut bench = Bench::new();
    let keys: Vec<_> = (0..8).map(|number| bench.session(&format!("user{number}")).0).collect();
    keys.iter().for_each(|key| bench.machine.send_began(*key));
    bench.deliver(OTHER, 1, "x");
    (bench, keys)
}

fn deliver(bench: &mut Bench, seq: u64, text: &'static str) {
    bench.deliver(ROOM, seq, text);
    bench.settle();
}

#[test]
fn a_response_and_its_event_leave_in_one_write_whichever_comes_first() {
    let (mut bench, _) = busy();
    let (sender, listener) = (Client::sending(&mut bench), Client::new(&mut bench, "jun"));
    sender.respond(&mut bench, Some(1));
    assert!(sender.writes().is_empty());
    deliver(&mut bench, 1, "1");
    assert_eq!(sender.writes(), ["ack1"]);

    bench.machine.send_began(sender.key);
    deliver(&mut bench, 2, "2");
    assert_eq!(sender.writes(), ["ack1"]);
    assert_eq!(listener.writes(), ["1", "2"], "only senders wait");
    sender.respond(&mut bench, Some(2));
    assert_eq!(sender.writes(), ["ack1", "2ack"]);
}

#[test]
fn nothing_waits_on_a_thread_with_few_senders() {
    let mut bench = Bench::new();
    let sender = Client::sending(&mut bench);
    deliver(&mut bench, 1, "1");
    assert_eq!(sender.writes(), ["1"]);
    sender.respond(&mut bench, Some(2));
    assert_eq!(sender.writes(), ["1", "ack"]);
    assert!(!bench.machine.needs_tick());
}

#[test]
fn a_write_waits_for_two_ticks_at_most_and_the_ticks_end_with_the_load() {
    let (mut bench, others) = busy();
    let (answered, unanswered) = (Client::sending(&mut bench), Client::sending(&mut bench));
    deliver(&mut bench, 1, "1");
    answered.respond(&mut bench, Some(2));
    for key in others {
        bench.machine.unregister(key);
    }
    bench.machine.tick();
    assert!(answered.writes().is_empty() && unanswered.writes().is_empty());
    assert!(bench.machine.needs_tick());
    bench.machine.tick();
    assert_eq!(answered.writes(), ["1ack"]);
    assert_eq!(unanswered.writes(), ["1"]);
    assert!(!bench.machine.needs_tick());
}

#[test]
fn a_refusal_a_full_queue_and_a_response_in_a_large_room_do_not_wait() {
    let (mut bench, _) = busy();
    let sender = Client::sending(&mut bench);
    sender.respond(&mut bench, None);
    assert_eq!(sender.writes(), ["ack"]);

    let long = "more than a quarter of the queue";
    bench.machine.send_began(sender.key);
    deliver(&mut bench, 1, long);
    assert_eq!(sender.writes(), ["ack", long]);

    for number in 0..64 {
        Client::new(&mut bench, &format!("listener{number}"));
    }
    sender.respond(&mut bench, Some(2));
    assert_eq!(sender.writes(), ["ack", long, "ack"]);
}

#[test]
fn all_that_follows_a_send_of_a_turn_leaves_in_one_write_without_a_tick() {
    let mut bench = Bench::new();
    let sender = Client::new(&mut bench, "minji");
    sender.send_in_turn(&mut bench);
    let _ = sender.outbound.push(Bytes::from_static(b"ok"));
    deliver(&mut bench, 1, "1");
    assert!(sender.writes().is_empty() && !bench.machine.needs_tick());
    sender.respond(&mut bench, Some(1));
    assert_eq!(sender.writes(), ["ok1ack"]);

    sender.send_in_turn(&mut bench);
    sender.respond(&mut bench, Some(2));
    assert_eq!(sender.writes(), ["ok1ack"]);
    deliver(&mut bench, 2, "2");
    assert_eq!(sender.writes(), ["ok1ack", "ack2"]);
}

#[test]
fn a_corked_queue_is_written_when_the_turn_ends_or_another_send_begins() {
    let mut bench = Bench::new();
    let senders = ["minji", "jun"].map(|user| Client::new(&mut bench, user));
    for sender in &senders {
        sender.send_in_turn(&mut bench);
        sender.respond(&mut bench, Some(1));
        assert!(sender.writes().is_empty());
    }
    senders[0].outbound.end_turn();
    bench.machine.send_began(senders[1].key);
    assert!(senders.iter().all(|sender| sender.writes() == ["ack"]));
}
