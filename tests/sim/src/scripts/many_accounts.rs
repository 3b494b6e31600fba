//! Promise: what one account's page or deletion takes does not grow with the other accounts.

use futures_util::future::join_all;
use madang_tests::people::{PASSWORD, Person};
use reqwest::Method;
use serde_json::json;
use tokio::time::sleep;

use crate::script::{Script, ScriptSetup, get, metric, post, request, secs};

const CROWD: usize = 160;

scripts![
    a_page_of_accounts_reads_no_more_rows_when_display_names_sort_before_all_ids,
    many_accounts_that_are_deleted_at_once_all_leave_their_rooms_within_seconds
];

fn setup() -> ScriptSetup {
    Script::nodes(1).shards(1).set("safety.admins", "root").set("http.connections_max", 2_000)
}

fn a_page_of_accounts_reads_no_more_rows_when_display_names_sort_before_all_ids() -> Script {
    setup().run(async |cluster| {
        let (node, url) = (cluster.any(), cluster.any().url());
        let [root] = cluster.people(["root"]).await;
        let crowd = sign_up_crowd(&url).await;
        cluster.stop_canaries();
        let rows_of_page = async || {
            sleep(secs(5)).await;
            let before = metric(node, "madang_rows_read_total").await;
            let page = get(&root, &url, "/v1/accounts?limit=10").await.unwrap();
            assert_eq!(page["accounts"].as_array().unwrap().len(), 10);
            metric(node, "madang_rows_read_total").await - before
        };
        let usual = rows_of_page().await;
        for person in &crowd {
            let name = json!({ "display_name": "0 1 2 3" });
            request(person, &url, Method::PATCH, "/v1/me", name).await.unwrap();
        }
        let rows = rows_of_page().await;
        assert!(rows <= 2 * usual, "{rows} rows, and {usual} before");
    })
}

fn many_accounts_that_are_deleted_at_once_all_leave_their_rooms_within_seconds() -> Script {
    setup().run(async |cluster| {
        let url = cluster.any().url();
        let [root] = cluster.people(["root"]).await;
        let crowd = sign_up_crowd(&url).await;
        let room = cluster.room_of(&Vec::from_iter([&root].into_iter().chain(&crowd))).await;
        for some in crowd.chunks(16) {
            let delete = async |person: &Person| {
                post(person, &url, "/v1/me/delete", json!({ "password": PASSWORD })).await.unwrap()
            };
            join_all(some.iter().map(delete)).await;
        }
        sleep(secs(3)).await;
        let page = get(&root, &url, &format!("/v1/rooms/{room}/members")).await.unwrap();
        assert_eq!(page["members"].as_array().unwrap().len(), 1);
    })
}

async fn sign_up_crowd(url: &str) -> Vec<Person> {
    let mut crowd = Vec::new();
    for number in 0..CROWD {
        crowd.push(Person::sign_up(url, &format!("person{number}")).await);
    }
    crowd
}
