//! The pictures that users show to others. Whoever knows the id of a picture may see it: only users learn it.

use madang_cluster::{Freshness, ShardReader};
use madang_model::id::{FileId, RoomId, ShardId, UserId};
use madang_model::row::PictureRow;
use madang_protocol::accounts::{Empty, Profile};
use madang_rules::command::AccountOp;
use tokio::time::Instant;

use crate::files::{FileReader, UploadWriter};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError, fresh_id, responses};

/// The largest picture that is taken in, in bytes. Phones make up to about 15 MB; little of it is kept.
const PICTURE_BYTES_MAX: u64 = 20_000_000;

impl Service {
    /// Begins to take in a picture of a user or a room. It gets a new id.
    pub async fn begin_picture(&self, bytes: u64) -> Result<(FileId, UploadWriter), ServiceError> {
        self.check_files_are_on()?;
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
    pub async fn set_picture(&self, caller: &Caller, picture: FileId) -> Result<Profile, ServiceError> {
        let row = self
            .complete_picture(&caller.user, picture, self.0.cluster.slots().of_user(&caller.user))
            .await?;
        self.change_profile(&caller.user, AccountOp::SetPicture(Some(row))).await?;
        self.changed_profile(caller).await
    }

    /// Shows no picture any more.
    pub async fn remove_picture(&self, caller: &Caller, _: Empty) -> Result<Profile, ServiceError> {
        self.change_profile(&caller.user, AccountOp::SetPicture(None)).await?;
        self.changed_profile(caller).await
    }

    /// A key that acts as the user gets only what other users see.
    async fn changed_profile(&self, caller: &Caller) -> Result<Profile, ServiceError> {
        if caller.is_key() {
            return Ok(responses::profile(self.readers().profile(&caller.user).await?));
        }
        self.me(caller, Empty {}).await
    }

    /// The picture of a user or a room, if it has this id, opened for reading. Usually takes one local read.
    pub async fn picture(
        &self,
        owner: &PictureOwner,
        id: FileId,
    ) -> Result<Option<(PictureRow, FileReader)>, ServiceError> {
        let slots = self.0.cluster.slots();
        let shard = match owner {
            PictureOwner::User(user) => slots.of_user(user),
            PictureOwner::Room(room) => slots.of_room(room),
        };
        let Some(row) = self.picture_row(owner, id, shard).await? else { return Ok(None) };
        let reader = self.0.files.open(shard, row.stored, 0..row.stored.bytes, self.part_cache()).await?;
        Ok(Some((row, reader)))
    }

    async fn picture_row(
        &self,
        owner: &PictureOwner,
        id: FileId,
        shard: ShardId,
    ) -> Result<Option<PictureRow>, ServiceError> {
        let (cluster, cache) = (&self.0.cluster, self.0.cache.as_ref());
        let known = match cache {
            Some(cache) => {
                let known = cache.pictures.get(&(owner.clone(), id));
                known.filter(|(began, _)| cache.validity.is_recent(*began)).map(|(_, row)| row)
            }
            None => owner.picture(&cluster.reader_now(shard)?, id).await?,
        };
        if known.is_some() {
            return Ok(known);
        }
        // The picture may be so new that only its shard's leader has it.
        let (began, reader) = (Instant::now(), cluster.reader(shard).await?);
        let found = owner.picture(&reader, id).await?;
        if let (Some(cache), Some(row), Freshness::Current) = (cache, &found, reader.freshness()) {
            cache.pictures.insert((owner.clone(), id), (began, row.clone()));
        }
        Ok(found)
    }

    /// Stores the thumbnail of a picture whose bytes are all there, where the shard is.
    pub(in crate::service) async fn complete_picture(
        &self,
        by: &UserId,
        picture: FileId,
        shard: ShardId,
    ) -> Result<PictureRow, ServiceError> {
        let completed = self.0.files.complete_picture(by, picture, shard).await;
        self.0.files.remove_picture_upload(picture).await;
        Ok(completed?)
    }
}

/// Whose picture it is.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum PictureOwner {
    /// That of a user.
    User(UserId),
    /// That of a room.
    Room(RoomId),
}

impl PictureOwner {
    async fn picture(&self, reader: &ShardReader, id: FileId) -> Result<Option<PictureRow>, ServiceError> {
        let row = match self {
            Self::User(user) => reader.picture(user).await?,
            Self::Room(room) => reader.room_picture(room).await?,
        };
        Ok(row.filter(|row| row.picture == id))
    }
}
