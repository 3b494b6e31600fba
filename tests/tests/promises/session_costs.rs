//! Promise: real nodes keep the bounds that `tests/sim/src/scripts/session_costs.rs` sets for a session's messages between nodes.
//! As there, each node has another session, and so follows all feeds throughout. The counts are printed by kind.

use std::array;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::HttpClient;
use madang_loadtest::local::SECRET;
use madang_tests::cluster::{Ground, TestCluster};
use madang_tests::people::{LIMIT, Person};
use tokio::time::{Instant, sleep, sleep_until};

const GUESTS: usize = 9;
const ROOMS: usize = 200;
const ACTION_TAKES: Duration = Duration::from_millis(500);
/// Idle nodes send hundreds of messages a second, in a period of 2 s. Only counts over a multiple of that can be compared.
const COUNTED_FOR: Duration = Duration::from_secs(6);
/// Upkeep with a longer period, such as the comparison of files, falls into some counts. The median leaves it out.
const ROUNDS: usize = 3;
/// The first counts all messages. The next two count requests, which cause two messages each.
const KINDS: [&str; 4] = ["link_bulk_messages", "served_requests", "feed_asks", "feed_events"];
/// Work that is put off would count for a later action.
const SETTINGS: [(&str, &str); 7] = [
    ("MADANG_RAFT__SHARDS", "32"),
    ("MADANG_PRESENCE__GRACE_MS", "100"),
    ("MADANG_PRESENCE__NOTICE_AFTER_MS", "100"),
    ("MADANG_NOTIFICATIONS__LATER_MS", "100"),
    ("MADANG_NOTIFICATIONS__FOCUS_MS", "1000"),
    ("MADANG_STORAGE__COMPARE_EVERY_MS", "0"),
    ("MADANG_LIMITS__COMMANDS_PER_SECOND", "100000"),
];

#[tokio::test(flavor = "multi_thread")]
async fn a_session_stays_within_its_messages_between_eighteen_nodes() {
    let settings = SETTINGS.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let cluster = TestCluster::form(18, Ground { settings, ..Ground::default() }).await;
    cluster.node(0).operate(&["tune", "joins.per_s=0"]);
    let urls = cluster.urls();
    let url = &urls[0];
    let owner = Person::sign_up(url, "owner").await;
    let bystander = Person::sign_up(url, "bystander").await;
    let mut guests = Vec::new();
    for number in 0..GUESTS {
        guests.push(Person::sign_up(url, &format!("guest{number}")).await);
    }
    for _ in 0..ROOMS {
        let room = owner.open_room(url, "yard").await;
        join_all(guests.iter().map(|guest| guest.join(url, &room))).await;
        bystander.open_room(url, "porch").await;
    }

    let _connections = join_all(urls.iter().map(|url| bystander.listen(url))).await;
    let (mut connects, mut disconnects) = ([0.0; ROUNDS], [0.0; ROUNDS]);
    for round in 0..ROUNDS {
        (connects[round], disconnects[round]) = count_sessions(&urls, &guests).await;
    }
    let (connect, disconnect) = (median(connects), median(disconnects));
    assert!(connect <= 320.0, "{connect:.0} messages for a connect");
    assert!(disconnect <= 150.0, "{disconnect:.0} messages for a disconnect");
}

fn median(mut counts: [f64; ROUNDS]) -> f64 {
    counts.sort_by(f64::total_cmp);
    counts[ROUNDS / 2]
}

/// Returns the messages for a connect, and those for a disconnect.
async fn count_sessions(urls: &[String], guests: &[Person]) -> (f64, f64) {
    let mut open = Vec::new();
    let window = CountWindow::begin(urls).await;
    for (number, guest) in guests.iter().enumerate() {
        let (session, ()) = tokio::join!(guest.listen(&urls[number * 7 % urls.len()]), sleep(ACTION_TAKES));
        open.push(session);
    }
    let connect = window.end(urls, "connect").await;
    let window = CountWindow::begin(urls).await;
    for (connection, _feed) in open {
        let _ = tokio::join!(connection.close(), sleep(ACTION_TAKES));
    }
    (connect, window.end(urls, "disconnect").await)
}

type KindCounts = [f64; KINDS.len()];

/// Counts what one action of each guest causes, less what the cluster sends before and after without any.
struct CountWindow {
    idle_before: KindCounts,
    before: KindCounts,
    begun: Instant,
}

impl CountWindow {
    async fn begin(urls: &[String]) -> Self {
        sleep(COUNTED_FOR).await;
        let idle_before = idle_counts(urls).await;
        let begun = Instant::now();
        Self { idle_before, before: counts(urls).await, begun }
    }

    /// Prints all kinds, and returns the messages for each action.
    async fn end(self, urls: &[String], action: &str) -> f64 {
        let periods = self.begun.elapsed().div_duration_f64(COUNTED_FOR).ceil();
        sleep_until(self.begun + COUNTED_FOR.mul_f64(periods)).await;
        let after = counts(urls).await;
        let idle_after = idle_counts(urls).await;
        let mut each = Vec::new();
        for (kind, name) in KINDS.iter().enumerate() {
            let idle = periods * self.idle_before[kind].midpoint(idle_after[kind]) / GUESTS as f64;
            let count = (after[kind] - self.before[kind]) / GUESTS as f64 - idle;
            println!("  {action}: {count:.0} {name}, and {idle:.0} of idle nodes meanwhile");
            each.push(count);
        }
        each[0]
    }
}

async fn idle_counts(urls: &[String]) -> KindCounts {
    let (before, ()) = tokio::join!(counts(urls), sleep(COUNTED_FOR));
    let after = counts(urls).await;
    array::from_fn(|kind| after[kind] - before[kind])
}

/// The sums of all nodes.
async fn counts(urls: &[String]) -> KindCounts {
    let pages = join_all(urls.iter().map(|url| metrics_page(url))).await;
    KINDS.map(|kind| pages.iter().map(|page| counter(page, kind)).sum())
}

async fn metrics_page(url: &str) -> String {
    let http = HttpClient::new(url, LIMIT).unwrap();
    let page = http.with_token(SECRET).read("/metrics").await.unwrap();
    String::from_utf8_lossy(&page).into_owned()
}

fn counter(page: &str, name: &str) -> f64 {
    let prefix = format!("madang_{name}_total ");
    page.lines().find_map(|line| line.strip_prefix(&prefix)).expect(name).parse().unwrap()
}
