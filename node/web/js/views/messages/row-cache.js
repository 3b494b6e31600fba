// @ts-check
// Draws rows, and keeps the elements of those that have not changed.

import { h } from '../../dom.js';
import { dayText, t } from '../../i18n/index.js';
import { isWriting } from '../../state/messages.js';
import { updatePoll } from '../polls/poll.js';
import { eventText, joinsText } from './event-text.js';
import { updateLive } from './live.js';
import { contentSignature } from './message-content.js';
import { albumRow, drawNotRead, messageRow, tile } from './message-row.js';

/** @import { App, Place, State } from '../../types.js' */
/** @import { EventRow, Row } from './rows.js' */
/** @typedef {Place & { unfolded: Set<unknown> }} ShownIn */

/** @type {(row: EventRow, state: State) => string} */
const sentenceOf = ({ events }, state) => (events.length > 1 ? joinsText(events, state) : eventText(events[0], state));

/** @type {(row: Row, state: State) => string} Equal for two rows that look the same. */
function signatureOf(row, state) {
  if (row.type === 'day') return `${row.today}`;
  if (row.type === 'divider') return '';
  if (row.type === 'replies') return `${row.n}`;
  if (row.type === 'event') return `${row.events.length}${sentenceOf(row, state)}`;
  if (row.type === 'album') return row.parts.map((part) => `${part.key}${signatureOf(part, state)}`).join();
  return `${row.type}${row.folded}${row.first}${row.last}${row.named}${row.namesake}${row.name}${row.picture}${row.status}${row.error}${row.at_ms}${row.reached}${row.mayStop}${row.mayPress}${contentSignature(row.event, row.event.room, state)}`;
}

/** @type {(app: App, place: ShownIn, row: Row, state: State, tiles: HTMLElement[]) => HTMLElement} */
function drawRow(app, place, row, state, tiles) {
  if (row.type === 'day') return h('li', { class: 'day' }, h('span', {}, dayText(row.at_ms)));
  if (row.type === 'divider') return h('li', { class: 'divider' }, h('span', {}, t('room.newMessages')));
  if (row.type === 'event')
    return h('li', { class: 'room-event', data: { seq: row.events.at(-1)?.seq ?? 0 } }, sentenceOf(row, state));
  if (row.type === 'replies')
    return h('li', { class: 'day' }, h('span', {}, row.n > 0 ? t('message.replies', { n: row.n }) : t('thread.none')));
  if (row.type === 'album') return albumRow(app, place, row, state, tiles);
  return (row.type === 'tile' ? tile : messageRow)(app, place, row, state);
}

/** @type {(el: HTMLElement, action?: string) => void} Focuses a new row, or its button, unless the user has moved on. */
function keepFocus(el, action = '') {
  if (document.activeElement !== document.body) return;
  const button = el.querySelector(`[data-do="${CSS.escape(action)}"]`);
  (button instanceof HTMLElement ? button : el).focus({ preventScroll: true });
}

/**
 * Moves the video of a row into the row's new element, so that it plays on. Returns false instead if it fills the screen,
 * which a move would end.
 * @type {(from: HTMLElement, to: HTMLElement) => boolean}
 */
function carryVideo(from, to) {
  const [playing, drawn] = [from.querySelector('video'), to.querySelector('video')];
  if (playing === null || drawn === null || playing.dataset.file !== drawn.dataset.file) return true;
  if (playing === document.fullscreenElement) return false;
  drawn.replaceWith(playing);
  return true;
}

/**
 * Returns the function that gives the elements of rows.
 * @param {App} app
 * @param {ShownIn} place
 */
export function createRowCache(app, place) {
  /** @type {Map<string, { signature: string, el: HTMLElement }>} */
  let cache = new Map();
  return (/** @type {State} */ state, /** @type {Row[]} */ rows) => {
    const known = cache;
    cache = new Map();
    /** @type {(row: Row) => HTMLElement} */
    const element = (row) => {
      const signature = signatureOf(row, state);
      const old = known.get(row.key);
      // An album that changes keeps the elements of its pictures, which would otherwise flicker.
      const tiles = row.type === 'album' ? row.parts.map((part) => element({ ...part, type: 'tile' })) : [];
      const keep = old?.signature === signature;
      const el = keep ? old.el : drawRow(app, place, row, state, tiles);
      const focused = document.activeElement;
      if (!keep && focused instanceof HTMLElement && old?.el.contains(focused))
        queueMicrotask(() => keepFocus(el, focused.dataset.do));
      if (!keep && old && !carryVideo(old.el, el)) {
        cache.set(row.key, old);
        return old.el;
      }
      if (keep && 'event' in row && row.event.poll) updatePoll(el);
      if (keep && 'event' in row && isWriting(row.event)) updateLive(el, row.event, state);
      if ('status' in row) drawNotRead(el, row.notRead);
      cache.set(row.key, { signature, el });
      return el;
    };
    return rows.map(element);
  };
}
