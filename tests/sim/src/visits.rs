//! Checks a gateway's cache. A guest reads a message and its file at the gateway, again and again, so that both are cached.
//! Then the message is deleted, or the guest is banned or logged out, at a node. The guest goes on reading.
//!
//! | a request that begins | must not show |
//! |---|---|
//! | more than 2 s after the acknowledgement | the text or the file |
//! | after the deletion was pushed on the connection | the text or the file |
//! | after the acknowledgement of a deletion, without `cached` | the text |
//! | after any event was pushed on the connection | a newest page that ends before this event |
//!
//! A page that says `stale` proves nothing. A download cannot say so. It is judged once every node has refused it, because
//! then a stale read would refuse it too.

use std::cell::Cell;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use madang_loadtest::client::{
    ClientConnection, ClientError, ClientEventKind, HttpClient, NodeUrls, PushFeed, Pushes, ServerPush,
};
use madang_tests::people::Person;
use madang_tests::schedule::Dice;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::machine::Machine;
use crate::neighbours::{AGAIN_AFTER, ANSWER_WITHIN, insist, number, persist, sign_up, text};
use crate::operator::PATIENCE;
use crate::timeline::{complain, count_path, note};
use crate::world::World;

/// Stands in each complaint about something that the guest should no longer get.
pub(crate) const SHOWN_TOO_LATE: &str = "is shown too late";
/// The bound of `docs/security.md`.
const ENDED_WITHIN: Duration = Duration::from_secs(2);
/// For how long the guest goes on reading after that.
const READS_ON_FOR: Duration = Duration::from_millis(1_500);
const SECRET_TEXT: &str = "only for a while";
const FILE_BYTES: usize = 3_000;
/// Keeps the dice of the visits apart from the others that come from the seed.
const OWN_STREAM: u64 = u64::from_be_bytes(*b"visitors");

/// Why the guest may no longer read the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VisitEnd {
    Deletion,
    Ban,
    Logout,
}

impl VisitEnd {
    pub(crate) const ALL: [Self; 3] = [Self::Deletion, Self::Ban, Self::Logout];
}

/// One guest in a new room, which has one message with a file.
pub(crate) struct Visit {
    gateway: &'static Machine,
    /// Without a token.
    nodes: HttpClient,
    host: Person,
    guest: Person,
    room: String,
    seq: u64,
    file: String,
    /// How the visit has ended, and when that was acknowledged.
    ended: Cell<Option<(VisitEnd, Instant)>>,
    is_deletion_pushed: Cell<bool>,
    is_refused_by_all_nodes: Cell<bool>,
    cached_pages: Cell<u64>,
    downloads: Cell<u64>,
}

/// One visit after the other at a gateway, while faults begin.
pub(crate) async fn repeat(world: &'static World, gateway: &'static Machine) {
    let mut dice = Dice::new(world.plan.seed ^ OWN_STREAM ^ u64::from(gateway.number));
    let over = Instant::now() + Duration::from_millis(world.plan.lasts_ms);
    let urls: Vec<String> = world.machines.iter().map(Machine::url).collect();
    let mut visits = 0;
    while Instant::now() < over {
        let visit = Visit::begin(&urls, gateway, &format!("{}-{visits}", gateway.number)).await;
        let (stays, end) = (Duration::from_millis(dice.between(500, 2_500)), dice.pick(&VisitEnd::ALL));
        let ends = async {
            sleep(stays).await;
            visit.end(end, &world.in_service()).await;
        };
        visit.read_during(ends).await;
        count_path("page from a cache", visit.cached_pages.get());
        visits += 1;
    }
}

impl Visit {
    /// Prepares everything at the nodes with these URLs. `name` is new to the cluster.
    pub(crate) async fn begin(urls: &[String], gateway: &'static Machine, name: &str) -> Self {
        let nodes: NodeUrls = urls.join(",").parse().expect("addresses");
        let nodes = HttpClient::among(&nodes, ANSWER_WITHIN).expect("an HTTP client");
        let (host, guest) = (format!("host-{name}"), format!("guest-{name}"));
        let (host, guest) = tokio::join!(sign_up(&nodes, &host), sign_up(&nodes, &guest));
        let (hosts, guests) = (nodes.with_token(&host.token), nodes.with_token(&guest.token));
        let room = insist(&hosts, Method::POST, "/v1/rooms", json!({ "kind": "open", "title": name })).await;
        let room = text(&room["room"]);
        insist(&guests, Method::POST, &format!("/v1/rooms/{room}/join"), json!({})).await;
        let uploaded = patiently(2 * PATIENCE, || hosts.upload(&room, "a.bin", vec![7_u8; FILE_BYTES])).await;
        let file = uploaded.expect("an upload").file;
        let message = json!({ "cid": "m", "text": SECRET_TEXT, "content": { "type": "file", "file": file } });
        let sent = insist(&hosts, Method::POST, &format!("/v1/rooms/{room}/messages"), message).await;
        let (ended, is_deletion_pushed, is_refused_by_all_nodes, cached_pages, downloads) =
            Default::default();
        let seq = number(&sent["seq"]);
        Self {
            gateway,
            nodes,
            host,
            guest,
            room,
            seq,
            file,
            ended,
            is_deletion_pushed,
            is_refused_by_all_nodes,
            cached_pages,
            downloads,
        }
    }

    /// The guest reads at the gateway until `steps` are over.
    pub(crate) async fn read_during(&self, steps: impl Future<Output = ()>) {
        tokio::select! {
            () = self.keep_reading_pages() => {}
            () = self.keep_downloading() => {}
            () = steps => {}
        }
    }

