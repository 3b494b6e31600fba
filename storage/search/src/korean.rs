//! What a search must know of Korean: particles, endings of verbs, and how a keyboard composes syllables. There is no dictionary.
//!
//! Source of the numbers: the Unicode Standard, 3.12 "Conjoining Jamo Behavior".
//!
//! Differences in spacing are handled by the query, which then takes up to a few times as long as one for a single
//! term. Pairs of syllables across spaces would make the index of Korean text up to a fifth larger, and a quarter more
//! expensive to build.

use ParticleAfter::{Any, Consonant, Vowel};

const FIRST_SYLLABLE: u32 = 0xac00;
const FIRST_INITIAL: u32 = 0x1100;
const INITIALS: u32 = 19;
const VOWELS: u32 = 21;
/// With "none" as the first.
const FINALS: u32 = 28;
/// The final ㄹ.
const RIEUL: u32 = 8;

/// What the syllable before a particle ends in.
#[derive(Clone, Copy)]
enum ParticleAfter {
    Vowel,
    Consonant,
    Any,
}

/// Particles in which hardly any noun ends. They count behind a single syllable and a number too.
const CLEAR_PARTICLES: [(ParticleAfter, &str); 3] = [
    (Vowel, "를"),
    (Consonant, "을 으로 으로는 으로도 이랑"),
    (Any, "에 에는 에도 에만 에서 에서는 에서도 에게 에게는 에게도 한테 한테는 한테도 부터 까지 처럼"),
];
/// These also end words such as 사과, 회의, 작은 and 30도.
const OTHER_PARTICLES: [(ParticleAfter, &str); 3] =
    [(Vowel, "가 는 와 로 로는 로도 랑"), (Consonant, "이 은 과"), (Any, "의 도 만 께 께서 보다 마다 하고")];
/// They stand between a name and its particle.
const HONORIFICS: [char; 2] = ['님', '씨'];
/// Syllables in which very many words end.
const ENDINGS: &str = "이가은는을를의에도로과와만고지기서게다요나어아";

/// For each final consonant: what stays of it when a vowel is typed next, and the initial that the rest becomes.
#[rustfmt::skip]
const SPLIT_FINALS: [(u32, u32); 27] = [
    // ㄱ ㄲ ㄳ ㄴ ㄵ ㄶ ㄷ
    (0, 0), (0, 1), (1, 9), (0, 2), (4, 12), (4, 18), (0, 3),
    // ㄹ ㄺ ㄻ ㄼ ㄽ ㄾ ㄿ ㅀ
    (0, 5), (8, 0), (8, 6), (8, 7), (8, 9), (8, 16), (8, 17), (8, 18),
    // ㅁ ㅂ ㅄ ㅅ ㅆ ㅇ ㅈ ㅊ ㅋ ㅌ ㅍ ㅎ
    (0, 6), (0, 7), (17, 9), (0, 9), (0, 10), (0, 11), (0, 12), (0, 14), (0, 15), (0, 16), (0, 17), (0, 18),
];
/// Half a vowel on the keyboards of phones, as it is folded.
const VOWEL_DOTS: [char; 2] = ['\u{119e}', '\u{11a2}'];

/// Endings of verbs, each before those in which it ends.
const VERB_ENDINGS: &str = "었습니다 았습니다 습니다 니다 었어요 았어요 었다 았다 었어 았어 어요 아요 세요 는데 기 다 요 고 는 음 면 게 어";
/// The finals ㄴ, ㅁ, ㅂ and ㅆ, which an ending adds to a stem: 보낸다, 보냄, 보냅니다, 보냈다.
const VERB_FINALS: [u32; 4] = [4, 16, 17, 20];
/// Vowels that become each other before an ending: ㅣ and ㅕ, ㅗ and ㅘ, ㅜ and ㅝ, ㅚ and ㅙ, ㅡ and ㅓ.
const VERB_VOWELS: [(u32, u32); 5] = [(20, 6), (8, 9), (13, 14), (11, 10), (18, 4)];

/// The keys of the initials and of the vowels on the standard keyboard, by their numbers.
const INITIAL_KEYS: &str = "rRseEfaqQtTdwWczxvg";
const VOWEL_KEYS: &str = "k o i O j p u P h hk ho hl y n nj np nl b m ml l";
/// More keys are no word.
const WORD_KEYS_MAX: usize = 24;

pub(crate) fn is_syllable(c: char) -> bool {
    matches!(c, '가'..='힣')
}

/// Whether so many words end in a syllable that it says nothing with the first of the next word: most places with
/// 이 before 사 are like 것이 사실, and have nothing to do with 이사.
pub(crate) fn is_ending(c: char) -> bool {
    ENDINGS.contains(c)
}

