//! Sends the mails that confirm an address, bring a reset link, or tell of a change of an account.
//! The only user of `lettre`.
//!
//! A request only puts a job into a bounded queue. The account of an address is looked up afterwards, so the response
//! tells nothing about it. Absent on purpose: a queue on disk. A mail holds a secret, and its user can ask again.

mod delivery;
mod smtp;
mod text;

use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use governor::Quota;
use madang_model::id::UserId;
use madang_model::row::AccountChange;
use madang_protocol::accounts::reset_links::{MailTested, RequestReset, SetMail};
use madang_protocol::people::notifications::Language;
use madang_rules::command::Refusal;
use madang_service::destination::{Destination, WindowLimits};
use madang_service::service::caller::Caller;
use madang_service::service::{MailedNotice, Service, ServiceError};
use prometheus_client::encoding::EncodeLabelSet;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::registry::Registry;
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore, mpsc};
use tokio_util::sync::CancellationToken;

use crate::config::Config;
use crate::rate_limit::{OverLimit, RateLimit};
use smtp::SmtpServer;
pub use smtp::{MailFailure, MailSettingsError};
pub use text::OutgoingMail;

/// Connections to the SMTP server at a time: at first, and at most. Providers allow a client few.
const CONNECTIONS: (usize, usize) = (4, 10);
/// Searches for an address at a time. Anybody can cause one, and it reads all shards.
const SEARCHES_AT_ONCE: usize = 4;
/// How long an admin waits for a test mail: less than clients wait for a response.
const TESTED_WITHIN: Duration = Duration::from_secs(8);
/// The longest reply that an admin is shown.
const REPLY_CHARS_MAX: usize = 300;
const OUTCOMES: [&str; 5] = ["sent", "retried", "failed", "limited", "overloaded"];

/// Takes the mails instead of the SMTP server, where there is no real network.
pub type MailSink = Arc<dyn Fn(&OutgoingMail) -> Result<(), MailFailure> + Send + Sync>;

/// The mail of a node. Clones share everything.
#[derive(Clone)]
pub struct Mailer(Arc<MailerShared>);

struct MailerShared {
    /// `None`: this node sends no mail.
    server: Option<SmtpServer>,
    sink: Option<MailSink>,
    destination: Destination,
    /// Bounds the queue. A job keeps its place until its last try.
    places: Arc<Semaphore>,
    queue: mpsc::UnboundedSender<(MailJob, OwnedSemaphorePermit)>,
    /// Here, so that it outlives a panic of the task.
    jobs: Mutex<mpsc::UnboundedReceiver<(MailJob, OwnedSemaphorePermit)>>,
    /// Never closed.
    searches: Semaphore,
    /// The addresses whose reset links are under way.
    resetting: parking_lot::Mutex<BTreeSet<String>>,
    rates: RateLimit<MailRateKey>,
    outcomes: Family<MailOutcomeLabel, Counter>,
}

enum MailJob {
    Send(OutgoingMail),
    /// For an address that may be nobody's.
    Reset(String, Language),
}

/// What has a count of its own. Confirmations, which any user can cause, do not use up the resets of an address.
#[derive(Clone, PartialEq, Eq, Hash)]
enum MailRateKey {
    ResetsTo(String),
    ConfirmationsTo(String),
    ConfirmationsBy(UserId),
    TestsBy(UserId),
    /// So many notices of one kind do not hold back one of another.
    Notices(UserId, String, AccountChange),
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, EncodeLabelSet)]
struct MailOutcomeLabel {
    outcome: &'static str,
}

impl Mailer {
    /// Reads the settings and the files that they name. It connects to nothing yet.
    ///
    /// # Errors
    /// A setting is missing or wrong.
    pub fn new(config: &Config, sink: Option<MailSink>) -> Result<Self, MailSettingsError> {
        let server = (!config.mail.host.is_empty()).then(|| SmtpServer::new(config)).transpose()?;
        let (queue, jobs) = mpsc::unbounded_channel();
        let ((first, max), timeout) = (CONNECTIONS, Duration::from_millis(config.mail.timeout_ms));
        let rates = RateLimit::new(NonZeroU32::new(config.mail.per_address_per_hour).map(Quota::per_hour));
        let outcomes = Family::<MailOutcomeLabel, Counter>::default();
        // All of them exist from the start, so that a first failure is an increase.
        for outcome in OUTCOMES {
            drop(outcomes.get_or_create(&MailOutcomeLabel { outcome }));
        }
        Ok(Self(Arc::new(MailerShared {
            server,
            sink,
            destination: Destination::new(WindowLimits { first, max, timeout }),
            places: Arc::new(Semaphore::new(config.mail.queue_max.max(1))),
            queue,
            jobs: Mutex::new(jobs),
            searches: Semaphore::new(SEARCHES_AT_ONCE),
            resetting: parking_lot::Mutex::default(),
            rates,
            outcomes,
        })))
    }

