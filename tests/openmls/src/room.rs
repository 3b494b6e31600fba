//! "What a client does": walk, mend and send.
//!
//! Where the protocol lets a client recover from another's fault, by a restart or by marking a message as unreadable,
//! this one fails the command. A recovery would hide that two implementations disagree.

use std::collections::BTreeMap;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use openmls::prelude::KeyPackage;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::device::Device;
use crate::group::{Group, Roster, Staged};
use crate::http::Problem;
use crate::person::People;

const ATTEMPTS_MAX: usize = 10;
const PENDING_POLLS_MAX: usize = 100;
const PENDING_PAUSE: Duration = Duration::from_millis(50);

type Devices = BTreeMap<String, Vec<String>>;

/// The response to `secret_room`.
#[derive(Deserialize)]
struct View {
    commit_seq: u64,
    commit_needed: bool,
    devices: Devices,
    roster: Devices,
    pending: Vec<String>,
    first_seq: u64,
    last_seq: u64,
}

#[derive(Deserialize)]
struct Page {
    events: Vec<Event>,
    more: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Event {
    seq: u64,
    kind: String,
    user: String,
    cid: String,
    previous: u64,
    target: Value,
    data: Value,
    content: Value,
}

/// The response to `secret_commit`.
#[derive(Deserialize)]
struct StoredCommit {
    roster: Devices,
    commit: Option<String>,
    welcome: Option<String>,
}

#[derive(Deserialize)]
struct Claim {
    packages: Vec<Claimed>,
}

#[derive(Deserialize)]
struct Claimed {
    user: String,
    key: String,
    package: String,
}

#[derive(Deserialize)]
struct Appended {
    seq: u64,
}

/// An own commit that the log has taken, and that the walk has not reached.
struct Accepted<'a> {
    seq: u64,
    /// The group of a restart. A normal commit is staged in the current group.
    restarted: Option<Group<'a>>,
}

pub struct Room<'a> {
    device: &'a Device,
    pub id: String,
    through: u64,
    commit_seq: u64,
    /// `None` while the device is out.
    group: Option<Group<'a>>,
    accepted: Option<Accepted<'a>>,
    /// The `seq` of each own message, which MLS cannot decrypt.
    sent: Vec<u64>,
    unread: Vec<Value>,
    /// What `about` says for each message that was read or sent.
    names: BTreeMap<u64, String>,
    /// The accepted person keys.
    pub people: People,
}

impl<'a> Room<'a> {
    pub fn open(device: &'a Device, id: String) -> Result<Self> {
        let view: View = device.http.get(&format!("/v1/rooms/{id}/secret"))?;
        let through = view.first_seq.checked_sub(1).unwrap_or(view.last_seq);
        Ok(Self {
            device,
            id,
            through,
            commit_seq: 0,
            group: None,
            accepted: None,
            sent: vec![],
            unread: vec![],
            names: BTreeMap::new(),
            people: People::from([(device.user.clone(), [device.person.key.clone()].into())]),
        })
    }

