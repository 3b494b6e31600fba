//! The client address for rate limits and logs: the address of the connection, or the one that a trusted proxy
//! reports.
//!
//! A proxy on this machine is trusted without a setting, or all its clients would share one limit.

use std::borrow::Cow;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::str::FromStr;
use std::sync::Arc;

use actix_http::RequestHead;
use actix_http::header::{self, HeaderMap, HeaderName};
use ipnet::IpNet;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::forwarded::{Hops, forwarded, x_forwarded_for};
use super::this_machine::is_from_this_machine;

/// Many configurations of nginx set only this header.
const X_REAL_IP: HeaderName = HeaderName::from_static("x-real-ip");

/// An address or a network of trusted proxies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ProxyNetwork(IpNet);

/// The error for a text that is neither an address nor a network.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is neither an address nor a network: write it like 10.0.0.7, 10.0.0.0/8 or 2001:db8::/32")]
pub struct NotANetwork(String);

impl FromStr for ProxyNetwork {
    type Err = NotANetwork;

    fn from_str(text: &str) -> Result<Self, NotANetwork> {
        let text = text.trim();
        let network =
            text.parse::<IpNet>().or_else(|_| text.parse::<IpAddr>().map(|ip| ip.to_canonical().into()));
        network.map(|network| Self(network.trunc())).map_err(|_| NotANetwork(text.to_owned()))
    }
}

impl fmt::Display for ProxyNetwork {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.prefix_len() == self.0.max_prefix_len() { self.0.addr().fmt(f) } else { self.0.fmt(f) }
    }
}

impl Serialize for ProxyNetwork {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for ProxyNetwork {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        String::deserialize(from)?.parse().map_err(de::Error::custom)
    }
}

/// The address of a client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClientAddress {
    /// The address of the connection: no trusted proxy reports another one.
    Peer(IpAddr),
    /// The address that a trusted proxy reports, or a proxy's own address if it reports none that counts.
    Forwarded(IpAddr),
}

impl ClientAddress {
    /// The address.
    pub fn ip(self) -> IpAddr {
        match self {
            Self::Peer(ip) | Self::Forwarded(ip) => ip,
        }
    }

    /// Whether the request has a loopback address, a local host name and no header of a proxy.
    pub fn is_this_machine(self) -> bool {
        matches!(self, Self::Peer(ip) if ip.to_canonical().is_loopback())
    }
}

/// What counts as one client: an IPv4 address, or a /64 network of IPv6, since a client with one address there can use all.
pub(crate) fn counted_address(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => {
            let [a, b, c, d, ..] = v6.segments();
            IpAddr::V6(Ipv6Addr::new(a, b, c, d, 0, 0, 0, 0))
        }
        v4 @ IpAddr::V4(_) => v4,
    }
}

impl fmt::Display for ClientAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.ip().fmt(f)
    }
}

/// The proxies whose forwarding headers are trusted: those of the settings, and any on this machine. Clones share the list.
#[derive(Debug, Clone, Default)]
pub struct TrustedProxies(Arc<[ProxyNetwork]>);

impl TrustedProxies {
    /// Creates the list from the settings.
    pub fn new(networks: &[ProxyNetwork]) -> Self {
        Self(networks.into())
    }

    /// The address of the client that sent this request.
    pub fn client(&self, request: &RequestHead) -> ClientAddress {
        let peer = request.peer_addr.map_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED), |peer| peer.ip());
        let client = self.client_behind(peer, request.headers());
        if client.is_this_machine() && !is_from_this_machine(request) {
            return ClientAddress::Forwarded(peer);
        }
        client
    }

    /// The address of the client behind a request that came from `peer` with `headers`. This is the nearest
    /// forwarded address that does not belong to a trusted proxy, since everything before it can be forged. If
    /// all belong to trusted proxies, it is the farthest.
    ///
    /// A proxy that writes one header may pass on a forged value of another. If they disagree, none counts.
    fn client_behind(&self, peer: IpAddr, headers: &HeaderMap) -> ClientAddress {
        if !self.trust(peer) {
            return ClientAddress::Peer(peer);
        }
        let mut reported = Vec::new();
        if let Some(hops) = forwarded(lines(headers, &header::FORWARDED).iter().map(AsRef::as_ref)) {
            reported.push(self.nearest(hops));
        }
        if let Some(hops) = listed_hops(headers, &header::X_FORWARDED_FOR) {
            reported.push(self.nearest(hops));
        }
        // A proxy of the settings must write one of the other two, and may name the proxy before it in this one.
        if !self.is_listed(peer)
            && let Some(hops) = listed_hops(headers, &X_REAL_IP)
            && let Some(client) = self.nearest(hops)
            && !self.trust(client)
        {
            reported.push(Some(client));
        }
        reported.dedup();
        match reported.as_slice() {
            [] => ClientAddress::Peer(peer),
            [Some(client)] => ClientAddress::Forwarded(*client),
            _ => ClientAddress::Forwarded(peer),
        }
    }

    fn nearest(&self, hops: Hops) -> Option<IpAddr> {
        let mut farthest = None;
        for hop in hops.into_iter().rev() {
            let address = hop?;
            if !self.trust(address) {
                return Some(address);
            }
            farthest = Some(address);
        }
        farthest
    }

    fn trust(&self, address: IpAddr) -> bool {
        address.to_canonical().is_loopback() || self.is_listed(address)
    }

    fn is_listed(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.0.contains(&address))
    }
}

