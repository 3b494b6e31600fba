//! What the leader of a room's shard is asked about a live message, and what it answers, as MessagePack. The number of a
//! variant (its serde name) and the order of fields never change.

use madang_actors::runtime::wire::WireError;
use madang_cluster::ClusterError;
use madang_model::id::{RoomId, UserId};
use madang_rules::command::Refusal;
use serde::{Deserialize, Serialize};

use crate::error::ServiceError;

/// A request about one message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LiveRequest {
    pub(crate) room: RoomId,
    pub(crate) seq: u64,
    pub(crate) ask: LiveAsk,
}

/// What is asked. The leader checks the rights of writers; the node that asks checks those of readers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum LiveAsk {
    /// Add a part.
    #[serde(rename = "1")]
    Append(SentPart),
    /// The whole text if it ended with this part, which is not kept.
    #[serde(rename = "2")]
    Whole(SentPart),
    /// A reader wants no more.
    #[serde(rename = "3")]
    Stop,
    /// The text that listeners have seen.
    #[serde(rename = "4")]
    Shown,
}

/// A part as its writer sends it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SentPart {
    /// The message's sender, or the server.
    pub(crate) writer: UserId,
    /// Bytes of the whole text before it.
    pub(crate) offset: u64,
    pub(crate) text: String,
    /// The limit of the whole text.
    pub(crate) bytes_max: usize,
}

/// The state of a message after a request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LiveAnswer {
    /// Bytes that the leader holds.
    pub(crate) length: u64,
    pub(crate) stop_asked: bool,
    /// Empty unless it was asked for.
    pub(crate) text: String,
}

/// Why a request was not carried out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum LiveFailure {
    #[serde(rename = "1")]
    Refused(Refusal),
    /// The whole text would be longer than this.
    #[serde(rename = "2")]
    TooLarge(u64),
    /// The content filter's reason.
    #[serde(rename = "3")]
    Content(String),
    /// The leader holds as much as it can.
    #[serde(rename = "4")]
    Full,
    /// Another try may succeed.
    #[serde(rename = "5")]
    Unavailable(String),
}

pub(super) type LiveOutcome = Result<LiveAnswer, LiveFailure>;

impl LiveFailure {
    pub(super) fn no_leader() -> Self {
        Self::Unavailable("the room's shard is changing its leader".to_owned())
    }

    pub(super) fn closing() -> Self {
        Self::Unavailable("the message is being closed".to_owned())
    }
}

impl From<Refusal> for LiveFailure {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

impl From<ClusterError> for LiveFailure {
    fn from(error: ClusterError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

impl From<WireError> for LiveFailure {
    fn from(error: WireError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

impl From<LiveFailure> for ServiceError {
    fn from(failure: LiveFailure) -> Self {
        match failure {
            LiveFailure::Refused(refusal) => Self::Refused(refusal),
            LiveFailure::TooLarge(limit) => Self::TooLarge { what: "the whole text of the message", limit },
            LiveFailure::Content(why) => Self::ContentRefused(why),
            LiveFailure::Full => Self::Overloaded,
            LiveFailure::Unavailable(why) => Self::Unavailable(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fmt::Debug;

    use madang_actors::runtime::wire::{read, write};
    use serde::de::DeserializeOwned;

    use super::*;

    #[track_caller]
    fn check<T: Serialize + DeserializeOwned + PartialEq + Debug>(message: &T, golden: &str) {
        let bytes = write(message).unwrap();
        assert_eq!(bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>(), golden, "{message:?}");
        assert_eq!(&read::<T>(&bytes).unwrap(), message);
    }

    #[test]
    fn messages_between_nodes_never_change() {
        let part =
            SentPart { writer: UserId::parse("jun").unwrap(), offset: 3, text: "a".into(), bytes_max: 9 };
        for (ask, golden) in [
            (LiveAsk::Append(part.clone()), "81a13194a36a756e03a16109"),
            (LiveAsk::Whole(part), "81a13294a36a756e03a16109"),
            (LiveAsk::Stop, "a133"),
            (LiveAsk::Shown, "a134"),
        ] {
            let request = LiveRequest { room: RoomId([1; 16]), seq: 2, ask };
            check(&request, &format!("93c410{}02{golden}", "01".repeat(16)));
        }
        let answer: LiveOutcome = Ok(LiveAnswer { length: 4, stop_asked: true, text: "a".into() });
        check(&answer, "81a24f6b9304c3a161");
        for (failure, golden) in [
            (LiveFailure::Refused(Refusal::NoRoom), "81a131a131"),
            (LiveFailure::TooLarge(9), "81a13209"),
            (LiveFailure::Content("a".into()), "81a133a161"),
            (LiveFailure::Full, "a134"),
            (LiveFailure::Unavailable("a".into()), "81a135a161"),
        ] {
            check(&LiveOutcome::Err(failure), &format!("81a3457272{golden}"));
        }
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = (read::<LiveRequest>(&bytes), read::<LiveOutcome>(&bytes));
        }
    }
}
