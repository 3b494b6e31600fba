//! Makes one text of all that people take for the same: `Café`, `CAFE` and `cafe`; `ﾄﾞ` and `ド`.
//!
//! A folded text holds letters, digits and emojis. Whatever stands between them is one space. Messages and
//! queries are folded alike; marks need to know where each character comes from.
//!
//! Each character is folded with its own marks only, never with its neighbours, so that a part of a text folds
//! to a part of the folded text.

use std::ops::Range;

use icu_properties::props::{BinaryProperty, DefaultIgnorableCodePoint, ExtendedPictographic};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// Joins the parts of one emoji, those of a flag too. It follows and precedes only emojis.
pub(crate) const JOINER: char = '\u{200d}';

/// What a character of a folded text is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CharKind {
    /// The space between words.
    Gap,
    /// A character of a script that puts no space between words, or writes particles right behind them. Any part
    /// of a word is found.
    Part,
    /// A letter or digit of any other script. Words are found by their beginning.
    Letter,
    /// An emoji, or the joiner inside of one.
    Emoji,
}

impl CharKind {
    pub(crate) fn of(c: char) -> Self {
        match c {
            ' ' => Self::Gap,
            '\0'..='\u{2ff}' => Self::Letter,
            _ if is_part(c) => Self::Part,
            _ if c.is_alphanumeric() || is_combining_mark(c) => Self::Letter,
            _ => Self::Emoji,
        }
    }
}

/// The folded text.
pub(crate) fn fold(text: &str) -> String {
    if text.is_ascii() { fold_ascii(text) } else { fold_any(text) }
}

/// The same as [`fold_any`] in a fraction of its time: no character belongs to another, or becomes several.
fn fold_ascii(text: &str) -> String {
    let folded = |byte: u8| if byte.is_ascii_alphanumeric() { byte.to_ascii_lowercase() } else { b' ' };
    let words = text.trim_matches(|c: char| !c.is_ascii_alphanumeric());
    let mut bytes: Vec<u8> = words.bytes().map(folded).collect();
    bytes.dedup_by(|byte, before| [*before, *byte] == *b"  ");
    String::from_utf8(bytes).unwrap_or_default()
}

fn fold_any(text: &str) -> String {
    let mut folded = String::with_capacity(text.len());
    fold_each(text, |c, _| folded.push(c));
    folded
}

/// Passes on each character of the folded text, and which bytes of `text` it comes from.
pub(crate) fn fold_each(text: &str, mut each: impl FnMut(char, Range<usize>)) {
    let (mut at, mut has_begun, mut has_gap) = (0, false, false);
    while let Some(rest) = text.get(at..).filter(|rest| !rest.is_empty()) {
        let end = at + cluster_bytes(rest);
        let cluster = text.get(at..end).unwrap_or_default();
        fold_cluster(cluster, &mut |c| match c {
            Some(c) => {
                if has_gap && has_begun {
                    each(' ', at..at);
                }
                (has_begun, has_gap) = (true, false);
                each(c, at..end);
            }
            None => has_gap = true,
        });
        at = end;
    }
}

/// The length of the first character with all that belongs to it: marks, the letters of a Hangul syllable, the
/// parts of an emoji.
fn cluster_bytes(text: &str) -> usize {
    if let [first, second, ..] = text.as_bytes()
        && first.is_ascii()
        && second.is_ascii()
    {
        return 1;
    }
    let mut chars = text.char_indices();
    let Some((_, first)) = chars.next() else { return 0 };
    let mut before = first;
    let mut is_second = true;
    for (at, c) in chars {
        let is_flag = is_second && is_flag_letter(first) && is_flag_letter(c);
        if !is_flag && !continues(first, before, c) {
            return at;
        }
        (before, is_second) = (c, false);
    }
    text.len()
}

