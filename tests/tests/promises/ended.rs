//! Promise: a session that has ended opens nothing, also on a node that has just started.

use std::time::Duration;

use futures_util::future::join_all;
use madang_loadtest::client::{ClientError, SendMessage};
use madang_tests::cluster::{TestCluster, WHOLE_WITHIN};
use madang_tests::community::{Community, log_out};
use madang_tests::people::LIMIT;

fn message<'a>(room: &'a str, text: &'a str) -> SendMessage<'a> {
    SendMessage { room, cid: text, text, after: None }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_opens_nothing_behind_its_logout_neither_at_once_nor_while_all_nodes_start() {
    let mut cluster = TestCluster::on_loopback(3).await;
    let urls = cluster.urls();
    let community = Community::found(&urls[0], 8).await;
    // The rows on disk have the sessions, and only the log will have their ends.
    cluster.stop_all().await;
    cluster.start_all();
    cluster.wait_whole(WHOLE_WITHIN).await;
    for (member, room) in community.members.iter().zip(&community.rooms) {
        let (connection, http) = (member.connect(&urls[1]).await.unwrap(), member.http(&urls[2]));
        log_out(member, &urls[0]).await;
        let sent =
            tokio::join!(connection.send(message(room, "late"), LIMIT), http.send(message(room, "late")));
        assert!(sent.0.is_err() && sent.1.is_err(), "{sent:?}");
    }

    cluster.kill_all();
    cluster.start_all();
    let tries = community.members.iter().zip(&community.rooms).zip(urls.iter().cycle());
    let tries = tries.map(async |((member, room), url)| {
        let http = member.http(url);
        loop {
            match http.send(message(room, "late")).await {
                Err(ClientError::Refused(error)) if !error.temporary => return,
                Err(_) => tokio::time::sleep(Duration::from_millis(10)).await,
                Ok(_) => return,
            }
        }
    });
    tokio::time::timeout(WHOLE_WITHIN, join_all(tries)).await.unwrap();
    cluster.wait_whole(WHOLE_WITHIN).await;
    assert_eq!(community.who_said(&urls[0], "late").await, [""; 0]);
}
