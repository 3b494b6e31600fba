//! Promise: a file crosses a far or slow line once, at the line's rate, and people talk meanwhile.

use std::future::ready;

use futures_util::future::join_all;
use madang_loadtest::client::{HttpClient, UploadStep};
use madang_test_support::wait_for;
use madang_tests::people::Person;
use tokio::time::{Instant, sleep, timeout};

use crate::line::{Line, RELAY_ENDS_WITHIN};
use crate::machine::Machine;
use crate::operator::PATIENCE;
use crate::script::{Script, SimCluster, millis, say, secs};

const FAR: Line = Line::new(millis(150), 20_000);
const PICTURE: &[u8] = include_bytes!("../../../../node/web/icon-192.png");

scripts![
    readers_share_one_fetch_that_fills_the_line_also_if_the_first_leaves,
    an_upload_crosses_the_line_of_a_gateway_once_and_fills_it,
    people_talk_while_downloads_fill_a_slow_line,
    an_upload_and_a_download_go_on_when_their_node_dies,
    a_node_that_was_away_catches_up_without_the_gateway_when_the_upload_needs_it,
    a_cleaned_file_is_copied_once_however_long_the_line_takes,
    an_upload_does_not_wait_for_a_node_behind_a_thin_line,
];

fn readers_share_one_fetch_that_fills_the_line_also_if_the_first_leaves() -> Script {
    Script::nodes(1).shards(1).gateways(1).run(async |cluster| {
        let (gateway, minji, room) = far_room(cluster, FAR).await;
        let (bytes, http) = (noise(4_000_000), patient(&minji, gateway));
        let file = upload(&minji, cluster.any(), &room, &bytes).await;
        let (traffic, began) = (GatewayTraffic::from_now(cluster), Instant::now());
        let leaves = timeout(secs(1), http.download(&room, &file));
        let stay = [10, 10, 10, 800].map(async |later_ms| {
            sleep(millis(later_ms)).await;
            assert!(http.download(&room, &file).await.expect("a file") == bytes);
        });
        assert!(tokio::join!(leaves, join_all(stay)).0.is_err());
        assert_once(traffic.total(), bytes.len());
        assert_trips_beyond_transfer(began, bytes.len(), 6);
    })
}

fn an_upload_crosses_the_line_of_a_gateway_once_and_fills_it() -> Script {
    Script::nodes(3).shards(1).gateways(1).fast_machines().run(async |cluster| {
        let (gateway, minji, room) = far_room(cluster, FAR).await;
        let (bytes, cleaned) = picture_with_comment(4_000_000);
        let (http, traffic) = (patient(&minji, gateway), GatewayTraffic::from_now(cluster));
        let path = http.begin_upload(&room, bytes.len() as u64).await.expect("an upload");
        let began = Instant::now();
        http.upload_part(&path, 0, bytes[..4_000_000].to_vec()).await.expect("a part");
        assert_trips_beyond_transfer(began, bytes.len(), 8);
        let file = finish(&http, &path, &bytes, 4_000_000).await;
        assert_once(traffic.total(), bytes.len());
        assert!(download(&minji, cluster.any(), &room, &file).await == cleaned);
    })
}

fn people_talk_while_downloads_fill_a_slow_line() -> Script {
    Script::nodes(1).shards(1).gateways(1).run(async |cluster| {
        let (gateway, minji, room) = far_room(cluster, Line::new(millis(150), 2_000)).await;
        let downloads = [0, 1, 2, 3].map(async |number| {
            let bytes = noise(600_000 + number);
            let file = upload(&minji, cluster.any(), &room, &bytes).await;
            assert!(download(&minji, gateway, &room, &file).await == bytes);
        });
        let talk = async {
            // The first window has crossed, and has shown the line's rate.
            sleep(secs(4)).await;
            for number in 0..8 {
                let began = Instant::now();
                say(&minji, &gateway.url(), &room, &number.to_string()).await;
                assert!(began.elapsed() < millis(700), "an ack took {:?}", began.elapsed());
            }
        };
        tokio::join!(join_all(downloads), talk);
    })
}