    /// Whether the settings name an SMTP server.
    pub fn is_on(&self) -> bool {
        self.0.server.is_some()
    }

    /// Adds its counters to the node's metrics, as `madang_mails_total`.
    pub fn register(&self, registry: &mut Registry) {
        registry.register("mails", "Mails that were asked for, by outcome", self.0.outcomes.clone());
    }

    /// Queues the search for an address, and the reset links for its accounts.
    pub(crate) fn request_reset(&self, request: &RequestReset) -> Result<(), ServiceError> {
        let address = request.address.as_str().to_ascii_lowercase();
        self.queue(self.place()?, MailJob::Reset(address, request.language.unwrap_or_default()));
        Ok(())
    }

    /// Sets the caller's address, and queues the link that confirms it. The address stays as it was if no mail may be sent.
    pub(crate) async fn set_address(
        &self,
        service: &Service,
        caller: &Caller,
        request: &SetMail,
    ) -> Result<(), ServiceError> {
        let place = self.place()?;
        smtp::recipient(request.address.as_str()).map_err(|what| ServiceError::BadRequest { what })?;
        let admit = || {
            self.admit(&MailRateKey::ConfirmationsBy(caller.user.clone()))?;
            self.admit(&MailRateKey::ConfirmationsTo(request.address.as_str().to_ascii_lowercase()))
        };
        let link = service.set_mail(caller, request, admit).await?;
        self.queue(place, MailJob::Send(OutgoingMail::Confirm(link, request.language.unwrap_or_default())));
        Ok(())
    }

    /// Sends a test mail at once, with one try. Returns the SMTP server's reply.
    pub(crate) async fn send_test(&self, address: &str) -> Result<String, MailFailure> {
        let server = self.0.server.as_ref().filter(|_| self.0.sink.is_none());
        server
            .ok_or_else(|| MailFailure::Refused("there is no SMTP server".to_owned()))?
            .send_test(address)
            .await
    }

    /// The same for an admin.
    pub(crate) async fn test_for(&self, admin: &UserId, address: &str) -> Result<MailTested, ServiceError> {
        let _place = self.place()?;
        self.admit(&MailRateKey::TestsBy(admin.clone()))?;
        let (accepted, reply) =
            match tokio::time::timeout(TESTED_WITHIN, Box::pin(self.send_test(address))).await {
                Ok(Ok(reply)) => (true, reply),
                Ok(Err(failure)) => (false, failure.to_string()),
                Err(_) => (false, "no reply in time: check `mail.port` and `mail.security`".to_owned()),
            };
        Ok(MailTested { accepted, reply: reply.chars().take(REPLY_CHARS_MAX).collect() })
    }

    /// Queues a notice, unless this node sends no mail or a limit is reached. The inbox has it in any case.
    fn notify(&self, notice: MailedNotice) {
        let key =
            MailRateKey::Notices(notice.user.clone(), notice.address.to_ascii_lowercase(), notice.change);
        if let Ok(place) = self.place()
            && self.admit(&key).is_ok()
        {
            self.queue(place, MailJob::Send(OutgoingMail::Notice(notice)));
        }
    }

    /// Works the queue off until `stop` is cancelled.
    pub async fn run(self, service: Service, stop: CancellationToken) {
        let mailer = self.clone();
        service.mail_notices_by(Box::new(move |notice| mailer.notify(notice)));
        let mut jobs = self.0.jobs.lock().await;
        // A panic has ended those that were under way.
        self.0.resetting.lock().clear();
        let jobs = stream::poll_fn(|context| jobs.poll_recv(context));
        let work = jobs.for_each_concurrent(None, |(job, place)| self.carry_out(&service, job, place));
        tokio::select! {
            () = work => {}
            () = stop.cancelled() => {}
        }
    }

    async fn carry_out(&self, service: &Service, job: MailJob, _place: OwnedSemaphorePermit) {
        match job {
            MailJob::Send(mail) => self.deliver(service, &mail).await,
            MailJob::Reset(address, language) => {
                if let Err(error) = self.send_resets(service, address, language).await {
                    self.count("failed");
                    tracing::warn!(%error, "a reset link that was asked for by mail could not be made");
                }
            }
        }
    }

