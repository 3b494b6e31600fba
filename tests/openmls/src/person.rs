//! "People and their devices": person keys, the certificate in a leaf, and the safety number.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};
use base64::Engine;
use base64::prelude::BASE64_STANDARD as BASE64;
use openmls::prelude::tls_codec::Serialize as _;
use openmls::prelude::{HashType, LeafNode, OpenMlsCrypto, ProposalType, SignContent, SignatureScheme};

use crate::device::DeviceId;

const PRIVATE_USE: u16 = 0xf000;
/// What comes before the 32 bytes of an Ed25519 key in PKCS #8.
const PKCS8: [u8; 16] = [0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];

/// Person keys by user.
pub type People = BTreeMap<String, BTreeSet<String>>;

/// As it is in a grant.
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PersonKey {
    pub key: String,
    private_key: String,
}

impl PersonKey {
    pub fn new(private: &[u8], public: &[u8]) -> Self {
        Self { key: BASE64.encode(public), private_key: BASE64.encode([&PKCS8[..], private].concat()) }
    }

    pub fn certify(&self, crypto: &impl OpenMlsCrypto, device: &DeviceId) -> Result<Vec<ProposalType>> {
        let private = BASE64.decode(&self.private_key)?;
        let private = private.strip_prefix(&PKCS8[..]).context("the person key is not in PKCS #8")?;
        let signature = crypto.sign(SignatureScheme::ED25519, &signed_bytes(device)?, private)?;
        let bytes: Vec<u16> = BASE64.decode(&self.key)?.into_iter().chain(signature).map(u16::from).collect();
        let values =
            bytes.chunks(3).flat_map(|it| [(it[0] << 4) | (it[1] >> 4), ((it[1] & 15) << 8) | it[2]]);
        Ok(values.map(|value| ProposalType::from(PRIVATE_USE + value)).collect())
    }
}

/// The person key of a device, whose leaf this is.
pub fn person_of(crypto: &impl OpenMlsCrypto, leaf: &LeafNode, device: &DeviceId) -> Result<String> {
    let offered = leaf.capabilities().proposals().iter();
    let values: Vec<u32> =
        offered.filter_map(|it| u16::from(*it).checked_sub(PRIVATE_USE)).map(u32::from).collect();
    if values.len() == 64 {
        let bytes = values.chunks(2).flat_map(|it| ((it[0] << 12) | it[1]).to_be_bytes().into_iter().skip(1));
        let bytes: Vec<u8> = bytes.collect();
        let (person, signature) = bytes.split_at(32);
        if crypto
            .verify_signature(SignatureScheme::ED25519, &signed_bytes(device)?, person, signature)
            .is_ok()
        {
            return Ok(BASE64.encode(person));
        }
    }
    Ok(device.1.clone())
}

/// Twelve groups of five digits.
pub fn safety_number(crypto: &impl OpenMlsCrypto, people: &People) -> Result<String> {
    let lines = people.iter().flat_map(|(user, keys)| keys.iter().map(move |key| format!("{user} {key}\n")));
    let text: String = lines.collect::<BTreeSet<_>>().into_iter().collect();
    let hash = crypto.hash(HashType::Sha2_512, text.as_bytes())?;
    let groups = hash.chunks(5).take(12).map(|bytes| format!("{:05}", big_endian(bytes) % 100_000));
    Ok(groups.collect::<Vec<_>>().join(" "))
}

pub fn big_endian(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |sum, &byte| (sum << 8) | u64::from(byte))
}

fn signed_bytes((user, key): &DeviceId) -> Result<Vec<u8>> {
    Ok(SignContent::new("madang device", format!("{user} {key}").into_bytes().into())
        .tls_serialize_detached()?)
}