fn an_upload_and_a_download_go_on_when_their_node_dies() -> Script {
    Script::nodes(3).shards(1).gateways(1).run(async |cluster| {
        let (gateway, minji, room) = far_room(cluster, FAR).await;
        let bytes = noise(3_000_000);
        let kill_the_busy_node = async || {
            let traffic = GatewayTraffic::from_now(cluster);
            let busy = || ready(traffic.by_node().find(|(_, bytes)| *bytes > 1_000_000));
            let (node, _) = wait_for("a third has crossed", PATIENCE, busy).await;
            cluster.kill(node);
            node
        };
        let (file, killed) = tokio::join!(upload(&minji, gateway, &room, &bytes), kill_the_busy_node());
        cluster.start_and_wait(killed).await;
        cluster.wait_until_whole().await;
        assert!(tokio::join!(download(&minji, gateway, &room, &file), kill_the_busy_node()).0 == bytes);
    })
}

fn a_node_that_was_away_catches_up_without_the_gateway_when_the_upload_needs_it() -> Script {
    Script::nodes(3).shards(1).gateways(1).run(async |cluster| {
        let ((gateway, minji, room), [away, lost, _]) = (far_room(cluster, FAR).await, cluster.nodes());
        let (bytes, http) = (noise(1_510_000), patient(&minji, gateway));
        let path = http.begin_upload(&room, bytes.len() as u64).await.expect("an upload");
        cluster.stop(away).await;
        say(&minji, &gateway.url(), &room, "without-one").await;
        http.upload_part(&path, 0, bytes[..1_500_000].to_vec()).await.expect("a part");
        cluster.start_and_wait(away).await;
        cluster.wait_until_whole().await;
        // A dial that began while the node was down may have reached it through the one that stops next.
        sleep(RELAY_ENDS_WITHIN).await;
        let (peers, id) = (gateway.cluster().expect("a gateway").peers(), cluster.id_of(away));
        wait_for("the gateway has its link", PATIENCE, || ready(peers.borrow().get(&id).copied())).await;
        cluster.stop(lost).await;
        say(&minji, &gateway.url(), &room, "without-another").await;
        let traffic = GatewayTraffic::from_now(cluster);
        let file = finish(&http, &path, &bytes, 1_500_000).await;
        assert!(traffic.total() < 150_000, "{} bytes have crossed", traffic.total());
        assert!(download(&minji, away, &room, &file).await == bytes);
    })
}

fn a_cleaned_file_is_copied_once_however_long_the_line_takes() -> Script {
    Script::nodes(3).shards(1).run(async |cluster| {
        let ([minji], [node, ..]) = (cluster.people(["minji"]).await, cluster.nodes::<3>());
        let (room, http) = (cluster.room_of(&[&minji]).await, patient(&minji, node));
        let (bytes, cleaned) = picture_with_comment(4_500_000);
        let path = http.begin_upload(&room, bytes.len() as u64).await.expect("an upload");
        http.upload_part(&path, 0, bytes[..4_500_000].to_vec()).await.expect("a part");
        cluster.set_lines(Line::new(millis(70), 1_000));
        let traffic = cluster.count_bytes();
        let file = finish(&http, &path, &bytes, 4_500_000).await;
        assert_once(traffic.on_busiest_line(), bytes.len());
        assert!(download(&minji, node, &room, &file).await == cleaned);
    })
}

fn an_upload_does_not_wait_for_a_node_behind_a_thin_line() -> Script {
    Script::nodes(3).shards(1).gateways(1).fast_machines().run(async |cluster| {
        let ([minji], [gateway]) = (cluster.people(["minji"]).await, cluster.gateways());
        let room = cluster.room_of(&[&minji]).await;
        cluster.wait_until_balanced().await;
        let near = cluster.leader_of_room(&room).await;
        // The gateway has the first of its own order relay.
        let me = gateway.cluster().expect("a gateway").node_id();
        let others = cluster.nodes::<3>().into_iter().filter(|node| *node != near);
        let far = others.max_by_key(|node| cluster.id_of(node) ^ me).expect("a third node");
        let thin = Line::new(millis(20), 1_000);
        cluster.set_lines_of(far, thin);
        for (number, at) in [near, gateway].into_iter().enumerate() {
            let (bytes, began) = (noise((3 << 20) + number), Instant::now());
            let file = upload(&minji, at, &room, &bytes).await;
            let took = began.elapsed();
            assert!(took < thin.time_for(bytes.len()) / 8, "the upload at {at} took {took:?}");
            assert!(download(&minji, far, &room, &file).await == bytes);
            let copied = || {
                ready(
                    (far.node().expect("a node").metrics()["files_copied_total"] > number as f64)
                        .then_some(()),
                )
            };
            wait_for("the third node has its copy", PATIENCE, copied).await;
        }
    })
}

