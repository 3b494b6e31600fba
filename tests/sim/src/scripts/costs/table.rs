//! Parses `tests/sim/costs.txt`, whose first lines explain the format.

use std::fmt;
use std::time::Duration;

use madang_loadtest::scripted_request::{ScriptedRequest, cut, word};

#[derive(Default)]
pub(super) struct Table {
    /// How often an `each` line runs in the small world.
    pub(super) size: usize,
    /// The rows that any count may have above its allowed growth.
    pub(super) slack: u64,
    pub(super) settings: Vec<(&'static str, &'static str)>,
    pub(super) lines: Vec<Line>,
}

pub(super) struct Line {
    /// Its place in the file, from 1.
    number: usize,
    pub(super) step: Step,
    pub(super) is_repeated: bool,
    /// `None`: the line only prepares something.
    pub(super) growth: Option<Growth>,
    /// `None`: it concerns only the nodes of the users and rooms that it names.
    pub(super) reach: Option<Reach>,
}

/// A request concerns further nodes.
#[derive(Clone, Copy)]
pub(super) struct Reach {
    /// The most requests to one node, if the line is an exception to the rule.
    pub(super) requests_max: Option<u64>,
}

pub(super) enum Step {
    Request(ScriptedRequest),
    Wait(Duration),
    /// The operator deletes this account.
    Delete(&'static str),
}

#[derive(Clone, Copy)]
pub(super) enum Growth {
    Flat,
    /// In proportion to what the text names.
    With(&'static str),
}

impl Table {
    pub(super) fn parse(text: &'static str) -> Self {
        let mut table = Self::default();
        for (index, line) in text.lines().map(str::trim).enumerate() {
            match word(line) {
                ("" | "#", _) => {}
                ("size", size) => table.size = size.parse().expect(line),
                ("slack", slack) => table.slack = slack.parse().expect(line),
                ("set", setting) => table.settings.push(word(setting)),
                _ => table.lines.push(Line::parse(index + 1, line)),
            }
        }
        table
    }
}

impl Line {
    fn parse(number: usize, line: &'static str) -> Self {
        let (rest, reach) = cut(line, " ~> ");
        let reach = reach.map(|reach| {
            let requests_max = cut(reach, ", up to ").1.map(|exception| match cut(exception, " times: ") {
                (times, Some(_why)) => times.parse().expect(line),
                _ => panic!("the exception in line {number} must read `, up to N times: WHY`"),
            });
            Reach { requests_max }
        });
        let (step, growth) = cut(rest, " => ");
        let growth = growth.map(|growth| match growth.strip_prefix("grows with ") {
            Some(what) if what.contains(": ") => Growth::With(what),
            _ if growth == "flat" => Growth::Flat,
            _ => panic!("line {number} must end with `=> flat` or `=> grows with WHAT: WHY`"),
        });
        let is_repeated = word(step).0 == "each";
        let step = match word(step) {
            ("wait", seconds) => Step::Wait(Duration::from_secs(seconds.parse().expect(line))),
            ("delete", user) => Step::Delete(user),
            ("each", request) => Step::Request(ScriptedRequest::parse(request)),
            _ => Step::Request(ScriptedRequest::parse(step)),
        };
        Self { number, step, is_repeated, growth, reach }
    }

    /// Whether it counts the rows of this operation.
    pub(super) fn counts(&self, operation: &str) -> bool {
        self.growth.is_some()
            && matches!(&self.step, Step::Request(request) if request.operation == operation)
    }
}

impl Growth {
    /// The most rows in the large world. It has the small one beside it, so lists of everything are eleven times as long.
    pub(super) fn rows_max(self, small: u64) -> u64 {
        match self {
            Self::Flat => small + small / 4,
            Self::With(_) => 15 * small,
        }
    }
}

impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match &self.step {
            Step::Request(request) => request.operation.as_str(),
            Step::Wait(_) => "wait",
            Step::Delete(_) => "delete",
        };
        write!(f, "costs.txt:{} `{name}`", self.number)
    }
}

impl fmt::Display for Growth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Flat => f.write_str("flat"),
            Self::With(what) => write!(f, "grows with {what}"),
        }
    }
}
