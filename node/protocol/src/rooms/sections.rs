//! The sections into which a user sorts the list of rooms.

use std::collections::BTreeSet;

use madang_model::id::RoomId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, SectionName};

/// The most sections of a user.
const SECTIONS_MAX: usize = 50;
/// The most rooms in all sections together. With them a request still fits into a frame of the default size.
const ROOMS_MAX: usize = 1_000;
/// The longest id of a section.
const ID_BYTES_MAX: usize = 64;

/// A named group of rooms in a user's list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RoomSection {
    /// Chosen by the client: 1 to 64 ASCII letters, digits, `-` and `_`.
    pub id: String,
    /// Its name, 1 to 64 characters.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub name: SectionName,
    /// Its rooms. Those that the user has left stay here until a client removes them.
    #[schema(value_type = Vec<String>)]
    pub rooms: Vec<RoomId>,
    /// Whether it is shown closed.
    pub folded: bool,
}

/// A user's sections.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Sections {
    /// Grows with each change; 0 before the first.
    pub version: u64,
    /// The sections, in the user's order.
    pub sections: Vec<RoomSection>,
}

/// Replaces the caller's sections.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SetSections {
    /// The version on which the change is based.
    pub version: u64,
    /// Up to 50 sections, with up to 1,000 rooms together. A room is in one section at most.
    pub sections: Vec<RoomSection>,
}

impl Check for SetSections {
    fn check(&self) -> Result<(), String> {
        let wrong = |why: String| Err(format!("field `sections`: {why}"));
        if self.sections.len() > SECTIONS_MAX {
            return wrong(format!("there can be at most {SECTIONS_MAX}"));
        }
        let (mut ids, mut rooms) = (BTreeSet::new(), BTreeSet::new());
        for RoomSection { id, rooms: of_section, .. } in &self.sections {
            let is_plain = id.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'));
            if !is_plain || !(1..=ID_BYTES_MAX).contains(&id.len()) {
                return wrong(format!("an `id` has 1 to {ID_BYTES_MAX} ASCII letters, digits, `-` and `_`"));
            }
            if !ids.insert(id) {
                return wrong(format!("two have the id `{id}`"));
            }
            if let Some(room) = of_section.iter().find(|room| !rooms.insert(**room)) {
                return wrong(format!("the room {room} is listed twice"));
            }
        }
        if rooms.len() > ROOMS_MAX {
            return wrong(format!("together they can have at most {ROOMS_MAX} rooms"));
        }
        Ok(())
    }
}
