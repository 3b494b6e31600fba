//! Normalizes texts that look the same to people, however they were typed. Only this module knows Unicode's
//! tables.
//!
//! Texts that are compared, searched or counted are normalized on both sides; what is displayed stays as it
//! was written. The replicated state machines never call this module: the tables change from build to build,
//! and every replica must get the same bytes. A command that needs a normalized text gets it from the node
//! that submits it.

mod emoji;

pub use emoji::emoji;

use icu_properties::props::{
    BinaryProperty, DefaultIgnorableCodePoint, EnumeratedProperty, GeneralCategory, GeneralCategoryGroup,
    Script,
};
use unicase::UniCase;
use unicode_normalization::UnicodeNormalization;

/// Combining dot above. It remains when `İ` is changed to lowercase, but is not typed in searches.
const DOT: char = '\u{307}';
/// The empty Braille pattern. It is invisible, but no Unicode property says so.
const BRAILLE_BLANK: char = '\u{2800}';

/// A text in lowercase and composed. Nodes that know only format 1 compare this form.
pub fn lowercase(text: &str) -> String {
    let small = text.nfc().flat_map(char::to_lowercase).nfc();
    small.filter(|c| !c.is_control() || *c == '\t').collect()
}

/// A text with its case folded, composed and without invisible characters. Source: Unicode, canonical
/// caseless matching (D145).
pub fn caseless(text: &str) -> String {
    if text.is_ascii() {
        return visible(text).map(|c| c.to_ascii_lowercase()).collect();
    }
    without_dot(&UniCase::unicode(visible(text).nfc().collect::<String>()).to_folded_case()).nfc().collect()
}

/// Like [`caseless`], and letters of other widths and styles become the usual ones. For finding text that
/// somebody may want to hide. Source: Unicode, compatibility caseless matching (D146).
pub fn plain(text: &str) -> String {
    if text.is_ascii() {
        return caseless(text);
    }
    without_dot(&UniCase::unicode(visible(text).nfkc().collect::<String>()).to_folded_case()).nfkc().collect()
}

/// A [`caseless`] text as people type it whose keyboard lacks its accents: `josé` as `jose`, and `søren` as `soren`.
pub fn without_accents(folded: &str) -> String {
    if folded.is_ascii() {
        return folded.to_owned();
    }
    let mut kept = String::with_capacity(folded.len());
    let mut base = None;
    for c in folded.nfd() {
        if !is_mark(c) {
            base = Some(c);
        } else if base.is_some_and(|base| is_decoration(base, c)) {
            continue;
        }
        match c {
            'æ' => kept.push_str("ae"),
            'œ' => kept.push_str("oe"),
            'ł' => kept.push('l'),
            'đ' => kept.push('d'),
            'ø' => kept.push('o'),
            'ħ' => kept.push('h'),
            _ => kept.push(c),
        }
    }
    kept.nfc().collect()
}

/// A password in the form in which it is hashed: composed, and with every kind of space as the usual one,
/// because keyboards differ in both. Source: RFC 8265, 4.2 (OpaqueString).
pub fn opaque(password: &str) -> String {
    let is_space = |c: char| GeneralCategory::for_char(c) == GeneralCategory::SpaceSeparator;
    password.chars().map(|c| if is_space(c) { ' ' } else { c }).nfc().collect()
}

/// A code as it is compared: [`plain`], without spaces and dashes, and with the digits of every script as `0` to `9`.
pub fn code(typed: &str) -> String {
    let is_digit = |c: char| GeneralCategory::for_char(c) == GeneralCategory::DecimalNumber;
    let groups =
        |c: char| c.is_whitespace() || GeneralCategory::for_char(c) == GeneralCategory::DashPunctuation;
    // Unicode has the digits of each script in a row, from zero to nine.
    let usual = |c: char| {
        let in_row = ('\0'..=c).rev().take_while(|c| is_digit(*c)).count();
        in_row.checked_sub(1).and_then(|before| ('0'..='9').nth(before % 10)).unwrap_or(c)
    };
    plain(typed).chars().filter(|c| !groups(*c)).map(usual).collect()
}

/// Whether a text has a visible character.
pub fn is_visible(text: &str) -> bool {
    visible(text).any(|c| !c.is_whitespace() && c != BRAILLE_BLANK)
}

/// A name without surrounding spaces and direction marks, which are often copied with a text.
pub fn trim(name: &str) -> &str {
    name.trim_matches(|c: char| {
        c.is_whitespace() || is_direction_control(c) || matches!(c, '\u{200b}' | '\u{2060}' | '\u{feff}')
    })
}

/// Whether a character breaks its line or changes the direction of the text after it. A name with such a
/// character would disturb the list around it.
pub fn disturbs_layout(c: char) -> bool {
    let is_mark = matches!(c, '\u{200e}' | '\u{200f}' | '\u{61c}');
    c.is_control() || matches!(c, '\u{2028}' | '\u{2029}') || (is_direction_control(c) && !is_mark)
}

/// Whether a character is a Latin letter or a digit.
pub fn is_latin(c: char) -> bool {
    c.is_ascii_alphanumeric() || (!c.is_ascii() && Script::for_char(c) == Script::Latin)
}

