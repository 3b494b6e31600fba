//! A room's members: all of them by id, or those that a search finds.
//!
//! In small rooms a search reads all members. In larger ones it uses the walk in `search.rs`, which returns
//! the same order, so that a room may grow between two pages.

mod search;
#[cfg(test)]
mod search_tests;

use std::collections::HashMap;

use futures_util::TryStreamExt;
use madang_actors::presence::{Availability, VisiblePresence};
use madang_actors::session::views::ProfileView;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{Feature, MemberRow, RoomKind};
use madang_protocol::Operation;
use madang_protocol::rooms::{Member, Members, MembersPage};
use madang_protocol::rows::{muted_until_ms, picture_path};
use madang_rules::command::Refusal;

use crate::lookups::lookup;
use crate::service::caller::Caller;
use crate::service::people::search::{FIRST_NAMES, NameIndex};
use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError, page_cursor, responses};
use search::{MatchPage, Portion, Walk, WalkBounds, WalkRequest};

pub(in crate::service) use search::FoundBy;

/// Up to this many members, including invited users, a search reads all of them.
const LOOKED_AT_MAX: usize = 200;
/// In larger rooms a page asks each shard four times at most. If hardly any user with such a name is a
/// member, the page ends after about a thousand names.
const BOUNDS: WalkBounds = WalkBounds { at_once: 256, of_each_min: 8, enough: 1_024 };

impl Service {
    /// A room's members by user id, including invited users. Only members may call it. With `search`: first
    /// the members whose id begins with it, by id, then those for whom one of the first words of the display
    /// name does, by name.
    pub async fn members(&self, caller: &Caller, request: MembersPage) -> Result<Members, ServiceError> {
        let (room, next) = (request.room, request.next.as_deref());
        let limit = Operation::Members.page_items(request.limit);
        let readers = self.readers();
        let (room_row, member_row) = readers.visible_room(&caller.user, &room).await?;
        member_row.ok_or(Refusal::NotMember)?;
        // Sharing an open room shows no profile to somebody who may not find people.
        let hides_profiles = room_row.kind == RoomKind::Open && self.is_confined(caller).await?;
        let (rows, next) = match request.search.map(|search| self.search_text(search.as_str())) {
            None => readers.roll(&room, limit, next).await?,
            // An empty search finds nobody.
            Some(prefix) if prefix.is_empty() => (Vec::new(), None),
            // The cursor of a walk through all names would show those of strangers. So only ids are searched.
            Some(prefix)
                if hides_profiles
                    || (room_row.joined + room_row.invited > LOOKED_AT_MAX as u64
                        && self.is_confined(caller).await?) =>
            {
                let after = page_cursor::parse::<UserId>(next)?;
                let mut rows =
                    readers.of_room(&room).await?.members(&room, &prefix, after.as_ref(), limit + 1).await?;
                let next = page_cursor::cut(&mut rows, limit, |(user, _)| user.clone());
                (rows, next)
            }
            Some(prefix) => {
                let after = page_cursor::parse_found(next, &prefix)?;
                let (rows, next) = if room_row.joined + room_row.invited <= LOOKED_AT_MAX as u64 {
                    readers.called(&room, &prefix, after, limit).await?
                } else {
                    let shards = readers.shards().count();
                    self.walk(&readers, &room, Walk::new(prefix, after, limit, shards, BOUNDS)).await?
                };
                (rows, next.as_ref().map(page_cursor::text))
            }
        };
        let users: Vec<UserId> = rows.iter().map(|(user, _)| user.clone()).collect();
        let shown = if room_row.features.has(Feature::Presence) && !hides_profiles {
            self.shown(caller, &readers, &users).await?
        } else {
            vec![VisiblePresence::hidden(); users.len()]
        };
        let mut profiles = readers.profiles_or_ids(users).await?;
        if hides_profiles {
            for ((user, row), profile) in rows.iter().zip(&mut profiles) {
                profile.display_name = row.name().map_or_else(|| user.to_string(), |name| name.text);
                profile.picture = None;
            }
        }
        let member =
            |(((user, row), shown), profile): (((UserId, MemberRow), VisiblePresence), ProfileView)| Member {
                picture: picture_path(&user, profile.picture),
                user,
                display_name: profile.display_name,
                deleted: profile.deleted,
                nickname: row.nickname.map(|nickname| nickname.text),
                bot: profile.bot_owner.is_some(),
                role: row.role.into(),
                state: row.state.into(),
                muted_until_ms: muted_until_ms(row.muted),
                online: shown.state != Availability::Offline,
                presence: responses::availability(shown.state),
            };
        let members = rows.into_iter().zip(shown).zip(profiles).map(member).collect();
        let (stale, partial) = readers.stale_and_partial();
        Ok(Members { members, next, stale, partial })
    }
}

