//! The routes whose bodies are bytes.

use madang_protocol::Operation;

use super::endpoint::{BYTES, Endpoint, JSON};
use super::schema::{binary, named, number, text, word};
use crate::http::PlainRoute;

const FILES: &str = Operation::FileAddresses.chapter();
const ACCOUNTS: &str = Operation::SetProfile.chapter();

pub(super) fn endpoints() -> Vec<Endpoint> {
    let signed = || text("A part of a signed address.");
    let mut endpoints = vec![
        Endpoint::plain(PlainRoute::UploadFile)
            .for_named_user()
            .about(FILES, "Uploads a small file to a room. A message then refers to it in `content.file`.")
            .query("name?", text("Its name for people."))
            .takes([(BYTES, binary())])
            .returns(201, "done", [(JSON, named("UploadedFile"))]),
        Endpoint::plain(PlainRoute::DownloadFile)
            .for_named_user()
            .about(FILES, "A file of a room. `file_addresses` returns paths that need no token.")
            .or_without_bearer()
            .query("code?", text("The code of a watch link that has `files`, instead of a token."))
            .query("size?", word("The size of a picture.", &["small", "large", "original"]))
            .query("download?", text("With any value, browsers save the file instead of showing it."))
            .query("as?", signed())
            .query("session?", signed())
            .query("until?", signed())
            .query("sign?", signed())
            .header("Range?", text("A part of it: `bytes=0-999`."))
            .header("If-None-Match?", text("The `ETag` of a copy."))
            .returns_bytes(200, "the file", "*/*")
            .returns_bytes(206, "the part", "*/*")
            .returns(304, "the copy is current", []),
        Endpoint::plain(PlainRoute::WebPicture)
            .about(
                Operation::WebPreview.chapter(),
                "A small copy of a web page's picture, at the path that `web_preview` returns.",
            )
            .public()
            .query("url", signed())
            .query("until", signed())
            .query("sign", signed())
            .returns_bytes(200, "the picture", "image/*"),
        Endpoint::plain(PlainRoute::SetPicture)
            .for_named_user()
            .about(
                ACCOUNTS,
                "Sets the caller's profile picture: JPEG, PNG, GIF or WebP. A small version is kept.",
            )
            .takes([(BYTES, binary())])
            .returns(200, "done", [(JSON, named("Profile"))]),
        Endpoint::plain(PlainRoute::Picture)
            .about(ACCOUNTS, "The picture of a user. Its path is the field `picture` of a profile.")
            .public()
            .returns_bytes(200, "the picture", "image/*"),
        Endpoint::plain(PlainRoute::Export)
            .for_named_user()
            .about(ACCOUNTS, "Exports the caller's account and messages.")
            .returns_bytes(200, "one object with `type` and `data` on each line", "application/jsonl"),
    ];
    endpoints.extend(room_pictures());
    endpoints.extend(logo());
    endpoints.extend(tus());
    endpoints
}

fn room_pictures() -> [Endpoint; 2] {
    const ROOMS: &str = Operation::SetRoom.chapter();
    [
        Endpoint::plain(PlainRoute::SetRoomPicture)
            .for_named_user()
            .about(ROOMS, "Sets a room's picture: JPEG, PNG, GIF or WebP. A small version is kept.")
            .takes([(BYTES, binary())])
            .returns(200, "done", [(JSON, named("Room"))]),
        Endpoint::plain(PlainRoute::RoomPicture)
            .about(ROOMS, "The uploaded picture of a room. Its path is the room's `picture_path`.")
            .public()
            .returns_bytes(200, "the picture", "image/*"),
    ]
}

fn logo() -> [Endpoint; 2] {
    const STAFF: &str = Operation::RemoveLogo.chapter();
    [
        Endpoint::plain(PlainRoute::SetLogo)
            .about(
                STAFF,
                "Sets the team's logo, for admins: JPEG, PNG, GIF or WebP. A small version is kept.",
            )
            .takes([(BYTES, binary())])
            .returns(200, "done", [(JSON, named("ConfiguredSettings"))]),
        Endpoint::plain(PlainRoute::Logo)
            .about(STAFF, "The team's logo. Its path is the field `team_logo` of `sign_up_policy`.")
            .public()
            .query("v?", text("The id of the picture, with which browsers may keep it."))
            .returns_bytes(200, "the picture", "image/*"),
    ]
}

/// Resumable uploads. Generators refuse the media type of a part, so only the summary names it.
fn tus() -> [Endpoint; 6] {
    let version = || word("The version of tus.", &["1.0.0"]);
    let describe = |route| {
        Endpoint::plain(route)
            .about(FILES, "The features of tus (https://tus.io), the protocol for large uploads, that the node supports.")
            .public()
            .returns(204, "see `Tus-Version`, `Tus-Extension` and `Tus-Max-Size`", [])
    };
    [
        describe(PlainRoute::DescribeUploads),
        describe(PlainRoute::DescribeUpload),
        Endpoint::plain(PlainRoute::BeginUpload).for_named_user()
            .about(FILES, "Begins a resumable upload with tus.")
            .header("Tus-Resumable", version())
            .header("Upload-Length", number("The size of the file in bytes."))
            .header("Upload-Metadata?", text("`filename` and `filetype`, each with its value in base64."))
            .returns(201, "`Location` is the path of the upload", []),
        Endpoint::plain(PlainRoute::UploadOffset).for_named_user().about(FILES, "Returns how many bytes of an upload the node has.").returns(
            200,
            "see `Upload-Offset`; once it is complete, `Madang-File` has the `UploadedFile`",
            [],
        ),
        Endpoint::plain(PlainRoute::ContinueUpload).for_named_user()
            .about(FILES, "Appends the body, of type `application/offset+octet-stream`, to an upload. Use a tus client.")
            .header("Tus-Resumable", version())
            .header("Upload-Offset", number("How many bytes the upload has."))
            .header("Upload-Checksum?", text("`sha1` or `sha256`, a space, and the body's hash in base64."))
            .returns(
                204,
                "see `Upload-Offset`; once it is complete, `Madang-File` has the `UploadedFile`",
                [],
            ),
        Endpoint::plain(PlainRoute::RemoveUpload).for_named_user()
            .about(FILES, "Cancels an upload.")
            .header("Tus-Resumable", version())
            .returns(204, "done", []),
    ]
}
