//! The accounts of a file's users, and their blocks.

use std::collections::{BTreeMap, HashMap, HashSet};

use madang_cluster::Operator;
use madang_model::id::UserId;
use madang_model::row::{Findable, ReadPrivacy, Until};
use madang_protocol::server::Permission;
use madang_protocol::transfer::{SourceId, UserLine};
use madang_service::service::import::{
    AccountForecast, DescribedAccount, ImportRequest, ImportedBlock, ImportedPerson, PEOPLE_AT_ONCE_MAX,
    client,
};

use crate::cli::import::people::{AccountSource, ImportedPeople, PlannedPerson, request};
use crate::cli::import::spool::RecordFile;
use crate::cli::operator::stopped;
use crate::cli::patience::patiently;
use crate::cli::progress::CommandProgress;
use crate::import::{ExportedPerson, OwnFile};

/// The account of each user, by its id in the file.
pub(super) struct FileAccounts(HashMap<String, FileAccount>);

pub(super) struct FileAccount {
    pub(super) user: UserId,
    pub(super) display_name: String,
    pub(super) reading: ReadPrivacy,
    /// Whether it is deleted, here or in the file.
    pub(super) is_deleted: bool,
    /// Whether it was erased, or deleted only here, perhaps because its user asked to be forgotten. Then nothing of it is imported.
    pub(super) is_forgotten: bool,
}

impl FileAccounts {
    /// It comes after [`describe`], by which the cluster learns whom the file calls deleted.
    pub(super) async fn of(node: &Operator, file: &OwnFile, people: &ImportedPeople) -> anyhow::Result<Self> {
        let deleted = people.0.values().filter(|planned| planned.source == AccountSource::Deleted);
        let deleted =
            Vec::from_iter(deleted.map(|planned| (planned.person.identity, planned.account.clone())));
        let mut forgotten = HashSet::new();
        for page in deleted.chunks(PEOPLE_AT_ONCE_MAX) {
            forgotten.extend(
                patiently(async || client::forgotten(node, page.to_vec()).await).await.map_err(stopped)?,
            );
        }

        let mut accounts = HashMap::new();
        for (id, planned) in &people.0 {
            let Some((_, line)) = file.users.get(id) else { continue };
            let is_deleted_here = planned.source == AccountSource::Deleted;
            let account = FileAccount {
                user: planned.account.clone(),
                display_name: planned.person.display_name.clone(),
                reading: reading(line),
                is_deleted: is_deleted_here || line.deleted,
                is_forgotten: forgotten.contains(&planned.account),
            };
            accounts.insert(id.clone(), account);
        }
        Ok(Self(accounts))
    }

    pub(super) fn get(&self, id: &SourceId) -> Option<&FileAccount> {
        self.0.get(&id.0)
    }

    pub(super) fn user(&self, id: &SourceId) -> Option<UserId> {
        self.get(id).map(|account| account.user.clone())
    }

    /// `None` for a forgotten user.
    pub(super) fn author(&self, id: &SourceId) -> Option<UserId> {
        self.get(id).filter(|account| !account.is_forgotten).map(|account| account.user.clone())
    }
}

/// The users of the file. One whose id has an account already keeps it, wherever the subject leads.
pub(super) async fn people_of(
    node: Option<&Operator>,
    file: &OwnFile,
) -> anyhow::Result<BTreeMap<String, ExportedPerson>> {
    let mut people = file.people();
    let Some(node) = node else { return Ok(people) };
    let mut with_subjects: Vec<_> = people.values_mut().filter(|person| person.subject.is_some()).collect();
    for page in with_subjects.chunks_mut(PEOPLE_AT_ONCE_MAX) {
        let by_id: Vec<_> =
            page.iter().map(|person| ImportedPerson { subject: None, ..request(person, None) }).collect();
        let found = patiently(async || client::forecast(node, by_id.clone()).await).await?;
        for (person, found) in page.iter_mut().zip(found) {
            if let AccountForecast::Has(_) | AccountForecast::Deleted(_) = found {
                person.subject = None;
            }
        }
    }
    Ok(people)
}

/// Brings the accounts up to date. Returns what the cluster has refused.
pub(super) async fn describe(
    node: &Operator,
    file: &OwnFile,
    people: &ImportedPeople,
) -> anyhow::Result<Vec<String>> {
    let mut progress = CommandProgress::begin("accounts", people.0.len() as u64);
    let mut all = people.0.iter().filter_map(|(id, planned)| Some(details(&file.users.get(id)?.1, planned)));
    let mut refusals = Vec::new();
    loop {
        let page: Vec<DescribedAccount> = all.by_ref().take(PEOPLE_AT_ONCE_MAX).collect();
        if page.is_empty() {
            return Ok(refusals);
        }
        progress.advance(page.len() as u64, || "accounts".to_owned());
        refusals.extend(ask(node, ImportRequest::Describe(page)).await?);
    }
}

/// Returns what the cluster has refused.
pub(super) async fn block(node: &Operator, blocks: RecordFile) -> anyhow::Result<Vec<String>> {
    let (mut reader, mut page, mut refusals) = (blocks.all(), Vec::new(), Vec::new());
    while let Some((block, _)) = reader.read::<ImportedBlock>()? {
        page.push(block);
        if page.len() == PEOPLE_AT_ONCE_MAX || reader.is_at_end()? {
            refusals.extend(ask(node, ImportRequest::Blocks(std::mem::take(&mut page))).await?);
        }
    }
    Ok(refusals)
}

async fn ask(node: &Operator, request: ImportRequest) -> anyhow::Result<Vec<String>> {
    patiently(async || client::refusals(node, &request).await).await.map_err(stopped)
}

fn details(line: &UserLine, planned: &PlannedPerson) -> DescribedAccount {
    DescribedAccount {
        person: ImportedPerson {
            subject: line.subject.as_ref().map(|subject| subject.0.clone()),
            ..request(&planned.person, None)
        },
        display_name: line.stored_name(),
        custom: line.custom.clone().map(Into::into),
        permits: line.may.as_ref().map(|given| {
            Permission::ALL.into_iter().filter(|may| given.contains(may)).map(Permission::stored).collect()
        }),
        reading: reading(line),
        findable: if line.hides_from_search { Findable::No } else { Findable::Yes },
        mail: line.mail.clone(),
        openid_subject: line.openid_subject.as_ref().map(|subject| subject.0.clone()),
        password_hash: line.password_hash.clone(),
        suspension: Some(until(line.suspended, line.suspended_until_ms))
            .filter(|until| *until != Until::OVER)
            .map(|until| (until, line.suspended_reason.clone())),
        is_deleted: line.deleted,
    }
}

fn reading(line: &UserLine) -> ReadPrivacy {
    if line.hides_reading { ReadPrivacy::Private } else { ReadPrivacy::Shown }
}

/// The end of something that a line switches on. An end alone switches it on too.
pub(super) fn until(is_on: bool, end_ms: Option<u64>) -> Until {
    match end_ms {
        Some(end_ms) => Until(end_ms),
        None if is_on => Until::FOREVER,
        None => Until::OVER,
    }
}
