//! Listens by any of the ways that push and resume: all are read as the same news. For connections of some seconds:
//! pings are not answered.

use std::collections::VecDeque;
use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
use serde::Deserialize;
use serde_json::json;
use serde_json::value::RawValue;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;

use super::connection::{unreachable_because, websocket_url};
use super::error::{ClientError, CloseReason};
use super::frame::{Heard, ServerPush};
use super::http::HttpClient;
use super::model::ClientResume;
use super::transport::{ClientSocket, open_websocket};

/// How long a poll waits for news.
const POLL_WAIT_MS: u64 = 500;
/// An event stream is cut after this.
const STREAM_LASTS: Duration = Duration::from_secs(60);

/// A way by which a client gets pushes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Door {
    /// `/v1/ws`.
    WebSocket,
    /// `/v1/stream`.
    EventStream,
    /// `/v1/poll`. One poll is one connection.
    LongPoll,
    /// `/user/pushes` at `/v1/stomp`.
    Stomp,
}

impl Door {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::WebSocket, Self::EventStream, Self::LongPoll, Self::Stomp];
}

impl std::fmt::Display for Door {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::WebSocket => "WebSocket",
            Self::EventStream => "event stream",
            Self::LongPoll => "long poll",
            Self::Stomp => "STOMP",
        })
    }
}

/// What comes through a door.
#[derive(Debug, Clone, PartialEq)]
pub enum DoorNews {
    /// A push.
    Push(ServerPush),
    /// The answer to `connect`.
    Greeting(Greeting),
}

/// What every door tells of the answer to `connect`.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Greeting {
    /// What became of the cursor; `None` if there was none.
    #[serde(default)]
    pub resume: Option<ClientResume>,
    /// Where the next connection goes on.
    pub cursor: String,
}

/// One connection that only listens. Dropping it cuts it.
pub struct DoorConnection {
    source: DoorSource,
    waiting: VecDeque<Result<DoorNews, ClientError>>,
}

enum DoorSource {
    WebSocket(Box<ClientSocket>),
    Stomp(Box<ClientSocket>),
    /// With the bytes of a line that is not complete yet.
    EventStream(Box<reqwest::Response>, Vec<u8>),
    /// A poll: all has come.
    Answered,
}

impl DoorConnection {
    /// Connects to the node of `http` with its token, and resumes from `cursor` if there is one. The caller limits the
    /// time.
    pub async fn open(door: Door, http: &HttpClient, cursor: Option<&str>) -> Result<Self, ClientError> {
        let (url, token) = http.place();
        let mut waiting = VecDeque::new();
        let source = match door {
            Door::WebSocket => {
                let fields = match cursor {
                    Some(cursor) => json!({ "token": token, "cursor": cursor }),
                    None => json!({ "token": token }),
                };
                let connect = json!({ "id": 1, "connect": fields }).to_string();
                DoorSource::WebSocket(dial(url, "ws", [connect]).await?)
            }
            Door::Stomp => {
                let connect = format!("CONNECT\naccept-version:1.2\nauthorization:Bearer {token}\n\n\0");
                let from = cursor.map(|cursor| format!("cursor:{cursor}\n")).unwrap_or_default();
                let subscribe = format!("SUBSCRIBE\nid:1\ndestination:/user/pushes\n{from}\n\0");
                DoorSource::Stomp(dial(url, "stomp", [connect, subscribe]).await?)
            }
            Door::EventStream => {
                let response = http.response("/v1/stream", &[("cursor", cursor)], STREAM_LASTS).await?;
                DoorSource::EventStream(Box::new(response), Vec::new())
            }
            Door::LongPoll => {
                let wait_ms = POLL_WAIT_MS.to_string();
                let query = [("cursor", cursor), ("wait_ms", Some(wait_ms.as_str()))];
                let response = http.response("/v1/poll", &query, STREAM_LASTS).await?;
                waiting = read_poll(&response.bytes().await.map_err(|error| cut_off(&error))?)?;
                DoorSource::Answered
            }
        };
        Ok(Self { source, waiting })
    }

    /// The next news. Nothing is lost if the caller stops waiting.
    ///
    /// Errors: why the connection has ended.
    pub async fn next(&mut self) -> Result<DoorNews, ClientError> {
        loop {
            if let Some(news) = self.waiting.pop_front() {
                return news;
            }
            match &mut self.source {
                DoorSource::WebSocket(socket) => {
                    self.waiting.extend(text_of(socket).await?.lines().filter_map(read_object));
                }
                DoorSource::Stomp(socket) => {
                    self.waiting.extend(stomp_bodies(&text_of(socket).await?).filter_map(read_object));
                }
                DoorSource::EventStream(response, rest) => {
                    let piece = response.chunk().await.map_err(|error| cut_off(&error))?;
                    rest.extend_from_slice(&piece.ok_or_else(|| cut_off(&"the stream ended"))?);
                    let whole = rest.iter().rposition(|byte| *byte == b'\n').map_or(0, |last| last + 1);
                    let lines: Vec<u8> = rest.drain(..whole).collect();
                    let lines = String::from_utf8_lossy(&lines);
                    let objects = lines.lines().filter_map(|line| line.strip_prefix("data: "));
                    self.waiting.extend(objects.filter_map(read_object));
                }
                DoorSource::Answered => return Err(cut_off(&"the poll was answered")),
            }
        }
    }
}

