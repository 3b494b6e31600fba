// Drafts: the unsent text and files of each room and each thread, and the message it replies to or edits. An edit has a
// text of its own, so that the draft comes back after it. The map goes from a key (`draftKey`) to `{ room, text, files,
// reply, edit, chosen }`: `reply` is a seq, `edit` is `{ seq, text }`, and both may be null. `chosen` are the people whom
// the text mentions by name (state/mentions.js). The order of the map is the order of change.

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

/** Closing a thread ends its replies and edits, but keeps the draft's text. */
const withoutThreadTargets = (state) =>
  changeAll(state, (key, { room, reply, edit }) =>
    key !== room && (reply !== null || edit !== null) ? { reply: null, edit: null } : null,
  );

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
    const { text, chosen } = toEdit(messageAt(state, room, seq) ?? { text: '' }, state.names);
    return change(state, key, { room, edit: { seq, text }, chosen: { ...draftChosen(state, key), ...chosen } });
  },

  mention_chosen: (state, { room, key, name, user }) =>
    change(state, key, { room, chosen: { ...draftChosen(state, key), [name]: user } }),

  /** Cancels the edit, or else the reply. */
  draft_target_removed: (state, { key }) =>
    change(state, key, draftTarget(state, key)?.mode === 'edit' ? { edit: null } : { reply: null }),

  /** The draft was sent. */
  draft_sent: (state, { key }) => change(state, key, EMPTY_DRAFT),

  room_removed: (state, { room }) => changeAll(state, (_, entry) => (entry.room === room ? EMPTY_DRAFT : null)),
  thread_closed: withoutThreadTargets,
  thread_opened: withoutThreadTargets,

  /** A deleted message can be neither replied to nor edited. */
  event_heard(state, { event }) {
    if (event.kind !== 'deleted') return state;
    return changeAll(state, (_, { room, reply, edit }) => {
      if (room !== event.room || (reply !== event.target && edit?.seq !== event.target)) return null;
      return { reply: reply === event.target ? null : reply, edit: edit?.seq === event.target ? null : edit };
    });
  },
};
