//! The rules of the house that a machine can check: layers, homes of big libraries, sizes of files, paths
//! that documents name, words that must not be left behind.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

#[path = "tidy/lookups.rs"]
mod lookups;

/// Crates from the bottom up: one may use only those before it.
const CRATES: [&str; 20] = [
    "tests/support",
    "storage/text",
    "storage/model",
    "storage/media",
    "storage/search",
    "storage/bucket",
    "cluster/rules",
    "cluster/system",
    "cluster/supervision",
    "cluster/link",
    "node/protocol",
    "storage",
    "cluster",
    "actors",
    "node/service",
    "node",
    "loadtest",
    "tests",
    "tests/fuzz",
    "tests/sim",
];

/// The folders of the server's crates.
const LAYERS: [&str; 4] = ["storage", "cluster", "actors", "node"];

/// A big library, and the only places that may name it.
const HOMES: [(&str, &[&str]); 13] = [
    ("rocksdb::", &["storage/src", "storage/benches"]),
    ("image::", &["storage/media"]),
    ("tantivy::", &["storage/search"]),
    ("object_store::", &["storage/bucket"]),
    ("openraft::", &["cluster/src/replication/raft"]),
    ("ractor::", &["actors/src", "cluster/link/src/carrier"]),
    // The log keeps out what the library would write into it, and names it for that.
    ("ractor_cluster::", &["cluster/link/src/carrier", "node/src/telemetry/log.rs"]),
    ("actix_web::", &["node/src", "node/tests", "node/benches"]),
    ("actix_web_actors::", &["node/src/edge"]),
    ("lettre::", &["node/src/mail"]),
    ("goose::", &["loadtest/src", "loadtest/examples", "tests/tests/promises/load_test.rs"]),
    ("turmoil::", &["tests/sim"]),
    // It is three times the machine code of `msgpack::from_slice`.
    ("rmp_serde::from_", &["storage/model/src/msgpack", "tests/fuzz"]),
];

/// The modules of the cluster crate from the bottom up: one may use only those before it.
const CLUSTER_MODULES: &str = "
    error jobs options replication reads peers clock router remote_reads leader_tasks backup integrity placement
    membership node_parts operators peer_requests start cluster lib";

/// The same for the actors, and within their folders.
const ACTOR_MODULES: [(&str, &str); 6] = [
    ("", "runtime session presence feed signals room supervisor metrics actors lib"),
    ("runtime/", "error options wire counters reply restartable_ref cluster_port linked_tasks leader_requests"),
    ("session/", "shed views feed_position frame_encoder outbound lease hub shedder"),
    ("feed/", "subscription newest_events cache_validity connected_devices session_ends dispatcher"),
    ("signals/", "notice_relay typing live_parts profile_changes"),
    (
        "room/",
        "rate_limit crowd heat hot_rooms mailbox shared_reads heat_report typing_rate machine large_sends plain_words
        display_names actor router commands_in_flight handle",
    ),
];

/// The same for the service.
const SERVICE_MODULES: &str = "
    replaceable shares destination auth error caller splits validity list_counts readers lookups unread_counts room_summary
    shard_follower work_times files search live notifications webhooks service lib";

/// The same for the node.
const NODE_MODULES: &str = "
    admission answer_body client derived_key error_cause outgoing_http plural tunables config dispatch edge acme command_line
    content_filter forwarding identity login_rate nodes public_http rate_limit cluster_settings push_services telemetry
    web_previews mail webhooks import operations session stomp http web serve cli lib main";

/// A module of the node, and one above it that it uses. Add none.
const NODE_LOOPS: [(&str, &str); 8] = [
    ("config", "content_filter"),
    ("config", "public_http"),
    ("config", "telemetry"),
    ("forwarding", "operations"),
    ("forwarding", "session"),
    ("http", "web"),
    ("push_services", "webhooks"),
    ("webhooks", "operations"),
];

