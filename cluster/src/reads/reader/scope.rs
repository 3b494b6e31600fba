//! Whose rows a query reads, so that a reader notices when a split has given them to another shard.

use madang_model::id::{RoomId, ShardId};
use madang_rules::slots::{Slot, SlotMap};

use super::contacts::ContactsQuery;
use super::files::FilesQuery;
use super::notifications::NotificationsQuery;
use super::query::Query;
use super::rooms::RoomsQuery;
use super::staff::StaffQuery;
use super::unread::UnreadQuery;
use super::votes::VotesQuery;
use super::webhooks::WebhooksQuery;

/// Whose rows a query reads.
pub(super) enum QueryScope {
    /// Those of one room, of one user, or of the staff.
    One(Slot),
    /// Those of these rooms, of which there is at least one.
    Rooms(Vec<RoomId>),
    /// Those of the whole shard.
    Shard,
}

/// Who has the answer to a query.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum QueryPlace {
    /// The shard that was asked.
    Here,
    /// This other shard.
    Moved(ShardId),
    /// The shard that was asked has only a part of it.
    Divided,
}

impl QueryScope {
    /// Who has the answer `now`, if `shard` was chosen by the map `before`.
    pub(super) fn place(&self, shard: ShardId, before: SlotMap, now: SlotMap) -> QueryPlace {
        match self {
            Self::One(slot) if now.of_slot(*slot) != shard => QueryPlace::Moved(now.of_slot(*slot)),
            Self::Rooms(rooms) if rooms.iter().any(|room| now.of_room(room) != shard) => QueryPlace::Divided,
            Self::Shard if now.range(shard) != before.range(shard) => QueryPlace::Divided,
            _ => QueryPlace::Here,
        }
    }

    fn of_rooms(rooms: Vec<RoomId>) -> Self {
        if rooms.is_empty() { Self::Shard } else { Self::Rooms(rooms) }
    }
}

impl Query {
    pub(super) fn scope(&self) -> QueryScope {
        match self {
            Self::Room(room)
            | Self::Member(room, _)
            | Self::Events { room, .. }
            | Self::Event { room, .. }
            | Self::EventsAt { room, .. }
            | Self::Thread { room, .. }
            | Self::Reactions { room, .. }
            | Self::MyReactions { room, .. }
            | Self::Pins(room)
            | Self::Versions { room, .. }
            | Self::Pair(room)
            | Self::Files(FilesQuery::File(room, _) | FilesQuery::RoomPicture(room))
            | Self::Unread(UnreadQuery::Messages(room, ..) | UnreadQuery::NewestReplies(room, _))
            | Self::Webhooks(WebhooksQuery::OfRoom(room) | WebhooksQuery::Target(room, _))
            | Self::Votes(
                VotesQuery::Own { room, .. }
                | VotesQuery::InPoll { room, .. }
                | VotesQuery::Polls { room, .. },
            ) => QueryScope::One(Slot::of_room(room)),
            Self::User(user)
            | Self::Session(user, _)
            | Self::UserRooms(user)
            | Self::UserRoom(user, _)
            | Self::GoneBefore(user)
            | Self::Mentions { user, .. }
            | Self::Saved(user)
            | Self::Presence(user)
            | Self::AccountIdentity(user)
            | Self::Files(FilesQuery::BytesOfUser(user) | FilesQuery::Picture(user))
            | Self::Notifications(
                NotificationsQuery::Callee { user, .. } | NotificationsQuery::Inbox(user),
            )
            | Self::Webhooks(WebhooksQuery::Bots(user) | WebhooksQuery::BotSuspensions(user)) => {
                QueryScope::One(Slot::of_user(user))
            }
            Self::Identity(identity) => QueryScope::One(Slot::of_identity(identity)),
            Self::Heads(rooms) | Self::Tails(rooms) => QueryScope::of_rooms(rooms.clone()),
            Self::Rooms(query) => of_rooms_query(query),
            Self::People(query) => of_contacts_query(query),
            Self::Servers(query) => query.scope(),
            Self::OwnWebhooks(query) => QueryScope::One(query.slot()),
            Self::Files(
                FilesQuery::All { .. }
                | FilesQuery::Bytes
                | FilesQuery::Pictures { .. }
                | FilesQuery::RoomPictures { .. },
            )
            | Self::Notifications(NotificationsQuery::Queue { .. } | NotificationsQuery::Noticed)
            | Self::Webhooks(WebhooksQuery::Targets { .. })
            | Self::Safety(StaffQuery::Audit { .. }) => QueryScope::Shard,
            Self::Safety(_) => QueryScope::One(Slot::of_staff()),
        }
    }
}

fn of_rooms_query(query: &RoomsQuery) -> QueryScope {
    match query {
        RoomsQuery::Members { room, .. }
        | RoomsQuery::Ban(room, _)
        | RoomsQuery::Bans { room, .. }
        | RoomsQuery::Links(room)
        | RoomsQuery::Sent(room, ..)
        | RoomsQuery::MembersAmong(room, _)
        | RoomsQuery::Sends { room, .. } => QueryScope::One(Slot::of_room(room)),
        RoomsQuery::Activity(rooms) => QueryScope::of_rooms(rooms.clone()),
        RoomsQuery::Left(_, rooms) => QueryScope::of_rooms(rooms.iter().map(|(room, _)| *room).collect()),
        RoomsQuery::Directory { .. } | RoomsQuery::All { .. } | RoomsQuery::Shared { .. } => {
            QueryScope::Shard
        }
    }
}

fn of_contacts_query(query: &ContactsQuery) -> QueryScope {
    match query {
        ContactsQuery::Contact(user, _)
        | ContactsQuery::Contacts { user, .. }
        | ContactsQuery::Block(user, _)
        | ContactsQuery::Blocks { user, .. }
        | ContactsQuery::People(user) => QueryScope::One(Slot::of_user(user)),
        ContactsQuery::Names { .. }
        | ContactsQuery::AllNames { .. }
        | ContactsQuery::DeletedAccounts { .. }
        | ContactsQuery::NeverIn { .. } => QueryScope::Shard,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_of_one_room_follows_it_and_a_read_of_more_notices_the_split() {
        let (before, now) = (SlotMap::new(2), SlotMap::new(2).with_shards(3));
        let room_in =
            |shard| (0..=u8::MAX).map(|byte| RoomId([byte; 16])).find(|room| now.of_room(room).0 == shard);
        let (kept, given) = (room_in(0).unwrap(), room_in(2).unwrap());
        let place = |query: Query, shard, before| query.scope().place(ShardId(shard), before, now);
        assert_eq!(place(Query::Room(kept), 0, before), QueryPlace::Here);
        assert_eq!(place(Query::Room(given), 0, now), QueryPlace::Moved(ShardId(2)));
        assert_eq!(place(Query::Tails(vec![kept]), 0, before), QueryPlace::Here);
        assert_eq!(place(Query::Tails(vec![kept, given]), 0, now), QueryPlace::Divided);
        assert_eq!(place(Query::Tails(Vec::new()), 0, before), QueryPlace::Divided);
        assert_eq!(place(Query::Tails(Vec::new()), 0, now), QueryPlace::Here);
        assert_eq!(place(Query::Tails(Vec::new()), 1, before), QueryPlace::Here);
    }
}
