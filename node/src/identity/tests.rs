//! Tokens that are accepted, and those that are not, each with its cause.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::Algorithm;
use madang_test_support::issuer::{AUDIENCE, ISSUER, Issuer, claims_with, now_s};
use madang_test_support::push_service::PushService as KeyServer;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::key_cache::{FETCH_EVERY_MS, KeyCache, MissingKey};
use super::{DeviceTokens, IdentityError, JwtError, keys};
use crate::config::Jwt;

const ALGORITHMS: [Algorithm; 4] = [Algorithm::HS256, Algorithm::RS256, Algorithm::ES256, Algorithm::EdDSA];

fn settings() -> Jwt {
    Jwt { issuer: ISSUER.to_owned(), audience: AUDIENCE.to_owned(), ..Jwt::default() }
}

/// Accepts the tokens of an issuer, whose key is in a file.
fn tokens(issuer: &Issuer) -> DeviceTokens {
    let file = tempfile::NamedTempFile::new().unwrap();
    let path = file.path().to_owned();
    let settings = if issuer.pem.is_empty() {
        std::fs::write(&path, format!("{}\n", madang_test_support::issuer::SECRET)).unwrap();
        Jwt { secret_file: path, ..settings() }
    } else {
        std::fs::write(&path, &issuer.pem).unwrap();
        Jwt { keys_file: path, ..settings() }
    };
    DeviceTokens::new(&settings).unwrap().unwrap()
}

fn fetching(url: String) -> DeviceTokens {
    DeviceTokens::new(&Jwt { keys_url: url, ..settings() }).unwrap().unwrap()
}

async fn refusal(tokens: &DeviceTokens, token: &str) -> IdentityError {
    tokens.check(token, now_s() * 1_000).await.unwrap_err()
}

async fn check(tokens: &DeviceTokens, token: &str, expected: JwtError) {
    assert_eq!(refusal(tokens, token).await, IdentityError::Refused(expected), "{token}");
}

#[tokio::test]
async fn each_algorithm_is_accepted_with_its_own_key_alone() {
    let issuers = ALGORITHMS.map(Issuer::new);
    for (number, issuer) in issuers.iter().enumerate() {
        let tokens = tokens(issuer);
        let said = json!({ "sid": "phone", "preferred_username": "minji", "name": " 민지 " });
        let found = tokens.check(&issuer.sign(&claims_with("7", said)), now_s() * 1_000).await.unwrap();
        assert_eq!((found.device.as_str(), found.identity.user_name.as_deref()), ("phone", Some("minji")));
        assert_eq!(found.identity.display_name.as_deref(), Some("민지"));
        let fits_no_key = async |token: &str, algorithm: Algorithm| {
            let why = refusal(&tokens, token).await.to_string();
            let (used, known) = why.split_once("only for").unwrap_or_else(|| panic!("{why}"));
            let (wrong, right) = (format!("{algorithm:?}"), format!("{:?}", ALGORITHMS[number]));
            assert!(used.contains(&wrong) && known.contains(&right) && !known.contains(&wrong), "{why}");
        };
        for (other, foreign) in issuers.iter().enumerate().filter(|(other, _)| *other != number) {
            fits_no_key(&foreign.token("7"), ALGORITHMS[other]).await;
        }
        if !issuer.pem.is_empty() {
            // Whoever knows the public key signs with it as if it were a secret.
            fits_no_key(&Issuer::with_secret(issuer.pem.as_bytes()).token("7"), Algorithm::HS256).await;
            let another = Issuer::new(ALGORITHMS[number]);
            check(&tokens, &another.token("7"), JwtError::Signature).await;
        }
    }
}

#[tokio::test]
async fn a_key_is_found_by_its_id_among_any_number_and_without_one_the_limit_is_named() {
    let issuers: Vec<_> = (0..=100).map(|id| Issuer::with_id(Algorithm::EdDSA, &id.to_string())).collect();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, Issuer::key_set(&issuers.iter().collect::<Vec<_>>())).unwrap();
    let tokens = DeviceTokens::new(&Jwt { keys_file: file.path().into(), ..settings() }).unwrap().unwrap();
    let mut last = issuers.into_iter().next_back().unwrap();
    tokens.check(&last.token("7"), now_s() * 1_000).await.unwrap();
    last.key_id = None;
    let why = refusal(&tokens, &last.token("7")).await.to_string();
    assert!(why.contains("first 100 keys") && why.contains("`kid`"), "{why}");
}

