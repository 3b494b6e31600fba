//! A product beside the workload. Its server has a key, and asks two nodes at once for the seller and the room of each
//! order. At its desk a bot and the server write answers live, and a buyer presses their buttons.
//!
//! It has dice of its own, so that it changes no seed's faults.

mod answer;
mod listener;

use std::collections::BTreeMap;
use std::time::Duration;

use madang_cluster::Operator;
use madang_link::{ClusterSecret, LinkClientOptions};
use madang_loadtest::client::{ClientError, HttpClient, NodeUrls};
use madang_model::row::BotScope;
use madang_service::service::operators::client::create_key;
use madang_tests::people::Person;
use madang_tests::schedule::Dice;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use self::answer::{DeskAnswer, DeskWriter};
use self::listener::DeskListener;
use crate::neighbours::{AGAIN_AFTER, ANSWER_WITHIN, ask, insist, persist, sign_up, text};
use crate::operator::{PATIENCE, SECRET};
use crate::timeline::{complain, count_path, note};
use crate::world::World;

/// Keeps its dice apart from the others that come from the seed.
const OWN_STREAM: u64 = u64::from_be_bytes(*b"the shop");
const BOT: &str = "assistant";

pub(crate) struct Shop {
    world: &'static World,
    dice: Dice,
    http: HttpClient,
    key: String,
    buyer: Person,
    bot: Person,
    desk: String,
    listeners: Vec<DeskListener>,
    /// The room of each order, by its key, which is also its title.
    orders: BTreeMap<String, String>,
    answers: Vec<DeskAnswer>,
}

impl Shop {
    /// Sets all up, and writes a first answer while nothing is broken.
    pub(crate) async fn open(world: &'static World, urls: &[String]) -> Self {
        let nodes: NodeUrls = urls.join(",").parse().expect("addresses");
        let http = HttpClient::among(&nodes, ANSWER_WITHIN).expect("an HTTP client");
        let (key, buyer) = tokio::join!(make_key(world), sign_up(&http, "buyer"));
        let bot = make_bot(&http.with_token(&buyer.token)).await;
        let desk = json!({ "key": "desk", "title": "desk", "members": [buyer.user, BOT] });
        let desk =
            text(&insist(&http.with_token(&key), Method::POST, "/v1/server/rooms", desk).await["room"]);
        let listeners = tokio::join!(
            DeskListener::start(&buyer, &desk, urls, 0),
            DeskListener::start(&bot, &desk, urls, 1)
        );
        let (dice, listeners) = (Dice::new(world.plan.seed ^ OWN_STREAM), vec![listeners.0, listeners.1]);
        let (orders, answers) = Default::default();
        let mut shop = Self { world, dice, http, key, buyer, bot, desk, listeners, orders, answers };
        let mut first = shop.begin_answer().await;
        first.write(&mut shop.dice).await;
        if !first.is_finished() {
            complain("an answer was not finished, although nothing was broken".to_owned());
        }
        shop.answers.push(first);
        shop
    }

    /// Takes orders and answers while faults begin.
    pub(crate) async fn trade(&mut self) {
        let over = Instant::now() + Duration::from_millis(self.world.plan.lasts_ms);
        // Nobody writes this one on: whoever leads has to close it.
        let left = self.begin_answer().await;
        self.answers.push(left);
        let (server, dice) = (self.http.with_token(&self.key), Dice::new(self.dice.throw()));
        let buyer = self.buyer.user.clone();
        self.orders = tokio::join!(take_orders(server, &buyer, dice, over), self.answer_until(over)).0;
    }

    async fn answer_until(&mut self, over: Instant) {
        while Instant::now() < over {
            let mut answer = self.begin_answer().await;
            answer.write(&mut self.dice).await;
            count_path("live message finished", answer.is_finished().into());
            count_path("live message closed under its writer", (!answer.is_finished()).into());
            if answer.is_finished() {
                answer.press(&self.http.with_token(&self.buyer.token), &mut self.dice).await;
            }
            self.answers.push(answer);
            sleep(Duration::from_millis(self.dice.between(200, 1_500))).await;
        }
    }

    async fn begin_answer(&mut self) -> DeskAnswer {
        let (writer, token) =
            self.dice.pick(&[(DeskWriter::Bot, &self.bot.token), (DeskWriter::Server, &self.key)]);
        let http = any_node(&self.http.with_token(token), &mut self.dice);
        DeskAnswer::open(http, writer, &self.desk, self.answers.len(), &mut self.dice).await
    }

