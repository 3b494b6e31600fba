//! Whether a chat without ids is the one that a room holds. One greeting that was sent to two people begins two chats
//! alike, and people have other names in a later file.

use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};

use madang_model::id::{Cid, UserId};
use madang_service::service::import::{PresentMessage, first_words};

use super::present::PresentRoom;
use crate::import::{ExportedMessage, TimedMessage, shifted_pairs};

const MINUTE_MS: u64 = 60_000;

/// How a chat and a room differ.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct ChatComparison {
    /// How many people have said the same in both, under the same account.
    pub(super) shared_authors: usize,
    /// Messages that the room has under another cid: with the same first words, at most a minute apart.
    pub(super) reworded: HashSet<Cid>,
    /// People of the chat whose messages the room has from another account.
    pub(super) renamed: BTreeMap<String, UserId>,
    /// Messages that only the chat has, though the room has earlier and later ones.
    pub(super) only_there: usize,
    /// The same the other way round.
    pub(super) only_here: usize,
}

impl ChatComparison {
    pub(super) fn of(
        chat: &[ExportedMessage],
        room: &PresentRoom,
        account: impl Fn(&str) -> Option<UserId>,
    ) -> Self {
        let here: HashMap<&Cid, &UserId> =
            room.messages.iter().map(|message| (&message.cid, &message.user)).collect();
        let there: HashSet<&Cid> = chat.iter().map(|message| &message.cid).collect();
        let mut unmatched = UnmatchedMessages::of(room, &there);
        let (mut comparison, mut authors, mut others) = (Self::default(), HashSet::new(), Vec::new());
        for message in chat {
            if let Some(user) = here.get(&message.cid) {
                authors.insert((*user).clone());
            } else if let Some(user) = unmatched.take(message, account(&message.by).as_ref()) {
                authors.insert(user);
                comparison.reworded.insert(message.cid.clone());
            } else {
                others.push(message);
            }
        }
        for (message, present) in shifted((chat, &others), (room, &unmatched), &account) {
            comparison.reworded.insert(message.cid.clone());
            authors.insert(present.user.clone());
            let alike = unmatched.0.get_mut(&(present.at_ms / MINUTE_MS, present.first_words.as_deref()));
            alike.and_then(|alike| alike.get_mut(&present.user)?.pop_front());
        }
        others.retain(|message| !comparison.reworded.contains(&message.cid));
        comparison.shared_authors = authors.len();
        let (first_ms, last_ms) = room.span_ms().unwrap_or_default();
        others.retain(|message| {
            (first_ms / MINUTE_MS..=last_ms / MINUTE_MS).contains(&(message.at_ms / MINUTE_MS))
        });
        comparison.find_renamed(&others, &mut unmatched);
        let is_between = |message: &&&ExportedMessage| {
            message.at_ms < last_ms && !comparison.reworded.contains(&message.cid)
        };
        comparison.only_there = others.iter().filter(is_between).count();
        let times = chat.iter().map(|message| message.at_ms);
        let span = times.clone().min().unwrap_or_default()..=times.max().unwrap_or_default();
        let left = unmatched.0.values().flat_map(HashMap::values).flatten();
        comparison.only_here =
            left.filter(|message| message.first_words.is_some() && span.contains(&message.at_ms)).count();
        comparison
    }

    /// Somebody is renamed if the room has most of their messages from one other account.
    fn find_renamed<'a>(&mut self, others: &[&'a ExportedMessage], unmatched: &mut UnmatchedMessages<'a>) {
        let mut by_author = BTreeMap::<&str, Vec<&ExportedMessage>>::new();
        others.iter().for_each(|message| by_author.entry(&message.by).or_default().push(message));
        for (author, messages) in by_author {
            let mut votes = BTreeMap::<&UserId, usize>::new();
            for message in &messages {
                for user in unmatched.authors_of_alike(message) {
                    *votes.entry(user).or_default() += 1;
                }
            }
            let best = votes.into_iter().max_by_key(|(_, votes)| *votes);
            let Some((user, _)) = best.filter(|(_, votes)| votes * 2 > messages.len()) else { continue };
            let taken = messages.iter().filter(|message| unmatched.take(message, Some(user)).is_some());
            self.reworded.extend(taken.map(|message| message.cid.clone()));
            self.renamed.insert(author.to_owned(), user.clone());
        }
    }

    /// Whether the room holds this chat. Two people do not say the same in the same minutes in two chats; one does.
    pub(super) fn is_same_chat(&self, chat_title: &str, room: &PresentRoom) -> bool {
        let agree = self.only_here + self.only_there == 0 && self.renamed.is_empty();
        self.shared_authors >= 2 || (agree && chat_title == room.head.title)
    }
}

