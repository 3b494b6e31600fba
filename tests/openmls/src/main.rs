//! A client of secret rooms that shares no code with the SDK or the server. It is written from
//! `docs/secret-protocol.md`, and `sdk/typescript/tests/release/openmls.test.mjs` drives it.
//!
//! `madang-openmls URL USER TOKEN [PERSON_KEY]` is one device in one room. It reads a [`Command`] from each line of
//! stdin, and prints `{"ok":…}` or `{"error":"…"}`. It does nothing between commands, and keeps its state only in memory.
//! It shows nothing to a person, so it withholds no message, and sends `missed` and `copy` only on command.
//!
//! Read `http`, `device`, `person`, `group`, `room`, `file` and `link`, in that order.

mod device;
mod file;
mod group;
mod http;
mod link;
mod person;
mod room;

use anyhow::{Context, Result, bail};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::device::Device;
use crate::file::SecretFile;
use crate::http::Http;
use crate::link::Link;
use crate::room::Room;

#[derive(Deserialize)]
#[serde(tag = "command", rename_all = "snake_case", deny_unknown_fields)]
enum Command {
    /// Publishes so many one-time key packages, and a last resort. Returns the device's key.
    Publish { packages: usize },
    /// Begins to follow a room whose member the user is.
    Open { room: String },
    /// Walks the log. Returns the plaintexts that are new since the last `read`.
    Read,
    /// Walks, mends, and sends this plaintext. Returns its `seq`.
    Send { plaintext: Value },
    /// Commits the adds and removals that are due, or no proposal.
    Commit,
    /// Starts a new group.
    Restart,
    /// Returns the safety number.
    SafetyNumber,
    /// Downloads and decrypts the `file` of a message. Returns it in base64.
    Download { file: SecretFile },
    /// Accepts the person keys that are in the room now.
    Accept,
    /// Accepts a new device's request to be linked. Returns the code.
    AcceptLink { room: String },
    /// Confirms the code, and gives the new device this part of an archive.
    ConfirmLink { archive: Value },
    /// Gives the group a commit or a message past the server, as a removed device might get it.
    Overhear { data: String },
}

fn main() -> Result<()> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [url, user, token, person @ ..] = arguments.as_slice() else {
        bail!("usage: madang-openmls URL USER TOKEN [PERSON_KEY]")
    };
    let person = person.first().map(|json| serde_json::from_str(json)).transpose()?;
    let device = Device::new(Http::new(url, token), user, person)?;
    let (mut room, mut link) = (None, None);
    for line in std::io::stdin().lines() {
        match run(&device, &mut room, &mut link, &line?) {
            Ok(result) => println!("{}", json!({ "ok": result })),
            Err(error) => println!("{}", json!({ "error": format!("{error:#}") })),
        }
    }
    Ok(())
}

fn run<'a>(
    device: &'a Device,
    slot: &mut Option<Room<'a>>,
    link: &mut Option<Link<'a>>,
    line: &str,
) -> Result<Value> {
    let room = slot.as_mut().context("no room is open");
    Ok(match serde_json::from_str(line)? {
        Command::Publish { packages } => device.publish(packages).map(|()| json!(device.key()))?,
        Command::Open { room } => {
            *slot = Some(Room::open(device, room)?);
            Value::Null
        }
        Command::Read => json!(room?.read()?),
        Command::Send { plaintext } => json!(room?.send(&plaintext)?),
        Command::Commit => json!(room?.commit()?),
        Command::Restart => json!(room?.restart()?),
        Command::SafetyNumber => json!(room?.group()?.safety_number()?),
        Command::Download { file } => json!(file::download(device, &room?.id, &file)?),
        Command::Accept => room?.accept().map(|()| Value::Null)?,
        Command::AcceptLink { room } => {
            let (begun, code) = Link::accept(device, room)?;
            *link = Some(begun);
            json!(code)
        }
        Command::ConfirmLink { archive } => {
            link.take().context("no link shows a code")?.confirm(&room?.people, &archive)?;
            Value::Null
        }
        Command::Overhear { data } => room?.group()?.overhear(&data)?,
    })
}
