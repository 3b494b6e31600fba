//! MessagePack, the encoding of rows, logs and messages between nodes.
//!
//! Use these functions instead of `rmp_serde`'s `to_vec` and `from_slice`. They give the same results, but the code for a
//! type and for all that it contains is compiled again for each kind of writer and reader.

mod reader;
#[cfg(test)]
mod tests;

use rmp_serde::{decode, encode};
use serde::{Deserialize, Serialize};

/// Encodes a value, with the same writer as `rmp_serde::encode::write` into a `Vec`.
pub fn to_vec<T: Serialize + ?Sized>(value: &T) -> Result<Vec<u8>, encode::Error> {
    let mut bytes = Vec::with_capacity(128);
    encode::write(&mut bytes, value)?;
    Ok(bytes)
}

/// Decodes the value at the start of `bytes`.
pub fn from_slice<'de, T: Deserialize<'de>>(bytes: &'de [u8]) -> Result<T, decode::Error> {
    T::deserialize(&mut reader::PackReader::new(bytes)).map_err(|error| *error.0)
}
