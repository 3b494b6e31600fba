//! The result of each drill in one line, for the page of benchmarks. Pure.

use super::{
    CostReport, DrillReport, FailoverReport, GrowReport, IdleDrillReport, ListsReport, LiveDrillReport,
    MembersReport, NotificationsReport, RecoveryReport, RollingReport, ScaleReport, SlowReport,
    SplitDrillReport, SteadyReport, StormReport,
};
use crate::report::{count, milliseconds};

impl DrillReport {
    /// The figures that say most about the drill.
    pub fn headline(&self) -> String {
        match self {
            Self::Failover(report) => failover(report),
            Self::Rolling(report) => rolling(report),
            Self::Grow(report) => grow(report),
            Self::Cost(report) => cost(report),
            Self::Steady(report) => steady(report),
            Self::Lists(report) => lists(report),
            Self::Members(report) => members(report),
            Self::Idle(report) => idle(report),
            Self::Storm(report) => storm(report),
            Self::Slow(report) => slow(report),
            Self::Notifications(report) => notifications(report),
            Self::Recovery(report) => recovery(report),
            Self::Split(report) => split(report),
            Self::Scale(report) => scale(report),
            Self::Live(report) => live(report),
        }
    }
}

fn failover(report: &FailoverReport) -> String {
    format!(
        "{} clients back: p50 {}, p99 {}; acks in rooms that the node led: p99 {}; from send to ack at other nodes: p99 {}",
        report.sockets,
        milliseconds(report.connected.p50_us),
        milliseconds(report.connected.p99_us),
        milliseconds(report.first_ack_led.p99_us),
        milliseconds(report.elections.send_to_ack_led.p99_us)
    )
}

fn rolling(report: &RollingReport) -> String {
    format!(
        "longest wait of a sender for an ack: p50 {}, p99 {}; {} sends given up",
        milliseconds(report.pause.p50_us),
        milliseconds(report.pause.p99_us),
        report.failed_sends
    )
}

fn grow(report: &GrowReport) -> String {
    let steps = report.steps.iter().map(|step| {
        let seconds = step.took_ms as f64 / 1e3;
        format!(
            "{} → {} nodes {seconds:.1} s, ack p99 {}",
            step.from,
            step.to,
            milliseconds(step.acks.p99_us)
        )
    });
    steps.collect::<Vec<_>>().join("; ")
}

fn cost(report: &CostReport) -> String {
    let closed = report.loads.iter().filter(|load| load.loop_kind == "closed").map(|load| {
        let cpu = load.chat.server_cpu_s_per_million_acks.unwrap_or_default();
        format!("{}: {:.0} acks/s, {cpu:.0} µs CPU each", count(load.nodes, "node"), load.chat.acks_per_s)
    });
    let idle = report.idle.iter().flat_map(|idle| &idle.cpu_percent).copied().fold(0.0, f64::max);
    let fresh =
        report.idle.first().and_then(|idle| idle.fresh_bytes.first().zip(idle.fresh_file_bytes.first()));
    let fresh = fresh.map_or_else(String::new, |(all, files)| {
        format!(
            "; a fresh node {:.0} MB, of which {:.0} MB are program files",
            *all as f64 / 1e6,
            *files as f64 / 1e6
        )
    });
    format!("{}; an idle node {idle:.1} % of a core{fresh}", closed.collect::<Vec<_>>().join("; "))
}

fn steady(report: &SteadyReport) -> String {
    let [steady, after] = [&report.steady, &report.after].map(|chat| {
        format!("p50 {}, p99 {}", milliseconds(chat.intended.p50_us), milliseconds(chat.intended.p99_us))
    });
    let (rate, minutes) = (report.steady.acks_per_s, report.steady.measured_ms as f64 / 60_000.0);
    let failed = report.steady.failed;
    format!(
        "{rate:.0} acks/s for {minutes:.0} minutes: {steady}, {failed} sends failed; right after an overload {after}"
    )
}

fn lists(report: &ListsReport) -> String {
    let rows = report.rows.iter().map(|row| {
        format!("{}, {} rooms {}", count(row.nodes, "node"), row.rooms, milliseconds(row.both.p50_us))
    });
    rows.collect::<Vec<_>>().join("; ")
}

fn members(report: &MembersReport) -> String {
    // What lies between the smallest and the largest room is in the drill's own report.
    let ends = report.steps.first().into_iter().chain(report.steps.iter().skip(1).last());
    let steps = ends.map(|step| {
        let [enter, send, page] =
            [&step.enter, &step.send, &step.page].map(|cost| milliseconds(cost.took.p50_us));
        format!("{} members: enter {enter}, send {send}, page {page}", step.members)
    });
    steps.collect::<Vec<_>>().join("; ")
}

