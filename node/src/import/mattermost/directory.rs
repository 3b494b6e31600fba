//! The teams, channels and people of a bulk export.
//!
//! A line that names what only a later line describes is out of order. What no line describes is no error, since
//! the cluster may have it from another part, and Mattermost's own exports can lack bots and archived channels.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use madang_model::id::RoomId;
use madang_model::row::{CustomData, RoomKind, RoomLife, ServerRoomRow};
use madang_protocol::custom::Custom;
use madang_protocol::server::{ROOM_KEY_BYTES_MAX, SUBJECT_BYTES_MAX};
use madang_rules::room::keyed_room;
use madang_service::service::VouchedIdentity;
use serde_json::Value;
use serde_json::value::RawValue;

use super::{PROGRAM, items, required};
use crate::import::export::conversation;
use crate::import::names::{self, one_line};
use crate::import::slack::value::{digits, is_true, number, string};
use crate::import::{ExportedLogin, ExportedPerson, ExportedRoom, MemberList, PersonKind, Remarks, some_of};

/// The most people of a conversation. Mattermost allows 8.
const PARTICIPANTS_MAX: usize = 20_000;

#[derive(Default)]
pub(in crate::import) struct BulkDirectory {
    pub(in crate::import) rooms: Vec<ExportedRoom>,
    /// The number of the line that is being read.
    pub(super) line: u64,
    /// The index of its file.
    pub(super) source: usize,
    /// The rooms that this file describes, so that its list of their members replaces that of an earlier file.
    relisted: HashSet<usize>,
    /// The rooms of which this file has listed members.
    listed: HashSet<usize>,
    /// Whether any line describes a user. Without one, the export says nothing about members.
    has_users: bool,
    pub(super) has_version: bool,
    people: BTreeMap<String, ExportedPerson>,
    teams: BTreeMap<String, BulkTeam>,
    /// The indexes of the rooms, by the id that their names give.
    indexes: HashMap<RoomId, usize>,
    /// Those of the rooms that are called after their members.
    conversations: Vec<usize>,
    /// All that was named, such as "the user `jun`", with the first file and line that name it; `None` once it is described.
    named: HashMap<String, Option<(usize, u64)>>,
    /// Who has each subject and each key.
    holders: HashMap<(&'static str, String), String>,
}

#[derive(Default)]
struct BulkTeam {
    title: Option<String>,
    /// Whether every account could join it.
    is_open: bool,
    members: HashSet<String>,
    /// The indexes of its channels.
    rooms: BTreeSet<usize>,
}

impl BulkDirectory {
    pub(super) fn begin_file(&mut self, index: usize) {
        self.source = index;
        self.relisted.clear();
        self.listed.clear();
    }

    pub(super) fn add_team(&mut self, entry: &Value) -> Result<(), String> {
        let name = required(entry, "name")?;
        self.describe(format!("the team `{name}`"))?;
        let team = self.team(name);
        team.title = string(entry, "display_name").map(str::to_owned);
        team.is_open = is_true(entry, "allow_open_invite");
        Ok(())
    }

    /// `line` has `custom` as it was written.
    pub(super) fn add_channel(
        &mut self,
        entry: &Value,
        line: &str,
        remarks: &mut Remarks,
    ) -> Result<(), String> {
        let (team, name) = (required(entry, "team")?, required(entry, "name")?);
        let what = format!("the channel `{team}/{name}`");
        let (key, custom) = (self.unique(entry, ("key", ROOM_KEY_BYTES_MAX), &what)?, custom_of(line)?);
        if key.is_none() && custom.is_some() {
            return Err("a channel with `custom` needs a `key`".to_owned());
        }
        self.describe(what)?;
        let index = self.channel(team, name);
        self.relisted.insert(index);
        let Some(room) = self.rooms.get_mut(index) else { return Ok(()) };
        let id = key.as_ref().map_or(room.id, |key| keyed_room(key, 0));
        let is_public = string(entry, "type") == Some("O");
        let kind = if is_public { RoomKind::Open } else { RoomKind::Group };
        if room.member_list == MemberList::Whole && (room.id, room.kind) != (id, kind) {
            return Err(
                "an earlier channel has the same `team` and `name`, but another `type` or `key`".to_owned()
            );
        }
        (room.id, room.kind, room.member_list, room.topic) =
            (id, kind, MemberList::Whole, topic(entry, remarks));
        room.title = one_line(string(entry, "display_name").unwrap_or(name), 128);
        room.life = if is_deleted(entry) { RoomLife::Archived } else { RoomLife::Live };
        if key.is_some() {
            room.keyed = Some(ServerRoomRow { key, custom, is_ownerless: true, terms: Vec::new() });
        }
        Ok(())
    }

