//! What an import will do with each room and person, and what it must ask first. Nobody is to read more here than they
//! could there.

mod members;
mod namesakes;
mod team;

use std::collections::{BTreeSet, HashSet};

use anyhow::bail;
use jiff::tz::TimeZone;
use madang_cluster::Operator;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::row::{RoomKind, RoomLife};
use madang_rules::direct_room::direct_room;
use madang_rules::room::keyed_room;
use madang_service::service::import::{ImportRequest, client};

use super::args::ImportChoices;
use super::comparison::ChatComparison;
use super::dedup::{MessageDedup, NewCounts};
use super::logins::LoginPlan;
use super::people::ImportedPeople;
use super::present::PresentRoom;
use super::report::date;
use super::survey::{ExportSurvey, SurveyedRoom};
use crate::cli::output::{CommandEnd, note};
use crate::cli::patience::patiently;
use crate::import::{
    ChatExport, EXPORTER_NAMES, ExportedMessage, ExportedRoom, Remarks, one_line, other_room_id,
};
use crate::plural::counted;
pub(super) use members::MemberChanges;

/// Rooms in the place of one: chats that begin with the same message, and rooms that come anew.
const ALIKE_MAX: u32 = 10_000;
/// Messages of one room that are named because they are out of order.
const NAMED_MAX: usize = 10;
/// What repairs a room.
const ANEW: &str = "To repair the room, delete it and import with `--new-room`";

/// All that an import does.
pub(super) struct ImportPlan {
    /// In the order of the export.
    pub(super) rooms: Vec<RoomPlan>,
    pub(super) people: ImportedPeople,
    pub(super) logins: LoginPlan,
    pub(super) remarks: Remarks,
    /// What the operator must answer before anything is done.
    pub(super) questions: Vec<String>,
}

/// What becomes of one room.
pub(super) struct RoomPlan {
    /// Its room has the id and the kind that it has here; a new direct room gets its id from the accounts.
    pub(super) surveyed: SurveyedRoom,
    /// What the room here does not have yet.
    pub(super) new: NewCounts,
    pub(super) fate: RoomFate,
    /// How many of the new pins are dropped, the oldest first, since the room cannot have more.
    pub(super) surplus_pins: u64,
}

/// Where the messages of a room go.
pub(super) enum RoomFate {
    /// Into a new room.
    New,
    /// Into one that is here.
    Present {
        /// The messages that it has under other cids.
        reworded: HashSet<Cid>,
        /// `None`: it has never had members, and gets them like a new room.
        members: Option<MemberChanges>,
    },
    /// Nowhere: somebody has deleted the room here.
    Deleted,
    /// Nowhere, for this reason.
    LeftOut(String),
}

impl RoomPlan {
    pub(super) fn is_imported(&self) -> bool {
        matches!(self.fate, RoomFate::New | RoomFate::Present { .. })
    }
}

