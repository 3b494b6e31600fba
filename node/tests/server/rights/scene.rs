//! One loss of the table: jun, an admin of minji's group and of the staff, sets everything up on his phone, and then
//! loses one right.

mod products;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use madang_node::mail::{MailSink, OutgoingMail};
use madang_node::serve::Overrides;
use madang_test_support::mls::FakeDevice;
use madang_test_support::push_service::{Browser, PushService};
use madang_test_support::{ask_until, wait_until};
use serde_json::{Value, json};

pub(super) use self::products::Product;
use super::{attempt, text};
use crate::checked_http::{self, Http};
use crate::files::json_of;
use crate::node::{LIMIT, PASSWORD, TestNode};
use crate::secret::publication;

/// What is said once the right is lost.
const AFTERWARDS: &str = "afterwards";

/// The last link that was mailed, by address.
static MAILED: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

pub(super) struct KeepsMail;

impl Overrides for KeepsMail {
    fn mail_sink(&self) -> Option<MailSink> {
        Some(Arc::new(|mail: &OutgoingMail| {
            let (OutgoingMail::Confirm(link, _) | OutgoingMail::Reset(link, _)) = mail else { return Ok(()) };
            MAILED.lock().unwrap().insert(link.address.clone(), link.code.clone());
            Ok(())
        }))
    }
}

pub(super) struct Scene<'a> {
    node: &'a TestNode,
    /// What lets the people of the scene sign up.
    invitation: &'a Value,
    product: &'a Product,
    /// Keeps the names of this scene apart from those of the others.
    number: usize,
    /// Tokens, and all that was set up, by name.
    kept: Value,
    outside: PushService,
    /// Has the keys of all push addresses.
    browser: Arc<Browser>,
    /// The paths and bodies of the requests to `outside`. Pushes are decrypted.
    received: Arc<Mutex<Vec<(String, String)>>>,
}

impl<'a> Scene<'a> {
    pub(super) async fn set_up(
        node: &'a TestNode,
        root: &str,
        invitation: &'a Value,
        product: &'a Product,
        number: usize,
    ) -> Self {
        let received: Arc<Mutex<Vec<_>>> = Arc::default();
        let browser = Arc::new(Browser::new());
        let (noted, keys) = (Arc::clone(&received), Arc::clone(&browser));
        let outside = PushService::start(move |request| {
            let is_push = request.header("content-encoding") == "aes128gcm";
            let body = if is_push { keys.decrypt(&request.body) } else { request.body.clone() };
            noted.lock().unwrap().push((request.path.clone(), String::from_utf8_lossy(&body).into_owned()));
            (201, Vec::new(), String::new())
        })
        .await;
        let mut scene = Self {
            node,
            invitation,
            product,
            number,
            kept: json!({ "root": root }),
            outside,
            browser,
            received,
        };
        scene.gather().await;
        scene.set_things_up().await;
        scene.set_up_for_products().await;
        scene
    }

