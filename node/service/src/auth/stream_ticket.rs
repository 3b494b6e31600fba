//! Tickets that open an event stream, for browsers whose `EventSource` can send no token.
//!
//! A ticket stands in an address, which logs and histories keep. So it opens a stream only for a minute. Whoever holds
//! the stream hears a proof with it, and opens it again with both after a break. The key of both signatures
//! derives from the session's row, so every node can check them with one read, and they end with the session.

use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hmac::{Hmac, KeyInit, Mac};
use madang_model::id::{SessionId, UserId};
use sha2::Sha256;

use super::CLOCKS_DIFFER_MS;

/// How long a ticket opens a stream without a proof.
pub const STREAM_TICKET_MS: u64 = 60_000;
/// No ticket is longer.
const TICKET_BYTES_MAX: usize = 256;
/// These keep the signatures apart from each other and from others with the same key.
const TICKET: &[u8] = b"madang stream ticket 1";
const PROOF: &[u8] = b"madang stream proof 1";

/// A ticket: `<session>.<until_ms>.<signature>.<user>`. If the token that asked for it expires, `<until_ms>` is
/// followed by `-` and that time: then the ticket opens nothing any more.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedTicket {
    /// The user who got it.
    pub user: UserId,
    /// The session that got it.
    pub session: SessionId,
    /// When the token expires that asked for it, milliseconds since the epoch.
    pub token_until_ms: Option<u64>,
    until_ms: u64,
    signature: String,
}

impl SignedTicket {
    /// A new ticket. `token_until_ms`: when the token expires that asks for it.
    pub fn sign(
        (user, session, token_until_ms): (UserId, SessionId, Option<u64>),
        key: &[u8; 32],
        now_ms: u64,
    ) -> Self {
        let until_ms = now_ms.saturating_add(STREAM_TICKET_MS);
        let signature = signed(key, TICKET, (until_ms, token_until_ms));
        Self { user, session, token_until_ms, until_ms, signature }
    }

    /// Reads what a client sent. `None`: it is no ticket.
    pub fn parse(text: &str) -> Option<Self> {
        if text.len() > TICKET_BYTES_MAX {
            return None;
        }
        let mut parts = text.splitn(4, '.');
        let session = SessionId::parse(parts.next()?).ok()?;
        let times = parts.next()?;
        let (until_ms, token_until_ms) = match times.split_once('-') {
            Some((until_ms, token_until_ms)) => (until_ms, Some(token_until_ms.parse().ok()?)),
            None => (times, None),
        };
        let (until_ms, signature) = (until_ms.parse().ok()?, parts.next()?.to_owned());
        let user = UserId::parse(parts.next()?).ok()?;
        Some(Self { user, session, token_until_ms, until_ms, signature })
    }

    /// What proves that somebody has held a stream that this ticket opened.
    pub fn proof(&self, key: &[u8; 32]) -> String {
        signed(key, PROOF, self.times())
    }

    /// Whether the session signed it, and it is new or comes with its proof.
    pub fn opens(&self, key: &[u8; 32], proof: Option<&str>, now_ms: u64) -> bool {
        let is_proven = proof.is_some_and(|proof| is_signed(key, PROOF, self.times(), proof));
        is_signed(key, TICKET, self.times(), &self.signature)
            && self.until_ms <= now_ms.saturating_add(STREAM_TICKET_MS + CLOCKS_DIFFER_MS)
            && (now_ms < self.until_ms || is_proven)
            && self.token_until_ms.is_none_or(|until_ms| now_ms < until_ms)
    }

    fn times(&self) -> SignedTimes {
        (self.until_ms, self.token_until_ms)
    }
}

impl fmt::Display for SignedTicket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.session, self.until_ms)?;
        if let Some(until_ms) = self.token_until_ms {
            write!(f, "-{until_ms}")?;
        }
        write!(f, ".{}.{}", self.signature, self.user)
    }
}

/// The ends of a ticket and of the token that asked for it.
type SignedTimes = (u64, Option<u64>);

fn signed(key: &[u8; 32], purpose: &[u8], times: SignedTimes) -> String {
    URL_SAFE_NO_PAD.encode(signature(key, purpose, times).finalize().into_bytes())
}

