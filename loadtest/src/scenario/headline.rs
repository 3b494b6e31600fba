//! The result of a run in one line, for the page of benchmarks. Pure.

use super::record::{Record, with_unit};

/// What is told of each scenario: figures stand in braces, by their names.
const HEADLINES: [(&str, &str); 13] = [
    (
        "live_stream",
        "newest page within {newest page max}, delivery p99 {delivery p99}, {CPU of a delivery} of CPU each; others' acks \
         p99 {normal ack p99 while live}",
    ),
    (
        "hot_room",
        "others' acks p99 {normal ack p99 while calm}, beside it {normal ack p99 while hot}; all caught up after \
         {level max after the last message}",
    ),
    (
        "join_storm",
        "{joins answered a second} joins answered, {admitted a second} admitted, refusal p99 {refusal p99}; others' acks \
         p99 {normal ack p99 while the storm}",
    ),
    (
        "fetch_storm",
        "newest page p99 {newest page p99}, old page {old page p99}; others' acks p99 {normal ack p99 while all read \
         old pages}",
    ),
    (
        "reconnect_storm",
        "all back in {back max}, caught up in {level max}; others' acks p99 {normal ack p99 while all come back}",
    ),
    ("presence_flap", "{frames for an observer} frames, {bytes for an observer} for an observer"),
    ("history", "{pages a second} pages, {servers for each page} of CPU each"),
    ("idle", "connect p99 {connect p99}, {memory of a connection} and {CPU of an idle connection} each"),
    (
        "mixed_day",
        "{send a second} sends, ack p50 {send p50}, p99 {send p99}; {events delivered a second} deliveries",
    ),
    (
        "media",
        "{uploads a second} uploads, {uploaded a second} up, {read a second} down; others' acks p99 {normal ack p99 while \
         calm}, beside it {normal ack p99 while people upload}; at most {memory at its peak} of memory",
    ),
    (
        "search",
        "{messages} messages, {text} of text, {index} of index; p50 and p99 of a rare word {rare word p50}, {rare word \
         p99}, a common one {common word p50}, {common word p99}, a part of a Korean one {Korean part p50}, {Korean part \
         p99}",
    ),
    (
        "chat",
        "{acks a second}, p50 {send to ack p50}, p99 {send to ack p99}, {server per million acks} a million",
    ),
    ("replay", "{steps a second} steps, ack p99 {send to ack p99}"),
];

impl Record {
    /// The figures that say most about the run.
    pub(crate) fn headline(&self) -> String {
        let known = HEADLINES.iter().find(|(scenario, _)| *scenario == self.scenario);
        known.map_or_else(|| self.first_figures(), |(_, text)| self.filled(text))
    }

    /// The text with figures in the place of their names.
    fn filled(&self, text: &str) -> String {
        let mut parts = text.split('{');
        let mut filled = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (name, rest) = part.split_once('}').unwrap_or((part, ""));
            filled.push_str(&self.figure_text(name).unwrap_or_else(|| "-".to_owned()));
            filled.push_str(rest);
        }
        filled
    }

    fn figure_text(&self, name: &str) -> Option<String> {
        let figure = self.figures.iter().find(|figure| figure.name == name)?;
        Some(with_unit(figure.value, &figure.unit))
    }

    fn first_figures(&self) -> String {
        let names = self.figures.iter().take(3).map(|figure| &figure.name);
        let texts = names.filter_map(|name| Some(format!("{name} {}", self.figure_text(name)?)));
        texts.collect::<Vec<_>>().join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::super::record::figure;
    use super::*;
    use crate::goal::Goal;

    fn record(scenario: &str) -> Record {
        Record {
            scenario: scenario.into(),
            run_id: "r1".into(),
            at_ms: 1,
            machine: "2 cores".into(),
            knobs: vec![],
            figures: vec![
                figure("steps a second", 1_234.0, "/s", None),
                figure("send to ack p99", 2.5, "ms", None),
            ],
            charts: vec![],
            marks: vec![],
            goals: vec![Goal::none_of("differences", 0)],
            wrong: vec![],
        }
    }

    #[test]
    fn figures_stand_where_their_names_stood() {
        assert_eq!(record("replay").headline(), "1234/s steps, ack p99 2.50 ms");
        assert_eq!(record("unheard of").headline(), "steps a second 1234/s, send to ack p99 2.50 ms");
    }

    #[test]
    fn goals_are_not_told_and_what_was_not_measured_is_a_dash() {
        let mut record = record("idle");
        record.goals.push(Goal::none_of("complaints", 3));
        assert_eq!(record.headline(), "connect p99 -, - and - each");
    }
}
