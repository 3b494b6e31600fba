//! What a workspace owner downloads from Slack: lists of users and channels, and for each channel a folder with a file
//! for each day. An Enterprise Grid has the same again for each of its workspaces, below `teams/`.
//!
//! `layout` sorts the files, `channel`, `people` and `message` read one entry each, with the fields of `value`. A reply
//! stands in its own day's file, after its root.

mod channel;
mod layout;
mod message;
mod people;
pub(super) mod value;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::Path;
use std::sync::Arc;

use madang_model::id::Cid;
use madang_model::row::RoomKind;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use serde_json::value::RawValue;

use super::files::ExportFiles;
use super::memory::{check_memory, memory_max, memory_of};
use super::names::one_line;
use super::{
    ExportedMessage, ExportedPerson, ExportedRoom, ImportError, LeftOut, MemberList, Remarks, UnreadFolder,
    fields,
};
use crate::webhooks::payload::mended;
use layout::{ROOM_LISTS, SlackLayout, USER_LISTS, WorkspaceFiles, folder_key, is_of_canvas};
use people::{SlackNames, SlackTeams};
use value::string;

const PROGRAM: &str = "slack";
const LOST_PINS: &str = "pins of what is no message of the export";
/// About what is kept of an entry beside its text, and of one person's reaction.
const ENTRY_BYTES: u64 = 700;
const REACTION_BYTES: usize = 64;

/// An export of a workspace.
pub struct SlackExport {
    files: ExportFiles,
    rooms: Vec<ExportedRoom>,
    /// The files with the days of each room, oldest first: their names and numbers.
    days: Vec<Vec<(String, usize)>>,
    names: SlackNames,
    /// The pinned messages of each room, as its entry lists them.
    pins: Vec<HashSet<Cid>>,
    /// The messages so far of the room that is read …
    seen: HashSet<Cid>,
    /// … and of each person whether they were still in it at the end, for where no list says so.
    inside: BTreeMap<String, bool>,
    /// The memory that the file which is read takes so far, with its messages.
    held_bytes: u64,
}

/// A channel in a list.
struct ListedChannel {
    id: String,
    entry: Value,
    kind: RoomKind,
    /// Who is not in its workspace, if it is public there.
    outsiders: Arc<[String]>,
    /// The name of its workspace in a Grid.
    workspace: String,
}

impl SlackExport {
    /// Whether these are the files of such an export.
    pub(super) fn is_among(paths: &[String]) -> bool {
        layout::around(paths).is_some()
    }

    /// Takes the folder around its lists from the paths of one part of an export, so that all parts lie in one place.
    pub(super) fn align(paths: &mut [String]) {
        let around = layout::around(paths).unwrap_or_default().to_owned();
        for path in paths.iter_mut().filter(|path| path.starts_with(&around)) {
            path.replace_range(..around.len(), "");
        }
    }

    /// Reads the lists of people and rooms. `path` is named in errors.
    pub(super) fn open(files: ExportFiles, path: &Path, remarks: &mut Remarks) -> Result<Self, ImportError> {
        let SlackLayout { mut workspaces, strays, others } = SlackLayout::of(files.names());
        remarks.other_files.extend(others.into_iter().map(|number| files.shown(number)));
        let (rooms, days, names) = (Vec::new(), Vec::new(), SlackNames::default());
        let mut export = Self {
            files,
            rooms,
            days,
            names,
            pins: Vec::new(),
            seen: HashSet::new(),
            inside: BTreeMap::new(),
            held_bytes: 0,
        };
        let channels = export.read_lists(&workspaces, remarks)?;
        if channels.is_empty() {
            return Err(ImportError::Unknown { file: path.to_owned(), why: "its lists name no channel" });
        }
        let contested = export.make_rooms(&channels, &mut workspaces);
        for (pins, _) in export.pins.iter().zip(&export.days).filter(|(_, days)| days.is_empty()) {
            remarks.drop_details(LOST_PINS, pins.len() as u64);
        }
        for (workspace, files) in workspaces {
            for (folder, days) in files.folders {
                let days: Vec<usize> = days.into_iter().map(|(_, number)| number).collect();
                if contested.contains(&(workspace.clone(), folder.clone())) {
                    export.leave_out(days, "several channels have its name", remarks)?;
                } else if is_of_canvas(&folder) {
                    (0..export.count_entries(days)?).for_each(|_| remarks.leave_out(LeftOut::CanvasComment));
                } else {
                    export.leave_out(days, "no list of channels names it", remarks)?;
                }
            }
        }
        for days in strays.into_values() {
            export.leave_out(days, "it stands where no list of channels is", remarks)?;
        }
        Ok(export)
    }

