//! Writes a made-up export of Slack. `madang import` stores hundreds of its messages in one write, so it fills a cluster
//! several times as fast as clients do.

use std::path::Path;

use serde_json::{Value, json};

use crate::words::sentence;

/// The author of all messages, and the owner of all rooms.
pub(super) const AUTHOR: &str = "filler";
/// When each room begins: at midnight of [`DAY`].
const BEGIN_S: usize = 1_704_067_200;
const DAY: &str = "2024-01-01";

/// Writes an export with so many messages into an empty folder. A room has up to `room_messages`, all in one file.
pub(super) fn write(folder: &Path, messages: usize, room_messages: usize) -> anyhow::Result<()> {
    let put = |file: &Path, list: &[Value]| anyhow::Ok(std::fs::write(file, serde_json::to_vec(list)?)?);
    let (mut rooms, mut chance) = (Vec::new(), rand::rng());
    for first in (0..messages).step_by(room_messages) {
        let (id, name) = (format!("C{first}"), format!("room-{first}"));
        let message = |number: usize| {
            let ts = format!("{}.000000", BEGIN_S + number);
            json!({"type": "message", "user": "U1", "ts": ts, "text": sentence(&mut chance)})
        };
        let said: Vec<Value> = (0..room_messages.min(messages - first)).map(message).collect();
        std::fs::create_dir(folder.join(&name))?;
        put(&folder.join(&name).join(format!("{DAY}.json")), &said)?;
        rooms.push(json!({"id": id, "name": name, "created": BEGIN_S, "creator": "U1", "members": ["U1"]}));
    }
    put(&folder.join("users.json"), &[json!({"id": "U1", "name": AUTHOR})])?;
    put(&folder.join("channels.json"), &rooms)
}
