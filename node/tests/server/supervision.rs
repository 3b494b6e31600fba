//! Every supervised task is made to panic. It is counted, and comes back and catches up, or ends the node.

use std::path::PathBuf;

use madang_node::config::Config;
use madang_supervision::{TaskRecord, TaskSupervisor};
use madang_test_support::certificate::Issued;
use madang_test_support::push_service::PushService;
use madang_test_support::{ask_until, wait_until};
use serde_json::{Value, json};

use crate::client::Client;
use crate::files::{json_of, send, upload};
use crate::http::metric;
use crate::mail::with_mail;
use crate::node::{LIMIT, TestNode};
use crate::own_webhooks::new_bot;

/// What becomes due while a task is down, and must come once it is back.
#[derive(Debug, Clone, Copy)]
enum Due {
    Nothing,
    Notification,
    WebhookPost,
    OwnWebhookPost,
    SearchHit,
    FileCopy,
    OutboxEffect,
    Push,
    /// Not during the failure: sends are refused then.
    Ack,
    /// The same for a typing notice, which is never repeated.
    Typing,
}

/// The tasks that are started again, alone or with their actor, and must show more than that they run.
const CATCH_UP: [(&str, Due); 19] = [
    ("notification follower", Due::Notification),
    ("notification queue", Due::Notification),
    ("notification delivery", Due::Notification),
    ("webhook follower", Due::WebhookPost),
    ("webhook receiver", Due::WebhookPost),
    ("own webhook follower", Due::OwnWebhookPost),
    ("own webhooks", Due::OwnWebhookPost),
    ("search follower", Due::SearchHit),
    ("search writer", Due::SearchHit),
    ("file keeper", Due::FileCopy),
    ("outbox", Due::OutboxEffect),
    ("dispatcher's feed", Due::Push),
    ("dispatcher's timer", Due::Push),
    ("user events", Due::Push),
    ("session lease", Due::Push),
    ("router's feed", Due::Ack),
    ("router's leader", Due::Ack),
    ("forwarded commands", Due::Ack),
    ("typing relay", Due::Typing),
];

/// The tasks that end the node, in an order in which none takes a later one along.
const VITAL: [&str; 14] = [
    "drain",
    "root of the actors",
    "hub",
    "unread output",
    "edge worker",
    "port for clients",
    "META follower",
    "batcher",
    "raft",
    "link events",
    "port for nodes",
    "link",
    "lane",
    "new shards",
];

/// The supervisors of some nodes.
struct Supervisors(Vec<TaskSupervisor>);

impl Supervisors {
    fn of<'a>(nodes: impl IntoIterator<Item = &'a TestNode>) -> Self {
        Self(nodes.into_iter().map(|node| node.supervisor().clone()).collect())
    }

    fn sum(&self, name: &str, count: impl Fn(&TaskRecord) -> u64) -> u64 {
        self.0.iter().filter_map(|tasks| tasks.panic_switch().records().get(name).map(&count)).sum()
    }

    fn running(&self, name: &str) -> u64 {
        self.sum(name, |record| record.running as u64)
    }

    /// Lets these tasks panic during `meanwhile`, and until that is counted.
    async fn fail(&self, name: &str, meanwhile: impl Future<Output = ()>) {
        let failures = || self.0.iter().map(TaskSupervisor::failures).sum::<u64>();
        let before = failures();
        self.0.iter().for_each(|tasks| tasks.panic_switch().set(Some(name)));
        meanwhile.await;
        let is_counted = || self.sum(name, |record| record.panics) > 0 && failures() > before;
        wait_until(&format!("a panic of `{name}` is counted"), LIMIT, is_counted).await;
        self.0.iter().for_each(|tasks| tasks.panic_switch().set(None));
    }

    /// The same for tasks that run all the time; waits until all are back.
    async fn restart(&self, name: &str, meanwhile: impl Future<Output = ()>) {
        let before = self.running(name);
        self.fail(name, meanwhile).await;
        wait_until(&format!("`{name}` is back"), LIMIT, || self.running(name) >= before).await;
    }
}

/// Two people at different nodes of three, and a program that gets webhooks.
struct Chat<'a> {
    nodes: &'a [TestNode],
    minji: Client,
    jun: Client,
    receiver: PushService,
    room: String,
    /// The text of this row of the table.
    word: String,
    lost_file: PathBuf,
}

