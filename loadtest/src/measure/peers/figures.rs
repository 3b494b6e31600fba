//! What turns have measured, as medians and their ratios. Pure.

use std::time::Duration;

use serde::Deserialize;

use crate::latency::LatencySummary;
use crate::report::table;

/// One run of a load.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct PeerTurn {
    /// How long it counted.
    pub(super) lasts: Duration,
    /// Of the messages that were sent meanwhile.
    pub(super) acks: PeerWaits,
    /// Of those that arrived meanwhile.
    pub(super) deliveries: PeerWaits,
    pub(super) room_size: usize,
    pub(super) notifications_per_s: f64,
    /// What a search has found, or 0. The other figures are then those of that rate.
    pub(super) steady_rate: f64,
    /// CPU time of all servers, from when it began to count until they had stopped.
    pub(super) cpu: Duration,
    /// Cores that neither the servers nor the load used while it counted.
    pub(super) idle_cores: f64,
    /// Whether a delivery was lost, doubled or swapped, a connection lost, or a request of `drill life` failed.
    pub(super) is_faulty: bool,
}

/// How many there were, and how long they took.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
pub(super) struct PeerWaits {
    pub(super) count: u64,
    p50_us: u64,
    p99_us: u64,
}

/// What can be told of a turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PeerFigure {
    Acks,
    AckCpu,
    AckP50,
    AckP99,
    Deliveries,
    DeliveryCpu,
    DeliveryP50,
    DeliveryP99,
    IdleCores,
    Messages,
    MessageCpu,
    Notifications,
    SteadyRate,
}

/// The turns of all servers; none of those that did not take part.
#[derive(Debug, Default)]
pub(super) struct PeerTurns {
    pub(super) today: Vec<PeerTurn>,
    pub(super) before: Vec<PeerTurn>,
    /// Members on today's nodes, if the load is one of watchers.
    pub(super) members: Vec<PeerTurn>,
    pub(super) nats: Vec<PeerTurn>,
    pub(super) nats_synced: Vec<PeerTurn>,
}

const FAULTY: &str = "requests, deliveries or connections went wrong";
pub(super) const NATS_SYNCED: &str = "NATS synced";

impl PeerTurns {
    /// Medians, and today's divided by each of the others.
    pub(super) fn table(&self, figures: &[PeerFigure]) -> String {
        let others = [
            ("before", &self.before),
            ("members", &self.members),
            ("NATS", &self.nats),
            (NATS_SYNCED, &self.nats_synced),
        ];
        let others = || others.iter().filter(|(_, turns)| !turns.is_empty());
        let mut head = vec![String::new(), "today".to_owned()];
        head.extend(others().flat_map(|(who, _)| [(*who).to_owned(), format!("today / {who}")]));
        let mut rows = vec![head];
        for figure in figures {
            let today = figure.median(&self.today);
            let mut row = vec![figure.name().to_owned(), figure.shown(today)];
            for theirs in others().map(|(_, turns)| figure.median(turns)) {
                row.extend([figure.shown(theirs), format!("{:.2}", today / theirs)]);
            }
            rows.push(row);
        }
        let mut text = table(&rows);
        for (who, turns) in [("today", &self.today), ("before", &self.before)] {
            if turns.iter().any(|turn| turn.is_faulty) {
                text.push_str(&format!("{who}: {FAULTY}\n"));
            }
        }
        text
    }

    /// For the page, which tells of no earlier commit.
    pub(super) fn row_text(&self, figures: &[PeerFigure]) -> String {
        let told = |figure: &PeerFigure| {
            let today = format!("{} {}", figure.name(), figure.shown(figure.median(&self.today)));
            let others: Vec<String> =
                [("members", &self.members), ("NATS", &self.nats), (NATS_SYNCED, &self.nats_synced)]
                    .iter()
                    .filter(|(_, turns)| !turns.is_empty())
                    .map(|(who, turns)| format!("{who} {}", figure.shown(figure.median(turns))))
                    .collect();
            if others.is_empty() { today } else { format!("{today} ({})", others.join(", ")) }
        };
        let fault = self.today.iter().any(|turn| turn.is_faulty).then(|| FAULTY.to_owned());
        figures.iter().map(told).chain(fault).collect::<Vec<_>>().join(", ")
    }
}

impl PeerTurn {
    /// Its figures in one line.
    pub(super) fn text(&self, figures: &[PeerFigure]) -> String {
        PeerTurns { today: vec![*self], ..PeerTurns::default() }.row_text(figures)
    }
}

impl From<LatencySummary> for PeerWaits {
    fn from(summary: LatencySummary) -> Self {
        Self { count: summary.count, p50_us: summary.p50_us, p99_us: summary.p99_us }
    }
}

/// Cores that were left while so much CPU time was used.
pub(super) fn idle_cores(busy: Duration, lasts: Duration) -> f64 {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    (cores as f64 - busy.div_duration_f64(lasts)).max(0.0)
}

