//! Promise: background work runs at a lower priority than requests and urgent notifications, also on the threads of libraries.

use std::fs;

use madang_tests::node::Node;
use madang_tests::people::Person;

/// The name and the niceness of each thread of a process. Source: `proc_pid_stat(5)`.
fn threads_of(pid: u32) -> Vec<(String, i32)> {
    let mut threads = Vec::new();
    for thread in fs::read_dir(format!("/proc/{pid}/task")).unwrap() {
        // It may have ended meanwhile.
        let Ok(stat) = fs::read_to_string(thread.unwrap().path().join("stat")) else { continue };
        let (name, fields) = stat.split_once('(').unwrap().1.rsplit_once(") ").unwrap();
        threads.push((name.to_owned(), fields.split(' ').nth(16).unwrap().parse().unwrap()));
    }
    threads
}

#[tokio::test(flavor = "multi_thread")]
async fn background_work_has_a_lower_priority_also_with_a_single_thread() {
    for single_thread in ["false", "true"] {
        let folder = tempfile::tempdir().unwrap();
        let node = Node::start(folder.path(), &[("MADANG_NODE__SINGLE_THREAD", single_thread)]).await;
        Person::sign_up(&node.url, "minji").await;
        let threads = threads_of(node.pid());
        let usual = threads[0].1;
        for (name, below) in [
            ("log-writer", 0),
            ("rocksdb:high", 0),
            ("madang-urgent", 0),
            ("madang-backgro", 5),
            ("rocksdb:low", 5),
            ("merge_thread", 5),
        ] {
            let found: Vec<_> = threads.iter().filter(|(of_thread, _)| of_thread.starts_with(name)).collect();
            let is_as_expected = found.iter().all(|(_, niceness)| *niceness == (usual + below).min(19));
            assert!(!found.is_empty() && is_as_expected, "{name}: {threads:?}");
        }
        assert!(node.stop().await.success());
    }
}
