//! Filters texts before other users see them: forbidden words, links, and a webhook that the settings name.
//!
//! The worker thread that has the message checks the rules itself. The webhook is a request to another program,
//! with a time limit and a limit of concurrent requests; it does not block the worker. Messages of one sender
//! keep the order of their commands, however long each request takes ([`waiting_order`]).
//!
//! Reading order: `shown_text` (which texts are checked), `rules` (words, with `links`), `webhook`,
//! `waiting_order`, this file, then `live` (messages that come in parts).

pub mod links;
mod live;
mod rules;
pub mod shown_text;
mod waiting_order;
mod webhook;

use std::error::Error;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use madang_model::id::{RoomId, SessionId, UserId};
use madang_protocol::{ApiError, ErrorKind, ErrorReason};
use madang_service::replaceable::{Replaceable, SettingsDigest};

use crate::config::{HookDown, Safety};
use rules::Rules;
use shown_text::ShownText;
use waiting_order::{LinePlace, WaitingLine};
use webhook::{HookQuestion, Webhook};

pub use webhook::WebhookError;

/// How long a client should wait if the webhook did not answer.
const RETRY_AFTER_MS: u64 = 1_000;

/// The content filter of a node. Clones share it.
#[derive(Clone)]
pub struct ContentFilter(Arc<FilterShared>);

struct FilterShared {
    checks: Replaceable<FilterChecks>,
    had_hook: AtomicBool,
    line: WaitingLine<(SessionId, RoomId)>,
}

struct FilterChecks {
    rules: Rules,
    hook: Option<Webhook>,
    down: HookDown,
}

impl FilterChecks {
    fn new(settings: &Safety) -> Result<Self, WebhookError> {
        let hook = if settings.hook_url.is_empty() { None } else { Some(Webhook::new(settings)?) };
        Ok(Self { rules: Rules::new(settings), hook, down: settings.hook_down })
    }
}

impl ContentFilter {
    /// Creates the filter from the settings. Errors: the webhook's address is invalid.
    pub fn new(settings: &Safety) -> Result<Self, WebhookError> {
        let checks = Replaceable::new(FilterChecks::new(settings)?);
        let had_hook = AtomicBool::new(checks.hook.is_some());
        Ok(Self(Arc::new(FilterShared { checks, had_hook, line: WaitingLine::default() })))
    }

    /// Uses other settings from now on.
    pub(crate) fn replace(&self, digest: SettingsDigest, settings: &Safety) -> Result<(), Box<dyn Error>> {
        let checks = FilterChecks::new(settings)?;
        self.0.had_hook.fetch_or(checks.hook.is_some(), Ordering::Relaxed);
        Ok(self.0.checks.replace(digest, checks)?)
    }

    /// Whether a webhook is or was configured: no message may overtake one that still waits for a removed webhook.
    pub fn has_webhook(&self) -> bool {
        self.0.had_hook.load(Ordering::Relaxed)
    }

    /// Checks texts by the rules for words and links. Errors: `content_refused` with the reason.
    pub fn check_rules(&self, words: &ShownText<'_>) -> Result<(), ApiError> {
        words.texts.iter().try_for_each(|text| self.0.checks.rules.check(text)).map_err(refused_by_rule)
    }

    /// Reserves the position after all messages that the session has sent to the room so far.
    pub fn reserve_turn(&self, session: SessionId, room: RoomId) -> LinePlace<(SessionId, RoomId)> {
        self.0.line.enter((session, room))
    }

    /// Checks texts by the rules, then by the webhook.
    pub async fn check(&self, user: &UserId, words: &ShownText<'_>) -> Result<(), ApiError> {
        self.check_rules(words)?;
        self.ask_webhook(user, words).await
    }

    /// Asks the webhook about texts, if one is configured. Errors: `content_refused`, or `unavailable` if it
    /// did not answer and `safety.hook_down` is `closed`.
    pub async fn ask_webhook(&self, user: &UserId, words: &ShownText<'_>) -> Result<(), ApiError> {
        let Some(hook) = &self.0.checks.hook else { return Ok(()) };
        if !words.is_for_webhook() {
            return Ok(());
        }
        let ShownText { what, room, custom, .. } = *words;
        match hook.ask(&HookQuestion { user, what, room, text: &words.text(), custom }).await {
            Ok(webhook::HookVerdict::Allow) => Ok(()),
            Ok(webhook::HookVerdict::Refuse { reason }) if reason == webhook::NO_REASON => {
                Err(refused(reason))
            }
            Ok(webhook::HookVerdict::Refuse { reason }) => Err(refused(reason.as_str()).with_note(&reason)),
            Err(error) => {
                tracing::warn!(%error, down = ?self.0.checks.down, "the safety hook did not answer");
                match self.0.checks.down {
                    HookDown::Open => Ok(()),
                    HookDown::Closed => {
                        let what = "what is said cannot be checked now";
                        Err(ApiError::new(ErrorKind::Unavailable, what).retry_after_ms(RETRY_AFTER_MS))
                    }
                }
            }
        }
    }
}

fn refused_by_rule(why: &str) -> ApiError {
    let reason =
        if why == rules::FORBIDDEN_LINK { ErrorReason::ForbiddenLink } else { ErrorReason::ForbiddenWord };
    refused(why).with_reason(reason)
}

fn refused(why: impl Into<String>) -> ApiError {
    ApiError::new(ErrorKind::ContentRefused, why)
}
