//! The members of a room who have chosen to be notified of all its messages. Their own shards decide that. With this copy, a
//! message in a large room costs nothing for the other members.

use madang_model::StorageError;
use madang_model::id::{RoomId, UserId};
use madang_model::row::{RoomLife, RoomRow, SubscriberRow, table};

use crate::command_scope::CommandScope;

/// Stores a member's choice, unless the stored one is newer.
pub(crate) fn apply(
    scope: &mut CommandScope<'_, '_>,
    (room, user): (&RoomId, &UserId),
    now: SubscriberRow,
) -> Result<(), StorageError> {
    let room_row = scope.rows.load(table::ROOM, room)?;
    let Some(room_row) = room_row.filter(|room_row| room_row.life != RoomLife::Deleted) else {
        return Ok(());
    };
    if !scope.rows.has(table::MEMBER, (room, user))? {
        return Ok(());
    }
    if !room_row.has_subscribers {
        scope.rows.save(table::ROOM, room, &RoomRow { has_subscribers: true, ..room_row })?;
    }
    if scope.rows.load(table::SUBSCRIBER, (room, user))? < Some(now) {
        scope.rows.save(table::SUBSCRIBER, (room, user), &now)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use madang_model::row::{AccountNotifications, RoomKind, RoomNotifications};

    use super::*;
    use crate::command::{AccountOp, NotificationOp, Op, RoomOp};
    use crate::room::test_room::{ROOM, TestRoom, user};
    use crate::test_shard::sign_up;

    #[test]
    fn a_room_knows_its_subscribers_in_whatever_order_their_choices_arrive() {
        let mut yard = TestRoom::of(RoomKind::Open, &["jun"]);
        yard.tell("jun", sign_up("jun")).unwrap();
        yard.ok("jun", RoomOp::Join);
        yard.deliver_all();
        let after = |yard: &mut TestRoom, ops: &[NotificationOp]| {
            for op in ops {
                yard.tell("jun", AccountOp::Notification(op.clone())).unwrap();
            }
            for effect in yard.take_effects().into_iter().rev() {
                yard.apply(Op::Effect(effect)).unwrap();
            }
            yard.deliver_all();
            yard.load(table::SUBSCRIBER, (&ROOM, &user("jun"))).map(|row| row.is_on)
        };
        let set = |notify| NotificationOp::SetRoom(ROOM, notify);
        assert_eq!(after(&mut yard, &[set(RoomNotifications::Mentions), set(RoomNotifications::All)]), None);
        assert!(!yard.room_row().has_subscribers, "older commands write what they always have");
        assert_eq!(
            after(&mut yard, &[set(RoomNotifications::ChosenAll), set(RoomNotifications::All)]),
            Some(false)
        );
        let for_account = [
            NotificationOp::SetAccount(AccountNotifications::All),
            NotificationOp::UpdateSubscriptions(vec![ROOM]),
        ];
        assert_eq!(after(&mut yard, &for_account), Some(true));
        assert_eq!(after(&mut yard, &[set(RoomNotifications::Mentions)]), Some(false));
        for (op, expected) in [(RoomOp::Leave, None), (RoomOp::Join, Some(true))] {
            yard.ok("jun", op);
            assert_eq!(after(&mut yard, &[]), expected);
        }
    }
}
