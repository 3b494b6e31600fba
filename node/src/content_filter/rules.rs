//! Rules for words and links that no text may contain.

use aho_corasick::{AhoCorasick, MatchKind};
use madang_text::unicode;

use super::links::LinkFilter;
use crate::config::Safety;

/// Why a text with a forbidden link is refused.
pub(super) const FORBIDDEN_LINK: &str = "there is a link in it that is not allowed here";

/// The rules from the settings, compiled for matching.
pub(super) struct Rules {
    words: Option<AhoCorasick>,
    links: LinkFilter,
    spaces_max: usize,
}

impl Rules {
    pub(super) fn new(settings: &Safety) -> Self {
        let words: Vec<String> =
            settings.words.iter().map(|word| unicode::plain(word).trim().to_owned()).collect();
        let words: Vec<&String> = words.iter().filter(|word| !word.is_empty()).collect();
        let automaton = if words.is_empty() {
            None
        } else {
            // Building only fails for a list of gigabytes.
            AhoCorasick::builder().match_kind(MatchKind::Standard).build(&words).ok()
        };
        let spaces = words.iter().map(|word| word.matches(char::is_whitespace).count());
        Self { words: automaton, links: LinkFilter::new(settings), spaces_max: spaces.max().unwrap_or(0) }
    }

    /// Whether there is no rule.
    pub(super) fn allows_all(&self) -> bool {
        self.words.is_none() && self.links.allows_all()
    }

    /// The most spaces inside one forbidden word.
    pub(super) fn spaces_max(&self) -> usize {
        self.spaces_max
    }

    /// Checks a text. The error is the reason for the refusal.
    pub(super) fn check(&self, text: &str) -> Result<(), &'static str> {
        if let Some(words) = &self.words {
            let plain = unicode::plain(text);
            if words
                .find_overlapping_iter(&plain)
                .any(|found| is_whole_word(&plain, found.start(), found.end()))
            {
                return Err("there is a word in it that is not allowed here");
            }
        }
        if self.links.allow(text) { Ok(()) } else { Err(FORBIDDEN_LINK) }
    }
}

/// Whether a match is a whole word. Only edges with Latin letters or digits count: other scripts write words
/// without spaces, or change their endings.
fn is_whole_word(text: &str, start: usize, end: usize) -> bool {
    let (before, found, after) = (text.get(..start), text.get(start..end), text.get(end..));
    let (Some(before), Some(found), Some(after)) = (before, found, after) else { return false };
    let is_latin = |c: Option<char>| c.is_some_and(unicode::is_latin);
    // An accent belongs to the letter before it and makes it another letter.
    let mut letters_before = before.chars().rev().filter(|c| !unicode::is_mark(*c));
    let next = after.chars().next();
    let starts = !is_latin(found.chars().next()) || !is_latin(letters_before.next());
    let ends =
        !is_latin(found.chars().next_back()) || !(is_latin(next) || next.is_some_and(unicode::is_mark));
    starts && ends
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn rules(words: &[&str]) -> Rules {
        let words = words.iter().map(|word| (*word).to_owned()).collect();
        Rules::new(&Safety { words, ..Safety::default() })
    }

    #[test]
    fn a_word_is_found_in_any_case_but_not_inside_another() {
        let rules = rules(&["Casino", "바보", "c++", "mon"]);
        for bad in ["CASINO!", "a casino.", "너는바보야", "x casino", "learn C++ now", "casino에서", "é mon"]
        {
            assert!(rules.check(bad).is_err(), "{bad}");
        }
        for good in
            ["casinos", "occasinos", "바 보", "", "c+ +", "Pokémon", "poke\u{301}mon", "mon\u{303}", "mońk"]
        {
            assert!(rules.check(good).is_ok(), "{good}");
        }
    }

    #[test]
    fn a_word_is_found_however_it_is_written() {
        let decomposed = "\u{1107}\u{1161}\u{1107}\u{1169}";
        for word in ["바보", decomposed] {
            let rules = rules(&[word, "straße", "\u{200b}"]);
            for bad in [
                "바보",
                decomposed,
                "바\u{200b}보",
                "바\u{ad}보",
                "ＳＴＲＡＳＳＥ",
                "STRASSE",
                "a\nstraße\nb",
            ] {
                assert!(rules.check(bad).is_err(), "{bad:?}");
            }
            assert!(rules.check("a word that shows nothing is none").is_ok());
        }
    }

    proptest! {
        #[test]
        fn any_text_is_taken_or_refused_but_never_more(text in ".{0,200}") {
            let _ = rules(&["a", "한", "://"]).check(&text);
        }
    }
}
