//! Other words for a query that has found nothing. What is in quotes stays as it is.

use crate::fold::fold;
use crate::korean::{typed_on_latin_keys, verb_stem};
use crate::marks::WordMatcher;
use crate::pattern::{TypedPart, splits, typed_parts};
use crate::query::WordReading;

/// A query with more words and phrases is not reworded. This bounds the searches that one request causes.
const REWORDED_PARTS_MAX: usize = 8;

/// A query that can be reworded.
pub struct Rewording<'a>(Vec<(&'a str, TypedPart)>);

impl<'a> Rewording<'a> {
    /// `None` if the query has no word outside of quotes, or too many words.
    pub fn of(words: &'a str) -> Option<Self> {
        let mut parts = typed_parts(words);
        parts.retain(|(text, _)| !fold(text).is_empty());
        let has_word = parts.iter().any(|(_, kind)| *kind == TypedPart::Word);
        (has_word && parts.len() <= REWORDED_PARTS_MAX).then_some(Self(parts))
    }

    /// The query as it stands in a text that [`WordReading::is_loose`] has found: with its spaces, and with the stems
    /// of verbs.
    pub fn as_in(&self, text: &str) -> String {
        let is_in = |words: &str| {
            WordMatcher::new(words, &WordReading::default())
                .is_ok_and(|words| words.marks(text, &[]).is_some())
        };
        let mut shown: Vec<String> = Vec::new();
        let mut parts = self.0.iter().peekable();
        while let Some(part) = parts.next() {
            let (word, kind) = *part;
            let next = parts.peek().filter(|next| kind == TypedPart::Word && next.1 == TypedPart::Word);
            let joined =
                next.filter(|next| !is_in(word) || !is_in(next.0)).map(|next| [word, next.0].concat());
            if let Some(joined) = joined.filter(|joined| is_in(joined)) {
                parts.next();
                shown.push(joined);
            } else if kind == TypedPart::Phrase || is_in(word) {
                shown.push(written(part));
            } else {
                let folded = fold(word);
                let split = splits(&folded).into_iter().find(|split| is_in(&split.replace(' ', "-")));
                shown.push(split.or_else(|| verb_stem(&folded)).unwrap_or_else(|| word.to_owned()));
            }
        }
        shown.join(" ")
    }

    /// What the same keys give on a Korean keyboard, if that is at least two syllables and nothing else.
    pub fn as_hangul(&self) -> Option<String> {
        let hangul =
            |(word, kind): &(&str, TypedPart)| typed_on_latin_keys(word).filter(|_| *kind == TypedPart::Word);
        let words = self.0.iter().map(hangul).collect::<Option<Vec<String>>>()?.join(" ");
        (words.chars().count() >= 2).then_some(words)
    }

    /// Each word that can be left out, with the rest of the query.
    pub fn omissions(&self) -> Vec<(String, String)> {
        let parts = || self.0.iter().enumerate();
        let words = parts().filter(|(_, part)| part.1 == TypedPart::Word && self.0.len() > 1);
        let rest = |index: usize| {
            let others = parts().filter(|(other, _)| *other != index);
            others.map(|(_, part)| written(part)).collect::<Vec<_>>().join(" ")
        };
        words.map(|(index, part)| (written(part), rest(index))).collect()
    }
}

fn written((text, kind): &(&str, TypedPart)) -> String {
    match kind {
        TypedPart::Word => (*text).to_owned(),
        TypedPart::Phrase => format!("\"{text}\""),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_is_shown_as_the_message_has_it() {
        for (words, text, shown) in [
            ("the roadmap", "see the road map", "the road map"),
            ("health check red", "the healthcheck is red", "healthcheck red"),
            ("\"자료\" 보내기", "자료를 보냈어요", "\"자료\" 보내"),
        ] {
            assert_eq!(Rewording::of(words).unwrap().as_in(text), shown);
        }
    }

    #[test]
    fn keys_are_read_as_hangul_only_if_all_make_syllables() {
        for (words, hangul) in [
            ("ghldml", "회의"),
            ("Ekfrl ekfrrkfql", "딸기 닭갈비"),
            ("djqtdj", "없어"),
            ("go", ""),
            ("lunch", ""),
            ("ghldml \"ghldml\"", ""),
        ] {
            assert_eq!(Rewording::of(words).unwrap().as_hangul().unwrap_or_default(), hangul, "{words}");
        }
    }

    #[test]
    fn phrases_are_never_left_out_and_long_queries_stay() {
        let omissions = |words| Rewording::of(words).unwrap().omissions();
        assert_eq!(omissions("a “b c” :)"), [("a".to_owned(), "\"b c\"".to_owned())]);
        assert!(omissions("a").is_empty());
        assert!(Rewording::of("\"a b\"").is_none());
        assert!(Rewording::of(&"a ".repeat(REWORDED_PARTS_MAX + 1)).is_none());
    }
}
