//! A room as one user sees it, alone or in a list. It is made in three steps, each at the rows that it needs: those of the room,
//! the user's settings for it, and the accounts that it names.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures_util::TryStreamExt;
use madang_actors::session::views::{OwnMembership, RoomView};
use madang_cluster::{Freshness, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{MemberState, RoomRow, UserRoomRow, UserRow};
use madang_rules::event::RoomEvent;
use serde::{Deserialize, Serialize};

use super::readers::{Completeness, ShardReaders};
use super::rooms::summary;
use super::views::{key_and_custom, profile_from, profile_of_id};
use super::{ServiceError, json_size};
use crate::lookups::lookup;

/// A view with all that the room's own shard knows.
#[derive(Serialize, Deserialize)]
pub(crate) struct RoomPart {
    view: RoomView,
    /// The users whose names it still lacks.
    named: Vec<(UserId, NamedAs)>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum NamedAs {
    Peer,
    InTitle,
}

lookup!(ROOM_PARTS version 1 (readers, user: UserId, room: RoomId) -> Option<RoomPart> {
    match readers.room_part(user, room).await {
        Err(ServiceError::NoRoom(_)) => Ok(None),
        part => part.map(Some),
    }
});

lookup!(LIST_ENTRIES version 1 (readers, (): (), (user, room): (UserId, RoomId)) -> Option<UserRoomRow> {
    Ok(readers.of_user(user).await?.user_room(user, room).await?)
});

lookup!(NAMED_ACCOUNTS version 1 (readers, (): (), (user, named): (UserId, NamedAs)) -> (Option<UserRow>, Completeness) {
    Ok(match named {
        NamedAs::Peer => (readers.of_user(user).await?.user(user).await?, Completeness::Current),
        NamedAs::InTitle => {
            summary::account_of(readers.cluster(), user).await.unwrap_or((None, Completeness::Partial))
        }
    })
});

impl ShardReaders {
    /// The room as `user` sees it. Errors: [`ServiceError::NoRoom`], also for a room that the user may not see.
    pub(crate) async fn room(&self, user: &UserId, room: &RoomId) -> Result<RoomView, ServiceError> {
        let mut part = self.room_part(user, room).await?;
        if let Some(my) = &mut part.view.my {
            my.set_from(self.of_user(user).await?.user_room(user, room).await?);
        }
        self.add_names(user, vec![&mut part]).await?;
        Ok(part.view)
    }

    /// The same for a list, until the views have `bytes_max`, and the number of ids that were used. Rooms that the user may
    /// not see and those of unavailable shards are left out.
    pub(super) async fn listed_rooms(
        &self,
        user: &UserId,
        ids: Vec<RoomId>,
        bytes_max: usize,
    ) -> Result<(Vec<RoomView>, usize), ServiceError> {
        let size = |part: &Option<RoomPart>| part.as_ref().map_or(0, |part| json_size::room(&part.view));
        self.share_blocks_of(user).await;
        let (mut found, mut parts, mut bytes) = (self.look_up(&ROOM_PARTS, user, ids), Vec::new(), 0);
        while bytes < bytes_max
            && let Some((_, part)) = found.try_next().await?
        {
            let part = part.flatten();
            bytes += size(&part);
            parts.push(part);
        }
        drop(found);
        let is_own = |part: &&mut Option<RoomPart>| part.as_ref().is_some_and(|part| part.view.my.is_some());
        let own: Vec<_> = parts.iter_mut().filter(is_own).collect();
        let keys: Vec<_> =
            own.iter().flat_map(|part| part.iter()).map(|part| (user.clone(), part.view.room)).collect();
        for (part, (_, entry)) in own.into_iter().zip(self.look_up_all(&LIST_ENTRIES, &(), keys).await?) {
            match (part.as_mut().and_then(|part| part.view.my.as_mut()), entry) {
                (Some(my), Some(entry)) => my.set_from(entry),
                _ => *part = None,
            }
        }
        self.add_names(user, parts.iter_mut().flatten().collect()).await?;
        // With the names, the page may be full earlier.
        let before = parts.iter().scan(0, |bytes, part| Some(std::mem::replace(bytes, *bytes + size(part))));
        let taken = before.take_while(|bytes| *bytes < bytes_max).count();
        Ok((parts.into_iter().take(taken).flatten().map(|part| part.view).collect(), taken))
    }

    async fn room_part(&self, user: &UserId, room: &RoomId) -> Result<RoomPart, ServiceError> {
        let reader = self.of_room(room).await?;
        let (head, member_row) = self.visible_room(user, room).await?;
        if user.is_server() {
            let last = newest_message(reader, room, &head).await?;
            return Ok(RoomPart {
                view: RoomView { last, ..self.room_for_server(room).await? },
                named: Vec::new(),
            });
        }
        let my = match member_row {
            Some(row) => Some(OwnMembership::new(&row, self.count_unread(user, room, &head, &row).await?)),
            None => None,
        };
        let inside = my.as_ref().is_some_and(|my| my.state == MemberState::Joined);
        let last = if inside { newest_message(reader, room, &head).await? } else { None };
        let last_in_room = match &last {
            Some(last) => summary::last_in_room(reader, &head, last).await?,
            None => None,
        };
        let (first, (key, custom)) = match my {
            Some(_) => (
                summary::named_members(reader, (room, &head)).await?,
                key_and_custom(reader, room, &head).await?,
            ),
            None => Default::default(),
        };
        let in_title =
            summary::others_among(&first, user).into_iter().map(|other| (other.clone(), NamedAs::InTitle));
        let peer = head.pair.iter().map(|(a, b)| (if a == user { b } else { a }.clone(), NamedAs::Peer));
        let named = in_title.chain(peer).collect();
        let (kept, freshness) = (self.default_retention().in_room(head.retention.own), reader.freshness());
        let (room, default_title, peer) = (*room, None, None);
        let view = RoomView {
            room,
            key,
            custom,
            head,
            default_title,
            kept,
            last,
            last_in_room,
            my,
            peer,
            freshness,
        };
        Ok(RoomPart { view, named })
    }

    /// Adds the peers and the default titles, and says of each view whether it may be outdated.
    async fn add_names(&self, user: &UserId, parts: Vec<&mut RoomPart>) -> Result<(), ServiceError> {
        let named: BTreeSet<_> = parts.iter().flat_map(|part| part.named.clone()).collect();
        let accounts: BTreeMap<_, _> =
            self.look_up_all(&NAMED_ACCOUNTS, &(), named).await?.into_iter().collect();
        for RoomPart { view, named } in parts {
            let (mut names, mut of_title) = (Vec::new(), Completeness::Current);
            for key @ (other, named_as) in &*named {
                match (named_as, accounts.get(key).cloned().flatten()) {
                    (NamedAs::Peer, Some((row, _))) => view.peer = Some(profile_from(other, row)?),
                    (NamedAs::Peer, None) => view.peer = Some(profile_of_id(other)),
                    (NamedAs::InTitle, account) => {
                        let (row, of_row) = account.unwrap_or((None, Completeness::Partial));
                        names.push((other, row.map(|row| row.display_name)));
                        of_title = of_title.max(of_row);
                    }
                }
            }
            view.default_title = summary::joined_names(&view.head, names);
            self.note(of_title);
            let users = std::iter::once(user).chain(view.peer.as_ref().map(|peer| &peer.user));
            let shards = users.map(|user| self.shard_of_user(user)).chain([self.shard_of(&view.room)]);
            if of_title.is_stale() || self.freshness_of(shards) == Freshness::Stale {
                view.freshness = Freshness::Stale;
            }
        }
        Ok(())
    }
}

async fn newest_message(
    reader: &ShardReader,
    room: &RoomId,
    room_row: &RoomRow,
) -> Result<Option<Arc<RoomEvent>>, ServiceError> {
    if room_row.last_message_seq == 0 {
        return Ok(None);
    }
    Ok(reader.event(room, room_row.last_message_seq).await?)
}
