//! A day whose people come and go by goose's test plan or controller. It lasts as long as goose says; the length of
//! the day only sets the pace. Each person leaves with all that was said while they were there.

use std::sync::Arc;
use std::time::Instant;

use anyhow::{Context, anyhow};
use rand::SeedableRng;
use rand::rngs::StdRng;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::incoming::Ends;
use super::person::{DayPerson, LEVEL};
use super::plan::{DayDeed, DrawDeed, stumbles_after, weighted_deeds};
use super::report::{VISITS, findings};
use super::run::{DayCompany, MixedDayArgs};
use crate::client::ClientError;
use crate::goose_attack::Sample;
use crate::scenario::{Board, PartReporter, Played, Record, Routine, Setting, SteeredUser, WatchedProcesses};

/// Runs it. Goose's users beyond the first company are further companies of the same size.
pub(super) async fn run(args: &MixedDayArgs, setting: &Setting) -> anyhow::Result<Record> {
    let users = args.steering.peak().map_or(args.people(), |peak| peak.next_multiple_of(2));
    let configuration = args.steering.configuration(&setting.attack, users)?;
    let first = DayCompany::found(args, setting, users).await?;
    let start = Instant::now();
    let (board, watch) = (Arc::new(Board::new(start)), WatchedProcesses::begin(&setting.server_pids));
    let people_of = |company: DayCompany| -> Vec<SteeredPerson> {
        let company = Arc::new(company);
        let person = |user: usize| {
            let (tell, rows) = PartReporter::alone(&board);
            let chance = StdRng::seed_from_u64(company.office.seed ^ user as u64);
            let (company, tell) = (Arc::clone(&company), Arc::new(tell));
            SteeredPerson { company, user, chance, deeds: 0, tell, rows, visit: None }
        };
        (0..users).map(person).collect()
    };
    let more = async |group: usize| -> anyhow::Result<Vec<SteeredPerson>> {
        let setting = Setting { run_id: format!("{}-{group}", setting.run_id), ..setting.clone() };
        Ok(people_of(DayCompany::found(args, &setting, users).await?))
    };
    let deeds = weighted_deeds(args.messages as usize);
    let wait = args.day_seconds.div_f64(deeds.iter().map(|(_, weight, _)| *weight as f64).sum());
    let steered =
        Routine { name: "mixed_day", deeds, wait }.run(configuration, people_of(first), more).await?;
    let played =
        Played { board: Arc::clone(&board), watched: watch.end().await, start, wrong: steered.wrong };
    Ok(setting.record("mixed_day", findings(start.elapsed(), played.counted(VISITS), None, played)))
}

struct SteeredPerson {
    company: Arc<DayCompany>,
    user: usize,
    chance: StdRng,
    /// Of all visits: it names the sends.
    deeds: u64,
    tell: Arc<PartReporter>,
    rows: mpsc::Receiver<Sample>,
    visit: Option<DayVisit>,
}

/// From connecting to leaving.
struct DayVisit {
    person: Arc<DayPerson>,
    ends: watch::Sender<Option<Ends>>,
    /// Receives, and comes back after a lost connection, also while goose waits.
    listening: JoinHandle<anyhow::Result<()>>,
}

impl SteeredUser for SteeredPerson {
    type Deed = DrawDeed;

    fn is_connected(&self) -> bool {
        self.visit.is_some()
    }

    async fn connect(&mut self) -> Result<(), ClientError> {
        let mut person =
            self.company.person(self.user).map_err(|error| ClientError::Local(error.to_string()))?;
        let feed = person.mail.open().await?;
        person.mail.skip_the_past().await?;
        let (person, (ends, mut told)) = (Arc::new(person), watch::channel(None));
        let (listener, tell) = (Arc::clone(&person), Arc::clone(&self.tell));
        let listening = tokio::spawn(async move { listener.mail.listen(feed, &tell, &mut told).await });
        self.visit = Some(DayVisit { person, ends, listening });
        self.tell.count(VISITS, 1);
        Ok(())
    }

    async fn act(&mut self, draw: DrawDeed) -> anyhow::Result<()> {
        let Some(DayVisit { person, .. }) = &self.visit else { return Ok(()) };
        let (deed, limit) = (draw(&mut self.chance), self.company.patience);
        let stumble = stumbles_after(deed, &mut self.chance).then_some(DayDeed::Stumble);
        for deed in [deed].into_iter().chain(stumble) {
            self.deeds += 1;
            let doing = person.carry_out(deed, self.deeds, Instant::now(), &self.tell);
            timeout(limit, doing).await.map_err(|_| anyhow!("no answer within {limit:?}"))??;
        }
        Ok(())
    }

    async fn leave(&mut self) -> anyhow::Result<()> {
        let Some(DayVisit { person, ends, mut listening }) = self.visit.take() else { return Ok(()) };
        let (company, user, asked) = (&self.company, self.user, Instant::now());
        let level = async {
            let mut last_seqs = std::collections::HashMap::new();
            for hall in &person.mail.rooms {
                last_seqs.insert(hall.room.clone(), company.crowd.last_seq(user, &hall.room).await?);
            }
            ends.send_replace(Some(Arc::new(last_seqs)));
            (&mut listening).await.context("the listener ended")?
        };
        let level = timeout(company.patience, level).await;
        listening.abort();
        level.map_err(|_| anyhow!("not level {:?} after being told to leave", company.patience))??;
        self.tell.done(LEVEL, asked);
        self.tell.count(LEVEL, 1);
        Ok(())
    }

    fn rows(&mut self) -> Vec<Sample> {
        std::iter::from_fn(|| self.rows.try_recv().ok()).collect()
    }
}
