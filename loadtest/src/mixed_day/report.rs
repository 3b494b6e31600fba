//! The figures and goals of the scenario `mixed_day`.

use std::time::Duration;

use super::incoming::{FILLED, HEAR, LOST, TAKEN};
use super::person::{AGAIN, LEVEL, OPERATIONS, SEND};
use crate::goal::Goal;
use crate::scenario::{Better, Findings, Played, Span, figure};

/// People whom goose let in; who comes again counts again.
pub(super) const VISITS: &str = "visits";

/// Of a day of that `length`, on which so many `people` were to end level, and to say so many `messages` together.
pub(super) fn findings(length: Duration, people: u64, messages: Option<u64>, played: Played) -> Findings {
    let (all, end) = (played.all(), played.start + length);
    let day = Span { from: played.start, to: end };
    let seconds = day.seconds();
    let mut figures = Vec::new();
    for row in OPERATIONS {
        figures.push(figure(&format!("{row} a second"), played.counted(row) as f64 / seconds, "/s", None));
        figures.extend(played.times(row, all));
    }
    figures.extend(played.times(HEAR, all));
    let events = played.counted(TAKEN) as f64 / seconds;
    figures.push(figure("events delivered a second", events, "/s", None));
    figures.extend(played.times(LEVEL, all));
    figures.extend([FILLED, LOST].map(|what| played.count(what, all, None)));
    figures.push(played.count(AGAIN, all, Some(Better::Lower)));
    figures.extend(played.cores("servers over the day", day));
    if let Some(cores) = played.watched.servers_in(day) {
        let sends = (played.counted(SEND) as f64).max(1.0);
        let each = cores * seconds * 1e3 / sends;
        figures.push(figure("servers for each message, all else included", each, "ms", Some(Better::Lower)));
    }
    let unsaid = messages.map(|messages| messages.saturating_sub(played.counted(SEND)));
    let mut goals =
        Vec::from_iter(unsaid.map(|unsaid| Goal::none_of("planned messages that were not sent", unsaid)));
    goals.push(Goal::none_of(
        "people who do not end with all messages",
        people.saturating_sub(played.counted(LEVEL)),
    ));
    let mut charts = vec![
        played.often("What people do", &OPERATIONS),
        played.slowest(&OPERATIONS),
        played.slowest(&[HEAR]),
        played.often("What comes in", &[TAKEN, FILLED, LOST, AGAIN]),
    ];
    charts.extend(played.used());
    let marks = vec![
        played.mark(played.start, "morning"),
        played.mark(played.start + length / 2, "noon"),
        played.mark(end.max(played.start + Duration::from_millis(1)), "evening"),
    ];
    Findings { figures, charts, marks, goals, wrong: played.wrong }
}
