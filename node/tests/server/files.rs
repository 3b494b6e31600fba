//! Uploading and reading files over HTTP, and sending them.

use madang_test_support::ask_until;
use reqwest::header::{CONTENT_TYPE, HeaderMap, RANGE};
use reqwest::{Method, Response, StatusCode};
use serde_json::{Value, json};

use crate::checked_http::Http;
use crate::client::Client;
use crate::node::{LIMIT, TestNode};

/// A PNG of 2 × 1 pixels.
const PNG: &[u8] = &[
    0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0x00, 0x00, 0x00, 0x0d, 0x49, 0x48, 0x44, 0x52, 0x00,
    0x00, 0x00, 0x02, 0x00, 0x00, 0x00, 0x01, 0x08, 0x00, 0x00, 0x00, 0x00, 0xd1, 0x49, 0x20, 0x56, 0x00,
    0x00, 0x00, 0x0b, 0x49, 0x44, 0x41, 0x54, 0x78, 0x9c, 0x63, 0x68, 0xf8, 0x0f, 0x00, 0x02, 0x02, 0x01,
    0x80, 0x6e, 0x56, 0x8b, 0x13, 0x00, 0x00, 0x00, 0x00, 0x49, 0x45, 0x4e, 0x44, 0xae, 0x42, 0x60, 0x82,
];

pub(crate) async fn json_of(response: Response) -> Value {
    let status = response.status();
    let text = response.text().await.unwrap();
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{status}: {error} in {text}"))
}

pub(crate) async fn upload(
    node: &TestNode,
    who: &Client,
    room: &str,
    name: &str,
    kind: &str,
    body: &[u8],
) -> Response {
    let url = node.url(&format!("/v1/rooms/{room}/files"));
    let request = Http::new().post(url).query(&[("name", name)]).bearer_auth(&who.token);
    request.header(CONTENT_TYPE, kind).body(body.to_vec()).send().await.unwrap()
}

async fn get(node: &TestNode, path: &str, token: Option<&str>) -> Response {
    let request = Http::new().get(node.url(path));
    let request = token.into_iter().fold(request, |request, token| request.bearer_auth(token));
    request.send().await.unwrap()
}

/// The signed address of a file.
async fn address(who: &mut Client, room: &str, file: &str) -> String {
    let answer = who.ask("file_addresses", json!({ "room": room, "files": [file] })).await;
    answer["addresses"][file].as_str().unwrap().to_owned()
}

