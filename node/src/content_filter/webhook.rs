//! Asks another program whether a text may be published.
//!
//! The request is `POST <hook_url>` with `{"user","what","room","text","custom"}`. The answer is `{"allow":true}`, or
//! `{"allow":false}` with a `reason` for the sender. Anything else, or no answer in time, is an error.
//!
//! A server may close an idle connection at any moment (RFC 9112, section 9.5), also while the next request is
//! on its way. So idle connections are closed early, and a request without an answer is repeated once on a new
//! connection. Repeating it is harmless.

use std::time::{Duration, SystemTime};

use madang_model::id::{RoomId, UserId};
use madang_protocol::custom::Custom;
use madang_service::destination::{Destination, RequestEnd, WindowLimits};
use madang_service::shares::UserShares;
use reqwest::StatusCode;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout, timeout_at};

use super::shown_text::WordUse;
use crate::answer_body::{self, AnswerBody};
use crate::config::{HookDown, Safety};
use crate::outgoing_http::{THROTTLED_FOR, retry_after};

/// The reason of a refusal for which the hook gives none.
pub(super) const NO_REASON: &str = "it was refused";

/// The longest answer that is read.
const ANSWER_BYTES_MAX: usize = 4 * 1024;
/// The longest reason that is passed on to the sender.
const REASON_CHARS_MAX: usize = 200;
/// How long idle connections are kept: less than common servers do (Node.js: 5 s).
const IDLE_MAX: Duration = Duration::from_secs(3);
/// The longest pause, since nobody can write during it.
const PAUSE_MAX: Duration = Duration::from_secs(10);

/// Why the webhook cannot be used or gave no answer.
#[derive(Debug, thiserror::Error)]
pub enum WebhookError {
    /// The address in the settings is invalid.
    #[error("safety.hook_url is not an http or https address: {0}")]
    Address(String),
    /// No request was sent.
    #[error("it was not asked: it is paused, or has `safety.hook_concurrency_max` requests already")]
    NoPlace,
    /// It asks for a pause.
    #[error("it responds with {0}, and asks for a pause of {1:?}")]
    Later(StatusCode, Duration),
    /// No answer in time.
    #[error("no answer within {0:?}")]
    Timeout(Duration),
    /// The connection or the HTTP response failed.
    #[error("{0}")]
    Http(#[from] reqwest::Error),
    /// The response is not a valid answer.
    #[error("an invalid answer: {0}")]
    Answer(String),
}

/// The body of a request.
#[derive(Debug, Serialize)]
pub(super) struct HookQuestion<'a> {
    pub(super) user: &'a UserId,
    pub(super) what: WordUse,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) room: Option<RoomId>,
    pub(super) text: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) custom: Option<&'a Custom>,
}

/// The decision of the webhook.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum HookVerdict {
    /// The text may be published.
    Allow,
    /// The text is refused.
    Refuse { reason: String },
}

/// The body of an answer.
#[derive(Deserialize)]
struct HookAnswer {
    allow: bool,
    reason: Option<String>,
}

/// The client for the webhook.
pub(super) struct Webhook {
    /// Reuses connections.
    client: reqwest::Client,
    /// Opens a new connection for each request.
    anew: reqwest::Client,
    url: reqwest::Url,
    timeout: Duration,
    down: HookDown,
    destination: Destination,
    /// Each user has half of its places at most. The system has no such limit.
    shares: UserShares,
}

impl Webhook {
    pub(super) fn new(settings: &Safety) -> Result<Self, WebhookError> {
        let wrong = || WebhookError::Address(settings.hook_url.clone());
        let url = crate::config::address::url(&settings.hook_url).map_err(|_| wrong())?;
        let timeout = Duration::from_millis(settings.hook_timeout_ms);
        // Redirects and proxies are not used: users' texts go only to the configured address.
        let client =
            || crate::outgoing_http::builder().redirect(reqwest::redirect::Policy::none()).no_proxy();
        let anew = client().pool_max_idle_per_host(0).build()?;
        let client = client().pool_idle_timeout(IDLE_MAX).build()?;
        let shares = UserShares::new(settings.hook_concurrency_max.div_ceil(2));
        Ok(Self {
            client,
            anew,
            url,
            timeout,
            shares,
            down: settings.hook_down,
            // People wait for these requests, so none waits for a window to grow.
            destination: Destination::new(WindowLimits::fixed(settings.hook_concurrency_max)),
        })
    }

