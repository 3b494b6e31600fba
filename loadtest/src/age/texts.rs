//! The texts of an aged folder. Each is the first half of one line and the second half of another, so that they repeat
//! too seldom to flatter the compression.

use std::path::Path;

use anyhow::ensure;
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::irc::{ChannelLog, Line};
use crate::words::sentence;

const MADE_UP_LINES: usize = 5_000;

/// The halves of all lines, escaped for Slack and for JSON.
pub(super) struct LineHalves(Vec<[String; 2]>);

impl LineHalves {
    /// Of the messages in these IRC logs, or else of made-up sentences.
    pub(super) fn read(logs: Option<&Path>) -> anyhow::Result<Self> {
        let Some(path) = logs else {
            let chance = &mut StdRng::seed_from_u64(1);
            return Ok(Self((0..MADE_UP_LINES).map(|_| halves(&sentence(chance))).collect()));
        };
        let logs = ChannelLog::read_all(path)?;
        let said = logs.iter().flat_map(|log| &log.lines).filter_map(|line| match line.parse().1 {
            Line::Message { text, .. } if text.contains(char::is_alphanumeric) => Some(halves(text)),
            _ => None,
        });
        let said: Vec<_> = said.collect();
        ensure!(
            !said.is_empty(),
            "{} has no messages; --words takes IRC logs, as `replay` does",
            path.display()
        );
        Ok(Self(said))
    }

    /// Adds the text that 64 random bits choose. One in sixteen ends with a number, so that new words keep coming.
    pub(super) fn push(&self, json: &mut String, bits: u64) {
        let line = |bits: u64| self.0.get(usize::try_from(bits % self.0.len() as u64).ok()?);
        if let (Some([first, _]), Some([_, second])) = (line(bits >> 4), line(bits >> 34)) {
            json.push_str(first);
            json.push_str(second);
        }
        if bits.is_multiple_of(16) {
            json.push_str(&format!(" {}", bits >> 40));
        }
    }
}

fn halves(line: &str) -> [String; 2] {
    let escapes = [("&", "&amp;"), ("<", "&lt;"), (">", "&gt;"), ("\\", "\\\\"), ("\"", "\\\"")];
    let line =
        escapes.iter().fold(line.replace(char::is_control, " "), |line, (from, to)| line.replace(from, to));
    let words: Vec<&str> = line.split_whitespace().collect();
    let (first, second) = words.split_at(words.len().div_ceil(2));
    [first.join(" "), second.iter().flat_map(|word| [" ", *word]).collect()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_joins_two_lines_and_is_valid_in_json() {
        let lines = LineHalves(vec![halves("\"a\"\u{2}<b> c d"), halves("e f\\")]);
        let mut text = String::new();
        lines.push(&mut text, (1 << 34) + 1);
        assert_eq!(serde_json::from_str::<String>(&format!("\"{text}\"")).unwrap(), "\"a\" &lt;b&gt; f\\");
    }
}
