//! Reads all members of a room. Whoever looks for members of a certain kind goes on until they are found or there are no
//! more pages: the first members by name say nothing about the others.

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberRow, MemberState};

/// Rows of members, joined or invited, that are read at once.
pub(crate) const MEMBERS_AT_ONCE: usize = 500;

/// The joined members of a room by user id, page by page.
pub(crate) struct MemberPages<'a> {
    reader: &'a ShardReader,
    room: RoomId,
    rest: Rest,
}

/// What is still to be read.
enum Rest {
    /// The members after this one, or all.
    After(Option<UserId>),
    /// Those of these users who are members.
    Among(std::vec::IntoIter<UserId>),
    Nobody,
}

impl<'a> MemberPages<'a> {
    /// All who have joined. Reads a row for each member and each invited user.
    pub(crate) fn all(reader: &'a ShardReader, room: RoomId) -> Self {
        Self { reader, room, rest: Rest::After(None) }
    }

    /// Those of `users` who have joined. Reads a row for each of these users.
    pub(crate) fn among(reader: &'a ShardReader, room: RoomId, mut users: Vec<UserId>) -> Self {
        users.sort_unstable();
        Self { reader, room, rest: Rest::Among(users.into_iter()) }
    }

    /// The next page, which may be empty; `None`: there are no more.
    pub(crate) async fn next_page(&mut self) -> Result<Option<Vec<(UserId, MemberRow)>>, ClusterError> {
        let mut rows = match &mut self.rest {
            Rest::After(after) => {
                let rows = self.reader.members(&self.room, "", after.as_ref(), MEMBERS_AT_ONCE).await?;
                let last = rows.get(MEMBERS_AT_ONCE - 1);
                self.rest = last.map_or(Rest::Nobody, |(user, _)| Rest::After(Some(user.clone())));
                rows
            }
            Rest::Among(users) if users.len() > 0 => {
                let some = users.by_ref().take(MEMBERS_AT_ONCE).collect();
                self.reader.members_among(&self.room, some).await?
            }
            Rest::Among(_) | Rest::Nobody => return Ok(None),
        };
        rows.retain(|(_, row)| row.state == MemberState::Joined);
        Ok(Some(rows))
    }
}
