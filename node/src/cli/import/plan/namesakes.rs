//! A name alone never makes two people one account, or two channels one room: whoever had the name before would read the
//! rooms of both. Mail addresses show who is who, and a message that is here already shows that an export is of the same server.

use std::collections::{BTreeSet, HashMap};

use madang_cluster::Operator;
use madang_model::id::{IdentityId, UserId};
use madang_model::row::RoomKind;
use madang_service::service::import::{AddressMatch, ExportedAddress, PEOPLE_AT_ONCE_MAX, client};

use super::{ImportPlan, RoomFate, RoomPlan};
use crate::cli::import::args::{ImportChoices, TakenNamesChoice};
use crate::cli::import::people::{AccountSource, PlannedPerson};
use crate::cli::operator::stopped;
use crate::cli::patience::patiently;
use crate::import::{ChatExport, PersonKind, some_of};

/// What keeps an export apart from earlier ones.
const APART: &str = "add `--source NAME` with a name of your choice, also to its later exports";

/// How an export relates to what earlier imports have brought.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ExportOrigin {
    /// Some of its messages are here.
    Known,
    /// It may be of another server or chat.
    Unknown,
}

/// Why somebody may not be the person of the account that has the same name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NamesakeDoubt {
    OtherAddress,
    OnlyName,
}

impl ImportPlan {
    /// Asks about those who would get the account of an earlier import or of `--taken-names use`, and about channels that would
    /// get new readers, where that may be a namesake's. `chosen` has those whom the operator has named one by one.
    pub(super) async fn ask_for_namesakes(
        &mut self,
        node: Option<&Operator>,
        export: &ChatExport,
        chosen: &HashMap<String, UserId>,
        choices: &ImportChoices,
    ) -> anyhow::Result<()> {
        if choices.same_people {
            return Ok(());
        }
        let origin = self.origin(export);
        let keys = self.needed().into_iter().filter(|key| !chosen.contains_key(*key));
        let people: Vec<&PlannedPerson> = keys
            .filter_map(|key| self.people.0.get(key))
            .filter(|planned| is_known_by_name(planned))
            .collect();
        let matches = compare_addresses(node, &people).await?;
        let mut with_other_address = BTreeSet::new();
        let mut with_only_name = BTreeSet::new();
        for planned in people {
            let found = matches.get(&planned.person.identity).copied();
            // KakaoTalk has no addresses at all.
            let found = if export.has_ids() { found } else { Some(AddressMatch::Unknown) };
            let doubt = found.and_then(|found| doubt(planned.source, found, origin));
            let name = &planned.person.user_name;
            if planned.person.login.has_other_mail || doubt == Some(NamesakeDoubt::OtherAddress) {
                with_other_address.insert(name.clone());
            } else if doubt.is_some() && choices.taken_names != Some(TakenNamesChoice::Use) {
                with_only_name.insert(name.clone());
            }
        }
        if !with_other_address.is_empty() {
            self.questions.push(format!(
                "these people have another mail address than the account or the earlier export with their name: {}\nIf \
                 the export is of another server, import it by itself and {APART}. `--user NAME=ACCOUNT` decides it for \
                 one person; `madang user add` makes an account. If only the addresses have changed, add `--same-people`",
                some_of(with_other_address)
            ));
        }
        if !with_only_name.is_empty() {
            self.questions.push(format!(
                "an earlier import had people with these names, and nothing shows that they are the same: {}\nIf they \
                 are, add `--taken-names use`. If not, {APART}. `--user NAME=ACCOUNT` decides it for one person",
                some_of(with_only_name)
            ));
        }
        if export.is_streamed() && origin == ExportOrigin::Unknown {
            self.ask_for_channels();
        }
        Ok(())
    }

    /// Has the cluster remember the addresses of those who get accounts.
    pub(in crate::cli::import) async fn note_addresses(&self, node: &Operator) -> anyhow::Result<()> {
        let people = self.needed().into_iter().filter_map(|key| self.people.0.get(key));
        let addresses: Vec<ExportedAddress> = people.filter_map(address_of).collect();
        for some in addresses.chunks(PEOPLE_AT_ONCE_MAX) {
            patiently(async || client::note_addresses(node, some.to_vec()).await).await.map_err(stopped)?;
        }
        Ok(())
    }