/// The messages that are left over on both sides because two devices have given them different minutes.
fn shifted<'a>(
    (chat, others): (&'a [ExportedMessage], &[&ExportedMessage]),
    (room, unmatched): (&'a PresentRoom, &UnmatchedMessages<'_>),
    account: impl Fn(&str) -> Option<UserId>,
) -> Vec<(&'a ExportedMessage, &'a PresentMessage)> {
    let left_here = unmatched.0.values().flat_map(HashMap::values).flatten().map(|message| &message.cid);
    let left: HashSet<&Cid> = left_here.chain(others.iter().map(|message| &message.cid)).collect();
    let accounts: Vec<Option<UserId>> = chat.iter().map(|message| account(&message.by)).collect();
    let there = chat.iter().zip(&accounts).map(|(message, user)| TimedMessage {
        minute: message.at_ms / MINUTE_MS,
        said: (user.as_ref().map(UserId::as_str), Some(first_words(&message.text))),
        is_own: left.contains(&message.cid),
    });
    let here = room.messages.iter().map(|message| TimedMessage {
        minute: message.at_ms / MINUTE_MS,
        said: (Some(message.user.as_str()), message.first_words.as_deref()),
        is_own: left.contains(&message.cid),
    });
    let pairs = shifted_pairs(&there.collect::<Vec<_>>(), &here.collect::<Vec<_>>());
    pairs.into_iter().filter_map(|(there, here)| chat.get(there).zip(room.messages.get(here))).collect()
}

/// The minute of a message, and its first words unless it is deleted.
type Likeness<'a> = (u64, Option<&'a str>);

/// The messages of a room whose cid the chat does not have, by minute and first words, then by account.
struct UnmatchedMessages<'a>(HashMap<Likeness<'a>, HashMap<&'a UserId, VecDeque<&'a PresentMessage>>>);

impl<'a> UnmatchedMessages<'a> {
    fn of(room: &'a PresentRoom, there: &HashSet<&Cid>) -> Self {
        let mut unmatched = Self(HashMap::new());
        // The node cuts long messages into parts, whose cids have a dot and a number more.
        let is_whole = |message: &&PresentMessage| !message.cid.as_str().contains('.');
        for message in room.messages.iter().filter(is_whole).filter(|message| !there.contains(&message.cid)) {
            let alike = unmatched.0.entry((message.at_ms / MINUTE_MS, message.first_words.as_deref()));
            alike.or_default().entry(&message.user).or_default().push_back(message);
        }
        unmatched
    }

