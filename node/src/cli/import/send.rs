//! Carries a plan out: makes the accounts, and turns the rooms of another program into steps.

use std::collections::BTreeSet;
use std::io::{self, Read};

use madang_cluster::Operator;
use madang_model::id::{FileId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::{Content, Feature, Media, MediaPlace, Role, RoomChange, RoomKind, Switch};
use madang_rules::command::{ImportItem, MergedMember, RoomFinish, RoomStart};
use madang_service::service::import::{RoomOutcome, RoomStep};

use super::dedup::MessageDedup;
use super::lanes::{self, RoomSource};
use super::people::ImportedPeople;
use super::plan::{ImportPlan, MemberChanges, RoomFate, RoomPlan, direct_id};
use super::present::PresentRoom;
use super::spool::{RoomSpool, SpooledRoom};
use crate::cli::output::note;
use crate::import::{ChatExport, ExportedFile, ExportedRoom, Remarks};
use crate::plural::counted;

/// Makes the accounts, then the rooms. Afterwards the plan says what has happened.
pub(super) async fn all(
    node: &Operator,
    export: &mut ChatExport,
    plan: &mut ImportPlan,
) -> anyhow::Result<()> {
    let needed: Vec<String> = plan.needed().into_iter().cloned().collect();
    plan.note_addresses(node).await?;
    plan.people.create(node, &needed.iter().collect::<BTreeSet<_>>()).await?;
    plan.grant_logins(node).await?;

    let mut spool = RoomSpool::new()?;
    for (index, planned) in plan.rooms.iter_mut().enumerate().filter(|(_, room)| room.is_imported()) {
        let room = &mut planned.surveyed.room;
        if matches!(planned.fate, RoomFate::New) {
            room.id = direct_id(room, &plan.people).unwrap_or(room.id);
        }
        let spooled = SpooledRoom { id: room.id, name: room.title.clone(), index, is_deleted: false };
        let mut writer = StepWriter { node, people: &plan.people, spool: &mut spool };
        planned.new.messages = writer.room(export, index, planned).await?;
        spool.end_room(&spooled)?;
    }
    lanes::send(node, spool, &mut PlannedRooms { export, rooms: &mut plan.rooms }).await
}

struct PlannedRooms<'a> {
    export: &'a mut ChatExport,
    rooms: &'a mut [RoomPlan],
}

impl RoomSource for PlannedRooms<'_> {
    fn file(&mut self, file: &ExportedFile) -> io::Result<Box<dyn Read + '_>> {
        self.export.file(file)
    }

    fn done(&mut self, room: &SpooledRoom, outcome: RoomOutcome) {
        let total = self.rooms.len();
        let Some(planned) = self.rooms.get_mut(room.index) else { return };
        match outcome {
            // The node also counts placeholders, and each part of a message that it has to cut.
            RoomOutcome::Merged(counts) => planned.new.messages = planned.new.messages.min(counts.added),
            RoomOutcome::Gone => planned.fate = RoomFate::Deleted,
            RoomOutcome::Refused(why) => planned.fate = RoomFate::LeftOut(why),
        }
        let messages = counted(planned.surveyed.whole.messages, "message", "messages");
        note(&format!(
            "{}/{total} {}: {messages}, {} new\n",
            room.index + 1,
            room.name,
            planned.new.messages
        ));
    }
}

struct StepWriter<'a> {
    node: &'a Operator,
    people: &'a ImportedPeople,
    spool: &'a mut RoomSpool,
}