    /// Takes the people in. Answers the workspaces of a Grid that not all of them belong to, with those who do not.
    fn read_people(
        &mut self,
        workspaces: &BTreeMap<String, WorkspaceFiles>,
        remarks: &mut Remarks,
    ) -> Result<BTreeMap<String, Arc<[String]>>, ImportError> {
        let (mut members, mut teams) =
            (BTreeMap::<&String, HashMap<String, &str>>::new(), SlackTeams::default());
        for (workspace, files) in workspaces {
            let members = members.entry(workspace).or_default();
            for (list, number) in files.lists(&USER_LISTS) {
                self.entries(number, |export, user| {
                    // What a later part of the export says holds.
                    if members.insert(string(&user, "id").unwrap_or_default().to_owned(), list) != Some(list)
                    {
                        remarks.count_unread(fields::SLACK, "user", &user);
                        let name = |field: &str| string(user.get("profile")?, field);
                        if name("display_name")
                            .zip(name("real_name"))
                            .is_some_and(|(shown, real)| shown != real)
                        {
                            remarks.drop_field("profile", "real_name");
                        }
                        teams.add(&user);
                        export.names.add_user(&user);
                    }
                })?;
            }
        }
        teams.strangers().for_each(|key| self.names.make_guest(key));
        let (everybody, mut partial) = (BTreeSet::from_iter(self.names.keys()), BTreeMap::new());
        for (workspace, members) in members.into_iter().filter(|(workspace, _)| !workspace.is_empty()) {
            let outsiders: Arc<[String]> =
                everybody.iter().filter(|key| !members.contains_key(*key)).cloned().collect();
            if !outsiders.is_empty() || everybody.is_empty() {
                partial.insert(workspace.clone(), outsiders);
            }
        }
        Ok(partial)
    }

    /// Takes the people and the names of channels in. Answers the channels.
    fn read_lists(
        &mut self,
        workspaces: &BTreeMap<String, WorkspaceFiles>,
        remarks: &mut Remarks,
    ) -> Result<Vec<ListedChannel>, ImportError> {
        let partial = self.read_people(workspaces, remarks)?;
        remarks.lacks_user_list = self.names.keys().is_empty();
        if remarks.lacks_user_list && !partial.is_empty() {
            let what = "channels that were public in only one of the workspaces become groups, which others cannot read";
            remarks.doubt(what.to_owned());
        }
        let mut channels = Vec::new();
        for (workspace, files) in workspaces {
            for (list, number) in files.lists(&ROOM_LISTS) {
                self.entries(number, |export, entry| {
                    let Some(id) = string(&entry, "id").or_else(|| string(&entry, "name")).map(str::to_owned)
                    else {
                        return remarks.doubt(format!("an entry of {list} has neither id nor name"));
                    };
                    string(&entry, "name").into_iter().for_each(|name| export.names.add_channel(&id, name));
                    remarks.count_unread(fields::SLACK, "channel", &entry);
                    if ["topic", "purpose"]
                        .iter()
                        .all(|field| entry.get(field).and_then(|it| string(it, "value")).is_some())
                    {
                        remarks.drop_field("channel", "purpose");
                    }
                    let is_public = channel::is_public(&entry, list);
                    let is_open = is_public && !partial.contains_key(workspace);
                    let outsiders = partial.get(workspace).filter(|_| is_public).cloned().unwrap_or_default();
                    let kind = match channel::is_direct(&entry, list) {
                        true => RoomKind::Direct,
                        false if is_open => RoomKind::Open,
                        false => RoomKind::Group,
                    };
                    channels.push(ListedChannel { id, entry, kind, outsiders, workspace: workspace.clone() });
                })?;
            }
        }
        Ok(channels)
    }

