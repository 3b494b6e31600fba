//! A room that is in the cluster already.
//!
//! Its whole log is read, to learn who has joined or left here since the last import. Members that an import added have
//! no event in the log, and all other changes of membership have one. So no second list of members has to be stored.

use std::collections::HashSet;

use madang_cluster::Operator;
use madang_model::id::{RoomId, UserId};
use madang_model::row::RoomLife;
use madang_service::service::import::{PresentHead, PresentMessage, client};

use crate::cli::patience::patiently;
use crate::import::ChatExport;

/// What a room has, as far as it concerns an import.
pub(super) struct PresentRoom {
    pub(super) id: RoomId,
    pub(super) head: PresentHead,
    /// Imported messages, and all deleted ones. For a streamed export only the oldest and the newest imported one.
    pub(super) messages: Vec<PresentMessage>,
    pub(super) members: Vec<UserId>,
    /// Who was invited or brought in, joined, left or was removed here. An import changes nothing for them.
    pub(super) came_or_went: HashSet<UserId>,
}

impl PresentRoom {
    /// Reads it. `None`: there is no such room.
    pub(super) async fn read(
        node: &Operator,
        id: RoomId,
        export: &ChatExport,
    ) -> anyhow::Result<Option<Self>> {
        let page = async |after| patiently(async || client::log(node, id, after).await).await;
        let Some(mut log) = page(0).await? else { return Ok(None) };
        let (messages, members, came_or_went) = (Vec::new(), Vec::new(), HashSet::new());
        let mut room = Self { id, head: log.head.clone(), messages, members, came_or_went };
        if room.head.life == RoomLife::Deleted {
            return Ok(Some(room));
        }
        let (mut goes_on, mut behind) = (log.has_brought_in, None);
        while goes_on {
            let (users, next) =
                patiently(async || client::brought_in(node, id, behind.clone()).await).await?;
            room.came_or_went.extend(users);
            (goes_on, behind) = (next.is_some(), next);
        }
        loop {
            room.messages.extend(log.messages);
            if export.is_streamed() {
                let imported = room.messages.iter().filter(|message| message.first_words.is_some());
                let ends = [imported.clone().min_by_key(|it| it.at_ms), imported.max_by_key(|it| it.at_ms)];
                room.messages = ends.into_iter().flatten().cloned().collect();
            }
            room.came_or_went.extend(log.came_or_went);
            let Some(after) = log.next else { break };
            let Some(next) = page(after).await? else { break };
            log = next;
        }
        let mut after = None;
        loop {
            let (members, next) = patiently(async || client::members(node, id, after.clone()).await).await?;
            room.members.extend(members);
            if next.is_none() {
                return Ok(Some(room));
            }
            after = next;
        }
    }

    /// Whether anybody is or was in it. Otherwise its import was cut short or gave it no members, or retention has
    /// removed all that its last members could read.
    pub(super) fn was_opened(&self) -> bool {
        !self.members.is_empty() || !self.came_or_went.is_empty()
    }

    /// When its first and its last imported message were said.
    pub(super) fn span_ms(&self) -> Option<(u64, u64)> {
        let times =
            self.messages.iter().filter(|message| message.first_words.is_some()).map(|message| message.at_ms);
        times.clone().min().zip(times.max())
    }
}