/// Types that stand for the same thing as a stored row and as JSON of the client API, under one name.
const SAME_IN_TWO_LAYERS: [&str; 21] = [
    "Button",
    "ButtonStyle",
    "Content",
    "EditMark",
    "Features",
    "Forward",
    "LiveState",
    "Media",
    "MemberState",
    "Mentions",
    "Pin",
    "ReactionCount",
    "Reason",
    "ReportState",
    "ReportStep",
    "Rights",
    "Role",
    "RoomKind",
    "StaffRole",
    "Status",
    "ThreadMark",
];

/// How often a file may spawn a task or a thread that the `TaskSupervisor` does not know.
const UNSUPERVISED: &[(&str, usize)] = &[
    // They end with one request, timer, batch or connection.
    ("node/service/src/files/bucket.rs", 1),
    ("node/service/src/files/jobs.rs", 2),
    ("node/service/src/notifications/fan_out/actor.rs", 4),
    ("node/service/src/notifications/notifier/actor.rs", 3),
    ("node/service/src/service/accounts/last_seen.rs", 1),
    ("node/service/src/service/gateway_cache.rs", 1),
    ("actors/src/feed/dispatcher/actor.rs", 3),
    ("actors/src/presence/homes.rs", 1),
    ("actors/src/presence/shared_state.rs", 1),
    ("actors/src/room/actor.rs", 3),
    ("actors/src/room/display_names.rs", 1),
    ("actors/src/room/handle/crowd_reports.rs", 1),
    ("actors/src/room/router/actor.rs", 1),
    ("cluster/link/src/accept.rs", 1),
    ("cluster/link/src/links.rs", 1),
    ("cluster/link/src/relay.rs", 1),
    ("cluster/link/src/session/incoming.rs", 1),
    ("cluster/src/backup/node_backups.rs", 1),
    ("cluster/src/peer_requests.rs", 1),
    ("cluster/src/remote_reads/read_barrier.rs", 1),
    ("cluster/src/replication/batcher.rs", 1),
    ("cluster/src/replication/raft/runtime.rs", 1),
    ("node/src/edge/request_turns.rs", 1),
    ("node/src/session/actor/admission.rs", 1),
    ("node/src/edge/upgrade.rs", 2),
    ("node/src/edge/waiting.rs", 1),
    ("node/src/edge/workers.rs", 2),
    ("node/src/http/files/pictures.rs", 1),
    ("node/src/identity/key_source.rs", 1),
    ("node/src/telemetry/bounded_write.rs", 1),
    // A panic closes the connection.
    ("node/src/edge/handler.rs", 1),
    ("node/src/edge/pending_replies.rs", 1),
    // Another task watches these actors.
    ("actors/src/actors.rs", 1),
    ("cluster/link/src/carrier/server.rs", 2),
    // One request, and a thread whose runtime catches panics.
    ("actors/src/presence.rs", 1),
    ("actors/src/presence/thread.rs", 1),
    // A panic of the log's writer fences the log, which ends the node.
    ("storage/src/log/store.rs", 1),
];

/// Past this many lines there are two concepts in a file.
const LINES_MAX: usize = 500;

/// Files that are one table. Like lists of tests, they may have any length.
const TABLE_FILES: [&str; 1] = ["node/protocol/src/operation.rs"];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_path_buf()
}

/// All files under `dir` with this ending, as (path from the root, text).
fn files(dir: &str, ending: &str) -> Vec<(String, String)> {
    let mut found = Vec::new();
    let mut folders = vec![root().join(dir)];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(&folder).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            if path.is_dir() {
                if !matches!(name.as_str(), "node_modules" | "target" | ".git") {
                    folders.push(path);
                }
            } else if name.ends_with(ending) {
                let text = fs::read_to_string(&path).unwrap();
                found.push((path.strip_prefix(root()).unwrap().to_string_lossy().into_owned(), text));
            }
        }
    }
    assert!(!found.is_empty(), "no {ending} under {dir:?}");
    found
}

fn check(broken: Vec<String>) {
    assert!(broken.is_empty(), "\n{}", broken.join("\n"));
}

