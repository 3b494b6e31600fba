//! The cluster gets its certificate from an authority: Pebble, which Let's Encrypt has made for tests.

use std::net::{Ipv4Addr, SocketAddr};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};

use madang_cluster::Operator;
use madang_link::LinkClientOptions;
use madang_node::config::Config;
use madang_test_support::certificate::Issued;
use madang_test_support::push_service::PushService as StandIn;
use madang_test_support::{ask_until, skip};
use reqwest::Certificate;
use reqwest::tls::TlsInfo;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::net::TcpSocket;

use crate::checked_http::Http;
use crate::node::{LIMIT, TestNode, hold_port};

const NAME: &str = "chat.example.org";
/// Renewed after two thirds.
const VALID_SECONDS: u64 = 15;
/// No test lasts until such a certificate is due.
const A_DAY: u64 = 24 * 3_600;

/// The authority, and the name server that it asks. Dropping it kills both.
struct Pebble {
    own: Issued,
    _folder: TempDir,
    _ports: [TcpSocket; 5],
    processes: Vec<Child>,
    directory: SocketAddr,
    management: SocketAddr,
    names: SocketAddr,
    /// The port at which it looks for the cluster.
    asked_port: u16,
    /// Where the nodes listen there: 127.x.y.1, 127.x.y.2, …
    network: [u8; 2],
}

impl Pebble {
    /// `None`: it is not installed, and the test is skipped.
    async fn start(valid_seconds: u64) -> Option<Self> {
        if Command::new("pebble").arg("-h").stderr(Stdio::null()).status().is_err() {
            skip("pebble, which deploy/setup.sh test-release installs");
            return None;
        }
        let ports = [(); 5].map(|()| hold_port());
        let [directory, management, dns, names, asked] =
            ports.each_ref().map(|port| port.local_addr().unwrap());
        let (own, folder) = (Issued::new(), TempDir::new().unwrap());
        let config = folder.path().join("pebble.json");
        let settings = json!({ "pebble": {
            "listenAddress": directory.to_string(), "managementListenAddress": management.to_string(),
            "certificate": own.certificate, "privateKey": own.key, "httpPort": asked.port(), "tlsPort": 1,
            "certificateValidityPeriod": valid_seconds,
        } });
        std::fs::write(&config, settings.to_string()).unwrap();
        let network = [rand::random::<u8>().clamp(2, 250), rand::random()];
        let mut name_server = Command::new("pebble-challtestsrv");
        name_server.args(["-http01", "", "-https01", "", "-tlsalpn01", "", "-defaultIPv6", ""]);
        name_server.args(["-dns01", &dns.to_string(), "-management", &names.to_string()]);
        let mut authority = Command::new("pebble");
        authority.args(["-config", config.to_str().unwrap(), "-dnsserver", &dns.to_string()]);
        // Every order is proven anew, and at once.
        authority.env("PEBBLE_AUTHZREUSE", "0").env("PEBBLE_VA_NOSLEEP", "1");
        let processes =
            [name_server, authority].map(|mut program| program.stdout(Stdio::null()).spawn().unwrap());
        let asked_port = asked.port();
        let (_folder, _ports, processes) = (folder, ports, processes.into());
        let pebble =
            Self { own, _folder, _ports, processes, directory, management, names, asked_port, network };
        ask_until("the authority to answer", LIMIT, async || pebble.root().await.is_some()).await;
        pebble.lead_to(1).await;
        Some(pebble)
    }

    fn own_http(&self) -> Http {
        let own = Certificate::from_pem(&std::fs::read(&self.own.certificate).unwrap()).unwrap();
        Http::with(|builder| builder.tls_certs_only([own]))
    }

    /// The root of the certificates that it issues.
    async fn root(&self) -> Option<Certificate> {
        let answer = self.own_http().get(format!("https://{}/roots/0", self.management)).send().await.ok()?;
        Certificate::from_pem(&answer.bytes().await.ok()?).ok()
    }

    /// Where node `number` listens for the authority.
    fn place(&self, number: u8) -> SocketAddr {
        let [a, b] = self.network;
        (Ipv4Addr::new(127, a, b, number), self.asked_port).into()
    }

    /// Lets all names lead to one node.
    async fn lead_to(&self, number: u8) {
        let address = json!({ "ip": self.place(number).ip() });
        let url = format!("http://{}/set-default-ipv4", self.names);
        ask_until("the name server to answer", LIMIT, async || {
            Http::new()
                .post(&url)
                .json(&address)
                .send()
                .await
                .is_ok_and(|answer| answer.status().is_success())
        })
        .await;
    }

    fn set(&self, config: &mut Config, number: u8) {
        config.http.acme_names = vec![NAME.to_owned()];
        config.http.acme_listen = self.place(number);
        config.http.acme_directory = format!("https://{}/dir", self.directory);
        config.http.acme_directory_ca = self.own.certificate.clone();
        config.http.acme_contact = "operator@example.org".to_owned();
    }
}

