//! Messages about presence between nodes, as MessagePack. The number of a variant (its serde name) and the
//! order of fields never change.

use madang_model::id::{RoomId, SessionId, ShardId, UserId};
use serde::{Deserialize, Serialize};

use super::observed::ObservedChange;
use crate::session::views::{Attention, VisiblePresence};

/// From one node to another. A message is acknowledged before the next one is sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum PresenceUpdate {
    /// From a home: the sender is the shard's home, with this epoch. All that it knows follows.
    #[serde(rename = "1")]
    Home(ShardId, u64),
    /// From a home: the state of these users.
    #[serde(rename = "2")]
    Published(ShardId, u64, Vec<(UserId, VisiblePresence)>),
    /// From a home: it is settled. Users whom it has not published are offline.
    #[serde(rename = "3")]
    Settled(ShardId, u64),
    /// From a home: all that it knows so far was sent.
    #[serde(rename = "9")]
    Known(ShardId, u64),
    /// To the home of this epoch, before the list of connected users: these users were online according to
    /// earlier homes.
    #[serde(rename = "10")]
    Remembered(ShardId, u64, Vec<(UserId, Attention)>),
    /// To the home of this epoch: a list of all users who are connected to the sender follows.
    #[serde(rename = "4")]
    Begin(ShardId, u64),
    /// To the home: these users are connected to the sender; `None`: not any more.
    #[serde(rename = "5")]
    Connected(ShardId, u64, Vec<(UserId, Option<Attention>)>),
    /// To the home: the list is complete.
    #[serde(rename = "6")]
    End(ShardId, u64),
    /// From a node with homes, now and then: its homes and their epochs.
    #[serde(rename = "8")]
    Still(Vec<(ShardId, u64)>),
    /// From any node: a session, if it is connected to the receiver, reports whether its user is active.
    #[serde(rename = "7")]
    Attend(UserId, SessionId, Attention),
    /// From any node, first in each message once a shard has been split: there are at least so many shards.
    #[serde(rename = "11")]
    Shards(u16),
    /// From any node: all shards of which it has no table. It may also have missed changes.
    #[serde(rename = "240")]
    MissingTables(Vec<ShardId>),
    /// From a home to a holder of the rooms and users in it, and from there to the nodes that pull their events.
    #[serde(rename = "241")]
    Observed(ObservedChange),
    /// From a node without their table, last in its message: what do others see of these users?
    #[serde(rename = "242")]
    Shown(Vec<UserId>),
    /// Like `Published`, for changes that the home announces itself.
    #[serde(rename = "243")]
    Announced(ShardId, u64, Vec<(UserId, VisiblePresence)>),
    /// To the home, before the `Connected` by which these users turn idle or leave: when they were last active on the
    /// sender, in the cluster's time. Only with `Since::ReportedActivity`.
    #[serde(rename = "12")]
    LastActive(Vec<(UserId, u64)>),
}

/// To the leader of a shard, in a list: what the announcement of a change needs from there.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum ListenerQuery {
    /// Does this room have presence switched on, and at most so many members? Who pulls its events?
    #[serde(rename = "1")]
    Room(RoomId, u64),
    /// Who pulls the events of this user?
    #[serde(rename = "2")]
    Contact(UserId),
    /// Which bots does this user have?
    #[serde(rename = "3")]
    Bots(UserId),
}

/// The response to one of these queries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ListenerResponse {
    /// These nodes may have listeners, besides the holders of the shard.
    #[serde(rename = "1")]
    Nodes(Vec<u64>),
    /// The room shows no presence.
    #[serde(rename = "2")]
    NotShown,
    #[serde(rename = "3")]
    Bots(Vec<UserId>),
    /// The room cannot be read now.
    #[serde(rename = "4")]
    Unknown,
}

/// The response to such a message.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PresenceReply {
    /// What was refused.
    pub(super) refused: Vec<Refused>,
    /// The response to [`PresenceUpdate::Shown`], in its order; `None`: offline. Empty if this node lacks a table too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) shown: Vec<Option<VisiblePresence>>,
}

/// What was refused, and why.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Refused {
    /// The receiver does not accept the sender as the shard's home.
    #[serde(rename = "1")]
    NotTheHome(ShardId),
    /// The receiver is not the shard's home of this epoch.
    #[serde(rename = "2")]
    NoHomeHere(ShardId, u64),
}

#[cfg(test)]
mod tests {
    use madang_model::row::Status;

