// The outbox: the user's own messages on their way to the server, per room and in order. Each has a status: `waiting`
// for its file, `sending` by the client until the answer, `sent` until its event arrives, or `failed` until the user
// retries or discards it. A message with a `file` waits for its upload (sync/uploader.js), and the ones behind it wait too.

import { wasSentBy } from './messages.js';
import { isSecretRoom } from './secret.js';

/** The error of a file that may still say where it was taken. It is sent once the user retries this very message. */
export const HAS_LOCATION = 'may_have_location';

const get = (state, room) => state.outbox.get(room) ?? [];
const put = (state, room, entries) => ({ ...state, outbox: new Map(state.outbox).set(room, entries) });

function change(state, room, cid, fields) {
  const entries = get(state, room);
  if (!entries.some((entry) => entry.cid === cid)) return state;
  return put(
    state,
    room,
    entries.map((entry) => (entry.cid === cid ? { ...entry, ...fields } : entry)),
  );
}

const changeFile = (state, room, cid, fields) => {
  const entry = get(state, room).find((each) => each.cid === cid);
  return entry?.file ? change(state, room, cid, { file: { ...entry.file, ...fields } }) : state;
};

const drop = (state, room, gone) => {
  const entries = get(state, room);
  const left = entries.filter((entry) => !gone(entry));
  return left.length === entries.length ? state : put(state, room, left);
};

export const outbox = {
  unsent_restored: (state, { outbox }) => ({
    ...state,
    outbox: new Map(outbox.map(([room, entries]) => [room, entries.map(unanswered)])),
  }),

  /** Another tab was closed before it could send this. */
  unsent_found(state, { outbox, drafts }) {
    const next = outbox.reduce((all, [room, found]) => put(all, room, merged(get(all, room), found)), state);
    return { ...next, drafts: new Map([...drafts, ...state.drafts]) };
  },

  /**
   * `extra` holds the fields beside the text, such as `reply`. `file` describes a file whose bytes wait under the same
   * cid (unsent-files.js). A message says that it is `secret`, since it may be restored before its room.
   */
  send_queued(state, { room, cid, text, at_ms, extra, file }) {
    const more = { ...(extra && { extra }), ...(file && { file }), ...(isSecretRoom(state, room) && { secret: true }) };
    return put(state, room, [...get(state, room), { cid, text, at_ms, status: 'waiting', error: null, ...more }]);
  },

  /** The server knows the upload as `upload`, so it can go on after a reload. */
  upload_created: (state, { room, cid, upload }) => changeFile(state, room, cid, { upload }),
  /** The upload takes long. Texts behind it no longer wait. */
  upload_slowed: (state, { room, cid }) => changeFile(state, room, cid, { slow: true }),
  /** `stored` is the file as the server describes it. */
  upload_finished(state, { room, cid, stored }) {
    const next = changeFile(state, room, cid, { stored });
    return stored.may_have_location ? change(next, room, cid, { status: 'failed', error: HAS_LOCATION }) : next;
  },

  send_started: (state, { room, cid }) => change(state, room, cid, { status: 'sending' }),

  send_acked(state, { room, cid, seq, at_ms }) {
    const timeline = state.timelines.get(room);
    // The event came before the answer, or the window does not reach that far. Then nothing is left to show.
    const shown = !timeline?.newest || seq <= timeline.through;
    return shown
      ? drop(state, room, (entry) => entry.cid === cid)
      : change(state, room, cid, { status: 'sent', seq, at_ms });
  },

  /** The client was closed before it could send the message. */
  send_delayed: (state, { room, cid }) => change(state, room, cid, { status: 'waiting' }),
  send_failed: (state, { room, cid, error, detail }) => change(state, room, cid, { status: 'failed', error, detail }),

  /** Retries this message and all failed ones behind it, with the same cids and in the same order. */
  send_retried(state, { room, cid }) {
    const entries = get(state, room);
    const at = entries.findIndex((entry) => entry.cid === cid);
    const again = ({ status, error }, index) =>
      at >= 0 && status === 'failed' && (index === at || (index > at && error !== HAS_LOCATION));
    return put(
      state,
      room,
      entries.map((entry, index) =>
        again(entry, index) ? { ...withUpload(entry), status: 'waiting', error: null } : entry,
      ),
    );
  },

  send_discarded: (state, { room, cid }) => drop(state, room, (entry) => entry.cid === cid),

  event_heard(state, { event }) {
    if (!wasSentBy(event, state.me?.user)) return state;
    return drop(state, event.room, (entry) => entry.cid === event.cid);
  },

  page_loaded(state, { room, events }) {
    const cids = new Set(events.filter((event) => wasSentBy(event, state.me?.user)).map((event) => event.cid));
    return drop(state, room, (entry) => cids.has(entry.cid));
  },
};

/** The messages of two tabs by their times. Each tab's keep their order, whatever the clock did. */
function merged(own, found) {
  const left = found.filter(({ cid }) => !own.some((entry) => entry.cid === cid)).map(unanswered);
  const all = [];
  for (const entry of own) {
    while (left.length > 0 && !(left[0].at_ms > entry.at_ms)) all.push(left.shift());
    all.push(entry);
  }
  return [...all, ...left];
}

/** Errors after which the server no longer has the file. */
const FILE_GONE = new Set(['not_found', 'gone']);

/** The entry with all that its next try can use of the last one. */
function withUpload(entry) {
  if (!entry.file || !FILE_GONE.has(entry.error)) return entry;
  const { stored: _, upload: __, ...file } = entry.file;
  return { ...entry, file };
}

/** The message as a new page or the worker finds it: nobody waits for its answer any more. */
export const unanswered = (entry) => (entry.status === 'sending' ? { ...entry, status: 'waiting' } : entry);

/** The messages that are ready to be sent, in order. */
export function toSend(entries) {
  const ready = [];
  let uploading = false;
  for (const { cid, text, status, extra, file } of entries) {
    if (status === 'failed' || status === 'sent') continue;
    if (file && (uploading || !file.stored)) {
      // Texts may overtake a slow upload, other files never do.
      if (!uploading && !file.slow) break;
      uploading = true;
    } else if (status === 'waiting') ready.push({ cid, text, ...extra, ...(file && { content: contentOf(file) }) });
  }
  return ready;
}

function contentOf({ stored: { type, file }, duration_ms, waveform }) {
  return { type, file, ...(type === 'voice' && duration_ms && { duration_ms, waveform }) };
}

/** The messages whose files are to be uploaded, in order: `{ room, cid, file }`. */
export const toUpload = (outbox) =>
  [...outbox]
    .flatMap(([room, entries]) => entries.map((entry) => ({ room, ...entry })))
    .filter(({ file, status }) => file && !file.stored && status === 'waiting')
    .sort((a, b) => a.at_ms - b.at_ms);