impl StepWriter<'_> {
    /// Returns how many of the room's messages may be new.
    async fn room(&mut self, export: &mut ChatExport, index: usize, plan: &RoomPlan) -> anyhow::Result<u64> {
        let room = &plan.surveyed.room;
        let changes = match &plan.fate {
            RoomFate::Present { members, .. } => members.as_ref(),
            _ => None,
        };
        // Before the messages, which those who go must not get.
        match changes {
            Some(changes) => self.change_members(room, changes)?,
            None => self.spool.item(ImportItem::Start(Box::new(self.start(plan)?)))?,
        }
        let new = self.messages(export, index, plan).await?;
        if changes.is_none() && room.kind != RoomKind::Direct {
            self.admit(room)?;
        }
        self.spool.item(ImportItem::Finish(Box::new(finish(room))))?;
        Ok(new)
    }

    async fn messages(
        &mut self,
        export: &mut ChatExport,
        index: usize,
        plan: &RoomPlan,
    ) -> anyhow::Result<u64> {
        let room = &plan.surveyed.room;
        let mut dedup = match &plan.fate {
            RoomFate::Present { reworded, .. } if !export.is_streamed() => {
                let present =
                    PresentRoom::read(self.node, room.id, export).await?.map(|present| present.messages);
                MessageDedup::behind(export, &present.unwrap_or_default(), reworded.clone())?
            }
            _ => MessageDedup::new(export)?,
        };
        let mut surplus_pins = 0..plan.surplus_pins;
        for part in 0..room.parts {
            let mut messages = export.messages(index, part, &mut Remarks::default())?;
            if !matches!(plan.fate, RoomFate::New) {
                messages = dedup.lacking((self.node, room.id), self.people, messages).await?;
            }
            for mut message in messages {
                message.is_pinned = message.is_pinned && surplus_pins.next().is_none();
                let file = message.file.take();
                for mut message in dedup.new_messages(message, |key| self.people.account(key)) {
                    if file.is_some() {
                        message.content = picture_or_file();
                    }
                    self.spool.message(message, file.clone())?;
                }
            }
        }
        Ok(dedup.counts.messages)
    }

    fn start(&self, plan: &RoomPlan) -> anyhow::Result<RoomStart> {
        let room = &plan.surveyed.room;
        let first_ms = plan.surveyed.span_ms.map_or(u64::MAX, |(first_ms, _)| first_ms);
        let creator =
            if room.kind == RoomKind::Direct { room.members.first() } else { room.creator.as_ref() };
        let creator = match creator.and_then(|key| self.people.account(key)) {
            Some(creator) => creator,
            None if room.keyed.is_some() => UserId::of_server(),
            None => UserId::parse(OPERATOR_NAME)?,
        };
        let mut start = RoomStart {
            kind: room.kind,
            pair: None,
            creator,
            title: String::new(),
            topic: String::new(),
            created_ms: room.created_ms.unwrap_or(first_ms).min(first_ms),
            server: room.keyed.clone(),
        };
        if room.kind == RoomKind::Direct {
            let users = || room.members.iter().filter_map(|key| self.people.account(key));
            start.pair = users().min().zip(users().max());
        } else {
            start.title.clone_from(&room.title);
            start.topic.clone_from(&room.topic);
        }
        Ok(start)
    }

    /// The first member becomes the owner. The admins follow, so that an import which is cut short has given them their roles.
    fn admit(&mut self, room: &ExportedRoom) -> io::Result<()> {
        let (admins, mut members) = (self.accounts(&room.admins), self.accounts(&room.members));
        if let Some((_, others)) = members.split_first_mut() {
            others.sort_by_key(|user| !admins.contains(user));
        }
        members.dedup();
        for user in members {
            let role = if admins.contains(&user) { Role::Admin } else { Role::Member };
            self.spool.item(ImportItem::Member(Box::new(MergedMember::plain(user, role))))?;
        }
        Ok(())
    }

    fn change_members(&mut self, room: &ExportedRoom, changes: &MemberChanges) -> io::Result<()> {
        let entering = self.accounts(&changes.entering);
        for user in &entering {
            self.spool.item(ImportItem::Member(Box::new(MergedMember::plain(user.clone(), Role::Member))))?;
        }
        // If the owner goes: the export's choice, else anybody. The last one to go needs nobody.
        let inside: BTreeSet<&UserId> = changes.staying.iter().chain(&entering).collect();
        let successor = self.accounts(&room.members).into_iter().find(|user| inside.contains(user));
        let successor = successor.or_else(|| changes.staying.first().or(changes.leaving.last()).cloned());
        for user in &changes.leaving {
            self.spool.step(RoomStep::Leave { user: user.clone(), successor: successor.clone() })?;
        }
        Ok(())
    }

    fn accounts(&self, keys: &[String]) -> Vec<UserId> {
        keys.iter().filter_map(|key| self.people.living_account(key)).collect()
    }
}

/// A public channel can be read before joining.
fn finish(room: &ExportedRoom) -> RoomFinish {
    let mut change = RoomChange { title: Some(room.title.clone()), ..RoomChange::default() };
    if room.kind == RoomKind::Open {
        change.features.push((Feature::Preview, Switch::On));
    }
    RoomFinish {
        kind: room.kind,
        life: room.life,
        change,
        sort_title: String::new(),
        terms: Vec::new(),
        is_update: false,
    }
}

/// The node fills it in, and makes a file of it unless it is a picture.
fn picture_or_file() -> Content {
    Content::Image(Media {
        place: MediaPlace::File(FileId([0; 16])),
        name: String::new(),
        mime: String::new(),
        bytes: None,
        width: None,
        height: None,
        duration_ms: None,
        waveform: Vec::new(),
    })
}
