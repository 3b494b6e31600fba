//! Uploads and downloads of files and profile pictures. All other operations on files are in the table of operations.
//!
//! Small files are uploaded by one POST (`small_upload`), others by tus (`tus`): any node continues what another
//! began. Downloads (`download`) take a token or a signed address. Pictures of users and rooms (`pictures`) need
//! neither, nor does the team's `logo`.

mod download;
mod headers;
mod logo;
mod pictures;
mod small_upload;
mod tus;
mod upload_body;

use actix_web::{HttpRequest, HttpResponse, guard, web};
use madang_model::id::{FileId, RoomId};
use madang_protocol::operation::{BotAccess, KeyRule};
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::caller::Caller;

use super::handle::caller;
use super::problem::HttpRefusal;
use super::state::HttpState;
use super::{PlainRoute, problem};
use crate::operations::{Operations, file_error};

type FileResponse = Result<HttpResponse, HttpRefusal>;

/// Under overload, files give way to sends.
const ADMITTED_LIKE: Operation = Operation::History;

/// Registers the paths of files. They take precedence over those of the table of operations.
pub(super) fn routes(config: &mut web::ServiceConfig) {
    let resource = |path: &'static str, allowed: &'static str| {
        web::resource(path).default_service(web::to(move |request: HttpRequest| {
            let response = problem::method_not_allowed(&request, allowed);
            async move { response }
        }))
    };
    config
        .service(resource("/v1/rooms/{room}/files", "POST").route(web::post().to(small_upload::upload)))
        .service(
            resource("/v1/rooms/{room}/files/{file}", "GET, HEAD").route(web::get().to(download::download)),
        )
        // Whatever the method: tus lets a header name it.
        .service(web::resource("/v1/rooms/{room}/uploads").to(tus::all_uploads))
        .service(web::resource("/v1/rooms/{room}/uploads/{file}").to(tus::one_upload))
        .service(
            resource("/v1/me/picture", "PUT, DELETE")
                // That one is in the table.
                .guard(guard::Not(guard::Delete()))
                .route(web::put().to(pictures::set)),
        )
        .service(
            resource("/v1/users/{user}/picture/{picture}", "GET, HEAD").route(web::get().to(pictures::show)),
        )
        .service(
            resource("/v1/community/logo", "GET, HEAD, PUT, DELETE")
                .guard(guard::Not(guard::Delete()))
                .route(web::get().to(logo::show))
                .route(web::put().to(logo::set)),
        )
        .service(resource("/v1/rooms/{room}/picture", "PUT").route(web::put().to(pictures::set_of_room)))
        .service(
            resource("/v1/rooms/{room}/picture/{picture}", "GET, HEAD")
                .route(web::get().to(pictures::show_of_room)),
        );
}

/// Answers with what `work` answers, or with its error.
async fn answer(work: impl Future<Output = FileResponse>) -> HttpResponse {
    work.await.unwrap_or_else(HttpRefusal::answer)
}

/// The operations behind the files.
fn operations(state: &HttpState) -> Result<&Operations, ApiError> {
    let missing = || ApiError::new(ErrorKind::Unavailable, "this node serves no files");
    state.files.as_ref().ok_or_else(missing)
}

/// The session whose token the request has, if it may use the route. `needed`: what a bot needs.
async fn session(
    state: &HttpState,
    request: &HttpRequest,
    route: PlainRoute,
    needed: BotAccess,
) -> Result<Caller, ApiError> {
    let remote = state.trusted_proxies.client(request.head());
    let mut client = caller(request, remote)?;
    // A download has its permit already, and an upload that has begun is never refused. No permit waits for a client's bytes.
    let _permit = match route {
        PlainRoute::DownloadFile
        | PlainRoute::ContinueUpload
        | PlainRoute::UploadOffset
        | PlainRoute::RemoveUpload => None,
        _ => Some(state.admit(ADMITTED_LIKE, &client, request).await?),
    };
    let Some(token) = client.token.take() else {
        let message = "this needs a header `Authorization: Bearer <token>`";
        return Err(ApiError::new(ErrorKind::Unauthenticated, message));
    };
    let operations = operations(state)?;
    let caller = match matches!(route.method(), "GET" | "HEAD") {
        true => operations.authenticate_for(token.expose(), Operations::ANY_TOKEN).await?,
        false => operations.authenticate_command(token.expose(), Operations::ANY_TOKEN).await?,
    };
    let mut caller =
        operations.acting((&caller, &client), &[needed], KeyRule::of(&[needed], route.path())).await?;
    if caller.is_server()
        && let Some(named) = request.match_info().get("room")
    {
        let reached = operations.service().reach_into(caller, room(named)?, None).await;
        caller = reached.map_err(|error| file_error(&error))?;
    }
    if let Some(permission) = route.closed_rule().permission() {
        let service = operations.service();
        let checked = service.read_across_splits(|| service.check_permission(&caller, permission)).await;
        checked.map_err(|error| file_error(&error))?;
    }
    Ok(caller)
}

/// The room and the file in the path.
fn room_and_file(path: &(String, String)) -> Result<(RoomId, FileId), ApiError> {
    let file =
        FileId::parse(&path.1).map_err(|error| ApiError::new(ErrorKind::NotFound, error.to_string()))?;
    Ok((room(&path.0)?, file))
}

fn room(text: &str) -> Result<RoomId, ApiError> {
    RoomId::parse(text).map_err(|error| ApiError::bad_request(format!("field `room`: {error}")))
}
