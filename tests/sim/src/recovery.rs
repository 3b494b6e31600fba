//! The promise of a slow world: a slow line or a slow disk makes the cluster slow, never stuck. Once the cause has gone,
//! sends are acknowledged within a bound that does not depend on how long the trouble lasted, and no line has carried
//! much more than the useful bytes.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::{HttpClient, SendMessage};
use madang_tests::people::Person;
use tokio::task::spawn_local;
use tokio::time::{Instant, sleep, timeout};

use crate::line::Line;
use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::plan::SlowWorld;
use crate::script::{PASTED_BYTES, SimCluster, millis, paste, secs};
use crate::timeline::{complain, note, note_measured};
use crate::world::World;

/// Enough for the last slow sync, a new link, an election and a send. Twice the line's time for the text comes on top.
const RECOVERS_WITHIN: Duration = secs(5);
/// A text may cross one line as a forwarded command, as a raft entry, and in a feed or a snapshot.
const CROSSINGS_MAX: u64 = 3;
const PASTED_DURING_FAULTS: usize = 12;
/// For so long the traffic of the idle cluster is measured.
const IDLE_FOR: Duration = secs(1);

/// Somebody who pastes long messages, and the room for them.
#[derive(Clone)]
pub(crate) struct Paster {
    person: Person,
    room: String,
    slow: SlowWorld,
}

impl Paster {
    /// Makes the world slow, and pastes once while the faults strike.
    pub(crate) async fn slow_down(world: &'static World, slow: SlowWorld) -> Self {
        let cluster = SimCluster::new(world);
        let [person] = cluster.people(["paster"]).await;
        let paster = Self { room: cluster.room_of(&[&person]).await, person, slow };
        cluster.set_lines(slow.line);
        cluster.slow_syncs(slow.sync);
        cluster.delay_pushes(slow.push);
        let pause = millis(rand::random_range(0..world.plan.lasts_ms));
        paster.paste_after(pause, cluster.any().url(), PASTED_DURING_FAULTS);
        paster
    }

    /// Pastes after a pause, in the background. The messages may fail.
    fn paste_after(&self, pause: Duration, url: String, count: usize) {
        let Self { person, room, .. } = self.clone();
        spawn_local(async move {
            sleep(pause).await;
            note(format_args!("== {count} long messages are pasted at {url}"));
            paste(&person, &url, &room, count).await;
        });
    }

    /// Pastes while all lines and disks are slow, ends that, and checks the promise. The cluster must be whole and idle.
    pub(crate) async fn check_recovery(&self, world: &'static World) {
        let (cluster, SlowWorld { line, sync, trouble, .. }) = (SimCluster::new(world), self.slow);
        let machines: Vec<&Machine> = world.all_machines().filter(|it| it.is_in_service()).collect();
        let idle = cluster.count_bytes();
        sleep(IDLE_FOR).await;
        let (idle_bytes, bytes, began) = (idle.on_busiest_line(), cluster.count_bytes(), Instant::now());

        cluster.set_lines(Line::new(line.round_trip, trouble.kbit_per_second));
        cluster.slow_syncs(sync.max(trouble.sync));
        let url = machines[rand::random_range(0..machines.len())].url();
        self.paste_after(Duration::ZERO, url, trouble.pasted);
        sleep(trouble.lasts).await;
        cluster.set_lines(line);
        cluster.slow_syncs(sync);

        let (useful, ended) = (trouble.pasted * PASTED_BYTES, Instant::now());
        let sends = machines.iter().map(|machine| self.send_until_acked(machine));
        let _ = timeout(PATIENCE, join_all(sends)).await;
        let (took, limit) = (ended.elapsed(), RECOVERS_WITHIN + 2 * line.time_for(useful));
        if took > limit {
            complain(format!("no recovery within {limit:?} of {trouble:?}: a send waited for {took:?}"));
        }
        let idle_bytes = idle_bytes as f64 * began.elapsed().div_duration_f64(IDLE_FOR);
        let sent = bytes.on_busiest_line().saturating_sub(idle_bytes as u64);
        if sent > CROSSINGS_MAX * useful as u64 {
            complain(format!("a line has carried {sent} bytes for {useful} useful ones, in {trouble:?}"));
        }
        note_measured(format_args!("recovery after {took:?}; {sent} bytes for {useful} useful ones"));
    }

    async fn send_until_acked(&self, machine: &Machine) {
        let http =
            HttpClient::new(&machine.url(), PATIENCE).expect("a client").with_token(&self.person.token);
        let cid = format!("at-{}", machine.number);
        let message = SendMessage { room: &self.room, cid: &cid, text: "hello", after: None };
        while let Err(error) = http.send(message).await {
            assert!(error.is_temporary(), "{error}");
            sleep(millis(100)).await;
        }
    }
}
