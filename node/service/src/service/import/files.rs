//! The files of imported messages. They are stored like uploads, but without the limits for one file and one user.

use madang_model::id::{FileId, RoomId, UserId};

use crate::files::UploadAbout;
use crate::service::{Service, ServiceError, fresh_id};

impl Service {
    /// Refuses before anything is written, if the cluster does not take an import with so many bytes of files.
    pub(super) async fn check_bulk_import(&self, bytes: u64) -> Result<(), ServiceError> {
        let limit = self.0.options.cluster_bytes_max;
        let why = if bytes == 0 {
            return Ok(());
        } else if self.file_bytes_max() == 0 {
            "files are switched off".to_owned()
        } else if limit > 0
            && self.read_across_splits(|| self.bytes_of_all_files()).await?.saturating_add(bytes) > limit
        {
            format!("all files together may have only {limit} (`files.cluster_bytes_max`)")
        } else {
            return Ok(());
        };
        let what = format!(
            "the export has {bytes} bytes of new files, but {why}. Change that, or import it without its folder `data`"
        );
        Err(ServiceError::BadRequest { what })
    }

    pub(super) async fn begin_imported_file(
        &self,
        room: RoomId,
        user: UserId,
        name: String,
        bytes: u64,
    ) -> Result<FileId, ServiceError> {
        self.check_importable(room).await?;
        let (at_ms, declared_type, metadata) = (self.now_ms(), String::new(), String::new());
        let file = FileId(fresh_id(at_ms));
        self.0
            .files
            .begin_upload(file, UploadAbout { room, user, bytes, name, declared_type, at_ms, metadata })
            .await?;
        Ok(file)
    }

    pub(super) async fn write_imported_file(
        &self,
        room: RoomId,
        file: FileId,
        at: u64,
        bytes: &[u8],
    ) -> Result<u64, ServiceError> {
        let mut writer = self.continue_upload(&room, file, at);
        writer.write(bytes).await?;
        Ok(writer.flush().await?)
    }
}
