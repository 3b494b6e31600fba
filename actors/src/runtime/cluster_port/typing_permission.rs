//! Decides whether a user may send typing notices to a room. Notices are not in the log, so no replicated
//! state machine decides this. The rules follow the current rows of the room's shard on its leader.

use madang_cluster::{ClusterError, ShardReader};
use madang_model::id::{RoomId, UserId};
use madang_model::row::{
    Blocked, DirectBlocksRow, Feature, MemberRow, MemberState, Right, RoomKind, RoomLife, RoomRow,
};
use madang_rules::command::Refusal;
use madang_rules::direct_room::blocks_room;

/// Whether a user may send typing notices to a room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TypingPermission {
    /// The user may.
    Member {
        /// How many members have joined the room.
        members: u64,
    },
    /// The user may not.
    Refused(Refusal),
}

/// Checks the rows of the room's shard.
pub(super) async fn typing_permission(
    reader: &ShardReader,
    room: &RoomId,
    user: &UserId,
    now_ms: u64,
) -> Result<TypingPermission, ClusterError> {
    let Some(head) = reader.room(room).await? else { return Ok(TypingPermission::Refused(Refusal::NoRoom)) };
    let member = reader.member(room, user).await?;
    let pair = match head.kind {
        RoomKind::Direct => reader.direct_blocks(&blocks_room(room, &head)).await?.unwrap_or_default(),
        RoomKind::Group | RoomKind::Open => DirectBlocksRow::default(),
    };
    Ok(match check(&head, member.as_ref(), &pair, now_ms) {
        Ok(()) => TypingPermission::Member { members: head.joined },
        Err(refusal) => TypingPermission::Refused(refusal),
    })
}

/// Only users who may send messages may send typing notices.
fn check(
    head: &RoomRow,
    member: Option<&MemberRow>,
    pair: &DirectBlocksRow,
    now_ms: u64,
) -> Result<(), Refusal> {
    let me = match member {
        Some(me) if me.state == MemberState::Joined => me,
        // A user who may not see the room must not learn that it exists.
        None if head.kind != RoomKind::Open => return Err(Refusal::NoRoom),
        _ => return Err(Refusal::NotMember),
    };
    if head.life != RoomLife::Live {
        return Err(Refusal::Archived);
    }
    if !head.features.has(Feature::Typing) {
        return Err(Refusal::FeatureOff);
    }
    if [pair.lesser.0, pair.greater.0].contains(&Blocked::Yes) {
        return Err(Refusal::Private);
    }
    if me.role < head.rights.least(Right::Send) {
        return Err(Refusal::Forbidden);
    }
    if me.muted.holds(now_ms) {
        return Err(Refusal::Muted { retry_after_ms: me.muted.remaining_ms(now_ms) });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use madang_model::row::{Role, Switch, Until};

    use super::*;

    const NOW_MS: u64 = 1_000;

    fn member(role: Role) -> MemberRow {
        MemberRow::new(MemberState::Joined, role, 0, 0)
    }

    fn group() -> RoomRow {
        RoomRow::new(RoomKind::Group, String::new(), String::new(), 0)
    }

    fn checked(head: &RoomRow, member: Option<&MemberRow>) -> Result<(), Refusal> {
        check(head, member, &DirectBlocksRow::default(), NOW_MS)
    }

    #[test]
    fn members_who_may_write_may_say_that_they_type() {
        let (group, me) = (group(), member(Role::Member));
        assert_eq!(checked(&group, Some(&me)), Ok(()));
        let invited = MemberRow { state: MemberState::Invited, ..me.clone() };
        assert_eq!(checked(&group, Some(&invited)), Err(Refusal::NotMember));
        assert_eq!(checked(&group, None), Err(Refusal::NoRoom));
        let open = RoomRow { kind: RoomKind::Open, ..group.clone() };
        assert_eq!(checked(&open, None), Err(Refusal::NotMember));
        let muted = MemberRow { muted: Until(NOW_MS + 5), ..me.clone() };
        assert_eq!(checked(&group, Some(&muted)), Err(Refusal::Muted { retry_after_ms: Some(5) }));
        let archived = RoomRow { life: RoomLife::Archived, ..group.clone() };
        assert_eq!(checked(&archived, Some(&me)), Err(Refusal::Archived));
        let mut without = group;
        without.features.set(Feature::Typing, Switch::Off);
        assert_eq!(checked(&without, Some(&me)), Err(Refusal::FeatureOff));
    }

    #[test]
    fn two_of_whom_one_blocks_the_other_do_not_see_each_other_type() {
        let (direct, me) = (RoomRow { kind: RoomKind::Direct, ..group() }, member(Role::Member));
        let pair = DirectBlocksRow { greater: (Blocked::Yes, 1), ..DirectBlocksRow::default() };
        assert_eq!(check(&direct, Some(&me), &pair, NOW_MS), Err(Refusal::Private));
        assert_eq!(check(&direct, Some(&me), &DirectBlocksRow::default(), NOW_MS), Ok(()));
    }
}
