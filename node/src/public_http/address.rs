//! Which addresses are public.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use ipnet::{Ipv4Net, Ipv6Net};
use url::Host;

use crate::config::address::{host, host_of};

/// What is not public in IPv4. Source: the IANA registry of special-purpose addresses, and multicast.
const RESERVED_V4: &[Ipv4Net] = &[
    v4([0, 0, 0, 0], 8),
    v4([10, 0, 0, 0], 8),
    // Shared by the customers of a provider (RFC 6598).
    v4([100, 64, 0, 0], 10),
    v4([127, 0, 0, 0], 8),
    v4([169, 254, 0, 0], 16),
    v4([172, 16, 0, 0], 12),
    v4([192, 0, 0, 0], 24),
    v4([192, 0, 2, 0], 24),
    v4([192, 88, 99, 0], 24),
    v4([192, 168, 0, 0], 16),
    v4([198, 18, 0, 0], 15),
    v4([198, 51, 100, 0], 24),
    v4([203, 0, 113, 0], 24),
    v4([224, 0, 0, 0], 3),
];

/// Where networks with IPv6 only reach the hosts of IPv4, whose addresses are the last 32 bits (RFC 6052).
const TRANSLATED_V4: Ipv6Net = v6([0x64, 0xff9b, 0], 96);

/// The public part of IPv6. Outside are loopback, link-local and unique local addresses, and `::ffff:0:0/96`.
const PUBLIC_V6: Ipv6Net = v6([0x2000, 0, 0], 3);

/// What is not public in that part.
const RESERVED_V6: &[Ipv6Net] = &[
    // Protocols, Teredo among them, which holds an address of IPv4.
    v6([0x2001, 0, 0], 23),
    v6([0x2001, 0xdb8, 0], 32),
    // 6to4, which holds one too.
    v6([0x2002, 0, 0], 16),
    v6([0x3fff, 0, 0], 20),
];

const fn v4([a, b, c, d]: [u8; 4], prefix: u8) -> Ipv4Net {
    Ipv4Net::new_assert(Ipv4Addr::new(a, b, c, d), prefix)
}

const fn v6([a, b, c]: [u16; 3], prefix: u8) -> Ipv6Net {
    Ipv6Net::new_assert(Ipv6Addr::new(a, b, c, 0, 0, 0, 0, 0), prefix)
}

/// Whether everybody on the internet reaches the same host at this address.
pub(crate) fn is_public(ip: IpAddr) -> bool {
    match ip {
        IpAddr::V4(ip) => !RESERVED_V4.iter().any(|net| net.contains(&ip)),
        IpAddr::V6(ip) if TRANSLATED_V4.contains(&ip) => {
            let [.., a, b, c, d] = ip.octets();
            is_public([a, b, c, d].into())
        }
        IpAddr::V6(ip) => PUBLIC_V6.contains(&ip) && !RESERVED_V6.iter().any(|net| net.contains(&ip)),
    }
}

/// The hosts that may be private because the settings name them, each with its port. `None`: all ports.
#[derive(Debug)]
pub(super) struct AllowedHosts(Vec<(Host, Option<u16>)>);

impl AllowedHosts {
    /// Entries that are no hosts are left out; the node warns of them when it starts.
    pub(super) fn new(entries: &[String]) -> Self {
        Self(entries.iter().filter_map(|entry| private_host(entry).ok()).collect())
    }

    /// Whether the settings name this host with this port, or with all.
    pub(super) fn is_open(&self, host: &Host, port: Option<u16>) -> bool {
        self.ports(host).any(|open| open.is_none() || open == port)
    }

    /// Whether the settings have this name, with whatever port.
    pub(super) fn is_name(&self, name: &str) -> bool {
        self.ports(&Host::Domain(name.to_owned())).next().is_some()
    }

    /// Whether any name may lead to this address. Who resolves a name does not know the port.
    pub(super) fn allow(&self, ip: IpAddr) -> bool {
        is_public(ip) || self.is_open(&host_of(ip), None)
    }

    fn ports(&self, host: &Host) -> impl Iterator<Item = Option<u16>> {
        let host = match host {
            Host::Domain(name) => Host::Domain(name.trim_end_matches('.').to_lowercase()),
            address => address.clone(),
        };
        self.0.iter().filter(move |(named, _)| *named == host).map(|(_, port)| *port)
    }
}

/// Reads an entry of `safety.private_hosts`. Errors: a sentence for the operator.
pub(crate) fn private_host(entry: &str) -> Result<(Host, Option<u16>), String> {
    host(entry).ok_or_else(|| {
        format!("safety.private_hosts: `{entry}` is no host such as `ci.internal` or `10.0.0.7:8080`")
    })
}
