//! MLS messages with the right framing and no cryptography, in base64. A node cannot tell them from real ones.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

/// Protocol version, cipher suite and credential type are all 1.
const ONE: &[u8] = &[0, 1];

/// A device of a user.
#[derive(Clone)]
pub struct FakeDevice {
    user: String,
    key: [u8; 32],
}

impl FakeDevice {
    /// Each `number` gives the user another key.
    pub fn new(user: &str, number: u8) -> Self {
        let mut key = [number; 32];
        for (to, from) in key.iter_mut().skip(1).zip(user.bytes()) {
            *to = from;
        }
        Self { user: user.to_owned(), key }
    }

    pub fn key(&self) -> String {
        STANDARD.encode(self.key)
    }

    /// Each `serial` gives another package.
    pub fn package(&self, serial: u8) -> String {
        self.padded_package(serial, 64)
    }

    /// The same with a signature of this length.
    pub fn padded_package(&self, serial: u8, signature_bytes: usize) -> String {
        let capabilities = [vector(ONE), vector(ONE), vector(&[0, 10]), vector(&[]), vector(ONE)].concat();
        let leaf = [
            vector(&[serial; 32]),
            vector(&self.key),
            ONE.to_vec(),
            vector(self.user.as_bytes()),
            capabilities,
            vec![1],
            0_u64.to_be_bytes().to_vec(),
            i64::MAX.to_be_bytes().to_vec(),
            vector(&[]),
            vector(&[0; 64]),
        ];
        let signature = vector(&vec![0; signature_bytes]);
        framed(5, &[ONE.to_vec(), ONE.to_vec(), vector(&[serial; 32]), leaf.concat(), vector(&[]), signature])
    }
}

/// A group of a room.
pub struct FakeGroup(Vec<u8>);

impl FakeGroup {
    /// Each `number` gives the room another group.
    pub fn new(room: &str, number: u8) -> Self {
        let mut id = room.as_bytes().to_vec();
        id.extend([number; 16]);
        Self(id)
    }

    pub fn id(&self) -> String {
        STANDARD.encode(&self.0)
    }

    /// A commit that ends `epoch`.
    pub fn commit(&self, epoch: u64) -> String {
        // The member at leaf 0, no authenticated data, a commit, no proposals, no path.
        let content = vec![1, 0, 0, 0, 0, 0, 3, 0, 0];
        let (signature, tag) = (vector(&[0; 64]), vector(&[0; 32]));
        framed(1, &[vector(&self.0), epoch.to_be_bytes().to_vec(), content, signature, tag.clone(), tag])
    }

    /// A message of `epoch`.
    pub fn message(&self, epoch: u64, ciphertext: &[u8]) -> String {
        framed(
            2,
            &[
                vector(&self.0),
                epoch.to_be_bytes().to_vec(),
                vec![1, 0],
                vector(&[0; 28]),
                vector(ciphertext),
            ],
        )
    }
}

/// A welcome of about so many bytes.
pub fn welcome(bytes: usize) -> String {
    framed(3, &[ONE.to_vec(), vector(&[0; 32]), vector(&vec![0; bytes])])
}

fn framed(wire_format: u8, parts: &[Vec<u8>]) -> String {
    STANDARD.encode([vec![0, 1, 0, wire_format], parts.concat()].concat())
}

fn vector(bytes: &[u8]) -> Vec<u8> {
    let [first, second, third, last] = u32::try_from(bytes.len()).expect("a length").to_be_bytes();
    let mut vector = match bytes.len() {
        0..64 => vec![last],
        64..16_384 => vec![0x40 | third, last],
        _ => vec![0x80 | first, second, third, last],
    };
    vector.extend_from_slice(bytes);
    vector
}
