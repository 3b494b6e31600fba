// Drafts: the unsent text and files of each room and each thread, and the message it replies to or edits. An edit has a
// text of its own, so that the draft comes back after it. The map goes from a key (`draftKey`) to `{ room, text, files,
// reply, edit, chosen }`: `reply` is a seq, `edit` is `{ seq, text, sent }`, and both may be null. `chosen` are the people
// whom the text mentions by name (state/mentions.js). The order of the map is the order of change.

import { toEdit } from './mentions.js';
import { messageAt } from './thread.js';

/** The limits of what is kept. The draft that was changed longest ago goes first. */
export const DRAFTS_MAX = 100;
export const CHARS_MAX = 200_000;

const EMPTY_DRAFT = { text: '', files: [], reply: null, edit: null, chosen: {} };

/**
 * The key of a draft: the room id, with the seq of the thread's root if the draft is in a thread.
 * @param {string} room
 * @param {number | null} thread
 */
export const draftKey = (room, thread = null) => (thread === null ? room : `${room}/${thread}`);

/** The message that a draft replies to or edits: `{ mode: 'reply' | 'edit', seq }`, or null. */
export function draftTarget(state, key) {
  const { reply, edit } = state.drafts.get(key) ?? EMPTY_DRAFT;
  if (edit !== null) return { mode: 'edit', seq: edit.seq };
  return reply === null ? null : { mode: 'reply', seq: reply };
}

/** The text in the composer: that of the edit, if there is one. */
export function draftText(state, key) {
  const { text, edit } = state.drafts.get(key) ?? EMPTY_DRAFT;
  return edit === null ? text : edit.text;
}

/** The files beside the draft: `{ id, name, mime, bytes, … }`. Their bytes wait elsewhere (unsent-files.js). */
export const draftFiles = (state, key) => state.drafts.get(key)?.files ?? EMPTY_DRAFT.files;

/** The people whom the user picked for mentions: `{ name: user }`. */
export const draftChosen = (state, key) => state.drafts.get(key)?.chosen ?? EMPTY_DRAFT.chosen;

/**
 * An edit that was sent and has no response yet: `{ request, written }`, or undefined. It is sent for only as long as it
 * is here, so whatever ends the edit takes it back.
 */
export const sentEdit = (state, key) => state.drafts.get(key)?.edit?.sent;

/** Whether the edit with this cid has been taken back, or has had its response. */
export const isEditOver = (state, cid) =>
  [...state.drafts.values()].every(({ edit }) => edit?.sent?.request.cid !== cid);

/** Whether a draft has an edit that its message does not show yet. */
export function hasUnsavedEdit(state, key) {
  const { room, edit } = state.drafts.get(key) ?? EMPTY_DRAFT;
  return edit !== null && edit.text !== editable(state, room, edit.seq).text;
}

const editable = (state, room, seq) => toEdit(messageAt(state, room, seq) ?? { text: '' }, state.names);

const isEmpty = ({ text, files, reply, edit }) => text === '' && files.length === 0 && reply === null && edit === null;

function change(state, key, fields) {
  const known = state.drafts.get(key);
  const next = { ...EMPTY_DRAFT, ...known, ...fields };
  if (known === undefined && isEmpty(next)) return state;
  const drafts = new Map(state.drafts);
  drafts.delete(key);
  if (!isEmpty(next)) drafts.set(key, next);
  return { ...state, drafts: bounded(drafts) };
}

/** The newest draft stays, whatever its length. */
function bounded(drafts) {
  let chars = 0;
  for (const { text, edit } of drafts.values()) chars += text.length + (edit?.text.length ?? 0);
  for (const [key, { text, edit }] of drafts) {
    if (drafts.size === 1 || (drafts.size <= DRAFTS_MAX && chars <= CHARS_MAX)) break;
    chars -= text.length + (edit?.text.length ?? 0);
    drafts.delete(key);
  }
  return drafts;
}

/** Applies `fields(key, draft)` to each draft. Null changes nothing. */
const changeAll = (state, fields) =>
  [...state.drafts].reduce((next, [key, entry]) => {
    const other = fields(key, entry);
    return other === null ? next : change(next, key, other);
  }, state);

export const drafts = {
  unsent_restored: (state, { drafts: saved }) => ({ ...state, drafts: new Map(saved) }),

  draft_changed(state, { room, key, text }) {
    const edit = state.drafts.get(key)?.edit ?? null;
    return change(state, key, edit === null ? { room, text } : { edit: { ...edit, text } });
  },

  files_chosen: (state, { room, key, files }) =>
    change(state, key, { room, files: [...draftFiles(state, key), ...files] }),
  file_removed: (state, { key, id }) =>
    change(state, key, { files: draftFiles(state, key).filter((file) => file.id !== id) }),

  reply_started: (state, { room, seq, key = room }) => change(state, key, { room, reply: seq, edit: null }),
  edit_started(state, { room, seq, key = room }) {
    const { text, chosen } = editable(state, room, seq);
    return change(state, key, { room, edit: { seq, text }, chosen: { ...draftChosen(state, key), ...chosen } });
  },

  /** Without `sent` the edit no longer waits for a response. */
  edit_sent: (state, { key, sent }) => change(state, key, { edit: { ...state.drafts.get(key).edit, sent } }),

  /** The words of a message come back, behind those that the draft has. */
  words_returned(state, { room, key, message }) {
    const draft = state.drafts.get(key) ?? EMPTY_DRAFT;
    const { text, chosen } = toEdit(message, state.names);
    return change(state, key, {
      room,
      text: [draft.text, text].filter(Boolean).join('\n'),
      reply: draft.reply ?? message.reply ?? null,
      chosen: { ...draft.chosen, ...chosen },
    });
  },

  mention_chosen: (state, { room, key, name, user }) =>
    change(state, key, { room, chosen: { ...draftChosen(state, key), [name]: user } }),

  /** Cancels the edit, or else the reply. */
  draft_target_removed: (state, { key }) =>
    change(state, key, draftTarget(state, key)?.mode === 'edit' ? { edit: null } : { reply: null }),

  /** The draft was sent. */
  draft_sent: (state, { key }) => change(state, key, EMPTY_DRAFT),

  room_removed: (state, { room }) => changeAll(state, (_, entry) => (entry.room === room ? EMPTY_DRAFT : null)),

  /** A deleted message can be neither replied to nor edited. */
  event_heard(state, { event }) {
    if (event.kind !== 'deleted') return state;
    return changeAll(state, (_, { room, reply, edit }) => {
      if (room !== event.room || (reply !== event.target && edit?.seq !== event.target)) return null;
      return { reply: reply === event.target ? null : reply, edit: edit?.seq === event.target ? null : edit };
    });
  },
};
