//! Makes one short line of a text from another site.

use madang_text::unicode::disturbs_layout;
use unicode_segmentation::UnicodeSegmentation;

const ELLIPSIS: char = '…';

/// The text on one line, without control and direction characters, cut between what people see as characters so that it
/// has at most `bytes_max`, and an ellipsis.
pub(super) fn one_line(text: &str, bytes_max: usize) -> String {
    let plain: String = text
        .chars()
        .map(|c| if c.is_whitespace() { ' ' } else { c })
        .filter(|c| !disturbs_layout(*c))
        .collect();
    let line = plain.split(' ').filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
    if line.len() <= bytes_max {
        return line;
    }
    let ends = line.grapheme_indices(true).map(|(at, _)| at).take_while(|at| *at <= bytes_max);
    let start = line.get(..ends.last().unwrap_or_default()).unwrap_or_default();
    format!("{}{ELLIPSIS}", start.trim_end())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_text_becomes_one_line_that_looks_the_same_everywhere() {
        assert_eq!(one_line(" 안녕\r\n\t하세요\u{2028}!\u{0} ", 100), "안녕 하세요 !");
        assert_eq!(one_line("photo\u{202e}gpj.exe", 100), "photogpj.exe");
        assert_eq!(one_line("안녕하세요", 15), "안녕하세요");
        assert_eq!(one_line("안녕하세요", 14), "안녕하세…");
        assert_eq!(one_line("hi 👩‍👩‍👧 all", 12), "hi…", "a family is one character");
    }

    proptest! {
        #[test]
        fn any_text_becomes_one_short_line(text in "(?s)(.|\\s|[\u{300}-\u{320}\u{202a}-\u{202e}]){0,80}", bytes_max in 0_usize..200) {
            let line = one_line(&text, bytes_max);
            prop_assert!(line.len() <= bytes_max + ELLIPSIS.len_utf8());
            prop_assert!(!line.contains(|c: char| disturbs_layout(c) || (c.is_whitespace() && c != ' ')));
        }
    }
}
