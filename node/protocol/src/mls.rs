//! The framing of MLS (RFC 9420), as far as the server needs it to order the commits and messages of a secret room.
//!
//! Each function takes a whole `MLSMessage` and refuses what is outside the profile in `docs/secret-protocol.md`. An error
//! is the sentence for `bad_request`. Absent on purpose: cryptography. Clients check all signatures, and the proposals of a
//! commit.

#[doc(hidden)]
pub mod fuzz;
mod reader;
#[cfg(test)]
mod tests;

use madang_model::id::DeviceKey;
use madang_model::row::GroupEpoch;

use self::reader::TlsReader;

const MLS_10: u64 = 1;
/// `MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519`.
const SUITE: u64 = 1;
const BASIC_CREDENTIAL: u64 = 1;
const SENDER_IS_MEMBER: u64 = 1;

// Wire formats.
const PUBLIC_MESSAGE: u64 = 1;
const PRIVATE_MESSAGE: u64 = 2;
const WELCOME: u64 = 3;
const KEY_PACKAGE: u64 = 5;

// Content types.
const APPLICATION: u64 = 1;
const COMMIT: u64 = 3;

// Sources of a leaf.
const FROM_KEY_PACKAGE: u64 = 1;
const FROM_COMMIT: u64 = 3;

/// The end of every lifetime. Libraries check the lifetimes of a whole tree at a join, so an earlier end would break rooms.
const LIFETIME_END: u64 = u64::MAX >> 1;

/// Reads a `KeyPackage`, and returns the identity in its credential and its signature key.
///
/// # Errors
/// What is wrong with it.
pub fn key_package(bytes: &[u8]) -> Result<(Vec<u8>, DeviceKey), String> {
    let mut from = open(bytes, "the wire format of a KeyPackage", KEY_PACKAGE)?;
    from.require(2, "the protocol version", MLS_10)?;
    from.require(2, "the cipher suite", SUITE)?;
    from.skip(&["init_key"])?;
    let (identity, key) = leaf_owner(&mut from)?;
    from.require(1, "the source of the leaf", FROM_KEY_PACKAGE)?;
    from.require(8, "the start of the lifetime", 0)?;
    from.require(8, "the end of the lifetime", LIFETIME_END)?;
    from.skip(&["the leaf's extensions", "the leaf's signature", "extensions", "signature"])?;
    from.end().map(|()| (identity.to_vec(), key))
}

/// Reads a member's commit in a `PublicMessage`, and returns the epoch that it ends.
///
/// # Errors
/// What is wrong with it.
pub fn commit(bytes: &[u8]) -> Result<GroupEpoch, String> {
    let mut from = open(bytes, "the wire format of a PublicMessage", PUBLIC_MESSAGE)?;
    let at = group_epoch(&mut from)?;
    from.require(1, "the sender type of a member", SENDER_IS_MEMBER)?;
    from.number(4, "leaf_index")?;
    no_authenticated_data(&mut from)?;
    from.require(1, "the content type of a commit", COMMIT)?;
    from.skip(&["proposals"])?;
    match from.number(1, "path")? {
        0 => {}
        1 => {
            leaf_owner(&mut from)?;
            from.require(1, "the source of the leaf", FROM_COMMIT)?;
            from.skip(&["parent_hash", "the leaf's extensions", "the leaf's signature", "the path's nodes"])?;
        }
        other => return Err(format!("an optional path begins with 0 or 1, not {other}")),
    }
    from.skip(&["signature", "confirmation_tag", "membership_tag"])?;
    from.end().map(|()| at)
}

/// Reads application data in a `PrivateMessage`, and returns the epoch in which it was encrypted.
///
/// # Errors
/// What is wrong with it.
pub fn message(bytes: &[u8]) -> Result<GroupEpoch, String> {
    let mut from = open(bytes, "the wire format of a PrivateMessage", PRIVATE_MESSAGE)?;
    let at = group_epoch(&mut from)?;
    from.require(1, "the content type of application data", APPLICATION)?;
    no_authenticated_data(&mut from)?;
    from.skip(&["encrypted_sender_data", "ciphertext"])?;
    from.end().map(|()| at)
}

/// Reads a `Welcome`.
///
/// # Errors
/// What is wrong with it.
pub fn welcome(bytes: &[u8]) -> Result<(), String> {
    let mut from = open(bytes, "the wire format of a Welcome", WELCOME)?;
    from.require(2, "the cipher suite", SUITE)?;
    from.skip(&["secrets", "encrypted_group_info"])?;
    from.end()
}

/// Reads the header of an `MLSMessage`.
fn open<'a>(bytes: &'a [u8], what: &str, wire_format: u64) -> Result<TlsReader<'a>, String> {
    let mut from = TlsReader::new(bytes);
    from.require(2, "the protocol version of an MLSMessage", MLS_10)?;
    from.require(2, what, wire_format)?;
    Ok(from)
}

fn group_epoch(from: &mut TlsReader<'_>) -> Result<GroupEpoch, String> {
    let group = from.vector("group_id")?.to_vec().into();
    Ok(GroupEpoch { group, epoch: from.number(8, "epoch")? })
}

/// That field is not encrypted, so it would be a way to store plain text.
fn no_authenticated_data(from: &mut TlsReader<'_>) -> Result<(), String> {
    match from.vector("authenticated_data")? {
        [] => Ok(()),
        _ => Err("authenticated_data must be empty".to_owned()),
    }
}

/// Reads a `LeafNode` up to its source, and returns its identity and its signature key.
fn leaf_owner<'a>(from: &mut TlsReader<'a>) -> Result<(&'a [u8], DeviceKey), String> {
    from.skip(&["encryption_key"])?;
    let key = from.vector("signature_key")?;
    let key =
        <[u8; 32]>::try_from(key).map_err(|_| format!("a signature key has 32 bytes, not {}", key.len()))?;
    from.require(2, "the type of a basic credential", BASIC_CREDENTIAL)?;
    let identity = from.vector("identity")?;
    // Versions, cipher suites, extensions, proposals and credentials.
    from.skip(&["capabilities"; 5])?;
    Ok((identity, DeviceKey(key)))
}
