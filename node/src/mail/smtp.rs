//! The SMTP server of the settings. Each mail has a connection of its own.
//!
//! Each reply has its own time limit. What fails before the text has left is safe to repeat; afterwards the mail may have
//! arrived. Source: RFC 5321, section 4.5.3.2.

use std::error::Error;
use std::fmt::Display;
use std::io;
use std::time::Duration;

use lettre::message::Mailbox;
use lettre::message::header::{ContentTransferEncoding, ContentType, HeaderName, HeaderValue};
use lettre::transport::smtp::Error as SmtpError;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};
use lettre::transport::smtp::response::{Response, Severity};
use lettre::{Address, Message};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;
use tokio::time::timeout;

use super::text::{OutgoingMail, of_test, subject_and_body};
use crate::config::{Config, MailSecurity, MailSettings, address};
use crate::push_services::page_address;

/// The largest file with a password or with certificates.
const FILE_BYTES_MAX: u64 = 1024 * 1024;
/// How long the reply to `QUIT` is waited for. It changes nothing.
const QUIT_WITHIN: Duration = Duration::from_secs(1);
const NO_REPLY: &str = "the SMTP server did not reply within `mail.timeout_ms`";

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
    /// A reply of 4xx, or none to the recipient. It may be about this recipient only.
    #[error("{0}")]
    Later(String),
    /// The connection has failed before the text has left, or the reply is 421.
    #[error("{0}")]
    Unavailable(String),
    /// The text has left, so the server may have taken the mail all the same.
    #[error(
        "it may have arrived, but the connection ended or `mail.timeout_ms` passed before the SMTP server said so"
    )]
    Silent,
    /// Another try would fail too.
    #[error("{0}")]
    Refused(String),
}

/// How the server's certificate is checked.
struct SmtpTls {
    by_authority: TlsParameters,
    /// Checks only that the server has the key of its certificate, which must then be one of `listed`.
    by_key: TlsParameters,
    /// The certificates in `mail.ca_file`.
    listed: Vec<CertificateDer<'static>>,
}

pub(super) struct SmtpServer {
    address: (String, u16),
    security: MailSecurity,
    tls: Option<SmtpTls>,
    login: Option<Credentials>,
    from: Mailbox,
    /// Where the chat page is, without a slash at the end.
    pub(super) page: String,
    timeout: Duration,
}

impl SmtpServer {
    pub(super) fn new(config: &Config) -> Result<Self, MailSettingsError> {
        let mail = &config.mail;
        let from = sender(mail.from.trim())
            .ok_or_else(|| wrong("from", "a sender is wanted, such as \"Our chat <chat@example.org>\""))?;
        let named = if mail.page_url.is_empty() { &config.push.page_url } else { &mail.page_url };
        let page = page_address(&config.with_scheme(named), &config.http);
        if address::url(&page).is_err() {
            return Err(wrong(
                "page_url",
                "the chat page's address is wanted, such as \"https://chat.example.org\"",
            ));
        }
        let tls = (mail.security != MailSecurity::None).then(|| tls(mail)).transpose()?;
        let password = (!mail.user.is_empty()).then(|| password(mail)).transpose()?;
        let login = password.map(|password| Credentials::new(mail.user.clone(), password));
        let (address, timeout) = ((mail.host.clone(), mail.port), Duration::from_millis(mail.timeout_ms));
        Ok(Self { address, security: mail.security, tls, login, from, page, timeout })
    }

    /// All tries send the same message, so that a mailbox can merge copies by their `Message-ID`.
    pub(super) fn compose(&self, mail: &OutgoingMail) -> Result<Message, MailFailure> {
        self.message(mail.recipient().1, subject_and_body(mail, &self.page))
    }

    pub(super) async fn send_test(&self, to: &str) -> Result<String, MailFailure> {
        self.send(&self.message(to, of_test(&self.page))?).await
    }

