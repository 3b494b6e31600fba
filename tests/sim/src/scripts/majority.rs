//! Promise: no step of an operator gives the majority away.

use madang_test_support::ask_until;
use madang_tests::workload::Workload;

use crate::operator::{PATIENCE, operator_at};
use crate::script::{LIGHT_CHAT, Script, is_ready};

scripts![a_second_disk_that_is_swapped_too_early_waits_and_the_old_one_still_works];

fn a_second_disk_that_is_swapped_too_early_waits_and_the_old_one_still_works() -> Script {
    Script::nodes(3).run(async |cluster| {
        let [first, second, third] = cluster.nodes();
        let chat = Workload::begin(&cluster.urls(), "swap", LIGHT_CHAT).await;
        cluster.tune(&[("moves_at_once", 0)]).await;
        cluster.swap_disk(first, None);
        cluster.start_and_wait(first).await;
        chat.goes_on(20).await;
        assert!(!is_ready(first, "/readyz?replicas").await, "it holds no shard");
        assert!(is_ready(third, "/readyz").await);
        assert!(!operator_at(third).overview().await.unwrap().ailments().is_empty());

        let old_disk = cluster.swap_disk(second, None);
        cluster.start(second);
        let why = "would have no living majority. Start it with its old folder";
        let waits =
            async || operator_at(second).overview().await.is_err_and(|it| it.to_string().contains(why));
        ask_until(why, PATIENCE, waits).await;
        cluster.swap_disk(second, old_disk);
        cluster.start_and_wait(second).await;
        chat.goes_on(20).await;

        cluster.tune(&[("moves_at_once", 4)]).await;
        ask_until("the first is in place", PATIENCE, async || is_ready(first, "/readyz?replicas").await)
            .await;
        // Now the next one may go.
        cluster.kill(second);
        chat.goes_on(50).await;
        cluster.start(second);
        cluster.wait_until_whole().await;
        cluster.assert_nothing_lost(chat).await;
    })
}