    /// The accounts that have a message in the same minute that begins like this one.
    fn authors_of_alike(&self, message: &'a ExportedMessage) -> impl Iterator<Item = &'a UserId> {
        let alike = self.0.get(&(message.at_ms / MINUTE_MS, Some(first_words(&message.text))));
        alike.into_iter().flatten().filter(|(_, messages)| !messages.is_empty()).map(|(user, _)| *user)
    }

    /// Removes the one of this account that is the message, or was before its deletion. Answers the account.
    fn take(&mut self, message: &'a ExportedMessage, user: Option<&UserId>) -> Option<UserId> {
        let (minute, user) = (message.at_ms / MINUTE_MS, user?);
        let taken = [Some(first_words(&message.text)), None]
            .into_iter()
            .find_map(|words| self.0.get_mut(&(minute, words))?.get_mut(user)?.pop_front());
        taken.map(|present| present.user.clone())
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::RoomId;
    use madang_model::row::{RoomKind, RoomLife};
    use madang_service::service::import::PresentHead;

    use super::*;

    /// Minute, author, text.
    type Line<'a> = (u64, &'a str, &'a str);

    fn cid((minute, by, text): &Line<'_>) -> Cid {
        Cid::parse(&format!("{minute}-{by}-{}", text.replace(['\n', ' '], "_"))).unwrap()
    }

    /// Whether the chat is the room's, and how they differ. `haru2` has the account of `haru`.
    fn check(here: &[Line<'_>], there: &[Line<'_>], title: &str) -> (bool, ChatComparison) {
        let messages = here.iter().map(|line| PresentMessage {
            user: UserId::parse(line.1).unwrap(),
            cid: cid(line),
            at_ms: line.0 * MINUTE_MS,
            first_words: Some(first_words(line.2).to_owned()),
        });
        let head = PresentHead {
            title: "t".into(),
            kind: RoomKind::Group,
            life: RoomLife::Live,
            has_expired: false,
        };
        let (messages, members, came_or_went) = (messages.collect(), Vec::new(), HashSet::new());
        let room = PresentRoom { id: RoomId([1; 16]), head, messages, members, came_or_went };
        let chat = there.iter().map(|line| ExportedMessage {
            by: line.1.to_owned(),
            cid: cid(line),
            at_ms: line.0 * MINUTE_MS,
            text: line.2.to_owned(),
            root: None,
            is_in_room: true,
            reactions: Vec::new(),
            root_by: None,
            file: None,
            is_pinned: false,
        });
        let account = |key: &str| UserId::parse(key.trim_end_matches('2')).ok();
        let comparison = ChatComparison::of(&chat.collect::<Vec<_>>(), &room, account);
        (comparison.is_same_chat(title, &room), comparison)
    }

    const HELLO: Line<'_> = (0, "minji", "hello");
    const HARU: Line<'_> = (10, "haru", "hi");
    const BORA: Line<'_> = (20, "bora", "a secret");

    #[test]
    fn one_greeting_to_two_people_begins_two_chats() {
        for title in ["t", "another"] {
            assert!(!check(&[HELLO, HARU], &[HELLO, BORA], title).0, "{title}");
            assert!(!check(&[HELLO, BORA], &[HELLO, HARU], title).0, "{title}");
            assert!(
                !check(&[HELLO, HARU], &[HELLO, (10, "bora", "hi")], title).0,
                "{title}: the same answer"
            );
            assert!(check(&[HELLO, HARU], &[HELLO, HARU, BORA], title).0, "{title}: a later file");
        }
        assert!(
            !check(&[HELLO], &[HELLO, BORA], "another").0 && !check(&[HELLO, HARU], &[HELLO], "another").0
        );
        assert!(
            check(&[HELLO], &[HELLO, HARU], "t").0 && check(&[], &[HELLO], "t").0,
            "an import that was cut short"
        );
    }

    #[test]
    fn a_message_is_known_again_under_another_name_or_with_other_lines() {
        let (is_same, renamed) = check(&[HELLO, HARU], &[HELLO, (10, "flower", "hi"), BORA], "t");
        let haru = BTreeMap::from([("flower".to_owned(), UserId::parse("haru").unwrap())]);
        assert_eq!((is_same, renamed.renamed), (false, haru));
        for again in [(10, "haru2", "hi"), (10, "haru", "hi\nand more")] {
            let (is_same, comparison) = check(&[HELLO, HARU], &[HELLO, again, BORA], "t");
            assert_eq!((is_same, comparison.reworded), (true, HashSet::from([cid(&again)])));
        }
        let (_, twice) = check(&[HELLO, HARU], &[HELLO, HARU, (10, "haru", "hi\nagain")], "t");
        assert!(twice.reworded.is_empty(), "the room's message stands for one of the chat");
    }

    #[test]
    fn a_minute_later_is_the_same_message_only_beside_the_same_neighbour() {
        let (later, other) = ((11, "haru", "hi"), (10, "minji", "what?"));
        let known = |here: &[Line<'_>], there: &[Line<'_>]| check(here, there, "t").1.reworded.len();
        assert_eq!(known(&[HELLO, HARU, BORA], &[HELLO, later, BORA]), 1);
        assert_eq!(known(&[HELLO, later], &[HELLO, HARU, BORA]), 1, "the room's last message");
        assert_eq!(known(&[HELLO, HARU, BORA], &[HELLO, (12, "haru", "hi"), BORA]), 0);
        assert_eq!(known(&[HELLO, HARU], &[HELLO, HARU, later]), 0, "said twice");
        assert_eq!(known(&[HELLO, HARU, other], &[other, later, BORA]), 0, "other neighbours");
        assert_eq!(known(&[HARU, other], &[later, (11, "minji", "what?")]), 0, "a file that follows");
    }

    #[test]
    fn every_message_of_a_busy_minute_is_recognized() {
        let texts: Vec<String> = (0..3_000).map(|number| number.to_string()).collect();
        let by = |author| texts.iter().map(|text| (10, author, text.as_str())).collect::<Vec<_>>();
        for author in ["haru2", "flower"] {
            assert_eq!(check(&by("haru"), &by(author), "t").1.reworded.len(), texts.len(), "{author}");
        }
    }
}
