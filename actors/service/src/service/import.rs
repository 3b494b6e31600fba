//! What an operator imports from another program: its people, rooms and messages.
//!
//! Reading order: `wire` (requests and answers), `client` (asks a node), `handler` (answers them). The export itself is
//! read by the command line. All requests may be repeated: an import that was cut short begins again.

pub mod client;
mod handler;
mod wire;

use futures_util::{StreamExt, TryStreamExt, stream};
use madang_model::id::{Cid, IdentityId, RoomId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_rules::command::{ImportOp, ImportedMessage, Op, Refusal, Reply, RoomOp};
use sha2::{Digest, Sha256};

use super::{Service, ServiceError, VouchedIdentity};

pub(super) use handler::ImportRequests;
use wire::ImportAnswer;
pub use wire::{ImportRequest, ImportedPerson, PEOPLE_AT_ONCE_MAX, TakenNames};

/// Accounts that are created at the same time.
const ACCOUNTS_AT_ONCE: usize = 8;

/// What is known of somebody before the import.
enum FoundAccount {
    /// The account that an earlier import has found or made.
    Known(UserId),
    /// The account that the operator chose.
    Chosen(UserId),
    /// An account has the name. Whether it is this person's, only people know.
    SameName(UserId),
    None,
}

/// Under which id an import remembers the account that was chosen for somebody. A login of the same person has another:
/// it must not open that account, and the account that it makes must not get the messages of the next import.
fn author_id(identity: &IdentityId) -> IdentityId {
    IdentityId(
        Sha256::new().chain_update("author of imported messages").chain_update(identity.0).finalize().into(),
    )
}

impl Service {
    /// The accounts of people, in order. Who has none gets one, without a password.
    async fn import_people(
        &self,
        people: Vec<ImportedPerson>,
        taken: TakenNames,
    ) -> Result<ImportAnswer, ServiceError> {
        self.check_accounts_format()?;
        if people.len() > PEOPLE_AT_ONCE_MAX {
            let limit = PEOPLE_AT_ONCE_MAX as u64;
            return Err(ServiceError::TooLarge { what: "people of one request", limit });
        }
        let found = people.clone().into_iter().map(|person| self.find_account(person));
        let found: Vec<FoundAccount> = stream::iter(found).buffered(ACCOUNTS_AT_ONCE).try_collect().await?;
        if taken == TakenNames::Ask {
            let names = found.iter().filter_map(|found| match found {
                FoundAccount::SameName(user) => Some(user.clone()),
                _ => None,
            });
            let names: Vec<UserId> = names.collect();
            if !names.is_empty() {
                return Ok(ImportAnswer::NamesTaken(names));
            }
        }
        let accounts = people.into_iter().zip(found).map(|(person, found)| async move {
            match found {
                FoundAccount::Known(user) => Ok(user),
                FoundAccount::SameName(user) if taken == TakenNames::Use => {
                    self.assign(&author_id(&person.identity), user).await
                }
                FoundAccount::Chosen(user) => self.assign(&author_id(&person.identity), user).await,
                FoundAccount::SameName(_) | FoundAccount::None => {
                    let ImportedPerson { identity: id, user_name, display_name, .. } = person;
                    let (user_name, display_name) = (Some(user_name), Some(display_name));
                    self.account_of(&VouchedIdentity { id, user_name, display_name }).await
                }
            }
        });
        let accounts = stream::iter(accounts).buffered(ACCOUNTS_AT_ONCE).try_collect().await?;
        Ok(ImportAnswer::People(accounts))
    }

    /// Whether somebody has an account. What an earlier import decided stays, or its messages would come twice.
    async fn find_account(&self, person: ImportedPerson) -> Result<FoundAccount, ServiceError> {
        let readers = self.readers();
        let chosen = self.identity_name(&author_id(&person.identity)).await?;
        let known = if chosen.is_some() { chosen } else { self.identity_name(&person.identity).await? };
        if let Some(user) = known
            && readers.of_user(&user).await?.user(&user).await?.is_some()
        {
            return match &person.account {
                Some(chosen) if *chosen != user => Err(ServiceError::BadRequest {
                    what: format!("{} is {user} since an earlier import, not {chosen}", person.display_name),
                }),
                _ => Ok(FoundAccount::Known(user)),
            };
        }
        if let Some(user) = person.account.clone() {
            readers.existing(&user).await?;
            return Ok(FoundAccount::Chosen(user));
        }
        let Ok(user) = UserId::typed(&person.user_name) else { return Ok(FoundAccount::None) };
        let is_taken = readers.of_user(&user).await?.user(&user).await?.is_some_and(|row| !row.is_deleted());
        Ok(if is_taken { FoundAccount::SameName(user) } else { FoundAccount::None })
    }

    /// Carries out an operation on a room. It goes around the room's owner, whose limits are for people.
    async fn import_into(&self, room: RoomId, by: UserId, op: ImportOp) -> Result<u64, ServiceError> {
        self.check_accounts_format()?;
        let op = match op {
            ImportOp::Add(messages) => ImportOp::Add(self.fitting(messages)?),
            ImportOp::Admit { members, kind, life, .. } => {
                let title = self.readers().of_room(&room).await?.room(&room).await?.map(|row| row.title);
                let sort_title = self.folding().sort_title(&title.unwrap_or_default());
                ImportOp::Admit { members, kind, life, sort_title }
            }
            begin @ ImportOp::Begin { .. } => begin,
        };
        let shard = self.0.cluster.slots().of_room(&room);
        match self.0.cluster.propose(shard, Op::Room { room, user: by, op: RoomOp::Import(op) }).await?? {
            Reply::Imported { added } => Ok(added),
            Reply::Done { outbox } => {
                self.0.cluster.settle(shard, &outbox).await;
                Ok(0)
            }
            other => Err(ServiceError::Internal(format!("an import is answered with {other:?}"))),
        }
    }

    /// The messages, with those in parts that are longer than a message may be here.
    fn fitting(&self, messages: Vec<ImportedMessage>) -> Result<Vec<ImportedMessage>, ServiceError> {
        let limit = self.text_bytes_max();
        let mut fitting = Vec::with_capacity(messages.len());
        for message in messages {
            if message.text.len() <= limit {
                fitting.push(message);
                continue;
            }
            for (number, text) in parts(&message.text, limit).enumerate() {
                let cid = match number {
                    0 => message.cid.clone(),
                    _ => Cid::parse(&format!("{}.{number}", message.cid))
                        .map_err(|error| ServiceError::BadRequest { what: error.to_string() })?,
                };
                fitting.push(ImportedMessage { cid, text: text.to_owned(), ..message.clone() });
            }
        }
        Ok(fitting)
    }
}

/// Who is named in the log where nobody is known.
fn operator() -> Result<UserId, ServiceError> {
    UserId::parse(OPERATOR_NAME).map_err(|error| ServiceError::Internal(error.to_string()))
}

/// Whether the room was deleted here, so that its import is left out.
fn is_gone(error: &ServiceError) -> bool {
    matches!(error, ServiceError::Refused(Refusal::NoRoom))
}

/// Cuts a text into parts of at most `limit` bytes, between characters.
fn parts(text: &str, limit: usize) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let first = rest.chars().next().map_or(0, char::len_utf8);
        let end = rest.floor_char_boundary(limit).max(first);
        let (part, behind) = rest.split_at_checked(end).filter(|(part, _)| !part.is_empty())?;
        rest = behind;
        Some(part)
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_long_text_is_cut_between_characters(text in "[aé민🌸]{0,40}", limit in 4..20_usize) {
            let parts: Vec<&str> = parts(&text, limit).collect();
            prop_assert!(parts.iter().all(|part| !part.is_empty() && part.len() <= limit));
            prop_assert_eq!(parts.concat(), text);
        }
    }
}