fn is_signed(key: &[u8; 32], purpose: &[u8], times: SignedTimes, given: &str) -> bool {
    let given = URL_SAFE_NO_PAD.decode(given).unwrap_or_default();
    signature(key, purpose, times).verify_slice(&given).is_ok()
}

fn signature(key: &[u8; 32], purpose: &[u8], (until_ms, token_until_ms): SignedTimes) -> Hmac<Sha256> {
    #[expect(clippy::expect_used, reason = "HMAC takes keys of every length (RFC 2104, section 3)")]
    let mut hmac = Hmac::<Sha256>::new_from_slice(key).expect("a key of any length");
    hmac.update(purpose);
    hmac.update(&until_ms.to_be_bytes());
    if let Some(until_ms) = token_until_ms {
        hmac.update(&until_ms.to_be_bytes());
    }
    hmac
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const KEY: [u8; 32] = [5; 32];

    fn ticket() -> SignedTicket {
        ticket_until(None)
    }

    fn ticket_until(token_until_ms: Option<u64>) -> SignedTicket {
        let (user, session) = (UserId::parse("min.ji").unwrap(), SessionId([1; 16]));
        SignedTicket::sign((user, session, token_until_ms), &KEY, 1_000)
    }

    #[test]
    fn a_ticket_ends_with_the_token_that_asked_for_it() {
        let ticket = SignedTicket::parse(&ticket_until(Some(90_000)).to_string()).unwrap();
        assert_eq!(ticket, ticket_until(Some(90_000)));
        let proof = ticket.proof(&KEY);
        assert!(ticket.opens(&KEY, Some(&proof), 89_999));
        assert!(!ticket.opens(&KEY, Some(&proof), 90_000));
        let longer = SignedTicket { token_until_ms: None, ..ticket };
        assert!(!longer.opens(&KEY, Some(&proof), 89_999));
    }

    #[test]
    fn a_ticket_opens_for_a_minute_and_later_with_its_proof() {
        let ticket = SignedTicket::parse(&ticket().to_string()).unwrap();
        assert_eq!(ticket, self::ticket());
        let over_ms = 1_000 + STREAM_TICKET_MS;
        assert!(ticket.opens(&KEY, None, over_ms - 1));
        assert!(!ticket.opens(&KEY, None, over_ms), "it is over");
        let proof = ticket.proof(&KEY);
        assert!(ticket.opens(&KEY, Some(&proof), over_ms));
        assert!(!ticket.opens(&KEY, Some(&ticket.signature), over_ms), "the ticket is not its own proof");
        assert!(!ticket.opens(&[6; 32], Some(&proof), 1_000), "the session is another one");
        let longer = SignedTicket { until_ms: over_ms + 1, ..ticket };
        assert!(!longer.opens(&KEY, None, over_ms));
    }

    #[test]
    fn a_ticket_that_ends_later_than_any_node_signs_opens_nothing() {
        let SignedTicket { user, session, .. } = ticket();
        let ahead = |by_ms: u64| SignedTicket::sign((user.clone(), session, None), &KEY, 1_000 + by_ms);
        assert!(ahead(CLOCKS_DIFFER_MS).opens(&KEY, None, 1_000));
        let late = ahead(CLOCKS_DIFFER_MS + 1);
        assert!(!late.opens(&KEY, None, 1_000) && !late.opens(&KEY, Some(&late.proof(&KEY)), 1_000));
    }

    proptest! {
        #[test]
        fn other_texts_open_nothing(text in ".{0,300}", at in 0_usize..200, other in "[a-zA-Z0-9._-]") {
            prop_assert!(SignedTicket::parse(&text).is_none_or(|ticket| !ticket.opens(&KEY, Some(&text), 1_000)));
            let right = ticket().to_string();
            let mut wrong = right.clone();
            let at = at % wrong.len();
            wrong.replace_range(at..=at, &other);
            let opens = SignedTicket::parse(&wrong).filter(|ticket| ticket.opens(&KEY, None, 1_000));
            // Whose ticket it is says the session, under which the key is found.
            let is_same = opens.is_none_or(|ticket| {
                let (is, was) = (ticket.signature, self::ticket().signature);
                URL_SAFE_NO_PAD.decode(is).unwrap() == URL_SAFE_NO_PAD.decode(was).unwrap()
            });
            prop_assert!(is_same);
        }
    }
}
