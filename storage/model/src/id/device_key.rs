//! The key by which secret rooms know a device.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::IdError;
use super::identity::Bytes32;

/// The public Ed25519 key with which a device signs in MLS. It is written in standard base64 with padding.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DeviceKey(pub [u8; 32]);

impl DeviceKey {
    /// Parses the text form.
    pub fn parse(text: &str) -> Result<Self, IdError> {
        let bytes = STANDARD.decode(text).map_err(|_| IdError::DeviceKey)?;
        <[u8; 32]>::try_from(bytes).map(Self).map_err(|_| IdError::DeviceKey)
    }
}

impl fmt::Display for DeviceKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&STANDARD.encode(self.0))
    }
}

impl fmt::Debug for DeviceKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Serialize for DeviceKey {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        if to.is_human_readable() { to.collect_str(self) } else { to.serialize_bytes(&self.0) }
    }
}

impl<'de> Deserialize<'de> for DeviceKey {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        if from.is_human_readable() {
            Self::parse(&String::deserialize(from)?).map_err(de::Error::custom)
        } else {
            from.deserialize_bytes(Bytes32).map(Self)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_has_one_text_form() {
        let text = format!("{}8=", "/".repeat(42));
        assert_eq!(DeviceKey([0xff; 32]).to_string(), text);
        assert_eq!(DeviceKey::parse(&text), Ok(DeviceKey([0xff; 32])));
        for bad in [String::new(), "AAAA".to_owned(), text.replace('=', ""), text.replace('/', "_")] {
            assert_eq!(DeviceKey::parse(&bad), Err(IdError::DeviceKey), "{bad}");
        }
    }
}
