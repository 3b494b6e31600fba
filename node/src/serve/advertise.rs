//! The addresses at which others reach this node if the settings do not name them. For other nodes it is the
//! listen address, or the seed that belongs to this machine. For clients it is the listen address, or none.

use std::net::{IpAddr, SocketAddr, ToSocketAddrs, UdpSocket};

use crate::config::address::host_and_port;
use crate::config::{Config, Http, Peer};

/// The error if no such address can be found.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "peer.listen {listen} means every address of this machine, which other nodes cannot use, and {found}: set \
     peer.advertise to the host:port at which they reach this one"
)]
pub struct NoAdvertiseAddress {
    listen: SocketAddr,
    found: &'static str,
}

/// `host:port` for other nodes. Empty if the system picks the port.
pub(super) fn for_nodes(peer: &Peer) -> Result<String, NoAdvertiseAddress> {
    find(peer, is_this_machine)
}

/// The address for clients of a node that listens at `bound`. Empty if it is unknown: clients must not get an
/// address that means another machine to them.
pub(super) fn for_clients_of(config: &Config, bound: SocketAddr) -> String {
    let Config { http, peer, gateway, .. } = config;
    let is_loopback = |seed: &String| {
        let host = seed.rsplit_once(':').map_or("", |(host, _)| host.trim_matches(['[', ']']));
        host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
    };
    // Nobody dials a gateway, so only its seeds tell whether the cluster has other machines.
    let is_elsewhere = gateway.enabled && bound.ip().is_loopback() && !peer.seeds.iter().all(is_loopback);
    if is_elsewhere && http.advertise.is_empty() { String::new() } else { for_clients(http, peer, bound) }
}

fn for_clients(http: &Http, peer: &Peer, bound: SocketAddr) -> String {
    let is_elsewhere = bound.ip().is_loopback() && !peer.listen.ip().is_loopback();
    let address = match http.advertise.as_str() {
        "" if bound.ip().is_unspecified() || is_elsewhere => return String::new(),
        "" => bound.to_string(),
        advertised => advertised.to_owned(),
    };
    // Without a scheme, an address means plain HTTP.
    if http.has_tls() && !address.contains("://") { format!("https://{address}") } else { address }
}

fn find(peer: &Peer, is_here: impl Fn(&str) -> bool) -> Result<String, NoAdvertiseAddress> {
    let Peer { listen, advertise, seeds, .. } = peer;
    if !advertise.is_empty() {
        return Ok(advertise.clone());
    }
    if listen.port() == 0 {
        return Ok(String::new());
    }
    if !listen.ip().is_unspecified() {
        return Ok(listen.to_string());
    }
    let same_port = |seed: &&String| host_and_port(seed).is_ok_and(|(_, port)| port == listen.port());
    let here: Vec<&String> = seeds.iter().filter(same_port).filter(|seed| is_here(seed)).collect();
    match here.as_slice() {
        [seed] => Ok((*seed).clone()),
        [] => Err(NoAdvertiseAddress { listen: *listen, found: "none of peer.seeds is this machine" }),
        _ => {
            Err(NoAdvertiseAddress { listen: *listen, found: "more than one of peer.seeds is this machine" })
        }
    }
}

/// Whether the address behind `host:port` belongs to this machine: only then can a socket be bound to it.
fn is_this_machine(seed: &str) -> bool {
    // A name that cannot be resolved belongs to another node.
    let mut addresses = seed.to_socket_addrs().into_iter().flatten();
    addresses.any(|address| UdpSocket::bind((address.ip(), 0)).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peer(listen: &str, seeds: &[&str]) -> Peer {
        let seeds = seeds.iter().map(|seed| (*seed).to_owned()).collect();
        Peer { listen: listen.parse().unwrap(), seeds, ..Peer::default() }
    }

    #[test]
    fn a_node_is_found_where_it_says_or_where_it_listens() {
        assert_eq!(for_nodes(&peer("10.0.0.1:7400", &[])).unwrap(), "10.0.0.1:7400");
        let said = Peer { advertise: "a:1".to_owned(), ..peer("0.0.0.0:7400", &[]) };
        assert_eq!(for_nodes(&said).unwrap(), "a:1");
        assert_eq!(for_nodes(&peer("0.0.0.0:0", &[])).unwrap(), "");
    }

    #[test]
    fn a_node_that_listens_everywhere_finds_itself_among_the_seeds() {
        let everywhere = peer("0.0.0.0:7400", &["a:7400", "b:7400", "b:7401"]);
        assert_eq!(find(&everywhere, |seed| seed.starts_with('b')).unwrap(), "b:7400");
        let none = find(&everywhere, |_| false).unwrap_err().to_string();
        assert!(none.contains("none of peer.seeds is this machine: set peer.advertise"), "{none}");
        let two = find(&everywhere, |_| true).unwrap_err().to_string();
        assert!(two.contains("more than one"), "{two}");
    }

    #[test]
    fn clients_are_told_no_address_that_is_another_machine_to_them() {
        let told = |listen: &str, advertise: &str, peers: &str| {
            let http = Http { advertise: advertise.to_owned(), ..Http::default() };
            for_clients(&http, &peer(peers, &[]), listen.parse().unwrap())
        };
        let here = "127.0.0.1:7400";
        assert_eq!(told("10.0.0.1:80", "", "10.0.0.1:7400"), "10.0.0.1:80");
        assert_eq!(told("0.0.0.0:80", "", here), "");
        assert_eq!(told("[::]:80", "", here), "");
        assert_eq!(told("0.0.0.0:80", "https://a.example", here), "https://a.example");
        assert_eq!(told("127.0.0.1:80", "", here), "127.0.0.1:80", "the whole cluster is on this machine");
        assert_eq!(told("127.0.0.1:80", "", "10.0.0.1:7400"), "", "behind a proxy, which nobody named");
    }

    #[test]
    fn a_gateway_on_loopback_is_recommended_only_in_a_cluster_on_this_machine() {
        let told = |seeds: &[&str]| {
            let mut config = Config { peer: peer("127.0.0.1:7400", seeds), ..Config::default() };
            config.gateway.enabled = true;
            for_clients_of(&config, "127.0.0.1:80".parse().unwrap())
        };
        assert_eq!(told(&["127.0.0.1:1", "localhost:2", "[::1]:3"]), "127.0.0.1:80");
        assert_eq!(told(&["node-1.example:7400"]), "");
    }

    #[test]
    fn clients_are_told_that_tls_is_spoken() {
        let told = |advertise: &str| {
            let (advertise, tls_certificate) = (advertise.to_owned(), "cert.pem".into());
            let http = Http { advertise, tls_certificate, ..Http::default() };
            for_clients(&http, &peer("10.0.0.1:7400", &[]), "10.0.0.1:7300".parse().unwrap())
        };
        assert_eq!(told(""), "https://10.0.0.1:7300");
        assert_eq!(told("chat-1.example:443"), "https://chat-1.example:443");
        assert_eq!(told("https://chat-1.example"), "https://chat-1.example");
    }

    #[test]
    fn this_machine_knows_itself() {
        assert!(is_this_machine("127.0.0.1:7400"));
        // TEST-NET-1 (RFC 5737), which belongs to nobody.
        assert!(!is_this_machine("192.0.2.1:7400"));
        assert!(!is_this_machine("no-such-host.invalid:7400"));
    }
}
