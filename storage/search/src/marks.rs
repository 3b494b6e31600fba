//! Whether a message matches, and which parts of it, for the screen.

use std::ops::Range;

use crate::error::SearchError;
use crate::fold::{CharKind, END_SIGNS, fold_each};
use crate::mentions::mentions_in;
use crate::pattern::{Pattern, parse};
use crate::query::WordReading;

/// Finds the words of a query in single texts, as the index does in all.
pub struct WordMatcher(Vec<Pattern>);

impl WordMatcher {
    /// Reads what somebody typed.
    ///
    /// # Errors
    /// The limits of a query by name.
    pub fn new(words: &str, reading: &WordReading) -> Result<Self, SearchError> {
        parse(words, reading).map(Self)
    }

    /// Whether a word is in the name that the reading has for this user.
    pub fn is_in_name_of(&self, user: &str) -> bool {
        self.0.iter().flat_map(|pattern| &pattern.users).any(|named| named == user)
    }

    /// The parts of a text that matched, as (start, end) in UTF-16 code units, in order and apart from each other.
    /// They cover whole syllables, emojis and mentions. `None` if a word is missing.
    pub fn marks(&self, text: &str, mentions: &[String]) -> Option<Vec<(usize, usize)>> {
        let mut folded = String::with_capacity(text.len());
        // For each character but gaps: what it comes from, and where the signs behind it end.
        let mut sources: Vec<(Range<usize>, usize)> = Vec::with_capacity(text.len());
        fold_each(text, |c, source| {
            folded.push(c);
            match sources.last_mut() {
                Some((_, signs_end)) if END_SIGNS.contains(&c) => *signs_end = source.end,
                _ if CharKind::of(c) == CharKind::Gap => {}
                _ => sources.push((source.clone(), source.end)),
            }
        });
        let mentions = mentions_in(text, mentions);
        let mut marked: Vec<Range<usize>> = Vec::new();
        for pattern in &self.0 {
            let before = marked.len();
            for spelling in &pattern.spellings {
                marked.extend(spelling.places(&folded).into_iter().filter_map(|place| {
                    let place = sources.get(place)?;
                    let ((first, _), (last, signs_end)) = (place.first()?, place.last()?);
                    Some(first.start..if spelling.has_end_signs { *signs_end } else { last.end })
                }));
            }
            let named = mentions.iter().filter(|(_, user)| pattern.users.contains(user));
            marked.extend(named.map(|(place, _)| place.clone()));
            if marked.len() == before {
                return None;
            }
        }
        Some(utf16(text, joined(marked)))
    }
}

/// Ranges in order; those that touch become one.
fn joined(mut ranges: Vec<Range<usize>>) -> Vec<Range<usize>> {
    ranges.sort_unstable_by_key(|range| range.start);
    let mut joined: Vec<Range<usize>> = Vec::with_capacity(ranges.len());
    for range in ranges {
        match joined.last_mut() {
            Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
            _ => joined.push(range),
        }
    }
    joined
}

/// Bytes to UTF-16 code units, for ranges in order.
fn utf16(text: &str, ranges: Vec<Range<usize>>) -> Vec<(usize, usize)> {
    let (mut bytes, mut units) = (0, 0);
    let mut units_at = |at: usize| {
        units += text.get(bytes..at).unwrap_or_default().encode_utf16().count();
        bytes = at;
        units
    };
    ranges.into_iter().map(|range| (units_at(range.start), units_at(range.end))).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn marks(text: &str, words: &str) -> Vec<(usize, usize)> {
        let names = vec![("jisu".to_owned(), "김지수".to_owned())];
        let matcher =
            WordMatcher::new(words, &WordReading { is_unfinished: true, is_loose: false, names }).unwrap();
        matcher.marks(text, &["jisu".to_owned()]).unwrap_or_default()
    }

    #[track_caller]
    fn check(text: &str, words: &str, expected: &[&str]) {
        let units: Vec<u16> = text.encode_utf16().collect();
        let marked = marks(text, words);
        let marked: Vec<_> =
            marked.iter().map(|(start, end)| String::from_utf16(&units[*start..*end]).unwrap()).collect();
        assert_eq!(marked, expected, "{text} / {words}");
    }

    #[test]
    fn marks_cover_what_matched_and_no_half_characters() {
        check("오늘 점심모임에서 점심", "점심", &["점심", "점심"]);
        check("우리집 집", "집", &["집", "집"]);
        check("ㅋㅋㅋ", "ㅋㅋ", &["ㅋㅋㅋ"]);
        check("Hello, HELLOWEEN othello", "hello", &["Hello", "HELLO"]);
        check("Hello, HELLOWEEN", "\"hello\"", &["Hello"]);
        check("Die Straße", "stras", &["Straß"]);
        check("cafe\u{301}s", "café", &["cafe\u{301}"]);
        check("ｶﾞｿﾘﾝ", "ガ", &["ｶﾞ"]);
        check("\u{1112}\u{1161}\u{11ab}글", "한", &["\u{1112}\u{1161}\u{11ab}"]);
        check("ok 👍🏽👍 👩\u{200d}💻", "👍", &["👍🏽👍"]);
        check("👩\u{200d}💻 👩", "👩", &["👩"]);
        check("🇯🇵🇰🇷", "🇰🇷", &["🇰🇷"]);
        check("run docker-compose up", "docker-comp", &["docker-comp"]);
        check("10시 3시에", "3시", &["3시"]);
        check("one two three", "three one", &["one", "three"]);
        check("foobar", "foo foobar", &["foobar"]);
        check("text", ":)", &[]);
        check("one two", "one three", &[]);
    }

    #[test]
    fn marks_cover_the_spelling_that_the_message_has() {
        check("오늘 된장 찌개는", "된장찌개", &["된장 찌개"]);
        check("3월 5일에", "3월5일", &["3월 5일"]);
        check("회의는 회의를", "회의를", &["회의", "회의를"]);
        check("회의실에서", "회읫", &["회의실"]);
        check("☎ (010) 1234-5678.", "01012345678", &["010) 1234-5678"]);
        check("1250000원", "1,250,000", &["1250000"]);
        check("Wi-Fi6", "wifi", &["Wi-Fi"]);
        check("un**believ**able", "unbelievable", &["un**believ**able"]);
        check("/%EA%B9%80%EC%B9%98 김", "김", &["%EA%B9%80", "김"]);
        check("v2.7.1", "2.7.1", &["2.7.1"]);
        check("C, C++ and C#", "c++", &["C++"]);
        check("C++", "c", &["C"]);
        check("👍 @jisu님 @jisu2", "지수", &["@jisu"]);
    }

    proptest! {
        #[test]
        fn any_text_can_be_marked(text in "(\\PC|[a가が ß\u{301}\u{200d}👍🇰]){0,32}", words in "(\\PC|[a가が \"ß\u{301}\u{200d}👍🇰]){0,8}") {
            let units: Vec<u16> = text.encode_utf16().collect();
            let mut before = 0;
            for (start, end) in marks(&text, &words) {
                prop_assert!(before <= start && start < end);
                prop_assert!(String::from_utf16(&units[start..end]).is_ok());
                before = end;
            }
        }

        #[test]
        fn a_word_of_a_text_is_found_in_it(text in "\\PC{1,32}") {
            for word in text.split_whitespace() {
                let is_plain = !word.contains(['"', '“', '”', '„', '‟', '«', '»']);
                if is_plain && !parse(word, &WordReading::default()).unwrap().is_empty() {
                    prop_assert!(!marks(&text, word).is_empty(), "{word:?}");
                }
            }
        }
    }
}
