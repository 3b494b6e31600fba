//! Uploads: who may begin them, how large they may be, and what becomes of them.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use futures_util::future::join;
use madang_model::id::{FileId, RoomId};
use madang_model::row::MemberState;
use madang_protocol::ErrorReason;
use madang_rules::command::{FileOp, Refusal, RoomOp};
use madang_rules::room::secret::SECRET_FILE_NAME;
use tokio::sync::{Mutex, OwnedMutexGuard};

use super::quota::FileQuota;
use crate::files::{CompleteUpload, FilesError, UploadAbout, UploadExcess, UploadProgress, UploadWriter};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, fresh_id};

/// The most bytes of a file's name or type; more is cut or refused.
const NAME_BYTES_MAX: usize = 1_024;

/// A file to be uploaded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewUpload {
    /// The room.
    pub room: RoomId,
    /// Its size.
    pub bytes: u64,
    /// Its name.
    pub name: String,
    /// Its MIME type, as the client says.
    pub declared_type: String,
    /// What the client wants to be told again when it asks for the upload.
    pub metadata: String,
}

/// How far an upload is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UploadState {
    /// Bytes are missing, or it is not stored yet.
    Arriving(UploadProgress),
    /// The file can be sent.
    Complete(Box<CompleteUpload>),
}

impl Service {
    /// Begins an upload. Errors: a limit is reached, or the caller is not in the room.
    pub async fn begin_upload(&self, caller: &Caller, new: NewUpload) -> Result<FileId, ServiceError> {
        let NewUpload { room, bytes, mut name, mut declared_type, metadata } = new;
        self.check_files_are_on()?;
        let readers = self.readers();
        let (room_row, me) = readers.visible_room(&caller.user, &room).await?;
        if me.is_none_or(|me| me.state != MemberState::Joined) {
            return Err(Refusal::NotMember.into());
        }
        // The room refuses it too, but only when its bytes are on the disks.
        if room_row.is_secret && name != SECRET_FILE_NAME {
            let why = "a secret room takes only encrypted files, with the name `secret`";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::SecretRoom, why });
        }
        self.0.cluster.check_space(self.0.cluster.slots().of_room(&room))?;
        self.check_file_size(bytes)?;
        let FileQuota { holder, bytes_left } = self.check_file_sums(caller, bytes).await?;
        for text in [&mut name, &mut declared_type] {
            text.truncate(text.floor_char_boundary(NAME_BYTES_MAX));
        }
        let file = FileId(fresh_id(self.now_ms()));
        let (user, at_ms) = (caller.user.clone(), self.now_ms());
        let about = UploadAbout { room, user, bytes, name, declared_type, at_ms, metadata };
        let reserved = self.0.files.reserve_upload(file, (&holder, &about), bytes_left).await;
        reserved.map_err(|excess| match excess {
            UploadExcess::Count(limit) => {
                ServiceError::TooLarge { what: "the number of your unfinished uploads", limit }
                    .with_reason(ErrorReason::TooManyUploads)
            }
            UploadExcess::Bytes => ServiceError::TooLarge {
                what: "the size of your files and unfinished uploads together",
                limit: self.user_bytes_max(),
            }
            .with_reason(ErrorReason::UserStorageFull),
        })?;
        self.0.files.begin_upload(file, about).await?;
        Ok(file)
    }

    /// How far one of the caller's uploads is. `None`: there is none.
    pub async fn upload(
        &self,
        caller: &Caller,
        room: RoomId,
        file: FileId,
    ) -> Result<Option<UploadState>, ServiceError> {
        let readers = self.readers();
        let reader = readers.of_room(&room).await?;
        let (joined, stored) = join(readers.joined(&caller.user, &room), reader.file(&room, &file)).await;
        joined?;
        if let Some(row) = stored? {
            return Ok((row.user == caller.user).then(|| UploadState::Complete(Box::new(row.into()))));
        }
        let upload = self.0.files.upload(&room, file).await?;
        Ok(upload.filter(|upload| upload.about.user == caller.user).map(UploadState::Arriving))
    }

    /// Continues an upload that [`Self::upload`] found, at `at`.
    pub fn continue_upload(&self, room: &RoomId, file: FileId, at: u64) -> UploadWriter {
        self.0.files.continue_upload(room, file, at)
    }

    /// Makes a file of an upload whose bytes are all there. It can be sent once this returns. A repeat answers
    /// the same file.
    pub async fn complete_upload(
        &self,
        caller: &Caller,
        file: FileId,
        about: &UploadAbout,
    ) -> Result<CompleteUpload, ServiceError> {
        let room = about.room;
        // Two requests for one file wait for each other: the second one finds what the first one stored.
        let _turn = self.0.completing.lock(&file).await;
        if let Some(row) = self.readers().of_room(&room).await?.file(&room, &file).await? {
            return Ok(row.into());
        }
        let complete = self.0.files.complete(file, about).await?;
        let details = Box::new(complete.details.clone());
        self.change_room_for(caller, room, RoomOp::File(FileOp::Add { file, details })).await?;
        self.0.files.remove_upload(&room, file).await;
        // Not read back: a node that is cut off now would not find the row.
        Ok(complete)
    }

    /// Gives up an upload that [`Self::upload`] found.
    pub async fn remove_upload(&self, room: &RoomId, file: FileId) {
        self.0.files.remove_upload(room, file).await;
    }

    /// Refuses if the settings switch files off.
    pub(crate) fn check_files_are_on(&self) -> Result<(), ServiceError> {
        if self.file_bytes_max() == 0 {
            return Err(Refusal::SwitchedOff.into());
        }
        Ok(())
    }

    fn check_file_size(&self, bytes: u64) -> Result<(), ServiceError> {
        let limit = self.file_bytes_max();
        if bytes > limit {
            return Err(ServiceError::TooLarge { what: "the size of the file in bytes", limit }
                .with_reason(ErrorReason::FileTooLarge));
        }
        Ok(())
    }
}

impl From<FilesError> for ServiceError {
    fn from(error: FilesError) -> Self {
        match error {
            FilesError::NoUpload => Refusal::NoFile.into(),
            FilesError::NoPicture(why) => Self::BadRequest { what: why.to_owned() },
            FilesError::Superseded => Self::Unavailable(error.to_string()),
            // The reason may name a path on the disk: it is for the operator.
            FilesError::Unavailable { .. } | FilesError::Store { .. } => {
                tracing::warn!(%error, "a request for a file failed");
                Self::Unavailable("the file cannot be kept or read now".to_owned())
            }
            FilesError::Full { .. } => {
                tracing::warn!(%error, "an upload was refused");
                Self::Unavailable("there is no space left for files".to_owned())
            }
        }
    }
}

/// Lets requests for the same file wait for each other. Those for other files do not: a store may take minutes.
#[derive(Default)]
pub(crate) struct FileTurns(parking_lot::Mutex<BTreeMap<FileId, Weak<Mutex<()>>>>);

impl FileTurns {
    /// Waits for the earlier requests about a file.
    pub(crate) fn lock(&self, file: &FileId) -> impl Future<Output = OwnedMutexGuard<()>> + use<> {
        let mut locks = self.0.lock();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks.get(file).and_then(Weak::upgrade).unwrap_or_default();
        locks.insert(*file, Arc::downgrade(&lock));
        lock.lock_owned()
    }
}