    /// `line_type` is `user` or `bot`.
    pub(super) fn add_user(
        &mut self,
        entry: &Value,
        line_type: &str,
        remarks: &mut Remarks,
    ) -> Result<(), String> {
        let name = required(entry, "username")?;
        let what = format!("the user `{name}`");
        let subject = self.unique(entry, ("subject", SUBJECT_BYTES_MAX), &what)?;
        self.describe(what)?;
        let kind = match line_type {
            _ if is_deleted(entry) => PersonKind::Deactivated,
            "bot" => PersonKind::Program,
            _ if has_role(entry, "system_guest") => PersonKind::Guest,
            _ => PersonKind::Ordinary,
        };
        let field = |name| string(entry, name).unwrap_or_default();
        let full = format!("{} {}", field("first_name"), field("last_name"));
        let person = person_called(name, &[field("display_name"), &full, field("nickname"), name]);
        if !field("nickname").is_empty() && one_line(field("nickname"), 64) != person.display_name {
            remarks.drop_field(line_type, "nickname");
        }
        let service = string(entry, "auth_service").filter(|service| *service != "email");
        let mail = string(entry, "email");
        let login = ExportedLogin {
            mail: mail.map(str::to_owned),
            has_other_mail: self.people.get(name).is_some_and(|earlier| earlier.login.conflicts_with(mail)),
            sign_on: service
                .map(|service| (one_line(service, 64), digits(entry, "auth_data").unwrap_or_default())),
            is_admin: has_role(entry, "system_admin"),
        };
        self.has_users = true;
        count_other_roles(entry, remarks);
        let earlier = self
            .people
            .insert(name.to_owned(), ExportedPerson { kind, subject: subject.clone(), login, ..person });
        if earlier.is_some_and(|earlier| earlier.subject != subject) {
            return Err("an earlier user has the same `username`, but another `subject`".to_owned());
        }
        for membership in items(entry, "teams")? {
            let team = required(membership, "name")?;
            self.team(team).members.insert(name.to_owned());
            count_other_roles(membership, remarks);
            for channel in items(membership, "channels")? {
                let index = self.channel(team, required(channel, "name")?);
                let Some(room) = self.rooms.get_mut(index) else { continue };
                if self.listed.insert(index) && self.relisted.contains(&index) {
                    room.members.clear();
                    room.admins.clear();
                }
                count_other_roles(channel, remarks);
                let is_admin = has_role(channel, "channel_admin");
                room.admins.extend(is_admin.then(|| name.to_owned()));
                let place = if is_admin { 0 } else { room.members.len() };
                room.members.insert(place, name.to_owned());
            }
        }
        Ok(())
    }

    /// Its posts name its members too, so they may stand before it.
    pub(super) fn add_direct(&mut self, entry: &Value, remarks: &mut Remarks) -> Result<(), String> {
        let index = self.direct(
            entry,
            if items(entry, "participants")?.is_empty() { "members" } else { "participants" },
        )?;
        if let Some(room) = self.rooms.get_mut(index) {
            room.topic = topic(entry, remarks);
            if room.kind == RoomKind::Direct && !room.topic.is_empty() {
                remarks.drop_field("direct_channel", "header");
            }
        }
        Ok(())
    }

    /// The index of the room of a `post` or `direct_post`.
    pub(super) fn room_of_post(&mut self, entry: &Value, line_type: &str) -> Result<usize, String> {
        if line_type == "direct_post" {
            return self.direct(entry, "channel_members");
        }
        let (team, name) = (required(entry, "team")?, required(entry, "channel")?);
        Ok(self.channel(team, name))
    }

    /// The key of somebody whom the line names.
    pub(super) fn user(&mut self, name: &str) -> String {
        self.mention(format!("the user `{name}`"));
        name.to_owned()
    }

    /// The key of a name under which a webhook has posted.
    pub(super) fn webhook(&mut self, name: &str) -> String {
        let key = format!("webhook/{name}");
        let person = || ExportedPerson { user_name: name.to_owned(), ..person_called(&key, &[name]) };
        self.people.entry(key.clone()).or_insert_with(person);
        key
    }