    /// People and their group.
    async fn gather(&mut self) {
        for who in ["minji", "jun", "ara", "guest", "stranger"] {
            self.kept[who] = self.signs_up(who, self.invitation).await.unwrap()["token"].take();
        }
        let (jun, ara) = (self.name("jun"), self.name("ara"));
        let login = attempt(self.node, None, "login", json!({ "user": jun, "password": PASSWORD })).await;
        self.kept["phone"] = login.unwrap()["token"].take();
        let group = json!({ "kind": "group", "members": [jun, ara] });
        self.kept["room"] = self.ask("minji", "create_room", group).await["room"].take();
        for who in ["jun", "ara"] {
            self.ask(who, "join", self.in_room(json!({}))).await;
        }
        self.ask("minji", "set_room", self.in_room(json!({ "rights": { "invite": "admin" } }))).await;
        self.ask("minji", "set_role", self.in_room(json!({ "user": jun, "role": "admin" }))).await;
        self.ask("root", "appoint", json!({ "user": jun, "role": "admin" })).await;

        // A second group, which is to be a default room. It is full, so that it does not gather the people of all scenes.
        let hall =
            self.ask("minji", "create_room", json!({ "kind": "group", "members": [jun] })).await["room"]
                .take();
        self.ask("jun", "join", json!({ "room": hall })).await;
        self.ask("minji", "set_room", json!({ "room": hall, "places_max": 2 })).await;
        self.kept["hall"] = hall;

        // A third one is secret, and the phone is a device in it.
        self.ask("phone", "publish_key_packages", publication(&FakeDevice::new(&jun, 1), 1)).await;
        let vault = json!({ "kind": "group", "members": [jun, ara], "secret": true });
        self.kept["vault"] = self.ask("minji", "create_room", vault).await["room"].take();
        for who in ["jun", "ara"] {
            self.ask(who, "join", json!({ "room": self.kept["vault"] })).await;
        }
        ask_until("the phone's device to arrive", LIMIT, async || self.phone_gets_keys().await).await;

        // A fourth one is open, and can be watched.
        let stage =
            self.ask("minji", "create_room", json!({ "kind": "open", "title": "Stage" })).await["room"]
                .take();
        self.ask("minji", "set_room", json!({ "room": stage, "features": { "preview": true } })).await;
        self.ask("jun", "join", json!({ "room": stage })).await;
        self.ask("minji", "set_role", json!({ "room": stage, "user": jun, "role": "admin" })).await;
        self.kept["stage"] = stage;
    }

    async fn set_things_up(&mut self) {
        let link = self.in_room(json!({ "sign_up": true }));
        self.kept["link"] = self.ask("phone", "create_link", link).await["code"].take();
        self.ask("phone", "invite", self.in_room(json!({ "user": self.name("guest") }))).await;
        self.kept["invitation"] = self.ask("phone", "invite_to_sign_up", json!({})).await["code"].take();
        self.ask("phone", "set_default_room", json!({ "room": self.kept["hall"], "on": true })).await;

        let stage = self.kept["stage"].clone();
        self.kept["watch link"] =
            self.ask("phone", "create_watch_link", json!({ "room": stage })).await["code"].take();
        self.ask("phone", "set_nickname", json!({ "room": stage, "nickname": "Owl" })).await;

        // The bot also has a token that the phone has not made.
        let bot = self.name("bot");
        self.kept["bot"] = self.new_bot("bot").await.unwrap();
        let token = json!({ "bot": bot, "scopes": ["read"] });
        self.kept["token"] = self.ask("phone", "create_bot_token", token).await["token"].take();
        self.ask("phone", "invite", self.in_room(json!({ "user": bot }))).await;
        self.ask("bot", "join", self.in_room(json!({}))).await;
        let direct = json!({ "kind": "direct", "with": self.name("minji") });
        self.kept["direct"] = self.ask("bot", "create_room", direct).await["room"].take();

        let poll =
            json!({ "cid": "poll", "text": "?", "content": { "type": "poll", "answers": ["a", "b"] } });
        self.kept["poll"] = self.ask("phone", "send", self.in_room(poll)).await["seq"].take();
        self.ask("phone", "vote", self.in_room(json!({ "seq": self.kept["poll"], "answers": [0] }))).await;

        let url = self.node.url(&format!("/v1/rooms/{}/files?name=a.txt", text(&self.kept["room"])));
        let upload = Http::new().post(url).bearer_auth(text(&self.kept["phone"])).body("a");
        let file = text(&json_of(upload.send().await.unwrap()).await["file"]);
        let message = json!({ "cid": "file", "text": "", "content": { "type": "file", "file": file } });
        let root = self.ask("phone", "send", self.in_room(message)).await["seq"].take();
        self.ask("phone", "send", self.in_room(json!({ "cid": "reply", "text": "a", "thread": root }))).await;
        self.ask("phone", "save_message", self.in_room(json!({ "seq": root }))).await;
        let mut addresses =
            self.ask("phone", "file_addresses", self.in_room(json!({ "files": [file] }))).await;
        self.kept["file"] = addresses["addresses"][&file].take();

        let webhook = self.in_room(json!({ "name": "CI", "address": self.outside.url("/events") }));
        self.kept["webhook"] = self.ask("phone", "create_webhook", webhook).await["url"].take();
        for who in ["phone", "ara"] {
            let (endpoint, browser) = (self.outside.url(&format!("/{who}")), &self.browser);
            let address = json!({ "type": "web", "endpoint": endpoint, "p256dh": browser.p256dh(), "auth": browser.auth() });
            self.ask(who, "subscribe", address).await;
        }
        self.kept["ticket"] = self.ask("phone", "stream_ticket", json!({})).await["ticket"].take();
        let address = format!("{}@example.org", self.name("jun"));
        self.ask("phone", "set_mail", json!({ "address": address, "password": PASSWORD })).await;
        wait_until("the mail", LIMIT, || MAILED.lock().unwrap().contains_key(&address)).await;
        let confirmation = json!({ "link": MAILED.lock().unwrap()[&address].clone() });
        attempt(self.node, None, "confirm_mail", confirmation).await.unwrap();
        self.kept["own reset"] = self.ask("phone", "create_reset_link", json!({})).await["link"].take();
        let of_guest = json!({ "user": self.name("guest") });
        self.kept["given reset"] = self.ask("phone", "create_reset_link", of_guest).await["link"].take();
    }

