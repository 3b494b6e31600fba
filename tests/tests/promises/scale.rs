//! Promise: on a cluster with more nodes than replicas, lists and presence are the same beside nodes of the release before, between
//! which no lookups run. The simulator has the counts: `tests/sim/costs.txt`.

mod older_releases {
    use std::collections::BTreeSet;

    use futures_util::future::join_all;
    use madang_loadtest::accounts::patiently;
    use madang_loadtest::client::ServerPush;
    use madang_test_support::ask_until;
    use madang_tests::cluster::{Ground, TestCluster, WHOLE_WITHIN};
    use madang_tests::lists::FullLists;
    use madang_tests::people::{LIMIT, Person};
    use madang_tests::release::{PREVIOUS, Release};
    use tokio::time::timeout;

    #[tokio::test(flavor = "multi_thread")]
    async fn lists_and_presence_are_the_same_on_five_nodes_of_two_releases() {
        let Some(old) = Release::find(PREVIOUS) else { return };
        let settings = [
            ("MADANG_SAFETY__ADMINS", FullLists::ADMIN),
            ("MADANG_RAFT__SHARDS", "8"),
            ("MADANG_LIMITS__SEARCHES_PER_MINUTE", "0"),
            ("MADANG_LIMITS__COMMANDS_PER_SECOND", "100000"),
        ];
        let settings = settings.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        let mut cluster = TestCluster::prepare(5, Ground { settings, ..Ground::default() });
        (0..5).for_each(|node| cluster.node_mut(node).run_by(Some(&old.madang)));
        cluster.start_all();
        cluster.wait_whole(WHOLE_WITHIN).await;
        let url = cluster.urls().remove(0);
        let lists = FullLists::fill(&url).await.with_search();
        ask_until("the index has all messages", LIMIT, async || lists.are_all_found(&url).await).await;
        let expected = patiently(LIMIT, || lists.read(&url)).await.expect("current lists");
        for upgraded in [2, 4, 5] {
            cluster.stop_all().await;
            (0..upgraded).for_each(|node| cluster.node_mut(node).run_by(None));
            cluster.start_all();
            cluster.wait_whole(WHOLE_WITHIN).await;
            cluster.wait_balanced().await;
            for url in cluster.urls() {
                let mut found = patiently(LIMIT, || lists.read(&url)).await.expect("current lists");
                // The release before has no such field in the totals.
                let (_, totals) = found.iter_mut().find(|(path, _)| path == "/v1/me/unread").unwrap();
                totals.as_object_mut().unwrap().remove("read_version");
                FullLists::assert_same(&found, &expected, &url);
            }
        }
        cluster.stop_all().await;
        (3..5).for_each(|node| cluster.node_mut(node).run_by(Some(&old.madang)));
        cluster.start_all();
        cluster.wait_whole(WHOLE_WITHIN).await;
        assert_presence_is_pushed_everywhere(&cluster.urls()).await;
    }

    /// Somebody listens at each node, and sees ten others come, whose homes are on all nodes.
    async fn assert_presence_is_pushed_everywhere(urls: &[String]) {
        let names = (0..urls.len() + 10).map(|number| format!("guest{number}"));
        let people = join_all(names.map(async |name| Person::sign_up(&urls[0], &name).await)).await;
        let room = people[0].open_room(&urls[0], "yard").await;
        join_all(people[1..].iter().map(|person| person.join(&urls[0], &room))).await;
        let (watchers, others) = people.split_at(urls.len());
        let feeds = join_all(watchers.iter().zip(urls).map(|(person, url)| person.listen(url))).await;
        let _connections =
            join_all(others.iter().zip(urls.iter().cycle()).map(|(person, url)| person.listen(url))).await;
        for (_connection, mut feed) in feeds {
            let mut missing: BTreeSet<&str> = others.iter().map(|person| person.user.as_str()).collect();
            while !missing.is_empty() {
                let pushed =
                    timeout(LIMIT, feed.next()).await.unwrap_or_else(|_| panic!("{missing:?} are not seen"));
                if let (_, ServerPush::Other(name, body)) = pushed.expect("a connection that stays")
                    && name == "presence"
                {
                    missing.remove(body["user"].as_str().expect("a user"));
                }
            }
        }
    }
}