    /// Sends a question and waits for the answer. The wait for a place has a time limit of its own.
    pub(super) async fn ask(&self, question: &HookQuestion<'_>) -> Result<HookVerdict, WebhookError> {
        let (user, until) = (question.user, Instant::now() + self.timeout);
        let own = async { if user.is_server() { None } else { self.shares.place(user).await } };
        let _own = timeout_at(until, own).await.map_err(|_| WebhookError::NoPlace)?;
        let place = self.destination.place(until).await.ok_or(WebhookError::NoPlace)?;
        let asked = async {
            match self.ask_by(&self.client, question).await {
                // An error with a status is an answer, so a new connection would not help.
                Err(WebhookError::Http(error)) if error.status().is_none() => {
                    tracing::debug!(%error, "the safety hook is asked once more");
                    self.ask_by(&self.anew, question).await
                }
                answer => answer,
            }
        };
        // It is large, and each future around it would copy it.
        let answer = place.send(Box::pin(timeout(self.timeout, asked)), |answer| match (answer, self.down) {
            (Ok(Ok(_)), _) => RequestEnd::Responded,
            // With `open`, a pause would let all texts through unchecked.
            (Ok(Err(WebhookError::Later(_, pause))), HookDown::Closed) => {
                RequestEnd::LaterFor { user, room: None, pause: *pause }
            }
            _ => RequestEnd::Failed,
        });
        answer.await.map_err(|_| WebhookError::Timeout(self.timeout))?
    }

    async fn ask_by(
        &self,
        client: &reqwest::Client,
        question: &HookQuestion<'_>,
    ) -> Result<HookVerdict, WebhookError> {
        let response = client.post(self.url.clone()).json(question).send().await?;
        let (status, pause) = (response.status(), retry_after(response.headers(), SystemTime::now()));
        if status == StatusCode::TOO_MANY_REQUESTS || (status.is_server_error() && pause.is_some()) {
            return Err(WebhookError::Later(
                status,
                pause.unwrap_or_default().clamp(THROTTLED_FOR, PAUSE_MAX),
            ));
        }
        match answer_body::read(response.error_for_status()?, ANSWER_BYTES_MAX).await? {
            AnswerBody::Whole(body) => read(&body),
            AnswerBody::Beginning(_) => {
                Err(WebhookError::Answer(format!("more than {ANSWER_BYTES_MAX} bytes")))
            }
        }
    }
}

fn read(body: &[u8]) -> Result<HookVerdict, WebhookError> {
    let answer: HookAnswer =
        serde_json::from_slice(body).map_err(|error| WebhookError::Answer(error.to_string()))?;
    if answer.allow {
        return Ok(HookVerdict::Allow);
    }
    let reason = answer.reason.unwrap_or_else(|| NO_REASON.to_owned());
    Ok(HookVerdict::Refuse { reason: reason.chars().take(REASON_CHARS_MAX).collect() })
}

#[cfg(test)]
mod tests {
    use madang_test_support::push_service::PushService;

    use super::*;

    fn question(user: &UserId) -> HookQuestion<'_> {
        HookQuestion { user, what: WordUse::Message, room: None, text: "hello", custom: None }
    }

    #[tokio::test]
    async fn the_timeout_begins_after_the_wait_for_a_place() {
        let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let hook_url = format!("http://{}/", silent.local_addr().unwrap());
        let hook = Webhook::new(&Safety {
            hook_url,
            hook_timeout_ms: 100,
            hook_concurrency_max: 1,
            ..Safety::default()
        })
        .unwrap();
        let (jun, begun, waited) = (UserId::parse("jun").unwrap(), Instant::now(), hook.timeout / 2);
        let (taken, question) = (hook.destination.place(begun).await, question(&jun));
        let give_back = async {
            tokio::time::sleep(waited).await;
            drop(taken);
        };
        let ((), answer) = futures_util::future::join(give_back, hook.ask(&question)).await;
        assert!(matches!(answer, Err(WebhookError::Timeout(_))), "{answer:?}");
        assert!(begun.elapsed() >= waited + hook.timeout);
    }

    #[tokio::test]
    async fn a_hook_gets_its_pause_unless_texts_would_pass_unchecked() {
        let service =
            PushService::start(|_| (429, vec![("retry-after", "60".to_owned())], String::new())).await;
        for (hook_down, expected) in [(HookDown::Closed, 5), (HookDown::Open, 8)] {
            let settings =
                Safety { hook_url: service.url("/"), hook_timeout_ms: 5_000, hook_down, ..Safety::default() };
            let (hook, mut asked) = (Webhook::new(&settings).unwrap(), 0);
            for number in 0..8 {
                let answer = hook.ask(&question(&UserId::parse(&format!("user{number}")).unwrap())).await;
                asked += u32::from(matches!(answer, Err(WebhookError::Later(..))));
            }
            assert_eq!(asked, expected, "{hook_down:?}");
        }
    }

    #[test]
    fn only_a_clear_yes_is_one() {
        assert_eq!(read(br#"{"allow":true,"more":1}"#).unwrap(), HookVerdict::Allow);
        let refused = |reason: &str| HookVerdict::Refuse { reason: reason.to_owned() };
        assert_eq!(read(br#"{"allow":false,"reason":"no"}"#).unwrap(), refused("no"));
        assert_eq!(read(br#"{"allow":false}"#).unwrap(), refused("it was refused"));
        for odd in [&b""[..], b"{}", b"true", br#"{"allow":"yes"}"#] {
            assert!(read(odd).is_err());
        }
    }

    #[test]
    fn an_address_is_http_or_none() {
        for wrong in ["", "nonsense", "ftp://a/b", "file:///etc/passwd"] {
            let settings = Safety { hook_url: wrong.to_owned(), ..Safety::default() };
            assert!(Webhook::new(&settings).is_err(), "{wrong}");
        }
    }
}
