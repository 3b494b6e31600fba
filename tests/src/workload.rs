//! Clients that chat over all nodes, and the record of everything they were told.
//!
//! Writers pipeline numbered messages into one room each and never give one up: after an error they go to another
//! node and repeat what was not acknowledged, each message naming the one before it. Readers listen to all rooms,
//! read what they missed after each reconnect, and move their read markers. Followers only follow pushes and cursors
//! (`follower.rs`), while they come and go and lose their rights (`life.rs`).

mod company;
mod follower;
mod life;
mod phase;
mod read_back;
mod reader;
mod recorder;
mod writer;

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientError, HttpClient, NewRoomOptions};
use tokio::sync::watch;
use tokio::task::JoinHandle;

pub use read_back::read_back;

use madang_test_support::wait_for;

use crate::people::{LIMIT, PASSWORD, Person};
use crate::record::{ChatRecord, ClientRecord, RecordClock, RoomIndex, SendOutcome, Told};
use company::{Company, locked};
use phase::WorkloadStage;
use reader::WorkloadReader;
use recorder::Recorder;
use writer::Writer;

/// How long setting up may be held up by trouble.
const PATIENCE: Duration = Duration::from_secs(60);
/// How long a chat may be held up by trouble that one node can make.
const GOES_ON_WITHIN: Duration = Duration::from_secs(30);
/// How long readers may take to hear what was acknowledged, after the last acknowledgement.
const HEARD_WITHIN: Duration = Duration::from_secs(15);

/// How much chat there is to be.
#[derive(Clone, Copy, Debug)]
pub struct Chat {
    /// People who write, each in one room.
    pub writers: usize,
    /// People who listen to all rooms.
    pub readers: usize,
    /// People who follow their cursors. They need two rooms, the nodes of this release, and the host
    /// ([`Workload::host_of`]) in `safety.admins`.
    pub followers: usize,
    /// Rooms.
    pub rooms: usize,
    /// Messages a second of each writer, as long as the window lets it.
    pub sends_per_second: u32,
    /// Sends of one writer that may be unanswered at a time.
    pub window: usize,
}

impl Default for Chat {
    fn default() -> Self {
        Self { writers: 8, readers: 3, followers: 0, rooms: 4, sends_per_second: 10, window: 8 }
    }
}

/// A chat that is going on.
pub struct Workload {
    /// Somebody who is in all rooms and says nothing.
    pub host: Person,
    /// Ids of the rooms.
    pub rooms: Vec<String>,
    stage: watch::Sender<WorkloadStage>,
    writers: Vec<JoinHandle<WorkloadClient>>,
    readers: Vec<JoinHandle<WorkloadClient>>,
    followers: Vec<JoinHandle<()>>,
    company: Arc<Company>,
    acked: Arc<AtomicU64>,
}

/// What a client hands over when it ends.
struct WorkloadClient {
    record: ClientRecord,
    /// Sends that were never answered, and what was heard about them last.
    unanswered: Vec<String>,
    /// What should never be answered to a client that does nothing wrong.
    complaints: Vec<String>,
}

/// A chat that has ended.
#[derive(Debug)]
pub struct Settled {
    /// What everybody was told.
    pub record: ChatRecord,
    /// Sends that were never answered: a sentence each.
    pub unanswered: Vec<String>,
    /// Answers that no client should get that does nothing wrong: a sentence each.
    pub complaints: Vec<String>,
    /// How long it took until every send was answered.
    pub took: Duration,
    host: Person,
    /// Who can read the rooms that the host is not in.
    members: HashMap<RoomIndex, Person>,
    clock: RecordClock,
}

impl Workload {
    /// Signs people up, makes rooms, and begins. `name` keeps people of several chats on one cluster apart.
    pub async fn begin(urls: &[String], name: &str, chat: Chat) -> Self {
        Self::begin_by(RecordClock::start(), urls, 0, name, chat).await
    }

    /// The same by this clock, while the last so many nodes have not joined yet.
    pub async fn begin_by(
        clock: RecordClock,
        urls: &[String],
        spares: usize,
        name: &str,
        chat: Chat,
    ) -> Self {
        Self::begin_with_gateways(clock, urls, (spares, 0), name, chat).await
    }

    /// The same with so many gateways behind the spares in `urls`. Every other writer and reader begins at a gateway.
    pub async fn begin_with_gateways(
        clock: RecordClock,
        urls: &[String],
        (spares, gateways): (usize, usize),
        name: &str,
        chat: Chat,
    ) -> Self {
        let host = sign_up(&urls[0], &Self::host_of(name)).await;
        let rooms = join_all((0..chat.rooms).map(|number| {
            let (http, title) = (host.http(&urls[0]), format!("{name} {number}"));
            async move {
                let open = NewRoomOptions::open(&title);
                patiently(PATIENCE, || http.create_room(&open)).await.expect("a room").room
            }
        }));
        let rooms = rooms.await;
        let (stage, watched) = watch::channel(WorkloadStage::Talking);
        let acked = Arc::new(AtomicU64::new(0));
        let home_of = |number: usize| &urls[number % (urls.len() - spares - gateways)];
        let begin_of = |number: usize| match gateways > 0 && number.is_multiple_of(2) {
            true => urls.len() - gateways + number / 2 % gateways,
            false => number,
        };
        let room_of = |number: usize| number % chat.rooms;
        let names = |kind: &str, number: usize| format!("{name}-{kind}{number}");
        let writers = join_all((0..chat.writers).map(|number| {
            let room = room_of(number);
            enter(home_of(number), names("writer", number), &rooms[room..=room])
        }));
        let readers = (0..chat.readers).map(|number| enter(home_of(number), names("reader", number), &rooms));
        let (writers, readers) = futures_util::join!(writers, join_all(readers));
        let people = (host.clone(), writers.clone());
        let company = Company::new((name, urls), people, rooms.clone(), (clock, watched.clone()));
        let followers =
            (0..chat.followers).map(|number| tokio::spawn(life::follow(Arc::clone(&company), number)));
        let mut workload = Self {
            host,
            rooms,
            stage,
            writers: Vec::new(),
            readers: Vec::new(),
            followers: followers.collect(),
            company,
            acked: Arc::clone(&acked),
        };
        for (number, person) in writers.into_iter().enumerate() {
            let recorder = Recorder::new(urls, begin_of(number), person, clock);
            let room = room_of(number);
            let room = (RoomIndex(room), workload.rooms[room].clone());
            let writer = Writer::new(recorder, room, chat, watched.clone(), Arc::clone(&acked));
            workload.writers.push(tokio::spawn(writer.run()));
        }
        for (number, person) in readers.into_iter().enumerate() {
            let recorder = Recorder::new(urls, begin_of(number), person, clock);
            let reader = WorkloadReader::new(recorder, workload.rooms.clone(), watched.clone());
            workload.readers.push(tokio::spawn(reader.run()));
        }
        workload
    }

