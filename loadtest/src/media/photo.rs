//! Photos of noise: JPEGs that cost a decoder as much as those of phones, with three pixels for each byte. Pure.
//!
//! Source: ITU T.81. Tables of its own make the data simple: each coefficient takes four bits, the first of which is 0.

use super::file_payload::Noise;

/// Bytes of a square of 16 × 16 pixels, in the middle.
const SQUARE_BYTES: usize = 83;
/// Words of 32 bits that hold a block's coefficients.
const BLOCK_WORDS: usize = 5;
/// Of the four bits of each coefficient in a word, the first is its code.
const VALUES: u64 = 0x7777_7777;

/// A photo of about so many bytes. Each seed above 0 gives another one.
pub(crate) fn photo(bytes: usize, seed: u64) -> Vec<u8> {
    let squares = (bytes / SQUARE_BYTES).max(1);
    // Four to three.
    let down = (squares * 3 / 4).isqrt().max(1);
    let across = squares.div_ceil(down);
    let side = |squares: usize| u16::try_from(squares * 16).unwrap_or(u16::MAX - 15).to_be_bytes();
    let mut photo = vec![0xff, 0xd8];
    // All coefficients are multiples of 4.
    segment(&mut photo, 0xdb, &[&[0], &[4; 64]]);
    // Three colours, of which the first has four times as many pixels.
    let colours = [3, 1, 0x22, 0, 2, 0x11, 0, 3, 0x11, 0];
    segment(&mut photo, 0xc0, &[&[8], &side(down), &side(across), &colours]);
    // The brightness of a block is that of the one before: 0. Then come coefficients of three bits, 0, and an end, 10.
    segment(&mut photo, 0xc4, &[&[0, 1], &[0; 15], &[0]]);
    segment(&mut photo, 0xc4, &[&[0x10, 1, 1], &[0; 14], &[3, 0]]);
    segment(&mut photo, 0xda, &[&[3, 1, 0, 2, 0, 3, 0, 0, 63, 0]]);
    let (mut noise, mut bits) = (Noise(seed.max(1)), ScanBits { photo, waiting: 0, count: 0 });
    for _ in 0..across * down {
        for _ in 0..4 {
            bits.push(0, 1);
            for _ in 0..BLOCK_WORDS {
                bits.push(noise.next() & VALUES, 32);
            }
            bits.push(0b10, 2);
        }
        // The two other colours have no coefficients.
        bits.push(0b010_010, 6);
    }
    bits.end()
}

fn segment(photo: &mut Vec<u8>, marker: u8, parts: &[&[u8]]) {
    let length: usize = 2 + parts.iter().map(|part| part.len()).sum::<usize>();
    photo.extend([0xff, marker]);
    photo.extend(u16::try_from(length).unwrap_or_default().to_be_bytes());
    parts.iter().for_each(|part| photo.extend_from_slice(part));
}

/// Writes the data behind the segments bit by bit.
struct ScanBits {
    photo: Vec<u8>,
    waiting: u64,
    count: u32,
}

impl ScanBits {
    /// Writes the last `count` bits of a value, at most 32.
    fn push(&mut self, value: u64, count: u32) {
        self.waiting = self.waiting << count | value;
        self.count += count;
        while self.count >= 8 {
            self.count -= 8;
            let [byte, ..] = (self.waiting >> self.count).to_le_bytes();
            self.photo.push(byte);
            if byte == 0xff {
                // Otherwise it would begin a marker.
                self.photo.push(0);
            }
        }
    }

    fn end(mut self) -> Vec<u8> {
        self.push(0x7f, 7);
        self.photo.extend([0xff, 0xd9]);
        self.photo
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_photo_has_about_the_size_that_is_wanted_and_no_marker_in_its_data() {
        for bytes in [1_000, 50_000, 400_000, 3_000_000] {
            let photo = photo(bytes, 5);
            let off = photo.len().abs_diff(bytes);
            assert!(off < 1_000 + bytes / 20, "{} instead of {bytes}", photo.len());
            let scan = photo.windows(2).position(|two| two == [0xff, 0xda]).unwrap() + 2;
            let data = &photo[scan..photo.len() - 2];
            assert!(data.windows(2).all(|two| two[0] != 0xff || two[1] == 0));
            assert!(photo.ends_with(&[0xff, 0xd9]));
        }
    }

    #[test]
    fn photos_differ_by_their_seed() {
        assert_eq!(photo(9_000, 3), photo(9_000, 3));
        assert_ne!(photo(9_000, 3), photo(9_000, 5));
    }
}
