//! Parses hosts, URLs, `host:port` and listen addresses, with advice for common mistakes.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use url::{Host, Url};

/// Reads a host name or an IP address, with or without a port.
pub(crate) fn host(text: &str) -> Option<(Host, Option<u16>)> {
    let text = text.trim();
    if let Ok(ip) = text.trim_end_matches('.').trim_matches(['[', ']']).parse() {
        return Some((host_of(ip), None));
    }
    let (host, port) = match text.rsplit_once(':') {
        Some((host, port)) => (host, Some(port.parse().ok()?)),
        None => (text, None),
    };
    Some((
        Host::parse(host.trim_end_matches('.'))
            .ok()
            .filter(|_| !host.contains(['*', ',', ';', '"', '\'']))?,
        port,
    ))
}

pub(crate) fn host_of(ip: IpAddr) -> Host {
    match ip {
        IpAddr::V4(ip) => Host::Ipv4(ip),
        IpAddr::V6(ip) => Host::Ipv6(ip),
    }
}

/// A host as resolvers and certificates want it: without brackets.
pub(crate) fn bare(host: &Host) -> String {
    host.to_string().replace(['[', ']'], "")
}

/// Reads the URL of a web server. Errors: a sentence that follows the name of the setting.
pub(crate) fn url(text: &str) -> Result<Url, String> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    url.ok_or_else(|| format!("`{text}` is not an http or https address"))
}

/// Splits `host:port`. An IPv6 address stands in brackets.
///
/// # Errors
/// What is wrong, as the end of a sentence that begins with the text itself.
pub(crate) fn host_and_port(text: &str) -> Result<(&str, u16), &'static str> {
    if text.contains("://") {
        return Err("is a URL; write only host:port, such as \"a.example.org:7400\"");
    }
    let Some((host, port)) = text.rsplit_once(':') else {
        return Err("has no port; write host:port, such as \"a.example.org:7400\"");
    };
    let port = match port.parse::<u16>() {
        Ok(0) => return Err("has port 0, to which nobody can connect"),
        Ok(port) => port,
        Err(_) => return Err("has no port; write host:port, such as \"a.example.org:7400\""),
    };
    if let Some(inner) = host.strip_prefix('[') {
        let address = inner.strip_suffix(']').unwrap_or_default();
        return match address.parse::<Ipv6Addr>() {
            Ok(_) => Ok((address, port)),
            Err(_) => Err("has no IPv6 address between its brackets; write it like \"[2001:db8::1]:7400\""),
        };
    }
    if host.contains(':') {
        return Err("is not host:port; an IPv6 address goes into brackets, such as \"[2001:db8::1]:7400\"");
    }
    let plain = |c: char| c.is_alphanumeric() || matches!(c, '.' | '-' | '_');
    if host.is_empty() || !host.chars().all(plain) {
        return Err("has no host name; write host:port, such as \"a.example.org:7400\"");
    }
    Ok((host, port))
}

/// Parses a listen address. `usual` is the port that the error suggests if the text has none.
///
/// # Errors
/// What to write instead, as the end of a sentence that begins with the setting.
pub(crate) fn listen(text: &str, usual: u16) -> Result<SocketAddr, String> {
    if let Ok(address) = text.parse() {
        return Ok(address);
    }
    if let Ok(ip) = text.parse::<IpAddr>() {
        // `::1:7300` is a valid IPv6 address too, but always means a port.
        let meant = text.rsplit_once(':').and_then(|(ip, port)| Some((ip.parse().ok()?, port.parse().ok()?)));
        let (ip, port) = meant.unwrap_or((ip, usual));
        return Err(format!(
            "`{text}` does not clearly separate the port from the address: write {}",
            SocketAddr::new(ip, port)
        ));
    }
    let (host, port) = text.rsplit_once(':').unwrap_or(("", text));
    let everywhere = IpAddr::V4(Ipv4Addr::UNSPECIFIED);
    match (host, port.parse::<u16>()) {
        _ if !text.contains(':') => Err(match text.parse::<u16>() {
            Ok(port) => format!(
                "`{text}` has no address: write 127.0.0.1:{port} to be reached from this machine alone, or \
                 0.0.0.0:{port} from everywhere"
            ),
            Err(_) => {
                format!("`{text}` is not address:port: write it like 127.0.0.1:{usual} or [::1]:{usual}")
            }
        }),
        ("" | "*", Ok(port)) => Ok(SocketAddr::new(everywhere, port)),
        (host, Ok(port)) if host.eq_ignore_ascii_case("localhost") => {
            Ok(SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), port))
        }
        (host, Ok(port)) if host_and_port(text).is_ok() => Err(format!(
            "`{text}` has a name in it: write an address of this machine, or 0.0.0.0:{port} for all of them (the \
             name {host} belongs in `advertise`)"
        )),
        _ => Err(format!("`{text}` is not address:port: write it like 127.0.0.1:{usual} or [::1]:{usual}")),
    }
}

