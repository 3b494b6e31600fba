//! Messages between the routers of different nodes, as MessagePack. The number of a variant (its serde name)
//! and the order of fields never change.

use bytes::Bytes;
use madang_cluster::ClusterError;
use madang_model::id::{RoomId, SessionId, UserId};
use madang_rules::command::{Outcome, RoomOp};
use serde::{Deserialize, Serialize};

use crate::runtime::error::ActorError;
use crate::runtime::wire::{self, WireError};
use crate::signals::typing::Typing;

/// A request to the router of the shard's leader.
#[derive(Debug, PartialEq, Eq, Deserialize)]
pub(crate) enum RouterRequest {
    /// A command for a room.
    #[serde(rename = "1")]
    Decide(RoomId, UserId, RoomOp),
    /// A typing notice from this session.
    #[serde(rename = "2")]
    Typing(RoomId, UserId, SessionId, Typing),
}

/// A [`RouterRequest`] with borrowed fields, for writing.
#[derive(Serialize)]
enum RequestRef<'a> {
    #[serde(rename = "1")]
    Decide(&'a RoomId, &'a UserId, &'a RoomOp),
    #[serde(rename = "2")]
    Typing(&'a RoomId, &'a UserId, &'a SessionId, Typing),
}

/// The response to such a request.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Response {
    /// The room's decision.
    #[serde(rename = "1")]
    Decided(Outcome),
    /// The room made no decision.
    #[serde(rename = "2")]
    Failed(RoomFailure),
}

/// Why a room made no decision.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum RoomFailure {
    /// Nothing was done: that node does not lead the shard.
    #[serde(rename = "1")]
    NotLeader(Option<u64>),
    /// Nothing was done: a queue of this size is full.
    #[serde(rename = "2")]
    Overloaded(u64),
    /// Nothing was done: the user must wait for this many milliseconds.
    #[serde(rename = "3")]
    RateLimited(u64),
    /// It may or may not have been done: there was no response within this many milliseconds.
    #[serde(rename = "4")]
    Timeout(u64),
    /// It may or may not have been done.
    #[serde(rename = "5")]
    Interrupted(String),
    /// That node cannot serve the request.
    #[serde(rename = "6")]
    Unavailable(String),
}

/// Encodes a command for another node's router.
pub(super) fn decide(room: &RoomId, user: &UserId, op: &RoomOp) -> Result<Bytes, WireError> {
    wire::write(&RequestRef::Decide(room, user, op))
}

/// Encodes a typing notice for another node's router.
pub(super) fn typing(
    room: &RoomId,
    user: &UserId,
    session: &SessionId,
    typing: Typing,
) -> Result<Bytes, WireError> {
    wire::write(&RequestRef::Typing(room, user, session, typing))
}

impl RouterRequest {
    /// Decodes what [`decide`] or [`typing`] has encoded.
    pub(crate) fn read(bytes: &[u8]) -> Result<Self, WireError> {
        wire::read(bytes)
    }
}

impl Response {
    /// The response for a result.
    pub(crate) fn of(result: Result<Outcome, ActorError>) -> Self {
        match result {
            Ok(outcome) => Self::Decided(outcome),
            Err(error) => Self::Failed(RoomFailure::of(error)),
        }
    }

    /// Encodes the response.
    pub(crate) fn write(&self) -> Result<Bytes, WireError> {
        wire::write(self)
    }

    /// Decodes what [`write`](Self::write) has encoded.
    pub(super) fn read(bytes: &[u8]) -> Result<Self, WireError> {
        wire::read(bytes)
    }
}

