//! Reads a room as a new member, in three ways: over WebSocket backwards and forwards, and over HTTP backwards.

use std::time::Duration;

use serde_json::{Value, json};

use crate::accounts::patiently;
use crate::client::{
    ClientError, ClientEvent, ClientHistoryPage, ClientPage, HttpClient, PAGE_MAX, ReconnectingClient,
    history_fields, read_log_backwards, read_log_forwards,
};

/// A room's log as read in each way, oldest event first.
#[derive(Debug, Default)]
pub(super) struct Reads {
    /// Over WebSocket with `before`.
    pub(super) newest_first: Vec<ClientEvent>,
    /// Over WebSocket with `after`.
    pub(super) oldest_first: Vec<ClientEvent>,
    /// Over HTTP with `before`.
    pub(super) http: Vec<ClientEvent>,
}

impl Reads {
    /// Joins the room and reads it in all ways.
    pub(super) async fn of_room(
        reader: &ReconnectingClient,
        http: &HttpClient,
        room: &str,
        patience: Duration,
    ) -> Result<Self, ClientError> {
        match reader.call::<Value>("join", &json!({ "room": room })).await.0 {
            Ok(_) => {}
            // A reader of an earlier run of the same run id.
            Err(error) if error.is("conflict") => {}
            Err(error) => return Err(error),
        }
        let over_websocket = |page| history(reader, room, page);
        let over_http = |page| patiently(patience, move || http.history(room, page, PAGE_MAX));
        Ok(Self {
            newest_first: read_log_backwards(over_websocket).await?,
            oldest_first: read_log_forwards(over_websocket).await?,
            http: read_log_backwards(over_http).await?,
        })
    }
}

/// One page over WebSocket.
async fn history(
    reader: &ReconnectingClient,
    room: &str,
    page: ClientPage,
) -> Result<ClientHistoryPage, ClientError> {
    let fields = history_fields(Some(room), page, PAGE_MAX);
    reader.call("history", &fields).await.0
}

/// The whole log from the newest page back, without joining the room.
pub(super) async fn read_as_member(
    reader: &ReconnectingClient,
    room: &str,
) -> Result<Vec<ClientEvent>, ClientError> {
    read_log_backwards(|page| history(reader, room, page)).await
}
