//! Promise: the rows and files of a new replica cross the line once, within their budget, whatever breaks meanwhile.

use std::ops::{ControlFlow, Range};
use std::time::Duration;

use futures_util::future::join_all;
use madang_cluster::{Job, JobReport};
use madang_model::id::ShardId;
use madang_model::row::table;
use madang_storage::{Direction, KeyRange, ScanLimit, StateBatch};
use madang_test_support::ask_until;
use madang_tests::people::Person;
use tokio::time::{Instant, sleep};

use crate::line::Line;
use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{PASTED_BYTES, Script, ScriptSetup, SimCluster, metric, millis, paste, say, secs};
use crate::timeline::note_measured;

const SHARD: ShardId = ShardId(0);
const LINE: Line = Line::new(millis(40), 20_000);
const ROOMS: usize = 12;
const PASTED_IN_EACH: usize = 80;
const ROW_BYTES: usize = ROOMS * PASTED_IN_EACH * PASTED_BYTES;

scripts![
    a_snapshot_keeps_to_its_budget,
    a_snapshot_fills_a_far_line,
    a_snapshot_goes_on_after_a_broken_link_a_killed_receiver_and_a_killed_sender,
    a_snapshot_goes_on_with_each_new_leader,
    a_missing_file_keeps_to_its_budget_and_goes_on_after_a_broken_link,
    a_node_with_many_files_finds_a_missed_one_without_looking_at_the_others,
];

fn a_snapshot_keeps_to_its_budget() -> Script {
    setup(1).run(async |cluster| {
        let far = Line::new(millis(150), 20_000);
        cluster.tune(&[("move_bytes_per_second", 1 << 20)]).await;
        let copy = NewReplica::join(cluster, far).await;
        // After the first second's worth, which may leave at once.
        let took = copy.time_for(3 << 20..5 << 20).await;
        assert!(took > millis(1_700), "2 MiB took {took:?}");
        let report = job(cluster.any(), Job::SnapshotTransfer);
        assert!(report.ratio().is_some_and(|ratio| (0.15..0.6).contains(&ratio)), "{report:?}");
    })
}

fn a_snapshot_fills_a_far_line() -> Script {
    setup(1).run(async |cluster| {
        let far = Line::new(millis(150), 8_000);
        let copy = NewReplica::join(cluster, far).await;
        // For over 10 s: once in that time the window is emptied, to measure the round trip.
        let busy = far.time_for(10 << 20).div_duration_f64(copy.time_for(4 << 20..14 << 20).await);
        note_measured(format_args!("the line was busy for {busy:.2} of the time"));
        assert!(busy > 0.85, "the line was busy for {busy:.2} of the time");
        copy.assert_complete(1.05).await;
    })
}

fn a_snapshot_goes_on_after_a_broken_link_a_killed_receiver_and_a_killed_sender() -> Script {
    setup(1).run(async |cluster| {
        let (copy, sender) = (NewReplica::join(cluster, LINE).await, cluster.any());
        copy.talk_at(ROW_BYTES / 4).await;
        break_link(cluster, copy.node).await;
        for (quarters, killed) in [(2, copy.node), (3, sender)] {
            copy.talk_at(ROW_BYTES * quarters / 4).await;
            cluster.kill(killed);
            sleep(secs(1)).await;
            cluster.start(killed);
        }
        copy.assert_complete(1.2).await;
    })
}

fn a_snapshot_goes_on_with_each_new_leader() -> Script {
    setup(3).set("raft.replication", 5).run(async |cluster| {
        let copy = NewReplica::join(cluster, LINE).await;
        for quarters in 1..=3 {
            copy.talk_at(ROW_BYTES * quarters / 4).await;
            let leader = cluster.leader_of(SHARD).await;
            cluster.kill(leader);
            cluster.leader_of(SHARD).await;
            cluster.start(leader);
        }
        copy.assert_complete(1.2).await;
    })
}

fn a_missing_file_keeps_to_its_budget_and_goes_on_after_a_broken_link() -> Script {
    const BYTES: usize = 12 << 20;
    setup(1).run(async |cluster| {
        let [minji] = cluster.people(["minji"]).await;
        let (room, http) = (cluster.room_of(&[&minji]).await, minji.http(&cluster.any().url()));
        http.upload(&room, "a.bin", (0..251).collect::<Vec<u8>>().repeat(BYTES / 251))
            .await
            .expect("an upload");
        cluster.tune(&[("move_bytes_per_second", 1 << 20)]).await;
        cluster.set_lines(LINE);
        let node = cluster.add_node();
        ask_until("the copy begins", PATIENCE, async || received(cluster, node) > 200_000).await;
        sleep(secs(4)).await;
        let report = job(node, Job::FileCopy);
        assert!(report.running == 1 && (4 << 20..6 << 20).contains(&report.bytes), "{report:?}");
        break_link(cluster, node).await;
        ask_until("it has the file", PATIENCE, async || metric(node, "madang_files_copied_total").await == 1)
            .await;
        assert_times(received(cluster, node), BYTES, 1.2);
    })
}

