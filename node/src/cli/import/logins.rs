//! How imported people log in, and who is an admin. An account gets none of this unless the operator asks for it.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use anyhow::bail;
use madang_cluster::{ClusterError, Operator};
use madang_model::id::UserId;
use madang_protocol::accounts::reset_links::MailAddress;
use madang_service::service::VouchedIdentity;
use madang_service::service::import::{
    AccountForecast, AccountGrant, ImportRequest, ImportedPerson, PEOPLE_AT_ONCE_MAX, client,
};

use super::args::{ImportChoices, SubjectsChoice, TakenNamesChoice};
use super::people::{AccountSource, request};
use super::plan::ImportPlan;
use crate::cli::operator::stopped;
use crate::cli::patience::patiently;
use crate::import::{ChatExport, ExportedPerson, PersonKind, some_of};

type PeopleByKey = BTreeMap<String, ExportedPerson>;

/// What the accounts get.
#[derive(Default)]
pub(super) struct LoginPlan {
    /// By key.
    pub(super) grants: BTreeMap<String, Vec<AccountGrant>>,
    /// That of single sign-on; empty without any.
    issuer: String,
    /// The accounts that earlier imports have made for names which now come with a subject.
    undecided: Vec<String>,
}

impl LoginPlan {
    /// Finds the subjects, and the accounts that they lead to.
    pub(super) async fn find(
        node: Option<&Operator>,
        export: &ChatExport,
        (people, chosen): (&mut PeopleByKey, &mut HashMap<String, UserId>),
        choices: &ImportChoices,
    ) -> anyhow::Result<Self> {
        let subjects = subjects(export, people, choices)?;
        let (issuer, product) = match node {
            Some(node) => patiently(async || client::issuers(node).await).await?,
            None => Default::default(),
        };
        let mut plan = Self { issuer, ..Self::default() };
        for (key, subject) in subjects {
            if let Some((node, person)) = node.zip(people.get(&key)) {
                if plan.issuer.is_empty() {
                    bail!("--subjects: the cluster has no issuer; set `openid.issuer` or `jwt.issuer` first");
                }
                let identity = VouchedIdentity::id_of(&plan.issuer, &subject);
                // Somebody has logged in before the import.
                if let Some(user) = patiently(async || client::holder(node, identity).await).await? {
                    let by_subject = ImportedPerson { identity, ..request(person, None) };
                    let found = forecast(node, vec![request(person, None), by_subject]).await?;
                    if matches!(found.as_slice(), [AccountForecast::None { .. }, AccountForecast::Has(_)]) {
                        chosen.entry(key.clone()).or_insert(user);
                    }
                }
            }
            let issuer = plan.issuer.clone();
            plan.grants.insert(key, vec![AccountGrant::Subject { issuer, subject, replaces: false }]);
        }
        if let Some(node) = node {
            plan.keep_earlier_accounts(node, &product, (people, chosen), choices).await?;
        }
        Ok(plan)
    }

    /// Somebody who was imported without a `subject` keeps that account, or all messages would come again.
    async fn keep_earlier_accounts(
        &mut self,
        node: &Operator,
        issuer: &str,
        (people, chosen): (&mut PeopleByKey, &mut HashMap<String, UserId>),
        choices: &ImportChoices,
    ) -> anyhow::Result<()> {
        let mut people: Vec<_> = people.iter_mut().filter(|(_, person)| person.subject.is_some()).collect();
        for people in people.chunks_mut(PEOPLE_AT_ONCE_MAX) {
            let by_name =
                people.iter().map(|(_, person)| ImportedPerson { subject: None, ..request(person, None) });
            let found = forecast(node, by_name.collect()).await?;
            for ((key, person), earlier) in people.iter_mut().zip(found) {
                let (AccountForecast::Has(user) | AccountForecast::Deleted(user)) = &earlier else {
                    continue;
                };
                let is_linked = forecast(node, vec![request(person, None)]).await?.contains(&earlier);
                let is_same = match (chosen.get(*key), choices.taken_names) {
                    _ if is_linked => matches!(earlier, AccountForecast::Has(_)),
                    (Some(named), _) => named == user,
                    (None, Some(choice)) => choice == TakenNamesChoice::Use,
                    (None, None) => {
                        self.undecided.push(user.to_string());
                        false
                    }
                };
                if let Some(subject) = person.subject.take_if(|_| is_same) {
                    let grant = AccountGrant::Subject { issuer: issuer.to_owned(), subject, replaces: false };
                    self.grants.insert((*key).clone(), vec![grant]);
                }
            }
        }
        Ok(())
    }
}

