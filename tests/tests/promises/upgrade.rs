//! Promise: a cluster goes from the release before to this one node by node while people talk, and back again. The same
//! from older formats is in `older_releases.rs`.

use std::path::Path;
use std::time::Duration;

use madang_tests::checker;
use madang_tests::cluster::{Ground, TestCluster, WHOLE_WITHIN};
use madang_tests::release::{PREVIOUS, Release};
use madang_tests::workload::{Chat, Workload, read_back};

/// After the last restart every send must be answered within this.
const SETTLED_WITHIN: Duration = Duration::from_secs(30);

/// Restarts all nodes in turn, each by this program, while the chat goes on.
pub(crate) async fn roll(cluster: &mut TestCluster, program: Option<&Path>, chat: &Workload) {
    for node in 0..cluster.len() {
        let status = cluster.node_mut(node).stop().await;
        assert!(status.success(), "node {} ended with {status}", node + 1);
        chat.goes_on(20).await;
        cluster.node_mut(node).run_by(program);
        cluster.node_mut(node).start();
        cluster.wait_whole(WHOLE_WITHIN).await;
        chat.goes_on(50).await;
    }
}

/// Three nodes of an older release, and people who chat there.
pub(crate) async fn chat_on(old: &Release) -> (TestCluster, Workload) {
    let mut cluster = TestCluster::prepare(3, Ground::default());
    for node in 0..3 {
        cluster.node_mut(node).run_by(Some(&old.madang));
    }
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    let chat = Workload::begin(&cluster.urls(), "upgrade", Chat::default()).await;
    chat.goes_on(100).await;
    (cluster, chat)
}

/// Ends the chat, and has the checker judge what its people were told.
pub(crate) async fn assert_nothing_lost(cluster: &TestCluster, chat: Workload) {
    let (host, rooms) = (chat.host.clone(), chat.rooms.clone());
    let settled = chat.settle(SETTLED_WITHIN).await;
    settled.assert_complete();
    let verdict = checker::check(&settled.record, &read_back(&cluster.urls(), &host, &rooms).await);
    assert!(verdict.is_clean(), "{verdict}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_of_the_release_before_goes_to_this_one_and_back_and_forth_while_people_talk() {
    let Some(old) = Release::find(PREVIOUS) else { return };
    let (mut cluster, chat) = chat_on(&old).await;
    roll(&mut cluster, None, &chat).await;
    roll(&mut cluster, Some(&old.madang), &chat).await;
    roll(&mut cluster, None, &chat).await;
    cluster.node(0).operate(&["upgrade", "--finish"]);
    chat.goes_on(100).await;
    assert_nothing_lost(&cluster, chat).await;
}