impl PeerFigure {
    fn name(self) -> &'static str {
        match self {
            Self::Acks => "acks",
            Self::AckCpu => "CPU of a send",
            Self::AckP50 => "ack p50",
            Self::AckP99 => "ack p99",
            Self::Deliveries => "deliveries",
            Self::DeliveryCpu => "CPU of a delivery",
            Self::DeliveryP50 => "delivery p50",
            Self::DeliveryP99 => "delivery p99",
            Self::IdleCores => "idle cores",
            Self::Messages | Self::SteadyRate => "messages",
            Self::MessageCpu => "CPU of a message",
            Self::Notifications => "notifications",
        }
    }

    fn of(self, turn: &PeerTurn) -> f64 {
        let cpu_us_each = turn.cpu.as_secs_f64() * 1e6 / turn.acks.count as f64;
        match self {
            Self::Acks | Self::Messages => turn.acks.count as f64 / turn.lasts.as_secs_f64(),
            Self::AckCpu | Self::MessageCpu => cpu_us_each,
            Self::AckP50 => turn.acks.p50_us as f64,
            Self::AckP99 => turn.acks.p99_us as f64,
            Self::Deliveries => turn.deliveries.count as f64 / turn.lasts.as_secs_f64(),
            // Those that arrived after the end have cost the same.
            Self::DeliveryCpu => cpu_us_each / turn.room_size as f64,
            Self::DeliveryP50 => turn.deliveries.p50_us as f64,
            Self::DeliveryP99 => turn.deliveries.p99_us as f64,
            Self::IdleCores => turn.idle_cores,
            Self::Notifications => turn.notifications_per_s,
            Self::SteadyRate => turn.steady_rate,
        }
    }

    fn median(self, turns: &[PeerTurn]) -> f64 {
        let mut values: Vec<f64> = turns.iter().map(|turn| self.of(turn)).collect();
        values.sort_by(f64::total_cmp);
        let at = |index: usize| values.get(index).copied().unwrap_or(f64::NAN);
        f64::midpoint(at(values.len().saturating_sub(1) / 2), at(values.len() / 2))
    }

    fn shown(self, value: f64) -> String {
        let rounded = |value: f64| match value {
            ..10.0 => format!("{value:.2}"),
            10.0..100.0 => format!("{value:.1}"),
            _ => format!("{value:.0}"),
        };
        match self {
            Self::Acks | Self::Deliveries | Self::Messages | Self::Notifications | Self::SteadyRate => {
                format!("{value:.0}/s")
            }
            Self::AckCpu | Self::DeliveryCpu | Self::MessageCpu => format!("{} µs", rounded(value)),
            Self::AckP50 | Self::AckP99 | Self::DeliveryP50 | Self::DeliveryP99 => {
                format!("{} ms", rounded(value / 1e3))
            }
            Self::IdleCores => rounded(value),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::PeerFigure::{AckCpu, Acks, DeliveryCpu};
    use super::*;

    fn turn(acks: u64, cpu_ms: u64) -> PeerTurn {
        PeerTurn {
            lasts: Duration::from_secs(2),
            acks: PeerWaits { count: acks, ..PeerWaits::default() },
            room_size: 10,
            cpu: Duration::from_millis(cpu_ms),
            ..PeerTurn::default()
        }
    }

    fn turns() -> PeerTurns {
        PeerTurns {
            today: vec![turn(1_000, 900), turn(200, 20), turn(800, 160)],
            before: vec![turn(100, 30), turn(300, 150)],
            members: Vec::new(),
            nats: vec![turn(1_600, 80)],
            nats_synced: Vec::new(),
        }
    }

    fn cells(table: &str) -> Vec<String> {
        table.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
    }

    #[test]
    fn ratios_are_of_the_medians() {
        let wanted = [
            "today before today / before NATS today / NATS",
            "acks 400/s 100/s 4.00 800/s 0.50",
            "CPU of a send 200 µs 400 µs 0.50 50.0 µs 4.00",
        ];
        assert_eq!(cells(&turns().table(&[Acks, AckCpu])), wanted);
    }

    #[test]
    fn the_page_tells_of_today_and_of_nats_but_of_no_earlier_commit() {
        let wanted = "acks 400/s (NATS 800/s), CPU of a delivery 20.0 µs (NATS 5.00 µs)";
        assert_eq!(turns().row_text(&[Acks, DeliveryCpu]), wanted);
    }

    #[test]
    fn nats_that_syncs_is_shown_beside_nats_that_does_not() {
        let turns = PeerTurns { before: Vec::new(), nats_synced: vec![turn(400, 80)], ..turns() };
        let head = "today NATS today / NATS NATS synced today / NATS synced";
        assert_eq!(cells(&turns.table(&[Acks])), [head, "acks 400/s 800/s 0.50 200/s 2.00"]);
        assert_eq!(turns.row_text(&[Acks]), "acks 400/s (NATS 800/s, NATS synced 200/s)");
    }

    #[test]
    fn a_fault_in_one_turn_is_told_and_who_took_no_part_is_not() {
        let mut turns = PeerTurns { today: turns().today, ..PeerTurns::default() };
        turns.today[1].is_faulty = true;
        assert_eq!(cells(&turns.table(&[Acks])), ["today", "acks 400/s", &format!("today: {FAULTY}")]);
        assert_eq!(turns.row_text(&[Acks]), format!("acks 400/s, {FAULTY}"));
    }
}