    /// Closes the public channels that not everybody could join, and names what no line describes.
    pub(super) fn finish(&mut self, remarks: &mut Remarks) {
        let mut has_channels = false;
        for (name, team) in &self.teams {
            let ordinary =
                self.people.iter().filter(|(_, person)| person.kind == PersonKind::Ordinary && !team.is_open);
            let outsiders: Arc<[String]> =
                ordinary.map(|(key, _)| key).filter(|key| !team.members.contains(*key)).cloned().collect();
            let title = one_line(team.title.as_ref().unwrap_or(name), 64);
            for index in &team.rooms {
                let Some(room) = self.rooms.get_mut(*index) else { continue };
                let mut known = HashSet::new();
                room.members.retain(|member| known.insert(member.clone()));
                if self.teams.len() > 1 && room.keyed.is_none() {
                    room.title = one_line(&format!("{title} / {}", room.title), 128);
                }
                if room.kind == RoomKind::Open && !outsiders.is_empty() {
                    (room.kind, room.outsiders) = (RoomKind::Group, Arc::clone(&outsiders));
                }
                if room.member_list == MemberList::Whole {
                    has_channels |= room.keyed.is_none();
                    if !self.has_users {
                        room.member_list = MemberList::Partial { gone: Vec::new() };
                    }
                }
            }
        }
        if has_channels && self.rooms.iter().all(|room| room.life == RoomLife::Live) {
            let command = "`mmctl export create --include-archived-channels`";
            remarks.doubt(format!("the export has no archived channel; only {command} includes them"));
        }
        let missing: BTreeSet<_> = std::mem::take(&mut self.named)
            .into_iter()
            .filter_map(|(what, line)| Some((line?, what)))
            .collect();
        if !missing.is_empty() {
            let names =
                missing.iter().map(|((_, line), what)| format!("{} (line {line})", one_line(what, 200)));
            remarks.doubt(format!("the export names, but does not describe: {}", some_of(names)));
        }
    }

    pub(in crate::import) fn person(&self, key: &str) -> ExportedPerson {
        self.people
            .get(key)
            .cloned()
            .unwrap_or_else(|| ExportedPerson { kind: PersonKind::Undescribed, ..person_called(key, &[key]) })
    }

    pub(in crate::import) fn people(&self) -> Vec<String> {
        self.people.keys().cloned().collect()
    }

    /// Takes these people out of the titles of conversations.
    pub(in crate::import) fn unname(&mut self, keys: &HashSet<String>) {
        for index in &self.conversations {
            let Some(room) = self.rooms.get_mut(*index) else { continue };
            let others = room.members.iter().filter(|key| !keys.contains(*key));
            let names = others.map(|key| self.people.get(key).map_or(key, |person| &person.display_name));
            room.title = one_line(&some_of(names), 128);
        }
    }

    fn describe(&mut self, what: String) -> Result<(), String> {
        let shown = one_line(&what, 200);
        match self.named.insert(what, None).flatten() {
            Some((source, _)) if source != self.source => {
                Err(format!("an earlier file already names {shown}; begin with the file that describes it"))
            }
            Some((_, line)) => Err(format!(
                "it is out of order, since line {line} already names {shown}; the order is version, teams, channels, users, posts"
            )),
            None => Ok(()),
        }
    }

    fn mention(&mut self, what: String) {
        self.named.entry(what).or_insert(Some((self.source, self.line)));
    }

