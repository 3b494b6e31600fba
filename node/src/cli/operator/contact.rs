//! Finds a node that answers. Every error says what to do next.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

use madang_actors::room::hot_rooms;
use madang_actors::room::hot_rooms::HotRooms;
use madang_cluster::{
    ClusterError, FormatView, JobReports, NOT_A_MEMBER, NodeRelease, Operator, Overview, ShardUsage,
};
use madang_link::{LinkClientOptions, LinkError};
use madang_rules::meta::{NodeState, TunableValues};
use madang_service::service::backlogs::{self, BacklogAges};
use madang_service::service::operators::AccountRefusal;
use madang_service::service::operators::client::Answered;

use crate::admission::{OverloadReports, request_reports};
use crate::cli::settings::SettingFlags;
use crate::config::address::{host_and_port, reachable};
use crate::config::{Config, ConfigError, UsedSettings};
use crate::serve::{SecretForms, link_client};

/// Flags that say how to reach the cluster.
#[derive(Debug, clap::Args)]
#[command(mut_args = hide_flag_of_serve)]
pub(in crate::cli) struct ContactFlags {
    /// The node to contact, at its peer port [default: peer.listen, then the seeds]
    #[arg(long, value_name = "HOST:PORT")]
    node: Option<String>,

    #[command(flatten)]
    settings: SettingFlags,
}

/// The flags that start a node are taken, so that one line of flags fits all commands, but the help does not list them.
fn hide_flag_of_serve(flag: clap::Arg) -> clap::Arg {
    const OF_SERVE: [&str; 8] = [
        "data_dir",
        "http_listen",
        "peer_listen",
        "peer_advertise",
        "seeds",
        "single",
        "log_filter",
        "log_format",
    ];
    if OF_SERVE.contains(&flag.get_id().as_str()) { flag.hide(true) } else { flag }
}

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub(in crate::cli) enum ContactError {
    /// No address answers.
    #[error("no node answers: {}\n{}", tried.join("; "), advice(tried))]
    NoAnswer {
        /// The addresses, each with the reason.
        tried: Vec<String>,
    },
    /// Something answers at the address but refuses this program.
    #[error(
        "{address} does not accept this command's connection: {why}\nSecret and TLS files come from the same \
         settings as the node's: `--config FILE`, or MADANG_PEER__SECRET"
    )]
    Refused {
        /// The address.
        address: String,
        /// The reason given.
        why: String,
    },
    /// The node cannot answer or decide at the moment.
    #[error("{address} answers: {why}\n`madang status` shows what is missing")]
    Unavailable {
        /// The address.
        address: String,
        /// The reason given.
        why: String,
    },
    /// The node says why it cannot answer yet, and `madang status` would not say more.
    #[error("{address} answers: {why}")]
    Waiting {
        /// The address.
        address: String,
        /// The reason given.
        why: String,
    },
    /// The request conflicts with the state of the cluster.
    #[error("refused: {0}")]
    Conflict(String),
    /// A file named in the settings cannot be used.
    #[error("{0}")]
    Local(String),
}

/// A connection to the cluster: addresses that may answer, the best first.
pub(in crate::cli) struct OperatorContact {
    options: LinkClientOptions,
    /// Options with the cluster's secret as an older release reads it, if that differs.
    older_options: Option<LinkClientOptions>,
    addresses: VecDeque<String>,
}

/// Whether rustls says that one side has refused the other's certificate.
fn is_distrust(why: &str) -> bool {
    why.contains("invalid peer certificate") || why.contains("received fatal alert")
}

fn advice(tried: &[String]) -> &'static str {
    if tried.iter().any(|why| is_distrust(why)) {
        return "A certificate is refused: run `madang config check` here and on the node";
    }
    "Is it running? `--node HOST:PORT` contacts another node, at its peer port (peer.listen)"
}

impl ContactError {
    /// Why a node that runs does not trust this program, or is not trusted by it.
    pub(in crate::cli) fn distrust(self) -> Option<String> {
        match self {
            Self::Refused { why, .. } => Some(why),
            Self::NoAnswer { tried } => tried.into_iter().find(|why| is_distrust(why)),
            _ => None,
        }
    }

    /// Whether the same request may succeed later.
    pub(in crate::cli) fn may_pass(&self) -> bool {
        matches!(self, Self::NoAnswer { .. } | Self::Unavailable { .. } | Self::Waiting { .. })
    }
}

