//! Lets those messages of a room through that it does not have yet, and finds the roots of their threads.

use std::collections::{HashMap, HashSet};

use madang_cluster::Operator;
use madang_model::id::{Cid, RoomId, UserId};
use madang_model::reserved_names::OPERATOR_NAME;
use madang_model::row::AutomaticAuthor;
use madang_rules::command::{ImportKey, MergedMessage};
use madang_service::service::import::{PresentMessage, client};

use super::people::ImportedPeople;
use crate::cli::patience::patiently;
use crate::import::{ChatExport, ExportedMessage};

/// The words of a root that is made for replies whose own is missing.
const MADE_ROOT: &str = "(The beginning of this thread is not in the export.)";

/// What came through.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct NewCounts {
    /// Messages of the export.
    pub(super) messages: u64,
    /// Their reactions.
    pub(super) reactions: u64,
    /// Those of them that are pinned.
    pub(super) pins: u64,
    /// Roots that were made.
    pub(super) made_roots: u64,
    /// The size of their files.
    pub(super) file_bytes: u64,
}

/// The messages of one room so far.
pub(super) struct MessageDedup {
    /// By cid alone, since an earlier release may have given a message another author.
    authors: HashMap<Cid, UserId>,
    /// Messages that the room has under another cid.
    reworded: HashSet<Cid>,
    /// Whether nothing is remembered, and the node is asked instead.
    is_streamed: bool,
    operator: UserId,
    pub(super) counts: NewCounts,
}

impl MessageDedup {
    /// For a new room.
    pub(super) fn new(export: &ChatExport) -> anyhow::Result<Self> {
        Self::behind(export, &[], HashSet::new())
    }

    /// For a room that has these messages.
    pub(super) fn behind(
        export: &ChatExport,
        present: &[PresentMessage],
        reworded: HashSet<Cid>,
    ) -> anyhow::Result<Self> {
        let is_streamed = export.is_streamed();
        let authors = present
            .iter()
            .filter(|_| !is_streamed)
            .map(|message| (message.cid.clone(), message.user.clone()))
            .collect();
        Ok(Self {
            authors,
            reworded,
            is_streamed,
            operator: UserId::parse(OPERATOR_NAME)?,
            counts: NewCounts::default(),
        })
    }

    /// A part of the export without the messages that the room has.
    pub(super) async fn lacking(
        &self,
        (node, room): (&Operator, RoomId),
        people: &ImportedPeople,
        mut part: Vec<ExportedMessage>,
    ) -> anyhow::Result<Vec<ExportedMessage>> {
        if !self.is_streamed {
            part.retain(|message| !self.has(&message.cid));
            return Ok(part);
        }
        let account = |key: &str| people.account(key).unwrap_or_else(|| self.operator.clone());
        let asked: Vec<_> = part.iter().map(|message| (account(&message.by), message.cid.clone())).collect();
        let known = patiently(async || client::known(node, room, asked.clone()).await).await?;
        Ok(part
            .into_iter()
            .zip(known)
            .filter_map(|(message, is_known)| (!is_known).then_some(message))
            .collect())
    }

    /// Like [`Self::new_messages`], where only the numbers matter.
    pub(super) fn count(&mut self, message: ExportedMessage) {
        self.new_messages(message, |_| None);
    }

    /// What is to be sent for a message: nothing, the message, or a root and the message.
    pub(super) fn new_messages(
        &mut self,
        message: ExportedMessage,
        account: impl Fn(&str) -> Option<UserId>,
    ) -> Vec<MergedMessage> {
        let ExportedMessage { by, cid, at_ms, text, root, is_in_room, reactions, root_by, file, is_pinned } =
            message;
        let mut sent = Vec::new();
        if self.has(&cid) {
            return sent;
        }
        let root = match root_by {
            Some(by) => account(&by).zip(root),
            None => root.and_then(|root| self.root(root, at_ms, &mut sent)),
        };
        let account = |key: &str| account(key).unwrap_or_else(|| self.operator.clone());
        let user = account(&by);
        let each = reactions.iter().flat_map(|(emoji, keys)| keys.iter().map(move |key| (emoji, key)));
        let reactions: Vec<_> = each.map(|(emoji, key)| (emoji.clone(), account(key))).collect();

        if !self.is_streamed {
            self.authors.insert(cid.clone(), user.clone());
        }
        self.counts.file_bytes += file.map_or(0, |file| file.bytes);
        self.counts.messages += 1;
        self.counts.pins += u64::from(is_pinned);
        self.counts.reactions += reactions.len() as u64;
        let thread = root.map(|(author, cid)| ImportKey::Sent(author, cid));
        let reply = if is_in_room { thread.clone() } else { None };
        let pin = is_pinned.then(|| (user.clone(), at_ms));
        sent.push(MergedMessage { thread, reply, reactions, pin, ..never_unread(user, cid, at_ms, text) });
        sent
    }

    fn has(&self, cid: &Cid) -> bool {
        self.authors.contains_key(cid) || self.reworded.contains(cid)
    }

    /// A root with its author. One that is made has a cid of its own, so that an older export still brings the real one.
    fn root(&mut self, root: Cid, at_ms: u64, sent: &mut Vec<MergedMessage>) -> Option<(UserId, Cid)> {
        if let Some(author) = self.authors.get(&root) {
            return Some((author.clone(), root));
        }
        let (user, cid) = (self.operator.clone(), Cid::parse(&format!("{root}-root")).ok()?);
        if self.authors.insert(cid.clone(), user.clone()).is_none() {
            self.counts.made_roots += 1;
            sent.push(never_unread(user.clone(), cid.clone(), at_ms, MADE_ROOT.to_owned()));
        }
        Some((user, cid))
    }
}

/// These exports do not say who has read what.
fn never_unread(user: UserId, cid: Cid, at_ms: u64, text: String) -> MergedMessage {
    let plain = MergedMessage::plain(ImportKey::Sent(user.clone(), cid), user, at_ms, text);
    MergedMessage { automatic: Some(AutomaticAuthor::Import), ..plain }
}
