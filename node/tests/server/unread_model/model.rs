//! What a step does to rooms and inboxes. Of the node's answers it takes only ids and seqs.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::inbox::{Cause, Entry, Tag};
use super::rooms::{Form, Member, Mentions, Message, OWNER, PEER, Reaction, Room, USERS, User};
use super::steps::{Act, Step};

#[derive(Default)]
pub(super) struct Model {
    pub(super) rooms: Vec<Room>,
    /// Who blocks whom.
    pub(super) blocks: BTreeSet<(User, User)>,
    /// Who has asked whom for contact, and whether that is accepted.
    pub(super) requests: BTreeMap<(User, User), bool>,
    pub(super) inboxes: [BTreeMap<Tag, Entry>; 3],
    /// The causes that came with the last step, for whom, and whether they ring.
    pub(super) begun: Vec<(User, Cause, bool)>,
    /// The number of steps so far.
    pub(super) steps: usize,
    pub(super) reached: BTreeSet<String>,
}

impl Model {
    pub(super) fn reach(&mut self, case: &str) {
        self.reached.insert(case.to_owned());
    }

    pub(super) fn has_block(&self, one: User, other: User) -> bool {
        self.blocks.contains(&(one, other)) || self.blocks.contains(&(other, one))
    }

    /// Whom the owner invites to a new group.
    pub(super) fn guests(&self) -> Vec<User> {
        USERS.into_iter().filter(|user| *user != OWNER && !self.has_block(OWNER, *user)).collect()
    }

    /// The text of what the next step sends or edits.
    pub(super) fn text(&self) -> String {
        format!("step{}", self.steps)
    }

