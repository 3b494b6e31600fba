//! Promise: whoever comes back with a cursor misses nothing, on any node, also when the node that held the socket was
//! killed.

use std::cell::Cell;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{
    ClientConnection, ClientEvent, ClientResume, PushFeed, Pushes, SendMessage, ServerPush,
};
use madang_test_support::ask_until;
use madang_tests::people::{LIMIT, Person, read_forwards};
use tokio::time::sleep;

use crate::script::{Script, millis};

scripts![whoever_was_connected_to_a_killed_node_goes_on_at_another];

fn whoever_was_connected_to_a_killed_node_goes_on_at_another() -> Script {
    Script::nodes(3).run(async |cluster| {
        let (urls, [minji, jun]) = (cluster.urls(), cluster.people(["minji", "jun"]).await);
        let room = cluster.room_of(&[&minji, &jun]).await;
        let (.., welcome) =
            ClientConnection::connect(&urls[0], &minji.token, Pushes::Ignored, LIMIT).await.unwrap();
        let mut listener = Listener {
            person: minji,
            room: room.clone(),
            cursor: welcome.cursor,
            heard: 0,
            resumed: Vec::new(),
        };
        listener.read_up(&urls[0]).await;

        let (said, is_over) = (Cell::new(0), Cell::new(false));
        let kill_each_node = async {
            for (node, next) in cluster.nodes::<3>().into_iter().zip(urls.iter().cycle().skip(1)) {
                let (_connection, mut feed) = listener.come_back(&node.url()).await;
                listener.hear_through(listener.heard + 20, &mut feed, &node.url()).await;
                cluster.kill(node);
                // What had come before the end counts, and the next node pushes the rest.
                while let Some((_, push)) = feed.next().await {
                    listener.hear(push, next).await;
                }
                let missed_through = said.get() + 20;
                ask_until("the talk goes on", LIMIT, async || said.get() >= missed_through).await;
                let (_connection, mut feed) = listener.come_back(next).await;
                listener.hear_through(listener.heard + 10, &mut feed, next).await;
                cluster.start_and_wait(node).await;
            }
            is_over.set(true);
        };
        tokio::join!(talk(&jun, &urls, &room, &said, &is_over), kill_each_node);
        cluster.wait_until_whole().await;

        let (_connection, _feed) = listener.come_back(&urls[0]).await;
        assert_eq!(listener.resumed.last(), Some(&ClientResume::Ok), "with the cursor of another node");
        let log = read_forwards(&listener.person.http(&urls[1]), &room).await;
        assert_eq!(listener.heard, log.last().unwrap().seq);
        let whole = listener.resumed.iter().filter(|resume| **resume == ClientResume::Ok).count();
        assert!(whole > listener.resumed.len() / 2, "{:?}", listener.resumed);
    })
}

/// Sends one message after the other, at whichever node takes them, and counts those that are acknowledged.
async fn talk(person: &Person, urls: &[String], room: &str, said: &Cell<u64>, is_over: &Cell<bool>) {
    for url in urls.iter().cycle().take_while(|_| !is_over.get()) {
        sleep(millis(20)).await;
        let Ok(connection) = person.connect(url).await else { continue };
        while !is_over.get() {
            let cid = format!("c{}", said.get());
            if connection.send(SendMessage { room, cid: &cid, text: &cid, after: None }, LIMIT).await.is_err()
            {
                break;
            }
            said.set(said.get() + 1);
            sleep(millis(20)).await;
        }
    }
}

/// Somebody who hears one room, on one node after the other.
struct Listener {
    person: Person,
    room: String,
    cursor: String,
    heard: u64,
    resumed: Vec<ClientResume>,
}

impl Listener {
    async fn come_back(&mut self, url: &str) -> (ClientConnection, PushFeed) {
        let pushes = Pushes::Kept { max: 100_000 };
        let back = patiently(LIMIT, || {
            ClientConnection::resume(url, &self.person.token, Some(&self.cursor), pushes, LIMIT)
        });
        let (connection, mut feed, welcome) = back.await.expect("a connection");
        let resume = welcome.resume.expect("an answer about the cursor");
        self.resumed.push(resume);
        assert_ne!(resume, ClientResume::Reset);
        if resume == ClientResume::Limited {
            self.read_up(url).await;
        }
        self.cursor = welcome.cursor;
        self.hear_what_is_there(&mut feed, url).await;
        (connection, feed)
    }

    /// Hears until it knows the room through `seq`.
    async fn hear_through(&mut self, seq: u64, feed: &mut PushFeed, url: &str) {
        while self.heard < seq {
            let next = tokio::time::timeout(LIMIT, feed.next()).await.expect("a push in time");
            let (_, push) = next.expect("a connection that stays");
            self.hear(push, url).await;
        }
    }

    async fn hear_what_is_there(&mut self, feed: &mut PushFeed, url: &str) {
        while let Some((_, push)) = feed.try_next() {
            self.hear(push, url).await;
        }
    }

    async fn hear(&mut self, push: ServerPush, url: &str) {
        match push {
            ServerPush::Event(event) => {
                let ClientEvent { seq, .. } = *event;
                assert!(seq <= self.heard + 1, "a hole between {} and {seq}", self.heard);
                self.heard = self.heard.max(seq);
            }
            ServerPush::Cursor(cursor) => self.cursor = cursor,
            ServerPush::RoomAdded(_) | ServerPush::Head { .. } => self.read_up(url).await,
            _ => {}
        }
    }

    async fn read_up(&mut self, url: &str) {
        let log = read_forwards(&self.person.http(url), &self.room).await;
        self.heard = self.heard.max(log.last().map_or(0, |event| event.seq));
    }
}
