//! The figures and goals of the scenario `live_stream`.

use std::time::Duration;

use super::plan::StreamPhases;
use super::shared_state::{
    DELIVERY, JOIN, LOST, NEWEST_PAGE, RaftWrites, SENDS_REFUSED, STREAM_ACK, StreamState, WATCH_AGAIN,
    WATCHES_FAILED,
};
use crate::goal::Goal;
use crate::scenario::{Better, Figure, Findings, NORMAL_ACK, Played, Span, figure, noticed};

const LOWER: Option<Better> = Some(Better::Lower);

/// Gathers the findings of a run.
struct StreamReport<'a> {
    state: &'a StreamState,
    played: &'a Played,
    phases: StreamPhases,
    /// Whether normal rooms talked beside the live one.
    has_neighbours: bool,
    figures: Vec<Figure>,
    goals: Vec<Goal>,
}

pub(super) fn findings(state: &StreamState, played: &Played) -> Findings {
    let phases = state.args.phases(played.start);
    let has_neighbours = played.board.summary(NORMAL_ACK, played.all()).count > 0;
    let mut report =
        StreamReport { state, played, phases, has_neighbours, figures: Vec::new(), goals: Vec::new() };
    report.add_arrival();
    report.add_messages();
    report.add_count();
    let mut marks = vec![
        played.mark(phases.arrival.from, "arrival"),
        played.mark(phases.messages.from, "messages"),
        played.mark(phases.hearts.to, "silent again"),
    ];
    if state.args.hearts > 0 {
        report.add_hearts();
        report.add_cost_of_hearts();
        marks.push(played.mark(phases.empty_requests.from, "empty requests"));
        marks.push(played.mark(phases.hearts.from, "hearts"));
    }
    if has_neighbours {
        report.add_neighbours();
    }
    marks.extend(state.args.kill_after.map(|after| played.mark(phases.messages.from + after, "kill")));
    let mut charts = vec![played.slowest(&[NEWEST_PAGE, DELIVERY, STREAM_ACK, WATCH_AGAIN, NORMAL_ACK])];
    charts.extend(played.used());
    Findings { figures: report.figures, charts, marks, goals: report.goals, wrong: played.wrong.clone() }
}

