//! Searches between nodes, as MessagePack. The number of a variant (its serde name) and the order of fields
//! never change.

use madang_model::id::{RoomId, UserId};
use madang_search::{ContentKind, WordReading};
use serde::{Deserialize, Serialize};

/// A search for messages. All that is given must be true of a hit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageSearch {
    /// What somebody typed.
    pub words: String,
    /// The rooms in which to search.
    pub rooms: Vec<RoomId>,
    /// Only messages of this sender.
    pub user: Option<UserId>,
    /// Only messages that carry this.
    pub has: Option<SearchedContent>,
    /// Only messages from this time on, milliseconds since the epoch.
    pub from_ms: Option<u64>,
    /// Only messages before this time.
    pub to_ms: Option<u64>,
    /// The most hits.
    pub limit: u32,
    /// Only hits older than this one.
    pub before: Option<MessageHit>,
    #[serde(default, skip_serializing_if = "WordOptions::is_plain")]
    pub options: WordOptions,
}

/// What else the words of a search may mean.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WordOptions {
    /// Whether the answer is to say who is mentioned in the rooms.
    pub lists_mentioned: bool,
    /// Whether the last Korean syllable is still being typed.
    pub is_unfinished: bool,
    /// Users with their names. A word that is in a name also finds the messages that mention its user.
    pub names: Vec<(UserId, String)>,
    /// Whether words may have other spaces, and Korean verbs other endings.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_loose: bool,
}

impl WordOptions {
    fn is_plain(&self) -> bool {
        *self == Self::default()
    }

    /// As the index takes them.
    pub(crate) fn reading(&self) -> WordReading {
        let names = self.names.iter().map(|(user, name)| (user.to_string(), name.clone())).collect();
        WordReading { is_unfinished: self.is_unfinished, is_loose: self.is_loose, names }
    }
}

/// What a message carries besides its words.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SearchedContent {
    /// A picture.
    #[serde(rename = "1")]
    Image,
    /// Any other file.
    #[serde(rename = "2")]
    File,
    /// A link.
    #[serde(rename = "3")]
    Link,
}

impl From<SearchedContent> for ContentKind {
    fn from(has: SearchedContent) -> Self {
        match has {
            SearchedContent::Image => Self::Image,
            SearchedContent::File => Self::File,
            SearchedContent::Link => Self::Link,
        }
    }
}

/// The key of a message that was found. Newer ones are greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MessageHit {
    /// When it was sent, milliseconds since the epoch.
    pub at_ms: u64,
    /// The room.
    pub room: RoomId,
    /// Its seq.
    pub seq: u64,
}

/// The answer of a node: the newest hits first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum SearchReply {
    #[serde(rename = "1")]
    Hits {
        hits: Vec<MessageHit>,
        more: bool,
        /// Whether the index lacks older messages of some rooms. A node that does not know this field takes the answer
        /// for none, and says itself that something is missing.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        partial: bool,
    },
    /// The search itself is refused, with a sentence for whoever typed it.
    #[serde(rename = "2")]
    Refused(String),
    /// Hits, and who is mentioned in the rooms. Only for those who ask for that.
    #[serde(rename = "3")]
    HitsAndMentioned { hits: Vec<MessageHit>, more: bool, partial: bool, mentioned: Vec<UserId> },
    /// The time was over: nothing before `at` has been searched.
    #[serde(rename = "4")]
    Stopped { hits: Vec<MessageHit>, at: MessageHit, partial: bool, mentioned: Vec<UserId> },
}

#[cfg(test)]
mod tests {
    use madang_actors::runtime::wire::read;

    use super::*;
    use crate::test_values::check;

    #[test]
    fn searches_between_nodes_never_change() {
        let (room, id) = (RoomId([7; 16]), format!("c410{}", "07".repeat(16)));
        let hit = MessageHit { at_ms: 1, room, seq: 2 };
        let search = MessageSearch {
            words: "w".into(),
            rooms: vec![room],
            user: Some(UserId::parse("jun").unwrap()),
            has: Some(SearchedContent::Link),
            from_ms: Some(3),
            to_ms: None,
            limit: 4,
            before: Some(hit),
            options: WordOptions::default(),
        };
        check(&search, &format!("98a17791{id}a36a756ea13303c0049301{id}02"));
        let jun = UserId::parse("jun").unwrap();
        let names = vec![(jun.clone(), "J".to_owned())];
        let options = WordOptions { lists_mentioned: true, is_unfinished: false, names, is_loose: false };
        check(&WordOptions { is_loose: true, ..WordOptions::default() }, "94c2c290c3");
        check(
            &MessageSearch { options, ..search },
            &format!("99a17791{id}a36a756ea13303c0049301{id}0293c3c29192a36a756ea14a"),
        );
        check(
            &SearchReply::HitsAndMentioned {
                hits: vec![hit],
                more: true,
                partial: false,
                mentioned: vec![jun],
            },
            &format!("81a13394919301{id}02c3c291a36a756e"),
        );
        let hits = |partial| SearchReply::Hits { hits: vec![hit], more: true, partial };
        check(&hits(false), &format!("81a13192919301{id}02c3"));
        check(&hits(true), &format!("81a13193919301{id}02c3c3"));
        let stopped =
            SearchReply::Stopped { hits: Vec::new(), at: hit, partial: false, mentioned: Vec::new() };
        check(&stopped, &format!("81a13494909301{id}02c290"));
        check(&SearchReply::Refused("r".into()), "81a132a172");
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<MessageSearch>(&bytes);
            let _ = read::<SearchReply>(&bytes);
        }
    }
}
