//! How the key of a row is stored: its parts one after the other, numbers in big-endian order. A text that is followed
//! by another part ends with a byte 0, which no such text contains.

use crate::id::{Cid, Emoji, FileId, IdentityId, LinkId, ReportId, RoomId, SessionId, UserId};
use crate::row::{NotificationSubject, ReportState};

/// The key of a row, or its first parts: one [`KeyPart`] or a tuple of them.
pub trait TableKey: Copy {
    /// The parts as they are stored, followed by `end`.
    fn join(self, end: &[u8]) -> Vec<u8>;

    /// The separator of the last part.
    fn last_separator() -> &'static [u8];

    fn key_bytes(self) -> Vec<u8> {
        self.join(&[])
    }

    /// The prefix of all keys that have further parts after these.
    fn key_prefix(self) -> Vec<u8> {
        self.join(Self::last_separator())
    }
}

pub trait KeyPart: Copy {
    fn part(self) -> impl AsRef<[u8]>;

    /// What is stored between this part and the next.
    fn separator() -> &'static [u8] {
        &[]
    }
}

/// An invitation to sign up. It is followed by a byte 0, so that a sweep can tell its prefix from a room's id.
#[derive(Debug, Clone, Copy)]
pub struct SignUpLink(pub LinkId);

macro_rules! key_parts {
    ($($part:ty: |$value:ident| $bytes:expr $(, then $separator:literal)?;)+) => {$(
        impl KeyPart for $part {
            fn part(self) -> impl AsRef<[u8]> {
                let $value = self;
                $bytes
            }

            $(fn separator() -> &'static [u8] {
                &[$separator]
            })?
        }
    )+};
}

key_parts! {
    u64: |number| number.to_be_bytes();
    &[u8]: |bytes| bytes;
    &str: |text| text, then 0;
    &UserId: |user| user.as_str(), then 0;
    &Cid: |cid| cid.as_str(), then 0;
    &Emoji: |emoji| emoji.as_str(), then 0;
    &RoomId: |room| room.0;
    &SessionId: |session| session.0;
    &FileId: |file| file.0;
    &LinkId: |link| link.0;
    &ReportId: |report| report.0;
    &IdentityId: |identity| identity.0;
    SignUpLink: |link| link.0.0, then 0;
    ReportState: |state| [state.number()];
    &NotificationSubject: |subject| subject.key();
    (): |_nothing| [0_u8; 0];
}

impl<A: KeyPart> TableKey for A {
    fn join(self, end: &[u8]) -> Vec<u8> {
        [self.part().as_ref(), end].concat()
    }

    fn last_separator() -> &'static [u8] {
        A::separator()
    }
}

/// Implements [`TableKey`] for a tuple, given the index and the type of each part.
macro_rules! tuple_key {
    ($($index:tt $part:ident),+; $last_index:tt $last:ident) => {
        impl<$($part: KeyPart,)+ $last: KeyPart> TableKey for ($($part,)+ $last) {
            fn join(self, end: &[u8]) -> Vec<u8> {
                [$(self.$index.part().as_ref(), $part::separator(),)+ self.$last_index.part().as_ref(), end].concat()
            }

            fn last_separator() -> &'static [u8] {
                $last::separator()
            }
        }
    };
}

tuple_key!(0 A; 1 B);
tuple_key!(0 A, 1 B; 2 C);
tuple_key!(0 A, 1 B, 2 C; 3 D);