#[test]
fn crates_name_only_crates_below_them() {
    let mut broken = Vec::new();
    let workspace = fs::read_to_string(root().join("Cargo.toml")).unwrap();
    let manifest = |folder: &str| fs::read_to_string(root().join(folder).join("Cargo.toml")).unwrap();
    let members = workspace.split_once("members = [").unwrap().1.split_once(']').unwrap().0;
    for member in members.split('"').skip(1).step_by(2) {
        if !CRATES.contains(&member) {
            broken.push(format!("{member} has no place in CRATES"));
        }
    }
    for (height, folder) in CRATES.iter().enumerate() {
        for above in CRATES.iter().skip(height + 1) {
            let name = manifest(above).split('"').nth(1).unwrap().to_owned();
            if manifest(folder).lines().any(|line| line.split(['.', ' ']).next() == Some(&name)) {
                broken.push(format!("{folder}/Cargo.toml uses {name}, which stands above it"));
            }
        }
    }
    check(broken);
}

#[test]
fn in_the_node_only_the_page_the_start_and_the_commands_name_http() {
    let above = ["http", "web", "serve", "cli"];
    let mut below = files("node/src", ".rs");
    below.retain(|(path, _)| !above.contains(&path.split(['/', '.']).nth(2).unwrap()));
    below.retain(|(_, text)| text.lines().any(|line| names(line, "crate::http")));
    check(below.into_iter().map(|(path, _)| format!("{path} uses http, which stands above it")).collect());
}

#[test]
fn modules_use_only_those_below_them() {
    check_order("cluster/src/", CLUSTER_MODULES, &[]);
    for (folder, order) in ACTOR_MODULES {
        check_order(&format!("actors/src/{folder}"), order, &[]);
    }
    check_order("node/service/src/", SERVICE_MODULES, &[]);
    check_order("node/src/", NODE_MODULES, &NODE_LOOPS);
}

#[test]
fn the_folders_of_notifications_use_only_those_after_them() {
    let (dir, mut broken) = ("node/service/src/notifications/", Vec::new());
    let order = ["start", "fan_out", "notifier", "delivery", "content"];
    for (path, text) in files(dir, ".rs") {
        let module = path.trim_start_matches(dir).split(['/', '.']).next().unwrap();
        let above = order.iter().take_while(|folder| **folder != module);
        for used in above {
            let names_it = |prefix| text.contains(&format!("{prefix}::{used}::"));
            if names_it("notifications") || names_it("super") {
                broken.push(format!("{path} uses {used}, which comes before {module}"));
            }
        }
    }
    check(broken);
}

fn check_order(dir: &str, order: &str, loops: &[(&str, &str)]) {
    let mut broken = Vec::new();
    let height = |module: &str| order.split_whitespace().position(|known| known == module);
    let folder = dir.split_once("src/").unwrap().1;
    let prefix = format!("crate::{}", folder.replace('/', "::"));
    for (path, text) in files(dir, ".rs") {
        let module = path.trim_start_matches(dir).split(['/', '.']).next().unwrap();
        if is_test(&path) {
            continue;
        }
        for line in text.lines() {
            let code = line.split("//").next().unwrap_or_default();
            for used in code.split(&prefix).skip(1) {
                let used = used.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap();
                if used != module && height(used) >= height(module) && !loops.contains(&(module, used)) {
                    broken.push(format!("{path} uses {used}, which stands above {module}"));
                }
            }
        }
    }
    check(broken);
}

/// Whether a file holds only tests or what they need.
fn is_test(path: &str) -> bool {
    path.ends_with("tests.rs")
        || path.contains("tests/")
        || path.contains("/test_")
        || path.contains("/fake_")
}

#[test]
fn a_type_name_has_one_meaning() {
    let mut places: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let apart = ["storage/media", "storage/search", "storage/bucket"];
    for crate_dir in CRATES.iter().filter(|folder| !folder.starts_with("tests") && !apart.contains(folder)) {
        for (path, text) in files(&format!("{crate_dir}/src"), ".rs") {
            for line in text.lines().filter(|_| !is_test(&path)) {
                let mut words = line.split([' ', '(', '<', '{', ';']).filter(|word| !word.is_empty());
                let kind =
                    words.find(|word| !word.starts_with("pub") && !["crate)", "super)"].contains(word));
                if !line.starts_with(' ') && matches!(kind, Some("struct" | "enum" | "trait" | "type")) {
                    places.entry(words.next().unwrap().to_owned()).or_default().push(path.clone());
                }
            }
        }
    }
    let doubled =
        places.into_iter().filter(|(name, at)| at.len() > 1 && !SAME_IN_TWO_LAYERS.contains(&&**name));
    check(doubled.map(|(name, at)| format!("{name} is defined in {}", at.join(" and "))).collect());
}

