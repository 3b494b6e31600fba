//! Normalizes emojis for counting and display.

use icu_properties::props::{BinaryProperty, Emoji, EmojiModifier, EmojiPresentation};
use unicode_normalization::UnicodeNormalization;

/// Selects the emoji presentation of the character before it.
const AS_PICTURE: char = '\u{fe0f}';
/// Selects the text presentation.
const AS_TEXT: char = '\u{fe0e}';
/// Encloses the character before it in a key.
const KEYCAP: char = '\u{20e3}';

/// The fully-qualified form (UTS #51, ED-18) of a reaction. Keyboards differ in whether they add a
/// presentation selector, which is invisible. Words and `+1` stay text.
pub fn emoji(text: &str) -> String {
    let mut chars = text.chars().filter(|c| !matches!(*c, AS_PICTURE | AS_TEXT)).nfc().peekable();
    let mut form = String::with_capacity(text.len() + AS_PICTURE.len_utf8());
    while let Some(c) = chars.next() {
        form.push(c);
        let next = chars.peek().copied();
        // Digits are emojis only as keycaps.
        let is_emoji = if c.is_ascii() { next == Some(KEYCAP) } else { Emoji::for_char(c) };
        // A skin tone also selects the emoji presentation.
        if is_emoji && !EmojiPresentation::for_char(c) && !next.is_some_and(EmojiModifier::for_char) {
            form.push(AS_PICTURE);
        }
    }
    form
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Fully-qualified emojis from Unicode's emoji-test.txt.
    const QUALIFIED: [&str; 12] = [
        "\u{2764}\u{fe0f}",
        "\u{1f44d}",
        "\u{1f44d}\u{1f3ff}",
        "1\u{fe0f}\u{20e3}",
        "\u{1f1f0}\u{1f1f7}",
        "\u{26f9}\u{1f3fb}\u{200d}\u{2642}\u{fe0f}",
        "\u{1f3f3}\u{fe0f}\u{200d}\u{1f308}",
        "\u{1f441}\u{fe0f}\u{200d}\u{1f5e8}\u{fe0f}",
        "\u{1f3f4}\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}",
        "\u{1f469}\u{200d}\u{1f469}\u{200d}\u{1f467}\u{200d}\u{1f466}",
        "\u{1f469}\u{1f3fb}\u{200d}\u{2764}\u{fe0f}\u{200d}\u{1f48b}\u{200d}\u{1f468}\u{1f3ff}",
        "\u{a9}\u{fe0f}",
    ];

    #[test]
    fn an_emoji_is_the_same_with_and_without_what_nobody_sees() {
        for qualified in QUALIFIED {
            let bare: String = qualified.chars().filter(|c| *c != AS_PICTURE).collect();
            assert_eq!(emoji(qualified), qualified, "{qualified}");
            assert_eq!(emoji(&bare), qualified, "{qualified}");
        }
        assert_eq!(emoji("\u{1f44d}\u{fe0f}"), "\u{1f44d}");
        for text in ["+1", ":tada:", "#1", "민지"] {
            assert_eq!(emoji(text), text);
        }
    }

    proptest! {
        #[test]
        fn one_form_has_no_other(text in "(.|[1#❤👍🏻☝\u{fe0e}\u{fe0f}\u{20e3}\u{200d}]){0,12}") {
            let once = emoji(&text);
            prop_assert_eq!(emoji(&once), once.clone());
        }
    }
}
