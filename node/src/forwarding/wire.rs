//! The messages between an entry and a target. They carry tokens, so they have no `Debug`.

use std::net::IpAddr;

use bytes::Bytes;
use madang_actors::session::feed_position::Positions;
use madang_model::id::{RoomId, ShardId, UserId};
use madang_protocol::fields::Secret;
use madang_protocol::operation::{ResponseSummary, WrittenRequest};
use madang_protocol::{ApiError, ErrorKind, ErrorReason};
use madang_service::service::caller::Caller;
use madang_service::service::{ConfirmedRooms, ListedRooms};
use serde::{Deserialize, Serialize};

use crate::client::{ClientAddress, RequestSource};
use crate::dispatch::ClientCaller;

/// A request to the target.
#[derive(Serialize, Deserialize)]
pub(super) struct ForwardedRequest {
    /// How many shards the entry knows of.
    pub(super) shards: u16,
    /// The shard for which the target was chosen.
    pub(super) shard: ShardId,
    pub(super) who: ForwardedCaller,
    pub(super) work: ForwardedWork,
}

/// Who makes a request.
#[derive(Serialize, Deserialize)]
pub(crate) enum ForwardedCaller {
    /// An open session. The entry has checked its lease, access and rates.
    #[serde(rename = "1")]
    Session(Caller),
    /// Somebody of whom the entry has checked nothing.
    #[serde(rename = "2")]
    Client(UncheckedClient),
}

/// A [`ClientCaller`] with a token.
#[derive(Serialize, Deserialize)]
pub(crate) struct UncheckedClient {
    token: String,
    ip: IpAddr,
    is_page: bool,
    as_user: Option<UserId>,
}

#[derive(Serialize, Deserialize)]
pub(super) enum ForwardedWork {
    /// The operation of this name.
    #[serde(rename = "1")]
    Run { operation: String, written: WrittenRequest },
    #[serde(rename = "2")]
    OpenFirst,
    /// `bytes_max`: of the frames of all missed events.
    #[serde(rename = "3")]
    OpenSecond { joined: Vec<(RoomId, u64)>, cursor: Option<String>, bytes_max: usize },
}

/// The target's response.
#[derive(Serialize, Deserialize)]
pub(super) struct ForwardedResponse {
    /// How many shards the target knows of, after the work.
    pub(super) shards: u16,
    pub(super) outcome: ForwardedOutcome,
}

#[derive(Serialize, Deserialize)]
pub(super) enum ForwardedOutcome {
    /// Nothing was changed, and the entry does the work itself.
    #[serde(rename = "1")]
    Declined,
    #[serde(rename = "2")]
    Failed(ForwardedError),
    /// `user`: as whom the operation ran.
    #[serde(rename = "3")]
    Ran { user: UserId, json: String, summary: ResponseSummary },
    /// `rooms` is missing if they could not be read.
    #[serde(rename = "4")]
    First { caller: Caller, rooms: Option<ListedRooms> },
    #[serde(rename = "5")]
    Second(SecondOutcome),
}

/// A [`SecondRead`](madang_service::service::SecondRead) with the missed events as frames.
#[derive(Serialize, Deserialize)]
pub(crate) enum SecondOutcome {
    #[serde(rename = "1")]
    Changed(ListedRooms),
    #[serde(rename = "2")]
    Confirmed(ConfirmedRooms, Option<EncodedResume>),
}

/// A [`Resumed`](madang_service::service::Resumed) with the missed events as frames.
#[derive(Serialize, Deserialize)]
pub(crate) enum EncodedResume {
    /// `frames` is missing if they are too long for the client's queue.
    #[serde(rename = "1")]
    Missed { frames: Option<Vec<Bytes>>, told: Positions, ended_stays: Vec<(RoomId, u64)> },
    #[serde(rename = "2")]
    Limited,
    #[serde(rename = "3")]
    Reset,
}

/// An [`ApiError`].
#[derive(Serialize, Deserialize)]
pub(super) struct ForwardedError {
    code: u16,
    message: String,
    retry_after_ms: Option<u64>,
    length: Option<u64>,
    /// The reason's name, and then a space and the details as JSON if there are any. Release 0.6.0 ignores a reason
    /// that it does not know, but cannot read another field.
    reason: Option<String>,
}

impl UncheckedClient {
    pub(crate) fn new(token: &Secret, client: &ClientCaller) -> Self {
        Self {
            token: token.expose().to_owned(),
            ip: client.remote.ip(),
            is_page: client.source == RequestSource::Page,
            as_user: client.as_user.clone(),
        }
    }

    pub(super) fn into_parts(self) -> (Secret, ClientCaller) {
        let Self { token, ip, is_page, as_user } = self;
        let source = if is_page { RequestSource::Page } else { RequestSource::Program };
        (
            Secret::new(token),
            ClientCaller { token: None, remote: ClientAddress::Forwarded(ip), source, as_user },
        )
    }
}

impl From<ApiError> for ForwardedError {
    fn from(ApiError { kind, message, retry_after_ms, length, reason, details }: ApiError) -> Self {
        let name = reason.map(ErrorReason::name);
        let reason = match details.and_then(|details| serde_json::to_string(&details).ok()) {
            Some(json) => Some(format!("{} {json}", name.unwrap_or_default())),
            None => name.map(str::to_owned),
        };
        Self { code: kind.code(), message, retry_after_ms, length, reason }
    }
}

