//! "Linking a device", as the known one.

use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD as BASE64;
use openmls::prelude::{OpenMlsProvider, OpenMlsRand};
use serde_json::{Value, json};

use crate::device::Device;
use crate::file;
use crate::group::{Group, Roster};
use crate::http::{PATIENCE, PAUSE_MS};
use crate::person::{People, big_endian};

/// So small that every grant has several pieces.
const PIECE_CHARS: usize = 150;

pub struct Link<'a> {
    device: &'a Device,
    room: String,
    group: Group<'a>,
    through: u64,
    sent: u64,
    received: u64,
}

impl<'a> Link<'a> {
    /// Accepts the request that this room is. Also returns the code.
    pub fn accept(device: &'a Device, room: String) -> Result<(Self, String)> {
        let group = Group::create(device, &room)?;
        let mut link = Self { device, room, group, through: 0, sent: 0, received: 0 };
        let shown: Value = device.http.get(&link.path(""))?;
        ensure!(shown["title"] == "madang:link", "the room is no request: {shown}");
        let other = text(&shown["topic"])?;
        link.start(other)?;

        let nonce = device.provider.rand().random_vec(32)?;
        link.say(json!({ "type": "link_commit", "hash": BASE64.encode(device.sha256(&nonce)?) }))?;
        let (nonce, heard) = (BASE64.encode(nonce), link.hear("link_nonce")?);
        link.say(json!({ "type": "link_reveal", "nonce": nonce }))?;
        let key = device.key();
        let lines: [&str; 8] =
            ["madang link code 1", &device.user, &link.room, &key, other, &nonce, text(&heard["nonce"])?, ""];
        let code = big_endian(&device.sha256(lines.join("\n").as_bytes())?[..5]) % 1_000_000;
        Ok((link, format!("{:03} {:03}", code / 1_000, code % 1_000)))
    }

    /// The user has confirmed the code. Hands over the person key, what is known of people, and one part of an archive.
    pub fn confirm(mut self, people: &People, archive: &Value) -> Result<()> {
        let device = self.device;
        self.hear("link_confirm")?;
        let ticket = BASE64.encode(device.provider.rand().random_vec(32)?);
        let others = people.iter().filter(|(user, _)| **user != device.user);
        let people: Vec<Value> =
            others.map(|(user, keys)| json!([user, { "keys": keys, "isCompared": false }])).collect();
        let trust = json!({ "people": people, "circles": [] });
        let grant =
            BASE64.encode(json!({ "person": device.person, "ticket": ticket, "trust": trust }).to_string());
        let mut pieces = grant.as_bytes().chunks(PIECE_CHARS);
        while let Some(piece) = pieces.next() {
            self.say(
                json!({ "type": "link_grant", "data": str::from_utf8(piece)?, "more": pieces.len() > 0 }),
            )?;
        }

        self.join()?;
        ensure!(self.hear("link_ask")?["ticket"] == ticket, "a third device asks for the history");
        let file = file::upload(device, &self.room, archive.to_string().as_bytes())?;
        self.say(json!({ "type": "link_part", "file": file, "more": false }))?;
        self.hear("link_done")?;
        device.http.delete(&self.path(""))
    }

    fn start(&mut self, other: &str) -> Result<()> {
        let (device, user) = (self.device, &self.device.user);
        let request = json!({ "previous": 0, "devices": { user: [other] } });
        let claim: Value = device.http.post(&self.path("/key-packages"), &request)?;
        let package = device
            .check_package(&(user.clone(), other.to_owned()), text(&claim["packages"][0]["package"])?)?;
        let welcome = self.group.stage(vec![package], &Roster::new())?.welcome;
        let (roster, group) = (json!({ user: [device.key(), other] }), self.group.id());
        let request =
            json!({ "cid": "start", "previous": 0, "roster": roster, "group": group, "welcome": welcome });
        let logged: Value = device.http.post(&self.path("/commits"), &request)?;
        self.through = logged["seq"].as_u64().context("the commit has no seq")?;
        self.group.adopt_staged()
    }

    /// Joins the second group, which the new device starts with its signed key.
    fn join(&mut self) -> Result<()> {
        let Device { http, user, person, .. } = self.device;
        self.next("commit")?;
        let stored: Value = http.get(&self.path(&format!("/commits/{}", self.through)))?;
        self.group = Group::join(self.device, text(&stored["welcome"])?, user)?;
        (self.sent, self.received) = (0, 0);
        let is_own = self.group.people()? == People::from([(user.clone(), [person.key.clone()].into())]);
        ensure!(is_own && self.group.roster()?.len() == 2, "the group is not one of two linked devices");
        Ok(())
    }

    fn say(&mut self, mut message: Value) -> Result<()> {
        message["index"] = json!(self.sent);
        self.sent += 1;
        let cid = format!("known-{}-{}", self.through, self.sent);
        let mut request = json!({ "cid": cid, "data": self.group.encrypt(&message)? });
        if let Some(file) = message.get("file") {
            request["file"] = file["file"].clone();
        }
        self.device.http.post::<Value>(&self.path("/secret-messages"), &request).map(drop)
    }

    fn hear(&mut self, wanted: &str) -> Result<Value> {
        let event = self.next("message")?;
        let message = self.group.decrypt(text(&event["content"]["data"])?, &self.device.user)?;
        ensure!(message["type"] == wanted && message["index"] == self.received, "{message} is out of turn");
        self.received += 1;
        Ok(message)
    }

    /// Waits for the other device's next commit or message, which must be of this kind.
    fn next(&mut self, kind: &str) -> Result<Value> {
        let began = Instant::now();
        while began.elapsed() < PATIENCE {
            let page: Value =
                self.device.http.get(&self.path(&format!("/messages?after={}&limit=1", self.through)))?;
            let Some(event) = page["events"].get(0) else {
                sleep(Duration::from_millis(PAUSE_MS));
                continue;
            };
            self.through += 1;
            if event["cid"].as_str().is_some_and(|cid| !cid.starts_with("known-")) {
                ensure!(event["kind"] == kind, "{event} is out of turn");
                return Ok(event.clone());
            }
        }
        bail!("the new device sends no {kind}")
    }

    fn path(&self, rest: &str) -> String {
        format!("/v1/rooms/{}{rest}", self.room)
    }
}

fn text(value: &Value) -> Result<&str> {
    value.as_str().with_context(|| format!("{value} is no text"))
}
