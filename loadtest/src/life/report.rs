//! The figures, charts and goals of the scenario `life`.

use std::time::Instant;

use super::figures::{ACK_WITHIN, RateFigures};
use super::load::{
    ACK, ACKNOWLEDGED, DELIVERY, DIRECT, FAILED, GROUP, HELD, LOST, LifeCounts, OFFERED, REFUSED,
};
use crate::goal::Goal;
use crate::scenario::{Better, Figure, Findings, Played, Span, chart, figure, times};

/// A direct notification is on time within so many seconds. Half of them should be, and 99 % within the second limit.
const ON_TIME_S: f64 = 3.0;
const LATE_S: f64 = 10.0;

/// Of a load that lasted until `end`. After a `search`, the goals and the only figure are those of its result.
pub(super) fn findings(
    played: &Played,
    end: Instant,
    spike: Option<Span>,
    counts: &LifeCounts,
    search: Option<RateFigures>,
    checked: Findings,
) -> Findings {
    let (board, all, lower) = (&played.board, played.all(), Some(Better::Lower));
    let counted = [OFFERED, ACKNOWLEDGED, REFUSED, FAILED].map(|what| (what, played.counted(what) as f64));
    let unsent = counted.into_iter().map(|(_, count)| count).reduce(|left, ended| left - ended);
    let counted = counted.into_iter().chain(unsent.map(|count| ("not sent by the end", count)));
    let mut figures =
        Vec::from_iter(counted.map(|(what, n)| figure(&format!("messages {what}"), n, "", None)));
    figures.push(played.count(LOST, all, lower));
    figures.extend([ACK, DELIVERY].into_iter().flat_map(|row| played.times(row, all)));
    let in_seconds = |ms: Figure| Figure { value: ms.value / 1e3, unit: "s".to_owned(), ..ms };
    figures.extend([DIRECT, GROUP, HELD].into_iter().flat_map(|row| played.times(row, all)).map(in_seconds));
    let loaded = Span { from: played.start, to: end };
    let cpu_us = |cores| cores * loaded.seconds() * 1e6 / board.counted(ACKNOWLEDGED, loaded) as f64;
    let cpu_us = played.watched.servers_in(loaded).map(cpu_us);
    figures.extend(cpu_us.map(|us| figure("CPU time of a message, on all nodes", us, "µs", lower)));

    let p99_s = |row| (row, Vec::from_iter(board.p99_ms(row).iter().map(|(at, ms)| (*at, ms / 1e3))));
    let name = format!("{DIRECT}{}", spike.map_or("", |_| " in the spike"));
    let (direct, mut marks) = (board.summary(DIRECT, spike.unwrap_or(all)), vec![played.mark(end, "end")]);
    if let Some(spike) = spike {
        figures.extend(times(&name, &direct).into_iter().map(in_seconds));
        let late = p99_s(DIRECT).1.into_iter().filter(|(_, delay_s)| *delay_s > ON_TIME_S);
        let after_s = late.map(|(at, delay_s)| at + delay_s - board.offset(spike.to)).fold(0.0, f64::max);
        let after = figure("direct notifications on time again, after the spike", after_s, "s", lower);
        figures.extend((direct.count > 0).then_some(after));
        marks.extend([played.mark(spike.from, "spike"), played.mark(spike.to, "over")]);
    }

    let mut failed = Goal::none_of("requests that were refused or failed", counts.period.failed);
    failed.found.extend(counts.first_error.iter().map(|error| format!(", the first with: {error}")));
    let below = |name: &str, limit_s, us: u64| Goal::below(name, limit_s, us as f64 / 1e6, "s");
    let mut goals = vec![failed, below("ack p99", ACK_WITHIN.as_secs_f64(), board.summary(ACK, all).p99_us)];
    if direct.count > 0 {
        goals.push(below(&format!("{name} p50"), ON_TIME_S, direct.p50_us));
        goals.push(below(&format!("{name} p99"), LATE_S, direct.p99_us));
    }
    if let Some(search) = search {
        goals = search.goals();
        figures = vec![figure("highest steady rate", search.steady_rate.unwrap_or(0.0), "/s", None)];
    }
    goals.splice(..0, checked.goals);

    let delays = |of: &str| format!("Delay of {of}: p99 of the messages that were sent in each second");
    let mut charts = vec![
        played.often("Messages", &[OFFERED, ACKNOWLEDGED, REFUSED, FAILED]),
        chart(&delays("acks and deliveries"), "s", [ACK, DELIVERY].map(p99_s).into()),
        chart(&delays("notifications"), "s", [DIRECT, GROUP].map(p99_s).into()),
        chart(&delays("notifications that wait on purpose"), "s", vec![p99_s(HELD)]),
        played.often("Notifications that arrived", &[DIRECT, GROUP, HELD]),
    ];
    charts.extend(played.used());
    charts.retain(|chart| !chart.lines.is_empty());
    Findings { figures, charts, marks, goals, wrong: [checked.wrong, played.wrong.clone()].concat() }
}
