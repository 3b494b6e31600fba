//! One room of the drill: a writer and its listeners, spread over the nodes.

use std::ops::Range;
use std::time::Instant;

use anyhow::Context;
use futures_util::future::join_all;
use serde_json::{Value, json};

use super::PATIENCE;
use super::answer::{AnswerHearing, AnswerPace, AnswerWay, PART_BYTES, PartsHeard, PushedText};
use crate::accounts::patiently;
use crate::client::{ClientConnection, ClientError, NodeUrls, PushFeed, Pushes, SendAck, ServerPush};
use crate::scenario::Crowd;

/// Pushes that may wait for a listener.
const WAITING_MAX: usize = 10_000;

pub(super) struct AnsweredRoom {
    writer: AnswerWriter,
    listeners: Vec<(ClientConnection, PushFeed)>,
}

struct AnswerWriter {
    room: String,
    connection: ClientConnection,
}

impl AnsweredRoom {
    /// Makes the room of that number and connects its members, of whom the first writes.
    pub(super) async fn open(
        crowd: &Crowd,
        nodes: &NodeUrls,
        number: usize,
        members: Range<usize>,
    ) -> anyhow::Result<Self> {
        let room = crowd.hall(&format!("answers {number}"), members.clone()).await?.room;
        let mut listeners = Vec::new();
        for (place, member) in members.enumerate() {
            let member = crowd.session(member)?;
            let pushes = if place == 0 { Pushes::Ignored } else { Pushes::Plain { max: WAITING_MAX } };
            let connect =
                || ClientConnection::connect(nodes.home(number + place), &member.token, pushes, PATIENCE);
            let (connection, feed, _) = patiently(PATIENCE, connect).await?;
            listeners.push((connection, feed));
        }
        let mut all = listeners.into_iter();
        let (connection, _) = all.next().context("a room without members")?;
        Ok(Self { writer: AnswerWriter { room, connection }, listeners: all.collect() })
    }

    /// Writes all its answers. Returns the number of the writer's calls, and what each listener has found.
    pub(super) async fn answer(
        &mut self,
        way: AnswerWay,
        pace: AnswerPace,
    ) -> Result<(u64, Vec<PartsHeard>), ClientError> {
        let listening = join_all(self.listeners.iter_mut().map(|(_, feed)| listen(feed, way, pace)));
        let (written, hearings) = tokio::join!(self.writer.write(way, pace), listening);
        let (calls, opened) = written?;
        Ok((calls, hearings.iter().map(|hearing| hearing.judge(pace, &opened)).collect()))
    }
}

impl AnswerWriter {
    /// One call is under way at a time, with all that is due. Returns their number, and the seq of each answer with the
    /// moment at which it was open.
    async fn write(
        &self,
        way: AnswerWay,
        pace: AnswerPace,
    ) -> Result<(u64, Vec<(u64, Instant)>), ClientError> {
        let (whole, mut calls, mut opened) = (pace.text(), 0, Vec::new());
        let (room, through) = (&self.room, |part: usize| (1 + part) * PART_BYTES);
        for round in 0..pace.rounds {
            let (cid, text) = (format!("{way:?}{round}"), whole.get(..through(0)));
            let send = match way {
                AnswerWay::Live => json!({ "room": room, "cid": cid, "text": text, "live": true }),
                AnswerWay::Edits => json!({ "room": room, "cid": cid, "text": text }),
            };
            let SendAck { seq, .. } =
                patiently(PATIENCE, || self.connection.call("send", &send, PATIENCE)).await?;
            let (begun, mut written) = (Instant::now(), 0);
            while written < pace.parts {
                tokio::time::sleep_until((begun + pace.due(written + 1)).into()).await;
                let elapsed = begun.elapsed();
                let due = (written + 1..=pace.parts)
                    .rfind(|part| pace.due(*part) <= elapsed)
                    .unwrap_or(written + 1);
                let text = whole.get(..through(due)).unwrap_or_default();
                match way {
                    AnswerWay::Live => self.go_on("append", seq, text, through(written)).await?,
                    AnswerWay::Edits => {
                        self.call("edit", &json!({ "room": room, "seq": seq, "text": text })).await?
                    }
                }
                (written, calls) = (due, calls + 1);
            }
            if way == AnswerWay::Live {
                self.go_on("finish", seq, &whole, whole.len()).await?;
                calls += 1;
            }
            calls += 1;
            opened.push((seq, begun));
        }
        Ok((calls, opened))
    }

    /// Sends the text from `offset` on. A new leader has only the opening text, and gets all.
    async fn go_on(&self, operation: &str, seq: u64, text: &str, offset: usize) -> Result<(), ClientError> {
        let from = |offset: usize| json!({ "room": self.room, "seq": seq, "offset": offset, "text": text.get(offset..) });
        match self.call(operation, &from(offset)).await {
            Err(error) if error.is("wrong_offset") => self.call(operation, &from(PART_BYTES)).await,
            answer => answer,
        }
    }

    async fn call(&self, operation: &str, fields: &Value) -> Result<(), ClientError> {
        patiently(PATIENCE, || self.connection.call::<Value>(operation, fields, PATIENCE)).await.map(drop)
    }
}

/// Listens until the last answer has ended, or nothing comes any more.
async fn listen(feed: &mut PushFeed, way: AnswerWay, pace: AnswerPace) -> AnswerHearing {
    let (whole, mut hearing, mut ended) = (pace.text(), AnswerHearing::default(), 0);
    while ended < pace.rounds
        && let Ok(Some((at, push))) = tokio::time::timeout(PATIENCE, feed.next()).await
    {
        let ServerPush::Other(name, body) = push else { continue };
        let pushed = match name.as_str() {
            "part" => serde_json::from_value(body).ok(),
            "event" => {
                let edit = edited(&body);
                let is_whole = edit.as_ref().is_some_and(|edit| edit.text.len() == whole.len());
                ended += usize::from(if way == AnswerWay::Live { edit.is_some() } else { is_whole });
                edit
            }
            _ => None,
        };
        if let Some(pushed) = pushed {
            hearing.take(&whole, at, &pushed);
        }
    }
    hearing
}

/// The new text that an event brings, if it is an edit or a finish.
fn edited(event: &Value) -> Option<PushedText> {
    let (seq, text) = (event.get("target")?.as_u64()?, event.get("text")?.as_str()?);
    Some(PushedText { seq, offset: 0, text: text.to_owned() })
}
