//! A text behind its checksum, for what the index remembers about itself.

pub(crate) fn seal(text: &str) -> String {
    format!("{:08x};{text}", crc32c::crc32c(text.as_bytes()))
}

/// `None` if the text is damaged.
pub(crate) fn unseal(sealed: &str) -> Option<&str> {
    let (checksum, text) = sealed.split_once(';')?;
    (u32::from_str_radix(checksum, 16).ok()? == crc32c::crc32c(text.as_bytes())).then_some(text)
}
