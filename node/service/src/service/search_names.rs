//! Normalizes display names and titles for search. A name is found in any case, without its accents, and from the
//! beginning of each of its first words. In scripts without spaces any character may begin a word: 민수 in 김민수.
//!
//! This happens here and not in the replicated state machine, because Unicode tables change from build to
//! build, and every replica must get the same bytes. `reindex.rs` updates what an older build has stored.

use madang_cluster::Cluster;
use madang_model::Since;
use madang_text::unicode;

use super::Service;

/// A name can be found from the beginning of each of its first words, up to this many.
const WORDS_MAX: usize = 4;
/// And from so many places without a space before them.
const INNER_STARTS_MAX: usize = 8;
/// The part of a title by which the directory sorts, in bytes.
const SORT_TITLE_BYTES_MAX: usize = 128;

/// How a cluster stores names. All nodes must use the same form, or a search on one misses what another has stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum NameForm {
    /// With accents, and only from behind spaces: until the upgrade to format 16 is finished.
    Accented,
    /// Without accents.
    Plain,
}

impl NameForm {
    pub(super) fn of(cluster: &Cluster) -> Self {
        if cluster.supports(Since::PlainNames) { Self::Plain } else { Self::Accented }
    }

    /// A name or a search text in this form.
    pub(super) fn text(self, text: &str) -> String {
        match self {
            Self::Accented => fold(text),
            Self::Plain => plain(&fold(text)),
        }
    }

    /// The normalized texts under which a display name is found.
    pub(super) fn names(self, display_name: &str) -> Vec<String> {
        let whole = self.text(display_name);
        let after_spaces = whole.match_indices(' ').map(|(at, _)| at + 1);
        let mut starts: Vec<usize> = std::iter::once(0).chain(after_spaces).take(WORDS_MAX).collect();
        if self == Self::Plain {
            starts.extend(inner_starts(&whole).take(INNER_STARTS_MAX));
        }
        let rests = starts.into_iter().filter_map(|start| whole.get(start..));
        let mut names: Vec<String> = rests.filter(|name| !name.is_empty()).map(str::to_owned).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Whether this stored name may come from another form, or from other Unicode tables.
    pub(super) fn may_be_outdated(self, name: &str) -> bool {
        self.text(name) != name || (self == Self::Plain && inner_starts(name).next().is_some())
    }
}

impl Service {
    /// The texts to store for a display name.
    pub(super) fn search_names(&self, display_name: &str) -> Vec<String> {
        NameForm::of(&self.0.cluster).names(display_name)
    }

    /// What a user has typed, as the beginning of such a text.
    pub(super) fn search_text(&self, typed: &str) -> String {
        NameForm::of(&self.0.cluster).text(typed)
    }
}

/// The case-folded text ([`unicode::caseless`]), with single spaces.
pub(super) fn fold(text: &str) -> String {
    // Turkish has the dotless ı. Işık in capitals is IŞIK, so both letters must match.
    let folded = unicode::caseless(text).replace('ı', "i");
    folded.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A folded text without its accents.
pub(super) fn plain(folded: &str) -> String {
    unicode::without_accents(folded).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A title as the directory sorts it.
pub(super) fn sort_title(title: &str) -> String {
    let mut folded = fold(title);
    folded.truncate(folded.floor_char_boundary(SORT_TITLE_BYTES_MAX));
    folded
}

/// Where a word may begin without a space before it: behind a sign, as in `anne-marie`, and in scripts without spaces.
fn inner_starts(name: &str) -> impl Iterator<Item = usize> + '_ {
    let is_start = |before: char, c: char| {
        let is_sign = !before.is_alphanumeric() && !unicode::is_mark(before);
        before != ' ' && c.is_alphabetic() && !unicode::is_mark(c) && (is_sign || unicode::is_unspaced(c))
    };
    let pairs = name.chars().zip(name.char_indices().skip(1));
    pairs.filter_map(move |(before, (at, c))| is_start(before, c).then_some(at))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn names(display_name: &str) -> Vec<String> {
        NameForm::Plain.names(display_name)
    }

    #[test]
    fn a_name_is_found_without_its_accents_and_by_a_given_name_without_a_space() {
        let finds = |name: &str, typed: &str| {
            names(name).iter().any(|stored| stored.starts_with(&NameForm::Plain.text(typed)))
        };
        for (name, typed) in [
            ("José Núñez", "jose"),
            ("José Núñez", "NÚÑ"),
            ("Jose", "josé"),
            ("Nguyễn Đức", "duc"),
            ("Søren Łuk", "soren luk"),
            ("Пётр", "петр"),
            ("Anne-Marie", "marie"),
            ("김민수", "민수"),
            ("마케팅팀 과장 남궁민수", "민수"),
            ("Minsu(김민수)", "김민"),
            ("山田太郎", "太郎"),
        ] {
            assert!(finds(name, typed), "{typed} finds {name}");
        }
        for (name, typed) in [("José", "ose"), ("김민수", "미"), ("Йорк", "иорк"), ("がく", "かく")]
        {
            assert!(!finds(name, typed), "{typed} does not find {name}");
        }
        assert_eq!(names(&"가".repeat(64)).len(), 1 + INNER_STARTS_MAX);
    }

    #[test]
    fn names_are_stored_as_the_release_before_reads_them_until_the_upgrade_is_finished() {
        assert_eq!(NameForm::Accented.names("José 김민수"), ["josé 김민수", "김민수"]);
        for name in ["josé", "김민수", "anne-marie"] {
            assert!(NameForm::Plain.may_be_outdated(name), "{name}");
            assert!(!NameForm::Accented.may_be_outdated(name), "{name}");
        }
        assert!(!NameForm::Plain.may_be_outdated("kim minji"));
    }

    #[test]
    fn a_name_is_found_by_each_of_its_words_however_it_is_written() {
        assert_eq!(names("Kim  Minji"), ["kim minji", "minji"]);
        // The same syllables, composed and as single letters.
        assert_eq!(fold("\u{1106}\u{1175}\u{11ab}\u{110c}\u{1175}"), fold("민지"));
        assert_eq!(fold("ÅNGSTRÖM"), "ångström");
        assert_eq!(names("a b c d e f").len(), WORDS_MAX);
        assert_eq!(names("\u{0}\u{7}"), Vec::<String>::new());
    }

    #[test]
    fn a_name_is_found_in_any_case() {
        for (name, search) in
            [("İrem", "irem"), ("Hauptstraße", "HAUPTSTRASSE"), ("Işık", "IŞIK"), ("Σας", "ΣΑΣ")]
        {
            assert_eq!(fold(name), fold(search));
        }
        assert_eq!(names("İrem"), ["irem"]);
    }

    #[test]
    fn a_title_is_sorted_the_same_however_it_is_written_and_is_bounded() {
        assert_eq!(sort_title("  MADANG  yard "), "madang yard");
        let long = sort_title(&"마".repeat(128));
        assert!(long.len() <= SORT_TITLE_BYTES_MAX && long.ends_with('마'));
    }

    proptest! {
        #[test]
        fn folding_twice_is_folding_once(text in ".{0,64}") {
            let once = fold(&text);
            prop_assert_eq!(fold(&once), once.clone());
            prop_assert!(!once.contains('\0'));
        }
    }
}
