//! Asks a node to import something.

use madang_actors::runtime::wire::{WireError, read, write};
use madang_cluster::{ClusterError, Operator, ServiceId};
use madang_model::id::{Cid, FileId, IdentityId, RoomId, UserId};

use super::steps::{RoomOutcome, StepBatch};
use super::wire::{
    AccountForecast, AddressMatch, ExportedAddress, ImportAnswer, ImportRequest, ImportedPerson, PresentLog,
    TakenNames,
};

/// Which accounts people have or would get, in order. A refusal is [`ClusterError::Misfit`].
pub async fn forecast(
    node: &Operator,
    people: Vec<ImportedPerson>,
) -> Result<Vec<AccountForecast>, ClusterError> {
    let count = people.len();
    match ask(node, &ImportRequest::Forecast(people)).await? {
        ImportAnswer::Forecast(forecasts) if forecasts.len() == count => Ok(forecasts),
        other => Err(odd(&other)),
    }
}

/// The accounts of people, in order. Who has none, and none that was chosen, gets a new one.
pub async fn people(node: &Operator, people: Vec<ImportedPerson>) -> Result<Vec<UserId>, ClusterError> {
    let count = people.len();
    match ask(node, &ImportRequest::People { people, taken: TakenNames::Avoid }).await? {
        ImportAnswer::People(users) if users.len() == count => Ok(users),
        other => Err(odd(&other)),
    }
}

/// A page of a room's log behind a seq. `None`: there is no such room.
pub async fn log(node: &Operator, room: RoomId, after: u64) -> Result<Option<PresentLog>, ClusterError> {
    match ask(node, &ImportRequest::Log { room, after }).await? {
        ImportAnswer::Log(log) => Ok(log),
        other => Err(odd(&other)),
    }
}

/// A page of a room's members, and the user behind whom to go on.
pub async fn members(
    node: &Operator,
    room: RoomId,
    after: Option<UserId>,
) -> Result<(Vec<UserId>, Option<UserId>), ClusterError> {
    match ask(node, &ImportRequest::Members { room, after }).await? {
        ImportAnswer::Members(members, next) => Ok((members, next)),
        other => Err(odd(&other)),
    }
}

/// A page of those who were brought into a default room, and the user behind whom to go on.
pub async fn brought_in(
    node: &Operator,
    room: RoomId,
    after: Option<UserId>,
) -> Result<(Vec<UserId>, Option<UserId>), ClusterError> {
    match ask(node, &ImportRequest::BroughtIn { room, after }).await? {
        ImportAnswer::Members(users, next) => Ok((users, next)),
        other => Err(odd(&other)),
    }
}

/// Carries out the next steps of several rooms.
pub async fn merge(node: &Operator, batches: Vec<StepBatch>) -> Result<Vec<RoomOutcome>, ClusterError> {
    let count = batches.len();
    match ask(node, &ImportRequest::Merge(batches)).await? {
        ImportAnswer::Merged(outcomes) if outcomes.len() == count => Ok(outcomes),
        other => Err(odd(&other)),
    }
}

/// Sends a request of which parts may be refused, and returns a sentence for each of those.
pub async fn refusals(node: &Operator, request: &ImportRequest) -> Result<Vec<String>, ClusterError> {
    match ask(node, request).await? {
        ImportAnswer::Refusals(refusals) => Ok(refusals),
        other => Err(odd(&other)),
    }
}

/// For each of these messages whether the room has or had it.
pub async fn known(
    node: &Operator,
    room: RoomId,
    messages: Vec<(UserId, Cid)>,
) -> Result<Vec<bool>, ClusterError> {
    let count = messages.len();
    match ask(node, &ImportRequest::Known(room, messages)).await? {
        ImportAnswer::Known(known) if known.len() == count => Ok(known),
        other => Err(odd(&other)),
    }
}

/// Begins the upload of a file with this name and size.
pub async fn begin_file(
    node: &Operator,
    room: RoomId,
    user: UserId,
    name: String,
    bytes: u64,
) -> Result<FileId, ClusterError> {
    match ask(node, &ImportRequest::BeginFile { room, user, name, bytes }).await? {
        ImportAnswer::File(file) => Ok(file),
        other => Err(odd(&other)),
    }
}

/// The issuer of single sign-on and that of a product's subjects, each empty without any.
pub async fn issuers(node: &Operator) -> Result<(String, String), ClusterError> {
    match ask(node, &ImportRequest::Issuers).await? {
        ImportAnswer::Issuers(sign_on, product) => Ok((sign_on, product)),
        other => Err(odd(&other)),
    }
}

/// The account of an identity. It may be deleted.
pub async fn holder(node: &Operator, identity: IdentityId) -> Result<Option<UserId>, ClusterError> {
    match ask(node, &ImportRequest::Holder(identity)).await? {
        ImportAnswer::People(mut users) => Ok(users.pop()),
        other => Err(odd(&other)),
    }
}

/// How the addresses of people compare with those of their accounts, in order.
pub async fn compare_addresses(
    node: &Operator,
    people: Vec<(ExportedAddress, UserId)>,
) -> Result<Vec<AddressMatch>, ClusterError> {
    let count = people.len();
    match ask(node, &ImportRequest::CompareAddresses(people)).await? {
        ImportAnswer::Addresses(matches) if matches.len() == count => Ok(matches),
        other => Err(odd(&other)),
    }
}

/// Has the cluster remember addresses.
pub async fn note_addresses(node: &Operator, people: Vec<ExportedAddress>) -> Result<(), ClusterError> {
    ask(node, &ImportRequest::NoteAddresses(people)).await.map(drop)
}

/// Those of these deleted accounts that get nothing from an import.
pub async fn forgotten(
    node: &Operator,
    deleted: Vec<(IdentityId, UserId)>,
) -> Result<Vec<UserId>, ClusterError> {
    match ask(node, &ImportRequest::Forgotten(deleted)).await? {
        ImportAnswer::People(forgotten) => Ok(forgotten),
        other => Err(odd(&other)),
    }
}

/// How many pins a room has.
pub async fn pins(node: &Operator, room: RoomId) -> Result<u64, ClusterError> {
    carry_out(node, &ImportRequest::Pins(room)).await
}

/// Sends a request that is answered with a number at most. A refusal is [`ClusterError::Misfit`].
pub async fn carry_out(node: &Operator, request: &ImportRequest) -> Result<u64, ClusterError> {
    match ask(node, request).await? {
        ImportAnswer::Done(number) => Ok(number),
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
