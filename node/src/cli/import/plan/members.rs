//! How a later export changes the members of a room. What people have decided here stays.

use std::collections::HashSet;

use madang_model::id::UserId;
use madang_model::row::RoomKind;

use crate::cli::import::people::ImportedPeople;
use crate::cli::import::present::PresentRoom;
use crate::import::{ExportedRoom, MemberList, Remarks, some_of};

/// Who comes and who goes.
#[derive(Debug, Default, PartialEq, Eq)]
pub(in crate::cli::import) struct MemberChanges {
    /// By their keys, since they may have no account yet.
    pub(in crate::cli::import) entering: Vec<String>,
    /// Only of groups: whoever leaves an open room can come back.
    pub(in crate::cli::import) leaving: Vec<UserId>,
    /// Members there who have left or were removed here.
    pub(in crate::cli::import) kept_out: Vec<UserId>,
    /// Those who are in the room and stay.
    pub(in crate::cli::import) staying: Vec<UserId>,
}

impl MemberChanges {
    pub(super) fn between(room: &ExportedRoom, present: &PresentRoom, people: &ImportedPeople) -> Self {
        if present.head.kind == RoomKind::Direct {
            return Self::default();
        }
        let accounts = |keys: &[String]| -> HashSet<UserId> {
            keys.iter().filter_map(|key| people.account(key)).collect()
        };
        let (wanted, here) = (accounts(&room.members), present.members.iter().collect::<HashSet<_>>());
        let gone = match &room.member_list {
            MemberList::Whole => present.members.iter().cloned().collect(),
            MemberList::Missing => HashSet::new(),
            MemberList::Partial { gone } => accounts(gone),
        };
        let is_new = |user: UserId| !here.contains(&user) && !present.came_or_went.contains(&user);
        let entering = room.members.iter().filter(|key| people.living_account(key).is_some_and(is_new));
        let (leaving, staying) = present.members.iter().cloned().partition(|user| {
            let is_gone =
                gone.contains(user) && !wanted.contains(user) && !present.came_or_went.contains(user);
            is_gone && present.head.kind == RoomKind::Group
        });
        let all = room.members.iter().filter_map(|key| people.living_account(key));
        let kept_out =
            all.filter(|user| !here.contains(user) && present.came_or_went.contains(user)).collect();
        Self { entering: entering.cloned().collect(), leaving, kept_out, staying }
    }

    /// Whether anybody comes or goes.
    pub(super) fn is_any(&self) -> bool {
        !self.entering.is_empty() || !self.leaving.is_empty()
    }

    /// Takes the changes back, for a room whose log no longer says who came and went. Answers who would then read what
    /// they should not.
    pub(super) fn hold_back(
        &mut self,
        room: &ExportedRoom,
        people: &ImportedPeople,
        remarks: &mut Remarks,
    ) -> Option<String> {
        let Self { entering, leaving, .. } = std::mem::take(self);
        let why = "retention has removed the record of who joined and left this room";
        if !entering.is_empty() {
            let names = some_of(entering.iter().filter_map(|key| Some(people.account(key)?.to_string())));
            remarks.doubt(format!("{}: not made members, since {why}: {names}", room.title));
        }
        let names = some_of(leaving.iter().map(UserId::as_str));
        (!leaving.is_empty())
            .then(|| format!("members whom the export does not list stay in the room, since {why}: {names}"))
    }
}
