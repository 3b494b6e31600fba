//! Requests to one node. Every request of this client is repeated after a temporary error.

use std::fmt;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::Result;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

pub const PATIENCE: Duration = Duration::from_secs(30);
pub const PAUSE_MS: u64 = 50;

/// An error of the server.
#[derive(Debug, Deserialize)]
pub struct Problem {
    title: String,
    detail: String,
    temporary: bool,
    retry_after_ms: Option<u64>,
}

impl Problem {
    /// Whether the error means: walk, mend, and try again.
    pub fn needs_mending(error: &anyhow::Error) -> bool {
        error.downcast_ref::<Self>().is_some_and(|it| ["stale_epoch", "commit_needed"].contains(&&*it.title))
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "{}: {}", self.title, self.detail)
    }
}

impl std::error::Error for Problem {}

pub struct Http {
    url: String,
    token: String,
}

impl Http {
    pub fn new(url: &str, token: &str) -> Self {
        Self { url: url.to_owned(), token: token.to_owned() }
    }

    pub fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T> {
        Ok(serde_json::from_slice(&self.get_bytes(path)?)?)
    }

    pub fn get_bytes(&self, path: &str) -> Result<Vec<u8>> {
        self.send(minreq::get(format!("{}{path}", self.url)))
    }

    pub fn post<T: DeserializeOwned>(&self, path: &str, body: &Value) -> Result<T> {
        self.post_bytes(path, "application/json", body.to_string().into_bytes())
    }

    pub fn post_bytes<T: DeserializeOwned>(&self, path: &str, mime: &str, body: Vec<u8>) -> Result<T> {
        let request =
            minreq::post(format!("{}{path}", self.url)).with_header("content-type", mime).with_body(body);
        Ok(serde_json::from_slice(&self.send(request)?)?)
    }

    pub fn delete(&self, path: &str) -> Result<()> {
        self.send(minreq::delete(format!("{}{path}", self.url))).map(drop)
    }

    fn send(&self, request: minreq::Request) -> Result<Vec<u8>> {
        let request = request
            .with_header("authorization", format!("Bearer {}", self.token))
            .with_timeout(PATIENCE.as_secs());
        let began = Instant::now();
        loop {
            let response = request.clone().send()?;
            if response.status_code < 300 {
                return Ok(response.into_bytes());
            }
            let problem: Problem = serde_json::from_slice(response.as_bytes())?;
            if !(problem.temporary || problem.title == "no_device") || began.elapsed() > PATIENCE {
                return Err(problem.into());
            }
            sleep(Duration::from_millis(problem.retry_after_ms.unwrap_or(PAUSE_MS)));
        }
    }
}