    use super::*;
    use crate::presence::observed::ChangeKind;
    use crate::runtime::wire::{check, read};
    use crate::session::views::Availability;
    use crate::tests::fake_cluster::user;

    #[test]
    fn news_between_nodes_never_change() {
        let (jun, shard) = (user("jun"), ShardId(3));
        let status = Some(Status { text: "t".into(), emoji: "e".into(), expires_ms: Some(9) });
        let shown = VisiblePresence {
            state: Availability::Idle,
            status: status.map(Box::new),
            last_active_ms: Some(8),
        };
        check(&PresenceUpdate::Home(shard, 7), "81a131920307");
        check(
            &PresenceUpdate::Published(shard, 7, vec![(jun.clone(), shown)]),
            "81a1329303079192a36a756e93a13293a174a1650908",
        );
        check(&PresenceUpdate::Settled(shard, 7), "81a133920307");
        check(&PresenceUpdate::Known(shard, 7), "81a139920307");
        check(&PresenceUpdate::Begin(shard, 7), "81a134920307");
        let remembered = vec![(jun.clone(), Attention::Away)];
        check(&PresenceUpdate::Remembered(shard, 7, remembered), "81a231309303079192a36a756ea131");
        let reports = vec![(jun.clone(), Some(Attention::Active)), (jun.clone(), None)];
        check(&PresenceUpdate::Connected(shard, 7, reports), "81a1359303079292a36a756ea13292a36a756ec0");
        check(&PresenceUpdate::End(shard, 7), "81a136920307");
        let id = "01".repeat(16);
        check(
            &PresenceUpdate::Attend(jun, SessionId([1; 16]), Attention::Away),
            &format!("81a13793a36a756ec410{id}a131"),
        );
        check(&PresenceUpdate::Still(vec![(shard, 7)]), "81a13891920307");
        check(&PresenceUpdate::LastActive(vec![(user("jun"), 8)]), "81a231329192a36a756e08");
        check(&PresenceUpdate::Shards(6), "81a2313106");
        let refused = vec![Refused::NotTheHome(shard), Refused::NoHomeHere(shard, 7)];
        check(&PresenceReply { refused, shown: Vec::new() }, "919281a1310381a132920307");
    }

    #[test]
    fn messages_for_nodes_without_tables_never_change() {
        check(&PresenceUpdate::MissingTables(vec![ShardId(3)]), "81a33234309103");
        let change = ObservedChange {
            user: user("jun"),
            shown: VisiblePresence::default(),
            rooms: vec![RoomId([1; 16])],
            users: vec![user("ana")],
            except: vec![user("bob")],
            passed_on: true,
            kind: ChangeKind::ForTableless,
        };
        let room = "01".repeat(16);
        check(
            &ObservedChange { kind: ChangeKind::AfterBlock, ..change.clone() },
            &format!("97a36a756e93a131c0c091c410{room}91a3616e6191a3626f62c3a133"),
        );
        check(
            &PresenceUpdate::Observed(change),
            &format!("81a332343196a36a756e93a131c0c091c410{room}91a3616e6191a3626f62c3"),
        );
        check(&PresenceUpdate::Shown(vec![user("jun")]), "81a332343291a36a756e");
        let shown = vec![None, Some(VisiblePresence::default())];
        check(&PresenceReply { refused: Vec::new(), shown }, "929092c093a131c0c0");
    }

    #[test]
    fn announcements_never_change() {
        let states = vec![(user("jun"), VisiblePresence::default())];
        check(&PresenceUpdate::Announced(ShardId(3), 7, states), "81a33234339303079192a36a756e93a131c0c0");
        let queries = vec![
            ListenerQuery::Room(RoomId([1; 16]), 9),
            ListenerQuery::Contact(user("jun")),
            ListenerQuery::Bots(user("jun")),
        ];
        check(&queries, &format!("9381a13192c410{}0981a132a36a756e81a133a36a756e", "01".repeat(16)));
        use ListenerResponse::{Bots, Nodes, NotShown, Unknown};
        check(
            &vec![Nodes(vec![5]), NotShown, Bots(vec![user("jun")]), Unknown],
            "9481a1319105a13281a13391a36a756ea134",
        );
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<Vec<PresenceUpdate>>(&bytes);
            let _ = read::<PresenceReply>(&bytes);
            let _ = read::<Vec<ListenerQuery>>(&bytes);
        }
    }
}