impl ContactFlags {
    /// The settings of this program, for a command that uses the S3-compatible store.
    pub(in crate::cli) fn config(&self) -> anyhow::Result<Config> {
        Ok(self.settings.clone().layers()?.load_for(UsedSettings::Store)?.config)
    }

    /// Where a browser on this machine opens the chat page of the node with these settings.
    pub(in crate::cli) fn local_origin(&self) -> anyhow::Result<String> {
        let http = self.settings.clone().layers()?.load_for(UsedSettings::Peer)?.config.http;
        Ok(format!("{}://{}", http.scheme(), reachable(http.listen)))
    }

    /// Reads the settings and collects the addresses.
    pub(in crate::cli) fn open(self) -> anyhow::Result<OperatorContact> {
        let config = self.settings.layers()?.load_for(UsedSettings::Peer)?.config;
        let addresses = match self.node {
            Some(node) => VecDeque::from([checked(node)?]),
            None => addresses(&config),
        };
        if addresses.is_empty() {
            let why = "peer.listen has no fixed port and there are no seeds: add --node HOST:PORT".to_owned();
            return Err(ConfigError::Invalid(vec![why]).into());
        }
        let SecretForms { plain, older: before, .. } = SecretForms::read(&config)?;
        let before = before.map(|secret| link_client(&config, Some(&secret)));
        Ok(OperatorContact {
            options: link_client(&config, plain.as_ref()),
            older_options: before,
            addresses,
        })
    }
}

/// The addresses of nodes in the settings: this node, then the seeds.
fn addresses(config: &Config) -> VecDeque<String> {
    let peer = &config.peer;
    let listen: SocketAddr = reachable(peer.listen);
    let by_name = !peer.tls_ca.as_os_str().is_empty() && !peer.advertise.is_empty();
    // The certificate is valid for the name that other nodes use.
    let own = if by_name { peer.advertise.clone() } else { listen.to_string() };
    let own = (by_name || listen.port() != 0).then_some(own);
    let mut found = VecDeque::new();
    for address in own.into_iter().chain(peer.seeds.iter().cloned()) {
        if !found.contains(&address) {
            found.push_back(address);
        }
    }
    found
}

fn checked(node: String) -> Result<String, ConfigError> {
    match host_and_port(&node) {
        Ok(_) => Ok(node),
        Err(reason) => Err(ConfigError::Invalid(vec![format!("--node: `{node}` {reason}")])),
    }
}

impl OperatorContact {
    /// The state of the cluster. The nodes it lists are added to the addresses, to be tried if the others stop
    /// answering.
    pub(in crate::cli) async fn overview(&mut self) -> Result<Overview, ContactError> {
        let overview = self.ask(async |node| node.overview().await.map_err(slow_as_unreachable)).await;
        let overview = overview.map_err(without_advice)?;
        for node in overview.nodes.iter().filter(|node| !node.peer.is_empty()) {
            if !self.addresses.contains(&node.peer) {
                self.addresses.push_back(node.peer.clone());
            }
        }
        Ok(overview)
    }

    /// The node that answers, for many requests to the same one.
    pub(in crate::cli) async fn node(&mut self) -> Result<Operator, ContactError> {
        self.ask(async |node| node.format().await.map(|_| node)).await
    }

    /// The `limit` busiest rooms, hot ones first.
    pub(in crate::cli) async fn rooms(&mut self, limit: usize) -> Result<HotRooms, ContactError> {
        self.ask(async |node| hot_rooms::ask(&node, limit).await).await
    }

    /// Makes a node drain, leave or serve again.
    pub(in crate::cli) async fn set_state(
        &mut self,
        node: u64,
        state: NodeState,
    ) -> Result<(), ContactError> {
        self.ask(async |asked| asked.set_state(node, state).await).await
    }

    /// Has shards split until there are so many.
    pub(in crate::cli) async fn want_shards(&mut self, shards: u16) -> Result<(), ContactError> {
        self.ask(async |node| node.want_shards(shards).await).await
    }

    /// Has shards led in a region; empty: anywhere.
    pub(in crate::cli) async fn lead_in(&mut self, region: &str) -> Result<(), ContactError> {
        self.ask(async |node| node.lead_in(region).await).await
    }

