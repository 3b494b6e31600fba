//! The pictures that users show to others. Whoever knows the id of a picture may see it: only users learn it.

use std::ops::Range;

use madang_actors::views::ProfileView;
use madang_model::id::{FileId, UserId};
use madang_model::row::{PictureRow, StoredFile};
use madang_rules::command::AccountOp;

use crate::files::{FileReader, UploadWriter};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, fresh_id};

/// The largest picture that is taken in, in bytes. Phones make up to about 15 MB; little of it is kept.
const PICTURE_BYTES_MAX: u64 = 20_000_000;

impl Service {
    /// Begins to take in a picture of a user. It gets a new id.
    pub async fn begin_picture(&self, bytes: u64) -> Result<(FileId, UploadWriter), ServiceError> {
        self.check_files_are_on()?;
        self.check_accounts_format()?;
        if bytes > PICTURE_BYTES_MAX {
            return Err(ServiceError::TooLarge { what: "the picture", limit: PICTURE_BYTES_MAX });
        }
        let picture = FileId(fresh_id(self.now_ms()));
        Ok((picture, self.0.files.begin_picture(picture, bytes).await?))
    }

    /// Gives up a picture that [`Self::begin_picture`] began.
    pub async fn give_up_picture(&self, picture: FileId) {
        self.0.files.remove_picture_upload(picture).await;
    }

    /// Shows a picture whose bytes are all there, instead of the one before. Errors: [`ServiceError::BadRequest`] if it
    /// is none that browsers show.
    pub async fn set_picture(&self, caller: &Caller, picture: FileId) -> Result<ProfileView, ServiceError> {
        let completed = self.0.files.complete_picture(picture, &caller.user).await;
        self.0.files.remove_picture_upload(picture).await;
        self.change_user(&caller.user, AccountOp::SetPicture(Some(completed?))).await?;
        self.me(caller).await
    }

    /// Shows no picture any more.
    pub async fn remove_picture(&self, caller: &Caller) -> Result<ProfileView, ServiceError> {
        self.check_accounts_format()?;
        self.change_user(&caller.user, AccountOp::SetPicture(None)).await?;
        self.me(caller).await
    }

    /// The user's picture, if it has this id. Usually takes one local read.
    pub async fn picture(&self, user: &UserId, id: FileId) -> Result<Option<PictureRow>, ServiceError> {
        self.check_accounts_format()?;
        let shard = self.0.cluster.slots().of_user(user);
        let is_wanted = |row: &PictureRow| row.picture == id;
        let known = self.0.cluster.reader_now(shard)?.picture(user).await?.filter(is_wanted);
        if known.is_some() {
            return Ok(known);
        }
        // The picture may be so new that only its shard's leader has it.
        Ok(self.0.cluster.reader(shard).await?.picture(user).await?.filter(is_wanted))
    }

    /// Opens a range of a picture that [`Self::picture`] has answered.
    pub async fn open_picture(
        &self,
        user: &UserId,
        stored: StoredFile,
        range: Range<u64>,
    ) -> Result<FileReader, ServiceError> {
        Ok(self.0.files.open(self.0.cluster.slots().of_user(user), stored, range).await?)
    }
}
