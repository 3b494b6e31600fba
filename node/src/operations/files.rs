//! What uploads need from the content filter and the rate limits. They come from `node/src/http/files.rs`, since their bytes
//! are not JSON.

use madang_model::id::FileId;
use madang_model::row::FileKind;
use madang_protocol::files::{SentAs, UploadedFile};
use madang_protocol::{ApiError, Operation};
use madang_service::files::{CompleteUpload, UploadWriter};
use madang_service::service::caller::Caller;
use madang_service::service::{NewUpload, ServiceError};

use super::dispatch::Operations;
use super::errors;
use crate::content_filter::shown_text::ShownText;

impl Operations {
    /// Begins an upload, after the content filter has seen the file's name.
    pub(crate) async fn begin_upload(&self, caller: &Caller, new: NewUpload) -> Result<FileId, ApiError> {
        self.filter.check(&caller.user, &ShownText::file_name(new.room, &new.name)).await?;
        self.in_turn(caller, Box::pin(self.service.begin_upload(caller, new))).await
    }

    /// Begins to take in a profile picture, unless the user has sent too many.
    pub(crate) async fn begin_picture(
        &self,
        caller: &Caller,
        bytes: u64,
    ) -> Result<(FileId, UploadWriter), ApiError> {
        self.paces.check_picture(&caller.user)?;
        self.in_turn(caller, Box::pin(self.service.begin_picture(bytes))).await
    }

    /// Refuses a logo before its bytes arrive. It counts like a profile picture.
    pub(crate) async fn begin_logo(&self, caller: &Caller, bytes: u64) -> Result<(), ApiError> {
        self.paces.check_picture(&caller.user)?;
        self.service.check_logo(caller, bytes).await.map_err(|error| file_error(&error))
    }

    /// Does a step of a transfer in the caller's turn.
    pub(crate) async fn in_turn<T>(
        &self,
        caller: &Caller,
        step: impl Future<Output = Result<T, ServiceError>> + Unpin,
    ) -> Result<T, ApiError> {
        let user = self.service.share_holder(caller).await;
        self.turns().request(&user, step).await.map_err(|error| file_error(&error))
    }
}

/// The error that the client of a file gets.
pub(crate) fn file_error(error: &ServiceError) -> ApiError {
    errors::api_error(Operation::FileAddresses, error)
}

/// A file, as its uploader gets to know it.
pub(crate) fn uploaded(file: FileId, upload: &CompleteUpload) -> UploadedFile {
    let details = &upload.details;
    UploadedFile {
        file,
        r#type: match details.kind {
            FileKind::Image => SentAs::Image,
            FileKind::Voice => SentAs::Voice,
            FileKind::File => SentAs::File,
        },
        name: details.name.clone(),
        mime: details.mime.clone(),
        bytes: details.original.bytes,
        width: details.width,
        height: details.height,
        duration_ms: details.duration_ms,
        may_have_location: upload.may_have_location,
    }
}
