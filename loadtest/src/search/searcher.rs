//! Somebody who searches, one search at a time, by words of each kind in turn.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::run::SearchedRooms;
use crate::client::{ClientConnection, FindMessages, Pushes};
use crate::scenario::PartReporter;

/// Searches by one kind of word.
pub(super) struct SearchRows {
    /// The first page, of all rooms.
    pub(super) first: &'static str,
    /// Each page behind it.
    pub(super) later: &'static str,
    /// The first page of one room.
    pub(super) in_room: &'static str,
}

pub(super) const RARE: SearchRows =
    SearchRows { first: "rare word", later: "rare word, later page", in_room: "rare word in one room" };
pub(super) const COMMON: SearchRows =
    SearchRows { first: "common word", later: "common word, later page", in_room: "common word in one room" };
pub(super) const KOREAN: SearchRows =
    SearchRows { first: "Korean part", later: "Korean part, later page", in_room: "Korean part in one room" };
/// All searches together.
pub(super) const SEARCHES: &str = "searches";
pub(super) const REFUSED: &str = "searches refused";
pub(super) const STRANGE: &str = "messages found in rooms of others";
pub(super) const PARTIAL: &str = "searches without some rooms";
pub(super) const MISSED: &str = "common words that were not found";
/// Pages that are read behind the first.
const LATER_PAGES: usize = 3;

/// One person with a connection.
pub(super) struct Searcher {
    /// Number among all people.
    pub(super) user: usize,
    pub(super) url: String,
    pub(super) token: String,
    pub(super) rooms: Arc<SearchedRooms>,
}

impl Searcher {
    /// Searches until the time is over.
    pub(super) async fn live(self, mut tell: PartReporter) -> anyhow::Result<()> {
        let SearchedRooms { terms, limit, .. } = &*self.rooms;
        let (connection, ..) =
            ClientConnection::connect(&self.url, &self.token, Pushes::Ignored, *limit).await?;
        let end = tell.in_place().await? + self.rooms.search;
        let own: Vec<&str> = self.rooms.of_person(self.user).collect();
        let kinds = [(RARE, &terms.rare), (COMMON, &terms.common), (KOREAN, &terms.korean)];
        let kinds: Vec<_> = kinds.into_iter().filter(|(_, words)| !words.is_empty()).collect();
        for (rows, words) in kinds.iter().cycle() {
            let (Some(word), Some(room)) = (one_of(words), one_of(&own)) else { break };
            if Instant::now() >= end {
                break;
            }
            let wanted = FindMessages { text: word, room: None, limit: self.rooms.page, next: None };
            let mut next = self.page(&connection, rows.first, wanted, &tell).await?;
            for _ in 0..LATER_PAGES {
                let Some(from) = next else { break };
                let wanted = FindMessages { next: Some(&from), ..wanted };
                next = self.page(&connection, rows.later, wanted, &tell).await?;
            }
            let wanted = FindMessages { room: Some(room), ..wanted };
            self.page(&connection, rows.in_room, wanted, &tell).await?;
        }
        Ok(())
    }

    /// One page, asked for again as long as it is refused for a moment. Answers where the next one begins.
    async fn page(
        &self,
        connection: &ClientConnection,
        row: &'static str,
        wanted: FindMessages<'_>,
        tell: &PartReporter,
    ) -> anyhow::Result<Option<String>> {
        let page = loop {
            let asked = Instant::now();
            match connection.search(wanted, self.rooms.limit).await {
                Ok(page) => {
                    tell.done(row, asked);
                    break page;
                }
                Err(error) if error.is_temporary() && connection.closed().is_none() => {
                    tell.failed(row, REFUSED, asked, &error);
                    tokio::time::sleep(error.retry_after().unwrap_or(Duration::from_millis(100))).await;
                }
                Err(error) => return Err(error.into()),
            }
        };
        tell.count(SEARCHES, 1);
        let may_be_found =
            |room: &str| self.rooms.has(self.user, room) && wanted.room.is_none_or(|wanted| wanted == room);
        let strange = page.found.iter().filter(|found| !may_be_found(&found.event.room)).count();
        let is_missed = row == COMMON.first && page.found.is_empty();
        let odd =
            [(STRANGE, strange), (PARTIAL, usize::from(page.partial)), (MISSED, usize::from(is_missed))];
        for (what, times) in odd.into_iter().filter(|(_, times)| *times > 0) {
            tell.count(what, times as u64);
        }
        Ok(page.next)
    }
}

fn one_of<T>(all: &[T]) -> Option<&T> {
    if all.is_empty() { None } else { all.get(rand::random_range(0..all.len())) }
}