fn a_node_with_many_files_finds_a_missed_one_without_looking_at_the_others() -> Script {
    const FILES: u64 = 40_000;
    Script::nodes(3).shards(1).run(async |cluster| {
        let ([minji], leader) = (cluster.people(["minji"]).await, cluster.leader_of(SHARD).await);
        let (room, http) = (cluster.room_of(&[&minji]).await, minji.http(&leader.url()));
        let node = cluster.running().into_iter().find(|node| *node != leader).expect("a follower");
        http.upload(&room, "a.bin", vec![1; 100]).await.expect("an upload");
        sleep(secs(1)).await;
        // So many uploads would take long. The node gets copies of the first one's row.
        let (store, mut batch) =
            (node.cluster().expect("a running node").state_store().clone(), StateBatch::new());
        let mut multiply = |key: &[u8], row: &[u8]| {
            (0..FILES)
                .for_each(|number| batch.put(&[&key[..key.len() - 8], &number.to_be_bytes()].concat(), row));
            ControlFlow::Break(())
        };
        let files = KeyRange::prefix(&[0, 0, 0, 0, 0, 0, table::id::FILE]);
        store.scan(&files, Direction::Ascending, ScanLimit::NONE, &mut multiply).expect("rows");
        store.write(batch).expect("more rows");
        let (counts, before) = (store.row_counts(), store.row_counts().read());
        ask_until("it has looked at all", PATIENCE, async || counts.read() > before + FILES).await;
        sleep(secs(1)).await;

        let (before, copied) = (counts.read(), metric(node, "madang_files_copied_total").await);
        cluster.isolate(&[node]);
        sleep(secs(3)).await;
        http.upload(&room, "b.bin", vec![2; 100]).await.expect("an upload");
        sleep(secs(3)).await;
        cluster.heal();
        ask_until("it has the file", PATIENCE, async || {
            metric(node, "madang_files_copied_total").await > copied
        })
        .await;
        assert_eq!(job(node, Job::FileCopy).bytes, 100);
        assert!(counts.read() - before < FILES / 10, "it has read {} rows", counts.read() - before);
    })
}

fn setup(nodes: u8) -> ScriptSetup {
    Script::nodes(nodes)
        .spares(1)
        .shards(1)
        .set("raft.checkpoint_ms", 1_000)
        .set("http.connections_max", 1_000)
}

/// A node that has joined after the log of a long history was purged.
struct NewReplica {
    cluster: SimCluster,
    node: &'static Machine,
    minji: Person,
    rooms: Vec<String>,
}

impl NewReplica {
    async fn join(cluster: SimCluster, line: Line) -> Self {
        let ([minji], url) = (cluster.people(["minji"]).await, cluster.leader_of(SHARD).await.url());
        let rooms = join_all((0..ROOMS).map(|_| minji.open_room(&url, "yard"))).await;
        for room in &rooms {
            assert_eq!(paste(&minji, &url, room, PASTED_IN_EACH).await, PASTED_IN_EACH, "acks");
        }
        // Twenty intervals between checkpoints.
        sleep(secs(22)).await;
        let node = cluster.add_node();
        cluster.set_lines_of(node, line);
        Self { cluster, node, minji, rooms }
    }

    async fn wait_for(&self, bytes: usize) {
        ask_until("so much has crossed", PATIENCE, async || {
            received(self.cluster, self.node) >= bytes as u64
        })
        .await;
    }

    async fn time_for(&self, bytes: Range<usize>) -> Duration {
        assert!(received(self.cluster, self.node) < bytes.start as u64, "too late to measure");
        self.wait_for(bytes.start).await;
        let began = Instant::now();
        self.wait_for(bytes.end).await;
        began.elapsed()
    }

    /// Changes rows on both sides of the transfer's position.
    async fn talk_at(&self, bytes: usize) {
        self.wait_for(bytes).await;
        let (leader, text) = (self.cluster.leader_of(SHARD).await, format!("at-{bytes}"));
        let url = leader.url();
        join_all(self.rooms.iter().step_by(2).map(|room| say(&self.minji, &url, room, &text))).await;
        assert_eq!(job(leader, Job::SnapshotTransfer).running, 1, "not much of a test");
    }

    async fn assert_complete(&self, times_max: f64) {
        ask_until("it votes", PATIENCE, async || self.cluster.voters_of(SHARD).contains(&self.node)).await;
        assert_times(received(self.cluster, self.node), ROW_BYTES, times_max);
        self.cluster.wait_until_whole().await;
        sleep(secs(2)).await;
        assert!(rows(self.node) == rows(self.cluster.any()), "the new replica has other rows");
    }
}

/// The rows of all generations of the shard, without their prefixes.
fn rows(node: &Machine) -> Vec<(Vec<u8>, Vec<u8>)> {
    let (cluster, mut rows) = (node.cluster().expect("a running node"), Vec::new());
    let mut take = |key: &[u8], value: &[u8]| {
        rows.push((key[6..].to_vec(), value.to_vec()));
        ControlFlow::Continue(())
    };
    cluster
        .state_store()
        .scan(&KeyRange::prefix(&[0; 5]), Direction::Ascending, ScanLimit::NONE, &mut take)
        .expect("rows");
    assert!(rows.len() > ROOMS * PASTED_IN_EACH);
    rows
}

async fn break_link(cluster: SimCluster, node: &'static Machine) {
    cluster.isolate(&[node]);
    sleep(secs(3)).await;
    cluster.heal();
}

fn job(node: &Machine, job: Job) -> JobReport {
    node.cluster().expect("a running node").jobs().report()[job.name()]
}

/// All that the running nodes have ever sent to this one.
fn received(cluster: SimCluster, node: &Machine) -> u64 {
    cluster.running().into_iter().map(|from| from.kernel.bytes_sent_to(node.ip())).sum()
}

fn assert_times(crossed: u64, useful: usize, times_max: f64) {
    let times = crossed as f64 / useful as f64;
    note_measured(format_args!("{times:.2} times the useful bytes have crossed"));
    assert!((1.0..=times_max).contains(&times), "{times:.2} times the useful bytes have crossed");
}