pub(crate) async fn send(who: &mut Client, room: &str, cid: &str, kind: &str, file: &Value) -> Value {
    let content = json!({ "type": kind, "file": file });
    who.ask("send", json!({ "room": room, "cid": cid, "text": "", "content": content })).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_picture_is_seen_by_the_room_and_nobody_else_as_long_as_its_message_exists() {
    let node = TestNode::start().await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let mut stranger = node.newcomer("stranger").await;
    let room = minji.create_room("group", &["jun"]).await;
    jun.ask("join", json!({ "room": room })).await;

    let response = upload(&node, &minji, &room, "고양이.png", "text/html", PNG).await;
    assert_eq!(response.status(), StatusCode::CREATED);
    let told = json_of(response).await;
    let file = told["file"].as_str().unwrap().to_owned();
    let expected = json!({
        "file": file, "type": "image", "name": "고양이.png", "mime": "image/png", "bytes": PNG.len(), "width": 2,
        "height": 1,
    });
    assert_eq!(told, expected);
    let path = format!("/v1/rooms/{room}/files/{file}");
    assert_eq!(
        get(&node, &path, Some(&jun.token)).await.status(),
        StatusCode::NOT_FOUND,
        "it is not sent yet"
    );
    let content = json!({ "type": "image", "file": file });
    let stolen = json!({ "room": room, "cid": "c1", "text": "", "content": content });
    assert_eq!(jun.refused("send", stolen).await, "not_found", "only who uploaded it can send it");

    let sent = send(&mut minji, &room, "c1", "image", &told["file"]).await;
    let event = jun.push("event").await;
    let mut shown = expected.clone();
    shown["type"] = json!("image");
    assert_eq!(event["content"], shown, "{event}");

    let response = get(&node, &path, Some(&jun.token)).await;
    assert_eq!(response.status(), StatusCode::OK);
    let headers = response.headers().clone();
    assert_eq!(headers["content-type"], "image/png");
    assert_eq!(headers["cache-control"], "private, no-cache");
    assert!(headers["content-disposition"].to_str().unwrap().starts_with("inline; filename=\"___.png\""));
    assert_eq!(response.bytes().await.unwrap(), PNG);

    let signed = address(&mut jun, &room, &file).await;
    assert_eq!(signed, address(&mut jun, &room, &file).await, "browsers can cache it");
    assert_eq!(get(&node, &signed, None).await.bytes().await.unwrap(), PNG);
    assert_eq!(get(&node, &path, None).await.status(), StatusCode::UNAUTHORIZED);
    let forged = signed.replace("as=jun", "as=minji");
    assert_eq!(get(&node, &forged, None).await.status(), StatusCode::UNAUTHORIZED);
    assert_eq!(get(&node, &path, Some(&stranger.token)).await.status(), StatusCode::NOT_FOUND);
    stranger.refused("file_addresses", json!({ "room": room, "files": [file] })).await;

    // What was signed ends with the membership, and with the message.
    jun.ask("leave", json!({ "room": room })).await;
    assert_eq!(get(&node, &signed, None).await.status(), StatusCode::NOT_FOUND);
    minji.ask("delete", json!({ "room": room, "seq": sent["seq"] })).await;
    assert_eq!(get(&node, &path, Some(&minji.token)).await.status(), StatusCode::NOT_FOUND);
}

#[tokio::test(flavor = "multi_thread")]
async fn parts_of_a_file_are_read_as_players_ask_for_them() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let bytes: Vec<u8> = (0..600_000_u32).map(|n| (n % 251) as u8).collect();
    let file = json_of(upload(&node, &minji, &room, "data.bin", "", &bytes).await).await["file"].clone();
    send(&mut minji, &room, "c1", "file", &file).await;
    let url = node.url(&format!("/v1/rooms/{room}/files/{}", file.as_str().unwrap()));
    let part = async |range: &str| {
        let request = Http::new().get(&url).bearer_auth(&minji.token).header(RANGE, range);
        request.send().await.unwrap()
    };
    for (range, from, to) in
        [("bytes=0-", 0, 600_000), ("bytes=300000-300009", 300_000, 300_010), ("bytes=-5", 599_995, 600_000)]
    {
        let response = part(range).await;
        assert_eq!(response.status(), StatusCode::PARTIAL_CONTENT, "{range}");
        assert_eq!(response.headers()["content-range"], format!("bytes {from}-{}/600000", to - 1));
        assert_eq!(response.bytes().await.unwrap(), bytes[from..to], "{range}");
    }
    let outside = part("bytes=700000-").await;
    assert_eq!(outside.status(), StatusCode::RANGE_NOT_SATISFIABLE);
    assert_eq!(outside.headers()["content-range"], "bytes */600000");
    let whole = Http::new().get(&url).bearer_auth(&minji.token).send().await.unwrap();
    assert!(whole.headers()["content-disposition"].to_str().unwrap().starts_with("attachment"));
    let tag = whole.headers()["etag"].clone();
    let again = Http::new().get(&url).bearer_auth(&minji.token).header("if-none-match", tag);
    let again = again.send().await.unwrap();
    assert_eq!(again.status(), StatusCode::NOT_MODIFIED);
    assert_eq!(again.headers()["cross-origin-resource-policy"], "cross-origin");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_could_harm_is_a_file_and_what_is_too_large_is_refused_before_it_comes() {
    let node = TestNode::start_with(|config| config.files.file_bytes_max = 1_000).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let svg = b"<svg xmlns=\"http://www.w3.org/2000/svg\"><script>alert(1)</script></svg>";
    for (name, body) in
        [("a.svg", &svg[..]), ("picture.png", b"PK\x03\x04 no picture"), ("../../x\r\ny.txt", b"hi")]
    {
        let told = json_of(upload(&node, &minji, &room, name, "image/png", body).await).await;
        assert_eq!(told["type"], "file", "{told}");
        let shown = told["name"].as_str().unwrap();
        assert!(!shown.contains(['/', '\r', '\n']), "{shown}");
        let path = format!("/v1/rooms/{room}/files/{}", told["file"].as_str().unwrap());
        let response = get(&node, &path, Some(&minji.token)).await;
        assert!(response.headers()["content-disposition"].to_str().unwrap().starts_with("attachment"));
        assert!(response.headers()["content-security-policy"].to_str().unwrap().contains("sandbox"));
        let mime = response.headers()["content-type"].to_str().unwrap().to_owned();
        assert!(!["svg", "html", "xml"].iter().any(|kind| mime.contains(kind)), "{mime}");
        // What is said to be a picture and is none arrives as a file.
        send(&mut minji, &room, name.get(..1).unwrap(), "image", &told["file"]).await;
        assert_eq!(minji.push("event").await["content"]["type"], "file");
    }
    let refused = upload(&node, &minji, &room, "large", "", &[0; 1_001]).await;
    assert_eq!(refused.status(), StatusCode::PAYLOAD_TOO_LARGE);
    assert!(json_of(refused).await["detail"].as_str().unwrap().contains("1000"));
}

pub(crate) struct Tus<'a> {
    pub(crate) node: &'a TestNode,
    pub(crate) token: &'a str,
}

