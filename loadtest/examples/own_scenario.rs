//! Each user makes a room, sends to it, and reads each message back.

use std::time::Duration;

use madang_loadtest::client::{ClientHistoryPage, ClientRoom, SendAck};
use madang_loadtest::{goose::prelude::*, user_socket::UserSocket};
use serde_json::json;

async fn enter(user: &mut GooseUser) -> TransactionResult {
    let socket = UserSocket::sign_up(user).await?;
    let made: ClientRoom = socket.call(user, "create_room", json!({"kind": "open", "title": "mine"})).await?;
    user.set_session_data((socket, made.room));
    Ok(())
}

async fn talk(user: &mut GooseUser) -> TransactionResult {
    let (socket, room) = user.get_session_data::<(UserSocket, String)>().cloned().ok_or("has no room")?;
    let cid = user.get_iterations().to_string();
    let ack: SendAck = socket.call(user, "send", json!({"room": room, "cid": cid, "text": "hello"})).await?;
    let page: ClientHistoryPage = socket.call(user, "history", json!({"room": room, "limit": 20})).await?;
    if page.events.iter().any(|event| event.seq == ack.seq) { Ok(()) } else { Err("not in history".into()) }
}

pub(crate) fn scenario() -> Result<Scenario, GooseError> {
    scenario!("own")
        .register_transaction(transaction!(enter).set_name("enter").set_on_start())
        .register_transaction(transaction!(talk).set_name("talk"))
        .set_wait_time(Duration::from_millis(50), Duration::from_millis(150))
}

#[tokio::main]
async fn main() -> Result<(), GooseError> {
    GooseAttack::initialize()?.register_scenario(scenario()?).execute().await.map(drop)
}