#[tokio::test]
async fn google_alone_may_leave_the_scheme_out_and_stays_the_same_issuer() {
    let (issuer, file) = (Issuer::new(Algorithm::HS256), tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&file, madang_test_support::issuer::SECRET).unwrap();
    let who = async |host: &str, scheme: &str| {
        let settings =
            Jwt { issuer: format!("https://{host}"), secret_file: file.path().into(), ..settings() };
        let token = issuer.sign(&claims_with("7", json!({ "iss": format!("{scheme}{host}") })));
        let checked = DeviceTokens::new(&settings).unwrap().unwrap().check(&token, now_s() * 1_000).await;
        checked.map(|token| token.identity.id)
    };
    let google = "accounts.google.com";
    assert_eq!(who(google, "").await.unwrap(), who(google, "https://").await.unwrap());
    who(google, "http://").await.unwrap_err();
    who("shop.example", "").await.unwrap_err();
}

#[tokio::test]
async fn what_does_not_hold_is_refused_with_its_cause() {
    let issuer = Issuer::new(Algorithm::ES256);
    let tokens = tokens(&issuer);
    let now = now_s();
    let with = |others: Value| issuer.sign(&claims_with("7", others));
    for (others, expected) in [
        (json!({ "exp": now - 61 }), JwtError::Expired),
        (json!({ "exp": null }), JwtError::Missing("exp")),
        (json!({ "iat": null }), JwtError::Missing("iat")),
        (json!({ "iat": now + 70 }), JwtError::NotYetValid),
        (json!({ "nbf": now + 70 }), JwtError::NotYetValid),
        (json!({ "iss": "https://other.example" }), JwtError::Issuer(ISSUER.to_owned())),
        (json!({ "iss": null }), JwtError::Missing("iss")),
        (json!({ "aud": "shop" }), JwtError::Audience(AUDIENCE.to_owned())),
        (json!({ "aud": ["shop", "bank"] }), JwtError::Audience(AUDIENCE.to_owned())),
        (json!({ "aud": null }), JwtError::Missing("aud")),
        (json!({ "sub": null }), JwtError::Missing("sub")),
        (json!({ "sub": "" }), JwtError::Missing("sub")),
    ] {
        check(&tokens, &with(others), expected).await;
    }
    for (others, cause) in [
        (json!({ "sub": 4711 }), "integer `4711`, expected a string"),
        (json!({ "exp": "soon" }), "string \"soon\", expected f64"),
    ] {
        let IdentityError::Refused(JwtError::Claims(why)) = refusal(&tokens, &with(others)).await else {
            panic!("{cause}")
        };
        assert!(why.contains(cause), "{why}");
    }
    // Clocks may differ by a minute.
    for others in
        [json!({ "exp": now - 50 }), json!({ "nbf": now + 50 }), json!({ "aud": ["shop", AUDIENCE] })]
    {
        tokens.check(&with(others), now * 1_000).await.unwrap();
    }
    let good = issuer.token("7");
    let (_, rest) = good.split_once('.').unwrap();
    let under = |header: Value| format!("{}.{rest}", URL_SAFE_NO_PAD.encode(header.to_string()));
    let unsigned = under(json!({ "alg": "none" }));
    check(&tokens, &unsigned, JwtError::Algorithm("none".to_owned())).await;
    check(
        &tokens,
        &format!("{}.", unsigned.rsplit_once('.').unwrap().0),
        JwtError::Algorithm("none".to_owned()),
    )
    .await;
    check(&tokens, &under(json!({ "alg": "ES256", "typ": "JWT", "x": 1 })), JwtError::Signature).await;
    check(&tokens, &under(json!({ "alg": "ES256", "crit": ["b64"] })), JwtError::Malformed).await;
    check(&tokens, &format!("{good}{}", "x".repeat(20_000)), JwtError::Malformed).await;
    check(&tokens, "ey.ey.ey", JwtError::Malformed).await;
}