/// Whether `c` belongs to the cluster that begins with `first` and ends with `before`.
fn continues(first: char, before: char, c: char) -> bool {
    match c {
        '\0'..='\u{2ff}' | '\u{3041}'..='\u{3096}' | '\u{30a1}'..='\u{30fc}' | '\u{4e00}'..='\u{9fff}' => {
            false
        }
        '\u{ac00}'..='\u{d7a3}' => false,
        '\u{200c}' | JOINER => true,
        // Vowels and finals of a Hangul syllable.
        '\u{1160}'..='\u{11ff}' => is_part(before),
        // Voice marks of half-width kana.
        '\u{ff9e}' | '\u{ff9f}' => matches!(before, '\u{ff66}'..='\u{ff9d}'),
        // Colours of skin, and the tags of regional flags.
        '\u{1f3fb}'..='\u{1f3ff}' | '\u{e0020}'..='\u{e007f}' => is_emoji(first),
        _ => is_combining_mark(c) || (before == JOINER && is_emoji(c) && is_emoji(first)),
    }
}

/// Emits the characters of one cluster; `None` is something that separates words.
fn fold_cluster(cluster: &str, emit: &mut impl FnMut(Option<char>)) {
    let mut chars = cluster.chars();
    let Some(first) = chars.next() else { return };
    let is_single = chars.as_str().is_empty();
    match first {
        _ if first.is_ascii() && is_single => {
            emit(first.is_ascii_alphanumeric().then_some(first.to_ascii_lowercase()));
        }
        '\u{ac00}'..='\u{d7a3}'
        | '\u{3041}'..='\u{3096}'
        | '\u{30a1}'..='\u{30fa}'
        | '\u{30fc}'
        | '\u{4e00}'..='\u{9fff}'
            if is_single =>
        {
            emit(Some(first));
        }
        // The plain letters of Russian.
        '\u{430}'..='\u{44f}' if is_single => emit(Some(first)),
        _ if is_emoji(first) => fold_emoji(cluster, emit),
        _ => fold_letter(cluster, emit),
    }
}

/// An emoji without colour of skin, style and tags.
fn fold_emoji(cluster: &str, emit: &mut impl FnMut(Option<char>)) {
    for (index, c) in cluster.chars().filter(|c| is_emoji(*c)).enumerate() {
        if index > 0 {
            emit(Some(JOINER));
        }
        emit(Some(c));
    }
}

fn fold_letter(cluster: &str, emit: &mut impl FnMut(Option<char>)) {
    let small: String = cluster.nfkc().flat_map(char::to_lowercase).collect();
    let mut base = None;
    let kept = small.nfd().filter(|c| match is_combining_mark(*c) {
        true => base.is_some_and(|base| !is_decoration(base, *c)) || is_part(*c),
        false => {
            base = Some(*c);
            true
        }
    });
    let kept: String = kept.collect();
    for c in kept.nfc() {
        match c {
            'ß' => "ss".chars().for_each(|c| emit(Some(c))),
            'æ' => "ae".chars().for_each(|c| emit(Some(c))),
            'œ' => "oe".chars().for_each(|c| emit(Some(c))),
            'ı' => emit(Some('i')),
            'ł' => emit(Some('l')),
            'đ' => emit(Some('d')),
            'ø' => emit(Some('o')),
            'ħ' => emit(Some('h')),
            'ς' => emit(Some('σ')),
            // Apostrophes that count as letters, and the stroke that only stretches an Arabic word.
            '\u{2b9}'..='\u{2bf}' => emit(None),
            '\u{640}' => {}
            _ if DefaultIgnorableCodePoint::for_char(c) => {}
            _ if c.is_alphanumeric() || is_part(c) || is_combining_mark(c) => emit(Some(c)),
            _ => emit(None),
        }
    }
}