    async fn send_resets(
        &self,
        service: &Service,
        address: String,
        language: Language,
    ) -> Result<(), ServiceError> {
        let search = self.0.searches.acquire().await;
        let users = service.users_with_mail(&address).await?;
        drop(search);
        if users.is_empty() {
            return Ok(());
        }
        if !self.0.resetting.lock().insert(address.clone()) {
            self.count("limited");
            return Ok(());
        }
        let sent = async {
            let (key, mut is_admitted) = (MailRateKey::ResetsTo(address.clone()), None);
            for user in users {
                // A request counts once, and only if it makes a link. Over the limit the last link stays valid.
                let admit =
                    || *is_admitted.get_or_insert_with(|| self.0.rates.check(&key, NonZeroU32::MIN).is_ok());
                match service.reset_link_by_mail(user, admit).await? {
                    Some(link) => self.deliver(service, &OutgoingMail::Reset(link, language)).await,
                    None => self.count("limited"),
                }
            }
            Ok(())
        };
        let sent = sent.await;
        self.0.resetting.lock().remove(&address);
        sent
    }

    fn queue(&self, place: OwnedSemaphorePermit, job: MailJob) {
        // The receiver lives as long as the sender.
        let _ = self.0.queue.send((job, place));
    }

    /// A place in the queue.
    fn place(&self) -> Result<OwnedSemaphorePermit, ServiceError> {
        if !self.is_on() {
            let why = "this server sends no mail (`mail.host`): an admin can make a reset link";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::SwitchedOff, why });
        }
        Arc::clone(&self.0.places).try_acquire_owned().map_err(|_| {
            self.count("overloaded");
            ServiceError::Overloaded
        })
    }

    fn admit(&self, key: &MailRateKey) -> Result<(), ServiceError> {
        let Err(OverLimit::Wait(wait)) = self.0.rates.check(key, NonZeroU32::MIN) else { return Ok(()) };
        self.count("limited");
        let retry_after_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX).saturating_add(1);
        Err(ServiceError::TooManyMails { retry_after_ms })
    }

    fn count(&self, outcome: &'static str) {
        self.0.outcomes.get_or_create(&MailOutcomeLabel { outcome }).inc();
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::config::MailSecurity;

    fn config() -> Config {
        let mut config = Config::default();
        config.mail.host = "127.0.0.1".into();
        config.mail.from = "Our chat <chat@example.org>".into();
        config.mail.page_url = "https://chat.example.org/".into();
        config
    }

    #[test]
    fn a_full_queue_refuses_and_so_does_a_node_without_mail() {
        let request: RequestReset = serde_json::from_value(json!({ "address": "a@example.org" })).unwrap();
        let mut config = config();
        config.mail.queue_max = 1;
        let mailer = Mailer::new(&config, None).unwrap();
        assert_eq!(mailer.request_reset(&request), Ok(()));
        assert_eq!(mailer.request_reset(&request), Err(ServiceError::Overloaded));
        let off = Mailer::new(&Config::default(), None).unwrap().request_reset(&request).unwrap_err();
        assert!(off.to_string().contains("mail.host"), "{off}");
    }

    #[test]
    fn a_page_without_a_scheme_is_linked_by_https() {
        let mut config = config();
        config.mail.page_url = "chat.example.org".into();
        assert_eq!(SmtpServer::new(&config).unwrap().page, "https://chat.example.org");
    }

    #[test]
    fn a_setting_that_is_missing_or_wrong_is_named() {
        let said = |change: fn(&mut Config)| {
            let mut config = config();
            change(&mut config);
            Mailer::new(&config, None).err().map(|error| error.to_string()).unwrap_or_default()
        };
        assert!(said(|config| config.mail.from.clear()).starts_with("mail.from"));
        assert!(said(|config| config.mail.page_url.clear()).starts_with("mail.page_url"));
        assert!(said(|config| config.mail.ca_file = "/nowhere/ca.pem".into()).starts_with("mail.ca_file"));
        assert!(said(|config| config.mail.user = "chat".into()).starts_with("mail.password"));
        let in_clear = said(|config| {
            (config.mail.user, config.mail.password) = ("chat".into(), "5ecret".into());
            config.mail.security = MailSecurity::None;
        });
        assert!(in_clear.starts_with("mail.security"), "{in_clear}");
    }
}