impl From<ForwardedError> for ApiError {
    fn from(ForwardedError { code, message, retry_after_ms, length, reason }: ForwardedError) -> Self {
        let kind =
            ErrorKind::ALL.iter().copied().find(|kind| kind.code() == code).unwrap_or(ErrorKind::Internal);
        let written = reason.unwrap_or_default();
        let (name, json) = written.split_once(' ').unwrap_or((written.as_str(), ""));
        let reason = ErrorReason::ALL.iter().copied().find(|known| known.name() == name);
        Self { kind, message, retry_after_ms, length, reason, details: serde_json::from_str(json).ok() }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use madang_actors::runtime::wire::{read, write};
    use madang_model::id::SessionId;
    use madang_service::service::caller::ActingKey;
    use serde::de::DeserializeOwned;

    use super::*;

    const ROOM: RoomId = RoomId([1; 16]);

    #[track_caller]
    fn check<T: Serialize + DeserializeOwned>(message: &T, golden: &str) {
        let bytes = write(message).unwrap();
        assert_eq!(bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>(), golden);
        assert_eq!(write(&read::<T>(&bytes).unwrap()).unwrap(), bytes);
    }

    fn jun() -> UserId {
        UserId::parse("jun").unwrap()
    }

    fn caller() -> Caller {
        Caller {
            user: jun(),
            session: SessionId([2; 16]),
            scopes: Some(Default::default()),
            token_until_ms: Some(9),
            token_issued_ms: None,
            key: Some(Arc::new(ActingKey { name: "k".into(), is_for_bot: true, is_owning: false })),
        }
    }

    #[test]
    fn requests_keep_their_bytes() {
        let who = ForwardedCaller::Session(caller());
        check(
            &ForwardedRequest { shards: 4, shard: ShardId(3), who, work: ForwardedWork::OpenFirst },
            "94040381a13195a36a756ec41002020202020202020202020202020202000992a16bc3a132",
        );
        let client = UncheckedClient {
            token: "t".into(),
            ip: [10, 0, 0, 1].into(),
            is_page: true,
            as_user: Some(jun()),
        };
        check(&ForwardedCaller::Client(client), "81a13294a17481a25634940a000001c3a36a756e");
        let run = |written| ForwardedWork::Run { operation: "me".into(), written };
        check(&run(WrittenRequest::Text("{}".into())), "81a13192a26d6581a131a27b7d");
        check(&run(WrittenRequest::Query("a=1".into())), "81a13192a26d6581a132a3613d31");
        check(
            &run(WrittenRequest::Parsed { tree: "{}".into(), body: String::new() }),
            "81a13192a26d6581a13392a27b7da0",
        );
        check(
            &ForwardedWork::OpenSecond { joined: vec![(ROOM, 5)], cursor: Some("c".into()), bytes_max: 7 },
            "81a133939192c4100101010101010101010101010101010105a16307",
        );
    }

    #[test]
    fn responses_keep_their_bytes() {
        check(&ForwardedResponse { shards: 4, outcome: ForwardedOutcome::Declined }, "9204a131");
        let error = ApiError::new(ErrorKind::RateLimited, "m").retry_after_ms(5);
        check(&ForwardedOutcome::Failed(error.into()), "81a13295cd03f0a16d05c0c0");
        let summary = ResponseSummary { seq: Some(5), is_repeat: true, entered: Some(ROOM) };
        check(
            &ForwardedOutcome::Ran { user: jun(), json: "{}".into(), summary },
            "81a13393a36a756ea27b7d9305c3c41001010101010101010101010101010101",
        );
        let listed = ListedRooms { pos: 8, joined: vec![(ROOM, 1)], heads: vec![(ROOM, 5)] };
        check(
            &ForwardedOutcome::First { caller: caller(), rooms: Some(listed.clone()) },
            "81a1349295a36a756ec41002020202020202020202020202020202000992a16bc393089192c41001010101010101010101010101010101019192c4100101010101010101010101010101010105",
        );
        check(
            &ForwardedOutcome::Second(SecondOutcome::Changed(listed)),
            "81a13581a13193089192c41001010101010101010101010101010101019192c4100101010101010101010101010101010105",
        );
        let mut told = Positions::start(2);
        told.grow(3);
        told.advance(ShardId(2), 6);
        let rooms = ConfirmedRooms { pos: 8, left: vec![(ROOM, 1)], ends: told.clone() };
        let missed = EncodedResume::Missed {
            frames: Some(vec![Bytes::from_static(b"f")]),
            told,
            ended_stays: Vec::new(),
        };
        check(
            &SecondOutcome::Confirmed(rooms, Some(missed)),
            "81a1329293089192c410010101010101010101010101010101010192029300000681a1319391c4016692029300000690",
        );
        check(&vec![EncodedResume::Limited, EncodedResume::Reset], "92a132a133");
    }

    #[test]
    fn every_error_arrives_as_it_was() {
        for (kind, reason) in ErrorKind::ALL.iter().zip(ErrorReason::ALL.iter().copied().cycle()) {
            let error = ApiError {
                length: Some(3),
                reason: Some(reason),
                ..ApiError::new(*kind, "why").retry_after_ms(5)
            };
            assert_eq!(ApiError::from(ForwardedError::from(error.clone())), error);
        }
    }

    #[test]
    fn details_arrive_with_and_without_a_reason() {
        let error = ApiError::bad_request("field `title`: no").with_limit(3).with_note("two words");
        for error in [error.clone(), error.with_reason(ErrorReason::RoomFull)] {
            assert_eq!(ApiError::from(ForwardedError::from(error.clone())), error);
        }
    }
}
