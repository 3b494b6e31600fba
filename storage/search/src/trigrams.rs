//! Rules out most messages that wait for a commit, without a look at their text.

use std::sync::LazyLock;

use crate::fold::CharKind;

/// Which three bytes follow each other in a folded text, gaps left out: a Bloom filter with one hash.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Trigrams([u64; 8]);

/// For each byte, whether it is a gap. Those are all ASCII.
static IS_GAP: LazyLock<[bool; 256]> = LazyLock::new(|| {
    std::array::from_fn(|byte| {
        u8::try_from(byte).is_ok_and(|byte| CharKind::of(byte.into()) == CharKind::Gap)
    })
});

impl Trigrams {
    pub(crate) fn of(folded: &str) -> Self {
        let (mut bits, mut window, is_gap) = ([0; 8], 0_u32, &*IS_GAP);
        for byte in folded.bytes() {
            let is_gap = is_gap.get(usize::from(byte)) == Some(&true);
            // Words end too irregularly for a branch.
            window = std::hint::select_unpredictable(is_gap, window, window << 8 | u32::from(byte));
            // No byte of a folded text is 0, so this says that three have come.
            if window >> 16 != 0 {
                // Knuth's multiplicative hash.
                let bit = (window << 8).wrapping_mul(0x9e37_79b1) >> 23;
                if let Some(word) = bits.get_mut(bit as usize / 64) {
                    *word |= 1 << (bit % 64);
                }
            }
        }
        Self(bits)
    }

    /// If not, the text of `part` is not in this one, wherever their gaps are.
    pub(crate) fn may_hold(&self, part: &Self) -> bool {
        self.0.iter().zip(&part.0).fold(0, |missing, (has, wanted)| missing | wanted & !has) == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_of_a_text_pass_whatever_their_gaps_and_other_words_do_not() {
        let text = Trigrams::of("the wi-fi of c++ 된장 찌개");
        for part in ["", "t", "th", "the", "wifi", "wi fi", "c++ 된", "된장찌개", "개"] {
            assert!(text.may_hold(&Trigrams::of(part)), "{part}");
        }
        for other in ["then", "wife", "김치"] {
            assert!(!text.may_hold(&Trigrams::of(other)), "{other}");
        }
    }
}