/// Whether a character is a combining mark, which belongs to the letter before it.
pub fn is_mark(c: char) -> bool {
    !c.is_ascii() && GeneralCategoryGroup::Mark.contains(GeneralCategory::for_char(c))
}

/// Whether a mark only decorates its letter: people leave it out when they search. `й`, `が` and the vowels of
/// Indian scripts are letters of their own.
#[inline]
pub fn is_decoration(base: char, mark: char) -> bool {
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

/// Whether a word may begin at this character without a space before it: Hangul, kana, Han, Thai, Lao, Burmese, Khmer.
#[inline]
pub fn is_unspaced(c: char) -> bool {
    matches!(c,
        '\u{e01}'..='\u{e4e}' | '\u{e81}'..='\u{ecf}' | '\u{1000}'..='\u{103f}' | '\u{1780}'..='\u{17d3}'
        | '\u{1100}'..='\u{11ff}' | '\u{a960}'..='\u{a97f}' | '\u{ac00}'..='\u{d7ff}'
        | '\u{3005}'..='\u{3007}' | '\u{3031}'..='\u{3035}' | '\u{3041}'..='\u{3096}' | '\u{3099}'..='\u{309f}'
        | '\u{30a1}'..='\u{30fa}' | '\u{30fc}'..='\u{318f}' | '\u{31a0}'..='\u{31bf}' | '\u{31f0}'..='\u{31ff}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
}

/// The visible characters of a text, and its spaces.
fn visible(text: &str) -> impl Iterator<Item = char> + Clone + '_ {
    text.chars().filter(|c| {
        let is_hidden = match c.is_ascii() {
            true => c.is_ascii_control(),
            false => {
                DefaultIgnorableCodePoint::for_char(*c)
                    || matches!(
                        GeneralCategory::for_char(*c),
                        GeneralCategory::Control | GeneralCategory::Format
                    )
            }
        };
        !is_hidden || c.is_whitespace()
    })
}

/// Direction marks, embeddings, overrides and isolates.
fn is_direction_control(c: char) -> bool {
    matches!(c, '\u{200e}' | '\u{200f}' | '\u{61c}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Removes a combining dot after `i`, which has one anyway.
fn without_dot(folded: &str) -> String {
    let mut kept = String::with_capacity(folded.len());
    for c in folded.chars() {
        if c != DOT || !kept.ends_with('i') {
            kept.push(c);
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_people_take_for_the_same_is_the_same() {
        for (one, other) in [
            ("İrem", "irem"),
            ("Hauptstraße", "HAUPTSTRASSE"),
            ("ΟΔΥΣΣΕΥΣ", "οδυσσευς"),
            ("ÅNGSTRÖM", "a\u{30a}ngstro\u{308}m"),
            ("민지", "\u{1106}\u{1175}\u{11ab}\u{110c}\u{1175}"),
            ("mi\u{200b}nji\u{200e}", "\u{feff}MINJI"),
        ] {
            assert_eq!(caseless(one), caseless(other), "{one}");
            assert_eq!(plain(one), plain(other), "{one}");
        }
        assert_ne!(caseless("resume"), caseless("résumé"));
        assert_ne!(caseless("ｃａｓｉｎｏ"), caseless("casino"));
        assert_eq!(plain("ｃａｓｉｎｏ ﬁ"), "casino fi");
    }

    #[test]
    fn a_password_is_the_same_from_any_keyboard_and_keeps_its_case() {
        assert_eq!(opaque("gru\u{308}ße\u{3000}aus köln"), opaque("grüße aus ko\u{308}ln"));
        assert_ne!(opaque("Grüße"), opaque("grüße"));
        assert_ne!(opaque("ａbc"), opaque("abc"));
    }

    #[test]
    fn a_name_that_shows_nothing_is_known() {
        for nothing in ["", " ", "\u{3164}", "\u{200f}", "\u{2800} \u{200b}", "\u{115f}\u{1160}", "\u{ad}"] {
            assert!(!is_visible(nothing), "{nothing:?}");
        }
        for name in ["a", "민지", "🌸", "❤\u{fe0f}", "."] {
            assert!(is_visible(name), "{name}");
        }
    }

    #[test]
    fn what_comes_along_when_a_name_is_copied_is_cut_off_and_emojis_stay_whole() {
        assert_eq!(trim("\u{2068}민지\u{2069} \n"), "민지");
        assert_eq!(trim(" ❤\u{fe0f}"), "❤\u{fe0f}");
        assert!("\u{202e}\n\0\u{2028}".chars().all(disturbs_layout));
        assert!(!"민 ‌👩‍💻\u{200f}".chars().any(disturbs_layout));
    }

    proptest! {
        #[test]
        fn one_form_has_no_other(text in "(.|[iIİıǰŉᾳﬀ™\u{307}\u{345}\u{301}\u{323}\u{200b}\u{1160}\u{3131}]){0,32}") {
            for form in [caseless, plain, opaque] {
                let once = form(&text);
                prop_assert_eq!(form(&once), once.clone());
            }
        }
    }
}
