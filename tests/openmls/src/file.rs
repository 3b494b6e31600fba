//! Encrypts and decrypts the file of a secret message.

use anyhow::{Context, Result, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD as BASE64;
use openmls::prelude::{AeadType, OpenMlsCrypto, OpenMlsProvider, OpenMlsRand};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::device::Device;

const MAGIC: &[u8] = b"\0MDS1\0\0\0";
const CHUNK_BYTES: usize = 1 << 20;
const TAG_BYTES: usize = 16;

/// The `file` of a plaintext, without what describes it to people.
#[derive(Serialize, Deserialize)]
pub struct SecretFile {
    file: String,
    key: String,
    sha256: String,
}

/// The result is in base64.
pub fn download(
    device: &Device,
    room: &str,
    SecretFile { file, key, sha256 }: &SecretFile,
) -> Result<String> {
    let key = BASE64.decode(key)?;
    let encrypted = device.http.get_bytes(&format!("/v1/rooms/{room}/files/{file}"))?;
    let chunks =
        encrypted.strip_prefix(MAGIC).context("not an encrypted file")?.chunks(CHUNK_BYTES + TAG_BYTES);
    let mut plain = Vec::new();
    for (iv, chunk) in ivs(chunks.len())?.zip(chunks) {
        plain.extend(device.provider.crypto().aead_decrypt(AeadType::Aes256Gcm, &key, chunk, &iv, &[])?);
    }
    ensure!(BASE64.encode(device.sha256(&plain)?) == *sha256, "the file has another hash");
    Ok(BASE64.encode(plain))
}

/// `plain` is not empty.
pub fn upload(device: &Device, room: &str, plain: &[u8]) -> Result<SecretFile> {
    let (key, chunks) = (device.provider.rand().random_vec(32)?, plain.chunks(CHUNK_BYTES));
    let mut encrypted = MAGIC.to_vec();
    for (iv, chunk) in ivs(chunks.len())?.zip(chunks) {
        encrypted.extend(device.provider.crypto().aead_encrypt(
            AeadType::Aes256Gcm,
            &key,
            chunk,
            &iv,
            &[],
        )?);
    }
    let path = format!("/v1/rooms/{room}/files?name=secret");
    let uploaded: Value = device.http.post_bytes(&path, "application/octet-stream", encrypted)?;
    let file = uploaded["file"].as_str().context("the upload has no id")?.to_owned();
    Ok(SecretFile { file, key: BASE64.encode(key), sha256: BASE64.encode(device.sha256(plain)?) })
}

fn ivs(chunks: usize) -> Result<impl Iterator<Item = Vec<u8>>> {
    let count = u32::try_from(chunks)?;
    ensure!(count > 0, "the file has no chunk");
    Ok((0..count)
        .map(move |index| [&[0; 7][..], &index.to_be_bytes(), &[u8::from(index + 1 == count)]].concat()))
}
