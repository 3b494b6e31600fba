//! The presentation language of TLS, with the vectors of RFC 9420, section 2.1.2.

/// The bytes that are not read yet. `what` names a field for an error.
pub(super) struct TlsReader<'a>(&'a [u8]);

impl<'a> TlsReader<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// A big-endian number of up to eight bytes.
    pub(super) fn number(&mut self, bytes: usize, what: &str) -> Result<u64, String> {
        Ok(self.take(bytes, what)?.iter().fold(0, |number, byte| (number << 8) | u64::from(*byte)))
    }

    /// A number for which the profile has only one value.
    pub(super) fn require(&mut self, bytes: usize, what: &str, wanted: u64) -> Result<(), String> {
        let found = self.number(bytes, what)?;
        if found == wanted { Ok(()) } else { Err(format!("{what} is {wanted}, not {found}")) }
    }

    /// A vector. The first two bits of its length say how long the length is, which must be as short as possible.
    pub(super) fn vector(&mut self, what: &str) -> Result<&'a [u8], String> {
        let malformed = || format!("the length of {what} is malformed");
        let first = self.number(1, what)?;
        let (further, length_min): (usize, u64) = match first >> 6 {
            0 => (0, 0),
            1 => (1, 1 << 6),
            2 => (3, 1 << 14),
            _ => return Err(malformed()),
        };
        let length = ((first & 0x3f) << (8 * further)) | self.number(further, what)?;
        if length < length_min {
            return Err(malformed());
        }
        self.take(usize::try_from(length).map_err(|_| malformed())?, what)
    }

    /// Passes over one vector for each name.
    pub(super) fn skip(&mut self, names: &[&str]) -> Result<(), String> {
        names.iter().try_for_each(|what| self.vector(what).map(|_| ()))
    }

    /// Refuses further bytes.
    pub(super) fn end(self) -> Result<(), String> {
        match self.0.len() {
            0 => Ok(()),
            more => Err(format!("{more} bytes follow the end of the MLSMessage")),
        }
    }

    fn take(&mut self, bytes: usize, what: &str) -> Result<&'a [u8], String> {
        let (taken, rest) =
            self.0.split_at_checked(bytes).ok_or_else(|| format!("the MLSMessage ends within {what}"))?;
        self.0 = rest;
        Ok(taken)
    }
}
