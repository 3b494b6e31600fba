//! Where a spike goes, and what its phases offer. Pure.

use std::str::FromStr;
use std::time::Duration;

use clap::ValueEnum;

use crate::accounts::fresh_run_id;
use crate::client::NodeUrls;

/// What all phases share.
#[derive(Debug, Clone)]
pub struct SpikeOptions {
    /// Nodes or gateways, over which the users are spread.
    pub nodes: NodeUrls,
    /// Whose `/metrics` tell of elections and lost links.
    pub metrics: NodeUrls,
    /// Whose memory is watched.
    pub server_pids: Vec<u32>,
    /// Begins all names.
    pub run_id: String,
    pub users: usize,
    pub bystanders: usize,
    pub sign_ups_at_once: usize,
    /// How long the load of a phase lasts.
    pub length_s: usize,
    /// The first seconds of a phase, which its rates and its p99 leave out.
    pub warm_up_s: usize,
    /// How long responses and retries may go on after a load, and how long the check waits for deliveries.
    pub drain: Duration,
}

impl SpikeOptions {
    /// 3,000 users and 30 bystanders, with phases of 10 s.
    pub fn new(nodes: NodeUrls) -> Self {
        Self {
            metrics: nodes.clone(),
            nodes,
            server_pids: Vec::new(),
            run_id: fresh_run_id(),
            users: 3_000,
            bystanders: 30,
            sign_ups_at_once: 16,
            length_s: 10,
            warm_up_s: 0,
            drain: Duration::from_secs(30),
        }
    }
}

/// What users do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum SpikeKind {
    Send,
    HttpSend,
    History,
    Rooms,
    Search,
    Login,
    /// A visit of four requests on a new WebSocket: `connect`, `rooms`, `history` and `send`.
    Crowd,
}

/// What a user does after a temporary error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SpikeRetries {
    /// Forgets the request, and does not slow down.
    Never,
    /// Pauses for `retry_after_ms`, and repeats its requests in their order.
    LikeSdks,
}

/// One load, written as `KIND:RATE` or `KIND:RATE:retry`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SpikePhase {
    pub kind: SpikeKind,
    /// Requests a second, of all users together. Of a crowd: visits.
    pub rate: u32,
    pub retries: SpikeRetries,
}

impl FromStr for SpikePhase {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (text, retries) = text
            .strip_suffix(":retry")
            .map_or((text, SpikeRetries::Never), |rest| (rest, SpikeRetries::LikeSdks));
        let (kind, rate) =
            text.split_once(':').ok_or("say KIND:RATE or KIND:RATE:retry, such as send:2500")?;
        let kind = SpikeKind::from_str(kind, false)
            .map_err(|_| "the kinds are send, http-send, history, rooms, search, login and crowd")?;
        let rate = rate.parse().ok().filter(|rate| (1..=1_000_000).contains(rate));
        Ok(Self { kind, rate: rate.ok_or("a rate is 1 to 1000000, and only :retry may follow it")?, retries })
    }
}

impl std::fmt::Display for SpikePhase {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let kind = self.kind.to_possible_value().unwrap_or_default();
        let retry = if self.retries == SpikeRetries::LikeSdks { ":retry" } else { "" };
        write!(f, "{}:{}{retry}", kind.get_name(), self.rate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_phase_is_written_as_it_is_read() {
        for good in ["send:1", "http-send:2500:retry"] {
            assert_eq!(good.parse::<SpikePhase>().unwrap().to_string(), good);
        }
        for bad in ["send", "send:0", "dance:5", "send:5:again", "send:retry"] {
            assert!(bad.parse::<SpikePhase>().is_err(), "{bad}");
        }
    }
}
