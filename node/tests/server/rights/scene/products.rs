//! The rows of the table for server keys, own webhooks, live messages, buttons and commands.

use std::sync::{Arc, Mutex};

use madang_model::row::BotScope;
use madang_test_support::push_service::PushService;
use madang_test_support::{ask_until, wait_until};
use serde_json::{Value, json};

use super::Scene;
use crate::node::{LIMIT, TestNode};
use crate::rights::attempt;
use crate::server_keys::issue;

/// The product's key and webhook. There is one for all scenes.
pub(crate) struct Product {
    key: String,
    /// The bodies of all requests to its webhook.
    heard: Arc<Mutex<String>>,
    _receiver: PushService,
}

impl Product {
    pub(crate) async fn set_up(node: &TestNode) -> Self {
        let (key, heard) =
            (issue(node, "shop", &BotScope::OF_KEYS).await.token, Arc::<Mutex<String>>::default());
        let noted = Arc::clone(&heard);
        let receiver = PushService::start(move |request| {
            noted.lock().unwrap().push_str(&String::from_utf8_lossy(&request.body));
            (201, Vec::new(), String::new())
        })
        .await;
        attempt(node, Some(&key), "set_my_webhook", json!({ "url": receiver.url("/") })).await.unwrap();
        Self { key, heard, _receiver: receiver }
    }
}

impl Scene<'_> {
    pub(super) async fn set_up_for_products(&mut self) {
        self.kept["key"] = json!(self.product.key);
        self.ask("token", "set_my_webhook", json!({ "url": self.outside.url("/own") })).await;
        self.ask("bot", "set_commands", json!({ "commands": [{ "name": "help", "description": "Helps" }] }))
            .await;
        let asks = json!({ "cid": "asks", "text": "?", "buttons": [{ "id": "yes", "label": "Yes" }] });
        self.kept["buttons"] = self.ask("bot", "send", self.in_room(asks)).await["seq"].take();
        for (who, name) in [("phone", "live"), ("bot", "bot's live")] {
            let opening = self.in_room(json!({ "cid": "live", "text": "", "live": true }));
            self.kept[name] = self.ask(who, "send", opening).await["seq"].take();
        }
    }

    /// As [`Scene::works`].
    pub(super) async fn works_for_products(&self, thing: &str, expected: bool) -> bool {
        let at = |message: &str, mut fields: Value| {
            fields["seq"] = self.kept[message].clone();
            self.in_room(fields)
        };
        let (part, press) = (json!({ "offset": 0, "text": "a" }), json!({ "cid": "press", "button": "yes" }));
        match thing {
            "server key" => self.may("key", "server_room", json!({ "title": "Order" })).await,
            "server key: sends as the member" => {
                let message = json!({ "user": self.name("jun"), "cid": "key", "text": "hello" });
                self.may("key", "server_send", self.in_room(message)).await
            }
            "product's webhook: receives the room's events" => self.product_hears("0").await.is_some(),
            "bot's webhook: receives the room's events" => self.bot_hears(expected).await,
            "live message: accepts parts" => self.may("jun", "append", at("live", part)).await,
            "live message: can be finished" => self.may("jun", "finish", at("live", part)).await,
            "bot's live message: accepts parts" => {
                self.bot_may("bot", "append", at("bot's live", part)).await
            }
            "bot's live message: the member reads it" => {
                self.may("jun", "live_text", at("bot's live", json!({}))).await
            }
            "bot's button: the member presses it" => self.may("jun", "press", at("buttons", press)).await,
            "bot's button: others press it" => self.may("ara", "press", at("buttons", press)).await,
            "bot's commands: are offered" => {
                if self.kept["loss"] == "deletion" {
                    ask_until("the bot has gone with its owner", LIMIT, async || !self.has_commands().await)
                        .await;
                }
                self.has_commands().await
            }
            _ => panic!("say here how `{thing}` is set up and used"),
        }
    }

    /// Ara says something, and the product hears it. Answers her words; `None`: she cannot.
    async fn product_hears(&self, cid: &str) -> Option<String> {
        let words = format!("<{cid} of {}>", self.name("ara"));
        self.answer("ara", "send", self.in_room(json!({ "cid": format!("hook{cid}"), "text": words })))
            .await?;
        wait_until("the product to hear it", LIMIT, || self.product.heard.lock().unwrap().contains(&words))
            .await;
        Some(words)
    }

    /// The product hears two messages, one after the other: by then the bot would have the first.
    async fn bot_hears(&self, expected: bool) -> bool {
        self.bot_may("bot", "me", json!({})).await;
        let Some(first) = self.product_hears("1").await else { return false };
        self.product_hears("2").await;
        wait_until("the bot to hear it", LIMIT, || !expected || self.got("/own", &first)).await;
        self.got("/own", &first)
    }

    async fn has_commands(&self) -> bool {
        self.answer("ara", "commands", self.in_room(json!({})))
            .await
            .is_some_and(|it| it["commands"] != json!([]))
    }
}