impl RoomFailure {
    fn of(error: ActorError) -> Self {
        match error {
            ActorError::RateLimited { retry_after_ms } => Self::RateLimited(retry_after_ms),
            ActorError::Overloaded { limit, .. } => Self::Overloaded(limit as u64),
            ActorError::Restarted => Self::Interrupted(error.to_string()),
            ActorError::Cluster(error) => match error {
                ClusterError::NotLeader { leader } => Self::NotLeader(leader),
                ClusterError::Overloaded { limit } => Self::Overloaded(limit as u64),
                ClusterError::Timeout { after_ms } => Self::Timeout(after_ms),
                ClusterError::Interrupted { why } => Self::Interrupted(why),
                ClusterError::Lost { .. } => Self::Interrupted(error.to_string()),
                ClusterError::Unavailable { why } => Self::Unavailable(why),
                other => Self::Unavailable(other.to_string()),
            },
        }
    }
}

impl From<Response> for Result<Outcome, ActorError> {
    fn from(response: Response) -> Self {
        match response {
            Response::Decided(outcome) => Ok(outcome),
            Response::Failed(failure) => Err(failure.into()),
        }
    }
}

impl From<RoomFailure> for ActorError {
    fn from(failure: RoomFailure) -> Self {
        match failure {
            RoomFailure::NotLeader(leader) => ClusterError::NotLeader { leader }.into(),
            RoomFailure::Overloaded(limit) => Self::Overloaded {
                what: "the commands on the room's node",
                limit: usize::try_from(limit).unwrap_or(usize::MAX),
            },
            RoomFailure::RateLimited(retry_after_ms) => Self::RateLimited { retry_after_ms },
            RoomFailure::Timeout(after_ms) => ClusterError::Timeout { after_ms }.into(),
            RoomFailure::Interrupted(why) => ClusterError::Interrupted { why }.into(),
            RoomFailure::Unavailable(why) => ClusterError::Unavailable { why }.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use madang_rules::command::{Refusal, Reply};

    use super::*;
    use crate::tests::fake_cluster::user;

    fn hex(bytes: &[u8]) -> String {
        bytes.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    #[test]
    fn a_command_between_nodes_never_changes() {
        let (room, op) = (RoomId([1; 16]), RoomOp::MarkRead(7));
        let bytes = decide(&room, &user("minji"), &op).unwrap();
        let id = "01".repeat(16);
        assert_eq!(hex(&bytes), format!("81a13193c410{id}a56d696e6a6981a13907"));
        assert_eq!(RouterRequest::read(&bytes).unwrap(), RouterRequest::Decide(room, user("minji"), op));
        let session = SessionId([2; 16]);
        let bytes = typing(&room, &user("minji"), &session, Typing::On).unwrap();
        let device = "02".repeat(16);
        assert_eq!(hex(&bytes), format!("81a13294c410{id}a56d696e6a69c410{device}a131"));
        assert_eq!(
            RouterRequest::read(&bytes).unwrap(),
            RouterRequest::Typing(room, user("minji"), session, Typing::On)
        );
    }

    #[test]
    fn responses_between_nodes_never_change() {
        let read = Reply::Read { read_seq: 7, unread: 1, mentions: 2, unread_in_threads: 0 };
        for (response, golden) in [
            (Response::Decided(Ok(read)), "81a13181a24f6b81a13393070102"),
            (Response::Decided(Err(Refusal::NoRoom)), "81a13181a3457272a131"),
            (Response::Failed(RoomFailure::NotLeader(Some(2))), "81a13281a13102"),
            (Response::Failed(RoomFailure::Overloaded(9)), "81a13281a13209"),
            (Response::Failed(RoomFailure::RateLimited(9)), "81a13281a13309"),
            (Response::Failed(RoomFailure::Timeout(9)), "81a13281a13409"),
            (Response::Failed(RoomFailure::Interrupted("x".into())), "81a13281a135a178"),
            (Response::Failed(RoomFailure::Unavailable("x".into())), "81a13281a136a178"),
        ] {
            let bytes = response.write().unwrap();
            assert_eq!(hex(&bytes), golden, "{response:?}");
            assert_eq!(Response::read(&bytes).unwrap(), response);
        }
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = RouterRequest::read(&bytes);
            let _ = Response::read(&bytes);
        }
    }
}
