//! What happens to a follower while it listens: it enters rooms and leaves them or is put out, others open direct
//! rooms with it, and it uploads files. Every other follower also loses its session after a while, goes on trying the
//! old token, and is replaced by a new user: a command that takes effect late then cannot hit the next life.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use super::company::{Company, RecordedSession, locked};
use super::follower::{Cues, CursorFollower, LastWords};
use crate::people::{PASSWORD, Person};
use crate::record::{LostRight, NodeIndex, RoomIndex, TextHash, Told};

/// The pause between two deeds.
const PAUSE_MS: (u64, u64) = (200, 800);
/// The deeds of a life that ends. The first is the shortest, so that short runs have an end too.
const DEEDS: (u64, u64) = (2, 10);
/// An old token is tried so often, and so far apart: until well after it may still work.
const PROBES: (u32, Duration) = (20, Duration::from_millis(300));
const FILE_BYTES_MAX: u64 = 40_000;
/// What is answered to somebody who is wrong about being in a room: an attempt without an answer may take effect.
const OUT_OR_IN: [&str; 4] = ["not_found", "forbidden", "banned", "conflict"];

#[derive(Clone, Copy)]
enum Deed {
    Upload,
    Depart,
    Enter,
    Direct,
    Probe,
}

const ROUND: [Deed; 7] =
    [Deed::Upload, Deed::Depart, Deed::Enter, Deed::Direct, Deed::Enter, Deed::Probe, Deed::Depart];

/// One user from sign-up to the end of its session.
struct Life {
    company: Arc<Company>,
    session: RecordedSession,
    cues: Arc<Cues>,
    /// The room that it never leaves.
    home: RoomIndex,
    /// The other open rooms that it is in, as far as it knows.
    inside: Vec<RoomIndex>,
    direct: Vec<RoomIndex>,
}

/// The lives of the follower of this number, until the talking is over.
pub(super) async fn follow(company: Arc<Company>, number: usize) {
    let mut tasks: Vec<JoinHandle<()>> = Vec::new();
    let mut deeds = ROUND.into_iter().cycle().skip(number);
    let mut ends = LostRight::SESSION.into_iter().cycle().skip(number / 2);
    let mut deeds_left = if number.is_multiple_of(2) { u64::MAX } else { DEEDS.0 };
    while company.is_talking()
        && let Some(mut life) = Life::begin(&company, number).await
    {
        tasks.push(tokio::spawn(CursorFollower::new(life.session.clone(), Arc::clone(&life.cues)).run()));
        while deeds_left > 0
            && company.pause(Duration::from_millis(company.between(PAUSE_MS.0, PAUSE_MS.1))).await
        {
            life.act(deeds.next().expect("a cycle")).await;
            deeds_left -= 1;
        }
        if company.is_talking() {
            life.end(ends.next().expect("a cycle")).await;
            tasks.push(tokio::spawn(life.try_old_token()));
        } else {
            life.say_last_words().await;
        }
        deeds_left = company.between(DEEDS.0, DEEDS.1);
    }
    for task in tasks {
        task.await.expect("a follower ends well");
    }
}

impl Life {
    async fn begin(company: &Arc<Company>, number: usize) -> Option<Self> {
        let sign_up = |node| async move {
            // A name for each attempt: one without an answer may have taken it.
            let user = format!("{}-f{number}-{}", company.name, company.number());
            company.http(node).sign_up(&user, PASSWORD, &user).await
        };
        let (opened, _) = company.insist("sign_up", &[], sign_up).await?;
        let session = company.session(&Person { user: opened.user, token: opened.token });
        let [home, other] = [number, number + 1].map(|room| RoomIndex(room % company.open_rooms));
        let life = Self {
            company: Arc::clone(company),
            session,
            cues: Arc::default(),
            home,
            inside: vec![other],
            direct: Vec::new(),
        };
        futures_util::join!(life.join(home, &[]), life.join(other, &[]));
        Some(life)
    }

    async fn act(&mut self, deed: Deed) {
        let open = (0..self.company.open_rooms).map(RoomIndex);
        let outside: Vec<_> = open.filter(|room| *room != self.home && !self.inside.contains(room)).collect();
        match deed {
            Deed::Upload => self.upload().await,
            Deed::Depart if !self.inside.is_empty() => self.depart(self.company.pick(&self.inside)).await,
            Deed::Enter if !outside.is_empty() => self.enter(self.company.pick(&outside)).await,
            Deed::Direct => self.be_addressed().await,
            Deed::Probe | Deed::Depart | Deed::Enter => self.session.probe(self.home).await,
        }
    }

    fn path(&self, room: RoomIndex, rest: &str) -> String {
        format!("/v1/rooms/{}/{rest}", self.company.room_id(room))
    }

    async fn join(&self, room: RoomIndex, expected: &[&str]) -> bool {
        self.company
            .post(&self.session.person, (&self.path(room, "join"), &json!({})), expected)
            .await
            .is_some()
    }

