//! What a search costs, and what it does when its time is over.

use std::collections::{BTreeMap, BTreeSet};

use crate::conditions::STEPS_A_TEXT;
use crate::test_index::{TestIndex, message, query, whole};
use crate::{
    IndexChange, IndexOptions, IndexedMessage, SearchHit, SearchHost, SearchPage, SearchQuery, WordMatcher,
    WordReading,
};

/// The messages of the rooms 0 to 1,999. Every tenth is in one of the first 20.
const OWN: u64 = 2_400;
/// One message in 16 has a word of its own that begins like this, as with ids and numbers.
const OF_IDS: &str = "ab";
/// One message in 151 has it.
const RARE: &str = "zebra";
const QUERIES: [&str; 11] =
    ["the", "a", "wo", "the a", "node", "\"node the\"", "node-a", "점심", "심", "nothing", "nodethe"];

/// An index with the messages that it was fed.
struct History {
    test: TestIndex,
    messages: BTreeMap<SearchHit, IndexedMessage>,
    is_late: bool,
}

impl SearchHost for History {
    fn is_late(&self) -> bool {
        self.is_late
    }

    fn message(&self, hit: &SearchHit) -> Option<IndexedMessage> {
        self.messages.get(hit).cloned()
    }
}

fn random(seed: u64) -> u64 {
    let mixed = (seed + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ (mixed >> 29)).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 16
}

fn room(number: u64) -> [u8; 16] {
    u128::from(random(number)).to_le_bytes()
}

fn text(seed: u64) -> String {
    let number = random(seed);
    let syllable = char::from_u32(0xac00 + u32::try_from(number % 11_171).unwrap()).unwrap();
    let korean =
        if number.is_multiple_of(3) { format!("점 심{syllable}") } else { format!("심{syllable} 점") };
    let other = match number {
        _ if number.is_multiple_of(151) => RARE.to_owned(),
        _ if number.is_multiple_of(16) => format!("wo{}", number % 199),
        _ => String::new(),
    };
    format!("the {} a{:x} {korean} {other}", if number.is_multiple_of(5) { "node" } else { "" }, number >> 20)
}

impl History {
    /// So many messages of strangers follow each of one's own. `segment_of` gets the number of that one.
    fn new(strangers: u64, segment_of: impl Fn(u64) -> u64) -> Self {
        let (mut segments, mut messages) = (BTreeMap::<u64, Vec<_>>::new(), BTreeMap::new());
        for (own, other) in (0..OWN).flat_map(|own| (0..=strangers).map(move |other| (own, other))) {
            let seq = own * 1000 + other;
            let room = room(match other {
                0 if own.is_multiple_of(10) => own / 10 % 20,
                0 => 20 + own % 1980,
                _ => 2000 + random(seq) % 5000,
            });
            let message = IndexedMessage { room, at_ms: own / 3, ..message(seq, &text(seq)) };
            messages.insert(SearchHit { at_ms: message.at_ms, room, seq }, message.clone());
            segments.entry(segment_of(own)).or_default().push(IndexChange::Added(message));
        }
        let test = TestIndex::new(IndexOptions::default());
        for changes in segments.into_values() {
            test.feed(1, changes);
            test.commit();
        }
        Self { test, messages, is_late: false }
    }

    fn search(&self, query: &SearchQuery) -> SearchPage {
        self.test.index().search_for(self, query).unwrap()
    }

    /// All hits, found without the index.
    fn expected(&self, query: &SearchQuery) -> Vec<SearchHit> {
        let matcher = WordMatcher::new(&query.words, &query.reading).unwrap();
        let rooms: BTreeSet<_> = query.rooms.iter().map(|range| range.room).collect();
        let own = self.messages.iter().rev().filter(|(hit, _)| rooms.contains(&hit.room));
        own.filter(|(_, it)| matcher.marks(&it.text, &[]).is_some()).map(|(hit, _)| *hit).collect()
    }
}

fn search_in(rooms: u64, words: &str) -> SearchQuery {
    let reading = WordReading { is_loose: words == "nodethe", ..WordReading::default() };
    SearchQuery {
        rooms: (0..rooms).map(room).map(whole).collect(),
        reading,
        limit: 20,
        lists_mentioned: true,
        ..query(words)
    }
}

