//! Reads the final log of every room from every node.

use std::time::Duration;

use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{PAGE_MAX, read_log_forwards};

use crate::people::Person;
use crate::record::{FinalLog, NodeIndex, ReadBack, RoomIndex, Seen};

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
