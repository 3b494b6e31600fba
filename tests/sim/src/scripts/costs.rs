//! Promise: the cost of an operation does not outgrow its job. Each operation runs in a small world and in one of ten
//! times that size, and the rows that the node reads and writes for it are counted.
//!
//! `tests/sim/costs.txt` has the requests and the growth that each is allowed. It is read at run time. A count includes the
//! background work that a request causes. In simulated time that work gives the same count on every machine.

mod caller;
mod repeats;
mod requests;
mod table;

use std::net::TcpListener;
use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::scripted_request::filled;
use madang_model::id::UserId;
use madang_model::row::BotScope;
use madang_protocol::Operation;
use madang_service::service::operators::client::{create_key, delete};
use serde_json::{Value, json};
use tokio::time::sleep;

use self::caller::Caller;
use self::table::{Growth, Line, Step, Table};
use crate::node::MAILED;
use crate::script::{Script, ScriptSetup, SimCluster, millis};
use crate::timeline::{complain, note_measured};

scripts![
    no_operation_costs_more_rows_than_its_line_allows,
    no_operation_asks_a_node_more_often_than_its_line_allows,
    a_repeat_of_what_is_safe_to_retry_changes_no_row
];

const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/costs.txt");
/// In the folder of the run. The table names it in a setting.
const JWT_SECRET_FILE: &str = "jwt-secret";
/// Under this name the last response is saved.
const LAST_RESPONSE: &str = "last response";
/// How many times larger the second world is.
const TIMES: usize = 10;
/// So many requests of an `each` line are in flight together.
const REQUESTS_AT_ONCE: usize = 30;

/// The background work of a request is over when the node touches at most `QUIET_ROWS` rows in this time.
const QUIET_FOR: Duration = millis(200);
const QUIET_ROWS: u64 = 10;
/// The longest work is that of a deleted account, which leaves its rooms one after the other.
const QUIET_TRIES_MAX: usize = 100;

/// What the node has read and written.
#[derive(Clone, Copy)]
struct Rows {
    read: u64,
    written: u64,
}

/// Runs the table once, with users and rooms of its own.
struct Round<'a> {
    cluster: SimCluster,
    caller: &'a Caller,
    size: usize,
    /// The responses that lines have named, and the other values of placeholders.
    saved: Value,
    /// Webhooks need an address. Nothing is posted to it, because they are deleted before any event.
    _receiver: TcpListener,
}

fn no_operation_costs_more_rows_than_its_line_allows() -> Script {
    with_table(Script::nodes(1).shards(1), check_costs)
}

fn a_repeat_of_what_is_safe_to_retry_changes_no_row() -> Script {
    with_table(Script::nodes(1).shards(1), repeats::check)
}

fn no_operation_asks_a_node_more_often_than_its_line_allows() -> Script {
    with_table(requests::setup(), requests::check)
}

fn with_table(setup: ScriptSetup, check: impl AsyncFn(SimCluster, &Table) + Send + Sync + 'static) -> Script {
    let table = Table::parse(std::fs::read_to_string(TABLE).expect(TABLE).leak());
    let write_secret = |_: SimCluster| {
        std::fs::write(JWT_SECRET_FILE, "the secret of the tokens of a product").expect("a file");
    };
    let mut setup = setup.before_start(write_secret);
    for &(key, value) in &table.settings {
        setup = setup.set(key, value);
    }
    setup.run(async move |cluster| check(cluster, &table).await)
}

async fn check_costs(cluster: SimCluster, table: &Table) {
    for name in Operation::ALL.iter().map(|operation| operation.name()) {
        if !table.lines.iter().any(|line| line.counts(name)) {
            complain(format!("`{name}` needs a line with its allowed growth in tests/sim/costs.txt"));
        }
    }
    let caller = Caller::new(cluster.any().url()).await;
    let mut counts = Vec::new();
    for (world, size) in [("a", table.size), ("b", TIMES * table.size)] {
        counts.push(Round::new(cluster, &caller, world, size).await.run(&table.lines).await);
    }
    compare(table, &counts[0], &counts[1]);
}

