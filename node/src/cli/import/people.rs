//! The accounts of people in an export.

use std::collections::HashMap;

use anyhow::bail;
use madang_cluster::Operator;
use madang_model::id::UserId;
use madang_service::service::import::client::{self, ImportedAccounts};
use madang_service::service::import::{ImportedPerson, PEOPLE_AT_ONCE_MAX, TakenNames};

use super::args::TakenNamesChoice;
use crate::cli::operator::{patiently, stopped};
use crate::import::{ChatExport, ExportedPerson};

/// The accounts that are known so far, by the keys of the export.
pub(super) struct ImportedPeople {
    accounts: HashMap<String, UserId>,
    /// What the operator has said.
    chosen: HashMap<String, UserId>,
    taken: TakenNames,
}

impl ImportedPeople {
    pub(super) fn new(users: Vec<(String, UserId)>, taken: Option<TakenNamesChoice>) -> Self {
        let taken = TakenNamesChoice::or_ask(taken);
        Self { accounts: HashMap::new(), chosen: users.into_iter().collect(), taken }
    }

    /// The account of somebody who was looked for.
    pub(super) fn account(&self, key: &str) -> Option<UserId> {
        self.accounts.get(key).cloned()
    }

    /// How many people there are so far.
    pub(super) fn len(&self) -> usize {
        self.accounts.len()
    }

    /// Finds or creates the accounts of these people.
    pub(super) async fn find(
        &mut self,
        node: &Operator,
        export: &ChatExport,
        keys: &[String],
    ) -> anyhow::Result<()> {
        let mut missing: Vec<&String> = keys.iter().filter(|key| !self.accounts.contains_key(*key)).collect();
        missing.sort();
        missing.dedup();
        for keys in missing.chunks(PEOPLE_AT_ONCE_MAX) {
            let people: Vec<ImportedPerson> = keys.iter().map(|key| self.person(export, key)).collect();
            let found = patiently(async || client::people(node, people.clone(), self.taken).await);
            match found.await.map_err(stopped)? {
                ImportedAccounts::Found(users) => {
                    self.accounts.extend(keys.iter().map(|key| (*key).clone()).zip(users));
                }
                ImportedAccounts::NamesTaken(names) => bail!(
                    "accounts here have the user names of people in the export: {}\nAre they the same people? Say \
                     `--taken-names use`, else `--taken-names avoid`. `--user NAME=ACCOUNT` says it of one person",
                    names.iter().map(UserId::as_str).collect::<Vec<_>>().join(", ")
                ),
            }
        }
        Ok(())
    }

    fn person(&self, export: &ChatExport, key: &str) -> ImportedPerson {
        let ExportedPerson { identity, user_name, display_name } = export.person(key);
        let account = self.chosen.get(key).or_else(|| self.chosen.get(&user_name)).cloned();
        ImportedPerson { identity, account, user_name, display_name }
    }
}