/// Whether a mark only decorates its letter: people leave it out when they search. `й`, `が` and the vowels of
/// Indian scripts are letters of their own.
fn is_decoration(base: char, mark: char) -> bool {
    match base {
        // Latin, Greek, digits.
        '\0'..='\u{3ff}' | '\u{1e00}'..='\u{1fff}' | '\u{2c60}'..='\u{2c7f}' | '\u{a720}'..='\u{a7ff}' => {
            true
        }
        'е' => matches!(mark, '\u{300}' | '\u{301}' | '\u{308}'),
        '\u{400}'..='\u{52f}' => matches!(mark, '\u{300}' | '\u{301}'),
        // The points of Hebrew and Arabic.
        '\u{590}'..='\u{5ff}' => true,
        '\u{600}'..='\u{6ff}' => matches!(mark, '\u{64b}'..='\u{652}' | '\u{670}'),
        _ => false,
    }
}

fn is_emoji(c: char) -> bool {
    c > '\u{203b}' && !c.is_alphanumeric() && (is_flag_letter(c) || ExtendedPictographic::for_char(c))
}

fn is_flag_letter(c: char) -> bool {
    matches!(c, '\u{1f1e6}'..='\u{1f1ff}')
}

/// Hangul, kana, Han, Thai, Lao, Burmese, Khmer.
fn is_part(c: char) -> bool {
    matches!(c,
        '\u{e01}'..='\u{e4e}' | '\u{e81}'..='\u{ecf}' | '\u{1000}'..='\u{103f}' | '\u{1780}'..='\u{17d3}'
        | '\u{1100}'..='\u{11ff}' | '\u{a960}'..='\u{a97f}' | '\u{ac00}'..='\u{d7ff}'
        | '\u{3005}'..='\u{3007}' | '\u{3031}'..='\u{3035}' | '\u{3041}'..='\u{3096}' | '\u{3099}'..='\u{309f}'
        | '\u{30a1}'..='\u{30fa}' | '\u{30fc}'..='\u{318f}' | '\u{31a0}'..='\u{31bf}' | '\u{31f0}'..='\u{31ff}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_people_take_for_the_same_folds_to_the_same() {
        for (text, folded) in [
            ("  Hello,\n WORLD! ", "hello world"),
            ("Café crème, œuvre", "cafe creme oeuvre"),
            ("Cafe\u{301}", "cafe"),
            ("Große STRASSE ẞ", "grosse strasse ss"),
            ("İstanbul ISTANBUL ıstanbul", "istanbul istanbul istanbul"),
            ("Łódź, Đà Nẵng, Ærø", "lodz da nang aero"),
            ("ΟΔΥΣΣΕΎΣ οδυσσεύς", "οδυσσευσ οδυσσευσ"),
            ("Ёлка Май за́мок ЇЖАК", "елка май замок їжак"),
            ("ｶﾞｿﾘﾝ ガソリン が か", "ガソリン ガソリン が か"),
            ("한글 \u{1112}\u{1161}\u{11ab}\u{1100}\u{1173}\u{11af}", "한글 한글"),
            ("Ｆｕｌｌ１２ ①", "full12 1"),
            ("mi\u{ad}nji\u{200e} x\u{200b}y", "minji xy"),
            ("हिन्दी", "हिन्दी"),
            ("foo_bar--baz/…", "foo bar baz"),
            ("👍🏽 ❤️ 1️⃣ :)", "👍 ❤ 1"),
            ("👩‍💻🇰🇷🇯🇵", "👩\u{200d}💻🇰\u{200d}🇷🇯\u{200d}🇵"),
        ] {
            assert_eq!(fold(text), folded, "{text}");
        }
    }

    proptest! {
        #[test]
        fn ascii_is_folded_like_any_other_text(text in "[\\x00-\\x7f]{0,40}") {
            prop_assert_eq!(fold_ascii(&text), fold_any(&text));
        }

        #[test]
        fn a_folded_text_has_single_spaces_inside_and_whole_clusters(text in "(\\PC|[a가が\u{301}\u{200d}👍🇰\u{11a8}\u{1f3fd} ]){0,24}") {
            let folded = fold(&text);
            prop_assert!(!folded.starts_with(' ') && !folded.ends_with(' ') && !folded.contains("  "));
            fold_each(&text, |_, from| assert!(text.get(from).is_some()));
        }
    }
}