    /// How large and how busy the shards are.
    pub(in crate::cli) async fn shard_usage(&mut self) -> Result<BTreeMap<u16, ShardUsage>, ContactError> {
        self.ask(async |node| node.shard_usage().await).await
    }

    /// Lets the credentials work that a restore has brought back.
    pub(in crate::cli) async fn confirm_credentials(&mut self) -> Result<(), ContactError> {
        self.ask(async |node| node.confirm_credentials().await).await
    }

    /// Removes a dead node.
    pub(in crate::cli) async fn remove(&mut self, node: u64) -> Result<(), ContactError> {
        self.ask(async |asked| asked.remove(node).await).await
    }

    /// The format that the cluster writes, and what prevents a switch to the newest one.
    pub(in crate::cli) async fn format(&mut self) -> Result<FormatView, ContactError> {
        self.ask(async |node| node.format().await).await
    }

    /// The release of the node at this address.
    pub(in crate::cli) async fn release_at(&self, address: &str) -> Result<NodeRelease, ContactError> {
        self.only(address).ask(async |node| node.release().await).await
    }

    /// The background jobs of the node at this address.
    pub(in crate::cli) async fn jobs_at(&self, address: &str) -> Result<JobReports, ContactError> {
        self.only(address).ask(async |node| backlogs::request_jobs(&node).await).await
    }

    /// The backlogs of the node at this address.
    pub(in crate::cli) async fn backlogs_at(&self, address: &str) -> Result<BacklogAges, ContactError> {
        self.only(address).ask(async |node| backlogs::request(&node).await).await
    }

    /// What the node at this address knows of overload.
    pub(in crate::cli) async fn overload_at(&self, address: &str) -> Result<OverloadReports, ContactError> {
        self.only(address).ask(async |node| request_reports(&node).await).await
    }

    /// A contact that tries no other address.
    fn only(&self, address: &str) -> Self {
        let (options, older_options) = (self.options.clone(), self.older_options.clone());
        Self { options, older_options, addresses: [address.to_owned()].into() }
    }

    /// Switches the cluster to a newer format.
    pub(in crate::cli) async fn switch_format(&mut self, to: u32) -> Result<(), ContactError> {
        self.ask(async |node| node.switch_format(to).await).await
    }

    /// Changes the settings of the running cluster.
    pub(in crate::cli) async fn tune(&mut self, values: &TunableValues) -> Result<(), ContactError> {
        self.ask(async |node| node.tune(values.clone()).await).await
    }

    /// Asks about accounts. A refusal says what to do.
    pub(in crate::cli) async fn account<T>(
        &mut self,
        question: impl AsyncFn(Operator) -> Answered<T>,
    ) -> Result<T, ContactError> {
        self.ask(question).await?.map_err(|refusal| ContactError::Conflict(refusal_text(refusal)))
    }

    /// Moves an address to the end of the list, because its node is about to stop.
    pub(in crate::cli) fn ask_last(&mut self, address: &str) {
        if let Some(at) = self.addresses.iter().position(|known| known == address) {
            let known = self.addresses.remove(at);
            self.addresses.extend(known);
        }
    }

    /// Tries one address after another. The one that answers is tried first from then on.
    async fn ask<T>(
        &mut self,
        question: impl AsyncFn(Operator) -> Result<T, ClusterError>,
    ) -> Result<T, ContactError> {
        let mut tried = Vec::new();
        for at in 0..self.addresses.len() {
            let Some(address) = self.addresses.get(at).cloned() else { break };
            let mut asked = question(Operator::new(address.clone(), self.options.clone())).await;
            let is_refused = matches!(asked, Err(ClusterError::Link(LinkError::Refused { .. })));
            if is_refused && let Some(before) = &self.older_options {
                asked = question(Operator::new(address.clone(), before.clone())).await;
            }
            match asked {
                Ok(answer) => {
                    self.addresses.swap(0, at);
                    return Ok(answer);
                }
                Err(ClusterError::Link(LinkError::Unreachable { why, .. })) => {
                    tried.push(format!("{address} ({why})"));
                }
                Err(error) => return Err(failure(address, error)),
            }
        }
        Err(ContactError::NoAnswer { tried })
    }
}