impl Chat<'_> {
    async fn prepare(&mut self, due: Due, number: usize) {
        self.word = format!("word{number:03}");
        self.room = self.minji.create_room("open", &[]).await;
        if !matches!(due, Due::OutboxEffect) {
            self.jun.ask("join", json!({ "room": self.room })).await;
        }
        if matches!(due, Due::WebhookPost) {
            let webhook = json!({ "room": self.room, "name": "CI", "address": self.receiver.url("/events") });
            self.minji.ask("create_webhook", webhook).await;
        }
        if matches!(due, Due::OwnWebhookPost) {
            let name = format!("bot{number}");
            let mut bot = new_bot(&self.nodes[0], &mut self.minji, &name).await;
            self.minji.ask("invite", json!({ "room": self.room, "user": name })).await;
            bot.ask("set_my_webhook", json!({ "url": self.receiver.url("/own") })).await;
        }
    }

    async fn make_due(&mut self, due: Due) {
        let (room, word) = (&self.room, &self.word);
        match due {
            Due::Nothing | Due::Ack => {}
            Due::Notification => {
                let mention =
                    json!({ "room": room, "cid": word, "text": word, "mentions": { "users": ["jun"] } });
                self.minji.ask("send", mention).await;
            }
            Due::WebhookPost | Due::OwnWebhookPost | Due::SearchHit | Due::Push => {
                self.minji.send(room, word, word).await;
            }
            Due::OutboxEffect => _ = self.jun.ask("join", json!({ "room": room })).await,
            Due::Typing => _ = self.minji.ask("typing", json!({ "room": room, "on": true })).await,
            Due::FileCopy => {
                let kind = "application/octet-stream";
                let file = upload(&self.nodes[0], &self.minji, room, "a.bin", kind, word.as_bytes()).await;
                send(&mut self.minji, room, word, "file", &json_of(file).await["file"]).await;
                // Only a majority is sure to have it: who was too slow for the upload depends on the keeper too.
                let folders = self.nodes.iter().map(|node| node.folder().path().join("data/files/complete"));
                let entries = |folder| std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
                self.lost_file = folders.rev().flat_map(entries).flat_map(entries).next().expect("a copy");
                std::fs::remove_file(&self.lost_file).unwrap();
            }
        }
    }

    async fn comes(&mut self, due: Due) {
        let (room, word) = (self.room.as_str(), self.word.as_str());
        let (minji, jun) = (&mut self.minji, &mut self.jun);
        let is_there = |list: &Value| list.as_array().is_some_and(|list| !list.is_empty());
        match due {
            Due::Nothing => {}
            Due::Notification => loop {
                let told = jun.push("notification").await;
                jun.ask("notification_shown", json!({ "id": told["id"] })).await;
                if told["room"] == room {
                    break assert_eq!(told["text"], word);
                }
            },
            Due::WebhookPost | Due::OwnWebhookPost => {
                while !self.receiver.next().await.json().to_string().contains(word) {}
            }
            Due::SearchHit => {
                let is_found = async || is_there(&jun.ask("search", json!({ "text": word })).await["found"]);
                ask_until("it is found", LIMIT, is_found).await;
            }
            Due::FileCopy => wait_until("the file is back", LIMIT, || self.lost_file.exists()).await,
            Due::OutboxEffect => {
                let is_listed =
                    async || jun.ask("rooms", json!({})).await["rooms"].to_string().contains(room);
                ask_until("the room is in the list", LIMIT, is_listed).await;
            }
            Due::Push => assert_eq!(jun.hears(room).await.1, word),
            Due::Typing => {
                jun.ask("typing", json!({ "room": room, "on": true })).await;
                while minji.push("typing").await["user"] != "jun" {}
            }
            Due::Ack => {
                // One of them is not at the node that leads.
                for client in [minji, jun] {
                    ask_until("a send is acknowledged", LIMIT, async || {
                        let id =
                            client.begin("send", json!({ "room": room, "cid": word, "text": word })).await;
                        client.reply(id).await.get("error").is_none()
                    })
                    .await;
                }
            }
        }
    }
}