/// Opens the WebSocket `/v1/<path>` and writes the first frames.
async fn dial<const N: usize>(
    url: &str,
    path: &str,
    frames: [String; N],
) -> Result<Box<ClientSocket>, ClientError> {
    let request =
        websocket_url(url, path)?.into_client_request().map_err(|error| unreachable_because(&error))?;
    let mut socket = open_websocket(request, None, None).await?;
    for frame in frames {
        socket.send(Message::text(frame)).await.map_err(|error| cut_off(&error))?;
    }
    Ok(Box::new(socket))
}

async fn text_of(socket: &mut ClientSocket) -> Result<String, ClientError> {
    match socket.next().await {
        Some(Ok(Message::Text(text))) => Ok(text.as_str().to_owned()),
        Some(Ok(Message::Close(Some(frame)))) => Err(closed(frame.code.into(), frame.reason.as_str())),
        Some(Ok(_)) => Ok(String::new()),
        Some(Err(error)) => Err(cut_off(&error)),
        None => Err(cut_off(&"the stream ended")),
    }
}

/// The bodies of the MESSAGE frames. An ERROR is followed by a close code that says the same.
fn stomp_bodies(text: &str) -> impl Iterator<Item = &str> {
    let messages = text.split('\0').filter_map(|frame| frame.trim_start().strip_prefix("MESSAGE\n"));
    messages.filter_map(|frame| Some(frame.split_once("\n\n")?.1))
}

fn read_poll(bytes: &[u8]) -> Result<VecDeque<Result<DoorNews, ClientError>>, ClientError> {
    #[derive(Deserialize)]
    struct Polled {
        pushes: Vec<Box<RawValue>>,
    }
    let Polled { pushes } = serde_json::from_slice(bytes).map_err(|error| misread(&error))?;
    let greeting = serde_json::from_slice(bytes).map_err(|error| misread(&error))?;
    let pushes = pushes.iter().filter_map(|push| read_object(push.get()));
    Ok(pushes.chain([Ok(DoorNews::Greeting(greeting))]).collect())
}

/// `None`: a ping.
fn read_object(line: &str) -> Option<Result<DoorNews, ClientError>> {
    #[derive(Deserialize)]
    struct Close {
        code: u16,
        name: String,
    }
    Some(match Heard::read(line) {
        Ok(Heard::Ping) => return None,
        Ok(Heard::Reply { result: Ok(answer), .. }) => answer.read().map(DoorNews::Greeting),
        Ok(Heard::Reply { result: Err(error), .. } | Heard::Complaint(error)) => Err(error.into()),
        Ok(Heard::Push(ServerPush::Other(name, fields))) if name == "connect" => {
            serde_json::from_value(fields).map(DoorNews::Greeting).map_err(|error| misread(&error))
        }
        Ok(Heard::Push(ServerPush::Other(name, fields))) if name == "close" => {
            let close = serde_json::from_value::<Close>(fields);
            Err(close.map_or_else(|error| misread(&error), |close| closed(close.code, &close.name)))
        }
        Ok(Heard::Push(push)) => Ok(DoorNews::Push(push)),
        Err(error) => Err(error),
    })
}

fn closed(code: u16, reason: &str) -> ClientError {
    ClientError::Disconnected(CloseReason { code: Some(code), reason: reason.to_owned() })
}

fn cut_off(why: &impl ToString) -> ClientError {
    ClientError::Disconnected(CloseReason { code: None, reason: why.to_string() })
}

fn misread(error: &serde_json::Error) -> ClientError {
    ClientError::Protocol(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ok(cursor: &str) -> Result<DoorNews, ClientError> {
        Ok(DoorNews::Greeting(Greeting { resume: Some(ClientResume::Ok), cursor: cursor.to_owned() }))
    }

    #[test]
    fn every_door_gives_the_same_news() {
        let answer = r#"{"user":"jun","resume":"ok","cursor":"Ab"}"#;
        assert_eq!(read_object(&format!(r#"{{"id":1,"connect":{answer}}}"#)), Some(ok("Ab")));
        let frames =
            format!("CONNECTED\nversion:1.2\n\n\0\nMESSAGE\nsubscription:1\n\n{{\"connect\":{answer}}}\0");
        assert_eq!(stomp_bodies(&frames).filter_map(read_object).collect::<Vec<_>>(), [ok("Ab")]);
        let polled = read_poll(br#"{"pushes":[{"room_removed":{"room":"R"}}],"cursor":"Ab","resume":"ok"}"#);
        let removed = Ok(DoorNews::Push(ServerPush::RoomRemoved { room: "R".to_owned() }));
        assert_eq!(polled.unwrap(), [removed, ok("Ab")]);
        assert_eq!(
            read_object(r#"{"close":{"code":3502,"name":"revoked"}}"#),
            Some(Err(closed(3502, "revoked")))
        );
        assert_eq!(read_object("{}"), None);
    }
}