impl StreamReport<'_> {
    fn add_arrival(&mut self) {
        let all = self.played.all();
        let pages = self.played.board.summary(NEWEST_PAGE, all);
        self.figures.extend(self.played.times(NEWEST_PAGE, all));
        self.figures.push(self.played.count(WATCHES_FAILED, all, LOWER));
        self.figures.extend(self.played.cores("servers during the arrival", self.phases.arrival));
        let has_all = pages.count == self.state.args.watchers as u64;
        let slowest_s = if has_all { pages.max_us as f64 / 1e6 } else { f64::INFINITY };
        self.goals.push(Goal::below("every watcher's newest page", 2.0, slowest_s, "s"));
        let writes = self.state.hosted.lock().arrival_writes;
        self.add_writes("during the arrival", writes);
        if let Some(writes) = writes
            && !self.has_neighbours
        {
            self.goals.push(Goal::none_of("raft commands during the arrival", writes.commands));
        }
    }

    fn add_messages(&mut self) {
        let (state, played, all) = (self.state, self.played, self.played.all());
        let totals = state.watched.lock();
        self.figures.extend([
            figure("messages", played.board.summary(STREAM_ACK, all).count as f64, "", None),
            figure("joins", played.board.summary(JOIN, all).count as f64, "", None),
            figure("deliveries", totals.deliveries as f64, "", None),
            figure("watchers with all messages", totals.complete as f64, "", Some(Better::Higher)),
            figure("watchers who read the history", totals.history_readers as f64, "", LOWER),
        ]);
        for row in [DELIVERY, STREAM_ACK, JOIN, WATCH_AGAIN] {
            self.figures.extend(played.times(row, all));
        }
        self.figures.extend([SENDS_REFUSED, LOST].map(|what| played.count(what, all, LOWER)));

        let phase = self.phases.messages;
        let deliveries = played.board.summary(STREAM_ACK, phase).count as f64 * state.args.watchers as f64;
        if let Some(cores) = played.watched.servers_in(phase) {
            let each_us = cores * phase.seconds() * 1e6 / deliveries;
            self.figures.push(figure("servers with messages", cores, "cores", LOWER));
            self.figures.push(figure("CPU of a delivery", each_us, "µs", LOWER));
        }
        let cpu_before = state.hosted.lock().cpu_before;
        self.add_seconds("servers' CPU time before the messages", cpu_before);

        let incomplete = (state.args.watchers as u64).saturating_sub(totals.complete);
        self.goals.push(Goal::none_of("watchers without all messages in order", incomplete));
        self.goals.push(Goal::none_of("watchers who read the history", totals.history_readers));
        if state.args.rate > 0 {
            let p99_s = self.p99_ms(DELIVERY, all) / 1e3;
            self.goals.push(Goal::below("delivery p99", 1.5, p99_s, "s"));
        }
        if state.args.kill_after.is_none() {
            self.goals.push(Goal::none_of(LOST, played.counted(LOST)));
        }
    }

    fn add_count(&mut self) {
        let state = self.state;
        let hosted = state.hosted.lock();
        self.add_seconds("count right after the arrival", hosted.count_right_after);
        self.add_seconds(
            "count wrong later, at most",
            hosted.count_right_after.and(Some(hosted.count_wrong_for)),
        );
        self.add_seconds("count right after the crowd has left", hosted.count_empty_after);
        let longest = hosted.count_right_after.map(|after| after.max(hosted.count_wrong_for));
        let longest_s = longest.map_or(f64::INFINITY, |longest| longest.as_secs_f64());
        self.goals.push(Goal::below("the longest time with a wrong count", 10.0, longest_s, "s"));
    }

    fn add_hearts(&mut self) {
        let state = self.state;
        let totals = state.watched.lock();
        let accepted = totals.hearts_accepted as f64;
        let seen = |sum: Option<&u64>| sum.map_or(f64::NAN, |sum| *sum as f64);
        let (least, most) = (seen(totals.hearts_seen.iter().min()), seen(totals.hearts_seen.iter().max()));
        self.figures.extend([
            figure("hearts sent", totals.hearts_sent as f64, "", None),
            figure("hearts accepted", accepted, "", Some(Better::Higher)),
            figure("hearts seen, at least", least, "", None),
            figure("hearts seen, at most", most, "", None),
        ]);
        let rate = accepted / self.phases.hearts.seconds();
        self.goals.push(Goal::about("accepted hearts", state.args.hearts as f64, 5.0, rate, "/s"));
        let worst = if accepted - least > most - accepted { least } else { most };
        self.goals.push(Goal::about("each watcher's sum", accepted, 1.0, worst, "hearts"));

        let writes = state.hosted.lock().heart_writes;
        self.add_writes("during the hearts", writes);
        let do_others_write = self.has_neighbours || state.args.rate > 0 || state.args.joins > 0;
        if let Some(writes) = writes
            && !do_others_write
        {
            self.goals.push(Goal::none_of("raft commands during the hearts", writes.commands));
        }
    }

    fn add_cost_of_hearts(&mut self) {
        let phases = [self.phases.messages, self.phases.empty_requests, self.phases.hearts];
        let cores = phases.map(|phase| self.played.watched.servers_in(phase));
        let [Some(messages), Some(requests), Some(hearts)] = cores else { return };
        self.figures.push(figure("servers with empty requests", requests, "cores", LOWER));
        self.figures.push(figure("servers with hearts", hearts, "cores", LOWER));
        if self.state.args.rate == 0 {
            return;
        }
        let name = "CPU with hearts, less that of empty requests, against without";
        let times = (hearts - (requests - messages).max(0.0)) / messages;
        self.figures.push(figure("CPU with hearts, against without", hearts / messages, "times", LOWER));
        self.figures.push(figure(name, times, "times", LOWER));
        self.goals.push(Goal::below(&format!("{name},"), 1.5, times, "times"));
    }

    fn add_neighbours(&mut self) {
        let live = Span { from: self.phases.arrival.from, to: self.phases.hearts.to };
        let (figures, _) = noticed(&self.played.board, self.phases.calm, live, "live");
        self.figures.extend(figures);
        let p99_ms = self.p99_ms(NORMAL_ACK, live);
        self.goals.push(Goal::below("normal ack p99 while live", 100.0, p99_ms, "ms"));
    }

    fn add_writes(&mut self, when: &str, writes: Option<RaftWrites>) {
        let Some(RaftWrites { entries, commands }) = writes else { return };
        self.figures.push(figure(&format!("raft entries {when}"), entries as f64, "", None));
        self.figures.push(figure(&format!("raft commands {when}"), commands as f64, "", None));
    }

    fn add_seconds(&mut self, name: &str, time: Option<Duration>) {
        self.figures.extend(time.map(|time| figure(name, time.as_secs_f64(), "s", LOWER)));
    }

    /// It is infinite if nothing was timed, so that no goal is met.
    fn p99_ms(&self, row: &'static str, span: Span) -> f64 {
        let summary = self.played.board.summary(row, span);
        if summary.count == 0 { f64::INFINITY } else { summary.p99_us as f64 / 1e3 }
    }
}
