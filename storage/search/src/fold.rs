//! Makes one text of all that people take for the same: `Café`, `CAFE` and `cafe`; `ﾄﾞ` and `ド`.
//!
//! A folded text holds letters, digits and emojis. Whatever stands between them is one space, or the hyphen
//! inside `wi-fi`, `node.js` and `**re**play`; `c++` and `c#` keep their signs. Messages and queries are folded alike;
//! marks need to know where each character comes from.
//!
//! Each character is folded with its own marks only, never with its neighbours, so that a part of a text folds
//! to a part of the folded text.

use std::ops::Range;

use icu_properties::props::{BinaryProperty, DefaultIgnorableCodePoint, ExtendedPictographic};
use madang_text::unicode::{is_decoration, is_unspaced};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use crate::escapes::unescaped;

/// Joins the parts of one emoji, those of a flag too. It follows and precedes only emojis.
pub(crate) const JOINER: char = '\u{200d}';

/// Signs that may end a word: `c++`, `c#`.
pub(crate) const END_SIGNS: [char; 2] = ['+', '#'];
/// A word keeps so many of them.
const END_SIGNS_MAX: u8 = 2;

/// What a character of a folded text is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CharKind {
    /// What stands between words: a space, a hyphen, or a sign at the end of a word.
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
    #[inline]
    pub(crate) fn of(c: char) -> Self {
        match c {
            '가'..='힣' => Self::Part,
            ' ' | '-' | '+' | '#' => Self::Gap,
            '\0'..='\u{2ff}' => Self::Letter,
            _ => Self::of_other(c),
        }
    }

    fn of_other(c: char) -> Self {
        match c {
            _ if is_unspaced(c) => Self::Part,
            _ if c.is_alphanumeric() || is_combining_mark(c) => Self::Letter,
            _ => Self::Emoji,
        }
    }
}

/// The folded text.
pub(crate) fn fold(text: &str) -> String {
    if text.is_ascii() && !text.contains('%') { fold_ascii(text) } else { fold_any(text) }
}

/// The same as [`fold_any`] in a fraction of its time: no character belongs to another, or becomes several.
fn fold_ascii(text: &str) -> String {
    let (mut folded, mut gaps) = (Vec::with_capacity(text.len()), GapFolder::default());
    let mut rest = text.as_bytes();
    while let Some((first, behind)) = rest.split_first() {
        let first = char::from(first.to_ascii_lowercase());
        gaps.take(first, |c| folded.push(u8::try_from(c).unwrap_or(b' ')));
        // Words with single spaces between them stay as they are.
        let plain = if first.is_ascii_alphanumeric() { plain_bytes(behind) } else { 0 };
        let (words, behind) = behind.split_at_checked(plain).unwrap_or_default();
        folded.extend(words.iter().map(u8::to_ascii_lowercase));
        gaps.before = words.last().map(|last| char::from(last.to_ascii_lowercase())).or(gaps.before);
        rest = behind;
    }
    String::from_utf8(folded).unwrap_or_default()
}

/// How many bytes are letters, digits, or a space before one of those. The last byte of the text never counts.
fn plain_bytes(text: &[u8]) -> usize {
    // No branch for a space: words end too irregularly.
    let is_plain = |(byte, next): &(&u8, &u8)| {
        std::hint::select_unpredictable(**byte == b' ', **next, **byte).is_ascii_alphanumeric()
    };
    text.iter().zip(text.iter().skip(1)).take_while(is_plain).count()
}

fn fold_any(text: &str) -> String {
    let mut folded = String::with_capacity(text.len());
    fold_each(text, |c, _| folded.push(c));
    folded
}

/// Passes on each character of the folded text, and which bytes of `text` it comes from.
pub(crate) fn fold_each(text: &str, mut each: impl FnMut(char, Range<usize>)) {
    let Some((plain, places)) = unescaped(text) else { return fold_clusters(text, each) };
    let place = |at: usize| places.get(at).copied().unwrap_or(text.len());
    fold_clusters(&plain, |c, source| each(c, place(source.start)..place(source.end)));
}

