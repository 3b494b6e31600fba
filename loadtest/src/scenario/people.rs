//! Signs users up and puts them into rooms, before a scenario or a drill measures anything.

use std::time::Duration;

use anyhow::Context;
use futures_util::{StreamExt, TryStreamExt};

use crate::accounts::{Applicant, enter_all, patiently};
use crate::client::{ClientError, ClientRoomKind, HttpClient, NewRoomOptions, Session};

/// How long each step may take.
pub(super) const PATIENCE: Duration = Duration::from_secs(180);
/// Rooms that are created at the same time.
const AT_ONCE: usize = 16;

/// People, by number.
#[derive(Debug)]
pub(crate) struct Crowd {
    http: HttpClient,
    pub(crate) sessions: Vec<Session>,
    /// Requests to join one room that are sent at the same time.
    pub(super) joins_at_once: usize,
}

/// A room and where its log ends.
#[derive(Debug, Clone)]
pub(crate) struct Hall {
    pub(crate) room: String,
    /// The seq of its last event.
    pub(crate) last_seq: u64,
}

impl Crowd {
    /// Signs so many people up, or in; `run_id` begins their names.
    pub(crate) async fn gather(
        http: HttpClient,
        run_id: &str,
        people: usize,
        sign_ups_at_once: usize,
    ) -> anyhow::Result<Self> {
        let sessions = enter_all(&http, &Applicant::crowd(run_id, people), sign_ups_at_once, PATIENCE)
            .await
            .context("cannot sign everybody up")?;
        Ok(Self { http, sessions, joins_at_once: 1 })
    }

    /// HTTP as one of them.
    pub(crate) fn http(&self, user: usize) -> anyhow::Result<HttpClient> {
        Ok(self.http.numbered(user).with_token(&self.session(user)?.token))
    }

    /// The session of one of them.
    pub(crate) fn session(&self, user: usize) -> anyhow::Result<&Session> {
        self.sessions.get(user).with_context(|| format!("nobody has the number {user}"))
    }

    /// Their tokens, by number. The HTTP connections of the crowd are closed.
    pub(crate) fn into_tokens(self) -> Vec<String> {
        self.sessions.into_iter().map(|session| session.token).collect()
    }

    /// The direct room of two of them.
    pub(crate) async fn direct(&self, user: usize, other: usize) -> anyhow::Result<Hall> {
        let (http, with) = (self.http(user)?, Some(self.session(other)?.user.as_str()));
        let wanted =
            NewRoomOptions { kind: ClientRoomKind::Direct, title: None, topic: None, members: &[], with };
        let room = patiently(PATIENCE, || http.create_room(&wanted)).await?;
        Ok(Hall { room: room.room, last_seq: room.last_seq })
    }

    /// An open room, made by the first of these people and entered by the others.
    pub(crate) async fn hall(
        &self,
        title: &str,
        members: impl IntoIterator<Item = usize>,
    ) -> anyhow::Result<Hall> {
        let mut members = members.into_iter();
        let owner = self.http(members.next().context("a room without people")?)?;
        let wanted = NewRoomOptions::open(title);
        let room = patiently(PATIENCE, || owner.create_room(&wanted)).await?.room;
        let joins = members.map(|user| self.join(user, &room));
        futures_util::stream::iter(joins)
            .buffer_unordered(self.joins_at_once)
            .try_collect::<Vec<()>>()
            .await?;
        self.look(&room, &owner).await
    }

    /// A room for each of these groups of people, several at a time; in their order.
    pub(crate) async fn halls<G: IntoIterator<Item = usize>>(
        &self,
        title: &str,
        groups: Vec<G>,
    ) -> anyhow::Result<Vec<Hall>> {
        let making = groups.into_iter().enumerate().map(|(number, members)| {
            let title = format!("{title} {number}");
            async move { self.hall(&title, members).await }
        });
        futures_util::stream::iter(making)
            .buffered(AT_ONCE)
            .try_collect()
            .await
            .context("cannot make the rooms")
    }

    /// Where a room's log ends now.
    pub(crate) async fn last_seq(&self, user: usize, room: &str) -> anyhow::Result<u64> {
        Ok(self.look(room, &self.http(user)?).await?.last_seq)
    }

    async fn look(&self, room: &str, member: &HttpClient) -> anyhow::Result<Hall> {
        let last_seq =
            patiently(PATIENCE, || member.room(room)).await.context("cannot look at a room")?.last_seq;
        Ok(Hall { room: room.to_owned(), last_seq })
    }

    async fn join(&self, user: usize, room: &str) -> anyhow::Result<()> {
        join_room(&self.http(user)?, room).await.with_context(|| format!("user {user} cannot join"))
    }
}

pub(crate) async fn join_room(member: &HttpClient, room: &str) -> Result<(), ClientError> {
    match patiently(PATIENCE, || member.join(room)).await {
        // An attempt without a response may have joined.
        Err(error) if error.is("conflict") => Ok(()),
        joined => joined.map(drop),
    }
}
