//! The text of a made-up message: sender, number and time, so that a receiver can tell how long it took. Pure.

use std::time::{Duration, Instant};

use super::vocabulary::Vocabulary;

/// What a made-up text says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Payload {
    /// Number of the user.
    pub user: usize,
    /// Number of the message among those of this user, from 0.
    pub number: u64,
    /// When it was sent, after the epoch that all users of a run share.
    pub sent: Duration,
}

impl Payload {
    /// Writes the text, filled up to `bytes`. What it is filled with follows from its number, so that a
    /// mixed-up text is noticed.
    pub fn text(&self, bytes: usize) -> String {
        self.text_of(&Vocabulary::MadeUp, bytes)
    }

    /// The same with these words.
    pub fn text_of(&self, words: &Vocabulary, bytes: usize) -> String {
        let head = format!("{} {} {} ", self.user, self.number, self.sent.as_micros());
        let filling = self.filling(words, bytes.saturating_sub(head.len()));
        // All words are ASCII.
        head + str::from_utf8(&filling).unwrap_or_default()
    }

    /// Reads a text; `None` when it is not one of ours or was changed.
    pub fn read(text: &str) -> Option<Self> {
        Self::read_of(&Vocabulary::MadeUp, text)
    }

    /// The same for a text of these words.
    pub fn read_of(words: &Vocabulary, text: &str) -> Option<Self> {
        let mut parts = text.splitn(4, ' ');
        let payload = Self {
            user: parts.next()?.parse().ok()?,
            number: parts.next()?.parse().ok()?,
            sent: Duration::from_micros(parts.next()?.parse().ok()?),
        };
        let filling = parts.next()?.as_bytes();
        (filling == payload.filling(words, filling.len())).then_some(payload)
    }

    /// How long it took from sending to `at`.
    pub fn took(&self, epoch: Instant, at: Instant) -> Duration {
        at.saturating_duration_since(epoch).saturating_sub(self.sent)
    }

    /// So many bytes of words. The last word may be cut off.
    fn filling(&self, words: &Vocabulary, bytes: usize) -> Vec<u8> {
        let mut text = Vec::with_capacity(bytes + size_of::<u64>());
        // Knuth's multiplier and increment for 64 bits (MMIX).
        let mut state = self.number ^ ((self.user as u64) << 32);
        while text.len() < bytes {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            words.push(&mut text, state);
        }
        text.truncate(bytes);
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAYLOAD: Payload = Payload { user: 7, number: 3, sent: Duration::from_micros(1234) };

    #[test]
    fn a_text_is_as_long_as_asked_and_reads_back() {
        let text = PAYLOAD.text(200);
        assert_eq!(text.len(), 200);
        assert_eq!(Payload::read(&text), Some(PAYLOAD));
        assert_eq!(Payload::read(&PAYLOAD.text(0)), Some(PAYLOAD));
    }

    #[test]
    fn a_text_of_real_words_reads_back_only_with_them() {
        let words = Vocabulary::Said(["hello", "world"].map(str::to_owned).into());
        let text = PAYLOAD.text_of(&words, 200);
        assert!(text.contains("hello") && text.contains("world"), "{text}");
        assert_eq!((Payload::read_of(&words, &text), Payload::read(&text)), (Some(PAYLOAD), None));
    }

    #[test]
    fn a_changed_text_is_noticed() {
        let text = PAYLOAD.text(200);
        let (head, tail) = text.split_at(199);
        let other = if tail == "a" { "b" } else { "a" };
        assert!(text.split(' ').count() > 20, "{text}");
        assert_eq!(Payload::read(&format!("{head}{other}")), None);
        assert_eq!(Payload::read(&text.replacen("7 3", "7 4", 1)), None);
        assert_eq!(Payload::read("hello"), None);
    }
}