impl ImportPlan {
    /// Without a node, as for an empty cluster.
    pub(super) async fn make(
        node: Option<&Operator>,
        export: &mut ChatExport,
        survey: ExportSurvey,
        choices: &ImportChoices,
    ) -> anyhow::Result<Self> {
        let ExportSurvey { mut rooms, mut people, mut chosen, owner, mut remarks } = survey;
        let bulk_node = node.filter(|_| export.is_streamed());
        check_bulk(bulk_node, 0).await?;
        let logins = LoginPlan::find(node, export, (&mut people, &mut chosen), choices).await?;
        let people = ImportedPeople::forecast(node, people, &chosen, choices.taken_names).await?;
        if !people.forgotten().is_empty() {
            export.forget(people.forgotten());
            for (index, room) in rooms.iter_mut().enumerate() {
                let Some(again) = SurveyedRoom::read(export, index, &mut remarks)? else { continue };
                (room.whole, room.room.title) = (again.whole, again.room.title);
            }
        }
        let newest_ms = rooms.iter().filter_map(|room| Some(room.span_ms?.1)).max().unwrap_or_default();
        let plan = Self { rooms: Vec::new(), people, logins, remarks, questions: Vec::new() };
        let mut planner = RoomPlanner { node, export, choices, owner, newest_here_ms: 0, plan };
        for (index, surveyed) in rooms.into_iter().enumerate() {
            let room = planner.room(index, surveyed).await?;
            planner.plan.rooms.push(room);
        }
        let RoomPlanner { mut plan, export, newest_here_ms, .. } = planner;
        let imported = plan.rooms.iter().filter(|room| room.is_imported());
        check_bulk(bulk_node, imported.map(|room| room.new.file_bytes).sum()).await?;
        plan.doubt_member_changes(newest_ms < newest_here_ms);
        let is_unknown = |name: &&&str| plan.people.0.contains_key(**name) && !chosen.contains_key(**name);
        if let Some(name) = EXPORTER_NAMES.iter().find(is_unknown).filter(|_| !export.has_ids()) {
            plan.questions.push(format!(
                "KakaoTalk calls the person who saved this file `{name}`: say whose account that is, such as \
                 `--user {name}=minji`"
            ));
        }
        if plan.remarks.lacks_user_list && !choices.without_user_list {
            plan.questions.push(
                "the export has no list of people (users.json), so everybody would get a suspended account, perhaps \
                 with only Slack's id as its user name, which can never be changed.\nImport the whole export, or add \
                 `--without-user-list`"
                    .to_owned(),
            );
        }
        plan.questions.extend(plan.people.question_of_taken_names(plan.needed()));
        plan.ask_for_namesakes(node, export, &chosen, choices).await?;
        plan.warn_of_namesakes(choices);
        plan.warn_of_outsiders();
        plan.decide_logins(choices);
        Ok(plan)
    }

    /// Nothing in an export says when it was made. It is outdated if any of its rooms has a later message here than all
    /// of its own; otherwise only the operator knows.
    fn doubt_member_changes(&mut self, is_outdated: bool) {
        for planned in &mut self.rooms {
            let (room, RoomFate::Present { members: Some(changes), .. }) =
                (&planned.surveyed.room, &mut planned.fate)
            else {
                continue;
            };
            if changes.is_any() && is_outdated {
                *changes = MemberChanges::default();
                self.remarks.doubt(format!(
                    "{}: its members stay as they are, since a newer export was imported",
                    room.title
                ));
            } else if changes.is_any() && room.kind == RoomKind::Group {
                let what =
                    "its members change. If this export is older than the previous one, add `--keep-members`";
                self.remarks.doubt(format!("{}: {what}", room.title));
            }
        }
    }

    /// The keys of those who need an account.
    pub(super) fn needed(&self) -> BTreeSet<&String> {
        self.rooms.iter().filter(|room| room.is_imported()).flat_map(|room| &room.surveyed.people).collect()
    }

    /// A script learns by the exit code that whole rooms or folders are missing.
    pub(super) fn end(&self) -> CommandEnd {
        let is_lost =
            |room: &RoomPlan| matches!(room.fate, RoomFate::LeftOut(_)) && room.surveyed.whole.messages > 0;
        let has_loss =
            self.rooms.iter().any(is_lost) || self.remarks.folders.iter().any(|folder| folder.entries > 0);
        if !has_loss {
            return CommandEnd::Done;
        }
        note("Whole folders or rooms are left out: the report names them under \"Left out\".\n");
        CommandEnd::Unhealthy
    }
}

/// Errors: the cluster takes no bulk export with so many bytes of files.
async fn check_bulk(node: Option<&Operator>, file_bytes: u64) -> anyhow::Result<()> {
    if let Some(node) = node {
        patiently(async || client::carry_out(node, &ImportRequest::CheckBulk(file_bytes)).await).await?;
    }
    Ok(())
}

/// The id of the direct room of a room's two members, unless two people there are one here.
pub(super) fn direct_id(room: &ExportedRoom, people: &ImportedPeople) -> Option<RoomId> {
    let (RoomKind::Direct, [one, other]) = (room.kind, room.members.as_slice()) else { return None };
    let is_one_person = one == other;
    let (one, other) = people.account(one).zip(people.account(other))?;
    (is_one_person || one != other).then(|| direct_room(&one, &other))
}

