//! The section of mail.

use std::path::PathBuf;

use crate::config::address;
use crate::config::choice::MailSecurity;
use crate::config::secret::SecretText;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Mail, with which people who have forgotten their password get a reset link.
    MailSettings = "mail" {
        /// Your SMTP server: `HOST`, `HOST:PORT`, or either after `smtp://` or `smtps://`. Empty: no mail.
        host: String = String::new(), ValueShape::Host, Restart, Cluster, Common;
        /// Its port, usually 587 with `starttls`, and 465 with `tls`.
        port: u16 = 587, number("port", 1, 65_535), Restart, With("mail.host");
        /// `starttls`: the connection switches to TLS, and nothing is sent if it cannot. `tls`: it begins with TLS. `none`:
        /// it is not encrypted, which suits only a relay on the same machine. Unless you set it, port 465 means `tls`.
        security: MailSecurity = MailSecurity::Starttls, ValueShape::Word(&["starttls", "tls", "none"]), Restart, With("mail.host");
        /// The user name at the SMTP server. Empty: the node does not log in there.
        user: String = String::new(), ValueShape::Text("name"), Restart, With("mail.host"), Common;
        /// The password of that user. It is safer to keep it in `password_file` or in an environment variable.
        password: SecretText = SecretText::default(), ValueShape::Secret, Restart, With("mail.host");
        /// A file that contains the password, as an alternative to `password`.
        password_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, With("mail.host"), Common;
        /// The certificates (PEM) of your own authority, or the server's own, which are trusted besides the system's.
        ca_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, With("mail.host");
        /// The sender, such as "Our chat <chat@example.org>".
        from: String = String::new(), ValueShape::Text("address"), Restart, With("mail.host"), Common;
        /// Replaces `http.public_url` in the links of mails. Without a scheme it means https.
        page_url: String = String::new(), ValueShape::Text("address"), Restart, With("mail.host");
        /// How many reset links one node sends to one address per hour. The same limit applies to the links that confirm
        /// an address, both for each address and for each user who asks. 0: no limit.
        per_address_per_hour: u32 = 5, number("mails per hour", 0, 1_000_000), Restart, Cluster;
        /// How many mails may wait on one node, for their first try or another. Further requests fail with `overloaded`.
        queue_max: usize = 1_000, number("mails", 1, 1_000_000), Restart, Machine;
        /// How long the SMTP server may take for each of its replies.
        timeout_ms: u64 = 30_000, number("milliseconds", 100, 600_000), Restart, With("mail.host");
    }
}

impl MailSettings {
    /// The ports on which a connection begins with TLS (RFC 8314), and in plain text.
    pub(in crate::config) const TLS_PORT: u16 = 465;
    const USUAL_PORT: u16 = 587;

    /// Moves a scheme and a port out of `host`, and lets them decide what `is_named` says nobody has. A `host` that cannot
    /// be read, or contradicts `port`, stays as it is.
    pub(in crate::config) fn settle(&mut self, is_named: impl Fn(&str) -> bool) {
        let text = self.host.trim().to_lowercase();
        let (is_tls, rest) = match text.split_once("://") {
            None => (false, text.as_str()),
            Some(("smtp" | "tls" | "starttls", rest)) => (false, rest),
            Some(("smtps" | "ssl", rest)) => (true, rest),
            Some(_) => return,
        };
        let Some((host, port)) = address::host(rest.trim_end_matches('/')) else { return };
        self.port = match port {
            Some(port) if port != 0 && [port, Self::USUAL_PORT].contains(&self.port) => port,
            Some(_) => return,
            None if is_tls && !is_named("mail.port") => Self::TLS_PORT,
            None => self.port,
        };
        // A dot at the end keeps the resolver from trying its search domains.
        self.host = address::bare(&host) + if rest.ends_with('.') { "." } else { "" };
        if !is_named("mail.security") && (is_tls || self.port == Self::TLS_PORT) {
            self.security = MailSecurity::Tls;
        }
    }
}
