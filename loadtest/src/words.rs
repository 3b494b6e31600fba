//! Made-up words of two languages, by how common they are. As in real ones, the second is half as common as the first, and
//! common words are short. Pure.

use std::sync::LazyLock;

use rand::{Rng, RngExt};

/// There are two to the power of so many words in each language.
const POWERS: u32 = 15;
const CONSONANTS: [char; 12] = ['b', 'd', 'f', 'g', 'h', 'k', 'm', 'n', 'p', 's', 't', 'v'];
const VOWELS: [char; 5] = ['a', 'e', 'i', 'o', 'u'];
const SYLLABLES: [char; 32] = [
    '가', '나', '다', '라', '마', '바', '사', '아', '자', '하', '고', '노', '도', '모', '보', '소', '오',
    '조', '구', '누', '두', '무', '부', '수', '우', '주', '기', '미', '비', '시', '이', '지',
];
/// What stands behind Korean words.
const PARTICLES: [&str; 6] = ["은", "를", "에서", "까지", "하고", ""];

/// A sentence.
pub(crate) fn sentence(chance: &mut impl Rng) -> String {
    let is_korean = chance.random_ratio(1, 4);
    let words = chance.random_range(if is_korean { 2..8 } else { 3..15 });
    let word = |_| {
        let rank = rank(chance);
        if is_korean { korean(rank) + pick(&PARTICLES, chance.random_range(0..6)) } else { english(rank) }
    };
    (0..words).map(word).collect::<Vec<_>>().join(" ")
}

/// Adds an English word and a space. 64 random bits choose it, and common words come often.
pub(crate) fn push_word(text: &mut Vec<u8>, bits: u64) {
    // Each in one number, filled with zeros: whoever hears a message makes its words again to check it.
    static WORDS: LazyLock<Vec<u64>> = LazyLock::new(|| {
        let packed =
            |word: String| word.bytes().rfold(u64::from(b' '), |rest, byte| rest << 8 | u64::from(byte));
        (0..1 << POWERS).map(english).map(packed).collect()
    });
    let below_power = (1 << ((bits >> 32) % u64::from(POWERS))) - 1;
    let rank = usize::try_from(below_power + (bits >> 36 & below_power)).unwrap_or_default();
    let word = WORDS.get(rank).copied().unwrap_or(u64::from(b' '));
    text.extend_from_slice(&word.to_le_bytes());
    text.truncate(text.len() - word.leading_zeros() as usize / 8);
}

/// Where a word stands among all, the most common at 0. Twice as far down is half as likely (Zipf's law).
fn rank(chance: &mut impl Rng) -> usize {
    let power = 1 << chance.random_range(0..POWERS);
    power - 1 + chance.random_range(0..power)
}

/// None is the beginning of another: no other syllable begins with the last letter.
fn english(rank: usize) -> String {
    let (mut word, mut rest) = (String::new(), rank + 1);
    while rest > 0 {
        rest -= 1;
        word.push(pick(&CONSONANTS, rest));
        word.push(pick(&VOWELS, rest / CONSONANTS.len()));
        rest /= CONSONANTS.len() * VOWELS.len();
    }
    word.push('l');
    word
}

fn korean(rank: usize) -> String {
    let (mut word, mut rest) = (String::new(), rank + SYLLABLES.len());
    while rest > 0 {
        word.push(pick(&SYLLABLES, rest));
        rest /= SYLLABLES.len();
    }
    word
}

/// One of them, beginning again behind the last.
fn pick<T: Copy + Default, const N: usize>(from: &[T; N], index: usize) -> T {
    from.get(index % N).copied().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::collections::{HashMap, HashSet};

    use rand::SeedableRng;
    use rand::rngs::StdRng;

    use super::*;

    #[test]
    fn the_shortest_and_the_longest_words_are_added_whole() {
        let words: std::collections::BTreeSet<_> = (0..1 << POWERS).map(english).collect();
        let mut text = Vec::new();
        (0..100_000).for_each(|bits| push_word(&mut text, bits << 34));
        let text = String::from_utf8(text).unwrap();
        let added: Vec<_> = text.split_terminator(' ').collect();
        assert_eq!(added.len(), 100_000);
        assert!(added.iter().all(|word| words.contains(*word)));
        let longest = words.iter().map(String::len).max();
        assert_eq!((added[0], added.iter().map(|word| word.len()).max()), ("bal", longest));
    }

    #[test]
    fn every_rank_has_a_word_of_its_own_in_each_language() {
        let ranks = 1 << POWERS;
        for word in [english, korean] {
            assert_eq!((0..ranks).map(word).collect::<HashSet<_>>().len(), ranks);
        }
        assert!(english(0).len() < english(5_000).len());
    }

    #[test]
    fn few_words_are_said_often_and_most_of_them_hardly_ever() {
        let chance = &mut StdRng::seed_from_u64(1);
        let mut counts = HashMap::<usize, usize>::new();
        (0..60_000).for_each(|_| *counts.entry(rank(chance)).or_default() += 1);
        let first = counts[&0];
        assert!((3_500..4_500).contains(&first), "{first}");
        assert!(counts.values().filter(|count| **count < 5).count() > counts.len() / 2);
    }
}