struct RoomPlanner<'a> {
    node: Option<&'a Operator>,
    export: &'a mut ChatExport,
    choices: &'a ImportChoices,
    /// The key of `--owner`.
    owner: Option<String>,
    /// When the last imported message was said, of all rooms so far that are here.
    newest_here_ms: u64,
    plan: ImportPlan,
}

impl RoomPlanner<'_> {
    async fn room(&mut self, index: usize, mut surveyed: SurveyedRoom) -> anyhow::Result<RoomPlan> {
        let room = &mut surveyed.room;
        let found = if self.export.has_ids() {
            self.keep_products_apart(room);
            self.find_by_id(room).await?
        } else {
            self.find_chat(index, room).await?
        };
        self.complete(room, found.as_ref().map(|(present, _)| present));
        let (fate, new) = match found {
            Some((present, _)) if present.head.life == RoomLife::Deleted => {
                (RoomFate::Deleted, NewCounts::default())
            }
            Some((present, reworded)) => self.present_room(index, room, &present, reworded).await?,
            None => (self.new_room(room), surveyed.whole),
        };
        surveyed.people.extend(surveyed.room.members.iter().cloned());
        let mut plan = RoomPlan { surveyed, new, fate, surplus_pins: 0 };
        self.fit_pins_and_admins(&mut plan).await?;
        if plan.is_imported() && new.made_roots > 0 {
            let (title, roots) = (&plan.surveyed.room.title, counted(new.made_roots, "thread", "threads"));
            self.plan.remarks.doubt(format!(
                "{title}: {roots} began before the export; a placeholder stands for each missing first message"
            ));
        }
        Ok(plan)
    }

    fn new_room(&mut self, room: &mut ExportedRoom) -> RoomFate {
        if self.is_undescribed(room) && room.parts == 0 {
            return RoomFate::LeftOut("the export has only its name".to_owned());
        }
        let people = &self.plan.people;
        room.members.retain(|key| people.living_account(key).is_some());
        if room.kind == RoomKind::Direct && direct_id(room, people).is_none() {
            room.kind = RoomKind::Group;
        }
        match (room.members.is_empty() && room.keyed.is_none(), room.kind, room.life) {
            (false, ..) | (_, RoomKind::Open, RoomLife::Live) => RoomFate::New,
            (_, RoomKind::Open, _) => {
                let what =
                    "is archived and has no member, so only the staff finds it; `--owner NAME` gives it one";
                self.plan.remarks.doubt(format!("{} {what}", room.title));
                RoomFate::New
            }
            _ if self.lacks_members(room) || !room.outsiders.is_empty() => {
                RoomFate::LeftOut("it has no member; `--owner NAME` gives it one".to_owned())
            }
            _ => RoomFate::LeftOut("nobody is left in it who may read it".to_owned()),
        }
    }

    /// Counts what the room lacks, and names what will stand behind newer messages.
    async fn count_new(
        &mut self,
        index: usize,
        room: &ExportedRoom,
        present: &PresentRoom,
        reworded: HashSet<Cid>,
    ) -> anyhow::Result<NewCounts> {
        let Some(node) = self.node else { return Ok(NewCounts::default()) };
        let mut dedup = MessageDedup::behind(self.export, &present.messages, reworded)?;
        let (first_ms, last_ms) = present.span_ms().unwrap_or_default();
        self.newest_here_ms = self.newest_here_ms.max(last_ms);
        // The node remembers what retention has removed, and does not take it again.
        let is_kept = |message: &ExportedMessage| !present.head.has_expired || message.at_ms >= first_ms;
        let (zone, mut older, mut named) =
            (self.choices.time_zone.clone().unwrap_or(TimeZone::UTC), 0, Vec::new());
        let people = &self.plan.people;
        for part in 0..room.parts {
            let messages = self.export.messages(index, part, &mut Remarks::default())?;
            let messages = dedup.lacking((node, present.id), people, messages).await?;
            for message in messages.into_iter().filter(is_kept) {
                older += usize::from(message.at_ms < last_ms);
                if named.len() < older.min(NAMED_MAX) {
                    let by = people.0.get(&message.by).map_or("", |planned| &planned.person.display_name);
                    named.push(format!(
                        "{} {by} `{}`",
                        date(message.at_ms, &zone),
                        one_line(&message.text, 30)
                    ));
                }
                dedup.count(message);
            }
        }
        if older > 0 {
            let (title, named, more) =
                (&room.title, named.join(", "), if older > NAMED_MAX { ", …" } else { "" });
            let older = counted(older, "new message is", "new messages are");
            self.plan.remarks.doubt(format!(
                "{title}: {older} older than its last imported one, but will come behind it: {named}{more}"
            ));
        }
        Ok(dedup.counts)
    }

    async fn present_room(
        &mut self,
        index: usize,
        room: &mut ExportedRoom,
        present: &PresentRoom,
        reworded: HashSet<Cid>,
    ) -> anyhow::Result<(RoomFate, NewCounts)> {
        let new = self.count_new(index, room, present, reworded.clone()).await?;
        room.id = present.id;
        let is_wider = present.head.kind == RoomKind::Open && room.kind != RoomKind::Open;
        let is_of_two = |user: &UserId| {
            room.members.iter().any(|key| self.plan.people.account(key).as_ref() == Some(user))
        };
        let has_third = room.kind == RoomKind::Direct && !present.members.iter().all(is_of_two);
        if present.head.kind == RoomKind::Direct || room.kind == RoomKind::Direct {
            room.kind = present.head.kind;
        }
        let ImportPlan { people, remarks, .. } = &mut self.plan;
        let (mut changes, mut readers) = (MemberChanges::default(), None);
        if is_wider && present.was_opened() && !room.outsiders.is_empty() {
            let what = "it is open to people outside its team; `--public-channels open` accepts that";
            readers = Some(what.to_owned());
        } else if is_wider && present.was_opened() {
            readers =
                Some(format!("it is open to everybody in madang, but was private in the source. {ANEW}"));
        } else if has_third {
            readers = Some(
                "it has more members in madang than the two people of the original conversation".to_owned(),
            );
        } else if !self.choices.keep_members && present.was_opened() {
            changes = MemberChanges::between(room, present, people);
            readers = present.head.has_expired.then(|| changes.hold_back(room, people, remarks)).flatten();
        }
        let is_accepted = self.choices.keep_members || self.choices.into.is_some() || new.messages == 0;
        match readers {
            Some(why) if !is_accepted => {
                let why = format!("{why}. `--keep-members` imports its new messages anyway");
                return Ok((RoomFate::LeftOut(why), new));
            }
            Some(why) => remarks.doubt(format!("{}: {why}", room.title)),
            None => {}
        }
        Ok((RoomFate::Present { reworded, members: present.was_opened().then_some(changes) }, new))
    }

    async fn read(&self, id: RoomId) -> anyhow::Result<Option<PresentRoom>> {
        match self.node {
            Some(node) => PresentRoom::read(node, id, self.export).await,
            None => Ok(None),
        }
    }

    /// Earlier releases made groups of direct messages, and these stay. A room that comes anew after its deletion gets
    /// the next id.
    async fn find_by_id(
        &self,
        room: &mut ExportedRoom,
    ) -> anyhow::Result<Option<(PresentRoom, HashSet<Cid>)>> {
        let mut alike = self.begin_alike(room).await?;
        // A product that has deleted a room and used its key again does not want the old messages back.
        if room.keyed.is_some() && !self.choices.new_room && alike.len() > 1 {
            alike.pop_if(|last| last.span_ms().is_none());
        }
        let found = match alike.pop() {
            Some(last) if last.head.life != RoomLife::Deleted || !self.choices.new_room => Some(last),
            _ => match direct_id(room, &self.plan.people) {
                Some(id) => self.read(id).await?,
                None => None,
            },
        };
        Ok(found.map(|present| (present, HashSet::new())))
    }

    /// The room that holds a chat without ids, and the messages that it has under other cids. Without one, `room` gets
    /// an id that is free.
    async fn find_chat(
        &mut self,
        index: usize,
        room: &mut ExportedRoom,
    ) -> anyhow::Result<Option<(PresentRoom, HashSet<Cid>)>> {
        let (mut alike, mut shifted) = (Vec::new(), Vec::new());
        if let Some(id) = self.choices.into.filter(|_| self.node.is_some()) {
            let Some(present) = self.read(id).await? else { bail!("--into: there is no room {id}") };
            alike.push(present);
        } else {
            alike = self.begin_alike(room).await?;
            for id in self.export.shifted_ids().iter().filter(|id| !room.earlier_ids.contains(id)) {
                alike.extend(self.read(*id).await?);
                shifted.push(*id);
            }
        }
        let mut chat = Vec::new();
        for part in (0..room.parts).filter(|_| !alike.is_empty()) {
            chat.extend(self.export.messages(index, part, &mut Remarks::default())?);
        }
        let (people, is_named) = (&self.plan.people, self.choices.into.is_some());
        let compare = |present| (ChatComparison::of(&chat, &present, |key| people.account(key)), present);
        let mut compared: Vec<(ChatComparison, PresentRoom)> = alike.into_iter().map(compare).collect();
        compared
            .retain(|(comparison, present)| comparison.shared_authors >= 2 || !shifted.contains(&present.id));
        let same = compared.iter().position(|(comparison, present)| {
            present.head.life != RoomLife::Deleted && comparison.is_same_chat(&room.title, present)
        });
        let living = compared.iter().position(|(_, present)| present.head.life != RoomLife::Deleted);
        let is_open = same.is_none() && !is_named;
        if compared.is_empty() || (is_open && self.choices.new_room) {
            return Ok(None);
        }
        let (comparison, present) = compared.swap_remove(same.or(living).unwrap_or_default());
        if present.head.life == RoomLife::Deleted {
            let what = "a room that began with the same message was deleted here; if that was another chat, add `--new-room`";
            self.plan.remarks.doubt(what.to_owned());
        } else {
            self.tell_differences(&comparison, &present, is_open);
        }
        Ok(Some((present, comparison.reworded)))
    }

    /// The rooms that were made under this id, and under those that follow it. Gives `room` the first id that none of them has.
    async fn begin_alike(&self, room: &mut ExportedRoom) -> anyhow::Result<Vec<PresentRoom>> {
        let (mut alike, first) = (Vec::new(), room.id);
        for id in room.earlier_ids.iter().filter(|id| **id != first) {
            alike.extend(self.read(*id).await?);
        }
        for number in 2..ALIKE_MAX {
            let Some(present) = self.read(room.id).await? else { return Ok(alike) };
            alike.push(present);
            room.id = match room.keyed.as_ref().and_then(|row| row.key.as_ref()) {
                Some(key) => keyed_room(key, number - 1),
                None => other_room_id(first, number),
            };
        }
        bail!("{ALIKE_MAX} rooms were already created for `{}`, which is the maximum", room.title)
    }

    /// `is_open`: whether the room may hold another chat.
    fn tell_differences(&mut self, comparison: &ChatComparison, present: &PresentRoom, is_open: bool) {
        let (id, title) = (present.id, &present.head.title);
        let ChatComparison { renamed, only_there, only_here, .. } = comparison;
        let differ = format!(
            "{} missing from the room although it covers that time, and {} not in the export",
            counted(only_there, "message of the export is", "messages of the export are"),
            counted(only_here, "message of the room is", "messages of the room are")
        );
        if is_open && renamed.is_empty() {
            self.plan.questions.push(format!(
                "the room `{title}` ({id}) begins with the same message, but may be another chat: {differ}.\nIf it \
                 is the same chat, add `--into {id}`; otherwise add `--new-room`"
            ));
        } else if only_there + only_here > 0 {
            self.plan.remarks.doubt(format!(
                "{title}: {differ}. New messages are added at the end of the room; an earlier version may have \
                 imported them under another date. {ANEW}"
            ));
        }
        for (key, user) in renamed {
            let name = self.plan.people.0.get(key).map_or(key, |planned| &planned.person.display_name);
            let what = format!("the room `{title}` has the messages of `{name}` from the account {user}");
            match self.choices.into {
                Some(_) => self.plan.remarks.doubt(format!("{what}; they are not imported again")),
                None => self.plan.questions.push(format!(
                    "{what}.\nIf that is the same person, add `--user '{name}={user}'`, or `--into {id}` to keep two \
                     accounts. If it is another chat, add `--new-room`"
                )),
            }
        }
    }
}