fn settings(config: &mut Config) {
    config.safety.private_hosts = vec!["127.0.0.1".to_owned()];
    config.notifications.later_ms = 100;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_task_that_panics_is_counted_and_catches_up_or_ends_the_node() {
    let nodes = TestNode::start_three(settings).await;
    let (minji, mut jun) = (nodes[0].newcomer("minji").await, nodes[1].newcomer("jun").await);
    jun.ask("subscribe", json!({ "type": "page", "language": "en" })).await;
    let receiver = PushService::that_says(200).await;
    let (room, word, lost_file) = Default::default();
    let mut chat = Chat { nodes: &nodes, minji, jun, receiver, room, word, lost_file };
    let all = Supervisors::of(&nodes);

    // All others first, so that the cluster shows afterwards that it works.
    let known = nodes[0].supervisor().panic_switch().records();
    let is_listed = |name: &str| VITAL.contains(&name) || CATCH_UP.iter().any(|(listed, _)| *listed == name);
    // `in place` returns once it is so.
    let others = known.into_keys().filter(|name| !is_listed(name) && *name != "in place");
    let others: Vec<_> = others.map(|name| (name, Due::Nothing)).collect();
    assert!(others.len() >= 20, "{others:?}");
    for (number, (name, due)) in others.into_iter().chain(CATCH_UP).enumerate() {
        eprintln!("{name}: {due:?}");
        if !matches!(due, Due::Nothing) {
            chat.prepare(due, number).await;
        }
        match name {
            "notification delivery" | "typing relay" => all.fail(name, chat.make_due(due)).await,
            _ => all.restart(name, chat.make_due(due)).await,
        }
        chat.comes(due).await;
        assert_eq!(all.sum(name, |record| record.ended_node.into()), 0, "{name}");
    }
    let tasks = nodes[0].supervisor();
    let panics: u64 = tasks.panic_switch().records().values().map(|record| record.panics.min(1)).sum();
    assert!(metric(&nodes[0], "madang_actor_restarts_total").await >= panics as f64);

    let first = Supervisors::of(&nodes[..1]);
    for name in VITAL {
        first.fail(name, async {}).await;
        let has_ended = || first.sum(name, |record| record.ended_node.into()) == 1;
        wait_until(&format!("`{name}` ends the node"), LIMIT, has_ended).await;
    }
    assert_eq!(tasks.failed().await.0, VITAL[0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn so_do_the_tasks_that_only_some_settings_start() {
    let (issued, outside) = (Issued::new(), PushService::that_says(404).await);
    let with_files = TestNode::start_with(|config| {
        config.http.tls_certificate = issued.certificate.clone();
        config.http.tls_key = issued.key.clone();
        config.files.s3_endpoint = outside.url("");
        config.files.s3_bucket = "files".to_owned();
        config.files.s3_access_key = "name".to_owned();
        config.files.s3_secret_key = "secret".into();
    });
    let with_authority = TestNode::start_with(|config| {
        config.http.acme_names = vec!["chat.example.org".to_owned()];
        config.http.acme_listen = ([127, 0, 0, 1], 0).into();
        config.http.acme_directory = outside.url("/directory");
    });
    let (with_files, with_authority) = tokio::join!(with_files, with_authority);
    let both = Supervisors::of([&with_files, &with_authority]);
    for name in ["certificate files", "bucket keeper", "bucket sweeper", "certificate renewal"] {
        wait_until(name, LIMIT, || both.running(name) == 1 + u64::from(name == "certificate files")).await;
        both.restart(name, async {}).await;
    }
    let port = "port for the certificate authority";
    both.fail(port, async {}).await;
    assert_eq!(with_authority.supervisor().failed().await.0, port);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reset_link_that_is_asked_for_while_the_mail_task_is_down_comes_afterwards() {
    let (node, mut mailbox) = with_mail(|_| {}).await;
    let (mut minji, mut anybody) = (node.newcomer("minji").await, Client::open(&node).await);
    mailbox.confirm(&node, &mut minji, "minji@example.org").await;
    let ask = async {
        anybody.ask("request_reset", json!({ "address": "minji@example.org" })).await;
    };
    Supervisors::of([&node]).restart("mail", ask).await;
    let link = mailbox.next().await;
    assert_eq!(anybody.ask("check_reset_link", json!({ "link": link })).await["user"], "minji");
}
