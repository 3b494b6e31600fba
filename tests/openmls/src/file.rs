//! Decrypts the file of a secret message.

use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD as BASE64;
use openmls::prelude::{AeadType, OpenMlsCrypto, OpenMlsProvider};

use crate::device::Device;

const MAGIC: &[u8] = b"\0MDS1\0\0\0";
/// With its tag.
const CHUNK_BYTES: usize = (1 << 20) + 16;

/// `key` and the result are in base64.
pub fn download(device: &Device, room: &str, file: &str, key: &str) -> Result<String> {
    let key = BASE64.decode(key)?;
    let encrypted = device.http.get_bytes(&format!("/v1/rooms/{room}/files/{file}"))?;
    let chunks = encrypted.strip_prefix(MAGIC).context("not an encrypted file")?.chunks(CHUNK_BYTES);
    let count = u32::try_from(chunks.len())?;
    ensure!(count > 0, "the file has no chunk");
    let mut plain = Vec::new();
    for (index, chunk) in (0..count).zip(chunks) {
        let iv = [&[0; 7][..], &index.to_be_bytes(), &[u8::from(index + 1 == count)]].concat();
        plain.extend(device.provider.crypto().aead_decrypt(AeadType::Aes256Gcm, &key, chunk, &iv, &[])?);
    }
    Ok(BASE64.encode(plain))
}