    /// The subject of a user, or the key of a channel.
    fn unique(
        &mut self,
        entry: &Value,
        (field, bytes_max): (&'static str, usize),
        what: &str,
    ) -> Result<Option<String>, String> {
        if entry.get(field).is_none_or(Value::is_null) {
            return Ok(None);
        }
        let value = digits(entry, field)
            .filter(|value| value.len() <= bytes_max && !entry.get(field).is_some_and(Value::is_f64));
        let value = value.ok_or_else(|| format!("`{field}` must be a string of 1 to {bytes_max} bytes"))?;
        match self.holders.insert((field, value.clone()), what.to_owned()) {
            Some(other) if other != what => Err(format!("{} has the same `{field}`", one_line(&other, 200))),
            _ => Ok(Some(value)),
        }
    }

    fn team(&mut self, name: &str) -> &mut BulkTeam {
        self.mention(format!("the team `{name}`"));
        self.teams.entry(name.to_owned()).or_default()
    }

    fn channel(&mut self, team: &str, name: &str) -> usize {
        self.mention(format!("the channel `{team}/{name}`"));
        let id = names::room_id(PROGRAM, &[team, name]);
        let index = *self.indexes.entry(id).or_insert(self.rooms.len());
        if index == self.rooms.len() {
            self.rooms.push(empty_group(id, name));
            self.team(team).rooms.insert(index);
        }
        index
    }

    /// The conversation of the people in this list. Notes to oneself name the same person twice.
    fn direct(&mut self, entry: &Value, list: &str) -> Result<usize, String> {
        if items(entry, list)?.len() > PARTICIPANTS_MAX {
            return Err(format!("`{list}` has more than {PARTICIPANTS_MAX} people"));
        }
        let mut members = BTreeSet::new();
        for member in items(entry, list)? {
            members.insert(self.user(member.as_str().map_or_else(|| required(member, "username"), Ok)?));
        }
        let people: Vec<ExportedPerson> = members.iter().map(|key| self.person(key)).collect();
        let mut ids: Vec<&str> =
            people.iter().map(|person| person.subject.as_deref().unwrap_or(&person.user_name)).collect();
        ids.sort_unstable();
        let id = names::room_id("mattermost direct", &ids);
        let index = *self.indexes.entry(id).or_insert(self.rooms.len());
        if index == self.rooms.len() {
            let room = empty_group(id, &some_of(people.iter().map(|person| &person.display_name)));
            self.conversations.push(index);

            let by_names =
                names::room_id("mattermost direct", &Vec::from_iter(members.iter().map(String::as_str)));
            let (kind, members) = conversation(members.into_iter().collect());
            self.rooms.push(ExportedRoom {
                earlier_ids: vec![by_names],
                kind,
                members,
                member_list: MemberList::Whole,
                ..room
            });
        }
        Ok(index)
    }
}

fn empty_group(id: RoomId, title: &str) -> ExportedRoom {
    ExportedRoom {
        id,
        earlier_ids: Vec::new(),
        title: one_line(title, 128),
        topic: String::new(),
        kind: RoomKind::Group,
        life: RoomLife::Live,
        created_ms: None,
        creator: None,
        members: Vec::new(),
        member_list: MemberList::Missing,
        parts: 0,
        keyed: None,
        admins: Vec::new(),
        outsiders: Vec::new().into(),
    }
}

/// A program with the first of these names that can be seen.
fn person_called(key: &str, shown: &[&str]) -> ExportedPerson {
    let shown = shown.iter().map(|name| one_line(name, 64)).find(|name| !name.is_empty());
    ExportedPerson {
        identity: VouchedIdentity::id_of(PROGRAM, key),
        user_name: key.to_owned(),
        display_name: shown.unwrap_or_else(|| "Mattermost".to_owned()),
        kind: PersonKind::Program,
        subject: None,
        program: "Mattermost",
        login: ExportedLogin::default(),
    }
}

fn custom_of(line: &str) -> Result<Option<CustomData>, String> {
    let fields: BTreeMap<String, Box<RawValue>> =
        serde_json::from_str(line).map_err(|error| error.to_string())?;
    let channel = fields.get("channel").map_or("{}", |channel| channel.get());
    let custom = Custom::written_in(channel.as_bytes()).map_err(|error| error.to_string())?;
    custom.iter().try_for_each(Custom::check_size).map_err(|error| error.to_string())?;
    Ok(custom.map(CustomData::from))
}

fn count_other_roles(entry: &Value, remarks: &mut Remarks) {
    let is_read = |role: &str| {
        role.ends_with("_user")
            || role.ends_with("_guest")
            || ["system_admin", "channel_admin"].contains(&role)
    };
    for role in string(entry, "roles").unwrap_or_default().split_whitespace().filter(|role| !is_read(role)) {
        remarks.drop_field("roles", role);
    }
}

fn topic(entry: &Value, remarks: &mut Remarks) -> String {
    if string(entry, "header")
        .zip(string(entry, "purpose"))
        .is_some_and(|(header, purpose)| header != purpose)
    {
        remarks.drop_field("channel", "purpose");
    }
    one_line(string(entry, "header").or_else(|| string(entry, "purpose")).unwrap_or_default(), 512)
}

/// Users have the first field, and channels the second.
fn is_deleted(entry: &Value) -> bool {
    ["delete_at", "deleted_at"].iter().any(|field| number(entry, field).is_some_and(|at_ms| at_ms > 0))
}

fn has_role(entry: &Value, role: &str) -> bool {
    string(entry, "roles").is_some_and(|roles| roles.split_whitespace().any(|it| it == role))
}