/// For a request that changes nothing: after a node that is too slow, the next one is asked.
fn slow_as_unreachable(error: ClusterError) -> ClusterError {
    let ClusterError::Timeout { after_ms } = error else { return error };
    let why = format!("no response within {} s", after_ms / 1_000);
    ClusterError::Link(LinkError::Unreachable { address: String::new(), why })
}

/// For a failure of what `madang status` itself asks.
fn without_advice(error: ContactError) -> ContactError {
    match error {
        ContactError::Unavailable { address, why } => ContactError::Waiting { address, why },
        other => other,
    }
}

fn refusal_text(refusal: AccountRefusal) -> String {
    match refusal {
        AccountRefusal::NoUser(user) => {
            format!(
                "there is no user {user}; `madang user list` shows all accounts, `madang user list TEXT` searches"
            )
        }
        AccountRefusal::OfStaff(user) => {
            format!("{user} is on the staff; `madang user admin {user} none` takes the role away first")
        }
        AccountRefusal::InSettings(user) => {
            format!(
                "the settings make {user} an admin; remove the name from safety.admins on all nodes first"
            )
        }
        AccountRefusal::Other(why) => why,
    }
}

fn failure(address: String, error: ClusterError) -> ContactError {
    match error {
        ClusterError::Misfit(why) => ContactError::Conflict(why),
        ClusterError::Link(LinkError::Refused { why }) => ContactError::Refused { address, why },
        ClusterError::Link(LinkError::Tls { why }) => ContactError::Local(why),
        ClusterError::Unavailable { why } if why.starts_with(NOT_A_MEMBER) => {
            ContactError::Waiting { address, why }
        }
        ClusterError::Unavailable { why } => ContactError::Unavailable { address, why },
        other => ContactError::Unavailable { address, why: other.to_string() },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Peer;

    fn found(peer: Peer) -> Vec<String> {
        addresses(&Config { peer, ..Config::default() }).into()
    }

    #[test]
    fn this_node_is_asked_first_then_the_seeds() {
        let seeds = vec!["a:7400".to_owned(), "127.0.0.1:7400".to_owned()];
        let listen = "0.0.0.0:7400".parse().unwrap();
        assert_eq!(found(Peer { listen, seeds, ..Peer::default() }), ["127.0.0.1:7400", "a:7400"]);
        let listen = "127.0.0.1:0".parse().unwrap();
        assert!(found(Peer { listen, ..Peer::default() }).is_empty());
    }

    #[test]
    fn under_tls_a_node_is_asked_by_its_name() {
        let peer =
            Peer { tls_ca: "ca.pem".into(), advertise: "a.example:7400".to_owned(), ..Peer::default() };
        assert_eq!(found(peer), ["a.example:7400"]);
    }

    #[test]
    fn whoever_goes_is_asked_last() {
        let addresses = ["a:1", "b:1", "c:1"].map(str::to_owned).into();
        let mut contact =
            OperatorContact { options: LinkClientOptions::default(), older_options: None, addresses };
        contact.ask_last("a:1");
        contact.ask_last("nobody:1");
        assert_eq!(contact.addresses, ["b:1", "c:1", "a:1"]);
    }

    #[test]
    fn when_nobody_answers_every_address_is_named() {
        let addresses = ["127.0.0.1:1", "127.0.0.1:2"].map(str::to_owned).into();
        let mut contact =
            OperatorContact { options: LinkClientOptions::default(), older_options: None, addresses };
        let said = super::super::wait(async { Ok(contact.overview().await?) }).unwrap_err().to_string();
        for part in ["no node answers: 127.0.0.1:1 (", "; 127.0.0.1:2 (", "--node HOST:PORT"] {
            assert!(said.contains(part), "{said}");
        }
    }

    #[test]
    fn a_status_that_fails_does_not_advise_itself() {
        let slow = slow_as_unreachable(ClusterError::Timeout { after_ms: 10_000 });
        assert!(
            matches!(slow, ClusterError::Link(LinkError::Unreachable { why, .. }) if why.contains("10 s"))
        );
        let busy = failure("a:1".to_owned(), ClusterError::Unavailable { why: "busy".to_owned() });
        assert_eq!(without_advice(busy).to_string(), "a:1 answers: busy");
    }

    #[test]
    fn a_wrong_address_is_a_wrong_argument() {
        assert!(checked("here".to_owned()).unwrap_err().to_string().contains("--node: `here` has no port"));
    }
}
