//! The SMTP server of the settings. Each mail has a connection of its own.

use std::error::Error;
use std::fmt::Display;
use std::io;
use std::time::Duration;

use lettre::message::Mailbox;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Certificate, Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::{Address, AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor};
use url::Url;

use super::text::{OutgoingMail, subject_and_body};
use crate::config::{Config, MailSecurity, MailSettings};
use crate::push_services::page_address;

/// The largest file with a password or with certificates.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

/// A setting of mail that keeps the node from starting.
#[derive(Debug, thiserror::Error)]
#[error("mail.{setting}: {why}")]
pub struct MailSettingsError {
    setting: &'static str,
    why: String,
}

/// Why the SMTP server has not taken a mail. Source: RFC 5321, section 4.2.1.
#[derive(Debug, Clone, thiserror::Error)]
pub enum MailFailure {
    /// A reply of 4xx, which may be about this recipient only.
    #[error("{0}")]
    Later(String),
    /// The connection has failed, or the reply is 421.
    #[error("{0}")]
    Unavailable(String),
    /// It may have taken the mail all the same.
    #[error("the SMTP server did not take it within `mail.timeout_ms`")]
    Silent,
    /// Another try would fail too.
    #[error("{0}")]
    Refused(String),
}

pub(super) struct SmtpServer {
    transport: AsyncSmtpTransport<Tokio1Executor>,
    from: Mailbox,
    /// Where the chat page is, without a slash at the end.
    page: String,
    timeout: Duration,
}

impl SmtpServer {
    pub(super) fn new(config: &Config) -> Result<Self, MailSettingsError> {
        let mail = &config.mail;
        let from = mail.from.trim().parse::<Mailbox>();
        let from =
            from.map_err(|_| wrong("from", "a sender is wanted, such as \"Our chat <chat@example.org>\""))?;
        let named = if mail.page_url.is_empty() { &config.push.page_url } else { &mail.page_url };
        let page = page_address(named, &config.http);
        if !Url::parse(&page).is_ok_and(|url| matches!(url.scheme(), "http" | "https")) {
            return Err(wrong(
                "page_url",
                "the chat page's address is wanted, such as \"https://chat.example.org\"",
            ));
        }
        let tls = match mail.security {
            MailSecurity::Starttls => Tls::Required(tls_parameters(mail)?),
            MailSecurity::Tls => Tls::Wrapper(tls_parameters(mail)?),
            MailSecurity::None => Tls::None,
        };
        let timeout = Duration::from_millis(mail.timeout_ms);
        let mut builder = AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(mail.host.as_str())
            .port(mail.port)
            .tls(tls)
            .hello_name(ClientId::Domain(from.email.domain().to_owned()))
            .timeout(Some(timeout));
        if !mail.user.is_empty() {
            builder = builder.credentials(Credentials::new(mail.user.clone(), password(mail)?));
        }
        Ok(Self { transport: builder.build::<Tokio1Executor>(), from, page, timeout })
    }

    /// Hands one mail to the server. Nothing that a user has written is in a header, but for the checked address.
    pub(super) async fn send(&self, mail: &OutgoingMail) -> Result<(), MailFailure> {
        let (subject, body) = subject_and_body(mail, &self.page);
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        let message = Message::builder()
            .from(self.from.clone())
            .to(Mailbox::new(None, recipient(mail.recipient().1).map_err(MailFailure::Refused)?))
            .subject(subject)
            .message_id(Some(format!("<{:032x}@{}>", rand::random::<u128>(), self.from.email.domain())))
            .raw_header(HeaderValue::new(automatic, "auto-generated".to_owned()))
            .header(ContentType::TEXT_PLAIN)
            .header(ContentTransferEncoding::Base64)
            .body(body)
            .map_err(|error| MailFailure::Refused(error.to_string()))?;
        match tokio::time::timeout(self.timeout, self.transport.send(message)).await {
            Ok(sent) => sent.map(drop).map_err(|error| failure(&error)),
            Err(_) => Err(MailFailure::Silent),
        }
    }
}

fn failure(error: &lettre::transport::smtp::Error) -> MailFailure {
    // So rustls reports a certificate that it does not trust.
    let is_untrusted = std::iter::successors(error.source(), |&cause| cause.source())
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|cause| cause.kind() == io::ErrorKind::InvalidData);
    let why = error.to_string();
    if error.is_permanent() || error.is_client() || error.is_tls() || is_untrusted {
        MailFailure::Refused(why)
    } else if error.status().is_some_and(|code| u16::from(code) != 421) {
        MailFailure::Later(why)
    } else {
        MailFailure::Unavailable(why)
    }
}

/// Errors: a sentence for the client.
pub(super) fn recipient(address: &str) -> Result<Address, String> {
    address.parse::<Address>().map_err(|error| format!("field `address`: {error}"))
}

fn tls_parameters(mail: &MailSettings) -> Result<TlsParameters, MailSettingsError> {
    let mut builder = TlsParameters::builder(mail.host.clone());
    if !mail.ca_file.as_os_str().is_empty() {
        let pem =
            madang_text::read(&mail.ca_file, FILE_BYTES_MAX).map_err(|error| wrong("ca_file", error))?;
        let authorities = Certificate::from_pem(pem.as_bytes()).map_err(|error| wrong("ca_file", error))?;
        builder = builder.add_root_certificate(authorities);
    }
    builder.build().map_err(|error| wrong("ca_file", error))
}

fn password(mail: &MailSettings) -> Result<String, MailSettingsError> {
    if mail.security == MailSecurity::None {
        return Err(wrong("security", "`none` would send the password of `mail.user` unencrypted"));
    }
    if !mail.password_file.as_os_str().is_empty() {
        let read = madang_text::read_value(&mail.password_file, FILE_BYTES_MAX);
        return read.map_err(|error| wrong("password_file", error));
    }
    if !mail.password.is_set() {
        return Err(wrong("password", "`mail.user` needs it, or `mail.password_file`"));
    }
    Ok(madang_text::trim(mail.password.reveal()).to_owned())
}

fn wrong(setting: &'static str, why: impl Display) -> MailSettingsError {
    MailSettingsError { setting, why: why.to_string() }
}
