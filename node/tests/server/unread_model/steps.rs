//! The steps of a history, and how a seed chooses among those that are allowed.

use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

use super::inbox::Tag;
use super::model::Model;
use super::rooms::{Form, Mentions, Message, OWNER, PEER, Room, USERS, User};

/// Numbers are seqs, and words are operations or their values.
#[derive(Debug, Clone)]
pub(super) enum Act {
    Create(&'static str),
    Send {
        form: Form,
        reply: Option<u64>,
        thread: Option<u64>,
        mentions: Mentions,
    },
    /// From which room, and what.
    Forward(usize, u64),
    Edit(u64, Mentions),
    Finish(u64),
    Delete(u64),
    React(u64, &'static str, bool),
    Vote(u64),
    ReadAll(u64),
    ReadRoom(u64),
    /// The root, and how far.
    ReadThread(u64, u64),
    MarkUnread(u64),
    /// One entry, or all.
    ReadInbox(Option<Tag>),
    /// `notify`, and whether the room is quiet.
    Silence(&'static str, bool),
    /// An operation on a room.
    Own(&'static str),
    /// One on a user in a room.
    Keep(&'static str, User),
    /// One on a user.
    Toward(&'static str, User),
}

#[derive(Debug, Clone)]
pub(super) struct Step {
    pub(super) user: User,
    /// An index, without meaning for what happens in no room.
    pub(super) room: usize,
    pub(super) act: Act,
}

/// How often each kind of step is tried. What is seldom allowed is tried more often.
const WEIGHTS: &[(&str, usize)] = &[
    ("send", 34),
    ("forward", 3),
    ("edit", 16),
    ("delete", 10),
    ("react", 10),
    ("unreact", 20),
    ("vote", 5),
    ("mark_read", 14),
    ("mark_unread", 6),
    ("read_inbox", 3),
    ("set_my_room", 4),
    ("create_room", 20),
    ("join", 60),
    ("leave", 2),
    ("decline", 20),
    ("delete_room", 2),
    ("invite", 20),
    ("kick", 4),
    ("ban", 3),
    ("unban", 40),
    ("block", 3),
    ("unblock", 25),
    ("request_contact", 4),
    ("accept_contact", 14),
    ("decline_contact", 20),
    ("remove_contact", 5),
];

/// Seeds from this one on also write live messages. The histories of lower ones stay as they are.
pub(super) const FIRST_LIVE_SEED: u64 = 5_000;
const LIVE_WEIGHTS: &[(&str, usize)] = &[("open", 40), ("finish", 70), ("mark_read", 25)];
/// Seeds from this one on send with `keep_unread` instead.
pub(super) const FIRST_KEEPING_SEED: u64 = 1_000_000;
const KEEPING_WEIGHTS: &[(&str, usize)] = &[("keep", 30)];

/// Its numbers are the same in every version of `rand`. It has the weights that its seed adds.
pub(super) struct Dice(Xoshiro256PlusPlus, &'static [(&'static str, usize)]);

impl Dice {
    pub(super) fn new(seed: u64) -> Self {
        Self(
            Xoshiro256PlusPlus::seed_from_u64(seed),
            match seed {
                FIRST_KEEPING_SEED.. => KEEPING_WEIGHTS,
                FIRST_LIVE_SEED.. => LIVE_WEIGHTS,
                _ => &[],
            },
        )
    }

    fn one_in(&mut self, times: u32) -> bool {
        self.0.random_range(0..times) == 0
    }

    fn pick<T>(&mut self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let mut items: Vec<T> = items.into_iter().collect();
        (!items.is_empty()).then(|| items.swap_remove(self.0.random_range(0..items.len())))
    }

    /// A message that fits, mostly one of the newest: these are the causes of entries.
    fn message<'a>(&mut self, room: &'a Room, fits: impl Fn(&Message) -> bool) -> Option<&'a Message> {
        let among = if self.one_in(3) { usize::MAX } else { 2 };
        self.pick(room.messages.iter().rev().filter(|message| fits(message)).take(among))
    }

    fn mentions(&mut self, sender: User) -> Mentions {
        let users = USERS.into_iter().filter(|user| *user != sender && self.one_in(3)).collect();
        Mentions { users, everybody: self.one_in(5) }
    }

    pub(super) fn step(&mut self, model: &Model) -> Step {
        loop {
            let kinds =
                WEIGHTS.iter().chain(self.1).flat_map(|(kind, weight)| std::iter::repeat_n(*kind, *weight));
            let (kind, user) = (self.pick(kinds).unwrap(), self.pick(USERS).unwrap());
            let other = self.pick(USERS.into_iter().filter(|other| *other != user)).unwrap();
            // Busy rooms get busier, so that things meet each other.
            let rooms = model.rooms.iter().enumerate().filter(|(_, room)| !room.members.is_empty());
            let weight = |room: &Room| if room.is_direct() { 2 } else { 2 + room.messages.len() };
            let room = self.pick(rooms.flat_map(|(at, room)| std::iter::repeat_n(at, weight(room)))).unwrap();
            let act = between_people(model, kind, user, other)
                .or_else(|| on_members(&model.rooms[room], model, kind, (user, other)))
                .or_else(|| self.as_member(model, &model.rooms[room], kind, user));
            if let Some(act) = act {
                return Step { user, room, act };
            }
        }
    }

    fn as_member(&mut self, model: &Model, room: &Room, kind: &str, user: User) -> Option<Act> {
        room.members.get(&user)?;
        let may_write = !(room.is_direct() && model.has_block(OWNER, PEER));
        let mut live =
            |fits: &dyn Fn(&Message) -> bool| self.message(room, |one| !one.is_deleted && fits(one));
        Some(match kind {
            "send" if may_write => self.send(room, user),
            "open"
                if may_write
                    && room.messages.iter().filter(|one| !one.has_words() && !one.is_deleted).count() < 5 =>
            {
                let Act::Send { reply, thread, mentions, .. } = self.send(room, user) else { return None };
                Act::Send { form: Form::Writing, reply, thread, mentions }
            }
            "keep" if may_write => {
                let Act::Send { reply, thread, mentions, .. } = self.send(room, user) else { return None };
                Act::Send { form: Form::Kept, reply, thread, mentions }
            }
            "finish" if may_write => {
                Act::Finish(live(&|one| one.user == user && one.form == Form::Writing)?.seq)
            }
            "forward" if may_write => {
                let rooms =
                    model.rooms.iter().enumerate().filter(|(_, from)| from.members.contains_key(&user));
                let (index, from) = self.pick(rooms)?;
                Act::Forward(index, self.message(from, |one| one.has_words() && one.form != Form::Poll)?.seq)
            }
            "edit" if may_write => {
                let target = live(&|one| one.user == user && one.form == Form::Text)?.seq;
                Act::Edit(target, self.mentions(user))
            }
            "delete" => {
                Act::Delete(live(&|one| one.user == user || (user == OWNER && !room.is_direct()))?.seq)
            }
            "react" if may_write => {
                let (target, emoji) = (live(&|_| true)?, self.pick(["👍", "🎉"])?);
                let is_on = target.reactions.iter().any(|one| (one.user, one.emoji) == (user, emoji));
                Act::React(target.seq, emoji, !is_on)
            }
            "unreact" if may_write => {
                let target = live(&|one| one.reactions.iter().any(|reaction| reaction.user == user))?;
                Act::React(target.seq, target.reactions.iter().rfind(|one| one.user == user)?.emoji, false)
            }
            "vote" if may_write => Act::Vote(live(&|one| one.form == Form::Poll)?.seq),
            "mark_unread" => Act::MarkUnread(live(&|_| true)?.seq),
            "mark_read" => {
                let seq = self.message(room, |_| true)?.seq;
                let seq = if self.one_in(3) { room.newest } else { seq };
                match self.pick(["all", "room", "room", "thread", "thread", "thread"])? {
                    "all" => Act::ReadAll(seq),
                    "room" => Act::ReadRoom(seq),
                    _ => Act::ReadThread(self.message(room, |one| one.thread.is_some())?.thread?, seq),
                }
            }
            "read_inbox" if self.one_in(2) => Act::ReadInbox(None),
            "read_inbox" => Act::ReadInbox(Some(*self.pick(model.inboxes[user].keys())?)),
            "set_my_room" => Act::Silence(self.pick(["all", "mentions", "nothing"])?, self.one_in(3)),
            _ => return None,
        })
    }

    fn send(&mut self, room: &Room, user: User) -> Act {
        // A thread that exists, or a new one.
        let near =
            self.message(room, |one| one.thread.is_some() || !one.is_deleted).filter(|_| self.one_in(2));
        let thread = near.map(|near| near.thread.unwrap_or(near.seq));
        let is_beside = |one: &Message| !one.is_deleted && (one.thread == thread || Some(one.seq) == thread);
        let reply = self.message(room, is_beside).map(|one| one.seq).filter(|_| self.one_in(3));
        let form = if self.one_in(8) { Form::Poll } else { Form::Text };
        Act::Send { form, reply, thread, mentions: self.mentions(user) }
    }
}

fn between_people(model: &Model, kind: &'static str, user: User, other: User) -> Option<Act> {
    let (mine, theirs) = (model.requests.get(&(user, other)), model.requests.get(&(other, user)));
    let is_allowed = match kind {
        "block" => !model.blocks.contains(&(user, other)),
        "unblock" => model.blocks.contains(&(user, other)),
        "request_contact" => !model.has_block(user, other) && mine.is_none() && theirs != Some(&true),
        "accept_contact" | "decline_contact" => theirs == Some(&false),
        "remove_contact" => mine.or(theirs).is_some(),
        _ => false,
    };
    is_allowed.then_some(Act::Toward(kind, other))
}

fn on_members(room: &Room, model: &Model, kind: &'static str, (user, other): (User, User)) -> Option<Act> {
    let has_joined = |user| room.members.contains_key(&user);
    let has_place = |user| has_joined(user) || room.invited.contains(&user);
    let is_free = |user| !has_place(user) && !room.banned.contains(&user);
    let (own, keep) = (Some(Act::Own(kind)), Some(Act::Keep(kind, other)));
    match kind {
        "create_room" if user == OWNER => {
            let exists = |kind| model.rooms.iter().any(|room| room.kind == kind && !room.members.is_empty());
            ["group", "open"].into_iter().find(|kind| !exists(*kind)).map(Act::Create)
        }
        _ if room.is_direct() => None,
        "join" if room.invited.contains(&user) || (room.kind == "open" && is_free(user)) => own,
        "decline" if room.invited.contains(&user) => own,
        "leave" if user != OWNER && has_place(user) => own,
        _ if user != OWNER => None,
        "delete_room" => own,
        "invite" if is_free(other) && !model.has_block(user, other) => keep,
        "kick" if has_place(other) => keep,
        "ban" if has_place(other) => keep,
        "unban" if room.banned.contains(&other) => keep,
        _ => None,
    }
}
