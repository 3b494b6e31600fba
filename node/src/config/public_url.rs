//! The server's one address, and the settings that replace it for one purpose.

use url::Url;

use super::section::Config;

impl Config {
    /// Where people open the chat page, without a slash at the end; empty: no setting of the cluster says so.
    pub fn public_url(&self) -> String {
        let named = [&self.http.public_url, &self.push.page_url, &self.mail.page_url, &self.openid.address];
        match named.into_iter().map(|url| url.trim_end_matches('/')).find(|url| !url.is_empty()) {
            Some(url) if !url.contains("://") => format!("{}://{url}", self.http.scheme()),
            url => url.unwrap_or_default().to_owned(),
        }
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
}
