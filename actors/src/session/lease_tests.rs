//! The session lease under the actors of a node, on an in-memory cluster.

use madang_model::id::SessionId;
use madang_rules::event::{SessionEnd, ShardEvent};
use tokio::task::yield_now;
use tokio::time::Instant;

use crate::session::lease::SESSION_LEASE;
use crate::session::outbound::Close;
use crate::tests::fake_cluster::{LIMIT, user};
use crate::tests::test_node::{FIRST_SHARD, TestNode, options, run};

#[test]
fn the_lease_of_a_quiet_shard_is_renewed_but_never_ahead_of_the_end_of_a_session() {
    run(async {
        let (node, cluster) = TestNode::fake(options()).await;
        let (jun, session) = (user("jun"), SessionId([1; 16]));
        let (listener, leases) = (node.listener(&jun, session), node.dispatchers.session_leases());
        node.actors.presence().opened(&jun, session);
        let renew = async || {
            let now = Instant::now();
            cluster.complete_at.send_replace(Some(now));
            // Checks between any two steps of the other tasks.
            while leases.end(&jun) != Some(now + SESSION_LEASE) {
                assert!(now.elapsed() < LIMIT, "the lease is not renewed");
                yield_now().await;
            }
        };
        for _ in 0..3 {
            renew().await;
        }
        let ended =
            |session| ShardEvent::SessionEnded { user: jun.clone(), session, why: SessionEnd::Revoked };
        let end = leases.end(&jun);
        cluster.publish(FIRST_SHARD, ended(SessionId([2; 16])));
        for _ in 0..100 {
            yield_now().await;
            assert_eq!(leases.end(&jun), end, "the end of a session takes nothing off the lease");
        }
        renew().await;
        cluster.publish(FIRST_SHARD, ended(session));
        renew().await;
        assert_eq!(listener.outbound.closing(), Some(Close::REVOKED));
        node.actors.stop().await;
    });
}
