//! The accounts of people in an export.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use madang_cluster::Operator;
use madang_model::id::UserId;
use madang_service::service::import::{
    AccountForecast, GUEST_SUSPENSION, ImportedPerson, PEOPLE_AT_ONCE_MAX, client,
};

use super::args::TakenNamesChoice;
use crate::cli::operator::stopped;
use crate::cli::patience::patiently;
use crate::import::{ExportedPerson, PersonKind, some_of};

/// Everybody in an export, by key.
pub(super) struct ImportedPeople(pub(super) BTreeMap<String, PlannedPerson>);

/// Somebody, and the account.
pub(super) struct PlannedPerson {
    pub(super) person: ExportedPerson,
    pub(super) account: UserId,
    pub(super) source: AccountSource,
}

/// Why somebody has an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AccountSource {
    /// An earlier import found or made it.
    Earlier,
    /// The same, but it was deleted since.
    Deleted,
    /// The operator says so.
    Chosen,
    /// It has the same name, and the operator has not said whether it is this person's.
    Undecided,
    /// This import makes it.
    New,
}

impl ImportedPeople {
    /// Finds out who has or gets which account. Without a node, as in an empty cluster.
    pub(super) async fn forecast(
        node: Option<&Operator>,
        people: BTreeMap<String, ExportedPerson>,
        chosen: &HashMap<String, UserId>,
        taken: Option<TakenNamesChoice>,
    ) -> anyhow::Result<Self> {
        let asked: Vec<_> =
            people.iter().map(|(key, person)| request(person, chosen.get(key).cloned())).collect();
        let mut forecasts = Vec::new();
        for asked in asked.chunks(PEOPLE_AT_ONCE_MAX) {
            match node {
                Some(node) => {
                    forecasts.extend(patiently(async || client::forecast(node, asked.to_vec()).await).await?)
                }
                None => forecasts.extend(asked.iter().map(|person| match person.account.clone() {
                    Some(account) => AccountForecast::Has(account),
                    None => AccountForecast::None { same_name: None, free: person.possible_names() },
                })),
            }
        }
        let all = people.into_iter().zip(forecasts).map(|((key, person), forecast)| (key, person, forecast));
        Self::decide(all.collect(), chosen, taken)
    }

    /// Two people get one account only where the operator names it for both.
    fn decide(
        mut all: Vec<(String, ExportedPerson, AccountForecast)>,
        chosen: &HashMap<String, UserId>,
        taken: Option<TakenNamesChoice>,
    ) -> anyhow::Result<Self> {
        let (mut held, mut claims) = (HashSet::new(), HashMap::<UserId, usize>::new());
        for (_, person, forecast) in &mut all {
            match forecast {
                AccountForecast::Has(user) | AccountForecast::Deleted(user) => {
                    held.insert(user.clone());
                }
                // Anybody who has the address of a webhook can post under any name, and whom no line describes may be a bot.
                AccountForecast::None { same_name, .. }
                    if person.kind == PersonKind::Program
                        || (person.kind == PersonKind::Undescribed && taken.is_none()) =>
                {
                    *same_name = None
                }
                AccountForecast::None { same_name: Some(user), .. } => {
                    *claims.entry(user.clone()).or_default() += 1
                }
                AccountForecast::None { .. } => {}
            }
        }
        all.sort_by_key(|(_, person, _)| person.kind);
        let mut people = BTreeMap::new();
        for (key, person, forecast) in all {
            let (account, source) = match forecast {
                AccountForecast::Has(user) if chosen.contains_key(&key) => (user, AccountSource::Chosen),
                AccountForecast::Has(user) => (user, AccountSource::Earlier),
                AccountForecast::Deleted(user) => (user, AccountSource::Deleted),
                AccountForecast::None { same_name: Some(user), .. }
                    if taken != Some(TakenNamesChoice::Avoid) && !held.contains(&user) =>
                {
                    let is_sure = taken == Some(TakenNamesChoice::Use) && claims.get(&user) == Some(&1);
                    (user, if is_sure { AccountSource::Chosen } else { AccountSource::Undecided })
                }
                AccountForecast::None { free, .. } => {
                    match free.into_iter().find(|user| held.insert(user.clone())) {
                        Some(user) => (user, AccountSource::New),
                        // The node draws a name.
                        None => (UserId::parse("new-account")?, AccountSource::New),
                    }
                }
            };
            people.insert(key, PlannedPerson { person, account, source });
        }
        Ok(Self(people))
    }

    /// The account of somebody.
    pub(super) fn account(&self, key: &str) -> Option<UserId> {
        self.0.get(key).map(|planned| planned.account.clone())
    }

    /// The same, unless it was deleted.
    pub(super) fn living_account(&self, key: &str) -> Option<UserId> {
        self.0
            .get(key)
            .filter(|planned| planned.source != AccountSource::Deleted)
            .map(|planned| planned.account.clone())
    }