    /// Returns the server's reply.
    pub(super) async fn send(&self, message: &Message) -> Result<String, MailFailure> {
        let mut connection = Box::pin(self.connect()).await?;
        let reply = Box::pin(self.hand_over(&mut connection, message)).await;
        let _ = timeout(QUIT_WITHIN, connection.abort()).await;
        reply.map(|reply| format!("{} {}", reply.code(), reply.first_line().unwrap_or_default()))
    }

    /// Nothing that a user has written is in a header, but for the checked address.
    fn message(&self, to: &str, (subject, body): (&str, String)) -> Result<Message, MailFailure> {
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        Message::builder()
            .from(self.from.clone())
            .to(Mailbox::new(None, recipient(to).map_err(MailFailure::Refused)?))
            .subject(subject)
            .message_id(Some(format!("<{:032x}@{}>", rand::random::<u128>(), self.from.email.domain())))
            .raw_header(HeaderValue::new(automatic, "auto-generated".to_owned()))
            .header(ContentType::TEXT_PLAIN)
            .header(ContentTransferEncoding::Base64)
            .body(body)
            .map_err(|error| MailFailure::Refused(error.to_string()))
    }

    async fn hand_over(
        &self,
        connection: &mut AsyncSmtpConnection,
        message: &Message,
    ) -> Result<Response, MailFailure> {
        if let Some(login) = &self.login {
            self.step(3, connection.auth(DEFAULT_MECHANISMS, login)).await?;
        }
        let text = message.formatted();
        let from = Mail::new(Some(self.from.email.clone()), self.parameters(connection, &text)?);
        self.step(1, connection.command(from)).await?;
        for to in message.envelope().to() {
            // A relay may ask the recipient's own server first.
            let reply = timeout(self.timeout, connection.command(Rcpt::new(to.clone(), Vec::new()))).await;
            reply.map_err(|_| MailFailure::Later(NO_REPLY.to_owned()))?.map_err(failure)?;
        }
        let code = self.step(1, connection.command(Data)).await?.code();
        if code.severity != Severity::PositiveIntermediate {
            return Err(MailFailure::Unavailable(format!("unexpected reply {code} to DATA")));
        }
        match timeout(self.timeout, connection.message(&text)).await {
            Ok(Ok(reply)) if reply.code().severity == Severity::PositiveCompletion => Ok(reply),
            Ok(Err(error)) if error.status().is_some() => Err(failure(error)),
            _ => Err(MailFailure::Silent),
        }
    }

    /// What the server must be told of a sender or a text beyond ASCII (RFC 6531, RFC 6152). Recipients are ASCII.
    fn parameters(&self, to: &AsyncSmtpConnection, text: &[u8]) -> Result<Vec<MailParameter>, MailFailure> {
        let all = [
            (self.from.email.to_string().is_ascii(), Extension::SmtpUtfEight, MailParameter::SmtpUtfEight),
            (text.is_ascii(), Extension::EightBitMime, MailParameter::Body(MailBodyParameter::EightBitMime)),
        ];
        let needed = all.into_iter().filter(|(is_ascii, ..)| !is_ascii).map(|(_, extension, parameter)| {
            let lacking =
                || MailFailure::Refused(format!("the server lacks {extension}: write `mail.from` in ASCII"));
            to.server_info().supports_feature(extension).then_some(parameter).ok_or_else(lacking)
        });
        needed.collect()
    }

    /// A call before the text has left, which waits for up to so many replies.
    async fn step<T>(
        &self,
        replies: u32,
        call: impl Future<Output = Result<T, SmtpError>>,
    ) -> Result<T, MailFailure> {
        let result = timeout(replies * self.timeout, call).await;
        result.map_err(|_| MailFailure::Unavailable(NO_REPLY.to_owned()))?.map_err(failure)
    }

    /// `openssl req -x509` marks a relay's own certificate as an authority, and rustls lets no server use such a one.
    async fn connect(&self) -> Result<AsyncSmtpConnection, MailFailure> {
        let Some(tls) = &self.tls else { return self.open(None).await };
        match self.open_encrypted(&tls.by_authority).await {
            Err(error) if error.to_string().contains("CaUsedAsEndEntity") => {}
            opened => return opened,
        }
        let connection = self.open_encrypted(&tls.by_key).await?;
        if !tls.listed.contains(&connection.peer_certificate().map_err(failure)?.into()) {
            return Err(MailFailure::Refused(
                "the server's own certificate is not in `mail.ca_file`".to_owned(),
            ));
        }
        Ok(connection)
    }

