//! A room's kind, admins and pins, and rooms that a part of an export only names.

use std::collections::BTreeSet;

use madang_model::row::{RoomKind, RoomLife};
use madang_rules::room::PINS_MAX;
use madang_service::service::import::client;

use super::{ANEW, ImportPlan, RoomFate, RoomPlan, RoomPlanner};
use crate::cli::import::args::ImportChoices;
use crate::cli::import::people::{AccountSource, request};
use crate::cli::import::present::PresentRoom;
use crate::cli::patience::patiently;
use crate::import::{ExportedRoom, MemberList, PersonKind, some_of};
use crate::plural::counted;

impl RoomPlan {
    /// Whether this import gives the room its kind and its first members.
    fn is_opened_now(&self) -> bool {
        matches!(self.fate, RoomFate::New | RoomFate::Present { members: None, .. })
    }
}

impl ImportPlan {
    /// Names those whom no line describes, and who get a new account beside the one with their name.
    pub(super) fn warn_of_namesakes(&mut self, choices: &ImportChoices) {
        let people = self.needed().into_iter().filter_map(|key| self.people.0.get(key));
        let renamed = people.filter(|planned| {
            (planned.person.kind, planned.source) == (PersonKind::Undescribed, AccountSource::New)
                && request(&planned.person, None).possible_names().first() != Some(&planned.account)
        });
        let names = some_of(renamed.map(|planned| &planned.person.display_name));
        if choices.taken_names.is_none() && !names.is_empty() {
            self.remarks.warn(format!(
                "users whom no line describes get new accounts, since their names are taken: {names}. If they are the \
                 same people, add `--taken-names use`"
            ));
        }
    }

    pub(super) fn warn_of_outsiders(&mut self) {
        let rooms =
            self.rooms.iter().filter(|planned| planned.is_opened_now()).map(|planned| &planned.surveyed.room);
        let closed: Vec<_> =
            rooms.filter(|room| room.kind == RoomKind::Group && !room.outsiders.is_empty()).collect();
        if closed.is_empty() {
            return;
        }
        let keys: BTreeSet<&String> = closed.iter().flat_map(|room| room.outsiders.iter()).collect();
        let names =
            some_of(keys.into_iter().filter_map(|key| Some(&self.people.0.get(key)?.person.display_name)));
        let channels = counted(closed.len(), "public channel", "public channels");
        let what = format!(
            "people outside the team could not join {channels}: {names}. A room's kind can never be changed"
        );
        let open = "`--public-channels open` makes open rooms, which these people can read too";
        self.remarks.warn(format!("{what}. This import makes groups; {open}"));
    }
}

impl RoomPlanner<'_> {
    pub(super) fn is_undescribed(&self, room: &ExportedRoom) -> bool {
        self.export.is_streamed() && room.member_list == MemberList::Missing
    }

    pub(super) fn lacks_members(&self, room: &ExportedRoom) -> bool {
        self.export.is_streamed()
            && room.member_list != MemberList::Whole
            && room.members.is_empty()
            && room.keyed.is_none()
    }

    /// A conversation of a product's users is not that of other people with their names.
    pub(super) fn keep_products_apart(&self, room: &mut ExportedRoom) {
        let mut members = room.members.iter().filter_map(|key| self.plan.people.0.get(key));
        if members.any(|planned| planned.person.subject.is_some()) {
            room.earlier_ids.clear();
        }
    }

    /// Takes what the export does not say from the room that is here, or else from the operator.
    pub(super) fn complete(&mut self, room: &mut ExportedRoom, present: Option<&PresentRoom>) {
        let is_opened = present.is_some_and(PresentRoom::was_opened);
        if !is_opened && self.lacks_members(room) {
            room.members.extend(self.owner.clone());
        }
        let Some(head) = present.map(|present| &present.head).filter(|head| head.life != RoomLife::Deleted)
        else {
            return;
        };
        if self.is_undescribed(room) {
            (room.kind, room.life, room.title) = (head.kind, head.life, head.title.clone());
        } else if is_opened && (head.kind, room.kind) == (RoomKind::Group, RoomKind::Open) {
            self.plan.remarks.doubt(format!("{}: it was public, but stays a group here. {ANEW}", room.title));
        } else if !is_opened && head.kind == RoomKind::Open && !room.outsiders.is_empty() {
            room.kind = RoomKind::Open;
        }
    }

    /// Pins come only with their messages, and admins only with a room's first members, so that a later import undoes
    /// nothing that people have decided here.
    pub(super) async fn fit_pins_and_admins(&mut self, planned: &mut RoomPlan) -> anyhow::Result<()> {
        if !planned.is_imported() {
            return Ok(());
        }
        let (id, all, new) = (planned.surveyed.room.id, planned.surveyed.whole.pins, planned.new.pins);
        let here = match self.node.filter(|_| all > 0) {
            Some(node) => patiently(async || client::pins(node, id).await).await?,
            None => 0,
        };
        planned.surplus_pins = (here + new).saturating_sub(PINS_MAX as u64);
        let remarks = &mut self.plan.remarks;
        remarks
            .drop_details(&format!("older pins, since a room has at most {PINS_MAX}"), planned.surplus_pins);
        remarks.drop_details("pins of messages that were imported earlier", all.saturating_sub(new + here));
        let gives_roles = planned.is_opened_now();
        let room = &mut planned.surveyed.room;
        let admins = BTreeSet::from_iter(std::mem::take(&mut room.admins));
        let admins =
            room.members.iter().skip(usize::from(room.keyed.is_none())).filter(|key| admins.contains(*key));
        if gives_roles {
            room.admins = admins.cloned().collect();
        } else {
            remarks.drop_details("channel admins whose roles stay as they are here", admins.count() as u64);
        }
        Ok(())
    }
}
