//! Encodes and decodes messages between nodes: MessagePack. The messages themselves are in the `wire` modules
//! of those that send them, such as [`presence`](crate::presence).

use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The initial capacity of a message, enough for most commands: an empty buffer would grow several times.
const MESSAGE_BYTES: usize = 512;

/// A message could not be encoded or decoded.
#[derive(Debug, thiserror::Error)]
pub enum WireError {
    /// The bytes are not the expected message.
    #[error("a message of another node cannot be read: {0}")]
    Read(#[from] rmp_serde::decode::Error),
    /// The message cannot be encoded.
    #[error("a message to another node cannot be written: {0}")]
    Write(#[from] rmp_serde::encode::Error),
}

/// Encodes a message for another node.
pub fn write<T: Serialize + ?Sized>(message: &T) -> Result<Bytes, WireError> {
    let mut bytes: Vec<u8> = Vec::with_capacity(MESSAGE_BYTES);
    rmp_serde::encode::write(&mut bytes, message)?;
    Ok(bytes.into())
}

/// Decodes what [`write()`] has encoded.
pub fn read<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, WireError> {
    Ok(madang_model::msgpack::from_slice(bytes)?)
}

/// Asserts that a message has these bytes, given in hexadecimal, and is decoded from them.
#[cfg(test)]
#[track_caller]
pub(crate) fn check<T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(
    message: &T,
    golden: &str,
) {
    let bytes = write(message).expect("it can be written");
    let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    assert_eq!(hex, golden, "{message:?}");
    assert_eq!(&read::<T>(&bytes).expect("it can be read"), message);
}