/// A folded word without the particle in which it ends.
pub(crate) fn without_particle(word: &str) -> Option<&str> {
    let clear = particles(&CLEAR_PARTICLES).filter_map(|particle| stem(word, particle));
    let is_distinct = |stem: &&str| stem.chars().nth(1).is_some() && !stem.ends_with(char::is_numeric);
    let other = particles(&OTHER_PARTICLES).filter_map(|particle| stem(word, particle)).filter(is_distinct);
    let stem = clear.chain(other).min_by_key(|stem| stem.len()).unwrap_or(word);
    let stem = stem.strip_suffix(HONORIFICS).filter(is_distinct).unwrap_or(stem);
    (stem != word).then(|| stem.trim_end())
}

/// A word of one syllable with each particle that can follow it. 집에 stands for 집에서 too.
pub(crate) fn with_particles(word: char) -> impl Iterator<Item = String> {
    let all = || particles(&CLEAR_PARTICLES).chain(particles(&OTHER_PARTICLES));
    let is_shortest = move |long: &str| !all().any(|(_, short)| short != long && long.starts_with(short));
    let fitting = all().filter(move |particle| fits(word, *particle) && is_shortest(particle.1));
    fitting.map(move |(_, particle)| format!("{word}{particle}"))
}

type Particle = (ParticleAfter, &'static str);

fn particles(table: &'static [Particle]) -> impl Iterator<Item = Particle> {
    table.iter().flat_map(|(after, all)| all.split(' ').map(|particle| (*after, particle)))
}

fn stem(word: &str, particle: Particle) -> Option<&str> {
    word.strip_suffix(particle.1).filter(|stem| stem.ends_with(|last| fits(last, particle)))
}

/// Whether a particle can follow a character. How other letters are spoken is not known.
fn fits(last: char, (after, particle): Particle) -> bool {
    match (letters(last), after) {
        (None, _) | (_, Any) => true,
        (Some((_, _, RIEUL)), _) if particle.contains('로') => matches!(after, Vowel),
        (Some((_, _, last)), Vowel) => last == 0,
        (Some((_, _, last)), Consonant) => last != 0,
    }
}

/// What a folded word can become while its last syllable is typed: on the way to 회의실 a field holds 회으, 회읫
/// and 회의시. Each is a text, and the last syllable that may stand in the place of its last one.
pub(crate) fn completions(word: &str) -> Vec<(String, char)> {
    let mut chars = word.trim_end_matches(VOWEL_DOTS).chars();
    let (Some(last), before) = (chars.next_back(), chars.as_str()) else { return Vec::new() };
    let range = |before: &str, from, to| Some((format!("{before}{}", syllable(from)?), syllable(to)?));
    let begun = |before: &str, initial| range(before, (initial, 0, 0), (initial, VOWELS - 1, FINALS - 1));
    let found = match letters(last) {
        Some((initial, vowel, 0)) => {
            // ㅗ, ㅜ and ㅡ are also the first keys of the vowels behind them.
            let last_vowel = match vowel {
                8 | 13 => vowel + 3,
                18 => vowel + 1,
                _ => vowel,
            };
            [range(before, (initial, vowel, 0), (initial, last_vowel, FINALS - 1)), None]
        }
        Some((initial, vowel, end)) => {
            // So are ㄱ, ㄴ, ㄹ, ㅂ and ㅅ of the finals behind them.
            let last_end = match end {
                1 | 4 => end + 2,
                RIEUL => end + 7,
                17 | 19 => end + 1,
                _ => end,
            };
            let moved = SPLIT_FINALS.get(end as usize - 1).and_then(|(stays, next)| {
                begun(&format!("{before}{}", syllable((initial, vowel, *stays))?), *next)
            });
            [range(before, (initial, vowel, end), (initial, vowel, last_end)), moved]
        }
        // A consonant with nothing before it would find nearly everything.
        None if before.is_empty() => [None, None],
        None => {
            let initial = u32::from(last).checked_sub(FIRST_INITIAL).filter(|initial| *initial < INITIALS);
            [initial.and_then(|initial| begun(before, initial)), None]
        }
    };
    found.into_iter().flatten().collect()
}

/// A folded word without what may be the ending of a verb. A stem of one syllable would find too much.
pub(crate) fn verb_stem(word: &str) -> Option<String> {
    let is_long = |stem: &&str| stem.chars().rev().take_while(|c| is_syllable(*c)).count() >= 2;
    let stem = VERB_ENDINGS.split(' ').find_map(|ending| word.strip_suffix(ending));
    let mut chars = Some(stem.unwrap_or(word)).filter(is_long)?.chars();
    let (initial, vowel, end) = letters(chars.next_back()?)?;
    // Without an ending, only ㅁ makes a noun of a verb.
    let is_added = if stem.is_some() { VERB_FINALS.contains(&end) } else { end == 16 };
    let last = syllable((initial, vowel, if is_added { 0 } else { end }))?;
    (stem.is_some() || is_added).then(|| format!("{}{last}", chars.as_str()))
}

/// How the other forms of a folded verb begin, in the shape of [`completions`].
pub(crate) fn verb_forms(word: &str) -> Vec<(String, char)> {
    let stem = verb_stem(word).unwrap_or_default();
    let mut chars = stem.chars();
    let Some(last) = chars.next_back() else { return Vec::new() };
    let Some((initial, vowel, 0)) = letters(last) else { return vec![(stem.clone(), last)] };
    let other = match (last, VERB_VOWELS.iter().find(|(one, other)| *one == vowel || *other == vowel)) {
        ('하' | '해', _) => Some(1 - vowel),
        (_, pair) => pair.map(|(one, other)| one + other - vowel),
    };
    let range = |vowel: u32| {
        let first = syllable((initial, vowel, 0))?;
        Some((format!("{}{first}", chars.as_str()), syllable((initial, vowel, FINALS - 1))?))
    };
    [Some(vowel), other].into_iter().flatten().filter_map(range).collect()
}

/// The syllables that these keys give on a Korean keyboard. `None` if a key is left over.
pub(crate) fn typed_on_latin_keys(word: &str) -> Option<String> {
    // Shift changes only these.
    let key = |c: char| if "REQTWOP".contains(c) { c } else { c.to_ascii_lowercase() };
    let keys: String = word.chars().map(key).collect();
    let (mut rest, mut typed) =
        (Some(keys.as_str()).filter(|keys| keys.len() <= WORD_KEYS_MAX)?, String::new());
    while !rest.is_empty() {
        let (initial, behind) = consonant_key(rest)?;
        let (vowel, behind) = vowel_keys(behind)?;
        let mut end = 0;
        rest = behind;
        // A consonant before a vowel begins the next syllable.
        while let Some((next, behind)) =
            consonant_key(rest).filter(|(_, behind)| vowel_keys(behind).is_none())
        {
            end = (1_u32..).zip(SPLIT_FINALS).find(|(_, split)| *split == (end, next))?.0;
            rest = behind;
        }
        typed.push(syllable((initial, vowel, end))?);
    }
    Some(typed)
}

/// The initial whose key comes first, and the other keys.
fn consonant_key(keys: &str) -> Option<(u32, &str)> {
    (0_u32..).zip(INITIAL_KEYS.chars()).find_map(|(initial, key)| Some((initial, keys.strip_prefix(key)?)))
}

/// The vowel whose one or two keys come first, and the other keys.
fn vowel_keys(keys: &str) -> Option<(u32, &str)> {
    let vowels = (0_u32..).zip(VOWEL_KEYS.split(' '));
    vowels
        .filter_map(|(vowel, its)| Some((vowel, keys.strip_prefix(its)?)))
        .min_by_key(|(_, rest)| rest.len())
}

/// The numbers of a syllable's initial, vowel and final.
fn letters(c: char) -> Option<(u32, u32, u32)> {
    let number = is_syllable(c).then(|| u32::from(c) - FIRST_SYLLABLE)?;
    Some((number / FINALS / VOWELS, number / FINALS % VOWELS, number % FINALS))
}

fn syllable((initial, vowel, end): (u32, u32, u32)) -> Option<char> {
    char::from_u32(FIRST_SYLLABLE + (initial * VOWELS + vowel) * FINALS + end)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fold::fold;

    #[test]
    fn a_particle_is_taken_off_where_it_can_be_one() {
        for (word, stem) in [
            ("회의를", "회의"),
            ("회의에서는", "회의"),
            ("서울로", "서울"),
            ("부산으로", "부산"),
            ("지수님이", "지수"),
            ("api가", "api"),
            ("3시에", "3시"),
            ("100을", "100"),
            ("집에서", "집"),
            ("회의", ""),
            ("사과", ""),
            ("마을", ""),
            ("날씨", ""),
            ("전문가", ""),
            ("30도", ""),
            ("에서", ""),
        ] {
            assert_eq!(without_particle(word).unwrap_or_default(), stem, "{word}");
        }
    }

    #[test]
    fn each_key_on_the_way_to_a_word_leads_to_it() {
        for way in [
            "호 회 횡 회으 회의 회읫 회의시 회의실",
            "다 달 닭 닭ㄱ 닭가 닭갈 닭갋 닭갈비",
            "고 괘 괜 괜ㅊ 괜차 괜찬 괜찮 괜찮ㅇ 괜찮아",
            "우 워 월 월ㅇ 월요",
            "어 업 없 없ㅇ 없ㅇㆍ 없어",
            "가 갑 값 갑시",
            "오 오ㅃ 오빠",
            "아 앆 아까",
        ] {
            let word: Vec<char> = way.rsplit(' ').next().unwrap().chars().collect();
            for typed in way.split(' ') {
                let leads = |(from, to): &(String, char)| {
                    let from: Vec<char> = from.chars().collect();
                    let (last, before) = from.split_last().unwrap();
                    word.starts_with(before)
                        && word.get(before.len()).is_some_and(|c| (last..=to).contains(&c))
                };
                assert!(completions(&fold(typed)).iter().any(leads), "{typed} in {way}");
            }
        }
        for finished in ["ㅎ", "회의ㅏ", "abc", "東", ""] {
            assert_eq!(completions(&fold(finished)), [], "{finished}");
        }
    }
}
