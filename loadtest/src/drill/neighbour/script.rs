//! Parses `requests.txt`, whose first lines explain the format. Pure.

use anyhow::{Context, bail, ensure};

use crate::scripted_request::{ScriptedRequest, word};

/// The caller without an account.
pub(super) const GUEST: &str = "guest";

#[derive(Debug, Default)]
pub(super) struct NeighbourScript {
    /// What is prepared without rate limits.
    pub(super) before_restart: Vec<Preparation>,
    /// What needs the default settings, or would not outlast a restart.
    pub(super) after_restart: Vec<Preparation>,
    pub(super) rounds: Vec<Round>,
}

/// A request that makes data.
#[derive(Debug)]
pub(super) struct Preparation {
    pub(super) request: ScriptedRequest,
    /// It is repeated as often as the size, divided by this. `None`: it is sent once.
    divisor: Option<usize>,
}

/// Requests that are repeated one after the other.
#[derive(Debug)]
pub(super) struct Round {
    pub(super) requests: Vec<ScriptedRequest>,
    /// Whether the node refuses some of them always, such as those of the staff. In other rounds each must succeed.
    pub(super) is_refused: bool,
}

impl NeighbourScript {
    pub(super) fn parse(text: &str) -> anyhow::Result<Self> {
        let (mut script, mut is_restarted) = (Self::default(), false);
        for (number, line) in (1..).zip(text.lines().map(str::trim)) {
            match word(line) {
                ("" | "#", _) => {}
                ("restart", _) => is_restarted = true,
                (kind @ ("round" | "refused"), request) => {
                    let requests = vec![ScriptedRequest::parse(request)];
                    script.rounds.push(Round { requests, is_refused: kind == "refused" });
                }
                ("then", request) => {
                    let round = script.rounds.last_mut();
                    let round =
                        round.with_context(|| format!("line {number}: `then` must follow a `round`"))?;
                    round.requests.push(ScriptedRequest::parse(request));
                }
                _ => {
                    let preparation = Preparation::parse(line).with_context(|| format!("line {number}"))?;
                    let list =
                        if is_restarted { &mut script.after_restart } else { &mut script.before_restart };
                    list.push(preparation);
                }
            }
        }
        Ok(script)
    }

    /// The rounds that call one of these operations, or all if none is named.
    pub(super) fn rounds_with(&self, operations: &[String]) -> anyhow::Result<Vec<&Round>> {
        if let Some(unknown) = operations.iter().find(|operation| !self.calls(operation)) {
            bail!("--only names `{unknown}`, which no round calls; the API reference has the names");
        }
        let is_wanted =
            |round: &&Round| operations.is_empty() || operations.iter().any(|name| round.calls(name));
        Ok(self.rounds.iter().filter(is_wanted).collect())
    }

    /// A complaint for each of a node's operations that no round calls.
    pub(super) fn missing_rounds<'a>(&self, operations: impl Iterator<Item = &'a str>) -> Vec<String> {
        let missing = operations.filter(|operation| !self.calls(operation));
        missing
            .map(|name| format!("`{name}` needs a round in loadtest/src/drill/neighbour/requests.txt"))
            .collect()
    }

    fn calls(&self, operation: &str) -> bool {
        self.rounds.iter().any(|round| round.calls(operation))
    }
}

impl Preparation {
    fn parse(line: &str) -> anyhow::Result<Self> {
        let (first, rest) = word(line);
        let Some(divisor) = first.strip_prefix("each/") else {
            return Ok(Self { request: ScriptedRequest::parse(line), divisor: None });
        };
        let divisor: usize = divisor.parse().unwrap_or(0);
        ensure!(divisor > 0, "`{first}` must be `each/` and a number above 0");
        Ok(Self { request: ScriptedRequest::parse(rest), divisor: Some(divisor) })
    }

    /// How often it is sent.
    pub(super) fn times(&self, size: usize) -> usize {
        self.divisor.map_or(1, |divisor| size / divisor)
    }
}

impl Round {
    /// Its first operations, each once.
    pub(super) fn name(&self) -> String {
        const NAMED_MAX: usize = 3;
        let mut names: Vec<&str> = Vec::new();
        for request in &self.requests {
            if !names.contains(&request.operation.as_str()) {
                names.push(&request.operation);
            }
        }
        let more = names.split_off(NAMED_MAX.min(names.len())).len();
        let name = names.join(", ") + &if more > 0 { format!(" and {more} more") } else { String::new() };
        if self.is_of_guest() { format!("guest: {name}") } else { name }
    }

    /// Whether `guest` begins it, who then has the WebSockets.
    pub(super) fn is_of_guest(&self) -> bool {
        self.requests.first().is_some_and(|request| request.caller.as_deref() == Some(GUEST))
    }

    fn calls(&self, operation: &str) -> bool {
        self.requests.iter().any(|request| request.operation == operation)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCRIPT: &str =
        "# A comment\neach/10 - sign_up\nrestart\neve me\nround eve pin\nthen eve pin\nrefused eve audit";

    #[test]
    fn an_operation_that_only_prepares_has_no_round() {
        let script = NeighbourScript::parse(SCRIPT).unwrap();
        assert_eq!([script.before_restart[0].times(50), script.after_restart[0].times(50)], [5, 1]);
        let missing = script.missing_rounds(["me", "pin", "audit"].into_iter());
        assert!(missing.len() == 1 && missing[0].starts_with("`me` needs a round"), "{missing:?}");
        let chosen = script.rounds_with(&["pin".to_owned()]).unwrap();
        assert_eq!((chosen.len(), chosen[0].name(), chosen[0].requests.len()), (1, "pin".to_owned(), 2));
        assert!(script.rounds_with(&["me".to_owned()]).is_err());
    }

    #[test]
    fn a_wrong_line_is_named() {
        for text in ["\nthen eve me", "\neach/0 eve me", "\neach/x eve me"] {
            assert!(NeighbourScript::parse(text).unwrap_err().to_string().starts_with("line 2"), "{text}");
        }
    }
}