    /// Makes a room of each channel, and takes its folders out of the workspaces. Answers the folders that are claimed by
    /// several channels: they stay, since their messages might be shown to the wrong people.
    fn make_rooms(
        &mut self,
        channels: &[ListedChannel],
        workspaces: &mut BTreeMap<String, WorkspaceFiles>,
    ) -> BTreeSet<(String, String)> {
        let folders = |channel: &ListedChannel| {
            let names = string(&channel.entry, "name").into_iter().chain([channel.id.as_str()]);
            names.map(|name| (channel.workspace.clone(), folder_key(name))).collect::<Vec<_>>()
        };
        let (mut claimed, mut contested) = (HashMap::new(), BTreeSet::new());
        for channel in channels {
            for folder in folders(channel) {
                if *claimed.entry(folder.clone()).or_insert(&channel.id) != &channel.id {
                    contested.insert(folder);
                }
            }
        }
        // A channel that workspaces share is in the lists of each.
        let mut indexes = HashMap::new();
        for channel in channels {
            let index = *indexes.entry(&channel.id).or_insert(self.rooms.len());
            if index == self.rooms.len() {
                let room = channel::room(&channel.entry, &channel.id, channel.kind, &self.names);
                self.rooms.push(ExportedRoom { outsiders: Arc::clone(&channel.outsiders), ..room });
                let pins = value::list(&channel.entry, "pins").iter();
                self.pins.push(pins.filter_map(|pin| message::cid(&value::digits(pin, "id")?)).collect());
                self.days.push(Vec::new());
            }
            let Some((room, days)) = self.rooms.get_mut(index).zip(self.days.get_mut(index)) else {
                continue;
            };
            if room.kind == RoomKind::Open && channel.kind != RoomKind::Open {
                (room.kind, room.outsiders) = (RoomKind::Group, Arc::clone(&channel.outsiders));
            } else if channel.kind != RoomKind::Open && channel.outsiders.is_empty() {
                room.outsiders = Arc::default();
            }
            for (workspace, folder) in
                folders(channel).into_iter().filter(|folder| !contested.contains(folder))
            {
                days.extend(
                    workspaces
                        .get_mut(&workspace)
                        .and_then(|files| files.folders.remove(&folder))
                        .unwrap_or_default(),
                );
            }
            days.sort();
            room.parts = days.len();
        }
        contested
    }

    /// Names a folder that is not imported, with the number of its entries.
    fn leave_out(
        &mut self,
        days: Vec<usize>,
        why: &'static str,
        remarks: &mut Remarks,
    ) -> Result<(), ImportError> {
        let path = days.first().and_then(|number| self.files.names().get(*number));
        let name =
            one_line(path.and_then(|path| path.rsplit_once('/')).map_or("", |(folder, _)| folder), 200);
        remarks.folders.push(UnreadFolder { name, entries: self.count_entries(days)?, why });
        Ok(())
    }

