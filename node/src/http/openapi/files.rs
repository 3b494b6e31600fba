//! The paths whose bodies are no JSON. Resumable uploads are described by tus itself.

use madang_protocol::Operation;
use madang_protocol::accounts::Profile;
use madang_protocol::files::UploadedFile;
use utoipa::ToSchema;
use utoipa::openapi::path::{
    HttpMethod, OperationBuilder, Parameter, ParameterBuilder, ParameterIn, PathItem,
};
use utoipa::openapi::request_body::{RequestBody, RequestBodyBuilder};
use utoipa::openapi::schema::Type;
use utoipa::openapi::security::SecurityRequirement;
use utoipa::openapi::{Content, ObjectBuilder, Ref, Required, Response, ResponseBuilder};

use super::{TOKEN, failure};

/// The chapter of files.
const FILES: &str = Operation::FileAddresses.chapter();
/// The chapter of profile pictures.
const ACCOUNTS: &str = Operation::SetProfile.chapter();

/// The paths of files, profile pictures and those of web pages.
pub(super) fn paths() -> [(&'static str, PathItem); 6] {
    let upload = operation("upload_file", FILES)
        .summary(Some("Uploads a small file to a room. A message then names it in `content.file`."))
        .parameter(parameter("room", ParameterIn::Path))
        .parameter(parameter("name", ParameterIn::Query))
        .request_body(Some(body("application/octet-stream")))
        .response("201", json(&UploadedFile::name()))
        .securities(token());
    let download = operation("download_file", FILES)
        .summary(Some("A file of a room. `file_addresses` gives addresses that need no token."))
        .parameter(parameter("room", ParameterIn::Path))
        .parameter(parameter("file", ParameterIn::Path))
        .parameter(parameter("size", ParameterIn::Query))
        .response("200", bytes("*/*"))
        .securities(token());
    let web_picture = operation("web_picture", Operation::WebPreview.chapter())
        .summary(Some("A small copy of a web page's picture, at the address that `web_preview` gives."))
        .parameter(parameter("url", ParameterIn::Query))
        .parameter(parameter("until", ParameterIn::Query))
        .parameter(parameter("sign", ParameterIn::Query))
        .response("200", bytes("image/*"));
    let set = operation("set_picture", ACCOUNTS)
        .summary(Some(
            "Shows a picture beside the caller's name: JPEG, PNG, GIF or WebP. A small version is kept.",
        ))
        .request_body(Some(body("image/*")))
        .response("200", json(&Profile::name()))
        .securities(token());
    let show = operation("picture", ACCOUNTS)
        .summary(Some("The picture of a user. Its path is the field `picture` of a profile."))
        .parameter(parameter("user", ParameterIn::Path))
        .parameter(parameter("picture", ParameterIn::Path))
        .response("200", bytes("image/*"))
        .securities(Some([]));
    let hook = operation("post_by_webhook", Operation::CreateWebhook.chapter())
        .summary(Some("Posts a message into a room, as a form with `text` or as JSON. `create_webhook` answers the path."))
        .parameter(parameter("code", ParameterIn::Path))
        .request_body(Some(body("application/json")))
        .response("200", bytes("text/plain"))
        .securities(Some([]));
    [
        ("/v1/hooks/{code}", PathItem::new(HttpMethod::Post, hook.build())),
        ("/v1/web-pictures", PathItem::new(HttpMethod::Get, web_picture.build())),
        ("/v1/rooms/{room}/files", PathItem::new(HttpMethod::Post, upload.build())),
        ("/v1/rooms/{room}/files/{file}", PathItem::new(HttpMethod::Get, download.build())),
        ("/v1/me/picture", PathItem::new(HttpMethod::Put, set.build())),
        ("/v1/users/{user}/picture/{picture}", PathItem::new(HttpMethod::Get, show.build())),
    ]
}

fn operation(id: &str, chapter: &str) -> OperationBuilder {
    OperationBuilder::new().operation_id(Some(id)).tag(chapter).response("default", failure())
}

fn token() -> Option<[SecurityRequirement; 1]> {
    Some([SecurityRequirement::new(TOKEN, Vec::<String>::new())])
}

fn parameter(name: &str, place: ParameterIn) -> Parameter {
    let text = ObjectBuilder::new().schema_type(Type::String).build();
    let required = if place == ParameterIn::Path { Required::True } else { Required::False };
    ParameterBuilder::new().name(name).parameter_in(place).required(required).schema(Some(text)).build()
}

fn content() -> Content {
    Content::new(Some(ObjectBuilder::new().schema_type(Type::String).build()))
}

fn body(mime: &str) -> RequestBody {
    RequestBodyBuilder::new().content(mime, content()).build()
}

fn bytes(mime: &str) -> Response {
    ResponseBuilder::new().description("the bytes").content(mime, content()).build()
}

fn json(schema: &str) -> Response {
    let told = Content::new(Some(Ref::from_schema_name(schema)));
    ResponseBuilder::new().description("done").content("application/json", told).build()
}