#[test]
fn a_search_costs_no_more_among_ten_times_the_messages_of_strangers() {
    let histories = [History::new(5, |_| 0), History::new(50, |own| own * 2 / OWN)];
    for (rooms, words) in [20, 2000].into_iter().flat_map(|rooms| QUERIES.map(|words| (rooms, words))) {
        let query = search_in(rooms, words);
        let [few, many] = histories.each_ref().map(|it| it.search(&query));
        println!("{words} in {rooms} rooms: {} steps, then {}", few.steps, many.steps);
        assert_eq!(few.hits, many.hits, "{words}");
        assert_eq!(few.hits.is_empty(), ["\"node the\"", "nothing", "nodethe"].contains(&words), "{words}");
        // A further segment has a further dictionary.
        assert!(many.steps <= few.steps * 3 / 2 + 1, "{words} in {rooms} rooms");
    }
    for history in &histories {
        a_rare_word_looks_up_no_rooms(history);
        a_beginning_of_ids_costs_its_lists_or_ones_own_texts_and_not_both(history);
    }
    // The steps do count what strangers wrote: if texts cannot be read, and in their own rooms.
    for query in [search_in(20, "a"), search_in(7000, "\"node the\"")] {
        let [few, many] = histories.each_ref().map(|it| it.test.index().search(&query).unwrap().steps);
        assert!(many > few * 3, "{}: {few}, then {many}", query.words);
    }
}

fn a_rare_word_looks_up_no_rooms(history: &History) {
    let query = SearchQuery { limit: 100, ..search_in(2000, RARE) };
    let page = history.search(&query);
    println!("{RARE}: {} steps", page.steps);
    assert_eq!(page.hits, history.expected(&query));
    assert!(!page.hits.is_empty() && page.steps < query.rooms.len() / 10, "{RARE}: {} steps", page.steps);
}

/// Its lists do grow with what strangers write, and the texts do not.
fn a_beginning_of_ids_costs_its_lists_or_ones_own_texts_and_not_both(history: &History) {
    for rooms in [2, 20, 2000] {
        let query = search_in(rooms, OF_IDS);
        let (page, by_lists) = (history.search(&query), history.test.index().search(&query).unwrap());
        let own = history.expected(&search_in(rooms, "the")).len();
        let cheaper = by_lists.steps.min(own * (STEPS_A_TEXT + 1));
        println!("{OF_IDS} in {rooms} rooms: {} steps, at best {cheaper}", page.steps);
        assert_eq!(page.hits, by_lists.hits);
        assert!(page.steps <= cheaper * 11 / 10, "{OF_IDS} in {rooms} rooms");
    }
}

#[test]
fn a_rare_word_is_found_only_in_the_searched_rooms_with_filters_and_before_they_are_built() {
    let mut history = History::new(2, |own| own % 2);
    for _ in 0..2 {
        for (rooms, words) in [20, 2000].into_iter().flat_map(|rooms| [(rooms, RARE), (rooms, "zebra a")]) {
            let query = SearchQuery { limit: 100, ..search_in(rooms, words) };
            assert_eq!(history.search(&query).hits, history.expected(&query), "{words} in {rooms} rooms");
        }
        history.test.reopen_after(|_| ());
    }
}

#[test]
fn a_late_search_stops_working_and_its_pages_miss_nothing() {
    // Each half of the time has three segments that overlap.
    let mut history = History::new(1, |own| own * 2 / OWN * 3 + random(own) % 3);
    for (words, is_late) in
        QUERIES.into_iter().chain([OF_IDS, RARE]).flat_map(|words| [(words, false), (words, true)])
    {
        history.is_late = is_late;
        let mut query = search_in(20, words);
        let expected = history.expected(&query);
        let mut found = Vec::new();
        for pages in 0.. {
            assert!(pages <= OWN / 10 + 6, "{words}: a page has left nothing behind");
            let page = history.search(&query);
            assert_eq!(page.is_stopped, is_late && page.next.is_some(), "{words}");
            assert!(!is_late || (page.hits.len() <= 1 && page.steps < 200), "{words}: {page:?}");
            found.extend(page.hits);
            query.next = page.next;
            if query.next.is_none() {
                break;
            }
        }
        assert_eq!(found, expected, "{words}");
    }
}
