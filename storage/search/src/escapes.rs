//! Reads the percent-encoding of pasted addresses: `%EA%B9%80` is 김.
//!
//! It is read wherever it stands, so that a part of an address in a query means the same as in the message.

/// The length of `%EA`.
const ESCAPE_BYTES: usize = 3;

/// The decoded text, and for each of its bytes and its end the place in `text`. `None` if nothing is encoded.
pub(crate) fn unescaped(text: &str) -> Option<(String, Vec<usize>)> {
    text.match_indices('%').find_map(|(at, _)| escaped_char(text.get(at..)?))?;
    let (mut plain, mut places, mut at) = (String::new(), Vec::new(), 0);
    while let Some(first) = text.get(at..)?.chars().next() {
        let escaped = escaped_char(text.get(at..)?);
        plain.push(escaped.unwrap_or(first));
        places.resize(plain.len(), at);
        at += escaped.map_or(first.len_utf8(), |c| c.len_utf8() * ESCAPE_BYTES);
    }
    places.push(at);
    Some((plain, places))
}

/// The encoded character with which a text begins. Nobody encodes the letters and digits of ASCII, so `5%50` has none.
fn escaped_char(text: &str) -> Option<char> {
    let (mut bytes, digit) = ([0; 4], |byte: &u8| char::from(*byte).to_digit(16));
    for (index, escape) in text.as_bytes().chunks(ESCAPE_BYTES).enumerate() {
        let [b'%', high, low] = escape else { return None };
        *bytes.get_mut(index)? = u8::try_from(digit(high)? * 16 + digit(low)?).ok()?;
        if let Ok(whole) = str::from_utf8(bytes.get(..=index)?) {
            return whole
                .chars()
                .next()
                .filter(|c| *c == '\n' || !(c.is_ascii_alphanumeric() || c.is_control()));
        }
    }
    None
}
