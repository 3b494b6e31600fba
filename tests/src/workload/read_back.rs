//! Reads the final log of every room from every node, and the files.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{PAGE_MAX, read_log_forwards};

use super::Settled;
use crate::people::Person;
use crate::record::{
    ClientRecord, FinalLog, NodeIndex, ReadBack, RecordEntry, RoomIndex, Seen, TextHash, Told,
};

/// How long a node that cannot ask the leaders is left alone.
const STALE_AGAIN_AFTER: Duration = Duration::from_millis(100);

/// How long a node may refuse to be read from, when all is healed.
const PATIENCE: Duration = Duration::from_secs(30);

/// Reads every room from every node.
pub async fn read_back(urls: &[String], reader: &Person, rooms: &[String]) -> ReadBack {
    let mut logs = Vec::new();
    for (number, room) in rooms.iter().enumerate() {
        for (node, url) in urls.iter().enumerate() {
            let events = read_room(url, reader, room).await;
            logs.push(FinalLog { room: RoomIndex(number), node: NodeIndex(node), events });
        }
    }
    ReadBack(logs)
}

impl Settled {
    /// Reads every room from these nodes, the direct ones too, and adds to the record what they give for each file.
    pub async fn read_back(&mut self, nodes: &[(NodeIndex, String)]) -> ReadBack {
        let all = join_all(nodes.iter().map(|(node, url)| self.read_node(*node, url))).await;
        let (logs, entries): (Vec<_>, Vec<_>) = all.into_iter().unzip();
        self.record.clients.push(ClientRecord { user: self.host.user.clone(), entries: entries.concat() });
        let mut logs = logs.concat();
        self.read_shorter_again(nodes, &mut logs).await;
        ReadBack(logs)
    }

    /// A send whose client has given up may be logged between two reads. A read that begins behind them must show it: a log
    /// that still ends earlier is left to the checker.
    async fn read_shorter_again(&self, nodes: &[(NodeIndex, String)], logs: &mut [FinalLog]) {
        let end = |log: &FinalLog| log.events.last().map_or(0, |event| event.seq);
        for (room, id) in (0..).map(RoomIndex).zip(&self.record.rooms) {
            let mut compared = 0;
            while let Some(newest) = logs.iter().filter(|log| log.room == room).map(end).max()
                && newest > std::mem::replace(&mut compared, newest)
            {
                for log in logs.iter_mut().filter(|log| log.room == room && end(log) < newest) {
                    let (_, url) = nodes.iter().find(|(node, _)| *node == log.node).expect("it was read");
                    log.events = read_room(url, self.members.get(&room).unwrap_or(&self.host), id).await;
                }
            }
        }
    }

    async fn read_node(&self, node: NodeIndex, url: &str) -> (Vec<FinalLog>, Vec<RecordEntry>) {
        let (mut logs, mut downloads) = (Vec::new(), Vec::new());
        for (number, id) in self.record.rooms.iter().enumerate() {
            let room = RoomIndex(number);
            let events = read_room(url, self.members.get(&room).unwrap_or(&self.host), id).await;
            logs.push(FinalLog { room, node, events });
        }
        let http = self.host.http(url);
        for entry in self.record.clients.iter().flat_map(|client| &client.entries) {
            let Told::Uploaded { room, file, .. } = &entry.told else { continue };
            let begin = self.clock.now();
            let bytes = patiently(PATIENCE, || http.download(&self.record.rooms[room.0], file)).await;
            let bytes = bytes.map(|bytes| TextHash::of_bytes(&bytes)).map_err(|error| error.to_string());
            let told = Told::Downloaded { file: file.clone(), bytes };
            downloads.push(RecordEntry { node, begin, end: self.clock.now(), told });
        }
        (logs, downloads)
    }
}

async fn read_room(url: &str, reader: &Person, room: &str) -> Vec<Seen> {
    let http = &reader.http(url);
    let current_page = |page| async move {
        loop {
            match patiently(PATIENCE, || http.history(room, page, PAGE_MAX)).await {
                Ok(found) if found.stale => tokio::time::sleep(STALE_AGAIN_AFTER).await,
                other => return other,
            }
        }
    };
    let events = read_log_forwards(current_page).await;
    let events = events.unwrap_or_else(|error| panic!("room {room} cannot be read from {url}: {error}"));
    events.iter().map(Seen::from).collect()
}
