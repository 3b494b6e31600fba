//! Requests about files between nodes, as MessagePack. The number of a variant (its serde name) and the order
//! of fields never change.

use std::ops::Range;

use bytes::Bytes;
use madang_model::id::{FileId, RoomId, UserId};
use madang_model::row::{FileDetails, FileHash, StoredFile};
use serde::{Deserialize, Serialize};

use super::FilesError;
use super::known_objects::ObjectVersion;

/// What is known about an upload when it begins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadAbout {
    /// The room.
    pub room: RoomId,
    /// Who uploads.
    pub user: UserId,
    /// The size of the whole file.
    pub bytes: u64,
    /// Its name for people.
    pub name: String,
    /// Its type, as the client says.
    pub declared_type: String,
    /// When it began, milliseconds since the epoch.
    pub at_ms: u64,
    /// `Upload-Metadata` of tus, as the client wrote it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub metadata: String,
}

/// A request to a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum FileRequest {
    /// Expect an upload.
    #[serde(rename = "1")]
    Begin { file: FileId, about: UploadAbout },
    /// What is there of an upload?
    #[serde(rename = "2")]
    Look(FileId),
    /// The next part of an upload. A part of an older writer is refused.
    #[serde(rename = "3")]
    Append { file: FileId, writer: u64, at: u64, bytes: Bytes },
    /// A part of an upload.
    #[serde(rename = "4")]
    ReadUpload {
        file: FileId,
        at: u64,
        /// A larger number counts as a whole part.
        bytes_max: usize,
    },
    /// The upload is not needed any more.
    #[serde(rename = "5")]
    RemoveUpload(FileId),
    /// Store these bytes. `upload` may have them; else one of the nodes in `from` has.
    #[serde(rename = "6")]
    Keep { stored: StoredFile, upload: Option<FileId>, from: Vec<u64> },
    /// A part of a stored file.
    #[serde(rename = "7")]
    Read {
        hash: FileHash,
        at: u64,
        /// A larger number counts as a whole part.
        bytes_max: usize,
    },
    // 8 is retired.
    /// Which files do you still need from others, and when did you look?
    #[serde(rename = "9")]
    Compared,
    /// Send this `Append` to `nodes`, among which you may be.
    #[serde(rename = "10")]
    Relay { file: FileId, writer: u64, at: u64, bytes: Bytes, nodes: Vec<u64> },
    /// Fetch this range of an upload from the node `source`.
    #[serde(rename = "11")]
    CatchUp { file: FileId, writer: u64, source: u64, range: Range<u64> },
    /// Prepare and store an upload whose bytes are all there. A repeat waits for the same work.
    #[serde(rename = "12")]
    Complete { file: FileId, about: UploadAbout },
    /// Which of these objects of the bucket do you know? Releases before 0.7.0 refuse this request and the next.
    #[serde(rename = "13")]
    KnownAmong(Vec<ObjectVersion>),
    /// This object is the cluster's own.
    #[serde(rename = "14")]
    NoteObject(ObjectVersion),
}

/// The answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum FileReply {
    /// Done; stored on stable storage, for `Keep`.
    #[serde(rename = "1")]
    Done,
    /// What is there of the upload, and how much.
    #[serde(rename = "2")]
    Upload(Option<(UploadAbout, u64)>),
    /// The part; `None`: this node does not have the file.
    #[serde(rename = "3")]
    Part(Option<Bytes>),
    /// `Keep` goes on: ask again.
    #[serde(rename = "4")]
    Working,
    /// A newer writer continues the upload.
    #[serde(rename = "5")]
    Superseded,
    /// The disk has no space for it.
    #[serde(rename = "6")]
    Full(String),
    // 7 is retired.
    /// How much there is of the upload after `Append`; `None`: there is no such upload.
    #[serde(rename = "8")]
    Length(Option<u64>),
    /// The files that the node lacks, as of this version of META.
    #[serde(rename = "9")]
    Compared { version: u64, missing: Vec<FileHash> },
    /// The responses of the nodes that `Relay` has reached.
    #[serde(rename = "10")]
    Relayed(Vec<(u64, FileReply)>),
    /// The file that `Complete` has stored.
    #[serde(rename = "11")]
    Completed { details: Box<FileDetails>, may_have_location: bool },
    /// The store of the bucket has failed during `Complete`.
    #[serde(rename = "12")]
    StoreFailed(String),
    /// The objects that the node knows.
    #[serde(rename = "13")]
    Known(Vec<ObjectVersion>),
}

impl FileReply {
    /// Makes replies of the errors that the other node must tell apart.
    pub(super) fn from_result(result: Result<Self, FilesError>) -> Result<Self, FilesError> {
        match result {
            Err(FilesError::Full { why }) => Ok(Self::Full(why)),
            Err(FilesError::Superseded) => Ok(Self::Superseded),
            Err(FilesError::Store { why }) => Ok(Self::StoreFailed(why)),
            result => result,
        }
    }

