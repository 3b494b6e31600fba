//! Asks a node to import something.

use madang_actors::wire::{WireError, read, write};
use madang_cluster::{ClusterError, Operator, ServiceId};
use madang_model::id::{RoomId, UserId};
use madang_rules::command::ImportOp;

use super::wire::{ImportAnswer, ImportRequest, ImportedPerson, TakenNames};

/// What became of an operation on a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ImportOutcome {
    /// Done. So many messages are new.
    Added(u64),
    /// Somebody has deleted the room here since an earlier import.
    RoomGone,
}

/// What became of a request for accounts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ImportedAccounts {
    /// The accounts, in the order of the request.
    Found(Vec<UserId>),
    /// Nothing was done: accounts have the names of these people.
    NamesTaken(Vec<UserId>),
}

/// The accounts of people. A refusal is [`ClusterError::Misfit`].
pub async fn people(
    node: &Operator,
    people: Vec<ImportedPerson>,
    taken: TakenNames,
) -> Result<ImportedAccounts, ClusterError> {
    let count = people.len();
    match ask(node, &ImportRequest::People { people, taken }).await? {
        ImportAnswer::People(users) if users.len() == count => Ok(ImportedAccounts::Found(users)),
        ImportAnswer::NamesTaken(names) => Ok(ImportedAccounts::NamesTaken(names)),
        other => Err(odd(&other)),
    }
}

/// Carries out an operation on a room. A refusal is [`ClusterError::Misfit`].
pub async fn change_room(
    node: &Operator,
    room: RoomId,
    by: Option<UserId>,
    op: ImportOp,
) -> Result<ImportOutcome, ClusterError> {
    match ask(node, &ImportRequest::Room { room, by, op }).await? {
        ImportAnswer::Done(added) => Ok(ImportOutcome::Added(added)),
        ImportAnswer::RoomGone => Ok(ImportOutcome::RoomGone),
        other => Err(odd(&other)),
    }
}

async fn ask(node: &Operator, request: &ImportRequest) -> Result<ImportAnswer, ClusterError> {
    let unreadable = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let answer = node.request(ServiceId::IMPORTS, write(request).map_err(unreadable)?).await?;
    match read(&answer).map_err(unreadable)? {
        ImportAnswer::Refused(why) => Err(ClusterError::Misfit(why)),
        answer => Ok(answer),
    }
}

fn odd(answer: &ImportAnswer) -> ClusterError {
    ClusterError::Misfit(format!("the node answers another question: {answer:?}"))
}
