//! Signs many users up, or logs in those who have an account already.
//!
//! The server hashes passwords slowly on purpose, so only some requests run at the same time.

mod product;

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use futures_util::StreamExt;

pub(crate) use self::product::LoadProduct;
use crate::client::{Backoff, ClientError, HttpClient, Session};

/// Who wants a session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Applicant {
    /// User id.
    pub user: String,
    /// What people see.
    pub display_name: String,
}

impl Applicant {
    /// So many; `run_id` begins their names.
    pub fn crowd(run_id: &str, people: usize) -> Vec<Self> {
        let name = |user| Self { user: format!("{run_id}-{user}"), display_name: format!("User {user}") };
        (0..people).map(name).collect()
    }

    /// Passwords only have to be the same in every run; these are not secrets. They must pass the check for weak
    /// passwords, whatever the user and the team are called.
    pub fn password(&self) -> String {
        format!("loadtest-{}-q7vx2kd9wz4h", self.user)
    }
}

/// Different every tenth of a second for years: `r` and six characters.
pub(crate) fn fresh_run_id() -> String {
    const DIGITS: u128 = 36;
    let mut rest = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() / 100;
    let mut id = String::from("r");
    for _ in 0..6 {
        let digit = u32::try_from(rest % DIGITS).unwrap_or(0);
        id.push(char::from_digit(digit, 36).unwrap_or('0'));
        rest /= DIGITS;
    }
    id
}

/// Sessions for all, in the same order; at most `at_once` requests at a time. Each begins at a node of its own.
pub async fn enter_all(
    http: &HttpClient,
    applicants: &[Applicant],
    at_once: usize,
    patience: Duration,
) -> Result<Vec<Session>, ClientError> {
    let entries = applicants
        .iter()
        .enumerate()
        .map(|(number, applicant)| async move { enter(&http.numbered(number), applicant, patience).await });
    let mut sessions = futures_util::stream::iter(entries).buffered(at_once.max(1));
    let mut entered = Vec::with_capacity(applicants.len());
    while let Some(session) = sessions.next().await {
        entered.push(session?);
    }
    Ok(entered)
}

/// Signs up, or logs in if the account exists. On a closed server the product creates the account.
pub async fn enter(
    http: &HttpClient,
    applicant: &Applicant,
    patience: Duration,
) -> Result<Session, ClientError> {
    if let Some(product) = LoadProduct::installed() {
        return product.enter(http, applicant, patience).await;
    }
    let password = applicant.password();
    let signed_up =
        patiently(patience, || http.sign_up(&applicant.user, &password, &applicant.display_name)).await;
    match signed_up {
        Err(error) if error.is("already_exists") => {
            patiently(patience, || http.login(&applicant.user, &password)).await
        }
        other => other,
    }
}

/// Does something again until it succeeds, is refused for good, or `patience` is over. Waits as long as
/// the server asks, or with full jitter.
pub async fn patiently<T, F>(patience: Duration, mut attempt: impl FnMut() -> F) -> Result<T, ClientError>
where
    F: Future<Output = Result<T, ClientError>>,
{
    let deadline = Instant::now() + patience;
    let backoff = Backoff { cap: Duration::from_secs(3), ..Backoff::default() };
    let mut attempts = 0;
    loop {
        let error = match attempt().await {
            Ok(done) => return Ok(done),
            Err(error) => error,
        };
        let delay = error.retry_after().unwrap_or_default() + backoff.random_delay(attempts);
        if !error.is_temporary() || Instant::now() + delay >= deadline {
            return Err(error);
        }
        tokio::time::sleep(delay).await;
        attempts += 1;
    }
}