/// An address that this machine can connect to: loopback in place of "all addresses".
pub(crate) fn reachable(listen: SocketAddr) -> SocketAddr {
    let ip = match listen.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => IpAddr::V4(Ipv4Addr::LOCALHOST),
        IpAddr::V6(ip) if ip.is_unspecified() => IpAddr::V6(Ipv6Addr::LOCALHOST),
        ip => ip,
    };
    SocketAddr::new(ip, listen.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn where_to_listen_is_taken_as_people_write_it() {
        for (text, address) in [
            ("127.0.0.1:7300", "127.0.0.1:7300"),
            ("[::1]:7300", "[::1]:7300"),
            ("localhost:0", "127.0.0.1:0"),
            ("LocalHost:7300", "127.0.0.1:7300"),
            (":7300", "0.0.0.0:7300"),
            ("*:7300", "0.0.0.0:7300"),
        ] {
            assert_eq!(listen(text, 1), Ok(address.parse().unwrap()), "{text}");
        }
    }

    #[test]
    fn where_nobody_can_listen_is_told_what_to_write() {
        for (text, said) in [
            (
                "7300",
                "write 127.0.0.1:7300 to be reached from this machine alone, or 0.0.0.0:7300 from everywhere",
            ),
            ("::1:7300", "write [::1]:7300"),
            ("::", "write [::]:7400"),
            ("10.0.0.1", "write 10.0.0.1:7400"),
            ("chat.example.org:80", "or 0.0.0.0:80 for all of them"),
            ("http://127.0.0.1:80", "write it like 127.0.0.1:7400"),
            ("127.0.0.1:http", "write it like 127.0.0.1:7400"),
            ("here", "write it like 127.0.0.1:7400"),
            ("", "write it like 127.0.0.1:7400"),
            ("localhost:70000", "write it like 127.0.0.1:7400"),
        ] {
            let reason = listen(text, 7400).unwrap_err();
            assert!(reason.contains(&format!("`{text}`")) && reason.contains(said), "{text}: {reason}");
        }
    }

    #[test]
    fn hosts_come_with_a_port() {
        for (text, parts) in [
            ("a:7400", ("a", 7400)),
            ("10.0.0.7:1", ("10.0.0.7", 1)),
            ("node-1.chat_net:65535", ("node-1.chat_net", 65535)),
            ("[::1]:7400", ("::1", 7400)),
        ] {
            assert_eq!(host_and_port(text), Ok(parts));
        }
    }

    #[test]
    fn what_is_no_host_and_port_is_told_what_to_write() {
        for (text, said) in [
            ("a", "no port"),
            ("a:", "no port"),
            ("a:70000", "no port"),
            ("a:0", "port 0"),
            (":7400", "no host name"),
            ("http://a:7400", "is a URL"),
            ("a b:7400", "no host name"),
            ("::1:7400", "brackets"),
            ("[::g]:7400", "IPv6"),
            ("[::1:7400", "IPv6"),
        ] {
            let reason = host_and_port(text).unwrap_err();
            assert!(reason.contains(said), "{text}: {reason}");
        }
    }
}
