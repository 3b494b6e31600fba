//! Promise: a node that is offered more than it can do refuses the excess, and executes nothing that it has refused.

use std::cell::Cell;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{ClientConnection, ClientError, SendMessage};
use madang_loadtest::local::SCENARIO_SETTINGS;
use madang_tests::node::Node;
use madang_tests::people::{LIMIT, Person, messages, read_forwards};
use reqwest::Method;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde_json::{Value, json};

/// Users, and the sends of each. What is too much depends on the machine. It is the users that grow: a fast node serves all
/// that 400 may have in flight as one burst, and a client that writes for over a second overtakes its refused sends.
const CROWDS: [(usize, usize); 4] = [(400, 15), (1_600, 15), (3_200, 30), (6_400, 30)];
/// So many of them also ask for transfers. The requests of one alone can miss the moments in which the queue stands.
const TRANSFER_USERS: usize = 50;

struct Writer {
    person: Person,
    connection: ClientConnection,
    room: String,
}

impl Writer {
    /// Writes so many sends and then a ban, without waiting. Returns their results.
    async fn burst(&self, sends: usize) -> Vec<Result<Value, ClientError>> {
        let mut replies = Vec::new();
        for number in 0..sends {
            let send =
                SendMessage { room: &self.room, cid: &format!("c{number}"), text: "goal!", after: None };
            replies.push(self.connection.begin("send", &send).await.unwrap());
        }
        replies.push(
            self.connection.begin("ban", &json!({ "room": self.room, "user": "troll" })).await.unwrap(),
        );
        join_all(replies.into_iter().map(|reply| reply.wait(LIMIT))).await
    }
}

async fn crowd(url: &str, users: usize) -> Vec<Writer> {
    Person::sign_up(url, "troll").await;
    let mut writers = Vec::new();
    for some in (0..users).collect::<Vec<_>>().chunks(20) {
        let writer = async |number| {
            let person = Person::sign_up(url, &format!("fan{number}")).await;
            let room = person.open_room(url, "match").await;
            Writer { connection: patiently(LIMIT, || person.connect(url)).await.unwrap(), person, room }
        };
        writers.extend(join_all(some.iter().map(writer)).await);
    }
    writers
}

fn is_overloaded(result: &Result<Value, ClientError>) -> bool {
    matches!(result, Err(ClientError::Refused(error)) if error.name == "overloaded" && error.retry_after_ms.is_some())
}

/// Asks for uploads, downloads and exports until one of each is refused, or the crowd has gone. Returns whether all were.
async fn refuses_transfers(url: &str, writers: &[Writer], has_gone: &Cell<bool>) -> bool {
    let clients: Vec<_> = writers.iter().map(|writer| (writer.person.http(url), &writer.room)).collect();
    let is_refused = async |(method, path): (Method, &str)| {
        let (was_refused, method) = (&Cell::new(false), &method);
        let askers = clients.iter().map(|(http, room)| async move {
            let path = path.replace("ROOM", room);
            while !has_gone.get() && !was_refused.get() {
                if is_overloaded(&http.request(method.clone(), &path, &Value::Null, None::<&Value>).await) {
                    was_refused.set(true);
                }
            }
        });
        join_all(askers).await;
        was_refused.get()
    };
    let transfers = [
        (Method::GET, "/v1/rooms/ROOM/files/none"),
        (Method::POST, "/v1/rooms/ROOM/files"),
        (Method::GET, "/v1/me/export"),
    ];
    !join_all(transfers.map(is_refused)).await.contains(&false)
}

/// Lets everybody write at once, and checks what became of it. Returns whether sends and transfers were refused.
async fn refuses_at((users, sends_each): (usize, usize)) -> bool {
    let folder = tempfile::tempdir().unwrap();
    let node = Node::start(folder.path(), &SCENARIO_SETTINGS).await;
    let (writers, mut refused) = (crowd(&node.url, users).await, 0);
    let has_gone = Cell::new(false);
    let bursts = async {
        let results = join_all(writers.iter().map(|writer| writer.burst(sends_each))).await;
        has_gone.set(true);
        results
    };
    let (transfers_refused, results) =
        tokio::join!(refuses_transfers(&node.url, &writers[..TRANSFER_USERS], &has_gone), bursts);
    for (writer, mut results) in writers.iter().zip(results) {
        results.pop().unwrap().expect("a ban always passes");
        let acked = results.iter().take_while(|result| result.is_ok()).count();
        assert!(results[acked..].iter().all(is_overloaded), "no send overtakes a refused one: {results:?}");
        let stored = messages(&read_forwards(&writer.person.http(&node.url), &writer.room).await);
        let acked_seqs = results.iter().flatten().map(|ack| ack["seq"].as_u64().unwrap());
        assert!(stored.iter().map(|message| message.0).eq(acked_seqs), "{stored:?} after {results:?}");
        refused += sends_each - acked;
    }
    assert!(refused < users * sends_each, "nothing was served");
    assert!(writers.iter().all(|writer| writer.connection.closed().is_none()));
    eprintln!("{users} users: {refused} sends were refused; each kind of transfer too: {transfers_refused}");
    refused > 0 && transfers_refused
}

#[tokio::test(flavor = "multi_thread")]
async fn the_excess_of_a_crowd_is_refused_and_not_executed_unless_admission_control_is_off() {
    // Many systems start a process with 1,024 open files.
    let files = Rlimit { current: madang_system::open_files_ceiling(), ..getrlimit(Resource::Nofile) };
    setrlimit(Resource::Nofile, files).unwrap();

    let mut crowds = CROWDS.into_iter();
    let (users, sends_each) = loop {
        let size = crowds.next().expect("the node has refused no send, or not each kind of transfer");
        if refuses_at(size).await {
            break size;
        }
    };

    let folder = tempfile::tempdir().unwrap();
    let settings = [&SCENARIO_SETTINGS[..], &[("MADANG_TEST_WITHOUT_ADMISSION", "1")]].concat();
    let node = Node::start(folder.path(), &settings).await;
    let writers = crowd(&node.url, users).await;
    let results = join_all(writers.iter().map(|writer| writer.burst(sends_each))).await;
    assert!(
        !results.iter().flatten().any(is_overloaded),
        "another limit refuses, so this test proves nothing"
    );
}
