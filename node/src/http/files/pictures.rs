//! The pictures of users and rooms: `PUT /v1/me/picture` and `PUT /v1/rooms/{room}/picture` take one, and
//! `/v1/users/{user}/picture/{picture}` and `/v1/rooms/{room}/picture/{picture}` show it.
//!
//! `<img>` can send no token, so a picture is for everybody who knows its id. A new picture has a new one, so browsers
//! may keep what they have loaded.

use std::time::Duration;

use actix_web::body::SizedStream;
use actix_web::http::header;
use actix_web::{HttpRequest, HttpResponse, web};
use madang_model::id::{FileId, RoomId, UserId};
use madang_protocol::operation::BotAccess;
use madang_protocol::{ApiError, ErrorKind};
use madang_service::service::caller::Caller;
use madang_service::service::{PictureOwner, Service, ServiceError};
use tokio::runtime::Handle;

use super::download::{POLICY, parts};
use super::upload_body::{BodyEnd, broken_off, write};
use super::{FileResponse, answer, headers, operations, session};
use crate::http::PlainRoute;
use crate::http::problem::HttpRefusal;
use crate::http::state::HttpState;
use crate::operations::file_error;

/// The address of another picture is another one. Caches between the browser and the node would keep removed pictures.
pub(super) const FOR_GOOD: &str = "private, max-age=31536000, immutable";

pub(super) async fn set(
    request: HttpRequest,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(async {
        let (caller, operations) =
            (session(&state, &request, PlainRoute::SetPicture, BotAccess::Send).await?, operations(&state)?);
        let picture = take(&request, body, &state, &caller).await?;
        let profile =
            operations.service().set_picture(&caller, picture).await.map_err(|error| not_set(&error))?;
        Ok(HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")).json(profile))
    })
    .await
}

pub(super) async fn set_of_room(
    request: HttpRequest,
    path: web::Path<String>,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(async {
        let (caller, room) = (
            session(&state, &request, PlainRoute::SetRoomPicture, BotAccess::Rooms).await?,
            super::room(&path)?,
        );
        let service = operations(&state)?.service();
        service.check_room_picture(&caller, room).await.map_err(|error| file_error(&error))?;
        let picture = take(&request, body, &state, &caller).await?;
        let room = service.set_room_picture(&caller, room, picture).await.map_err(|error| not_set(&error))?;
        Ok(HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")).json(room))
    })
    .await
}

pub(super) fn not_set(error: &ServiceError) -> HttpRefusal {
    match error {
        ServiceError::BadRequest { .. } => HttpRefusal::with_status(file_error(error), 415),
        _ => file_error(error).into(),
    }
}

/// A picture that is arriving. Its bytes are removed if it does not arrive, also when the client is gone.
struct PictureUpload {
    service: Service,
    picture: Option<FileId>,
}

impl Drop for PictureUpload {
    fn drop(&mut self) {
        let (Some(picture), Ok(runtime)) = (self.picture.take(), Handle::try_current()) else { return };
        let service = self.service.clone();
        runtime.spawn(async move { service.give_up_picture(picture).await });
    }
}

/// The size is checked before the first byte: a refusal in the middle looks like a broken line.
pub(super) fn declared_bytes(request: &HttpRequest) -> Result<u64, HttpRefusal> {
    headers::number(request, "Content-Length").map_err(|_| {
        let message = "the size must be known before: send `Content-Length`";
        HttpRefusal::with_status(ApiError::bad_request(message), 411)
    })
}

/// Takes the body in. Whoever gets its id completes the picture, which removes these bytes.
async fn take(
    request: &HttpRequest,
    body: web::Payload,
    state: &HttpState,
    caller: &Caller,
) -> Result<FileId, HttpRefusal> {
    let operations = operations(state)?;
    let service = operations.service();
    let bytes = declared_bytes(request)?;
    let (picture, writer) = operations.begin_picture(caller, bytes).await?;
    let mut upload = PictureUpload { service: service.clone(), picture: Some(picture) };
    let silence = Duration::from_millis(state.config.get().http.request_ms);
    let refusal = match write(body, writer, bytes, silence).await {
        Ok((arrived, BodyEnd::Whole)) if arrived == bytes => None,
        Ok((arrived, _)) => Some(broken_off(arrived, bytes)),
        Err(refusal) => Some(refusal),
    };
    if let Some(refusal) = refusal {
        return Err(refusal);
    }
    upload.picture = None;
    Ok(picture)
}

pub(super) async fn show(path: web::Path<(String, String)>, state: web::Data<HttpState>) -> HttpResponse {
    answer(send(UserId::parse(&path.0).ok().map(PictureOwner::User), &path.1, &state)).await
}

pub(super) async fn show_of_room(
    path: web::Path<(String, String)>,
    state: web::Data<HttpState>,
) -> HttpResponse {
    answer(send(RoomId::parse(&path.0).ok().map(PictureOwner::Room), &path.1, &state)).await
}

async fn send(owner: Option<PictureOwner>, picture: &str, state: &HttpState) -> FileResponse {
    let missing = || ApiError::new(ErrorKind::NotFound, "there is no such picture (any more)");
    let (Some(owner), Ok(picture)) = (owner, FileId::parse(picture)) else {
        return Err(missing().into());
    };
    let found = operations(state)?.service().picture(&owner, picture).await;
    let (row, reader) = found.map_err(|error| file_error(&error))?.ok_or_else(missing)?;
    Ok(HttpResponse::Ok()
        .insert_header((header::CACHE_CONTROL, FOR_GOOD))
        .insert_header((header::CONTENT_SECURITY_POLICY, POLICY))
        // A page of another node of this cluster may show it.
        .insert_header(("Cross-Origin-Resource-Policy", "cross-origin"))
        .content_type(row.mime)
        .body(SizedStream::new(row.stored.bytes, parts(reader))))
}