#[test]
fn big_libraries_stay_at_home() {
    let mut broken = Vec::new();
    for crate_dir in LAYERS.iter().chain(&["loadtest", "tests"]) {
        for (path, text) in files(crate_dir, ".rs") {
            // The stages of a send are found by the libraries' names in a profile.
            if path.ends_with("tests/tests/tidy.rs") || path == "loadtest/src/measure/stages.rs" {
                continue;
            }
            for (library, homes) in HOMES {
                let named = text.lines().any(|line| names(line, library));
                if named && !homes.iter().any(|home| path.starts_with(home)) {
                    broken.push(format!("{path} names {library}, whose home is {}", homes.join(" or ")));
                }
            }
        }
    }
    check(broken);
}

/// Whether a line of code names the library (and not one whose name ends alike).
fn names(line: &str, library: &str) -> bool {
    let code = line.split("//").next().unwrap_or_default();
    code.match_indices(library)
        .any(|(at, _)| !code[..at].ends_with(|before: char| before.is_alphanumeric() || before == '_'))
}

#[test]
fn what_runs_for_ever_is_supervised() {
    // Supervised on the spot; part of a connection or of an actor; no call.
    let known = [".vital(", "link.spawn(", "client.spawn(", "ctx.spawn(", "fn spawn("];
    let elsewhere = ["cluster/supervision", "cluster/system", "node/src/cli"];
    let mut broken = Vec::new();
    for (path, text) in LAYERS.iter().flat_map(|layer| files(layer, ".rs")) {
        if is_test(&path) || !path.contains("/src/") || elsewhere.iter().any(|home| path.starts_with(home)) {
            continue;
        }
        let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        let spawns =
            |line: &&str| ["spawn(", "spawn_on(", "spawn_local("].iter().any(|call| names(line, call));
        let found =
            product.lines().filter(spawns).filter(|line| !known.iter().any(|it| line.contains(it))).count();
        let allowed = UNSUPERVISED.iter().find(|(file, _)| *file == path).map_or(0, |(_, count)| *count);
        if found > allowed {
            broken.push(format!(
                "{path} spawns {found} times, not {allowed}: use the TaskSupervisor, or list what ends soon in UNSUPERVISED"
            ));
        }
    }
    check(broken);
}

/// What goes round `madang_system` runs in real time, beside the simulator, and its seeds no longer replay.
#[test]
fn the_node_asks_for_threads_and_connections_in_one_place() {
    let calls =
        ["task::spawn_blocking", "TcpStream::connect", "TcpListener::bind", "rustix::time", "tokio::fs"];
    let elsewhere = ["cluster/system", "node/src/cli", "node/src/acme", "node/src/http/metrics.rs"];
    let mut broken = Vec::new();
    for (path, text) in LAYERS.iter().flat_map(|layer| files(layer, ".rs")) {
        if is_test(&path) || !path.contains("/src/") || elsewhere.iter().any(|home| path.starts_with(home)) {
            continue;
        }
        let product = text.split("\nmod tests {").next().unwrap();
        let found = calls.iter().filter(|call| product.lines().any(|line| names(line, call)));
        broken.extend(found.map(|call| format!("{path} names {call}: use madang_system")));
    }
    check(broken);
}

/// Elsewhere they would keep the server or the load tester from compiling for macOS.
#[test]
fn calls_that_only_linux_has_are_in_one_file() {
    let calls = ["gettid", "Boottime", "FallocateFlags", "os::linux", "rustix::thread"];
    let mut broken = Vec::new();
    for (path, text) in LAYERS.iter().chain(&["loadtest"]).flat_map(|folder| files(folder, ".rs")) {
        if is_test(&path) || path == "cluster/system/src/linux.rs" {
            continue;
        }
        let found = calls.iter().filter(|call| text.lines().any(|line| names(line, call)));
        broken.extend(found.map(|call| format!("{path} names {call}: use madang_system")));
    }
    check(broken);
}