/// Counts the bytes between the gateway and each node, in both directions together.
struct GatewayTraffic {
    gateway: &'static Machine,
    before: Vec<(&'static Machine, u64)>,
}

impl GatewayTraffic {
    fn from_now(cluster: SimCluster) -> Self {
        let [gateway] = cluster.gateways();
        let ever = Self { gateway, before: cluster.running().into_iter().map(|node| (node, 0)).collect() };
        Self { gateway, before: ever.by_node().collect() }
    }

    fn by_node(&self) -> impl Iterator<Item = (&'static Machine, u64)> {
        self.before.iter().map(|&(node, before)| {
            let sent = self.gateway.kernel.bytes_sent_to(node.ip());
            (node, sent + node.kernel.bytes_sent_to(self.gateway.ip()) - before)
        })
    }

    fn total(&self) -> u64 {
        self.by_node().map(|(_, bytes)| bytes).sum()
    }
}

#[track_caller]
fn assert_once(crossed: u64, bytes: usize) {
    let times = crossed as f64 / bytes as f64;
    assert!((0.9..1.15).contains(&times), "the file has crossed {times:.2} times");
}

/// Besides the time that the bytes need on the far line, at most so many of its round trips have passed.
#[track_caller]
fn assert_trips_beyond_transfer(began: Instant, bytes: usize, trips_max: u32) {
    let trips = began.elapsed().saturating_sub(FAR.time_for(bytes)).div_duration_f64(FAR.round_trip);
    assert!(trips <= f64::from(trips_max), "the line was idle for {trips:.1} round trips");
}

async fn far_room(cluster: SimCluster, line: Line) -> (&'static Machine, Person, String) {
    let ([gateway], [minji]) = (cluster.gateways(), cluster.people(["minji"]).await);
    let room = cluster.room_of(&[&minji]).await;
    cluster.set_lines_of(gateway, line);
    (gateway, minji, room)
}

fn patient(person: &Person, at: &Machine) -> HttpClient {
    HttpClient::new(&at.url(), secs(120)).expect("a client").with_token(&person.token)
}

async fn upload(person: &Person, at: &Machine, room: &str, bytes: &[u8]) -> String {
    patient(person, at).upload(room, "a.bin", bytes.to_vec()).await.expect("an upload").file
}

/// Sends the rest of an upload by tus.
async fn finish(http: &HttpClient, path: &str, bytes: &[u8], at: usize) -> String {
    match http.upload_part(path, at as u64, bytes[at..].to_vec()).await.expect("the last part") {
        UploadStep::Done(done) => done.file,
        step => panic!("{step:?}"),
    }
}

async fn download(person: &Person, at: &Machine, room: &str, file: &str) -> Vec<u8> {
    patient(person, at).download(room, file).await.expect("a file")
}

/// No two parts of it are equal.
fn noise(bytes: usize) -> Vec<u8> {
    (0..251).collect::<Vec<u8>>().repeat(bytes.div_ceil(251))[..bytes].to_vec()
}

/// A PNG that is padded by so many bytes, and the same without the comment that the nodes remove.
fn picture_with_comment(padding: usize) -> (Vec<u8>, Vec<u8>) {
    let chunk = |name: &[u8], body: &[u8]| [&(body.len() as u32).to_be_bytes(), name, body, &[0; 4]].concat();
    let ((head, end), padding) = (PICTURE.split_at(PICTURE.len() - 12), chunk(b"sPLT", &noise(padding)));
    ([head, &chunk(b"tEXt", b"Comment\0at home"), &padding, end].concat(), [head, &padding, end].concat())
}