impl ImportPlan {
    /// Adds addresses and roles, and counts what no flag asks for.
    pub(super) fn decide_logins(&mut self, choices: &ImportChoices) {
        let needed: BTreeSet<String> = self.needed().into_iter().cloned().collect();
        let (mut subjects, mut unlinked) = (std::mem::take(&mut self.logins.grants), Vec::new());
        for (key, planned) in &self.people.0 {
            if !needed.contains(key) || planned.source == AccountSource::Deleted {
                continue;
            }
            let (person, mut grants) = (&planned.person, subjects.remove(key).unwrap_or_default());
            let has_subject = person.subject.is_some() || !grants.is_empty();
            let mut lose = |what: &str| self.remarks.drop_details(what, 1);
            if person.login.sign_on.is_some() && !has_subject {
                lose("logins by single sign-on, which `--subjects` or `madang user subject` gives");
            }
            let is_vouched_for =
                has_subject || person.identity == VouchedIdentity::id_of(&self.logins.issuer, key);
            if !is_vouched_for
                && person.kind == PersonKind::Ordinary
                && planned.source != AccountSource::Earlier
            {
                unlinked.push(person);
            }
            match person.login.mail.as_deref().map(|mail| serde_json::from_value::<MailAddress>(mail.into()))
            {
                None => {}
                Some(_) if has_subject || person.kind > PersonKind::Guest => {
                    lose("mail addresses of bots, deactivated users and users of single sign-on")
                }
                Some(Err(_)) => lose("mail addresses that are not valid"),
                Some(_) if planned.source == AccountSource::Chosen => {
                    lose("mail addresses for accounts that exist")
                }
                Some(_) if !choices.mail_addresses => {
                    lose("mail addresses, which `--mail-addresses` imports")
                }
                Some(Ok(mail)) => grants.push(AccountGrant::Mail(person.identity, mail.as_str().to_owned())),
            }
            match (person.login.is_admin, person.kind, choices.admins) {
                (false, ..) => {}
                (_, PersonKind::Ordinary, true) => grants.push(AccountGrant::Admin(person.identity)),
                (_, PersonKind::Ordinary, false) => lose("admins of the server, whom `--admins` appoints"),
                _ => lose("admins of the server who are bots, guests or deactivated"),
            }
            if !grants.is_empty() {
                self.logins.grants.insert(key.clone(), grants);
            }
        }
        let issuer = &self.logins.issuer;
        if !issuer.is_empty() && choices.subjects.is_none() && !unlinked.is_empty() {
            let what = format!(
                "who logs in through {issuer} gets a new, empty account, unless the imported one has the subject"
            );
            let others = "`--subjects mail` if it is the mail address, or else `--subjects none`, and use `madang user subject` later";
            match unlinked.iter().find_map(|person| Some((&person.user_name, person.login.sign_on.as_ref()?))) {
                Some((name, (service, data))) => self.remarks.warn(format!(
                    "{what}. Add `--subjects auth-data` if that is `auth_data` ({data:?} for {name:?}, at {service}), {others}"
                )),
                None => self.remarks.warn(format!("{what}: see `--subjects` and `madang user subject`")),
            }
        }
        self.ask_for_logins();
    }

    fn ask_for_logins(&mut self) {
        if !self.logins.undecided.is_empty() {
            self.questions.push(format!(
                "an earlier import had these users without their `subject`: {}\nIf they are the same people, add \
                 `--taken-names use`. With `--taken-names avoid` they get other accounts, and their messages come again",
                some_of(&self.logins.undecided)
            ));
        }
    }

    /// Gives the accounts what is planned. What the cluster refuses is reported, and the import goes on.
    pub(super) async fn grant_logins(&mut self, node: &Operator) -> anyhow::Result<()> {
        for (key, grants) in &mut self.logins.grants {
            let Some(user) = self.people.account(key) else { continue };
            for grant in std::mem::take(grants) {
                let request = ImportRequest::Grant(user.clone(), grant.clone());
                match patiently(async || client::carry_out(node, &request).await).await {
                    Ok(_) => grants.push(grant),
                    Err(ClusterError::Misfit(why)) => {
                        self.remarks.drop_details("mail addresses, subjects and roles that were refused", 1);
                        self.remarks.doubt(format!("{user} does not get the {}: {why}", words(&grant)));
                    }
                    Err(error) => return Err(stopped(error)),
                }
            }
        }
        Ok(())
    }
}

/// What the report calls it.
pub(super) fn words(grant: &AccountGrant) -> String {
    match grant {
        AccountGrant::Mail(_, address) => format!("address {address}"),
        AccountGrant::Subject { subject, .. } => format!("subject {subject:?}"),
        AccountGrant::Admin(_) => "role admin".to_owned(),
    }
}

/// The subjects that `--subjects` names, by key. Errors: they could let one person into another's account.
fn subjects(
    export: &ChatExport,
    people: &PeopleByKey,
    choices: &ImportChoices,
) -> anyhow::Result<Vec<(String, String)>> {
    let (mut keys, mut services) = (BTreeMap::new(), BTreeSet::new());
    for (key, person) in
        people.iter().filter(|(_, person)| person.subject.is_none() && person.kind != PersonKind::Program)
    {
        let is_meant = |service: &String| choices.auth_service.as_ref().is_none_or(|meant| meant == service);
        let sign_on = person.login.sign_on.as_ref().filter(|(service, _)| is_meant(service));
        let subject = match choices.subjects {
            Some(SubjectsChoice::AuthData) => sign_on.map(|(_, data)| data),
            // Slack does not say who used single sign-on.
            Some(SubjectsChoice::Mail) if sign_on.is_some() || !export.is_streamed() => {
                person.login.mail.as_ref()
            }
            _ => None,
        };
        let Some(subject) = subject.filter(|subject| !subject.is_empty()) else { continue };
        services.extend(sign_on.map(|(service, _)| service));
        if services.len() > 1 {
            let names = some_of(services);
            bail!(
                "--subjects: people logged in at several services ({names}); name the cluster's with `--auth-service`"
            );
        }
        if let Some(other) = keys.insert(subject, key) {
            bail!("--subjects: {other:?} and {key:?} have the same subject; correct one in the export");
        }
    }
    if keys.is_empty() && choices.auth_service.is_some() {
        bail!("--auth-service: nobody in the export has a subject at this service");
    }
    Ok(keys.into_iter().map(|(subject, key)| (key.clone(), subject.clone())).collect())
}

async fn forecast(
    node: &Operator,
    people: Vec<ImportedPerson>,
) -> Result<Vec<AccountForecast>, ClusterError> {
    patiently(async || client::forecast(node, people.clone()).await).await
}