fn idle(report: &IdleDrillReport) -> String {
    let kib = |bytes: f64| format!("{:.2} KiB", bytes / 1024.0);
    let kernel = report
        .plain
        .kernel_bytes_each
        .map_or_else(String::new, |each| format!(", {} of the kernel", kib(each)));
    let tls =
        report.tls.as_ref().map_or_else(String::new, |tls| format!("; under TLS {}", kib(tls.bytes_each)));
    let streams = report.streams.as_ref();
    let streams =
        streams.map_or_else(String::new, |each| format!("; an event stream {}", kib(each.bytes_each)));
    let rows = kib(report.plain.bytes_each - report.plain.own_bytes_each);
    format!(
        "{}, of which {rows} are rows that the stores keep in memory{kernel}{tls}{streams}",
        kib(report.plain.bytes_each)
    )
}

fn storm(report: &StormReport) -> String {
    let most =
        |figure: fn(&super::OneStorm) -> u64| report.storms.iter().map(figure).max().unwrap_or_default();
    format!(
        "{} clients back: p50 {}, all {}; others' acks p99 {}",
        report.connections * report.nodes,
        milliseconds(most(|storm| storm.took.p50_us)),
        milliseconds(most(|storm| storm.took.max_us)),
        milliseconds(most(|storm| storm.others.p99_us))
    )
}

fn slow(report: &SlowReport) -> String {
    let kib = report.peak.node_bytes as f64 / report.readers.max(1) as f64 / 1024.0;
    format!(
        "at most {kib:.1} KiB of the node each; others' acks p99 {} → {}",
        milliseconds(report.others_before.p99_us),
        milliseconds(report.others.p99_us)
    )
}

fn notifications(report: &NotificationsReport) -> String {
    format!(
        "{} in {:.0} s, {} attempts refused, {} lost; at most {} MB of memory; others' acks p99 {} → {}",
        report.notifications,
        report.took_ms as f64 / 1e3,
        report.refused,
        report.missing,
        report.peak_bytes / 1_000_000,
        milliseconds(report.others_before.p99_us),
        milliseconds(report.others.p99_us)
    )
}

fn recovery(report: &RecoveryReport) -> String {
    let steps = report.steps.iter().map(|step| {
        let ready = step.middle(|one| one.ready_ms);
        format!("{:.1} GB {ready:.0} ms", step.middle(super::Return::data_gb))
    });
    steps.collect::<Vec<_>>().join(", ")
}

fn split(report: &SplitDrillReport) -> String {
    let splits = report.splits.iter().map(|split| {
        format!(
            "{} messages: {} ms, longest ack that moves {}, others' p99 {} → {}, {:.1} MB more on disks with {:.0} MB",
            split.messages,
            split.took_ms,
            milliseconds(split.moved.max_us),
            milliseconds(split.others_before.p99_us),
            milliseconds(split.others.p99_us),
            split.extra_disk_bytes as f64 / 1e6,
            split.disk_bytes as f64 / 1e6
        )
    });
    splits.collect::<Vec<_>>().join("; ")
}

fn scale(report: &ScaleReport) -> String {
    let loads = report.loads.iter().map(|points| {
        let all = |figure: fn(&super::ScalePoint) -> f64| {
            points.iter().map(|point| format!("{:.0}", figure(point))).collect::<Vec<_>>().join(" → ")
        };
        format!(
            "{} on {} nodes: CPU of a message {} µs, a node receives {} bytes, the busiest has {} %",
            points.first().map_or("", |point| point.load),
            all(|point| point.nodes as f64),
            all(|point| point.cpu_us),
            all(|point| point.received_bytes),
            all(|point| point.busiest_percent)
        )
    });
    loads.collect::<Vec<_>>().join("; ")
}

fn live(report: &LiveDrillReport) -> String {
    let [live, edits] = [&report.live, &report.edits].map(|cost| {
        format!(
            "a part p50 {}, p99 {}, an answer {:.1} raft entries, {:.1} commands and {:.1} ms of CPU",
            milliseconds(cost.delay.p50_us),
            milliseconds(cost.delay.p99_us),
            cost.entries,
            cost.commands,
            cost.cpu_ms
        )
    });
    format!("{} at once: {live}; by edits: {edits}", report.answers)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::{RecoveryStep, Return, Wrong};
    use crate::goal::Goal;

    #[test]
    fn a_recovery_tells_the_return_in_the_middle_of_each_size() {
        let back = |ready_ms: f64| Return {
            data_bytes: 1_000_000_000,
            ready_ms,
            first_ack_ms: 1.0,
            all_rooms_ms: 1.0,
        };
        let returns = vec![back(900.0), back(700.0), back(800.0)];
        let report = RecoveryReport {
            drill: "recovery",
            rooms: 1,
            text_bytes: 1,
            steps: vec![RecoveryStep { wanted_gb: 1.0, filled_s: 1.0, returns }],
            wrong: Wrong::default(),
            goals: vec![Goal::none_of("complaints", 1)],
        };
        assert_eq!(DrillReport::Recovery(report).headline(), "1.0 GB 800 ms");
    }
}