impl Tus<'_> {
    pub(crate) async fn ask(
        &self,
        method: Method,
        path: &str,
        headers: &[(&'static str, &str)],
        body: &[u8],
    ) -> Response {
        let mut headers: HeaderMap =
            headers.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap())).collect();
        headers.entry("tus-resumable").or_insert("1.0.0".parse().unwrap());
        let request =
            Http::new().request(method, self.node.url(path)).bearer_auth(self.token).headers(headers);
        let response = request.body(body.to_vec()).send().await.unwrap();
        assert_eq!(response.headers()["tus-resumable"], "1.0.0", "every answer has it: {response:?}");
        response
    }

    pub(crate) async fn patch(
        &self,
        path: &str,
        at: &str,
        more: &[(&'static str, &str)],
        body: &[u8],
    ) -> Response {
        let first = [("content-type", "application/offset+octet-stream"), ("upload-offset", at)];
        self.ask(Method::PATCH, path, &[&first, more].concat(), body).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_by_tus_goes_on_where_it_was() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let token = minji.token.clone();
    let tus = Tus { node: &node, token: &token };
    let uploads = format!("/v1/rooms/{room}/uploads");
    let new = [("upload-length", "11"), ("upload-metadata", "filename aGkudHh0,filetype dGV4dC9wbGFpbg==")];
    let created = tus.ask(Method::POST, &uploads, &new, b"").await;
    assert_eq!(created.status(), StatusCode::CREATED);
    let path = created.headers()["location"].to_str().unwrap().to_owned();
    assert!(created.headers().contains_key("upload-expires") && path.starts_with(&uploads));

    assert_eq!(tus.patch(&path, "0", &[], b"hello ").await.headers()["upload-offset"], "6");
    let state = tus.ask(Method::HEAD, &path, &[], b"").await;
    assert_eq!(
        (&state.headers()["upload-offset"], &state.headers()["upload-length"]),
        (&"6".parse().unwrap(), &"11".parse().unwrap())
    );
    assert_eq!(tus.patch(&path, "3", &[], b"x").await.status(), StatusCode::CONFLICT);
    let wrong = [("upload-checksum", "sha1 AAAA")];
    assert_eq!(tus.patch(&path, "6", &wrong, b"world").await.status().as_u16(), 460);
    let right = [("upload-checksum", "sha1 fCEUM/AgcVl3Qeb/Wo6jR4mrv0M=")];
    let done = tus.patch(&path, "6", &right, b"world").await;
    assert_eq!(
        (done.status(), &done.headers()["upload-offset"]),
        (StatusCode::NO_CONTENT, &"11".parse().unwrap())
    );
    let told: Value = serde_json::from_str(done.headers()["madang-file"].to_str().unwrap()).unwrap();
    assert_eq!((&told["name"], &told["bytes"]), (&json!("hi.txt"), &json!(11)));
    // The answer may have been lost: the client asks, and hears that it has nothing more to send.
    let state = tus.ask(Method::HEAD, &path, &[], b"").await;
    assert_eq!(state.headers()["upload-offset"], state.headers()["upload-length"]);
    send(&mut minji, &room, "c1", "file", &told["file"]).await;

    let given_up = tus.ask(Method::POST, &uploads, &new, b"").await.headers()["location"].clone();
    let path = given_up.to_str().unwrap();
    assert_eq!(tus.ask(Method::DELETE, path, &[], b"").await.status(), StatusCode::NO_CONTENT);
    assert_eq!(tus.ask(Method::HEAD, path, &[], b"").await.status(), StatusCode::NOT_FOUND);
}

fn location(created: &Response) -> String {
    created.headers()["location"].to_str().unwrap().to_owned()
}

fn file_of(done: &Response) -> Value {
    serde_json::from_str(done.headers()["madang-file"].to_str().unwrap()).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn tus_is_answered_as_its_specification_demands() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let token = minji.token.clone();
    let tus = Tus { node: &node, token: &token };
    let uploads = format!("/v1/rooms/{room}/uploads");
    let metadata = "is_confidential,name aGkudHh0, relativePath YS9i";
    let new = [("upload-length", "2"), ("upload-metadata", metadata), ("x-http-method-override", "POST")];
    let path = location(&tus.ask(Method::PUT, &uploads, &new, b"").await);

    for (method, path) in [(Method::POST, &uploads), (Method::HEAD, &path), (Method::DELETE, &path)] {
        let refused = tus.ask(method, path, &[("tus-resumable", "0.2.2")], b"").await;
        assert_eq!(refused.status(), StatusCode::PRECONDITION_FAILED);
        assert_eq!(refused.headers()["tus-version"], "1.0.0");
    }
    let described = tus.ask(Method::OPTIONS, &uploads, &[("tus-resumable", "0.2.2")], b"").await;
    assert_eq!(described.headers()["tus-version"], "1.0.0");
    let state = tus.ask(Method::POST, &path, &[("x-http-method-override", "HEAD")], b"").await;
    assert_eq!(state.headers()["upload-metadata"], metadata);
    assert_eq!(tus.ask(Method::PUT, &path, &[], b"").await.status(), StatusCode::METHOD_NOT_ALLOWED);
    let nobody = Tus { node: &node, token: "wrong" };
    assert_eq!(nobody.ask(Method::HEAD, &path, &[], b"").await.status(), StatusCode::UNAUTHORIZED);
    assert!(tus.patch(&path, "1", &[], b"i").await.headers().contains_key("upload-expires"));
    tus.patch(&path, "0", &[], b"hi").await;
    let state = tus.ask(Method::HEAD, &path, &[], b"").await;
    assert_eq!(state.headers()["upload-metadata"], "filename aGkudHh0,filetype dGV4dC9wbGFpbg==");
    assert_eq!(tus.patch(&path, "2", &[], b"!").await.status(), StatusCode::CONFLICT);

    let empty = tus.ask(Method::POST, &uploads, &[("upload-length", "0")], b"").await;
    assert_eq!(empty.status(), StatusCode::CREATED);
    send(&mut minji, &room, "c1", "file", &file_of(&empty)["file"]).await;
    assert_eq!(tus.patch(&location(&empty), "0", &[], b"").await.status(), StatusCode::NO_CONTENT);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_place_of_a_picture_is_gone_or_its_sender_is_told() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("group", &[]).await;
    let tus = Tus { node: &node, token: &minji.token };
    // One entry, which is XMP.
    let tiff = b"II*\0\x08\0\0\0\x01\0\xbc\x02\x01\0\x05\0\0\0\x1a\0\0\0\0\0\0\0Seoul".as_slice();
    for (body, stays) in [(tiff, false), (b"RIFF\x24\0\0\0AVI Seoul", true)] {
        let expected = if stays { json!(true) } else { Value::Null };
        let told = json_of(upload(&node, &minji, &room, "a", "", body).await).await;
        assert_eq!(told["may_have_location"], expected, "{told}");
        let path = format!("/v1/rooms/{room}/files/{}", told["file"].as_str().unwrap());
        let stored = get(&node, &path, Some(&minji.token)).await.bytes().await.unwrap();
        assert_eq!(stored.ends_with(b"Seoul"), stays);

        let length = body.len().to_string();
        let uploads = format!("/v1/rooms/{room}/uploads");
        let path = location(&tus.ask(Method::POST, &uploads, &[("upload-length", &length)], b"").await);
        assert_eq!(file_of(&tus.patch(&path, "0", &[], body).await)["may_have_location"], expected);
        // Whoever has missed that answer is warned by the file's type.
        assert_eq!(file_of(&tus.ask(Method::HEAD, &path, &[], b"").await)["may_have_location"], true);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forward_takes_the_file_along() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let (from, to) = (minji.create_room("group", &[]).await, minji.create_room("group", &[]).await);
    let file = json_of(upload(&node, &minji, &from, "cat.png", "", PNG).await).await["file"].clone();
    let sent = send(&mut minji, &from, "c1", "image", &file).await;
    let forward = json!({ "room": to, "cid": "f1", "from_room": from, "from_seq": sent["seq"] });
    minji.ask("forward", forward.clone()).await;
    assert_eq!(minji.ask("forward", forward).await["dup"], true);
    minji.ask("delete", json!({ "room": from, "seq": sent["seq"] })).await;
    let page = minji.ask("history", json!({ "room": to })).await;
    let copy = page["events"].as_array().unwrap().last().unwrap()["content"]["file"].clone();
    assert_ne!(copy, file);
    let path = format!("/v1/rooms/{to}/files/{}", copy.as_str().unwrap());
    assert_eq!(get(&node, &path, Some(&minji.token)).await.bytes().await.unwrap(), PNG);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_forward_counts_for_who_forwards_it() {
    let node = TestNode::start_with(|config| config.files.user_bytes_max = 1_000).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    jun.ask("join", json!({ "room": room })).await;
    let own = jun.create_room("group", &[]).await;
    let mut forward = Value::Null;
    for number in 0..3 {
        let name = format!("c{number}");
        let file =
            json_of(upload(&node, &minji, &room, &name, "", &[number; 300]).await).await["file"].clone();
        let sent = send(&mut minji, &room, &name, "file", &file).await;
        forward = json!({ "room": own, "cid": name, "from_room": room, "from_seq": sent["seq"] });
        if number < 2 {
            jun.ask("forward", forward.clone()).await;
        }
    }
    let file = json_of(upload(&node, &jun, &own, "own", "", &[9; 300]).await).await["file"].clone();
    send(&mut jun, &own, "own", "file", &file).await;
    assert_eq!(jun.refused("forward", forward).await, "too_large");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_files_of_bots_count_for_their_owner_also_after_a_bot_is_deleted() {
    let node = TestNode::start_with(|config| config.files.user_bytes_max = 1_000).await;
    let mut minji = node.newcomer("minji").await;
    let room = minji.create_room("open", &[]).await;
    let mut bots = Vec::new();
    for name in ["first", "second"] {
        let mut client = Client::open(&node).await;
        client.token = crate::bots::bot(&mut minji, name, &["read", "send", "rooms"]).await;
        client.connect(&client.token.clone()).await;
        client.ask("join", json!({ "room": room })).await;
        bots.push(client);
    }
    let file = json_of(upload(&node, &bots[0], &room, "a", "", &[1; 600]).await).await["file"].clone();
    let sent = send(&mut bots[0], &room, "a", "file", &file).await;
    let status = async |who: &Client| upload(&node, who, &room, "b", "", &[2; 600]).await.status();
    assert_eq!([status(&minji).await, status(&bots[1]).await], [StatusCode::PAYLOAD_TOO_LARGE; 2]);

    minji.ask("delete_bot", json!({ "bot": "first" })).await;
    assert_eq!([status(&minji).await, status(&bots[1]).await], [StatusCode::PAYLOAD_TOO_LARGE; 2]);

    minji.ask("delete", json!({ "room": room, "seq": sent["seq"] })).await;
    ask_until("the file has left the quota", LIMIT, async || status(&bots[1]).await == StatusCode::CREATED)
        .await;
    assert_eq!(status(&minji).await, StatusCode::PAYLOAD_TOO_LARGE);
}

#[tokio::test(flavor = "multi_thread")]
async fn unfinished_uploads_count_for_their_user_until_they_end() {
    let node = TestNode::start_with(|config| config.files.user_bytes_max = 1_000).await;
    let (mut minji, mut jun) = (node.newcomer("minji").await, node.newcomer("jun").await);
    let room = minji.create_room("open", &[]).await;
    jun.ask("join", json!({ "room": room })).await;
    let tus = |method: Method, path: &str| {
        Http::new().request(method, node.url(path)).bearer_auth(&minji.token).header("tus-resumable", "1.0.0")
    };
    let path = format!("/v1/rooms/{room}/uploads");
    let begun = tus(Method::POST, &path).header("upload-length", "600").send().await.unwrap();
    assert_eq!(begun.status(), StatusCode::CREATED);
    let refused = upload(&node, &minji, &room, "a", "", &[1; 600]).await;
    assert_eq!(refused.status(), StatusCode::PAYLOAD_TOO_LARGE);
    assert_eq!(upload(&node, &jun, &room, "b", "", &[2; 600]).await.status(), StatusCode::CREATED);

    let file = begun.headers()["location"].to_str().unwrap().rsplit('/').next().unwrap();
    let cancelled = tus(Method::DELETE, &format!("{path}/{file}")).send().await.unwrap();
    assert_eq!(cancelled.status(), StatusCode::NO_CONTENT);
    // Neither a cancelled upload counts, nor a finished one twice.
    assert_eq!(upload(&node, &minji, &room, "c", "", &[3; 600]).await.status(), StatusCode::CREATED);
    assert_eq!(upload(&node, &minji, &room, "d", "", &[4; 300]).await.status(), StatusCode::CREATED);
}