    fn count_entries(&mut self, days: Vec<usize>) -> Result<u64, ImportError> {
        let mut entries = 0;
        for number in days {
            match self.files.text(number).and_then(|text| length("", &text)) {
                Ok(count) => entries += count,
                // It may be any file that somebody has uploaded.
                Err(ImportError::Malformed { .. } | ImportError::Text(_)) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(entries)
    }

    pub(super) fn rooms(&self) -> &[ExportedRoom] {
        &self.rooms
    }

    pub(super) fn person(&self, key: &str) -> ExportedPerson {
        self.names.of_user(key)
    }

    pub(super) fn people(&self) -> Vec<String> {
        self.names.keys()
    }

    /// The messages of one day.
    pub(super) fn messages(
        &mut self,
        index: usize,
        part: usize,
        remarks: &mut Remarks,
    ) -> Result<Vec<ExportedMessage>, ImportError> {
        let Some((_, number)) = self.days.get(index).and_then(|days| days.get(part)).cloned() else {
            return Ok(Vec::new());
        };
        let Some((kind, creator)) = self.rooms.get(index).map(|room| (room.kind, room.creator.clone()))
        else {
            return Ok(Vec::new());
        };
        if part == 0 {
            self.seen.clear();
            self.inside = creator.iter().map(|creator| (creator.clone(), true)).collect();
        }
        let mut messages = Vec::new();
        self.entries(number, |export, entry| {
            export.names.add_author(&entry);
            export.follow_members(&entry, kind);
            let mut of_message = Remarks::default();
            match message::read(&entry, &export.names, &mut of_message) {
                Ok(mut message) if export.seen.insert(message.cid.clone()) => {
                    message.is_pinned |=
                        export.pins.get(index).is_some_and(|pins| pins.contains(&message.cid));
                    remarks.count_unread(fields::SLACK, "message", &entry);
                    remarks.drop_details("previews of links", message::previews(&entry) as u64);
                    remarks.lost_reactions = remarks.lost_reactions.saturating_add(of_message.lost_reactions);
                    remarks.linked_files += of_message.linked_files;
                    remarks.lost_files += of_message.lost_files;
                    of_message.doubts.into_iter().for_each(|doubt| remarks.doubt(doubt));
                    let reactions: usize = message.reactions.iter().map(|(_, users)| users.len()).sum();
                    export.held_bytes += (message.text.capacity() + reactions * REACTION_BYTES) as u64;
                    messages.push(message);
                }
                Ok(_) => remarks.leave_out(LeftOut::Repeated),
                Err(why) => remarks.leave_out(why),
            }
        })?;
        messages.sort_by(|one, other| (one.at_ms, &one.cid).cmp(&(other.at_ms, &other.cid)));
        if self.days.get(index).is_some_and(|days| part + 1 == days.len()) {
            let lost = self.pins.get(index).map_or(0, |pins| pins.difference(&self.seen).count());
            remarks.drop_details(LOST_PINS, lost as u64);
        }
        if let Some(room) = self.rooms.get_mut(index)
            && room.member_list == MemberList::Missing
            && part + 1 == room.parts
        {
            let those = |wanted: bool| {
                self.inside.iter().filter(move |(_, is_in)| **is_in == wanted).map(|(key, _)| key.clone())
            };
            (room.members, room.member_list) =
                (those(true).collect(), MemberList::Partial { gone: those(false).collect() });
            if kind != RoomKind::Open {
                remarks.doubt(format!(
                    "{}: the export lists no members, so those who wrote and did not leave are",
                    room.title
                ));
            }
            room.members.sort_by_key(|member| creator.as_ref() != Some(member));
        }
        Ok(messages)
    }

    /// Whoever writes or joins is inside. Whoever leaves a public channel can still read it.
    fn follow_members(&mut self, entry: &Value, kind: RoomKind) {
        let Some(user) = string(entry, "user").filter(|_| string(entry, "bot_id").is_none()) else { return };
        match string(entry, "subtype").unwrap_or_default() {
            "channel_leave" | "group_leave" if kind != RoomKind::Open => {
                self.inside.insert(user.to_owned(), false);
            }
            "" | "channel_join" | "group_join" | "thread_broadcast" | "file_share" | "me_message" => {
                self.inside.insert(user.to_owned(), true);
            }
            _ => {}
        }
    }

    /// Reads a file that is a list, one entry after the other: as a tree it takes many times the memory of its text.
    fn entries(&mut self, number: usize, mut each: impl FnMut(&mut Self, Value)) -> Result<(), ImportError> {
        let (name, text) = (self.files.shown(number), self.files.text(number)?);
        if text.trim().is_empty() {
            return Err(ImportError::Malformed { file: name, why: "it is empty".to_owned() });
        }
        let limit = memory_max(self.files.bytes_max);
        self.held_bytes = text.len() as u64 + length(&name, &text)? * ENTRY_BYTES;
        check_memory(self.held_bytes, limit)
            .map_err(|why| ImportError::BadLine { place: name.clone(), why })?;
        let entries = parse::<Option<Vec<&RawValue>>>(&name, &text)?.unwrap_or_default();
        for (place, entry) in (1_u64..).zip(entries) {
            check_memory(self.held_bytes + memory_of(entry.get()), limit)
                .map_err(|why| ImportError::BadLine { place: format!("{name}, up to entry {place}"), why })?;
            // Slack cuts texts by length, also within an emoji.
            let whole = parse(&name, entry.get()).or_else(|_| parse(&name, &mended(entry.get())))?;
            each(self, whole);
        }
        Ok(())
    }
}

/// How many entries a list has. Counting them takes no memory.
fn length(file: &str, text: &str) -> Result<u64, ImportError> {
    Ok(parse::<Option<Vec<IgnoredAny>>>(file, text)?.map_or(0, |entries| entries.len() as u64))
}

fn parse<'a, T: Deserialize<'a>>(file: &str, text: &'a str) -> Result<T, ImportError> {
    serde_json::from_str(text)
        .map_err(|error| ImportError::Malformed { file: file.to_owned(), why: error.to_string() })
}

#[cfg(test)]
mod tests;
