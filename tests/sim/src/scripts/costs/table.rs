//! Parses `tests/sim/costs.txt`, whose first lines explain the format.

use std::fmt;
use std::time::Duration;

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
    Request(TableRequest),
    Wait(Duration),
    /// The operator deletes this account.
    Delete(&'static str),
}

/// All texts but the operation may have placeholders.
pub(super) struct TableRequest {
    pub(super) is_repeated: bool,
    /// The name of the saved response that has the token. `None`: the request has no token.
    pub(super) caller: Option<&'static str>,
    pub(super) operation: &'static str,
    pub(super) fields: &'static str,
    pub(super) saved_as: Option<&'static str>,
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
        let step = match word(step) {
            ("wait", seconds) => Step::Wait(Duration::from_secs(seconds.parse().expect(line))),
            ("delete", user) => Step::Delete(user),
            ("each", request) => {
                Step::Request(TableRequest { is_repeated: true, ..TableRequest::parse(request) })
            }
            _ => Step::Request(TableRequest::parse(step)),
        };
        Self { number, step, growth, reach }
    }

    /// Whether it counts the rows of this operation.
    pub(super) fn counts(&self, operation: &str) -> bool {
        self.growth.is_some()
            && matches!(&self.step, Step::Request(request) if request.operation == operation)
    }
}

impl TableRequest {
    fn parse(text: &'static str) -> Self {
        let (text, saved_as) = cut(text, " -> ");
        let (caller, rest) = word(text);
        let (operation, fields) = word(rest);
        let fields = if fields.is_empty() { "{}" } else { fields };
        Self { is_repeated: false, caller: (caller != "-").then_some(caller), operation, fields, saved_as }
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
            Step::Request(request) => request.operation,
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

/// Fills in the number of the repetition.
pub(super) fn numbered(text: &str, number: usize) -> String {
    text.replace("<n>", &number.to_string())
}

/// The first word, and the rest.
fn word(text: &str) -> (&str, &str) {
    let (first, rest) = cut(text, " ");
    (first, rest.unwrap_or_default())
}

fn cut<'a>(text: &'a str, mark: &str) -> (&'a str, Option<&'a str>) {
    text.split_once(mark).map_or((text, None), |(before, after)| (before.trim(), Some(after.trim())))
}