    /// The user id of the host of the chat of this name.
    pub fn host_of(name: &str) -> String {
        format!("{name}-host")
    }

    /// The clock of the record.
    pub fn clock(&self) -> RecordClock {
        self.company.clock
    }

    /// Acknowledgements of writers so far.
    pub fn acked(&self) -> u64 {
        self.acked.load(Ordering::Relaxed)
    }

    /// Waits for so many more acknowledgements than now.
    pub async fn goes_on(&self, more: u64) {
        let until = self.acked() + more;
        wait_for("the chat goes on", GOES_ON_WITHIN, || async { (self.acked() >= until).then_some(()) })
            .await;
    }

    /// Waits until nobody has been answered for so long.
    pub async fn falls_silent(&self, quiet: Duration) {
        let mut last = (self.acked(), Instant::now());
        wait_for("the chat falls silent", GOES_ON_WITHIN, || {
            if self.acked() != last.0 {
                last = (self.acked(), Instant::now());
            }
            let is_silent = last.1.elapsed() >= quiet;
            async move { is_silent.then_some(()) }
        })
        .await;
    }

    /// Ends it: nothing new is said, every send is to be answered within `limit`, and readers are to hear
    /// all that was acknowledged.
    pub async fn settle(self, limit: Duration) -> Settled {
        let began = Instant::now();
        self.stage.send_replace(WorkloadStage::Settling { until: began + limit });
        for follower in self.followers {
            follower.await.expect("a follower ends well");
        }
        let company = self.company;
        let (rooms, clients) =
            (locked(&company.rooms).clone(), std::mem::take(&mut *locked(&company.records)));
        let mut settled = Settled {
            record: ChatRecord { rooms, clients, ..ChatRecord::default() },
            unanswered: Vec::new(),
            complaints: locked(&company.complaints).clone(),
            took: Duration::ZERO,
            host: self.host,
            members: locked(&company.members).clone(),
            clock: company.clock,
        };
        for writer in self.writers {
            settled.add(writer.await.expect("a writer ends well"));
        }
        settled.took = began.elapsed();
        let seqs = last_acked(&settled.record);
        self.stage.send_replace(WorkloadStage::Hearing { until: Instant::now() + HEARD_WITHIN, seqs });
        for reader in self.readers {
            settled.add(reader.await.expect("a reader ends well"));
        }
        settled
    }
}

impl Settled {
    /// Panics with what is wrong about the ending itself. The rest is the checker's.
    pub fn assert_complete(&self) {
        assert!(self.unanswered.is_empty(), "sends without an answer:\n  {}", self.unanswered.join("\n  "));
        assert!(self.complaints.is_empty(), "odd answers:\n  {}", self.complaints.join("\n  "));
    }

    fn add(&mut self, told: WorkloadClient) {
        self.record.clients.push(told.record);
        self.unanswered.extend(told.unanswered);
        self.complaints.extend(told.complaints);
    }
}

/// The last seq that was acknowledged, by room.
fn last_acked(record: &ChatRecord) -> Vec<u64> {
    let mut seqs = vec![0; record.rooms.len()];
    for entry in record.clients.iter().flat_map(|client| &client.entries) {
        if let Told::Sent(attempt) = &entry.told
            && let SendOutcome::Acked { seq, .. } = attempt.outcome
        {
            seqs[attempt.room.0] = seq.max(seqs[attempt.room.0]);
        }
    }
    seqs
}

async fn enter(url: &str, user: String, rooms: &[String]) -> Person {
    let person = sign_up(url, &user).await;
    let http = person.http(url);
    for room in rooms {
        let joined = patiently(PATIENCE, || async {
            match http.join(room).await {
                // An attempt without an answer got there.
                Err(ClientError::Refused(error)) if error.is("conflict") => Ok(()),
                other => other.map(drop),
            }
        });
        joined.await.expect("a join");
    }
    person
}

async fn sign_up(url: &str, user: &str) -> Person {
    let http = HttpClient::new(url, LIMIT).expect("an HTTP client");
    let session = patiently(PATIENCE, || async {
        match http.sign_up(user, PASSWORD, user).await {
            // An attempt without an answer got there.
            Err(error) if error.is("already_exists") => http.login(user, PASSWORD).await,
            other => other,
        }
    });
    Person { user: user.to_owned(), token: session.await.expect("a sign-up").token }
}