#[test]
fn secrets_and_keys_for_other_purposes_are_left_out() {
    let issuer = Issuer::with_id(Algorithm::RS256, "a");
    let mut set: Value = serde_json::from_str(&Issuer::key_set(&[&issuer])).unwrap();
    assert_eq!(keys::read(&set.to_string()).unwrap().len(), 1);
    let mut with = |name: &str, value: &str| {
        let before = set["keys"][0][name].take();
        set["keys"][0][name] = json!(value);
        let read = keys::read(&set.to_string()).map(|keys| keys.len());
        set["keys"][0][name] = before;
        read
    };
    assert_eq!(with("use", "enc"), Err(keys::KeysError::Empty));
    assert_eq!(with("alg", "RSA-OAEP"), Err(keys::KeysError::Empty));
    let secret = json!({ "keys": [{ "kty": "oct", "k": "c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0c2VjcmV0" }] });
    assert_eq!(keys::read(&secret.to_string()).map(|keys| keys.len()), Err(keys::KeysError::Empty));
    assert_eq!(keys::read("no keys").map(|keys| keys.len()), Err(keys::KeysError::Unreadable));
    let pem = ALGORITHMS[1..].iter().map(|algorithm| Issuer::new(*algorithm).pem).collect::<String>();
    assert_eq!(keys::read(&pem).unwrap().len(), 3);
}

#[tokio::test]
async fn keys_are_fetched_once_for_all_who_need_them() {
    let (first, other) = (Issuer::with_id(Algorithm::ES256, "1"), Issuer::with_id(Algorithm::ES256, "2"));
    let (set, fetches) = (Issuer::key_set(&[&first]), Arc::new(AtomicUsize::new(0)));
    let counted = Arc::clone(&fetches);
    let server = KeyServer::start(move |_| {
        counted.fetch_add(1, Ordering::Relaxed);
        (200, Vec::new(), set.clone())
    })
    .await;
    let tokens = fetching(server.url("/keys"));
    let now_ms = now_s() * 1_000;
    let token = first.token("7");
    let all = (0..50).map(|_| tokens.check(&token, now_ms));
    assert!(futures_util::future::join_all(all).await.iter().all(Result::is_ok));
    // The keys were just fetched, but this one may be newer.
    let is_later =
        |error| matches!(error, IdentityError::Unavailable { retry_after_ms: 20_000..=30_000, .. });
    assert!(is_later(refusal(&tokens, &other.token("7")).await));
    assert_eq!(fetches.load(Ordering::Relaxed), 1);
}

#[tokio::test]
async fn an_unknown_key_is_refused_after_a_look_at_the_newest_ones() {
    let (first, other) = (Issuer::with_id(Algorithm::ES256, "1"), Issuer::with_id(Algorithm::ES256, "2"));
    let set = Issuer::key_set(&[&first]);
    let server = KeyServer::start(move |_| (200, Vec::new(), set.clone())).await;
    let tokens = fetching(server.url("/keys"));
    // Another task may have begun the first fetch already; this token waits for it.
    check(&tokens, &other.token("7"), JwtError::UnknownKey("2".to_owned())).await;
    check(&tokens, &other.token("7"), JwtError::UnknownKey("2".to_owned())).await;
    tokens.check(&first.token("7"), now_s() * 1_000).await.unwrap();
}

