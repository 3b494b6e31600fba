//! Which passwords are easy to guess. Absent on purpose: rules about kinds of characters (NIST SP 800-63B, 5.1.1.2).

use madang_protocol::accounts::passwords::PasswordWeakness;
use madang_text::unicode;
use passwords::analyzer::is_common_password;

const CHARS_MIN: usize = 8;
/// A shorter name is found in too many good passwords.
const NAME_CHARS_MIN: usize = 3;

/// What is wrong with a password. `names` are what a guesser knows of the account; they do not count for the length.
pub(crate) fn weakness(password: &str, names: &[&str]) -> Option<PasswordWeakness> {
    if unicode::opaque(password).chars().count() < CHARS_MIN {
        return Some(PasswordWeakness::Short);
    }
    let folded = unicode::plain(password);
    if is_pattern(&folded) || is_common_password(password) || is_common_password(folded.trim()) {
        return Some(PasswordWeakness::Common);
    }
    let names = unicode::plain(&names.join(" "));
    let mut words: Vec<&str> =
        names.split_whitespace().filter(|word| word.chars().count() >= NAME_CHARS_MIN).collect();
    words.sort_by_key(|word| std::cmp::Reverse(word.len()));
    let rest = words.iter().fold(folded.clone(), |rest, word| rest.replace(word, ""));
    let is_common = || is_common_password(rest.trim_matches(|c: char| !c.is_alphanumeric()));
    (rest != folded && (rest.chars().count() < CHARS_MIN || is_pattern(&rest) || is_common()))
        .then_some(PasswordWeakness::Name)
}

/// Whether it repeats up to four characters, or counts up or down.
fn is_pattern(text: &str) -> bool {
    let pairs = |apart| text.chars().zip(text.chars().skip(apart)).map(|(a, b)| (u32::from(a), u32::from(b)));
    (1..=CHARS_MIN / 2).any(|apart| pairs(apart).all(|(a, b)| a == b))
        || pairs(1).all(|(a, b)| a.abs_diff(b) == 1)
}

#[cfg(test)]
mod tests {
    use super::PasswordWeakness::{Common, Name, Short};
    use super::*;

    #[test]
    fn what_a_guesser_tries_first_is_weak() {
        let check = |expected, all: &[&str]| {
            for password in all {
                assert_eq!(weakness(password, &["minji.kim", "Kim Minji", "madang"]), expected, "{password}");
            }
        };
        check(Some(Short), &["", "가나다", "😀😀", "x7#kq2p", "\u{1107}\u{1175}\u{1106}\u{1175}\u{11af}x7#"]);
        check(
            Some(Common),
            &["password", "PassWord ", "ｐａｓｓｗｏｒｄ", "12345678", "        ", "1q2w3e4r"],
        );
        check(Some(Common), &["ㅋㅋㅋㅋㅋㅋㅋㅋ", "x7#x7#x7#", "tsrqponml"]);
        check(Some(Name), &["minji.kim", "KimMinji2026!", "madang12345678", "password-minji"]);
        check(None, &["correct horse", "마당에 핀 노란 꽃", "minji walks the dog", "83920571"]);
    }
}