fn fold_clusters(text: &str, mut each: impl FnMut(char, Range<usize>)) {
    let (mut at, mut gaps) = (0, GapFolder::default());
    while let Some(rest) = text.get(at..).filter(|rest| !rest.is_empty()) {
        // Most of a Korean text: a syllable or a space before another.
        let mut chars = rest.chars().take(2);
        if let (Some(c @ (' ' | '가'..='힣')), Some(' ' | '가'..='힣')) = (chars.next(), chars.next()) {
            let source = at..at + c.len_utf8();
            gaps.take(c, |c| each(c, source.clone()));
            at = source.end;
            continue;
        }
        let end = at + cluster_bytes(rest);
        let cluster = text.get(at..end).unwrap_or_default();
        fold_cluster(cluster, &mut |c| gaps.take(c, |c| each(c, at..end)));
        at = end;
    }
}

/// Decides what is left of the signs between words.
#[derive(Default)]
struct GapFolder {
    /// The last letter, digit or emoji.
    before: Option<char>,
    /// How many signs behind it were kept.
    end_signs: u8,
    /// What came behind these: one sign that may stand inside a word, the last of some formatting marks, or else a space.
    gap: Option<char>,
}

impl GapFolder {
    /// Takes the next folded character or sign of ASCII.
    #[inline]
    fn take(&mut self, c: char, mut emit: impl FnMut(char)) {
        if !c.is_ascii() || c.is_ascii_alphanumeric() {
            if let (Some(gap), Some(before)) = (self.gap.take(), self.before) {
                between(before, gap, c).into_iter().for_each(&mut emit);
            }
            (self.before, self.end_signs) = (Some(c), 0);
            return emit(c);
        }
        let word_end = || self.before.filter(|c| self.gap.is_none() && CharKind::of(*c) == CharKind::Letter);
        match c {
            '+' | '#' if self.end_signs < END_SIGNS_MAX && word_end().is_some_and(|c| !c.is_numeric()) => {
                self.end_signs += 1;
                emit(c);
            }
            '-' | '_' | '.' if self.end_signs == 0 && word_end().is_some() => self.gap = Some(c),
            _ if self.end_signs == 0 && is_formatting(c) && self.gap.is_none_or(is_formatting) => {
                self.gap = Some(c)
            }
            _ => self.gap = Some(' '),
        }
    }
}

/// The marks of bold, italic, code, struck and hidden text.
fn is_formatting(c: char) -> bool {
    matches!(c, '*' | '`' | '~' | '|')
}

/// What is left of the gap between two characters. With a hyphen, both the whole word and its parts are found.
#[inline]
fn between(before: char, gap: char, behind: char) -> Option<char> {
    let both_are = |kind| [before, behind].iter().all(|c| CharKind::of(*c) == kind && !c.is_numeric());
    let is_inside = match gap {
        ' ' => false,
        // Tildes end many a Korean sentence, and bars the cells of a table.
        '*' | '`' if both_are(CharKind::Part) => return None,
        _ if is_formatting(gap) => both_are(CharKind::Letter),
        '.' if before.is_ascii_digit() && behind.is_ascii_digit() => false,
        _ => CharKind::of(behind) == CharKind::Letter,
    };
    Some(if is_inside { '-' } else { ' ' })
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
        '\u{1160}'..='\u{11ff}' => is_unspaced(before),
        // Voice marks of half-width kana.
        '\u{ff9e}' | '\u{ff9f}' => matches!(before, '\u{ff66}'..='\u{ff9d}'),
        // Colours of skin, and the tags of regional flags.
        '\u{1f3fb}'..='\u{1f3ff}' | '\u{e0020}'..='\u{e007f}' => is_emoji(first),
        _ => is_combining_mark(c) || (before == JOINER && is_emoji(c) && is_emoji(first)),
    }
}

/// Emits the characters of one cluster; whatever separates words is a sign of ASCII.
fn fold_cluster(cluster: &str, emit: &mut impl FnMut(char)) {
    let mut chars = cluster.chars();
    let Some(first) = chars.next() else { return };
    let is_single = chars.as_str().is_empty();
    match first {
        _ if first.is_ascii() && is_single => emit(first.to_ascii_lowercase()),
        '\u{ac00}'..='\u{d7a3}'
        | '\u{3041}'..='\u{3096}'
        | '\u{30a1}'..='\u{30fa}'
        | '\u{30fc}'
        | '\u{4e00}'..='\u{9fff}'
            if is_single =>
        {
            emit(first);
        }
        // The plain letters of Russian.
        '\u{430}'..='\u{44f}' if is_single => emit(first),
        _ if is_emoji(first) => fold_emoji(cluster, emit),
        _ => fold_letter(cluster, emit),
    }
}

