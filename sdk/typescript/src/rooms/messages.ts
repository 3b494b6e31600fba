// Applies later events to a message: the end of its writing, edits, its deletion, reactions, votes, pins, replies, presses
// and the name of its sender.

import type { Event, NameInRoom } from '../api.js';
import { sameOr } from '../snapshot.js';

export type MessageEvent = Extract<Event, { kind: 'message' }>;
type Change<Kind extends Event['kind']> = Extract<Event, { kind: Kind }>;

/** The message after an event. The object stays the same if the event is not about this message. `me` is the user. */
export function applyToMessage(known: MessageEvent, event: Event, me: string): MessageEvent {
  const message = withSender(known, event);
  if (event.kind === 'message') return event.thread === message.seq ? withReply(message, event) : message;
  if (event.kind === 'deleted' && event.thread === message.seq) return withoutReply(message, event);
  if (!('target' in event) || event.target !== message.seq) return message;
  switch (event.kind) {
    case 'edited':
      return event.live === undefined ? edited(message, event) : ended(message, event, event.live);
    case 'deleted':
      return deleted(message, event);
    case 'secret_change': {
      // `madang/secret` adds the message if this is a copy of one that it could not read.
      const { message: copy } = event as { message?: MessageEvent };
      const { pinned_ms } = message;
      return copy && 'unreadable' in message ? { ...copy, ...(pinned_ms !== undefined && { pinned_ms }) } : message;
    }
    case 'pressed':
      return event.once && message.buttons
        ? withExtras(message, { buttons: message.buttons.filter(({ id }) => id !== event.button) })
        : message;
    case 'reacted':
      return message.deleted ? message : { ...message, reactions: withReaction(message, event, me) };
    case 'voted': {
      if (message.poll === undefined) return message;
      const counted = { ...message, poll: { ...message.poll, counts: event.counts, voters: event.voters } };
      // In a secret poll the event has no answers, and its user is not the voter.
      return event.answers !== undefined && event.user === me ? withOwnVote(counted, event.answers) : counted;
    }
    case 'poll_ended':
      return message.poll === undefined ? message : { ...message, poll: { ...message.poll, ended_ms: event.at_ms } };
    case 'pinned': {
      const { pinned_ms: _, ...rest } = message;
      return event.on && !message.deleted ? { ...rest, pinned_ms: event.at_ms } : rest;
    }
    default:
      return message;
  }
}

/** The messages that an event may change: its target, and the root of its thread. */
export const targetsOf = (event: Event): number[] =>
  ['target' in event && event.target, 'thread' in event && event.thread].filter((seq) => typeof seq === 'number');

/** Rows of a room after an event. The array stays the same if the event is about none of them. */
export function applyToRows(rows: Event[], event: Event, me: string): Event[] {
  if (event.kind === 'expired')
    return rows[0] && rows[0].seq < event.before ? rows.filter(({ seq }) => seq >= event.before) : rows;
  const named = rows.map((row) => (row.kind === 'message' ? withSender(row, event) : row));
  return targetsOf(event).reduce(
    (all, target) => {
      const message = all.findLast(({ seq }) => seq === target);
      if (message?.kind !== 'message') return all;
      const next = applyToMessage(message, event, me);
      return next === message ? all : all.map((row) => (row === message ? next : row));
    },
    sameOr(rows, named),
  );
}

/** A poll with the user's own choice. Of a secret poll no event tells that. */
export function withOwnVote(message: MessageEvent, answers: readonly number[]): MessageEvent {
  if (message.poll === undefined) return message;
  const { mine: _, ...poll } = message.poll;
  const mine = [...new Set(answers)].sort((one, other) => one - other);
  return { ...message, poll: mine.length > 0 ? { ...poll, mine } : poll };
}

/** In an open room the newest name and role of a user hold for all of their messages. */
function withSender(message: MessageEvent, event: Event): MessageEvent {
  const known = message.sender;
  if (known === undefined) return message;
  const sender = senderAfter(known, message.user, event);
  if (sender?.name === known.name && sender.nickname === known.nickname && sender.role === known.role) return message;
  const { sender: _, ...rest } = message;
  return sender ? { ...rest, sender } : rest;
}

