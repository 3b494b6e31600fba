// @ts-check
// The field of the live chat, for a message or for the nickname. Both join the room. Who cannot write sees the reason.

import { h, iconButton, plainButton } from '../dom.js';
import { problemText, setText, withNumber } from './live-words.js';

/** @import { WatchedRoom } from '../../../../sdk/typescript/src/watch/watch.js' */
/** @import { MadangError, Room } from '../sdk.js' */
/** @import { Words } from './live-words.js' */

/** At three bytes each they fit the default of `limits.text_bytes_max`. */
const CHARS_MAX = 4_000;
const NICKNAME_CHARS_MAX = 32;
const ROLES = ['member', 'moderator', 'admin', 'owner'];
const TICK_MS = 1_000;

/** @type {(room: Room, role: string) => boolean} */
const hasRole = ({ my }, role) => ROLES.indexOf(my?.role ?? 'member') >= ROLES.indexOf(role);

/** @param {Room} room */
function whyReadOnly(room) {
  if (room.archived) return 'ended';
  if ((room.my?.muted_until_ms ?? 0) > Date.now()) return 'muted';
  if (room.frozen && !hasRole(room, 'moderator')) return 'frozen';
  return hasRole(room, room.rights.send) ? null : 'forbidden';
}

/**
 * @param {WatchedRoom} watch
 * @param {() => void} drawSoon
 * @param {() => boolean} isOnline
 */
export function liveComposer(watch, drawSoon, isOnline) {
  const input = h('input', { name: 'text', maxlength: CHARS_MAX, autocomplete: 'off', enterkeyhint: 'send' });
  const rename = iconButton('person', '', () => askName(true), { data: { do: 'nickname' } });
  const send = iconButton('send', '', null, { type: 'submit', class: 'icon-button send', data: { do: 'send' } });
  const writing = h('form', { onsubmit: submitted(sendText) }, rename, input, send);
  const nickname = h('input', { name: 'nickname', maxlength: NICKNAME_CHARS_MAX, autocomplete: 'nickname' });
  const cancel = plainButton('cancel', '', () => askName(false));
  const save = h('button', { type: 'submit', class: 'primary' });
  const naming = h('form', { hidden: true, onsubmit: submitted(saveName) }, nickname, cancel, save);
  const note = h('p', { class: 'live-note', role: 'status' });
  // It counts down, which is not for screen readers to say each second.
  const slow = h('p', { class: 'live-note slow' });
  const el = h('div', {}, note, slow, writing, naming);
  let isNaming = false;
  /** @type {MadangError | null} */
  let problem = null;
  /** The messages without a response. */
  let unanswered = 0;
  let sentAt_ms = 0;
  let timer = 0;

  /** @param {() => Promise<void>} action */
  function submitted(action) {
    return async (/** @type {SubmitEvent} */ event) => {
      event.preventDefault();
      problem = null;
      drawSoon();
      await action().catch((/** @type {MadangError} */ error) => {
        problem = error;
      });
      drawSoon();
    };
  }

  async function sendText() {
    const text = input.value.trim();
    if (text === '' || wait_s() > 0) return;
    // It would wait where the user can neither see it nor take it back.
    if (!isOnline()) throw Object.assign(new Error('no connection'), { name: 'offline' });
    const before_ms = sentAt_ms;
    unanswered += 1;
    input.value = '';
    sentAt_ms = Date.now();
    try {
      await watch.send(text);
      // It may have waited, after a message from another window or from before a reload.
      sentAt_ms = Date.now();
    } catch (error) {
      const { name, retryAfterMs } = /** @type {MadangError} */ (error);
      const slow_ms = (watch.room?.slow_mode_s ?? 0) * 1_000;
      sentAt_ms = name === 'slow_mode' ? Date.now() + retryAfterMs - slow_ms : before_ms;
      input.value = `${text} ${input.value}`.trim();
      throw error;
    } finally {
      unanswered -= 1;
    }
  }

  async function saveName() {
    await watch.setNickname(nickname.value.trim());
    askName(false);
  }

  /** @param {boolean} on */
  function askName(on) {
    isNaming = on;
    problem = null;
    nickname.value = watch.room?.my?.nickname ?? '';
    naming.hidden = !on;
    writing.hidden = on;
    (on ? nickname : input).focus();
    drawSoon();
  }

  /** How long slow mode keeps the user from writing. */
  function wait_s() {
    const { room } = watch;
    if (room === undefined || hasRole(room, 'moderator')) return 0;
    return Math.max(0, Math.ceil(room.slow_mode_s - (Date.now() - sentAt_ms) / 1_000));
  }

  /** @type {(words: Words, barrier: keyof Words | null) => void} `barrier` is a reason that the room does not tell. */
  function update(words, barrier) {
    const { room } = watch;
    const ofRoom = room && whyReadOnly(room);
    // A guest is not asked to log in where that would not help.
    const reason = barrier === 'guest' ? (ofRoom ?? barrier) : (barrier ?? ofRoom);
    const mayWrite = room !== undefined && !reason;
    writing.hidden = !mayWrite || isNaming;
    naming.hidden = !mayWrite || !isNaming;
    input.placeholder = input.ariaLabel = words.placeholder;
    nickname.placeholder = nickname.ariaLabel = words.nickname;
    rename.title = rename.ariaLabel = [words.nickname, room?.my?.nickname].filter(Boolean).join(': ');
    send.title = send.ariaLabel = words.send;
    setText(cancel, words.cancel);
    setText(save, words.save);
    if (reason) setText(note, words[reason]);
    else if (problem) setText(note, problemText(words, problem));
    else if (unanswered > 0 && !isOnline()) setText(note, words.waits);
    else setText(note, room?.frozen ? words.frozen : '');
    const left_s = wait_s();
    const isHeld = left_s > 0 && unanswered > 0 && Date.now() - sentAt_ms >= TICK_MS && isOnline();
    send.disabled = left_s > 0;
    if (!mayWrite || room.slow_mode_s === 0) setText(slow, '');
    else if (isHeld) setText(slow, words.held);
    else setText(slow, left_s > 0 ? withNumber(words.wait, left_s) : withNumber(words.slow, room.slow_mode_s));
    // Both end without an event.
    clearTimeout(timer);
    if (left_s > 0 || reason === 'muted') timer = setTimeout(drawSoon, TICK_MS);
  }

  return { el, update };
}