/// Complains of every line that has grown more than it may.
fn compare(table: &Table, small: &[Rows], large: &[Rows]) {
    let mut has_growth = false;
    for ((line, &small), &large) in table.lines.iter().zip(small).zip(large) {
        let Some(growth) = line.growth else { continue };
        let is_within = |growth: Growth| {
            large.read <= growth.rows_max(small.read) + table.slack
                && large.written <= growth.rows_max(small.written) + table.slack
        };
        let figures = format!(
            "{line}: reads {} -> {} rows, writes {} -> {}",
            small.read, large.read, small.written, large.written
        );
        note_measured(format_args!("{figures}; allowed: {growth}"));
        has_growth |= !is_within(Growth::Flat);
        if !is_within(growth) {
            complain(format!("{figures}; allowed: {growth}"));
        }
    }
    if !has_growth {
        complain("no operation has grown at all, so the rows are not counted".to_owned());
    }
}

impl<'a> Round<'a> {
    async fn new(cluster: SimCluster, caller: &'a Caller, world: &str, size: usize) -> Self {
        let receiver = TcpListener::bind("127.0.0.1:0").expect("a port");
        let site = format!("http://{}", receiver.local_addr().expect("an address"));
        let scopes = BotScope::OF_KEYS
            .into_iter()
            .chain([BotScope::Read, BotScope::Accounts, BotScope::Bots])
            .collect();
        let key = create_key(&cluster.operator(), format!("shop-{world}"), scopes).await.unwrap().unwrap();
        let saved = json!({ "w": world, "page": 5, "site": site, "shop": { "token": key.token } });
        Self { cluster, caller, size, saved, _receiver: receiver }
    }

    /// Returns the rows of each line. Those of a `wait` are added to the line before it too.
    async fn run(&mut self, lines: &[Line]) -> Vec<Rows> {
        let mut counts: Vec<Rows> = Vec::new();
        let mut is_quiet = false;
        for line in lines {
            if line.growth.is_some() && !is_quiet {
                self.wait_until_quiet(line).await;
            }
            let before = self.rows();
            self.take_step(line).await;
            is_quiet = line.growth.is_some();
            if is_quiet {
                self.wait_until_quiet(line).await;
            }
            let rows = self.rows().since(before);
            if let (Step::Wait(_), None, Some(last)) = (&line.step, line.growth, counts.last_mut()) {
                last.read += rows.read;
                last.written += rows.written;
            }
            counts.push(rows);
        }
        counts
    }

    /// A request that fails is a complaint, and the round goes on.
    async fn take_step(&mut self, line: &Line) {
        let request = match &line.step {
            Step::Wait(time) => return sleep(*time).await,
            Step::Delete(user) => return self.delete_account(line, user).await,
            Step::Request(request) => request,
        };
        self.saved["mailed"] = json!(MAILED.lock().expect("no panic").as_str());
        let numbers: Vec<usize> = (0..if line.is_repeated { self.size } else { 1 }).collect();
        for numbers in numbers.chunks(REQUESTS_AT_ONCE) {
            let (caller, saved) = (self.caller, &self.saved);
            let responses = join_all(numbers.iter().map(|number| caller.call(request, *number, saved))).await;
            for (number, response) in numbers.iter().zip(responses) {
                match (response, request.saved_name(*number)) {
                    (Ok(response), name) => {
                        self.saved[LAST_RESPONSE] = response.clone();
                        if let Some(name) = name {
                            self.saved[name] = response;
                        }
                    }
                    (Err(why), _) => return complain(format!("{line} fails at size {}: {why}", self.size)),
                }
            }
        }
    }

    async fn delete_account(&self, line: &Line, user: &str) {
        let user = UserId::parse(&filled(user, 0, &[&self.saved]).expect("a user")).expect("a user id");
        if !matches!(delete(&self.cluster.operator(), user).await, Ok(Ok(()))) {
            complain(format!("{line} fails at size {}", self.size));
        }
    }

    async fn wait_until_quiet(&self, line: &Line) {
        let mut before = self.rows();
        for _ in 0..QUIET_TRIES_MAX {
            sleep(QUIET_FOR).await;
            let now = self.rows();
            let rows = now.since(before);
            if rows.read + rows.written <= QUIET_ROWS {
                return;
            }
            before = now;
        }
        complain(format!("{line}: the node does not come to rest at size {}", self.size));
    }

    fn rows(&self) -> Rows {
        let node = self.cluster.any().node().expect("a node");
        let metrics = node.metrics();
        Rows { read: metrics["rows_read_total"] as u64, written: metrics["rows_written_total"] as u64 }
    }
}

impl Rows {
    fn since(self, before: Self) -> Self {
        Self { read: self.read - before.read, written: self.written - before.written }
    }
}
