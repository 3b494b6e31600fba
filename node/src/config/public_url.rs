//! The server's one address, and the settings that replace it for one purpose.

use url::{Host, Url};

use super::address;
use super::section::Config;

impl Config {
    /// Where people open the chat page, without a slash at the end; empty: no setting of the cluster says so.
    pub fn public_url(&self) -> String {
        let named = [&self.http.public_url, &self.push.page_url, &self.mail.page_url, &self.openid.address];
        let url = named.into_iter().map(|url| url.trim_end_matches('/')).find(|url| !url.is_empty());
        self.with_scheme(url.unwrap_or_default())
    }

    /// An address of the page that lacks a scheme means https, unless it is on this machine: people type passwords
    /// there, and a node behind a proxy has no certificate itself.
    pub(crate) fn with_scheme(&self, page: &str) -> String {
        if page.is_empty() || page.contains("://") {
            return page.to_owned();
        }
        let is_here = host_of(page).is_some_and(|host| match host {
            Host::Domain(name) => name == "localhost",
            Host::Ipv4(ip) => ip.is_loopback(),
            Host::Ipv6(ip) => ip.is_loopback(),
        });
        format!("{}://{page}", if is_here { self.http.scheme() } else { "https" })
    }

    /// The hosts at which the settings tell clients to reach this machine.
    pub(crate) fn hosts_for_clients(&self) -> Vec<String> {
        let hosts = [host_of(&self.public_url()), host_of(&self.http.advertise)];
        hosts.iter().flatten().map(address::bare).collect()
    }

    /// These settings with the server's address for mail and the provider, where they have none.
    pub(crate) fn with_page_addresses(&self) -> Self {
        let (mut config, url, http) = (self.clone(), self.public_url(), &self.http);
        if config.openid.address.is_empty() && !config.openid.issuer.is_empty() {
            config.openid.address =
                Url::parse(&url).map(|url| url.origin().ascii_serialization()).unwrap_or_default();
        }
        if config.mail.page_url.is_empty() && !config.mail.host.is_empty() {
            config.mail.page_url = match http.advertise.as_str() {
                own if own.is_empty() || !url.is_empty() => url,
                origin if origin.contains("://") => origin.to_owned(),
                host if http.has_tls() => format!("https://{host}"),
                // Usually an inner name, to which a reset link would go unencrypted.
                _ => String::new(),
            };
        }
        config
    }

    /// Errors: mail is on, and its links have no address.
    pub(crate) fn check_mail_address(&self) -> Result<(), String> {
        if self.mail.host.is_empty() || !self.with_page_addresses().mail.page_url.is_empty() {
            return Ok(());
        }
        Err("mail.host needs the address at which people open the chat page: set http.public_url, such as \
             \"https://chat.example.org\""
            .to_owned())
    }
}

/// Of an address with or without a scheme.
fn host_of(text: &str) -> Option<Host> {
    let rest = text.split_once("://").map_or(text, |(_, rest)| rest);
    Url::parse(&format!("https://{rest}")).ok()?.host().map(|host| host.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mail_and_the_provider_use_the_servers_address_and_never_an_inner_name() {
        for (public_url, advertise, mail, provider) in [
            ("https://a.example/chat/", "a:7300", "https://a.example/chat", "https://a.example"),
            ("", "https://b.example", "https://b.example", ""),
            ("", "a:7300", "", ""),
            ("", "", "", ""),
        ] {
            let mut config = Config::default();
            (config.http.public_url, config.http.advertise) = (public_url.into(), advertise.into());
            (config.mail.host, config.openid.issuer) = ("smtp.example".into(), "https://id.example".into());
            let filled = config.with_page_addresses();
            assert_eq!((filled.mail.page_url.as_str(), filled.openid.address.as_str()), (mail, provider));
            assert_eq!(config.check_mail_address().is_err(), mail.is_empty());
        }
    }

    #[test]
    fn an_address_without_a_scheme_means_https_beyond_this_machine() {
        for (named, meant) in [
            ("chat.example/", "https://chat.example"),
            ("10.0.0.7:7300", "https://10.0.0.7:7300"),
            ("localhost.example", "https://localhost.example"),
            ("http://chat.example", "http://chat.example"),
            ("localhost:7300", "http://localhost:7300"),
            ("[::1]:7300", "http://[::1]:7300"),
            ("", ""),
        ] {
            let mut config = Config::default();
            config.mail.page_url = named.into();
            assert_eq!(config.public_url(), meant);
        }
    }
}
