//! Checks the settings of the port for other nodes.

use crate::config::address::host_and_port;
use crate::config::section::{GatewaySettings, Peer};

/// All errors, each as a sentence that says what to do.
pub(super) fn errors(peer: &Peer) -> Vec<String> {
    let mut wrong: Vec<String> = peer.seeds.iter().filter_map(|seed| seed_error(seed)).collect();
    wrong.extend(advertise_error(&peer.advertise));
    wrong.extend(secret_error(peer));
    wrong.extend(tls_error(peer));
    if needs_advertise(peer) {
        wrong.push(format!(
            "peer.listen {} means every address of this machine, which other nodes cannot use: set \
             peer.advertise to the host:port at which they reach this one",
            peer.listen
        ));
    }
    wrong
}

/// A gateway forms no cluster, and remembers none.
pub(super) fn gateway_error(gateway: &GatewaySettings, peer: &Peer) -> Option<String> {
    let why = "a gateway needs peer.seeds (--seeds): the host:port of some nodes of its cluster";
    (gateway.enabled && peer.seeds.is_empty()).then(|| why.to_owned())
}

/// Checks an address that other nodes get to know, if it is set.
fn advertise_error(address: &str) -> Option<String> {
    if address.is_empty() {
        return None;
    }
    let reason = host_and_port(address).err()?;
    Some(format!("peer.advertise: `{address}` {reason}"))
}

fn seed_error(seed: &str) -> Option<String> {
    let reason = host_and_port(seed).err()?;
    Some(format!("peer.seeds: `{seed}` {reason}"))
}

/// Beyond loopback a secret is required: whoever can reach the port could take part in the cluster.
fn secret_error(peer: &Peer) -> Option<String> {
    let in_file = !peer.secret_file.as_os_str().is_empty();
    if peer.secret.is_set() && in_file {
        return Some("peer.secret and peer.secret_file are both set: keep one of them".to_owned());
    }
    let open = !peer.listen.ip().is_loopback() && !peer.secret.is_set() && !in_file;
    open.then(|| {
        format!(
            "peer.listen {} can be reached from other machines: it needs peer.secret or peer.secret_file, the \
             same on every node (`openssl rand -hex 32` makes one)",
            peer.listen
        )
    })
}

fn tls_error(peer: &Peer) -> Option<String> {
    let files = [
        ("peer.tls_certificate", &peer.tls_certificate),
        ("peer.tls_key", &peer.tls_key),
        ("peer.tls_ca", &peer.tls_ca),
    ];
    let (missing, given): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|(_, file)| file.as_os_str().is_empty());
    let names =
        |files: Vec<(&'static str, _)>| files.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(" and ");
    (!missing.is_empty() && !given.is_empty()).then(|| {
        format!(
            "TLS between nodes needs all three files or none: set {}, missing {}",
            names(given),
            names(missing)
        )
    })
}

/// Whether `peer.advertise` is required. With seeds, the node finds its own address among them when it starts.
fn needs_advertise(peer: &Peer) -> bool {
    peer.listen.ip().is_unspecified() && peer.advertise.is_empty() && peer.seeds.is_empty()
}