    /// What the node at `url` shows, or a listener has heard, that is not true.
    pub(crate) async fn untruths(&self, url: &str) -> Result<Vec<String>, ClientError> {
        let buyer = HttpClient::new(url, ANSWER_WITHIN)?.with_token(&self.buyer.token);
        let history = format!("/v1/rooms/{}/messages?after=0&limit=200", self.desk);
        let (rooms, page) = tokio::try_join!(
            ask(&buyer, Method::GET, "/v1/rooms?limit=100", &Value::Null),
            ask(&buyer, Method::GET, &history, &Value::Null),
        )?;
        let log = page["events"].as_array().expect("events");
        let mut found: Vec<String> = self.answers.iter().flat_map(|answer| answer.untruths(log)).collect();
        found.extend(self.listeners.iter().flat_map(|listener| listener.untruths(&self.answers, log)));

        let rooms = rooms["rooms"].as_array().expect("rooms").iter().filter(|room| room["room"] != self.desk);
        let mut shown: Vec<_> = rooms.map(|room| (text(&room["title"]), text(&room["room"]))).collect();
        shown.sort();
        if shown != Vec::from_iter(self.orders.clone()) {
            found.push(format!("the rooms of the orders are {shown:?}, not {:?}", self.orders));
        }
        Ok(found)
    }
}

/// Answers the room of each order.
async fn take_orders(
    server: HttpClient,
    buyer: &str,
    mut dice: Dice,
    over: Instant,
) -> BTreeMap<String, String> {
    let mut orders = BTreeMap::new();
    while Instant::now() < over {
        let (order, seller) = (format!("order {}", orders.len()), format!("seller-{}", orders.len()));
        let seller = json!({ "subject": seller, "user": seller });
        let seller = ask_two_nodes(&server, &mut dice, "/v1/server/users", seller, "user").await;
        let room =
            json!({ "key": order, "title": order, "members": [buyer, seller], "custom": { "paid": true } });
        let room = text(&ask_two_nodes(&server, &mut dice, "/v1/server/rooms", room, "room").await);
        note(format_args!("the shop has the room {room} for {order}"));
        orders.insert(order, room);
        sleep(Duration::from_millis(dice.between(500, 3_000))).await;
    }
    orders
}

/// Posts the same to two nodes at once. Both must answer this field alike.
async fn ask_two_nodes(http: &HttpClient, dice: &mut Dice, path: &str, body: Value, field: &str) -> Value {
    let first = dice.between(0, 6) as usize;
    let (one, other) = (http.numbered(first), http.numbered(first + 1));
    let (mut one, other) = tokio::join!(
        insist(&one, Method::POST, path, body.clone()),
        insist(&other, Method::POST, path, body.clone())
    );
    if one[field].is_null() || one[field] != other[field] {
        complain(format!("{path} with {body} is answered with {one} and with {other}"));
    }
    one[field].take()
}

fn any_node(http: &HttpClient, dice: &mut Dice) -> HttpClient {
    http.numbered(dice.between(0, 6) as usize)
}

async fn make_key(world: &'static World) -> String {
    let options = LinkClientOptions { secret: Some(ClusterSecret::new(SECRET)), tls: None };
    let operator = Operator::new(world.machines[0].peer_address(), options);
    let deadline = Instant::now() + PATIENCE;
    loop {
        match create_key(&operator, "shop".to_owned(), BotScope::OF_KEYS.into_iter().collect()).await {
            Ok(Ok(issued)) => return issued.token,
            failed => assert!(Instant::now() < deadline, "no key: {:?}", failed.map(Result::err)),
        }
        sleep(AGAIN_AFTER).await;
    }
}

async fn make_bot(owner: &HttpClient) -> Person {
    // A try without an answer may have made it.
    if let Err(error) = persist(owner, Method::POST, "/v1/me/bots", &json!({ "bot": BOT })).await {
        assert!(error.is("already_exists"), "no bot: {error}");
    }
    let (path, scopes) = (format!("/v1/me/bots/{BOT}/tokens"), json!({ "scopes": ["read", "send"] }));
    Person { user: BOT.to_owned(), token: text(&insist(owner, Method::POST, &path, scopes).await["token"]) }
}