    pub(super) async fn lose(&mut self, loss: &str) {
        let jun = json!({ "user": self.name("jun") });
        if ["demotion", "suspension"].contains(&loss) {
            self.ask("root", "appoint", json!({ "user": jun["user"], "role": "none" })).await;
        }
        let (who, operation, fields) = match loss {
            "logout" => ("phone", "logout", json!({})),
            "new password" => (
                "jun",
                "change_password",
                json!({ "old_password": PASSWORD, "new_password": "another horse" }),
            ),
            "leaving" => ("jun", "leave", self.in_room(json!({}))),
            "mute" | "kick" | "ban" => ("minji", loss, self.in_room(jun)),
            "block" => ("minji", "block", jun),
            "demotion" => {
                ("minji", "set_role", self.in_room(json!({ "user": jun["user"], "role": "member" })))
            }
            "suspension" => ("root", "suspend", jun),
            "deletion" => ("jun", "delete_account", json!({ "password": PASSWORD })),
            "room deletion" => ("minji", "delete_room", self.in_room(json!({}))),
            _ => panic!("say here how `{loss}` is done"),
        };
        if fields.get("room").is_some() {
            for other in ["hall", "vault", "stage"] {
                let mut in_other = fields.clone();
                in_other["room"] = self.kept[other].clone();
                self.ask(who, operation, in_other).await;
            }
        }
        self.ask(who, operation, fields).await;
        self.kept["loss"] = json!(loss);
        // The first thing that the room says afterwards.
        self.may("ara", "send", self.in_room(json!({ "cid": "a", "text": AFTERWARDS }))).await;
    }