#[test]
fn files_hold_one_concept() {
    let mut broken = Vec::new();
    for dir in LAYERS.iter().chain(&["loadtest", "tests"]) {
        for ending in [".rs", ".js", ".mjs", ".css"] {
            let has_such = match ending {
                ".rs" => true,
                ".mjs" => *dir == "tests",
                _ => *dir == "node",
            };
            if !has_such {
                continue;
            }
            for (path, text) in files(dir, ending) {
                let lines = text.lines().count();
                let is_list = TABLE_FILES.contains(&path.as_str()) || (ending == ".rs" && is_test(&path));
                if lines > LINES_MAX && !is_list {
                    broken.push(format!("{path} has {lines} lines, more than {LINES_MAX}"));
                }
            }
        }
    }
    check(broken);
}

#[test]
fn every_path_a_document_names_exists() {
    let mut broken = Vec::new();
    let mut documents = files("docs", ".md");
    for name in ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md"] {
        documents.push((name.to_owned(), fs::read_to_string(root().join(name)).unwrap()));
    }
    for (document, text) in documents {
        // What stands in `backticks` and begins with one of our folders is a path.
        for quoted in text.split('`').skip(1).step_by(2) {
            let first = quoted.split('/').next().unwrap_or_default();
            let ours = matches!(
                first,
                "storage" | "cluster" | "actors" | "node" | "loadtest" | "tests" | "docs" | "deploy" | "sdk"
            );
            let plain = quoted.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
            if ours && plain && quoted.contains('/') && !root().join(quoted).exists() {
                broken.push(format!("{document} names {quoted}, which does not exist"));
            }
        }
    }
    check(broken);
}

/// The anchors of a page: its headings, as GitHub names them, and its `<a id="…">`.
fn anchors(page: &str) -> Vec<String> {
    let prose: String = page.split("```").step_by(2).collect();
    let headings = prose.lines().filter(|line| line.starts_with('#')).map(|line| {
        let title = line.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title.chars().filter(|c| c.is_alphanumeric() || "-_".contains(*c)).collect()
    });
    headings.chain(between(&prose, "<a id=\"", '"').map(str::to_owned)).collect()
}

fn between<'a>(text: &'a str, open: &'a str, close: char) -> impl Iterator<Item = &'a str> {
    text.split(open).skip(1).filter_map(move |rest| rest.split(close).next())
}

#[test]
fn every_link_of_a_document_leads_somewhere() {
    let mut documents = files("docs", ".md");
    let readmes = [
        "sdk/typescript/README.md",
        "sdk/python/README.md",
        "sdk/examples/support-desk/README.md",
        "sdk/examples/phone-app/README.md",
        "SECURITY.md",
        "tests/browser/README.md",
        "tests/frozen/README.md",
    ];
    for name in ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"].iter().chain(&readmes) {
        documents.push(((*name).to_owned(), fs::read_to_string(root().join(name)).unwrap()));
    }
    let mut broken = Vec::new();
    for (document, text) in documents {
        let own = root().join(&document);
        let lines = text.split("```").step_by(2).flat_map(str::lines);
        let prose: String = lines.flat_map(|line| line.split('`').step_by(2)).collect();
        let links = between(&prose, "](", ')').chain(between(&prose, "src=\"", '"'));
        for link in links.filter(|link| !link.contains("://")) {
            let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if path.is_empty() { own.clone() } else { own.parent().unwrap().join(path) };
            let has_anchor = || anchors(&fs::read_to_string(&target).unwrap()).iter().any(|it| it == anchor);
            if !(target.exists() && (anchor.is_empty() || has_anchor())) {
                broken.push(format!("{document} links to {link}, which does not exist"));
            }
        }
    }
    check(broken);
}