    /// Providers also say "TLS" for STARTTLS, so a server that greets in plain text is asked for that.
    async fn open_encrypted(&self, tls: &TlsParameters) -> Result<AsyncSmtpConnection, MailFailure> {
        if self.security == MailSecurity::Tls {
            match self.open(Some(tls.clone())).await {
                Err(error) if error.to_string().contains("InvalidContentType") => {}
                opened => return opened,
            }
        }
        let mut connection = self.open(None).await?;
        self.step(2, Box::pin(connection.starttls(tls.clone(), &self.hello()))).await?;
        Ok(connection)
    }

    async fn open(&self, tls: Option<TlsParameters>) -> Result<AsyncSmtpConnection, MailFailure> {
        let (address, hello) = (self.address.clone(), self.hello());
        let greeted = AsyncSmtpConnection::connect_tokio1(address, Some(self.timeout), &hello, tls, None);
        self.step(2, Box::pin(greeted)).await
    }

    fn hello(&self) -> ClientId {
        ClientId::Domain(self.from.email.domain().to_owned())
    }
}

fn failure(error: SmtpError) -> MailFailure {
    // So rustls reports a certificate that it does not trust.
    let is_untrusted = std::iter::successors(error.source(), |&cause| cause.source())
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|cause| cause.kind() == io::ErrorKind::InvalidData);
    let why = error.to_string();
    if error.is_client() && why.contains("STARTTLS is not supported") {
        let advice = "the server offers neither TLS nor STARTTLS on this port: name one that does (usually 587 or \
                      465), or set `mail.security` to `none` for a relay on a network that you trust";
        MailFailure::Refused(advice.to_owned())
    } else if error.is_permanent() || error.is_client() || error.is_tls() || is_untrusted {
        MailFailure::Refused(why)
    } else if error.status().is_some_and(|code| u16::from(code) != 421) {
        MailFailure::Later(why)
    } else {
        MailFailure::Unavailable(why)
    }
}

/// The name needs no quotes, even if it has a comma.
fn sender(text: &str) -> Option<Mailbox> {
    text.parse().ok().or_else(|| {
        let (name, address) = text.strip_suffix('>')?.split_once('<')?;
        let name = Some(name.trim().to_owned()).filter(|name| !name.contains(char::is_control))?;
        Some(Mailbox::new(Some(name), address.parse().ok()?))
    })
}

/// Errors: a sentence for the client.
pub(super) fn recipient(address: &str) -> Result<Address, String> {
    address.parse::<Address>().map_err(|error| format!("field `address`: {error}"))
}

fn tls(mail: &MailSettings) -> Result<SmtpTls, MailSettingsError> {
    let mut listed = Vec::new();
    let mut builder = TlsParameters::builder(mail.host.clone());
    if !mail.ca_file.as_os_str().is_empty() {
        let pem =
            madang_text::read(&mail.ca_file, FILE_BYTES_MAX).map_err(|error| wrong("ca_file", error))?;
        let authorities = Certificate::from_pem(pem.as_bytes()).map_err(|error| wrong("ca_file", error))?;
        builder = builder.add_root_certificate(authorities);
        listed.extend(CertificateDer::pem_slice_iter(pem.as_bytes()).flatten());
    }
    let by_key = TlsParameters::builder(mail.host.clone()).certificate_store(CertificateStore::None);
    let by_key = by_key.dangerous_accept_invalid_certs(true).dangerous_accept_invalid_hostnames(true);
    let [by_authority, by_key] =
        [builder, by_key].map(|it| it.build().map_err(|error| wrong("ca_file", error)));
    Ok(SmtpTls { by_authority: by_authority?, by_key: by_key?, listed })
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