function senderAfter(known: NameInRoom, user: string, event: Event): NameInRoom | undefined {
  if (event.kind === 'message' && event.user === user) return event.sender ?? known;
  if (event.kind === 'named' && event.target === user) return event.now;
  if (event.kind !== 'role') return known;
  const { role, ...name } = known;
  if (event.target === user) return event.role === 'member' ? name : { ...name, role: event.role };
  // There is one owner: a new one makes the old one an admin.
  return role === 'owner' && event.role === 'owner' ? { ...name, role: 'admin' } : known;
}

function withReply(message: MessageEvent, { seq, thread_number }: MessageEvent): MessageEvent {
  const known = message.replies?.count ?? 0;
  const count = thread_number ?? known + 1;
  return count <= known ? message : { ...message, replies: { ...message.replies, count, last_seq: seq } };
}

function withoutReply(message: MessageEvent, { thread_deleted: deleted = 0 }: Change<'deleted'>): MessageEvent {
  const { replies } = message;
  return replies && deleted > (replies.deleted ?? 0) ? { ...message, replies: { ...replies, deleted } } : message;
}

/** What is absent stays, and an empty list removes the buttons. */
function withExtras(
  message: MessageEvent,
  { buttons, custom }: Pick<MessageEvent, 'buttons' | 'custom'>,
): MessageEvent {
  if (buttons === undefined && custom === undefined) return message;
  const changed = { ...message, ...(buttons && { buttons }), ...(custom && { custom }) };
  if (buttons?.length === 0) delete changed.buttons;
  return changed;
}

function edited(known: MessageEvent, event: Change<'edited'>): MessageEvent {
  const { text, data, mentions, at_ms } = event;
  const before = known.edited;
  if (known.deleted || (before !== undefined && before.at_ms > at_ms)) return known;
  const message = withExtras(known, event);
  // The edit was overwritten by a later edit or a deletion, whose event follows.
  if (text === undefined && data === undefined) return message;
  const { mentions: _, ...rest } = message;
  const count = (before?.count ?? 0) + (before?.at_ms === at_ms ? 0 : 1);
  return {
    ...rest,
    text: text ?? rest.text,
    ...(data !== undefined && rest.content?.type === 'opaque' && { content: { ...rest.content, data } }),
    ...(mentions && { mentions }),
    edited: { at_ms, count },
  };
}

/** The end of a message that was written live is no edit. */
function ended(message: MessageEvent, event: Change<'edited'>, live: NonNullable<MessageEvent['live']>): MessageEvent {
  if (message.live !== 'writing') return message;
  const { seq, text = message.text, mentions, stopped_by } = event;
  const end = { text, live, live_end_seq: seq, ...(mentions && { mentions }), ...(stopped_by && { stopped_by }) };
  return withExtras({ ...message, ...end }, event);
}

/** Keeps what a page of history has of a deleted message. Replies in its thread stay. */
function deleted(message: MessageEvent, { user: by, at_ms: deleted_ms }: Change<'deleted'>): MessageEvent {
  const { room, seq, at_ms, user, kind, cid, thread, replies, sender } = message;
  return {
    ...{ room, seq, at_ms, user, kind, cid, text: '' },
    ...(sender && { sender }),
    ...(thread !== undefined && { thread }),
    ...(replies !== undefined && { replies }),
    deleted: { user: by, at_ms: deleted_ms },
  };
}

function withReaction(message: MessageEvent, { emoji, on, count, user }: Change<'reacted'>, me: string) {
  const known = message.reactions ?? [];
  const before = known.find((each) => each.emoji === emoji);
  const mine = user === me ? on : (before?.mine ?? false);
  const after = { emoji, count, ...(mine && { mine }) };
  const all = before ? known.map((each) => (each === before ? after : each)) : [...known, after];
  return all.filter((each) => each.count > 0);
}
