//! What becomes of a value when nodes restart, die and return.

use std::sync::Arc;

use madang_node::config::Peer;
use tokio::net::TcpSocket;

use super::*;
use crate::backup::run_with;

/// Waits until META has a record.
pub(crate) async fn recorded(node: &TestNode) {
    ask_until("the record", LIMIT, async || node.cluster().meta().borrow().settings.version > 0).await;
}

/// The socket keeps its port from other tests.
struct StoppedNode(Arc<TempDir>, Peer, TcpSocket);

impl StoppedNode {
    async fn of(node: TestNode) -> Self {
        let (peer, socket) = (node.node.config().peer.clone(), TcpSocket::new_v4().unwrap());
        let folder = node.stop_and_close().await;
        socket.set_reuseaddr(true).unwrap();
        ask_until("its port to be free", LIMIT, async || socket.bind(peer.listen).is_ok()).await;
        Self(folder, peer, socket)
    }

    async fn start(self, change: impl FnOnce(&mut Config)) -> TestNode {
        let Self(folder, peer, _held) = self;
        TestNode::start_in(folder, |config| {
            config.peer = peer;
            change(config);
        })
        .await
    }
}

fn origins(config: &mut Config, origin: &str) {
    config.http.allowed_origins = serde_json::from_value(json!([origin])).unwrap();
}

async fn serves(machine: &TestNode, origin: &str) -> bool {
    let request = Http::new().get(machine.url("/v1/sign-up")).header("origin", origin);
    request.send().await.unwrap().headers().contains_key("access-control-allow-origin")
}

#[tokio::test(flavor = "multi_thread")]
async fn one_round_of_restarts_ends_a_push_address_and_changes_an_origin() {
    let (folder, systems) = (TempDir::new().unwrap(), other_systems().await);
    let secret = folder.path().join("secret");
    fs::write(&secret, format!("whsec_{}", "5ecr".repeat(10))).unwrap();
    let mut nodes = TestNode::start_three(|config| {
        (config.push.webhook_url, config.push.webhook_secret_file) = (systems.url("/push"), secret.clone());
        origins(config, "https://old.example");
    })
    .await;
    assert!(serves(&nodes[0], "https://old.example").await);
    nodes.sort_by_key(|node| std::cmp::Reverse(node.cluster().node_id()));
    let mut machines = Vec::new();
    for node in nodes {
        let node = StoppedNode::of(node).await.start(|config| origins(config, "https://new.example")).await;
        if machines.is_empty() {
            machines.push(node.gateway(bare).await);
        }
        machines.push(node);
    }
    for machine in &machines {
        assert_eq!(machine.node.config().push.webhook_url, "");
        assert!(
            serves(machine, "https://new.example").await && !serves(machine, "https://old.example").await
        );
        ask_until("no warning", LIMIT, async || report(machine).await["settings"]["warnings"] == json!([]))
            .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_node_keeps_no_right_in_force_and_its_old_file_brings_none_back() {
    let folder = TempDir::new().unwrap();
    let secret = folder.path().join("secret");
    fs::write(&secret, SECRET).unwrap();
    let old_file = |config: &mut Config| {
        config.safety.admins = vec!["root".to_owned()];
        (config.jwt.issuer, config.jwt.audience) = (ISSUER.to_owned(), AUDIENCE.to_owned());
        config.jwt.secret_file.clone_from(&secret);
    };
    let mut nodes = TestNode::start_three(old_file).await;
    let (root, customer) = (nodes[0].newcomer("root").await.token.clone(), token(json!({})));
    let boss = nodes[0].newcomer("boss").await.token.clone();
    let rights = async |node: &TestNode| {
        [status(node, "/v1/audit", &root).await, status(node, "/v1/me", &customer).await]
    };
    assert_eq!(rights(&nodes[0]).await, [200, 200]);
    let dead = StoppedNode::of(nodes.pop().unwrap()).await;
    for _ in 0..2 {
        let stopped = StoppedNode::of(nodes.remove(0)).await;
        nodes.push(stopped.start(|_| {}).await);
    }
    for node in &nodes {
        ask_until("the rights to end", LIMIT, async || rights(node).await == [403, 401]).await;
    }
    let back = dead.start(old_file).await;
    assert_eq!(rights(&back).await, [403, 401]);
    assert!(warns(&back, "`safety.admins` has ended").await);
    let listed = run_with(&[("MADANG_PEER__SECRET", "")], &["settings", "--node", &back.peer()]).unwrap();
    assert!(
        listed.contains("jwt.secret_file") && listed.contains("ended") && !listed.contains(SECRET),
        "{listed}"
    );

    let back =
        StoppedNode::of(back).await.start(|config| config.safety.admins = vec!["boss".to_owned()]).await;
    ask_until("the audit log", LIMIT, async || {
        let audit = Http::new().get(back.url("/v1/audit")).bearer_auth(&boss).send().await.unwrap();
        let audit: Value = audit.json().await.unwrap();
        let entries = audit["entries"].as_array().into_iter().flatten();
        let entries = Vec::from_iter(entries.map(|it| json!([it["by"], it["field"], it["value"]])));
        [("safety.admins", ""), ("jwt.issuer", ""), ("safety.admins", r#"["boss"]"#)]
            .iter()
            .all(|(field, value)| entries.contains(&json!(["operator", field, value])))
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mistyped_gateway_refuses_only_its_own_clients_and_ends_no_session() {
    let node = TestNode::start().await;
    let mut minji = node.newcomer("minji").await;
    let (room, text) = (minji.create_room("group", &[]).await, "a".repeat(17));
    let (hasty, curt) = tokio::join!(
        node.gateway(|config| config.auth.session_age_ms = 1),
        node.gateway(|config| config.limits.text_bytes_max = 16)
    );
    for key in ["auth.session_age_ms", "limits.text_bytes_max"] {
        ask_until("the node to hear of it", LIMIT, async || warns(&node, key).await).await;
    }
    assert_eq!(status(&hasty, "/v1/me", &minji.token).await, 401);
    let send = json!({ "room": room, "cid": "1", "text": text });
    assert_eq!(curt.again("minji").await.refused("send", send).await, "too_large");
    assert_eq!(status(&node, "/v1/me", &minji.token).await, 200);
    minji.send(&room, "2", &text).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_text_limit_of_a_dead_node_ends_on_the_nodes_that_have_met_it() {
    let mut nodes = TestNode::start_three(|_| {}).await;
    let stopped = StoppedNode::of(nodes.pop().unwrap()).await;
    let curt = stopped.start(|config| config.limits.text_bytes_max = 16).await;
    let all_have = |limit: usize| nodes.iter().all(|node| node.node.service().text_bytes_max() == limit);
    ask_until("the lower limit", LIMIT, async || {
        let record = nodes[0].cluster().meta().borrow().settings.open.clone();
        String::from_utf8_lossy(&record).contains(r#""limits.text_bytes_max":16}"#)
            && nodes[0].cluster().text_bytes_max() == 16
            && all_have(16)
    })
    .await;
    let (_dead, peer) = (StoppedNode::of(curt).await, nodes[0].peer());
    let remove = ["settings", "--remove", "limits.text_bytes_max", "--node", peer.as_str()];
    ask_until("the default", LIMIT, async || {
        // It is refused until the node counts as down.
        let _ = run_with(&[("MADANG_PEER__SECRET", "")], &remove);
        all_have(16_384)
    })
    .await;
}
