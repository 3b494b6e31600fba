//! Ranges of keys in which a snapshot is compared and sent. Keys begin with the table. Pure.

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// A key behind all rows: no table has this number.
pub(super) const END_KEY: &[u8] = &[u8::MAX];
/// A compared range ends with the row that brings it to this size. So a changed row costs about so much, and the sums cost
/// about 2 % of the rows.
pub(super) const RANGE_BYTES: usize = 4 * 1024;

/// Ranges that follow each other without a gap.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct RowRanges {
    /// The first one begins behind this key.
    pub(super) after: Bytes,
    /// Each with its last key.
    pub(super) ranges: Vec<(Bytes, RangeContent)>,
}

/// What the sender says about one range.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum RangeContent {
    /// It has these rows and no others.
    #[serde(rename = "1")]
    Rows(Vec<(Bytes, Bytes)>),
    /// Its rows have this sum.
    #[serde(rename = "2")]
    Sum(Bytes),
    /// The receiver has the right rows.
    #[serde(rename = "3")]
    Same,
}

/// The sum of some rows. It is cryptographic, since users choose what is in them.
#[derive(Default)]
pub(super) struct RangeSum(Sha256);

impl RowRanges {
    /// Divides the rows behind `after`, up to and with `through`, for a comparison.
    pub(super) fn cut(after: Bytes, through: Bytes, rows: Vec<(Bytes, Bytes)>) -> Self {
        let (mut ranges, mut open, mut bytes) = (Vec::new(), Vec::new(), 0);
        for (key, value) in rows {
            bytes += key.len() + value.len();
            open.push((key.clone(), value));
            if bytes >= RANGE_BYTES && key != through {
                ranges.push((key, RangeContent::Rows(std::mem::take(&mut open))));
                bytes = 0;
            }
        }
        ranges.push((through, RangeContent::Rows(open)));
        Self { after, ranges }
    }

    /// The same with sums in place of the rows.
    pub(super) fn sums(&self) -> Self {
        let ranges = self.ranges.iter().map(|(through, content)| {
            let RangeContent::Rows(rows) = content else { return (through.clone(), content.clone()) };
            let mut sum = RangeSum::default();
            rows.iter().for_each(|(key, value)| sum.add(key, value));
            (through.clone(), RangeContent::Sum(sum.finish()))
        });
        Self { after: self.after.clone(), ranges: ranges.collect() }
    }

    /// Keeps only the rows of the ranges at these indexes.
    pub(super) fn only(self, differing: &[usize]) -> Self {
        let mut ranges: Vec<(Bytes, RangeContent)> = Vec::new();
        for (index, (through, content)) in self.ranges.into_iter().enumerate() {
            if differing.contains(&index) {
                ranges.push((through, content));
            } else {
                ranges.pop_if(|(_, before)| *before == RangeContent::Same);
                ranges.push((through, RangeContent::Same));
            }
        }
        Self { after: self.after, ranges }
    }
}

impl RangeSum {
    pub(super) fn add(&mut self, key: &[u8], value: &[u8]) {
        for bytes in [key, value] {
            self.0.update((bytes.len() as u64).to_be_bytes());
            self.0.update(bytes);
        }
    }

    pub(super) fn finish(self) -> Bytes {
        Bytes::copy_from_slice(&self.0.finalize())
    }
}