    /// The keys of the product's users whose accounts were deleted, perhaps because they asked to be forgotten.
    pub(super) fn forgotten(&self) -> Vec<String> {
        let deleted = self.0.iter().filter(|(_, planned)| planned.source == AccountSource::Deleted);
        deleted.filter(|(_, planned)| planned.person.subject.is_some()).map(|(key, _)| key.clone()).collect()
    }

    /// What the operator must answer before these people get accounts.
    pub(super) fn question_of_taken_names<'a>(
        &self,
        keys: impl IntoIterator<Item = &'a String>,
    ) -> Option<String> {
        let people = keys.into_iter().filter_map(|key| self.0.get(key));
        let undecided = people.filter(|planned| planned.source == AccountSource::Undecided);
        let names: BTreeSet<&str> = undecided.map(|planned| planned.account.as_str()).collect();
        if names.is_empty() {
            return None;
        }
        Some(format!(
            "accounts here have the user names of people in the export: {}\nAre they the same people? If so, add \
                 `--taken-names use`; if not, `--taken-names avoid`. `--user NAME=ACCOUNT` decides it for one \
                 person, and is required if several people have the same name",
            some_of(names)
        ))
    }

    /// Makes the accounts of these people, and has the node remember those that were chosen.
    pub(super) async fn create(&mut self, node: &Operator, keys: &BTreeSet<&String>) -> anyhow::Result<()> {
        let wanted = self.0.iter_mut().filter(|(key, _)| keys.contains(key)).map(|(_, planned)| planned);
        // Of two who wish for one name, the one who was promised it comes first.
        let (first, second): (Vec<_>, Vec<_>) = wanted.partition(|planned| {
            request(&planned.person, None).possible_names().first() == Some(&planned.account)
        });
        for mut people in [first, second] {
            for people in people.chunks_mut(PEOPLE_AT_ONCE_MAX) {
                let asked = people.iter().map(|planned| {
                    let chosen = (planned.source == AccountSource::Chosen).then(|| planned.account.clone());
                    request(&planned.person, chosen)
                });
                let asked: Vec<ImportedPerson> = asked.collect();
                let accounts =
                    patiently(async || client::people(node, asked.clone()).await).await.map_err(stopped)?;
                people.iter_mut().zip(accounts).for_each(|(planned, account)| planned.account = account);
            }
        }
        Ok(())
    }
}

/// Why the new account of such a person is suspended: any account can join every open room.
pub(super) fn suspended_for(person: &ExportedPerson) -> Option<String> {
    match person.kind {
        PersonKind::Ordinary | PersonKind::Undescribed | PersonKind::Program => None,
        PersonKind::Guest => Some(GUEST_SUSPENSION.replace("Slack", person.program)),
        PersonKind::Deactivated => Some(format!("deactivated in {}", person.program)),
    }
}

pub(super) fn request(person: &ExportedPerson, account: Option<UserId>) -> ImportedPerson {
    let ExportedPerson { identity, user_name, display_name, subject, .. } = person.clone();
    ImportedPerson {
        identity,
        account,
        user_name,
        display_name,
        suspended_for: suspended_for(person),
        subject,
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::IdentityId;

    use super::*;

    /// The accounts of people who are all called `jun`, where an account has that name.
    fn check(kinds: &[PersonKind], taken: Option<TakenNamesChoice>) -> Vec<(String, AccountSource)> {
        let user = |name: &str| UserId::parse(name).unwrap();
        let all = (0_u8..).zip(kinds).map(|(number, kind)| {
            let (user_name, display_name) = ("jun".to_owned(), "Jun".to_owned());
            let person = ExportedPerson {
                identity: IdentityId([number; 32]),
                user_name,
                display_name,
                kind: *kind,
                subject: None,
                program: "Slack",
                login: crate::import::ExportedLogin::default(),
            };
            let free = vec![user("jun-1"), user("jun-2")];
            (number.to_string(), person, AccountForecast::None { same_name: Some(user("jun")), free })
        });
        let people = ImportedPeople::decide(all.collect(), &HashMap::new(), taken).unwrap();
        people.0.values().map(|planned| (planned.account.to_string(), planned.source)).collect()
    }

    #[test]
    fn a_name_alone_gives_an_account_to_one_person_and_never_to_a_program() {
        use AccountSource::{Chosen, New, Undecided};
        use PersonKind::{Ordinary, Program};
        let named = |name: &str, source| (name.to_owned(), source);
        let (same, others) = (Some(TakenNamesChoice::Use), Some(TakenNamesChoice::Avoid));
        assert_eq!(check(&[Ordinary], None), [named("jun", Undecided)]);
        assert_eq!(check(&[Program, Ordinary], same), [named("jun-1", New), named("jun", Chosen)]);
        assert_eq!(check(&[Ordinary, Ordinary], same), [named("jun", Undecided), named("jun", Undecided)]);
        assert_eq!(check(&[Ordinary, Ordinary], others), [named("jun-1", New), named("jun-2", New)]);
    }
}
