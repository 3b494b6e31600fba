//! The picture that was uploaded for a room. The bytes are on the nodes that hold the room, and every node removes those
//! that no row names. Invariant: the row exists only while the room's own row has its name.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::{PictureRow, RoomChange, table};

use super::{MemberContext, settings};
use crate::command_scope::{CommandScope, CommandStop};

/// Sets the picture, instead of any other. A repeat logs nothing.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    picture: &PictureRow,
) -> Result<(), CommandStop> {
    settings::change(
        scope,
        context,
        &RoomChange { picture: Some(picture.name()), ..RoomChange::default() },
        "",
    )?;
    Ok(scope.rows.save(table::ROOM_PICTURE, context.room, picture)?)
}

/// Removes the row. Without one nothing is written, as in the releases that know none.
pub(super) fn forget(scope: &mut CommandScope<'_, '_>, room: &RoomId) -> Result<(), StorageError> {
    if scope.rows.has(table::ROOM_PICTURE, room)? {
        scope.rows.remove(table::ROOM_PICTURE, room);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use madang_model::id::FileId;
    use madang_model::row::{FileHash, RoomKind, StoredFile};

    use super::*;
    use crate::command::{ModerationOp, Refusal, RoomOp};
    use crate::room::test_room::{ROOM, TestRoom};

    fn picture(n: u8) -> PictureRow {
        let stored = StoredFile { hash: FileHash([n; 32]), bytes: 3 };
        PictureRow { picture: FileId([n; 16]), mime: "m".into(), stored }
    }

    fn upload(n: u8) -> RoomOp {
        RoomOp::Moderation(ModerationOp::SetPicture(Box::new(picture(n))))
    }

    fn named(name: &str) -> RoomOp {
        let change = Box::new(RoomChange { picture: Some(name.to_owned()), ..RoomChange::default() });
        RoomOp::Moderation(ModerationOp::Change { change, sort_title: String::new() })
    }

    #[test]
    fn a_picture_stays_until_it_is_replaced_or_its_room_is_deleted() {
        for (op, left) in [
            (upload(1), Some(1)),
            (named(&picture(1).name()), Some(1)),
            (RoomOp::Moderation(ModerationOp::Archive), Some(1)),
            (upload(2), Some(2)),
            (named(""), None),
            (named("https://example.org/room.png"), None),
            (RoomOp::Moderation(ModerationOp::Delete), None),
        ] {
            let mut room = TestRoom::of(RoomKind::Group, &[]);
            room.ok("owner", upload(1));
            assert_eq!(PictureRow::id_in(&room.room_row().picture), Some(FileId([1; 16])));
            room.ok("owner", op.clone());
            assert_eq!(room.load(table::ROOM_PICTURE, &ROOM), left.map(picture), "{op:?}");
        }
    }

    #[test]
    fn only_who_may_describe_a_room_gives_it_a_picture() {
        let mut room = TestRoom::of(RoomKind::Open, &[]);
        room.ok("jun", RoomOp::Join);
        assert_eq!(room.run("jun", upload(1)), Err(Refusal::Forbidden));
        assert_eq!(TestRoom::of(RoomKind::Direct, &["jun"]).run("jun", upload(1)), Err(Refusal::DirectRoom));
    }

    #[test]
    fn the_command_and_the_name_keep_their_bytes() {
        let bytes =
            [b"\x81\xa240\x81\xa225\x93\xc4\x10".as_slice(), &[0; 16], b"\xa1m\x92\xc4\x20", &[0; 32], &[3]];
        assert_eq!(rmp_serde::to_vec(&upload(0)).unwrap(), bytes.concat());
        assert_eq!(picture(0).name(), "uploaded-00000000000000000000000000");
    }
}
