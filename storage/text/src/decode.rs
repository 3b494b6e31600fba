//! Decodes bytes into text.

use super::error::TextProblem;

const MARK: char = '\u{feff}';
const MARK_UTF8: &[u8] = b"\xef\xbb\xbf";
const MARK_UTF16_LITTLE: &[u8] = b"\xff\xfe";
const MARK_UTF16_BIG: &[u8] = b"\xfe\xff";

/// Decodes `bytes` and removes the byte order mark.
///
/// # Errors
/// What the bytes are instead of text, and the line.
pub fn decode(bytes: &[u8]) -> Result<String, TextProblem> {
    let text = match utf16(bytes) {
        Some(units) => whole_utf16(units)?,
        None => {
            let bytes = bytes.strip_prefix(MARK_UTF8).unwrap_or(bytes);
            // Checked before the UTF-8: ASCII text in UTF-16 is valid UTF-8 too, with zeros between the
            // letters.
            if bytes.contains(&0) {
                return Err(TextProblem::Unmarked);
            }
            let good = str::from_utf8(bytes);
            good.map_err(|error| TextProblem::NotUtf8 { line: line_at(bytes, error.valid_up_to()) })?
                .to_owned()
        }
    };
    // Text with a UTF-16 mark may in fact be UTF-32.
    if text.contains('\0') { Err(TextProblem::Unmarked) } else { Ok(text) }
}

/// Like [`decode`], for files such as old logs, in which one invalid byte must not prevent reading the rest.
/// Undecodable bytes become U+FFFD, the same at every reading.
pub fn decode_lossy(bytes: &[u8]) -> String {
    match utf16(bytes) {
        Some(units) => {
            char::decode_utf16(units.units).map(|unit| unit.unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
        }
        None => String::from_utf8_lossy(bytes.strip_prefix(MARK_UTF8).unwrap_or(bytes)).into_owned(),
    }
}

/// Removes line ends, blanks and byte order marks around a one-line value.
pub fn trim(text: &str) -> &str {
    text.trim_matches(|around: char| around.is_whitespace() || around == MARK)
}

/// The code units after a UTF-16 mark.
struct Units<I> {
    units: I,
    /// Whether half a unit is left over.
    is_cut_off: bool,
}

fn utf16(bytes: &[u8]) -> Option<Units<impl Iterator<Item = u16> + '_>> {
    let (rest, unit): (_, fn([u8; 2]) -> u16) = match bytes.get(..2)? {
        MARK_UTF16_LITTLE => (bytes.get(2..)?, u16::from_le_bytes),
        MARK_UTF16_BIG => (bytes.get(2..)?, u16::from_be_bytes),
        _ => return None,
    };
    let (pairs, left) = rest.as_chunks::<2>();
    Some(Units { units: pairs.iter().map(move |pair| unit(*pair)), is_cut_off: !left.is_empty() })
}

fn whole_utf16(units: Units<impl Iterator<Item = u16>>) -> Result<String, TextProblem> {
    let mut text = String::new();
    let bad = |text: &str| TextProblem::BadUtf16 { line: line_at(text.as_bytes(), text.len()) };
    for unit in char::decode_utf16(units.units) {
        text.push(unit.map_err(|_| bad(&text))?);
    }
    if units.is_cut_off { Err(bad(&text)) } else { Ok(text) }
}

/// The line, from 1, of the byte at `place`.
fn line_at(bytes: &[u8], place: usize) -> usize {
    1 + bytes.iter().take(place).filter(|byte| **byte == b'\n').count()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn utf16_of(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn text_is_read_however_it_was_saved() {
        let text = "words = [\"바보\"]\r\n🙂\n";
        let marked = format!("{MARK}{text}");
        for saved in [
            text.as_bytes().to_vec(),
            marked.as_bytes().to_vec(),
            utf16_of(&marked, u16::to_le_bytes),
            utf16_of(&marked, u16::to_be_bytes),
        ] {
            assert_eq!(decode(&saved).unwrap(), text);
            assert_eq!(decode_lossy(&saved), text);
        }
        assert_eq!(decode(b"").unwrap(), "");
    }

    #[test]
    fn what_is_no_text_is_refused_with_its_line() {
        // 바보 as Windows saves it in Korea, then é as in Western Europe.
        assert_eq!(decode(b"a\nb = \"\xb9\xd9\xba\xb8\"\n").unwrap_err(), TextProblem::NotUtf8 { line: 2 });
        assert_eq!(decode(b"caf\xe9").unwrap_err(), TextProblem::NotUtf8 { line: 1 });
        assert_eq!(decode_lossy(b"caf\xe9 \xc3\xa9"), "caf\u{fffd} \u{e9}");

        let unmarked = utf16_of("a = 1\n", u16::to_le_bytes);
        assert_eq!(decode(&unmarked).unwrap_err(), TextProblem::Unmarked);
        let four_bytes_each = b"\xff\xfe\0\0a\0\0\0";
        assert_eq!(decode(four_bytes_each).unwrap_err(), TextProblem::Unmarked);

        let cut_off = b"\xff\xfea\0\n\0b";
        assert_eq!(decode(cut_off).unwrap_err(), TextProblem::BadUtf16 { line: 2 });
        let half_a_pair = b"\xfe\xff\xd8\x3d\0a";
        assert_eq!(decode(half_a_pair).unwrap_err(), TextProblem::BadUtf16 { line: 1 });
    }

    #[test]
    fn a_value_has_no_ends() {
        assert_eq!(trim("\u{feff} 5ecret \r\n"), "5ecret");
        assert_eq!(trim("\u{a0}two words\t"), "two words");
        assert_eq!(trim("\n"), "");
    }

    proptest! {
        #[test]
        fn every_text_survives(text in "[^\\x00\u{feff}]*") {
            let marked = format!("{MARK}{text}");
            prop_assert_eq!(&decode(text.as_bytes()).unwrap(), &text);
            prop_assert_eq!(&decode(marked.as_bytes()).unwrap(), &text);
            prop_assert_eq!(&decode(&utf16_of(&marked, u16::to_le_bytes)).unwrap(), &text);
            prop_assert_eq!(&decode(&utf16_of(&marked, u16::to_be_bytes)).unwrap(), &text);
        }

        #[test]
        fn any_bytes_are_text_or_refused(bytes in proptest::collection::vec(any::<u8>(), 0..64)) {
            let lossy = decode_lossy(&bytes);
            if let Ok(text) = decode(&bytes) {
                prop_assert_eq!(text, lossy);
            }
        }
    }
}
