//! Signed addresses of files, for browsers that cannot send a token with a picture.
//!
//! An address belongs to a session: the key of its signature derives from the session's row, so
//! every node can check it with one read, and it ends with the session. It says which file, and until when. It
//! does not say that the user may read the file: that is checked at each request.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hmac::{Hmac, KeyInit, Mac};
use madang_model::id::{FileId, RoomId, SessionId, UserId};
use sha2::Sha256;

use super::CLOCKS_DIFFER_MS;

const HOUR_MS: u64 = 3_600_000;
/// Keeps these signatures apart from others with the same key.
const PURPOSE: &[u8] = b"madang file address 1";

/// The signed part of a file's address.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileAddress {
    /// The user who got it.
    pub user: UserId,
    /// The session that got it.
    pub session: SessionId,
    /// Until when it is valid, in hours since the epoch.
    pub until_h: u64,
    /// The signature, in base64url.
    pub signature: String,
}

impl FileAddress {
    /// An address that is valid for one to two hours. It stays the same for an hour, so that browsers can cache
    /// the file.
    pub fn sign(
        (user, session): (UserId, SessionId),
        key: &[u8; 32],
        (room, file): (&RoomId, &FileId),
        now_ms: u64,
    ) -> Self {
        let until_h = until_h(now_ms);
        let signature = signature(key, room, file, until_h);
        Self { user, session, until_h, signature: URL_SAFE_NO_PAD.encode(signature.finalize().into_bytes()) }
    }

    /// Whether the session signed this file's address and it is still valid.
    pub fn is_valid(&self, key: &[u8; 32], (room, file): (&RoomId, &FileId), now_ms: u64) -> bool {
        let given = URL_SAFE_NO_PAD.decode(&self.signature).unwrap_or_default();
        let is_signed = signature(key, room, file, self.until_h).verify_slice(&given).is_ok();
        let is_near = self.until_h <= until_h(now_ms.saturating_add(CLOCKS_DIFFER_MS));
        is_signed && is_near && now_ms < self.until_h.saturating_mul(HOUR_MS)
    }
}

/// The end of an address that is signed at this time.
fn until_h(now_ms: u64) -> u64 {
    now_ms / HOUR_MS + 2
}

fn signature(key: &[u8; 32], room: &RoomId, file: &FileId, until_h: u64) -> Hmac<Sha256> {
    #[expect(clippy::expect_used, reason = "HMAC takes keys of every length (RFC 2104, section 3)")]
    let mut hmac = Hmac::<Sha256>::new_from_slice(key).expect("a key of any length");
    for part in [PURPOSE, &room.0, &file.0, &until_h.to_be_bytes()] {
        hmac.update(part);
    }
    hmac
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_opens_one_file_for_an_hour_or_two() {
        let (jun, session) = (UserId::parse("jun").unwrap(), SessionId([1; 16]));
        let (room, file, other) = (RoomId([2; 16]), FileId([3; 16]), FileId([4; 16]));
        let key = [5; 32];
        let now_ms = 100 * HOUR_MS + 7;
        let address = FileAddress::sign((jun.clone(), session), &key, (&room, &file), now_ms);
        assert_eq!(address, FileAddress::sign((jun, session), &key, (&room, &file), 101 * HOUR_MS - 1));
        assert!(address.is_valid(&key, (&room, &file), now_ms + HOUR_MS));
        assert!(!address.is_valid(&key, (&room, &file), now_ms + 2 * HOUR_MS), "it is over");
        assert!(address.is_valid(&key, (&room, &file), now_ms - 1_000), "this clock is a little behind");
        assert!(!address.is_valid(&key, (&room, &file), now_ms - HOUR_MS), "no node signs so far ahead");
        assert!(!address.is_valid(&key, (&room, &other), now_ms));
        assert!(!address.is_valid(&[6; 32], (&room, &file), now_ms), "the session is another one");
        let longer = FileAddress { until_h: 1_000, ..address.clone() };
        assert!(!longer.is_valid(&key, (&room, &file), now_ms));
        let unsigned = FileAddress { signature: String::new(), ..address };
        assert!(!unsigned.is_valid(&key, (&room, &file), now_ms));
    }
}