    pub fn group(&mut self) -> Result<&mut Group<'a>> {
        self.group.as_mut().context("the device is out")
    }

    pub fn read(&mut self) -> Result<Vec<Value>> {
        self.walk()?;
        Ok(std::mem::take(&mut self.unread))
    }

    pub fn send(&mut self, plaintext: &Value) -> Result<u64> {
        self.attempt(|room, view| {
            if view.commit_needed || view.commit_seq == 0 || flatten(&view.devices) != flatten(&view.roster) {
                room.commit_changes(view)?;
            }
            for (user, keys) in room.group()?.people()? {
                ensure!(keys.is_subset(&room.people[&user]), "a device of {user} is not accepted");
            }
            let mut plaintext = plaintext.clone();
            plaintext["v"] = json!(2);
            if let Some(name) = room.named_in(&plaintext) {
                plaintext["about"] = json!(name);
            }
            let mut request = json!({ "cid": plaintext["cid"], "data": room.group()?.encrypt(&plaintext)? });
            if let Some(target) = plaintext.get("target") {
                request["target"] = target.clone();
            }
            let Appended { seq } = room.device.http.post(&room.path("secret-messages"), &request)?;
            room.sent.push(seq);
            Ok(seq)
        })
    }

    /// Accepts the person keys in the tree.
    pub fn accept(&mut self) -> Result<()> {
        let people = self.group()?.people()?;
        self.people.extend(people);
        Ok(())
    }

    pub fn commit(&mut self) -> Result<u64> {
        self.attempt(Self::commit_changes)
    }

    pub fn restart(&mut self) -> Result<u64> {
        self.attempt(|room, view| {
            let mut group = Group::create(room.device, &room.id)?;
            let mut roster = Roster::from([room.device.id()]);
            let adds = room.claim(view, &mut roster)?;
            let Staged { welcome, .. } = group.stage(adds, &Roster::new())?;
            let seq = room.submit(view, &roster, json!({ "group": group.id() }), welcome)?;
            room.accepted = Some(Accepted { seq, restarted: Some(group) });
            room.walk().map(|()| seq)
        })
    }

    /// Runs `work` at the end of the log, and again if another commit was faster.
    fn attempt(&mut self, work: impl Fn(&mut Self, &View) -> Result<u64>) -> Result<u64> {
        for _ in 0..ATTEMPTS_MAX {
            let view = self.view()?;
            self.walk()?;
            if self.commit_seq > view.commit_seq {
                continue;
            }
            match work(self, &view) {
                Err(error) if Problem::needs_mending(&error) => eprintln!("{}: {error}", self.device.user),
                result => return result,
            }
        }
        bail!("the room has refused {ATTEMPTS_MAX} attempts")
    }

    fn view(&self) -> Result<View> {
        for _ in 0..PENDING_POLLS_MAX {
            let view: View = self.device.http.get(&self.path("secret"))?;
            if view.pending.is_empty() {
                return Ok(view);
            }
            sleep(PENDING_PAUSE);
        }
        bail!("the devices of a member do not reach the room")
    }

    fn commit_changes(&mut self, view: &View) -> Result<u64> {
        let mut roster = self.group()?.roster()?;
        let removals = &roster - &flatten(&view.devices);
        roster = &roster - &removals;
        let adds = self.claim(view, &mut roster)?;
        self.group()?.discard_staged()?;
        let Staged { commit, welcome } = self.group()?.stage(adds, &removals)?;
        let seq = self.submit(view, &roster, json!({ "commit": commit }), welcome)?;
        self.accepted = Some(Accepted { seq, restarted: None });
        self.walk().map(|()| seq)
    }

    /// Claims packages for the room's devices that `roster` lacks, and adds those that have one to it.
    fn claim(&self, view: &View, roster: &mut Roster) -> Result<Vec<KeyPackage>> {
        let wanted = &flatten(&view.devices) - roster;
        if wanted.is_empty() {
            return Ok(Vec::new());
        }
        let request = json!({ "previous": view.commit_seq, "devices": by_user(&wanted) });
        let claim: Claim = self.device.http.post(&self.path("key-packages"), &request)?;
        let mut packages = Vec::new();
        for Claimed { user, key, package } in claim.packages {
            let id = (user, key);
            packages.push(self.device.check_package(&id, &package)?);
            roster.insert(id);
        }
        Ok(packages)
    }

    fn submit(
        &self,
        view: &View,
        roster: &Roster,
        mut request: Value,
        welcome: Option<String>,
    ) -> Result<u64> {
        // One commit follows `previous`, and a refused one leaves its `cid` free.
        request["cid"] = json!(format!("{}-{}", self.device.key(), view.commit_seq));
        request["previous"] = json!(view.commit_seq);
        request["roster"] = json!(by_user(roster));
        if let Some(welcome) = welcome {
            request["welcome"] = json!(welcome);
        }
        Ok(self.device.http.post::<Appended>(&self.path("commits"), &request)?.seq)
    }

    fn walk(&mut self) -> Result<()> {
        loop {
            let page: Page = self.device.http.get(&self.path(&format!("messages?after={}", self.through)))?;
            for event in page.events {
                match event.kind.as_str() {
                    "commit" => self.on_commit(&event),
                    "message" => self.on_message(&event, &event.content["data"]),
                    "secret_change" => self.on_message(&event, &event.data),
                    _ => Ok(()),
                }
                .with_context(|| format!("{} {} of {}", event.kind, event.seq, event.user))?;
                self.through = event.seq;
            }
            if !page.more {
                return Ok(());
            }
        }
    }

    fn on_commit(&mut self, event: &Event) -> Result<()> {
        match self.accepted.take_if(|own| own.seq == event.seq) {
            Some(Accepted { restarted, .. }) => {
                if restarted.is_some() {
                    self.replace_group(restarted)?;
                }
                self.group()?.adopt_staged()?;
            }
            None => self.on_foreign_commit(event)?,
        }
        self.commit_seq = event.seq;
        for (user, keys) in self.group.as_ref().map(Group::people).transpose()?.unwrap_or_default() {
            self.people.entry(user).or_insert(keys);
        }
        Ok(())
    }

    fn on_foreign_commit(&mut self, event: &Event) -> Result<()> {
        let stored: StoredCommit = self.device.http.get(&self.path(&format!("commits/{}", event.seq)))?;
        let roster = flatten(&stored.roster);
        if !roster.contains(&self.device.id()) {
            return self.replace_group(None);
        }
        if let Some(welcome) = &stored.welcome {
            self.replace_group(None)?;
            self.group = Some(Group::join(self.device, welcome, &event.user)?);
        } else {
            ensure!(event.previous == self.commit_seq, "it does not follow commit {}", self.commit_seq);
            self.group()?.discard_staged()?;
            self.group()?.follow(&stored.commit.context("neither a welcome nor a commit")?, &event.user)?;
        }
        self.group.as_ref().context("the device is out")?.check(&self.id, &roster)
    }

    fn on_message(&mut self, event: &Event, data: &Value) -> Result<()> {
        // A deleted message has no data.
        let (Some(group), Some(data)) = (&mut self.group, data.as_str()) else { return Ok(()) };
        self.names.insert(event.seq, format!("{} {}", event.user, event.cid));
        if self.sent.contains(&event.seq) {
            return Ok(());
        }
        let plaintext = group.decrypt(data, &event.user)?;
        ensure!(plaintext["cid"] == event.cid, "another cid in {plaintext}");
        ensure!(plaintext["target"] == event.target, "another target in {plaintext}");
        if let Some((about, name)) = plaintext.get("about").zip(self.named_in(&plaintext)) {
            ensure!(about == name, "{plaintext} is not about {name}");
        }
        self.unread.push(json!({ "seq": event.seq, "user": event.user, "plaintext": plaintext }));
        Ok(())
    }

    /// The message that a reply, an edit or a reaction refers to.
    fn named_in(&self, plaintext: &Value) -> Option<&String> {
        let is_message = plaintext["type"] == "message" || plaintext["type"] == "copy";
        self.names.get(&plaintext[if is_message { "reply" } else { "target" }].as_u64()?)
    }

    fn replace_group(&mut self, next: Option<Group<'a>>) -> Result<()> {
        std::mem::replace(&mut self.group, next).map_or(Ok(()), Group::delete)
    }

    fn path(&self, rest: &str) -> String {
        format!("/v1/rooms/{}/{rest}", self.id)
    }
}

fn flatten(devices: &Devices) -> Roster {
    devices.iter().flat_map(|(user, keys)| keys.iter().map(|key| (user.clone(), key.clone()))).collect()
}

fn by_user(roster: &Roster) -> Devices {
    let mut devices = Devices::new();
    for (user, key) in roster {
        devices.entry(user.clone()).or_default().push(key.clone());
    }
    devices
}
