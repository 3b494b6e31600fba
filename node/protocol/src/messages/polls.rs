//! Polls: what a message asks, its result, and the requests about votes.

use std::collections::BTreeSet;

use madang_model::id::{RoomId, UserId};
use madang_text::unicode;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, PageLimit};

const ANSWERS_MAX: usize = 20;
const ANSWER_CHARS_MAX: usize = 100;
/// A year.
const FOR_MS_MAX: u64 = 366 * 24 * 3_600_000;

/// The answers and options of a poll. Its question is the text of the message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PollContent {
    /// 2 to 20 different answers, each one line of up to 100 characters.
    #[schema(min_items = 2, max_items = 20)]
    pub answers: Vec<String>,
    /// Whether a voter may choose several answers.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub multiple: bool,
    /// Whether it is hidden who has voted, and for what.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub secret: bool,
    /// For how long it accepts votes, up to a year. If absent, until somebody ends it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1)]
    pub for_ms: Option<u64>,
}

impl PollContent {
    pub(super) fn check(&self) -> Result<(), String> {
        let count = self.answers.len();
        if !(2..=ANSWERS_MAX).contains(&count) {
            return Err(format!(
                "field `content.answers`: a poll has 2 to {ANSWERS_MAX} answers, not {count}"
            ));
        }
        let mut known = BTreeSet::new();
        for (index, answer) in self.answers.iter().enumerate() {
            let is_line = unicode::is_visible(answer) && !answer.chars().any(unicode::disturbs_layout);
            if !is_line || answer.chars().count() > ANSWER_CHARS_MAX {
                return Err(format!(
                    "field `content.answers[{index}]`: one line of 1 to {ANSWER_CHARS_MAX} characters that can be seen"
                ));
            }
            if !known.insert(unicode::trim(answer)) {
                return Err(format!("field `content.answers[{index}]`: the poll has this answer already"));
            }
        }
        if self.for_ms.is_some_and(|for_ms| !(1..=FOR_MS_MAX).contains(&for_ms)) {
            return Err(format!("field `content.for_ms`: 1 to {FOR_MS_MAX}, which is a year"));
        }
        Ok(())
    }
}

/// The current result of a poll.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct PollResult {
    /// The votes for each answer.
    pub counts: Vec<u64>,
    /// How many people have voted.
    pub voters: u64,
    /// The indexes of the answers that the caller has chosen. Only in `history`, `thread` and `pins`, not in pushes.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    #[schema(value_type = Vec<u32>, required = false)]
    pub mine: BTreeSet<u8>,
    /// When it ends automatically. No event is logged at that time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
    /// When somebody ended it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended_ms: Option<u64>,
}

/// Sets the caller's whole choice in a poll.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CastVote {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq of the poll.
    pub seq: u64,
    /// The indexes of the chosen answers, from 0. An empty list withdraws the vote.
    #[schema(value_type = Vec<u32>)]
    pub answers: BTreeSet<u8>,
}

/// Asks for a page of the votes in a poll.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PollVotesPage {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq of the poll.
    pub seq: u64,
    /// Votes on the page, 1 to 200; 100 if absent.
    #[schema(value_type = Option<u32>, minimum = 1, maximum = 200)]
    pub limit: Option<PageLimit<200>>,
    /// `next` of the previous page.
    #[serde(default, deserialize_with = "crate::json::unless_empty")]
    pub next: Option<String>,
}

/// A page of the votes in a poll, by user. Of a secret poll it has only the caller's own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct PollVotes {
    /// The votes.
    pub votes: Vec<PollVote>,
    /// Where the next page starts, if there is one.
    #[schema(required)]
    pub next: Option<String>,
}

/// One user's vote.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct PollVote {
    /// The voter.
    #[schema(value_type = String)]
    pub user: UserId,
    /// The indexes of the chosen answers.
    #[schema(value_type = Vec<u32>)]
    pub answers: BTreeSet<u8>,
}

impl Check for CastVote {}
impl Check for PollVotesPage {}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn a_poll_has_a_few_different_lines_and_ends_within_a_year() {
        let check = |poll: &Value| serde_json::from_value::<PollContent>(poll.clone()).unwrap().check();
        let numbers = |count: usize| (0..count).map(|number| number.to_string()).collect::<Vec<_>>();
        for good in [
            json!({ "answers": ["가".repeat(100), "👨‍👩‍👧"], "for_ms": FOR_MS_MAX }),
            json!({ "answers": numbers(20), "multiple": true, "secret": true }),
        ] {
            assert_eq!(check(&good), Ok(()), "{good}");
        }
        for (bad, named) in [
            (json!({ "answers": ["a"] }), "2 to 20"),
            (json!({ "answers": numbers(21) }), "2 to 20"),
            (json!({ "answers": ["a", " "] }), "answers[1]"),
            (json!({ "answers": ["a\nb", "c"] }), "answers[0]"),
            (json!({ "answers": ["a", "가".repeat(101)] }), "100 characters"),
            (json!({ "answers": ["a", "b", "a "] }), "already"),
            (json!({ "answers": ["a", "b"], "for_ms": 0 }), "for_ms"),
            (json!({ "answers": ["a", "b"], "for_ms": FOR_MS_MAX + 1 }), "for_ms"),
        ] {
            let error = check(&bad).unwrap_err();
            assert!(error.contains(named), "{bad}: {error}");
        }
    }
}
