//! The limits on the size of many files together: those of a user with all her bots, and those of the cluster. Concurrent
//! uploads may exceed them a little: they only bound the disk.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use madang_model::Since;
use madang_model::id::UserId;
use madang_model::row::BotsRow;
use madang_protocol::ErrorReason;
use madang_rules::command::{AccountOp, BotOp};

use crate::service::caller::Caller;
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// The deleted bots of one user that may still have files. Beyond that, a new bot cannot upload.
const DELETED_UPLOADERS_MAX: u16 = 100;

/// The quota towards which an upload counts.
pub(super) struct FileQuota {
    /// The uploader, or the owner of a user's bot.
    pub(super) holder: UserId,
    /// What the stored files leave of it.
    pub(super) bytes_left: u64,
}

impl Service {
    /// Refuses if so many bytes more would exceed the caller's quota, or what all files may take.
    pub(super) async fn check_file_sums(
        &self,
        caller: &Caller,
        bytes: u64,
    ) -> Result<FileQuota, ServiceError> {
        // Each bot of the product has a quota of its own.
        let owner = self.owner_of_caller(caller).await?.filter(|owner| !owner.is_server());
        let holder = owner.unwrap_or_else(|| caller.user.clone());
        let bytes_left = self.check_quota(&holder, &caller.user, bytes).await?;
        self.check_cluster_limit(bytes).await?;
        Ok(FileQuota { holder, bytes_left })
    }

    async fn check_quota(&self, holder: &UserId, uploader: &UserId, bytes: u64) -> Result<u64, ServiceError> {
        let limit = self.user_bytes_max();
        if limit == 0 {
            return Ok(u64::MAX);
        }
        let readers = self.readers();
        let bots = readers.of_user(holder).await?.bots_row(holder).await?;
        let accounts: BTreeSet<&UserId> = bots.uploaders.iter().chain([holder, uploader]).collect();
        let mut reads = Vec::new();
        for account in &accounts {
            reads.push(readers.file_bytes_of(account));
        }
        let used = try_join_all(reads).await?.into_iter().fold(0, u64::saturating_add);
        if used.saturating_add(bytes) > limit {
            let what = match accounts.len() {
                1 => "the size of all your files together",
                _ => "the size of all files of a user and her bots together",
            };
            return Err(ServiceError::TooLarge { what, limit }.with_reason(ErrorReason::UserStorageFull));
        }
        if uploader != holder && !bots.uploaders.contains(uploader) {
            self.add_uploader(holder, &bots, uploader).await?;
        }
        Ok(limit.saturating_sub(used))
    }

    /// The owner's row names the bot before its first file is stored, since a deleted account does not name its owner.
    async fn add_uploader(&self, owner: &UserId, bots: &BotsRow, bot: &UserId) -> Result<(), ServiceError> {
        if !self.0.cluster.supports(Since::BotFiles) {
            return Ok(());
        }
        let instead_of = self.readers().deleted_uploader_without_files(bots).await?;
        let uploaders_max = self.0.options.bots_per_user_max.saturating_add(DELETED_UPLOADERS_MAX);
        let add = BotOp::AddUploader { bot: bot.clone(), instead_of, uploaders_max };
        self.change_user(owner, AccountOp::Bot(add)).await
    }

    async fn check_cluster_limit(&self, bytes: u64) -> Result<(), ServiceError> {
        let limit = self.0.options.cluster_bytes_max;
        if limit == 0 {
            return Ok(());
        }
        let used = self.read_across_splits(|| self.bytes_of_all_files()).await?;
        if used.saturating_add(bytes) > limit {
            let what = "the size of all files on this server together";
            return Err(ServiceError::TooLarge { what, limit }.with_reason(ErrorReason::ServerStorageFull));
        }
        Ok(())
    }

    /// Only the sum of all shards means something: a new shard's files stay in the total of its parent.
    pub(crate) async fn bytes_of_all_files(&self) -> Result<u64, ServiceError> {
        let (readers, mut bytes) = (self.readers(), 0_u64);
        for shard in readers.shards() {
            bytes = bytes.wrapping_add(readers.of(shard).await?.file_bytes().await?);
        }
        Ok(bytes)
    }
}

impl ShardReaders {
    async fn file_bytes_of(&self, user: &UserId) -> Result<u64, ServiceError> {
        Ok(self.of_user(user).await?.file_bytes_of(user).await?)
    }

    async fn deleted_uploader_without_files(&self, row: &BotsRow) -> Result<Option<UserId>, ServiceError> {
        for bot in &row.uploaders {
            if !row.bots.contains(bot) && self.file_bytes_of(bot).await? == 0 {
                return Ok(Some(bot.clone()));
            }
        }
        Ok(None)
    }
}