/// An emoji without colour of skin, style and tags.
fn fold_emoji(cluster: &str, emit: &mut impl FnMut(char)) {
    for (index, c) in cluster.chars().filter(|c| is_emoji(*c)).enumerate() {
        if index > 0 {
            emit(JOINER);
        }
        emit(c);
    }
}

fn fold_letter(cluster: &str, emit: &mut impl FnMut(char)) {
    let small: String = cluster.nfkc().flat_map(char::to_lowercase).collect();
    let mut base = None;
    let kept = small.nfd().filter(|c| match is_combining_mark(*c) {
        true => base.is_some_and(|base| !is_decoration(base, *c)) || is_unspaced(*c),
        false => {
            base = Some(*c);
            true
        }
    });
    let kept: String = kept.collect();
    for c in kept.nfc() {
        match c {
            'ß' => "ss".chars().for_each(&mut *emit),
            'æ' => "ae".chars().for_each(&mut *emit),
            'œ' => "oe".chars().for_each(&mut *emit),
            'ı' => emit('i'),
            'ł' => emit('l'),
            'đ' => emit('d'),
            'ø' => emit('o'),
            'ħ' => emit('h'),
            'ς' => emit('σ'),
            // Apostrophes that count as letters, and the stroke that only stretches an Arabic word.
            '\u{2b9}'..='\u{2bf}' => emit(' '),
            '\u{640}' => {}
            '\u{2010}'..='\u{2013}' | '\u{2212}' => emit('-'),
            '♯' => emit('#'),
            _ if DefaultIgnorableCodePoint::for_char(c) => {}
            _ if c.is_ascii() || c.is_alphanumeric() || is_unspaced(c) || is_combining_mark(c) => emit(c),
            _ => emit(' '),
        }
    }
}

fn is_emoji(c: char) -> bool {
    c > '\u{203b}' && !c.is_alphanumeric() && (is_flag_letter(c) || ExtendedPictographic::for_char(c))
}

fn is_flag_letter(c: char) -> bool {
    matches!(c, '\u{1f1e6}'..='\u{1f1ff}')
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
            ("foo_bar--baz/…", "foo-bar baz"),
            ("Wi‑Fi node.js v2.7-1 a- -b 가-a", "wi-fi node-js v2 7-1 a b 가 a"),
            ("C++, Ｃ＃을 F♯ c+++-x 1+1 #a +", "c++ c#을 f# c++ x 1 1 a"),
            ("un**believ**able `id`s **a** *b* 2*50 3~40", "un-believ-able id-s a b 2 50 3 40"),
            ("**이**사 네~~가요", "이사 네 가요"),
            ("/%EA%b9%80_a%20Caf%C3%A9/C%2B%2B", "김 a cafe c++"),
            ("%E1%84%92%E1%85%A1%E1%86%AB", "한"),
            ("5%50 9%10 100%add %EA%B9 %", "5 50 9 10 100 add ea b9"),
            ("👍🏽 ❤️ 1️⃣ :)", "👍 ❤ 1"),
            ("👩‍💻🇰🇷🇯🇵", "👩\u{200d}💻🇰\u{200d}🇷🇯\u{200d}🇵"),
        ] {
            assert_eq!(fold(text), folded, "{text}");
        }
    }

    proptest! {
        #[test]
        fn ascii_is_folded_like_any_other_text(text in "([\\x00-\\x7f]|[aB1.+ -]){0,40}") {
            prop_assert_eq!(fold(&text), fold_any(&text));
        }

        #[test]
        fn a_folded_text_has_single_spaces_inside_and_whole_clusters(text in "(\\PC|[a가が\u{301}\u{200d}👍🇰\u{11a8}\u{1f3fd} ]){0,24}") {
            let folded = fold(&text);
            prop_assert!(!folded.starts_with(' ') && !folded.ends_with(' ') && !folded.contains("  "));
            fold_each(&text, |_, from| assert!(text.get(from).is_some()));
        }
    }
}
