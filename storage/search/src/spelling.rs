//! One way in which a word of a query may stand in a message: terms at given distances.
//!
//! The index looks the terms up, and a text is cut into the same terms. So both find the same.

use std::ops::Range;

use crate::fold::{CharKind, END_SIGNS};
use crate::korean::{is_ending, is_syllable};
use crate::term_places::TermPlaces;
use crate::terms::{FoldedTerm, FoldedTerms};
use crate::trigrams::Trigrams;

/// So many characters are looked for before a text is cut into terms.
const FIRST_CHARS_MAX: usize = 16;

/// Terms that must stand side by side.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Spelling {
    /// Only the last one may have a [`TermChoice::Between`].
    pub(crate) slots: Vec<TermSlot>,
    /// Its words, emojis, and pairs that do not overlap.
    pub(crate) counted_terms: usize,
    /// Whether it ends like `c++`.
    pub(crate) has_end_signs: bool,
    /// How many characters it has, without gaps.
    chars: usize,
    /// The first of them, as far as they are certain.
    first_chars: Vec<char>,
    /// Those of `first_chars`: a text with the spelling has them all.
    pub(crate) trigrams: Trigrams,
}

/// How the last word of a spelling ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SpellingEnd {
    /// The word in the message may be longer.
    Open,
    /// The word in the message ends here too.
    Whole,
    /// In the place of the last syllable may stand any up to this one.
    UpTo(char),
}

/// A place at which one of some terms must stand.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct TermSlot {
    /// How far it is behind the first one.
    pub(crate) offset: u32,
    pub(crate) choices: Vec<TermChoice>,
}

/// Terms of the index.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum TermChoice {
    Exact(String),
    Between(Range<String>),
}

impl Spelling {
    /// The spellings that find a folded text wherever it has spaces between Korean syllables.
    ///
    /// A space leaves a syllable alone where it would begin a pair, so a slot takes both. That does not do for the last
    /// pair, whose second syllable is in no other slot: a space there makes a spelling of its own.
    pub(crate) fn all(folded: &str, end: SpellingEnd) -> Vec<Self> {
        let joined = without_korean_spaces(folded);
        let mut all = vec![Self::new(&joined, end)];
        let mut before = joined.chars();
        if let Some(last) = before.next_back().filter(|last| is_syllable(*last))
            && before.as_str().ends_with(is_syllable)
            && !is_one_word(folded, end)
        {
            all.push(Self::new(&format!("{} {last}", before.as_str()), end));
        }
        all
    }

    fn new(folded: &str, end: SpellingEnd) -> Self {
        let mut terms: Vec<_> = FoldedTerms::new(folded).collect();
        if matches!(terms.as_slice(), [.., pair, _] if pair.kind == CharKind::Part && !is_single(pair)) {
            // That pair holds the last character.
            terms.pop();
        }
        let slot = |(index, term): (usize, &FoldedTerm<'_>)| {
            let end = (index + 1 == terms.len()).then_some(end);
            let mut text = String::new();
            as_meant(term).write_to(&mut text);
            let may_have_space = end.is_none() && !is_single(term) && text.chars().all(is_syllable);
            let single = may_have_space.then(|| TermChoice::Exact(text.chars().take(1).collect()));
            TermSlot {
                offset: term.position,
                choices: [choice(term, text, end)].into_iter().chain(single).collect(),
            }
        };
        let chars: Vec<char> = folded.chars().filter(|c| CharKind::of(*c) != CharKind::Gap).collect();
        let certain = chars.len().saturating_sub(usize::from(matches!(end, SpellingEnd::UpTo(_))));
        let parts = terms.iter().filter(|term| term.kind == CharKind::Part).count();
        let first_chars: Vec<char> = chars.iter().copied().take(certain.min(FIRST_CHARS_MAX)).collect();
        Self {
            slots: terms.iter().enumerate().map(slot).collect(),
            counted_terms: terms.len() - parts / 2,
            has_end_signs: folded.ends_with(END_SIGNS),
            chars: chars.len(),
            trigrams: Trigrams::of(&String::from_iter(&first_chars)),
            first_chars,
        }
    }

    /// All places in a folded text, in characters without gaps. They may overlap.
    pub(crate) fn places(&self, folded: &str) -> Vec<Range<usize>> {
        if !self.may_be_in(folded) {
            return Vec::new();
        }
        let starts = TermPlaces::find(&self.slots, folded).starts();
        starts.into_iter().map(|start| start..start + self.chars).collect()
    }

    /// Rules most texts out in a fraction of the time that their terms take.
    fn may_be_in(&self, folded: &str) -> bool {
        let Some(first) = self.first_chars.first() else { return true };
        folded.match_indices(*first).any(|(at, _)| {
            let rest = folded.get(at..).unwrap_or_default();
            let mut chars = rest.chars().filter(|c| CharKind::of(*c) != CharKind::Gap);
            self.first_chars.iter().all(|c| chars.next() == Some(*c))
        })
    }
}

/// Whether a text is not looked for across a space. Two syllables stand by chance on both sides of many.
pub(crate) fn is_one_word(folded: &str, end: SpellingEnd) -> bool {
    folded.chars().count() == 2 && (end == SpellingEnd::Whole || folded.starts_with(is_ending))
}

/// `end` is given for the last term.
fn choice(term: &FoldedTerm<'_>, text: String, end: Option<SpellingEnd>) -> TermChoice {
    let mut last = text.clone();
    match (term.kind, end) {
        (_, Some(SpellingEnd::UpTo(syllable))) => {
            last.pop();
            last.push(syllable);
        }
        (CharKind::Part, Some(_)) if is_single(term) => {}
        (CharKind::Letter, Some(SpellingEnd::Open)) => {}
        _ => return TermChoice::Exact(text),
    }
    last.push(char::MAX);
    TermChoice::Between(text..last)
}

/// A word with the signs at its end. One sign before another word only stands between the two, as in `ctrl+c`.
fn as_meant<'a>(term: &FoldedTerm<'a>) -> FoldedTerm<'a> {
    let is_between = |signed: &FoldedTerm<'_>| {
        signed.text.len() == term.text.len() + 1
            && signed.behind().starts_with(|c| CharKind::of(c) == CharKind::Letter)
    };
    term.with_end_signs().filter(|signed| !is_between(signed)).unwrap_or(*term)
}

fn without_korean_spaces(folded: &str) -> String {
    let mut joined = String::with_capacity(folded.len());
    for word in folded.split(' ') {
        let is_korean = joined.ends_with(is_syllable) && word.starts_with(is_syllable);
        if !joined.is_empty() && !is_korean {
            joined.push(' ');
        }
        joined.push_str(word);
    }
    joined
}

/// Whether a term is the last character of its word.
fn is_single(term: &FoldedTerm<'_>) -> bool {
    term.kind == CharKind::Part && term.text.chars().nth(1).is_none()
}