    fn origin(&self, export: &ChatExport) -> ExportOrigin {
        let mut present = self.rooms.iter().filter(|room| matches!(room.fate, RoomFate::Present { .. }));
        // The room of a chat is found by its messages, or named by the operator.
        let is_known =
            present.any(|room| !export.has_ids() || room.new.messages < room.surveyed.whole.messages);
        if is_known { ExportOrigin::Known } else { ExportOrigin::Unknown }
    }

    /// Mattermost's channels are known only by their names.
    fn ask_for_channels(&mut self) {
        let titles =
            self.rooms.iter().filter(|room| gets_new_readers(room)).map(|room| &room.surveyed.room.title);
        let titles = some_of(titles);
        if !titles.is_empty() {
            self.questions.push(format!(
                "an earlier import had private channels with these names, but none of this export's messages: {titles}\n\
                 Their new members would read what is there. If the export is of another server, {APART}. If it is of the \
                 same one, add `--same-people`"
            ));
        }
    }
}

/// A subject says who somebody is, and nobody logs in as a program.
fn is_known_by_name(planned: &PlannedPerson) -> bool {
    planned.person.subject.is_none() && planned.person.kind != PersonKind::Program
}

fn address_of(planned: &PlannedPerson) -> Option<ExportedAddress> {
    let address = planned.person.login.mail.clone().filter(|_| is_known_by_name(planned))?;
    Some(ExportedAddress { identity: planned.person.identity, address })
}

/// How the addresses of those compare who have one, and whose account exists.
async fn compare_addresses(
    node: Option<&Operator>,
    people: &[&PlannedPerson],
) -> anyhow::Result<HashMap<IdentityId, AddressMatch>> {
    let mut matches = HashMap::new();
    let Some(node) = node else { return Ok(matches) };
    let existing = people.iter().filter(|planned| planned.source != AccountSource::New);
    let asked: Vec<_> =
        existing.filter_map(|planned| Some((address_of(planned)?, planned.account.clone()))).collect();
    for some in asked.chunks(PEOPLE_AT_ONCE_MAX) {
        let found = patiently(async || client::compare_addresses(node, some.to_vec()).await).await?;
        matches.extend(some.iter().map(|(exported, _)| exported.identity).zip(found));
    }
    Ok(matches)
}

fn doubt(source: AccountSource, found: AddressMatch, origin: ExportOrigin) -> Option<NamesakeDoubt> {
    use AccountSource::{Chosen, Deleted, Earlier, New, Undecided};
    match (source, found, origin) {
        (New | Undecided, ..) | (_, AddressMatch::Same, _) | (Chosen, AddressMatch::Unknown, _) => None,
        (_, AddressMatch::OtherImported, _) => Some(NamesakeDoubt::OtherAddress),
        // Its user may have chosen another address here.
        (Earlier | Deleted, _, ExportOrigin::Known) => None,
        (_, AddressMatch::OtherOwn, _) => Some(NamesakeDoubt::OtherAddress),
        (Earlier | Deleted, AddressMatch::Unknown, ExportOrigin::Unknown) => Some(NamesakeDoubt::OnlyName),
    }
}

fn gets_new_readers(planned: &RoomPlan) -> bool {
    let RoomFate::Present { members: Some(changes), .. } = &planned.fate else { return false };
    let room = &planned.surveyed.room;
    room.kind == RoomKind::Group
        && room.keyed.is_none()
        && planned.new.messages > 0
        && !changes.entering.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_or_a_known_message_shows_who_is_who() {
        use AccountSource::{Chosen, Earlier, New};
        use AddressMatch::{OtherImported, OtherOwn, Same, Unknown};
        use NamesakeDoubt::{OnlyName, OtherAddress};
        // The doubts about an export whose origin is known, and about another.
        for (source, found, expected) in [
            (Earlier, Same, [None, None]),
            (Earlier, OtherImported, [Some(OtherAddress), Some(OtherAddress)]),
            (Earlier, OtherOwn, [None, Some(OtherAddress)]),
            (Earlier, Unknown, [None, Some(OnlyName)]),
            (Chosen, OtherOwn, [Some(OtherAddress), Some(OtherAddress)]),
            (Chosen, Unknown, [None, None]),
            (New, Unknown, [None, None]),
        ] {
            let doubts =
                [ExportOrigin::Known, ExportOrigin::Unknown].map(|origin| doubt(source, found, origin));
            assert_eq!(doubts, expected, "{source:?} {found:?}");
        }
    }
}
