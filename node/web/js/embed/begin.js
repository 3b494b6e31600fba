// @ts-check
// The form for the first message of a conversation, for which the product makes a room. It stands in place of the chat for
// a visitor, for a user without rooms, and after a press on its button below the list.

import { newId } from '../../../../sdk/typescript/src/new-id.js';
import { h, iconButton, isComposing, plainButton } from '../dom.js';
import { frameWords } from './words.js';

/** @import { Link, RoomUnsent } from './types.js' */
/** @import { State } from '../types.js' */

/** At three bytes each they fit the default of `limits.text_bytes_max`, which a visitor cannot ask for. */
const CHARS_MAX = 4_000;
const IS_TOUCH = matchMedia('(hover: none) and (pointer: coarse)');

/**
 * @param {Link} link
 * @param {string} user Empty for a visitor.
 */
export function beginView(link, user) {
  let id = newId();
  let hasNoRooms = user === '';
  let isAsked = false;
  /** @type {'sending' | 'notBegun' | null} */
  let status = null;
  let changed = () => {};
  const input = h('textarea', {
    rows: 1,
    class: 'composer-input',
    maxlength: CHARS_MAX,
    oninput: typed,
    onkeydown: pressed,
  });
  const send = iconButton('send', '', submit, { class: 'icon-button send', data: { do: 'send-first' } });
  const back = iconButton('back', '', () => ask(false), { data: { do: 'cancel-begin' } });
  const button = plainButton('begin', '', () => ask(true), { class: 'primary begin-button' });
  const greeting = h('h1');
  const note = h('p', { role: 'status' });
  const composer = h('div', { class: 'composer' }, h('div', { class: 'composer-box' }, input, send));
  const el = h('main', { class: 'begin' }, back, h('div', { class: 'empty' }, greeting, note), composer);

  /** @param {boolean} on */
  function ask(on) {
    isAsked = on;
    draw();
    (on ? input : button).focus();
  }

  function typed() {
    // A room that arrives meanwhile does not take the form away.
    isAsked = true;
    draw();
    changed();
  }

  /** @param {KeyboardEvent} key */
  function pressed(key) {
    if (key.key === 'Escape' && !isComposing(key)) link.tell({ toggle: { open: false } });
    if (key.key !== 'Enter' || key.shiftKey || isComposing(key) || IS_TOUCH.matches) return;
    key.preventDefault();
    submit();
  }

  function submit() {
    if (send.disabled) return;
    status = 'sending';
    input.focus();
    draw();
    link.tell({ begin: { user, room: '', first: { id, text: input.value.trim() } } });
  }

  function fail() {
    status = 'notBegun';
    draw();
  }

  function draw() {
    const words = frameWords(link);
    button.hidden = !link.settings.mayBegin;
    button.textContent = words.begin;
    if (button.hidden || !(isAsked || hasNoRooms)) return el.remove();
    if (!el.isConnected) document.body.append(el);
    document.title = greeting.textContent = words.greeting;
    input.placeholder = input.ariaLabel = words.placeholder;
    send.title = send.ariaLabel = words.send;
    back.title = back.ariaLabel = words.back;
    const said = status === null ? '' : words[status];
    if (note.textContent !== said) note.textContent = said;
    back.hidden = hasNoRooms;
    input.readOnly = status === 'sending';
    send.disabled = input.readOnly || input.value.trim() === '';
    input.style.height = 'auto';
    input.style.height = `${Math.min(input.scrollHeight, 200)}px`;
  }

  link.listen(({ settings, notBegun, show }) => {
    if (notBegun) fail();
    if (show) isAsked = false;
    if (settings || show) draw();
  });
  draw();

  return {
    button,
    fail,
    /** @param {State} state */
    update({ rooms, nextRooms, roomsStatus, open }) {
      const hadNoRooms = hasNoRooms;
      hasNoRooms = nextRooms !== undefined && roomsStatus === 'current' && rooms.size === 0 && open === null;
      if (hasNoRooms !== hadNoRooms) draw();
    },
    /** @type {() => RoomUnsent[]} */
    unsent: () => (input.value === '' ? [] : [{ user, room: '', first: { id, text: input.value } }]),
    /** @param {{ id: string, text: string }} first */
    restore(first) {
      if (input.value !== '') return;
      [id, input.value, isAsked] = [first.id, first.text, true];
      draw();
    },
    /** @param {() => unknown} listener */
    onChange(listener) {
      changed = listener;
    },
  };
}