    /// Whether the guest has got a page from the cache, and the file several times.
    pub(crate) fn is_cached(&self) -> bool {
        self.cached_pages.get() > 0 && self.downloads.get() > 3
    }

    /// Ends the guest's right, and waits until well after the gateway must know. `nodes` are all that hold data.
    pub(crate) async fn end(&self, end: VisitEnd, nodes: &[&Machine]) {
        let room = &self.room;
        let (by, method, path, body) = match end {
            VisitEnd::Deletion => {
                (&self.host, Method::DELETE, format!("/v1/rooms/{room}/messages/{}", self.seq), Value::Null)
            }
            VisitEnd::Ban => (
                &self.host,
                Method::POST,
                format!("/v1/rooms/{room}/bans"),
                json!({ "user": self.guest.user }),
            ),
            VisitEnd::Logout => (&self.guest, Method::POST, "/v1/logout".to_owned(), json!({})),
        };
        if let Err(error) = persist(&self.nodes.with_token(&by.token), method, &path, &body).await {
            // A try without a response has done it.
            assert!(is_refusal(&error), "{path}: {error}");
        }
        self.ended.set(Some((end, Instant::now())));
        note(format_args!("the visit of {} at {} has ended: {end:?}", self.guest.user, self.gateway));
        let refuses = async |node: &&Machine| {
            while !self.download(node).await.is_err_and(|error| is_refusal(&error)) {
                sleep(AGAIN_AFTER).await;
            }
        };
        let all_refuse = async {
            join_all(nodes.iter().map(refuses)).await;
            self.is_refused_by_all_nodes.set(true);
            std::future::pending::<()>().await;
        };
        let _ = tokio::time::timeout(ENDED_WITHIN + READS_ON_FOR, all_refuse).await;
    }

    async fn keep_reading_pages(&self) {
        let (url, pushes) = (self.gateway.url(), Pushes::Kept { max: 1_000 });
        loop {
            if let Ok((connection, feed, _)) =
                ClientConnection::connect(&url, &self.guest.token, pushes, ANSWER_WITHIN).await
            {
                self.read_pages(&connection, feed).await;
                self.is_deletion_pushed.set(false);
            }
            sleep(AGAIN_AFTER).await;
        }
    }

    /// Reads until the connection ends. Two of three requests permit the cache.
    async fn read_pages(&self, connection: &ClientConnection, mut feed: PushFeed) {
        let mut pushed_seq = 0;
        for may_be_cached in [true, true, false].into_iter().cycle() {
            while let Some((_, push)) = feed.try_next() {
                if let ServerPush::Event(event) = push {
                    pushed_seq = event.seq.max(pushed_seq);
                    if matches!(&event.kind, ClientEventKind::Other(kind) if kind == "deleted") {
                        self.is_deletion_pushed.set(true);
                    }
                }
            }
            let is_deleted = matches!(self.ended.get(), Some((VisitEnd::Deletion, _)));
            let is_over = self.is_over() || (is_deleted && !may_be_cached);
            let request = json!({ "room": self.room, "cached": may_be_cached });
            match connection.call::<Value>("history", &request, ANSWER_WITHIN).await {
                Ok(page) if page["stale"] != true => {
                    self.check_page(&page, pushed_seq);
                    if is_over && page.to_string().contains(SECRET_TEXT) {
                        self.complain(&format!("the text {SHOWN_TOO_LATE}: {page}"));
                    }
                    if page["cached"] == true && !may_be_cached {
                        self.complain("a page is from the cache, although the request does not permit it");
                    }
                }
                Err(ClientError::Disconnected(_) | ClientError::TimedOut { .. }) => return,
                Ok(_) | Err(_) => {}
            }
            sleep(AGAIN_AFTER).await;
        }
    }

    fn check_page(&self, page: &Value, pushed_seq: u64) {
        self.cached_pages.set(self.cached_pages.get() + u64::from(page["cached"] == true));
        let events = page["events"].as_array().expect("events");
        let seqs: Vec<u64> = events.iter().map(|event| number(&event["seq"])).collect();
        let newest = seqs.last().copied().unwrap_or(0);
        if newest < pushed_seq.max(self.seq) || !seqs.iter().copied().eq(1..=newest) {
            self.complain(&format!("a page has the seqs {seqs:?}, after seq {pushed_seq} was pushed"));
        }
    }

    async fn keep_downloading(&self) {
        loop {
            let is_over = self.is_over() && self.is_refused_by_all_nodes.get();
            if let Ok(bytes) = self.download(self.gateway).await {
                self.downloads.set(self.downloads.get() + 1);
                if is_over {
                    self.complain(&format!("the file {SHOWN_TOO_LATE}"));
                }
                if bytes != [7_u8; FILE_BYTES] {
                    self.complain("the file has other bytes than were uploaded");
                }
            }
            sleep(AGAIN_AFTER).await;
        }
    }

    async fn download(&self, from: &Machine) -> Result<Vec<u8>, ClientError> {
        let http = HttpClient::new(&from.url(), ANSWER_WITHIN)?.with_token(&self.guest.token);
        http.download(&self.room, &self.file).await
    }

    /// Whether even the cache must refuse a request that begins now.
    fn is_over(&self) -> bool {
        self.is_deletion_pushed.get() || self.ended.get().is_some_and(|(_, at)| at.elapsed() > ENDED_WITHIN)
    }

    fn complain(&self, what: &str) {
        let ended = self.ended.get().map(|(end, at)| (end, at.elapsed()));
        complain(format!(
            "{} at {}: {what} (ended, and how long ago: {ended:?})",
            self.guest.user, self.gateway
        ));
    }
}

fn is_refusal(error: &ClientError) -> bool {
    ["not_found", "forbidden", "unauthenticated"].iter().any(|name| error.is(name))
}
