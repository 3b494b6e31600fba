//! "What is unread": lists of messages, and markers.

use std::collections::{BTreeMap, BTreeSet};

pub(super) type User = usize;

pub(super) const USERS: [User; 3] = [0, 1, 2];
/// Creates all rooms, and alone invites, kicks and bans.
pub(super) const OWNER: User = 0;
/// The other user of the direct room.
pub(super) const PEER: User = 1;

#[derive(Debug, Clone, Default)]
pub(super) struct Mentions {
    pub(super) users: Vec<User>,
    pub(super) everybody: bool,
}

impl Mentions {
    pub(super) fn include(&self, user: User) -> bool {
        self.everybody || self.users.contains(&user)
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(super) enum Form {
    #[default]
    Text,
    Poll,
    Forward,
    /// A text that is sent with `keep_unread`.
    Kept,
    /// A live message that has not ended. Then it is a text.
    Writing,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Reaction {
    /// Of its event.
    pub(super) seq: u64,
    pub(super) user: User,
    pub(super) emoji: &'static str,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Message {
    pub(super) seq: u64,
    /// The number of the step that sent it.
    pub(super) sent: usize,
    pub(super) user: User,
    pub(super) text: String,
    pub(super) form: Form,
    pub(super) reply: Option<u64>,
    pub(super) thread: Option<u64>,
    pub(super) mentions: Mentions,
    pub(super) reactions: Vec<Reaction>,
    pub(super) is_deleted: bool,
    /// The seq of the event that ended its writing; 0: none.
    pub(super) end: u64,
}

impl Message {
    /// The seq that a marker must reach to read it.
    pub(super) fn news(&self) -> u64 {
        self.seq.max(self.end)
    }

    /// Whether it has words that can be unread.
    pub(super) fn has_words(&self) -> bool {
        !self.is_deleted && self.form != Form::Writing
    }

    /// The root, if it stands only in its thread.
    pub(super) fn only_in(&self) -> Option<u64> {
        self.thread.filter(|root| self.reply != Some(*root))
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Member {
    pub(super) marker: u64,
    /// The markers of threads, by their roots.
    pub(super) threads: BTreeMap<u64, u64>,
    pub(super) followed: BTreeSet<u64>,
    pub(super) notify: &'static str,
    pub(super) is_quiet: bool,
}

impl Member {
    pub(super) fn joined_at(marker: u64) -> Self {
        Self { marker, notify: "all", ..Self::default() }
    }

    pub(super) fn has_read(&self, message: &Message) -> bool {
        message.news() <= *message.only_in().and_then(|root| self.threads.get(&root)).unwrap_or(&self.marker)
    }

    pub(super) fn follow(&mut self, root: u64) {
        self.followed.insert(root);
        self.threads.entry(root).or_insert(self.marker);
    }

    pub(super) fn read_room(&mut self, seq: u64) {
        self.marker = self.marker.max(seq);
        self.drop_reached_markers();
    }

    pub(super) fn read_all(&mut self, seq: u64) {
        self.threads.values_mut().for_each(|marker| *marker = seq.max(*marker));
        self.read_room(seq);
    }

    pub(super) fn read_thread(&mut self, root: u64, seq: u64) {
        let marker = self.threads.entry(root).or_insert(self.marker);
        *marker = seq.max(*marker);
        self.drop_reached_markers();
    }

    pub(super) fn mark_unread(&mut self, message: &Message) {
        let (before, thread) = (message.seq - 1, message.only_in());
        match thread {
            Some(root) => self.follow(root),
            None => self.marker = self.marker.min(before),
        }
        for (root, marker) in &mut self.threads {
            if thread.map_or(!self.followed.contains(root), |thread| thread == *root) {
                *marker = before.min(*marker);
            }
        }
        self.drop_reached_markers();
    }

    fn drop_reached_markers(&mut self) {
        self.threads.retain(|root, marker| self.followed.contains(root) || *marker > self.marker);
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Room {
    pub(super) id: String,
    pub(super) kind: &'static str,
    pub(super) messages: Vec<Message>,
    /// Those who have joined.
    pub(super) members: BTreeMap<User, Member>,
    pub(super) invited: BTreeSet<User>,
    pub(super) banned: BTreeSet<User>,
    /// The greatest seq that a step was answered with.
    pub(super) newest: u64,
}

impl Room {
    pub(super) fn is_direct(&self) -> bool {
        self.kind == "direct"
    }

    pub(super) fn message(&self, seq: u64) -> &Message {
        self.messages.iter().find(|message| message.seq == seq).unwrap()
    }

    pub(super) fn message_mut(&mut self, seq: u64) -> &mut Message {
        self.messages.iter_mut().find(|message| message.seq == seq).unwrap()
    }

    pub(super) fn member(&mut self, user: User) -> &mut Member {
        self.members.get_mut(&user).unwrap()
    }

    pub(super) fn remove(&mut self, user: User) {
        self.members.remove(&user);
        self.invited.remove(&user);
    }

    /// Those of `users` who have joined follow the thread.
    pub(super) fn follow(&mut self, root: u64, users: &[User]) {
        let members = self.members.iter_mut().filter(|(user, _)| users.contains(user));
        members.for_each(|(_, member)| member.follow(root));
    }

    pub(super) fn add(&mut self, message: Message) {
        if let Some(root) = message.thread {
            let mut users = [&message.mentions.users[..], &[message.user]].concat();
            users.extend(Some(self.message(root)).filter(|root| !root.is_deleted).map(|root| root.user));
            users.extend(USERS.iter().filter(|_| self.is_direct()));
            self.follow(root, &users);
            if message.form != Form::Kept {
                self.member(message.user).read_thread(root, message.seq);
            }
        }
        let newest_message = self.messages.iter().map(Message::news).max().unwrap_or(0);
        let sender = self.member(message.user);
        let reads_room = message.only_in().is_none() && !matches!(message.form, Form::Forward | Form::Kept);
        if reads_room || newest_message <= sender.marker {
            sender.read_room(message.seq);
        }
        self.messages.push(message);
    }
}
