//! `POST /v1/rooms/{room}/files?name=…`: a file as the body of one request.

use std::time::Duration;

use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_protocol::ApiError;
use madang_protocol::operation::BotAccess;
use madang_service::service::{NewUpload, UploadState};

use super::upload_body::{BodyEnd, broken_off, write};
use super::{FileResponse, answer, headers, operations, room, session};
use crate::http::PlainRoute;
use crate::http::problem::HttpRefusal;
use crate::http::state::HttpState;
use crate::operations::{file_error, uploaded};

pub(super) async fn upload(
    request: HttpRequest,
    path: web::Path<String>,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(take(&request, &path, body, &state)).await
}

async fn take(request: &HttpRequest, path: &str, body: web::Payload, state: &HttpState) -> FileResponse {
    let (caller, operations, room) = (
        session(state, request, PlainRoute::UploadFile, BotAccess::Send).await?,
        operations(state)?,
        room(path)?,
    );
    // Quota and size are checked before the first byte: a refusal in the middle looks like a broken line.
    let bytes = headers::number(request, "Content-Length").map_err(|_| {
        let message = "the size must be known before: send `Content-Length`, or use tus (docs/operations.md)";
        HttpRefusal::with_status(ApiError::bad_request(message), 411)
    })?;
    let name = form_urlencoded::parse(request.query_string().as_bytes()).find(|(name, _)| name == "name");
    let name = name.map(|(_, name)| name.into_owned()).unwrap_or_default();
    let declared_type = headers::declared_type(request);
    let new = NewUpload { room, bytes, name, declared_type, metadata: String::new() };
    let file = operations.begin_upload(&caller, new).await?;
    let service = operations.service();
    let silence = Duration::from_millis(state.config.get().http.request_ms);
    let stored: Result<_, HttpRefusal> = async {
        let (arrived, end) = write(body, service.continue_upload(&room, file, 0), bytes, silence).await?;
        if end == BodyEnd::Broken || arrived != bytes {
            return Err(broken_off(arrived, bytes));
        }
        let fail = |error| file_error(&error);
        match service.upload(&caller, room, file).await.map_err(fail)? {
            Some(UploadState::Complete(complete)) => Ok(*complete),
            Some(UploadState::Arriving(upload)) => {
                Ok(service.complete_upload(&caller, file, &upload.about).await.map_err(fail)?)
            }
            None => Err(ApiError::bad_request("the upload was removed meanwhile: send it again").into()),
        }
    }
    .await;
    if stored.is_err() {
        // The client has no id with which to cancel it, and it would count towards the user's share.
        service.remove_upload(&room, file).await;
    }
    let complete = stored?;
    Ok(HttpResponse::Created()
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .insert_header((header::LOCATION, format!("/v1/rooms/{room}/files/{file}")))
        .json(uploaded(file, &complete)))
}