    /// Whether the thing still does what it is for. What comes by itself is waited for if it is `expected`.
    pub(super) async fn works(&self, thing: &str, expected: bool) -> bool {
        let (room, minji) = (self.in_room(json!({})), self.name("minji"));
        let message = json!({ "cid": "b", "text": "hello" });
        match thing {
            "session" => self.may("phone", "me", json!({})).await,
            "ticket" => self.opens(&format!("/v1/stream?ticket={}", text(&self.kept["ticket"]))).await,
            "reset link: for oneself" => self.resets("own reset").await,
            "reset link: for another user" => self.resets("given reset").await,
            "mail address" => {
                self.answer("jun", "mail", json!({})).await.is_some_and(|it| it["confirmed"] == true)
            }
            "URL of a file" => self.opens(&text(&self.kept["file"])).await,
            "followed thread" => {
                self.answer("jun", "threads", json!({})).await.is_some_and(|it| it["threads"] != json!([]))
            }
            "saved message: is shown" => {
                let saved = self.answer("jun", "saved_messages", json!({})).await;
                saved.is_some_and(|page| page["saved"][0].get("message").is_some())
            }
            "invite link" => self.may("stranger", "join_link", json!({ "code": self.kept["link"] })).await,
            "invite link: allows a sign-up" => self.signs_up("linked", &self.kept["link"]).await.is_some(),
            "watch link" => self.may("watch link", "history", json!({ "room": self.kept["stage"] })).await,
            "nickname" => {
                if self.kept["loss"] == "deletion" {
                    ask_until("the account has left the room", LIMIT, async || !self.has_nickname().await)
                        .await;
                }
                self.has_nickname().await
            }
            "default room" => {
                let listed = self.ask("root", "default_rooms", json!({})).await;
                let mut rooms = listed["rooms"].as_array().unwrap().iter();
                rooms.any(|it| it["room"] == self.kept["hall"] && it["paused"] == "full")
            }
            "invitation to the room" => self.may("guest", "join", room).await,
            "invitation to sign up" => self.signs_up("new", &self.kept["invitation"]).await.is_some(),
            "webhook: posts to the room" => {
                let url = text(&self.kept["webhook"]).replace("https://chat.example.org", &self.node.url(""));
                let post = Http::new().post(url).body("text=hello");
                is_granted(&post.send().await.unwrap())
            }
            "webhook: receives events" => self.webhook_hears().await,
            "push address" => self.phone_rings(expected).await,
            "device: gets a secret room's keys" => {
                // The end of a session reaches the room by the outbox.
                ask_until("the room to hear of it", LIMIT, async || {
                    expected || !self.phone_gets_keys().await
                })
                .await;
                self.phone_gets_keys().await
            }
            "bot's token" => self.bot_may("token", "me", json!({})).await,
            "bot: reads the room" => self.bot_may("bot", "history", room).await,
            "bot: writes in the room" => self.bot_may("bot", "send", self.in_room(message)).await,
            "bot: writes to a member" => {
                self.bot_may(
                    "bot",
                    "send",
                    json!({ "room": self.kept["direct"], "cid": "b", "text": "hello" }),
                )
                .await
            }
            "new bot: enters the room" => {
                self.new_bot("second").await.is_some()
                    && self.may("minji", "invite", self.in_room(json!({ "user": self.name("second") }))).await
            }
            "new bot: writes to a member" => {
                let Some(token) = self.new_bot("third").await else { return false };
                let direct = json!({ "kind": "direct", "with": minji });
                attempt(self.node, token.as_str(), "create_room", direct).await.is_some()
            }
            "poll: accepts votes" => {
                self.may("ara", "vote", self.in_room(json!({ "seq": self.kept["poll"], "answers": [1] })))
                    .await
            }
            "vote: counts" => {
                let listed =
                    self.answer("ara", "poll_votes", self.in_room(json!({ "seq": self.kept["poll"] }))).await;
                let vote = json!({ "user": self.name("jun"), "answers": [0] });
                listed.is_some_and(|listed| listed["votes"].as_array().unwrap().contains(&vote))
            }
            "role in the staff" => {
                if self.kept["loss"] == "deletion" {
                    ask_until("the last step of the deletion", LIMIT, async || !self.is_of_staff().await)
                        .await;
                }
                self.is_of_staff().await
            }
            "role in the room" => self.holder_of("admin").await == Some(self.name("jun")),
            "right to inherit the room" => {
                self.ask("minji", "delete_account", json!({ "password": PASSWORD })).await;
                let is_handed_over = async || self.holder_of("owner").await.as_ref() != Some(&minji);
                ask_until("another owner", LIMIT, is_handed_over).await;
                self.holder_of("owner").await == Some(self.name("jun"))
            }
            _ => self.works_for_products(thing, expected).await,
        }
    }

    async fn has_nickname(&self) -> bool {
        let listed = self.answer("minji", "members", json!({ "room": self.kept["stage"] })).await;
        listed.is_some_and(|listed| listed.to_string().contains("Owl"))
    }

    async fn phone_gets_keys(&self) -> bool {
        let (jun, vault) = (self.name("jun"), json!({ "room": self.kept["vault"] }));
        let state = self.answer("ara", "secret_room", vault).await;
        state.is_some_and(|state| state["devices"][&jun] == json!([FakeDevice::new(&jun, 1).key()]))
    }

    async fn webhook_hears(&self) -> bool {
        let has_heard = || self.got("/events", AFTERWARDS);
        ask_until("the webhook to hear or to be off", LIMIT, async || {
            let listed = self.answer("minji", "webhooks", self.in_room(json!({}))).await;
            has_heard()
                || listed.is_none_or(|it| {
                    it["webhooks"][0]["state"] == "off" && it["webhooks"][0]["why"].is_string()
                })
        })
        .await;
        has_heard()
    }

