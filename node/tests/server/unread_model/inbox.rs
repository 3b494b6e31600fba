//! "The inbox": causes, and the entries that follow from them.

use super::model::Model;
use super::rooms::{Message, OWNER, User};

/// Weakest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    Message,
    Reaction,
    Thread,
    Everybody,
    Reply,
    Mention,
    Direct,
    Invitation,
    Request,
}

/// Rooms are named by their index.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tag {
    Contact(User),
    Invitation(usize),
    Room(usize),
    Thread(usize, u64),
    Reactions(usize, u64),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Cause {
    pub(super) tag: Tag,
    pub(super) reason: Reason,
    pub(super) by: User,
    /// Of the message, or of the reaction's event.
    pub(super) seq: Option<u64>,
    pub(super) is_read: bool,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Entry {
    pub(super) cause: Cause,
    /// The seq at which the cause came: its own, or that of an edit or of its end.
    pub(super) came: Option<u64>,
    pub(super) reason: Reason,
    pub(super) is_unread: bool,
}

impl Model {
    /// Why a message concerns a member, and under which tag.
    fn reason(&self, user: User, index: usize, message: &Message) -> Option<(Tag, Reason)> {
        let room = &self.rooms[index];
        let wrote_in = |root| {
            room.messages.iter().any(|own| own.user == user && (own.seq == root || own.thread == Some(root)))
        };
        let reasons = [
            (Reason::Direct, room.is_direct()),
            (Reason::Mention, message.mentions.users.contains(&user)),
            (Reason::Reply, message.reply.is_some_and(|seq| room.message(seq).user == user)),
            (Reason::Everybody, message.mentions.everybody),
            (Reason::Thread, message.thread.is_some_and(wrote_in)),
            (Reason::Message, message.thread.is_none()),
        ];
        let thread = message.thread.filter(|_| !room.is_direct());
        let tag = thread.map_or(Tag::Room(index), |root| Tag::Thread(index, root));
        reasons.into_iter().find(|(_, fits)| *fits).map(|(reason, _)| (tag, reason))
    }

    /// All causes that concern a user and are not gone.
    pub(super) fn causes(&self, user: User) -> Vec<Cause> {
        let mut causes = Vec::new();
        let mut add = |tag, reason, by, seq, is_read| causes.push(Cause { tag, reason, by, seq, is_read });
        for ((by, _), is_accepted) in self.requests.iter().filter(|((_, to), _)| *to == user) {
            add(Tag::Contact(*by), Reason::Request, *by, None, *is_accepted);
        }
        for (index, room) in self.rooms.iter().enumerate() {
            let member = room.members.get(&user);
            if member.is_some() || room.invited.contains(&user) {
                add(Tag::Invitation(index), Reason::Invitation, OWNER, None, member.is_some());
            }
            let Some(member) = member else { continue };
            for message in room.messages.iter().filter(|message| !message.is_deleted) {
                if let Some((tag, reason)) = self.reason(user, index, message).filter(|_| message.has_words())
                {
                    add(tag, reason, message.user, Some(message.seq), member.has_read(message));
                }
                for reaction in message.reactions.iter().filter(|_| message.user == user) {
                    let (tag, is_read) = (Tag::Reactions(index, message.seq), reaction.seq <= member.marker);
                    add(tag, Reason::Reaction, reaction.user, Some(reaction.seq), is_read);
                }
            }
        }
        causes.retain(|cause| cause.by != user && !self.blocks.contains(&(user, cause.by)));
        causes
    }

    /// The cause that `is_it` has come at the seq `came`, if it concerns the user at all.
    pub(super) fn begin(&mut self, user: User, came: Option<u64>, is_it: impl Fn(&Cause) -> bool) {
        let Some(cause) = self.causes(user).into_iter().find(|cause| is_it(cause) && !cause.is_read) else {
            return;
        };
        let member = cause.seq.and(cause.tag.room()).map(|room| &self.rooms[room].members[&user]);
        let (notify, is_quiet) = member.map_or(("all", false), |member| (member.notify, member.is_quiet));
        let is_plain = cause.reason == Reason::Message;
        let is_wanted = notify == "all" || (notify == "mentions" && !is_plain);
        self.begun.push((user, cause, is_wanted && !is_quiet && cause.reason != Reason::Reaction));
        if is_plain {
            return;
        }
        if !is_wanted {
            return self.reach("entry is unwanted");
        }
        let before = self.inboxes[user].get(&cause.tag).filter(|entry| entry.is_unread);
        let reason = before.map_or(cause.reason, |entry| entry.reason.max(cause.reason));
        self.inboxes[user].insert(cause.tag, Entry { cause, came, reason, is_unread: true });
        self.reach(&format!("entry for {:?}", cause.reason));
        if came != cause.seq {
            self.reach("entry begins by an edit");
        }
    }

    /// Brings a user's entries up to date after `operation`.
    pub(super) fn review(&mut self, user: User, operation: &str) {
        let causes = self.causes(user);
        for (tag, was) in std::mem::take(&mut self.inboxes[user]) {
            let makes_entry = |cause: &Cause| cause.tag == tag && cause.reason != Reason::Message;
            let Some(is) = reviewed(was, &causes.iter().copied().filter(makes_entry).collect::<Vec<_>>())
            else {
                self.reach(&format!("entry removed by {operation}"));
                continue;
            };
            if was.is_unread && !is.is_unread {
                self.reach(&format!("entry read by {operation}"));
            }
            if was.cause.seq != is.cause.seq {
                self.reach("entry falls back");
            }
            if is.reason > is.cause.reason {
                self.reach("entry is stronger than its cause");
            }
            self.inboxes[user].insert(tag, is);
        }
    }
}

impl Tag {
    pub(super) fn room(self) -> Option<usize> {
        match self {
            Self::Contact(_) => None,
            Self::Invitation(room) | Self::Room(room) | Self::Thread(room, _) | Self::Reactions(room, _) => {
                Some(room)
            }
        }
    }
}

/// What becomes of an entry, given the causes under its tag.
fn reviewed(entry: Entry, causes: &[Cause]) -> Option<Entry> {
    let own = causes.iter().copied().find(|cause| cause.seq == entry.cause.seq);
    let unread_before = |came| causes.iter().copied().filter(move |cause| !cause.is_read && cause.seq < came);
    let unread = own
        .filter(|own| !own.is_read)
        .map(|own| (own, entry.came))
        .or_else(|| unread_before(entry.came).max_by_key(|cause| cause.seq).map(|cause| (cause, cause.seq)));
    let Some((cause, came)) = unread.filter(|_| entry.is_unread) else {
        return own.map(|cause| Entry { cause, reason: cause.reason, is_unread: false, ..entry });
    };
    let others = unread_before(came).map(|other| other.reason.min(entry.reason));
    Some(Entry { cause, came, reason: others.fold(cause.reason, Reason::max), is_unread: true })
}
