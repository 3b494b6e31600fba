//! The result of the drill `recovery`, and how long a restart may take. Pure.

use serde::{Deserialize, Serialize};

use super::GB;
use crate::drill::far::median;
use crate::drill::report::{DrillFigures, FigureRow, row};
use crate::goal::Goal;

/// One return. Times are from the start of the process.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Return {
    /// What the node held on the disk.
    pub data_bytes: u64,
    /// Until it called itself ready.
    pub ready_ms: f64,
    /// Until it acknowledged a message.
    pub first_ack_ms: f64,
    /// Until it had acknowledged one in each of the rooms.
    pub all_rooms_ms: f64,
}

/// All returns at one size.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RecoveryStep {
    /// What the node was to hold, in GB.
    pub wanted_gb: f64,
    /// How long it took to fill it, from the size before.
    pub filled_s: f64,
    /// One for each kill.
    pub returns: Vec<Return>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RecoveryFigures {
    /// Rooms that were written to.
    pub rooms: usize,
    pub text_bytes: usize,
    pub steps: Vec<RecoveryStep>,
}

/// At the largest size a return takes at most as many times as long as at the smallest as there is more data.
pub(super) fn goals(steps: &[RecoveryStep]) -> Vec<Goal> {
    let (Some(smallest), Some(largest)) = (steps.first(), steps.last()) else { return Vec::new() };
    if steps.len() < 2 {
        return Vec::new();
    }
    let times = largest.middle(Return::data_gb) / smallest.middle(Return::data_gb);
    let goal = |what: &str, figure: fn(&Return) -> f64| {
        let most = (smallest.middle(figure) * times).round();
        let what = format!(
            "{what} with {} GB, {times:.1} times the {} GB that take {:.0} ms,",
            largest.wanted_gb,
            smallest.wanted_gb,
            smallest.middle(figure),
        );
        Goal::below(&what, most, largest.middle(figure), "ms")
    };
    vec![goal("ready", |one| one.ready_ms), goal("first ack", |one| one.first_ack_ms)]
}

impl Return {
    /// What the node held, in GB.
    pub(crate) fn data_gb(&self) -> f64 {
        self.data_bytes as f64 / GB
    }
}

impl RecoveryStep {
    /// The median of a figure over all returns.
    pub(crate) fn middle(&self, figure: impl Fn(&Return) -> f64) -> f64 {
        median(self.returns.iter().map(figure)).unwrap_or_default()
    }

    fn worst(&self, figure: impl Fn(&Return) -> f64) -> f64 {
        self.returns.iter().map(figure).fold(0.0, f64::max)
    }
}

impl DrillFigures for RecoveryFigures {
    fn rows(&self) -> Vec<FigureRow> {
        let of_step = |step: &RecoveryStep| {
            let times = |row: FigureRow, name: &str, figure: fn(&Return) -> f64| {
                row.figure(name, step.middle(figure), "ms").figure("worst", step.worst(figure), "ms")
            };
            let size = row(format!("{} GB", step.wanted_gb))
                .figure("on disk", step.middle(Return::data_gb), "GB")
                .figure("filled in", step.filled_s, "s")
                .cell("kills", step.returns.len());
            let ready = times(size, "ready", |one| one.ready_ms);
            let first_ack = times(ready, "first ack", |one| one.first_ack_ms);
            times(first_ack, "all rooms", |one| one.all_rooms_ms).headline(&["on disk", "ready"])
        };
        self.steps.iter().map(of_step).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::report::{headline, tables};

    fn step(wanted_gb: f64, ready_ms: [f64; 3]) -> RecoveryStep {
        let data_bytes = (wanted_gb * GB) as u64;
        let back = |ready_ms| Return { data_bytes, ready_ms, first_ack_ms: 100.0, all_rooms_ms: 200.0 };
        RecoveryStep { wanted_gb, filled_s: 9.0, returns: ready_ms.map(back).to_vec() }
    }

    #[test]
    fn a_return_may_take_as_many_times_as_long_as_there_is_more_data_and_no_longer() {
        let met = |last: f64| {
            let steps = [step(1.0, [500.0, 900.0, 400.0]), step(2.0, [9e9; 3]), step(5.0, [1.0, last, 9e9])];
            goals(&steps).iter().map(|goal| goal.met).collect::<Vec<_>>()
        };
        assert_eq!(met(2499.0), [true, true]);
        assert_eq!(met(2501.0), [false, true]);
        assert!(goals(&[step(1.0, [1.0; 3])]).is_empty(), "there is nothing to compare with");
        assert!(goals(&[]).is_empty());
    }

    #[test]
    fn the_headline_has_the_median_of_each_size() {
        let steps = vec![step(1.0, [900.0, 700.0, 800.0])];
        let rows = RecoveryFigures { rooms: 1, text_bytes: 1, steps }.rows();
        assert_eq!(headline(&rows), "1 GB: on disk 1.00 GB, ready 800 ms");
    }

    #[test]
    fn people_see_the_middle_and_the_worst() {
        let steps = vec![step(1.0, [700.0, 300.0, 400.0])];
        let text = tables(&RecoveryFigures { rooms: 2, text_bytes: 9, steps }.rows());
        let row: Vec<&str> =
            text.lines().nth(1).unwrap().split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect();
        assert_eq!(
            row,
            ["1 GB", "1.00 GB", "9.00 s", "3", "400 ms", "700 ms", "100 ms", "100 ms", "200 ms", "200 ms"]
        );
    }
}