    /// Ara is invited too, twice: by her second push the first one of the phone would be there. Only the pushes of these
    /// invitations count, since one that left before the loss may still arrive.
    async fn phone_rings(&self, expected: bool) -> bool {
        let mut rooms = Vec::new();
        for title in ["1", "2"] {
            let group = json!({ "kind": "group", "title": title, "members": self.callees() });
            let room = text(&self.ask("guest", "create_room", group).await["room"]);
            let have_come = || self.got("/ara", &room) && (!expected || self.got("/phone", &room));
            wait_until("the pushes", LIMIT, have_come).await;
            rooms.push(room);
        }
        rooms.iter().any(|room| self.got("/phone", room))
    }

    fn callees(&self) -> Vec<String> {
        let there = if self.kept["loss"] == "deletion" { &["ara"][..] } else { &["jun", "ara"] };
        there.iter().map(|who| self.name(who)).collect()
    }

    fn got(&self, path: &str, words: &str) -> bool {
        self.received.lock().unwrap().iter().any(|(to, body)| to == path && body.contains(words))
    }

    /// What becomes of an account reaches the shard of its bot a moment after the answer.
    async fn bot_may(&self, who: &str, operation: &str, fields: Value) -> bool {
        if self.kept["loss"] == "suspension" || self.kept["loss"] == "deletion" {
            ask_until("the bot to hear of it", LIMIT, async || !self.may("bot", "me", json!({})).await).await;
        }
        self.may(who, operation, fields).await
    }

    async fn is_of_staff(&self) -> bool {
        let staff = self.ask("root", "staff", json!({})).await;
        staff["staff"].as_array().unwrap().iter().any(|member| member["user"] == self.name("jun"))
    }

    async fn holder_of(&self, role: &str) -> Option<String> {
        let members = self.answer("ara", "members", self.in_room(json!({}))).await?;
        members["members"]
            .as_array()
            .unwrap()
            .iter()
            .find(|it| it["role"] == role)
            .map(|it| text(&it["user"]))
    }

    /// The token of a bot that jun makes on his other device.
    async fn new_bot(&self, name: &str) -> Option<Value> {
        let bot = self.name(name);
        self.answer("jun", "create_bot", json!({ "bot": bot })).await?;
        let token = json!({ "bot": bot, "scopes": ["read", "send", "rooms"] });
        Some(self.ask("jun", "create_bot_token", token).await["token"].take())
    }

    async fn signs_up(&self, who: &str, invitation: &Value) -> Option<Value> {
        let fields = json!({ "user": self.name(who), "password": PASSWORD, "invitation": invitation });
        attempt(self.node, None, "sign_up", fields).await
    }

    async fn resets(&self, link: &str) -> bool {
        attempt(self.node, None, "check_reset_link", json!({ "link": self.kept[link] })).await.is_some()
    }

    async fn opens(&self, path: &str) -> bool {
        is_granted(&checked_http::get(self.node.url(path)).await.unwrap())
    }

    fn name(&self, who: &str) -> String {
        format!("{who}-{}", self.number)
    }

    fn in_room(&self, mut fields: Value) -> Value {
        fields["room"] = self.kept["room"].clone();
        fields
    }

    async fn answer(&self, who: &str, operation: &str, fields: Value) -> Option<Value> {
        Box::pin(attempt(self.node, Some(&text(&self.kept[who])), operation, fields)).await
    }

    async fn may(&self, who: &str, operation: &str, fields: Value) -> bool {
        self.answer(who, operation, fields).await.is_some()
    }

    async fn ask(&self, who: &str, operation: &str, fields: Value) -> Value {
        self.answer(who, operation, fields)
            .await
            .unwrap_or_else(|| panic!("`{operation}` of {} is refused", self.name(who)))
    }
}

fn is_granted(response: &reqwest::Response) -> bool {
    assert!([200, 401, 403, 404].contains(&response.status().as_u16()), "{response:?}");
    response.status() == 200
}