#[test]
fn every_page_is_in_the_summary_of_the_manual() {
    let summary = fs::read_to_string(root().join("docs/SUMMARY.md")).unwrap();
    let mut pages = files("docs", ".md");
    pages.retain(|(path, text)| *text != summary && !summary.contains(&path.replacen("docs/", "](", 1)));
    check(pages.into_iter().map(|(path, _)| format!("docs/SUMMARY.md lacks {path}")).collect());
}

#[test]
fn every_document_that_the_program_or_a_deployment_names_exists() {
    let mut broken = Vec::new();
    for (path, text) in files("node/src", ".rs").into_iter().chain(files("deploy", "")) {
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"/._-".contains(c));
        for word in words.map(|word| word.trim_end_matches('.')) {
            if word.starts_with("docs/") && word.ends_with(".md") && !root().join(word).exists() {
                broken.push(format!("{path} names {word}, which does not exist"));
            }
        }
    }
    check(broken);
}

#[test]
fn every_test_a_document_names_exists() {
    let mut broken = Vec::new();
    let document = "docs/security.md";
    let text = fs::read_to_string(root().join(document)).unwrap();
    for row in text.lines().filter(|line| line.starts_with("| ")) {
        // Names come before the file that has them: `a`, `b` (`file`), “c” (`file`).
        for (names, file) in row.split("`)").filter_map(|part| part.rsplit_once("(`")) {
            let code = fs::read_to_string(root().join(file)).unwrap_or_default();
            let functions = names.split('`').filter(|name| name.matches('_').count() > 1);
            let functions = functions.map(|name| format!("fn {name}("));
            // The beginning of a title may be made for several tests.
            let titles =
                names.split('“').skip(1).filter_map(|name| name.split('”').next()?.rsplit(", ").next());
            let missing = functions.chain(titles.map(str::to_owned)).filter(|name| !code.contains(name));
            broken.extend(missing.map(|name| format!("{document}: {file} has no {name}")));
        }
    }
    check(broken);
}

#[test]
fn a_new_format_means_a_new_minor_version() {
    let read = |path: &str| fs::read_to_string(root().join(path)).unwrap();
    let value = |path: &str, before: &str, end| between(&read(path), before, end).next().unwrap().to_owned();
    let minor =
        |version: &str| version.split('.').take(2).map(|part| part.parse().unwrap()).collect::<Vec<u32>>();
    let table = value("ARCHITECTURE.md", "## Format versions", '#');
    let rows = table.lines().filter_map(|row| row.strip_prefix("| ")?.split_once(" | ")).skip(1);
    let rows: Vec<_> = rows.map(|(format, rest)| (format, minor(rest))).collect();
    assert!(rows.is_sorted_by(|old, new| old.1 < new.1), "each format needs a new version: {rows:?}");
    let ((format, since), version) = (rows.last().unwrap(), value("Cargo.toml", "\nversion = \"", '"'));
    assert_eq!(value("cluster/link/src/handshake/frame.rs", "PROTOCOL_VERSION: u32 = ", ';'), *format);
    assert_eq!(value("storage/src/log/store.rs", "FORMAT_VERSION: u8 = ", ';'), *format);
    assert!(minor(&version) >= *since, "format {format} needs version {since:?} in Cargo.toml");
    let changelog = read("CHANGELOG.md");
    let newest = between(&changelog, "\n## ", '\n').find(|heading| *heading != "Unreleased");
    assert_eq!(newest, Some(&*version), "the changelog's newest release is this version");
}

#[test]
fn nothing_unfinished_is_left_behind() {
    let marks =
        [concat!("todo", "!("), concat!("unimple", "mented!("), concat!("FIX", "ME"), concat!("XX", "X")];
    let mut broken = Vec::new();
    for dir in LAYERS.iter().chain(&["loadtest", "tests"]) {
        for (path, text) in files(dir, ".rs") {
            for mark in marks {
                if text.contains(mark) {
                    broken.push(format!("{path} holds {mark}"));
                }
            }
            if text.contains("#[ignore") && !path.ends_with("tidy.rs") {
                broken.push(format!("{path} ignores a test"));
            }
        }
    }
    check(broken);
}