/// The addresses in a header of the form of `X-Forwarded-For`.
fn listed_hops(headers: &HeaderMap, name: &HeaderName) -> Option<Hops> {
    x_forwarded_for(lines(headers, name).iter().map(AsRef::as_ref))
}

/// The values of a header. Several lines mean the same as one line with commas (RFC 9110, section 5.3).
fn lines<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Vec<Cow<'a, str>> {
    headers.get_all(name).map(|line| String::from_utf8_lossy(line.as_bytes())).collect()
}

#[cfg(test)]
mod tests {
    use actix_http::header::HeaderValue;
    use proptest::prelude::*;

    use super::*;

    const FORWARDED: &str = "forwarded";
    const USUAL: &str = "x-forwarded-for";

    fn proxies(networks: &[&str]) -> TrustedProxies {
        TrustedProxies::new(&networks.iter().map(|text| text.parse().unwrap()).collect::<Vec<_>>())
    }

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn client(proxies: &TrustedProxies, peer: &str, said: &[(&'static str, &str)]) -> ClientAddress {
        let mut headers = HeaderMap::new();
        for (name, line) in said {
            headers.append(HeaderName::from_static(name), HeaderValue::from_bytes(line.as_bytes()).unwrap());
        }
        proxies.client_behind(ip(peer), &headers)
    }

    #[test]
    fn only_the_word_of_trusted_proxies_counts() {
        let said = [(USUAL, "203.0.113.5"), (FORWARDED, "for=203.0.113.5")];
        let none = TrustedProxies::default();
        assert_eq!(client(&none, "10.0.0.1", &said), ClientAddress::Peer(ip("10.0.0.1")));
        let some = proxies(&["10.0.0.1", "2001:db8::/32"]);
        assert_eq!(client(&some, "10.0.0.2", &said), ClientAddress::Peer(ip("10.0.0.2")));
        for peer in ["10.0.0.1", "::ffff:10.0.0.1", "2001:db8::7"] {
            assert_eq!(client(&some, peer, &said), ClientAddress::Forwarded(ip("203.0.113.5")), "{peer}");
        }
        assert_eq!(client(&some, "10.0.0.1", &[]), ClientAddress::Peer(ip("10.0.0.1")), "it says nothing");
    }

    #[test]
    fn a_proxy_on_this_machine_is_believed_unless_its_headers_disagree() {
        let rows: &[(&[(&'static str, &str)], &str)] = &[
            (&[(USUAL, "6.6.6.6, 203.0.113.5")], "203.0.113.5"),
            (&[("x-real-ip", "203.0.113.5")], "203.0.113.5"),
            (&[(USUAL, "203.0.113.5, 127.0.0.1"), ("x-real-ip", "127.0.0.1")], "203.0.113.5"),
            (&[(USUAL, "6.6.6.6"), ("x-real-ip", "203.0.113.5")], "::1"),
        ];
        for (said, expected) in rows {
            let told = client(&TrustedProxies::default(), "::1", said);
            assert_eq!(told, ClientAddress::Forwarded(ip(expected)), "{said:?}");
        }
    }

    #[test]
    fn the_nearest_address_that_is_no_proxy_is_the_clients() {
        let ours = proxies(&["10.0.0.0/8", "127.0.0.1"]);
        let rows: &[(&[(&'static str, &str)], &str)] = &[
            (&[(USUAL, "6.6.6.6, 203.0.113.5, 10.0.0.2")], "203.0.113.5"),
            (&[(USUAL, "6.6.6.6"), (USUAL, "203.0.113.5"), (USUAL, "10.0.0.2, 10.0.0.3")], "203.0.113.5"),
            (&[(USUAL, "rubbish, 203.0.113.5")], "203.0.113.5"),
            (&[(USUAL, "10.0.0.9, 10.0.0.2")], "10.0.0.9"),
            (&[(USUAL, "203.0.113.5:4711, [::ffff:10.0.0.2]:80")], "203.0.113.5"),
            (&[(FORWARDED, "for=6.6.6.6, for=203.0.113.5;proto=https, for=10.0.0.2")], "203.0.113.5"),
            (&[(FORWARDED, r#"For="[2001:db8::5]:4711";by=10.0.0.2"#)], "2001:db8::5"),
            (&[(FORWARDED, "for=203.0.113.5"), (USUAL, "203.0.113.5, 10.0.0.2")], "203.0.113.5"),
        ];
        for (said, expected) in rows {
            assert_eq!(client(&ours, "127.0.0.1", said), ClientAddress::Forwarded(ip(expected)), "{said:?}");
        }
    }

    #[test]
    fn where_a_proxy_does_not_say_who_asks_its_own_address_counts() {
        let ours = proxies(&["127.0.0.0/8"]);
        let rows: &[&[(&'static str, &str)]] = &[
            &[(USUAL, "unknown")],
            &[(USUAL, "203.0.113.5, nobody")],
            &[(USUAL, "203.0.113.5, é")],
            &[(FORWARDED, "for=_hidden")],
            &[(FORWARDED, "proto=https")],
            &[(FORWARDED, r#"for="203.0.113.5"#)],
            // A forged header that the proxy passed on together with its own.
            &[(FORWARDED, "for=6.6.6.6"), (USUAL, "203.0.113.5")],
        ];
        for said in rows {
            let told = client(&ours, "127.0.0.1", said);
            assert_eq!(told, ClientAddress::Forwarded(ip("127.0.0.1")), "{said:?}");
            assert!(!told.is_this_machine(), "whoever is behind a proxy is not this machine");
        }
        assert!(client(&ours, "127.0.0.1", &[]).is_this_machine());
    }

    #[test]
    fn networks_are_written_as_people_write_them() {
        for (text, shown) in [
            ("10.0.0.7", "10.0.0.7"),
            (" 10.1.2.3/8 ", "10.0.0.0/8"),
            ("::1", "::1"),
            ("::ffff:10.0.0.7", "10.0.0.7"),
            ("2001:db8::1/32", "2001:db8::/32"),
        ] {
            assert_eq!(text.parse::<ProxyNetwork>().unwrap().to_string(), shown);
        }
        for text in ["", "10.0.0.0/40", "proxy.example", "10.0.0.1:80", "10.*"] {
            let wrong = text.parse::<ProxyNetwork>().unwrap_err().to_string();
            assert!(wrong.contains(&format!("`{text}`")) && wrong.contains("10.0.0.0/8"), "{wrong}");
        }
    }

    fn any_ip() -> impl Strategy<Value = IpAddr> {
        any::<IpAddr>().prop_map(|ip| ip.to_canonical()).prop_filter("a client", |ip| !ip.is_loopback())
    }

    proptest! {
        /// Proxies append to what the client sent.
        #[test]
        fn nothing_that_a_client_writes_changes_its_address(
            forged in proptest::collection::vec("[ -~]{0,40}", 0..4),
            real in any_ip(),
            standard in any::<bool>(),
        ) {
            let proxy = ip("192.0.2.1");
            prop_assume!(real != proxy);
            let ours = TrustedProxies::new(&["192.0.2.1".parse().unwrap()]);
            let name = if standard { FORWARDED } else { USUAL };
            let added = match (standard, real) {
                (true, IpAddr::V6(real)) => format!("for=\"[{real}]\""),
                (true, real) => format!("for={real}"),
                (false, real) => real.to_string(),
            };
            let mut lines: Vec<(&'static str, String)> = forged.iter().map(|line| (name, line.clone())).collect();
            match lines.last_mut() {
                // Some proxies append to the last line, others add a line of their own.
                Some((_, last)) if forged.len() > 1 => *last = format!("{last}, {added}"),
                _ => lines.push((name, added)),
            }
            let lines: Vec<_> = lines.iter().map(|(name, line)| (*name, line.as_str())).collect();
            let told = client(&ours, "192.0.2.1", &lines);
            // At worst the client is counted together with the proxy.
            prop_assert!([real, proxy].contains(&told.ip()), "{told:?}");
        }
    }
}