#[test]
fn fetches_have_pauses_and_old_keys_stay() {
    let read = |issuer: &Issuer| keys::read(&Issuer::key_set(&[issuer])).unwrap();
    let (old, new) = (Issuer::with_id(Algorithm::ES256, "1"), Issuer::with_id(Algorithm::ES256, "2"));
    let mut cache = KeyCache::default();
    let find = |cache: &mut KeyCache, id: &str, now_ms| {
        let (_, seen) = cache.now();
        cache.ask(id);
        cache.decide(id, seen, now_ms)
    };
    assert_eq!(find(&mut cache, "1", 0), MissingKey::Fetch);
    cache.fetched(Ok(read(&old)), 0);
    assert_eq!(cache.decide("1", 0, 0), MissingKey::Look, "the fetch was for whoever waited");
    assert_eq!(find(&mut cache, "2", 1_000), MissingKey::Later { retry_after_ms: FETCH_EVERY_MS - 1_000 });
    assert_eq!(find(&mut cache, "2", FETCH_EVERY_MS), MissingKey::Fetch);
    cache.fetched(Err("down".to_owned()), FETCH_EVERY_MS);
    let failed = MissingKey::Failed { why: "down".to_owned(), retry_after_ms: FETCH_EVERY_MS };
    assert_eq!(find(&mut cache, "2", FETCH_EVERY_MS), failed);
    assert!(cache.now().0[0].is_called("1"));
    assert_eq!(find(&mut cache, "2", 2 * FETCH_EVERY_MS), MissingKey::Fetch);
    cache.fetched(Ok(read(&new)), 2 * FETCH_EVERY_MS);
    assert!(cache.now().0[0].is_called("2"));
    // Whoever asked for a key that the fetch did not bring is not sent away for later again.
    assert_eq!(
        find(&mut cache, "1", 2 * FETCH_EVERY_MS),
        MissingKey::Later { retry_after_ms: FETCH_EVERY_MS }
    );
    cache.fetched(Ok(read(&new)), 3 * FETCH_EVERY_MS);
    assert_eq!(find(&mut cache, "1", 3 * FETCH_EVERY_MS + 1), MissingKey::Look);
}

/// A server that sends `head` and then, if asked to, one megabyte after the other for as long as somebody reads.
async fn raw_server(head: &'static str, megabytes: usize) -> (String, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (url, sent) =
        (format!("http://{}/keys", listener.local_addr().unwrap()), Arc::new(AtomicUsize::new(0)));
    let counted = Arc::clone(&sent);
    tokio::spawn(async move {
        while let Ok((mut socket, _)) = listener.accept().await {
            let counted = Arc::clone(&counted);
            tokio::spawn(async move {
                let _ = socket.read(&mut [0; 4_096]).await;
                let _ = socket.write_all(head.as_bytes()).await;
                for _ in 0..megabytes {
                    if socket.write_all(&vec![b' '; 1 << 20]).await.is_err() {
                        return;
                    }
                    counted.fetch_add(1, Ordering::Relaxed);
                }
                tokio::time::sleep(Duration::from_secs(60)).await;
            });
        }
    });
    (url, sent)
}

#[tokio::test]
async fn a_server_of_keys_that_fails_is_slow_or_sends_too_much_is_named() {
    let token = Issuer::new(Algorithm::ES256).token("7");
    let unavailable = async |url: String, cause: &str| {
        let error = refusal(&fetching(url), &token).await;
        let IdentityError::Unavailable { why, retry_after_ms } = error else { panic!("{error}") };
        assert!(why.contains(cause), "{cause}: {why}");
        assert!((1..=FETCH_EVERY_MS).contains(&retry_after_ms));
    };
    unavailable(KeyServer::that_says(500).await.url("/keys"), "500").await;
    unavailable(KeyServer::that_says(200).await.url("/keys"), "neither a JWK set").await;
    let closed = TcpListener::bind("127.0.0.1:0").await.unwrap().local_addr().unwrap();
    unavailable(format!("http://{closed}/keys"), "refused").await;
    let (slow, _) = raw_server("HTTP/1.1 200 OK\r\n", 0).await;
    unavailable(slow, "it took more than 5s").await;
    let (endless, megabytes) = raw_server("HTTP/1.1 200 OK\r\n\r\n", 4_000).await;
    unavailable(endless, "more than 262144 bytes").await;
    assert!(megabytes.load(Ordering::Relaxed) < 64, "it was read on");
}

#[test]
fn a_file_without_keys_is_named() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), "short").unwrap();
    let path = file.path().to_owned();
    let said = |settings: Jwt| DeviceTokens::new(&settings).err().unwrap().to_string();
    assert!(
        said(Jwt { secret_file: path.clone(), ..settings() }).contains("at least 32 bytes, this one has 5")
    );
    assert!(said(Jwt { keys_file: path, ..settings() }).contains("neither a JWK set nor public keys in PEM"));
    assert!(said(Jwt { keys_file: "/nowhere".into(), ..settings() }).contains("/nowhere"));
}