    /// The reverse of [`Self::from_result`].
    pub(super) fn into_result(self) -> Result<Self, FilesError> {
        match self {
            Self::Full(why) => Err(FilesError::Full { why }),
            Self::Superseded => Err(FilesError::Superseded),
            Self::StoreFailed(why) => Err(FilesError::Store { why }),
            reply => Ok(reply),
        }
    }
}

#[cfg(test)]
mod tests {
    use madang_actors::runtime::wire::read;
    use madang_model::row::FileKind;

    use super::*;
    use crate::test_values::check;

    #[test]
    fn what_is_said_about_files_never_changes() {
        let (file, room) = (FileId([7; 16]), RoomId([8; 16]));
        let id = |byte: u8| format!("c410{}", format!("{byte:02x}").repeat(16));
        let hash = format!("c420{}", "09".repeat(32));
        let about = UploadAbout {
            room,
            user: UserId::parse("jun").unwrap(),
            bytes: 5,
            name: "n".into(),
            declared_type: "m".into(),
            at_ms: 6,
            metadata: String::new(),
        };
        let with_metadata = UploadAbout { metadata: "k".into(), ..about.clone() };
        check(&with_metadata, &format!("97{}a36a756e05a16ea16d06a16b", id(8)));
        let told = format!("96{}a36a756e05a16ea16d06", id(8));
        check(&FileRequest::Begin { file, about: about.clone() }, &format!("81a13192{}{told}", id(7)));
        check(&FileRequest::Look(file), &format!("81a132{}", id(7)));
        let bytes = Bytes::from_static(b"x");
        let part = FileRequest::Append { file, writer: 1, at: 2, bytes: bytes.clone() };
        check(&part, &format!("81a13394{}0102c40178", id(7)));
        check(&FileRequest::RemoveUpload(file), &format!("81a135{}", id(7)));
        let stored = StoredFile { hash: FileHash([9; 32]), bytes: 4 };
        let keep = FileRequest::Keep { stored, upload: Some(file), from: vec![1] };
        check(&keep, &format!("81a1369392{hash}04{}9101", id(7)));
        check(&FileRequest::Compared, "a139");
        let piece = FileRequest::Read { hash: stored.hash, at: 3, bytes_max: 4 };
        check(&piece, &format!("81a13793{hash}0304"));
        let piece = FileRequest::ReadUpload { file, at: 3, bytes_max: 4 };
        check(&piece, &format!("81a13493{}0304", id(7)));
        let relay = FileRequest::Relay { file, writer: 1, at: 2, bytes: bytes.clone(), nodes: vec![3] };
        check(&relay, &format!("81a2313095{}0102c401789103", id(7)));
        let catch_up = FileRequest::CatchUp { file, writer: 1, source: 2, range: 3..4 };
        check(&catch_up, &format!("81a2313194{}0102920304", id(7)));
        check(&FileRequest::Complete { file, about: about.clone() }, &format!("81a2313292{}{told}", id(7)));
        check(&FileReply::Done, "a131");
        check(&FileReply::Upload(Some((about, 2))), &format!("81a13292{told}02"));
        check(&FileReply::Part(Some(bytes)), "81a133c40178");
        check(&FileReply::Working, "a134");
        check(&FileReply::Superseded, "a135");
        check(&FileReply::Full("f".into()), "81a136a166");
        check(&FileReply::Length(Some(3)), "81a13803");
        let compared = FileReply::Compared { version: 5, missing: vec![stored.hash] };
        check(&compared, &format!("81a139920591{hash}"));
        check(&FileReply::Relayed(vec![(2, FileReply::Superseded)]), "81a23130919202a135");
        let details = Box::new(FileDetails {
            name: "n".into(),
            mime: "m".into(),
            kind: FileKind::File,
            original: stored,
            previews: Vec::new(),
            width: None,
            height: None,
            duration_ms: None,
        });
        let completed = FileReply::Completed { details, may_have_location: true };
        check(&completed, &format!("81a231319298a16ea16da13392{hash}0490c0c0c0c3"));
        check(&FileReply::StoreFailed("f".into()), "81a23132a166");
        let object = ObjectVersion { hash: stored.hash, stored_at_ms: 5 };
        check(&FileRequest::KnownAmong(vec![object]), &format!("81a231339192{hash}05"));
        check(&FileRequest::NoteObject(object), &format!("81a2313492{hash}05"));
        check(&FileReply::Known(vec![object]), &format!("81a231339192{hash}05"));
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<FileRequest>(&bytes);
            let _ = read::<FileReply>(&bytes);
        }
    }
}
