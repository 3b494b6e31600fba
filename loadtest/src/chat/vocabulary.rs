//! The words that fill the messages of a chat.

use std::path::Path;
use std::sync::Arc;

use anyhow::ensure;

use crate::irc::{ChannelLog, Line};
use crate::words::push_word;

/// Words in ASCII, so that a text can be cut anywhere. Cheap to clone.
#[derive(Debug, Clone)]
pub enum Vocabulary {
    MadeUp,
    /// Each word as often as it was said.
    Said(Arc<[String]>),
}

impl Vocabulary {
    /// The words of the messages in these IRC logs, or else made-up ones.
    pub fn read(logs: Option<&Path>) -> anyhow::Result<Self> {
        let Some(path) = logs else { return Ok(Self::MadeUp) };
        let mut said = Vec::new();
        for line in ChannelLog::read_all(path)?.iter().flat_map(|log| &log.lines) {
            if let Line::Message { text, .. } = line.parse().1 {
                said.extend(plain_words(text).map(str::to_owned));
            }
        }
        ensure!(
            !said.is_empty(),
            "{} has no words in ASCII; --words takes IRC logs, as `replay` does",
            path.display()
        );
        Ok(Self::Said(said.into()))
    }

    /// Adds the word that 64 random bits choose, and a space.
    pub(super) fn push(&self, text: &mut Vec<u8>, bits: u64) {
        let Self::Said(words) = self else { return push_word(text, bits) };
        let index = usize::try_from(bits >> 32).unwrap_or_default() % words.len().max(1);
        text.extend_from_slice(words.get(index).map_or("", String::as_str).as_bytes());
        text.push(b' ');
    }
}

/// Without links and mentions, for which a node would fetch pages or notify people.
fn plain_words(text: &str) -> impl Iterator<Item = &str> {
    text.split_whitespace().filter(|word| {
        let letters = word.trim_end_matches(['.', ',', ':', '?', '!']);
        letters.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'\'' | b'-'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_and_mentions_are_no_words() {
        let words = plain_words("@jun it's http://a.example or www.a.example, 마당 apt-get?");
        assert_eq!(words.collect::<Vec<_>>(), ["it's", "or", "apt-get?"]);
    }
}