impl Service {
    /// A page of a search through the names in all shards.
    async fn walk(
        &self,
        readers: &ShardReaders,
        room: &RoomId,
        mut walk: Walk,
    ) -> Result<MatchPage, ServiceError> {
        while let Some(request) = walk.next_request() {
            match request {
                WalkRequest::Ids { after, limit } => {
                    let reader = readers.of_room(room).await?;
                    walk.take_ids(reader.members(room, walk.prefix(), after.as_ref(), limit).await?);
                }
                WalkRequest::Names { after, of_each } => {
                    let asked = (NameIndex::All, walk.prefix().to_owned());
                    let reads = readers.shards().map(|shard| (shard, (after.clone(), of_each)));
                    let answers = readers.look_up_available(&FIRST_NAMES, &asked, reads).await?;
                    let portion = walk.take_names(answers);
                    readers.meet(room, portion, &mut walk).await?;
                }
            }
        }
        Ok(walk.page())
    }
}

lookup! {
    /// The normalized texts under which a search finds a user.
    SEARCH_NAMES version 1 (readers, (): (), user: UserId) -> Vec<String> {
        Ok(readers.of_user(user).await?.people(user).await?.map(|row| row.names).unwrap_or_default())
    }
}

impl ShardReaders {
    /// All members, by id.
    pub(in crate::service) async fn roll(
        &self,
        room: &RoomId,
        limit: usize,
        next: Option<&str>,
    ) -> Result<(Vec<(UserId, MemberRow)>, Option<String>), ServiceError> {
        let after = page_cursor::parse::<UserId>(next)?;
        let mut rows = self.of_room(room).await?.members(room, "", after.as_ref(), limit + 1).await?;
        let next = page_cursor::cut(&mut rows, limit, |(user, _)| user.clone());
        Ok((rows, next))
    }

    /// A page of a search in a small room. Names are stored in their users' shards, so this reads all
    /// members.
    async fn called(
        &self,
        room: &RoomId,
        prefix: &str,
        after: Option<FoundBy>,
        limit: usize,
    ) -> Result<MatchPage, ServiceError> {
        let rows = self.of_room(room).await?.members(room, "", None, LOOKED_AT_MAX).await?;
        let names = self.look_up_all(&SEARCH_NAMES, &(), rows.iter().map(|(user, _)| user.clone())).await?;
        let found = rows.into_iter().zip(names).filter_map(|((user, row), (_, names))| {
            Some((FoundBy::of(prefix, &user, &names.unwrap_or_default())?, row))
        });
        Ok(search::page_of(found.collect(), after.as_ref(), limit))
    }

    /// Finds the room's members among these names, until the page is full.
    async fn meet(&self, room: &RoomId, portion: Portion, walk: &mut Walk) -> Result<(), ServiceError> {
        let Portion { names, end } = portion;
        let users = names.iter().map(|(_, user)| user.clone()).collect();
        let rows = self.of_room(room).await?.members_among(room, users).await?;
        let rows: HashMap<UserId, MemberRow> = rows.into_iter().collect();
        let members: Vec<_> =
            names.into_iter().filter_map(|name| Some((rows.get(&name.1)?.clone(), name))).collect();
        let mut names = self.look_up(&SEARCH_NAMES, &(), members.iter().map(|(_, name)| name.1.clone()));
        for (row, name) in members {
            // The rest belongs to the next page.
            if walk.is_full() {
                return Ok(());
            }
            walk.meet(name, row, &names.try_next().await?.and_then(|(_, names)| names).unwrap_or_default());
        }
        walk.pass(end);
        Ok(())
    }
}
