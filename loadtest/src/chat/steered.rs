//! A chat whose users come and go by goose's test plan or controller. Each answers for what is said while it is there.

use std::sync::{Arc, PoisonError};
use std::time::{Duration, Instant};

use super::member::{ChatMember, ChatRole, ChatTimes, Totals};
use super::options::ChatOptions;
use super::plan::Load;
use super::report::ChatReport;
use super::shared_state::ChatHall;
use super::usage::Usage;
use crate::client::ClientError;
use crate::goose_attack::Sample;
use crate::scenario::{ENDLESS, Routine, SteeredUser, Steering};

/// Runs it. `options.plan` is the first group of users; each further one is as large, in rooms of its own.
pub(crate) async fn run_steered(options: &ChatOptions, steering: &Steering) -> anyhow::Result<ChatReport> {
    let plan = options.plan;
    let configuration = steering.configuration(&options.attack, plan.users)?;
    let (wait, load) = match options.load {
        Load::Open { rate } => (
            Duration::try_from_secs_f64(plan.users as f64 / rate).unwrap_or(ENDLESS),
            format!("coming and going, up to {:.3} messages/s each", rate / plan.users as f64),
        ),
        Load::Closed { .. } => (Duration::ZERO, "coming and going, 1 outstanding send each".to_owned()),
    };
    let first = ChatHall::open(options.clone()).await?;
    let (start, before) = (Instant::now(), Usage::now(options).await);
    let times = ChatTimes { start, measured_from: start, end: start + ENDLESS };
    let users_of = |hall: &Arc<ChatHall>| -> Vec<SteeredMember> {
        let user = |user| SteeredMember {
            first: Arc::clone(&first),
            hall: Arc::clone(hall),
            user,
            times,
            next: 0,
            member: None,
            rows: Vec::new(),
        };
        (0..plan.users).map(user).collect()
    };
    let more = async |group: usize| -> anyhow::Result<Vec<SteeredMember>> {
        let run_id = format!("{}-{group}", options.run_id);
        Ok(users_of(&ChatHall::open(ChatOptions { run_id, ..options.clone() }).await?))
    };
    let routine = Routine { name: "chat", deeds: vec![("send", 1, ())], wait };
    let steered = routine.run(configuration, users_of(&first), more).await?;
    first.times.send_replace(Some(ChatTimes { end: Instant::now(), ..times }));
    first.note_usage(before).await;
    let users = steered.peak;
    let rooms = users / plan.users * plan.rooms() + (users % plan.users).div_ceil(plan.room_size);
    Ok(ChatReport { users, senders: users, rooms, load, wrong: steered.wrong, ..first.report()? })
}

struct SteeredMember {
    /// Of the first group: it has the totals of all.
    first: Arc<ChatHall>,
    hall: Arc<ChatHall>,
    user: usize,
    times: ChatTimes,
    /// Number of the first message of the next connection.
    next: u64,
    member: Option<ChatMember>,
    /// Those of a connection that has ended.
    rows: Vec<Sample>,
}

impl SteeredUser for SteeredMember {
    type Deed = ();

    fn is_connected(&self) -> bool {
        self.member.is_some()
    }

    async fn connect(&mut self) -> Result<(), ClientError> {
        let Some((role, session, _)) = self.hall.role(self.user) else {
            return Err(ClientError::Local(format!("nobody has the number {}", self.user)));
        };
        let (connection, feed) = self.hall.connect(self.user, session).await?;
        let mut last_seqs = Vec::new();
        for room in &role.rooms {
            last_seqs.push(connection.room(room, role.command_timeout).await?.last_seq);
        }
        // Goose does the waiting, so no send has a time at which it is due.
        let role = ChatRole { load: Load::Closed { in_flight: 1 }, ..role };
        self.member.insert(ChatMember::new(role, connection, feed, &last_seqs)).next = self.next;
        Ok(())
    }

    async fn act(&mut self, (): ()) -> anyhow::Result<()> {
        let Some(member) = &mut self.member else { return Ok(()) };
        let sent = member.send_and_wait(&self.times).await;
        member.share_acked(self.hall.last_acked_of(self.user));
        if sent.is_err() {
            self.leave().await?;
        }
        Ok(sent?)
    }

    async fn leave(&mut self) -> anyhow::Result<()> {
        let Some(mut member) = self.member.take() else { return Ok(()) };
        let last = self.hall.last_acked_now(self.user);
        let hearing = member.hear_through(&self.times, &last);
        // What has not come by then is counted as missing.
        let heard = tokio::time::timeout(self.hall.options.drain, hearing).await.unwrap_or(Ok(()));
        (self.next, self.rows) = (member.next, std::mem::take(&mut member.samples));
        let totals = Totals { disconnects: u64::from(heard.is_err()), ..member.close(&last) };
        self.first.totals.lock().unwrap_or_else(PoisonError::into_inner).add(totals);
        Ok(heard?)
    }

    fn rows(&mut self) -> Vec<Sample> {
        std::mem::take(self.member.as_mut().map_or(&mut self.rows, |member| &mut member.samples))
    }
}
