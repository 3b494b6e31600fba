//! The members of a room in an export. A marker is a seq, which no other cluster knows, so it is written as the last message
//! that it has read.

use std::collections::HashMap;
use std::sync::Arc;

use madang_cluster::LogPage;
use madang_model::id::UserId;
use madang_model::row::{MemberRow, MemberState, Role, Switch, ThreadMarker, Until, UserRoomRow};
use madang_protocol::transfer::{MemberLine, MemberPresence, ThreadReadState, TransferLine};
use madang_rules::event::RoomEvent;

use super::messages::message_id;
use super::rooms::ExportedRoomRows;
use super::wire::RoomExportStage;
use super::{PageWriter, id_of, person};
use crate::service::ServiceError;

const MEMBERS_AT_ONCE: usize = 200;
/// What finding a marker costs, in rows.
const ROWS_OF_MARKER: usize = 4;

impl PageWriter<'_> {
    pub(super) async fn members(
        &mut self,
        room: &ExportedRoomRows<'_>,
        after: Option<UserId>,
    ) -> Result<RoomExportStage, ServiceError> {
        let members = room.reader.members(&room.id, "", after.as_ref(), MEMBERS_AT_ONCE).await?;
        if after.is_none()
            && let Some((one, other)) = &room.head.pair
        {
            for user in
                [one, other].into_iter().filter(|user| members.iter().all(|(member, _)| member != *user))
            {
                let line = MemberLine {
                    room: id_of(&room.id),
                    user: id_of(user),
                    state: MemberPresence::Left,
                    ..MemberLine::default()
                };
                self.write(&TransferLine::Member(Box::new(line)))?;
            }
        }
        let mut last_read = HashMap::new();
        for (user, row) in &members {
            let listed = self.readers.of_user(user).await?.user_room(user, &room.id).await?;
            let mut line = member_line(room, user, row, listed, self.now_ms);
            if row.state == MemberState::Joined {
                let message = match last_read.get(&row.read_messages) {
                    Some(known) => Option::clone(known),
                    None => room.last_read(row).await?,
                };
                room.add_markers(&mut line, row, message.as_deref()).await?;
                last_read.insert(row.read_messages, message);
            }
            self.write(&TransferLine::Member(Box::new(line)))?;
            self.rows_read += ROWS_OF_MARKER * (1 + row.markers.threads.len());
            if self.is_full() {
                return Ok(RoomExportStage::Members { after: Some(user.clone()) });
            }
        }
        match members.last() {
            Some((user, _)) if members.len() == MEMBERS_AT_ONCE => {
                Ok(RoomExportStage::Members { after: Some(user.clone()) })
            }
            _ => Ok(RoomExportStage::Bans { after: None }),
        }
    }
}

impl ExportedRoomRows<'_> {
    /// The last message that the member has read, of those that can be unread: the first event with the member's count.
    async fn last_read(&self, member: &MemberRow) -> Result<Option<Arc<RoomEvent>>, ServiceError> {
        let expired = self.head.retention.expired;
        if member.read_messages <= expired.messages {
            return Ok(None);
        }
        // Each of the messages up to it is an event.
        let mut low = expired.through + (member.read_messages - expired.messages);
        let mut high = member.read_seq;
        while low < high {
            let middle = low.midpoint(high);
            let event = self.reader.event(&self.id, middle).await?;
            if event.is_some_and(|event| event.row.messages >= member.read_messages) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        Ok(self.reader.event(&self.id, low).await?)
    }

    async fn add_markers(
        &self,
        line: &mut MemberLine,
        member: &MemberRow,
        read: Option<&RoomEvent>,
    ) -> Result<(), ServiceError> {
        line.read = read.map(message_id);
        line.read_ms = Some(read.map_or(0, |message| message.row.at_ms));
        let read_seq = read.map_or(0, |message| message.seq);
        for marker in &member.markers.threads {
            let Some(root) = self.reader.event(&self.id, marker.root).await? else { continue };
            let last = self.last_read_reply(marker).await?.unwrap_or_else(|| Arc::clone(&root));
            let follows = marker.follows == Switch::On;
            if follows || last.seq > read_seq {
                let (thread, read) = (message_id(&root), Some(message_id(&last)));
                line.threads.push(ThreadReadState { thread, read, read_ms: Some(last.row.at_ms), follows });
            }
        }
        Ok(())
    }

    async fn last_read_reply(&self, marker: &ThreadMarker) -> Result<Option<Arc<RoomEvent>>, ServiceError> {
        let before = LogPage::Before(marker.read_seq.saturating_add(1));
        Ok(self.reader.thread(&self.id, marker.root, before, 1, 1).await?.events.pop())
    }
}

fn member_line(
    room: &ExportedRoomRows<'_>,
    user: &UserId,
    row: &MemberRow,
    listed: Option<UserRoomRow>,
    now_ms: u64,
) -> MemberLine {
    let end_of = |until: Until| until.end_ms().filter(|_| until.holds(now_ms));
    let mut line = MemberLine {
        room: id_of(&room.id),
        user: id_of(user),
        role: (row.role != Role::Member).then(|| row.role.into()),
        nickname: row.nickname.as_ref().map(|nickname| nickname.text.clone()).unwrap_or_default(),
        muted: row.muted.holds(now_ms),
        muted_until_ms: end_of(row.muted),
        ..MemberLine::default()
    };
    if row.state == MemberState::Invited {
        line.state = MemberPresence::Invited;
        line.invited_by = listed.and_then(|listed| person(&listed.by?));
    } else if let Some(listed) = listed {
        line.notify = (!listed.notify.is_all()).then(|| listed.notify.into());
        line.quiet = listed.quiet.holds(now_ms);
        line.quiet_until_ms = end_of(listed.quiet);
        line.pinned = listed.pinned_ms > 0;
    }
    line
}
