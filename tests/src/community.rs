//! Rooms and members in all shards, for the tests of rights that end.

use futures_util::future::join_all;
use madang_loadtest::accounts::patiently;
use reqwest::Method;
use serde_json::{Value, json};

use crate::people::{LIMIT, Person, messages, read_forwards};

/// An owner with rooms in all shards, and members of them with accounts in all shards.
pub struct Community {
    /// Owns all rooms.
    pub owner: Person,
    /// Ids of the rooms.
    pub rooms: Vec<String>,
    /// Each is in all rooms.
    pub members: Vec<Person>,
}

impl Community {
    /// Creates the rooms, and signs so many members up.
    pub async fn found(url: &str, members: usize) -> Self {
        let owner = Person::sign_up(url, "owner").await;
        let rooms = join_all((0..8).map(|_| owner.open_room(url, "yard"))).await;
        let members = (0..members).map(async |number| {
            let member = Person::sign_up(url, &format!("member{number}")).await;
            for room in &rooms {
                member.join(url, room).await;
            }
            member
        });
        let members = join_all(members).await;
        Self { owner, rooms, members }
    }

    /// Who has said this, in any room.
    pub async fn who_said(&self, url: &str, text: &str) -> Vec<String> {
        let http = self.owner.http(url);
        let logs = join_all(self.rooms.iter().map(|room| read_forwards(&http, room))).await;
        let said = logs.iter().flat_map(|log| messages(log));
        said.filter(|message| message.3 == text).map(|message| message.1).collect()
    }
}

/// Ends a person's session.
pub async fn log_out(person: &Person, url: &str) {
    let (http, body) = (person.http(url), json!({}));
    match patiently(LIMIT, || http.request::<Value>(Method::POST, "/v1/logout", &Value::Null, Some(&body)))
        .await
    {
        // The first try got no response.
        Err(error) if error.is("unauthenticated") => {}
        response => drop(response.expect("a logout")),
    }
}