impl Drop for Pebble {
    fn drop(&mut self) {
        for process in &mut self.processes {
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}

/// The certificate that a node shows to a browser that trusts the authority.
async fn shown(node: &TestNode, root: &Certificate) -> Option<Vec<u8>> {
    let address: SocketAddr = node.host.parse().unwrap();
    let browser =
        Http::with(|builder| builder.tls_certs_only([root.clone()]).resolve(NAME, address).tls_info(true));
    let url = format!("https://{NAME}:{}/livez", address.port());
    let answer = browser.get(url).send().await.ok()?;
    Some(answer.extensions().get::<TlsInfo>()?.peer_certificate()?.to_vec())
}

#[tokio::test(flavor = "multi_thread")]
async fn one_certificate_comes_to_all_nodes_and_is_renewed_whichever_of_them_the_authority_asks() {
    let Some(pebble) = Pebble::start(VALID_SECONDS).await else { return };
    let (root, number) = (pebble.root().await.unwrap(), AtomicU8::new(1));
    let set = |config: &mut Config| pebble.set(config, number.fetch_add(1, Ordering::Relaxed));
    let nodes = TestNode::start_at_once(3, set).await;
    let mut before = None;
    for asked in [2, 3, 1] {
        let mut newest = None;
        ask_until("a new certificate", LIMIT, async || {
            newest = shown(&nodes[0], &root).await;
            newest.is_some() && newest != before
        })
        .await;
        for node in &nodes[1..] {
            ask_until("the same on all nodes", LIMIT, async || {
                let there = shown(node, &root).await;
                there.is_some() && there == shown(&nodes[0], &root).await
            })
            .await;
        }
        before = newest;
        pebble.lead_to(asked).await;
    }

    let browser = Http::with(|builder| builder.redirect(reqwest::redirect::Policy::none()));
    let answer = browser.get(format!("http://{}/?a=b", pebble.place(2))).send().await.unwrap();
    let address = answer.headers()["location"].to_str().unwrap();
    assert!(address.starts_with(&format!("https://{NAME}:")) && address.ends_with("/?a=b"), "{address}");
}

/// Waits until the node shows a certificate of this authority that is not `before`.
async fn another(node: &TestNode, pebble: &Pebble, before: &[u8]) -> Vec<u8> {
    let (root, mut newest) = (pebble.root().await.unwrap(), None);
    ask_until("another certificate", LIMIT, async || {
        newest = shown(node, &root).await.filter(|shown| shown != before);
        newest.is_some()
    })
    .await;
    newest.unwrap()
}

fn public_key(certificate: &[u8]) -> Vec<u8> {
    x509_parser::parse_x509_certificate(certificate).unwrap().1.public_key().raw.to_vec()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_another_authority_and_another_secret_each_bring_a_certificate_with_a_new_key() {
    let Some(staging) = Pebble::start(A_DAY).await else { return };
    let real = Pebble::start(A_DAY).await.unwrap();
    let node = TestNode::start_with(|config| staging.set(config, 1)).await;
    let first = another(&node, &staging, &[]).await;
    Operator::new(node.peer(), LinkClientOptions::default()).request_certificate().await.unwrap();
    let requested = another(&node, &staging, &first).await;

    let node = TestNode::start_in(node.stop().await, |config| real.set(config, 1)).await;
    let trusted = another(&node, &real, &[]).await;

    // At another address, since the node before may still hold its own.
    real.lead_to(2).await;
    let with_secret = |config: &mut Config| {
        real.set(config, 2);
        config.peer.secret = "new".into();
    };
    let node = TestNode::start_in(node.stop().await, with_secret).await;
    let last = another(&node, &real, &trusted).await;

    // While the secret is being changed, the certificate of the old one serves until the next is there.
    let rolling = |config: &mut Config| {
        real.set(config, 3);
        config.peer.secret = "newer\naccept new".into();
    };
    let node = TestNode::start_in(node.stop().await, rolling).await;
    assert_eq!(another(&node, &real, &[]).await, last, "the authority does not reach this address");
    let keys = [first, requested, trusted, last].map(|certificate| public_key(&certificate));
    assert_eq!(std::collections::BTreeSet::from(keys).len(), 4);
}

/// Debian's Pebble gives no advice, so a stand-in shows its directory with an address for that.
#[tokio::test(flavor = "multi_thread")]
async fn a_certificate_is_replaced_when_the_authority_advises_it() {
    let Some(pebble) = Pebble::start(A_DAY).await else { return };
    let directory = pebble.own_http().get(format!("https://{}/dir", pebble.directory)).send().await.unwrap();
    let (directory, is_first): (Value, _) = (directory.json().await.unwrap(), AtomicBool::new(true));
    let mut front = StandIn::start(move |request| {
        let mut answer = directory.clone();
        answer["renewalInfo"] = json!(format!("http://{}/advice", request.header("host")));
        if request.path.starts_with("/advice/") {
            let year = if is_first.swap(false, Ordering::Relaxed) { 2020 } else { 2999 };
            let window = json!({ "start": format!("{year}-01-01T00:00:00Z"), "end": format!("{year}-01-02T00:00:00Z") });
            answer = json!({ "suggestedWindow": window });
        }
        (200, Vec::new(), answer.to_string())
    })
    .await;
    let url = front.url("/dir");
    let _node = TestNode::start_with(|config| {
        pebble.set(config, 1);
        config.http.acme_directory = url;
    })
    .await;
    let mut asked_about = Vec::new();
    while asked_about.len() < 2 {
        asked_about.extend(front.next().await.path.strip_prefix("/advice/").map(str::to_owned));
    }
    assert_ne!(asked_about[0], asked_about[1], "the second certificate is another");
}