    async fn enter(&mut self, room: RoomIndex) {
        if !self.join(room, &OUT_OR_IN).await {
            let (company, path) =
                (&self.company, self.path(room, &format!("bans/{}", self.session.person.user)));
            let unban =
                |node| company.ask::<Value>((&company.host, node), Method::DELETE, &path, &Value::Null);
            company.insist("unban", &[], unban).await;
            self.join(room, &OUT_OR_IN).await;
        }
        self.inside.push(room);
    }

    async fn depart(&mut self, room: RoomIndex) {
        let (me, host) = (&self.session.person, &self.company.host);
        let (who, rest, body) = match self.company.pick(&LostRight::ROOM) {
            LostRight::Kick => (host, "kick", json!({ "user": me.user })),
            LostRight::Ban => (host, "bans", json!({ "user": me.user })),
            _ => (me, "leave", json!({})),
        };
        self.company.post(who, (&self.path(room, rest), &body), &OUT_OR_IN).await;
        self.inside.retain(|inside| *inside != room);
        self.session.probe(room).await;
    }

    /// Somebody opens a direct room with it, and says something at once.
    async fn be_addressed(&mut self) {
        let Some(peer) = self.company.peers.get(self.direct.len()) else { return };
        let with = self.session.person.user.clone();
        let wanted = json!({ "kind": "direct", "with": with });
        let Some((made, node)) = self.company.post(peer, ("/v1/rooms", &wanted), &[]).await else { return };
        let room = self.company.room(made["room"].as_str().expect("a room has an id"));
        locked(&self.company.members).insert(room, peer.clone());
        let peer = self.company.session(peer);
        peer.note(node, Told::OpenedDirect { room, with });
        peer.say(room, None, &[]).await;
        self.direct.push(room);
    }

    async fn upload(&self) {
        let (length, step) =
            (self.company.between(1, FILE_BYTES_MAX), self.company.between(1, u64::from(u32::MAX)));
        // Letters, so that it is never taken for a picture, whose bytes may change.
        let letter = |at: u64| b'a' + u8::try_from((at + 1) * step % 65_521 % 26).expect("a letter");
        let bytes: Vec<u8> = (0..length).map(letter).collect();
        let (room, id, sent) = (self.home, &self.company.room_id(self.home), &bytes);
        let upload =
            |node| async move { self.session.http(node).upload(id, "letters.bin", sent.clone()).await };
        let Some((file, node)) = self.company.insist("upload", &[], upload).await else { return };
        if self.session.say(room, Some(&file.file), &[]).await.is_some() {
            self.session
                .note(node, Told::Uploaded { room, file: file.file, bytes: TextHash::of_bytes(&bytes) });
        }
    }

    /// Has its session ended. If an attempt without an answer did it, nobody knows when, and nothing is noted.
    async fn end(&self, how: LostRight) {
        self.cues.is_ending.store(true, Ordering::SeqCst);
        let (company, me) = (&self.company, &self.session.person);
        let answered = match how {
            LostRight::NewPassword => self.change_password().await,
            LostRight::Suspension => self.suspend().await,
            _ => company.post(me, ("/v1/logout", &json!({})), &["unauthenticated"]).await,
        };
        if let Some((_, node)) = answered {
            self.session.note(node, Told::SessionEnded(how));
        }
    }

    /// After a jump of the cluster's clock, the host's login is no fresh proof any more.
    async fn suspend(&self) -> Option<(Value, NodeIndex)> {
        let (company, path) = (&self.company, format!("/v1/suspensions/{}", self.session.person.user));
        if let Some(done) =
            company.post(&company.host, (&path, &json!({})), &["reauthentication_required"]).await
        {
            return Some(done);
        }
        company.post(&company.host, ("/v1/me/reauthenticate", &json!({ "password": PASSWORD })), &[]).await?;
        company.post(&company.host, (&path, &json!({})), &[]).await
    }

    async fn change_password(&self) -> Option<(Value, NodeIndex)> {
        let (company, user) = (&self.company, &self.session.person.user);
        let (opened, _) =
            company.insist("login", &[], |node| company.http(node).login(user, PASSWORD)).await?;
        let other_device = Person { user: opened.user, token: opened.token };
        let passwords = json!({ "old_password": PASSWORD, "new_password": "another horse battery" });
        // Of two attempts, the second finds the old password wrong.
        company.post(&other_device, ("/v1/me/password", &passwords), &["unauthenticated", "conflict"]).await
    }

    async fn try_old_token(self) {
        let life = &self;
        join_all((0..PROBES.0).map(|number| async move {
            if life.company.pause(PROBES.1 * number).await {
                life.session.probe(life.home).await;
            }
        }))
        .await;
        self.cues.is_over.store(true, Ordering::SeqCst);
    }

    /// Says something in each of its rooms, which its ears then wait for.
    async fn say_last_words(&self) {
        let begun = self.company.clock.now();
        let rooms = [&[self.home][..], &self.inside, &self.direct].concat();
        let words = rooms
            .into_iter()
            .map(|room| async move { self.session.say(room, None, &OUT_OR_IN).await.map(|seq| (room, seq)) });
        let seqs = join_all(words).await.into_iter().flatten().collect();
        self.cues.last_words.get_or_init(|| LastWords { begun, answered: Instant::now(), seqs });
    }
}
