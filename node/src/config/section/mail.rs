//! The section of mail.

use std::path::PathBuf;

use crate::config::choice::MailSecurity;
use crate::config::secret::SecretText;
use crate::config::setting::{ValueShape, number, section};

section! {
    /// Mail, with which people who have forgotten their password get a reset link.
    MailSettings = "mail" {
        /// The host name of your SMTP server. Empty: no mail.
        host: String = String::new(), ValueShape::Text("host"), Restart, Cluster, Common;
        /// Its port, usually 587 with `starttls`, and 465 with `tls`.
        port: u16 = 587, number("port", 1, 65_535), Restart, With("mail.host");
        /// `starttls`: the connection switches to TLS, and nothing is sent if it cannot. `tls`: it begins with TLS. `none`:
        /// it is not encrypted, which suits only a relay on the same machine.
        security: MailSecurity = MailSecurity::Starttls, ValueShape::Word(&["starttls", "tls", "none"]), Restart, With("mail.host");
        /// The user name at the SMTP server. Empty: the node does not log in there.
        user: String = String::new(), ValueShape::Text("name"), Restart, With("mail.host"), Common;
        /// The password of that user. It is safer to keep it in `password_file` or in an environment variable.
        password: SecretText = SecretText::default(), ValueShape::Secret, Restart, With("mail.host");
        /// A file that contains the password, as an alternative to `password`.
        password_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, With("mail.host"), Common;
        /// The certificates (PEM) of your own authority, which the node trusts for this server besides the system's.
        ca_file: PathBuf = PathBuf::new(), ValueShape::Path, Restart, With("mail.host");
        /// The sender, such as "Our chat <chat@example.org>".
        from: String = String::new(), ValueShape::Text("address"), Restart, With("mail.host"), Common;
        /// Replaces `http.public_url` in the links of mails.
        page_url: String = String::new(), ValueShape::Text("address"), Restart, With("mail.host");
        /// How many reset links one node sends to one address per hour. The same limit applies to the links that confirm
        /// an address, both for each address and for each user who asks. 0: no limit.
        per_address_per_hour: u32 = 5, number("mails per hour", 0, 1_000_000), Restart, Cluster;
        /// How many mails may wait on one node, for their first try or another. Further requests fail with `overloaded`.
        queue_max: usize = 1_000, number("mails", 1, 1_000_000), Restart, Machine;
        /// The time limit for handing one mail to the SMTP server.
        timeout_ms: u64 = 30_000, number("milliseconds", 100, 600_000), Restart, With("mail.host");
    }
}