    pub(super) fn unread<'a>(&self, user: User, room: &'a Room) -> Vec<&'a Message> {
        let counts = |message: &&Message| {
            !room.members[&user].has_read(message)
                && message.has_words()
                && message.user != user
                && !self.blocks.contains(&(user, message.user))
        };
        room.messages.iter().filter(counts).collect()
    }

    pub(super) fn badge(&self, user: User) -> usize {
        self.inboxes[user].values().filter(|entry| entry.is_unread).count()
    }

    pub(super) fn apply(&mut self, step: &Step, operation: &str, answer: &Value) {
        let Step { user, room, ref act } = *step;
        self.begun.clear();
        match *act {
            Act::Create(kind) => self.create(kind, answer),
            Act::ReadInbox(tag) => {
                let entries = self.inboxes[user].values_mut();
                entries.filter(|entry| tag.is_none_or(|tag| tag == entry.cause.tag)).for_each(|entry| {
                    entry.is_unread = false;
                });
            }
            Act::Toward(operation, other) => self.relate(user, operation, other),
            _ => self.in_room(user, room, act, answer),
        }
        USERS.into_iter().for_each(|user| self.review(user, operation));
        self.reach(&format!("step {operation}"));
        self.note_cases();
        self.steps += 1;
    }

    fn create(&mut self, kind: &'static str, answer: &Value) {
        let id = answer["room"].as_str().unwrap().to_owned();
        let mut room = Room { id, kind, newest: 1, ..Room::default() };
        room.members.insert(OWNER, Member::joined_at(1));
        if room.is_direct() {
            room.members.insert(PEER, Member::joined_at(1));
        }
        self.rooms.push(room);
        if kind == "group" {
            self.guests().into_iter().for_each(|guest| self.invite(self.rooms.len() - 1, guest));
        }
    }

    fn invite(&mut self, room: usize, guest: User) {
        self.rooms[room].invited.insert(guest);
        self.begin(guest, None, |cause| cause.tag == Tag::Invitation(room));
    }

    fn relate(&mut self, user: User, operation: &str, other: User) {
        let is_asked = self.requests.contains_key(&(other, user));
        match operation {
            "unblock" => _ = self.blocks.remove(&(user, other)),
            "request_contact" | "accept_contact" if is_asked => _ = self.requests.insert((other, user), true),
            "request_contact" => {
                self.requests.insert((user, other), false);
                self.begin(other, None, |cause| cause.tag == Tag::Contact(user));
            }
            _ => self.requests.retain(|pair, _| ![(user, other), (other, user)].contains(pair)),
        }
        if operation == "block" {
            self.blocks.insert((user, other));
            self.rooms.iter_mut().filter(|_| other == OWNER).for_each(|room| _ = room.invited.remove(&user));
        }
    }

    fn in_room(&mut self, user: User, index: usize, act: &Act, answer: &Value) {
        let (seq, sent, text) = (answer["seq"].as_u64().unwrap_or(0), self.steps, self.text());
        let (new, room) = (Message { seq, sent, user, text, ..Message::default() }, &mut self.rooms[index]);
        room.newest = room.newest.max(seq);
        match *act {
            Act::Send { form, reply, thread, ref mentions } => {
                room.add(Message { form, reply, thread, mentions: mentions.clone(), ..new });
            }
            Act::Forward(from, original) => {
                let text = self.rooms[from].message(original).text.clone();
                self.rooms[index].add(Message { form: Form::Forward, text, ..new });
            }
            Act::Edit(target, ref mentions) => self.edit(index, target, mentions, new),
            Act::Finish(target) => self.finish(index, target, seq),
            Act::Delete(target) => room.message_mut(target).is_deleted = true,
            Act::React(target, emoji, on) => {
                let reactions = &mut room.message_mut(target).reactions;
                reactions.retain(|reaction| (reaction.user, reaction.emoji) != (user, emoji));
                reactions.extend(on.then_some(Reaction { seq, user, emoji }));
            }
            Act::ReadAll(seq) => room.member(user).read_all(seq),
            Act::ReadRoom(seq) => room.member(user).read_room(seq),
            Act::ReadThread(root, seq) => room.member(user).read_thread(root, seq),
            Act::MarkUnread(target) => {
                let message = room.message(target).clone();
                room.member(user).mark_unread(&message);
            }
            Act::Silence(notify, is_quiet) => {
                let member = room.member(user);
                (member.notify, member.is_quiet) = (notify, is_quiet);
            }
            Act::Own("join") => {
                room.remove(user);
                room.members.insert(user, Member::joined_at(answer["last_seq"].as_u64().unwrap()));
            }
            Act::Own("delete_room") => USERS.into_iter().for_each(|user| room.remove(user)),
            Act::Own(_) => room.remove(user),
            Act::Keep("invite", guest) => self.invite(index, guest),
            Act::Keep("unban", target) => _ = room.banned.remove(&target),
            Act::Keep(operation, target) => {
                room.remove(target);
                room.banned.extend((operation == "ban").then_some(target));
            }
            Act::Vote(..) | Act::Create(_) | Act::ReadInbox(_) | Act::Toward(..) => {}
        }
        for user in USERS {
            self.begin(user, Some(seq), |cause| (cause.tag.room(), cause.seq) == (Some(index), Some(seq)));
        }
    }

    fn finish(&mut self, index: usize, target: u64, end: u64) {
        let room = &mut self.rooms[index];
        let message = room.message_mut(target);
        (message.form, message.end) = (Form::Text, end);
        let Message { user: sender, thread, mentions, .. } = message.clone();
        if let Some(root) = thread {
            room.follow(root, &mentions.users);
        }
        let has_passed = room.members.iter().any(|(user, member)| *user != sender && member.marker >= target);
        if has_passed {
            self.reach("marker between an opening and its end");
        }
        for user in USERS {
            self.begin(user, Some(end), |cause| (cause.tag.room(), cause.seq) == (Some(index), Some(target)));
        }
    }

    fn edit(&mut self, index: usize, target: u64, mentions: &Mentions, edit: Message) {
        let room = &mut self.rooms[index];
        let message = room.message_mut(target);
        let before = std::mem::replace(&mut message.mentions, mentions.clone());
        message.text = edit.text;
        if let Some(root) = message.thread {
            room.follow(root, &mentions.users);
        }
        let is_direct = room.is_direct();
        for user in
            USERS.into_iter().filter(|user| !is_direct && mentions.include(*user) && !before.include(*user))
        {
            self.begin(user, Some(edit.seq), |cause| {
                (cause.tag.room(), cause.seq) == (Some(index), Some(target))
            });
        }
    }

    /// Notes the states in which a simpler way to count would be wrong.
    fn note_cases(&mut self) {
        for room in &self.rooms {
            for (user, member) in &room.members {
                let mut behind = room.messages.iter().filter(|message| !member.has_read(message));
                let cases = [
                    ("unread deleted message", behind.clone().any(|message| message.is_deleted)),
                    (
                        "unread message of a blocked user",
                        behind.clone().any(|message| self.blocks.contains(&(*user, message.user))),
                    ),
                    (
                        "unread reply before the room's marker",
                        behind.any(|message| message.seq <= member.marker),
                    ),
                    ("marker of a thread that is not followed", member.threads.len() > member.followed.len()),
                ];
                self.reached
                    .extend(cases.iter().filter(|(_, holds)| *holds).map(|(case, _)| (*case).to_owned()));
            }
        }
    }
}
