// Draws the rows of a timeline, and keeps the elements of those that have not changed.

import { h } from '../../dom.js';
import { currentLanguage, dayText, t } from '../../i18n/index.js';
import { isWriting } from '../../state/messages.js';
import { updatePoll } from '../polls/poll.js';
import { actionButton } from '../shared/form.js';
import { eventText } from './event-text.js';
import { updateLive } from './live.js';
import { contentSignature } from './message-content.js';
import { albumRow, drawNotRead, messageRow, tile } from './message-row.js';

/** Equal for two rows that look the same. */
function signatureOf(row, state) {
  if (row.type === 'day') return `${row.today}`;
  if (row.type === 'divider') return '';
  if (row.type === 'replies') return `${row.n}${row.earlier}`;
  if (row.type === 'event') return eventText(row.event, state);
  if (row.type === 'album') return row.parts.map((part) => `${part.key}${signatureOf(part, state)}`).join();
  return `${row.folded}${row.first}${row.last}${row.named}${row.namesake}${row.name}${row.picture}${row.status}${row.error}${row.at_ms}${row.reached}${row.mayStop}${row.mayPress}${contentSignature(row.event, state.open, state)}`;
}

function drawRow(app, place, row, state, tiles) {
  if (row.type === 'day') return h('li', { class: 'day' }, h('span', {}, dayText(row.at_ms)));
  if (row.type === 'divider') return h('li', { class: 'divider' }, h('span', {}, t('room.newMessages')));
  if (row.type === 'event')
    return h('li', { class: 'room-event', data: { seq: row.event.seq } }, eventText(row.event, state));
  if (row.type === 'replies') return repliesRow(app, row);
  if (row.type === 'album') return albumRow(app, place, row, state, tiles);
  if (row.type === 'tile') return tile(app, place, row, state);
  return messageRow(app, place, row, state);
}

/** The line between the root message and its replies. */
function repliesRow(app, { n, earlier }) {
  const more =
    earlier && actionButton(t('thread.older'), app.threads.older, { class: 'quiet', data: { do: 'older-replies' } });
  return h('li', { class: 'day replies' }, h('span', {}, n > 0 ? t('message.replies', { n }) : t('thread.none')), more);
}

/** Focuses the new element of a row that had the focus, or its button for `action`, unless the user has moved on. */
function keepFocus(el, action = '') {
  if (document.activeElement !== document.body) return;
  (el.querySelector(`[data-do="${CSS.escape(action)}"]`) ?? el).focus({ preventScroll: true });
}

/**
 * Moves the video of a row into the row's new element, so that it plays on. Returns false instead if it fills the screen,
 * which a move would end.
 */
function carryVideo(from, to) {
  const [playing, drawn] = [from, to].map((row) => row.querySelector('video'));
  if (playing === null || playing.dataset.file !== drawn?.dataset.file) return true;
  if (playing === document.fullscreenElement) return false;
  drawn.replaceWith(playing);
  return true;
}

/** Reuses the elements of unchanged rows, so that a new message draws one row and not four hundred. */
export function createRowCache(app, where) {
  const place = { ...where, unfolded: new Set() };
  let cache = new Map();
  return (state, rows) => {
    const next = new Map();
    const element = (row) => {
      const signature = `${currentLanguage()}${signatureOf(row, state)}`;
      const known = cache.get(row.key);
      // An album that changes keeps the elements of its pictures, which would otherwise flicker.
      const tiles = row.parts?.map((part) => element({ ...part, type: 'tile' }));
      const keep = known?.signature === signature && known.type === row.type;
      const el = keep ? known.el : drawRow(app, place, row, state, tiles);
      const focused = document.activeElement;
      if (!keep && known?.el.contains(focused)) queueMicrotask(() => keepFocus(el, focused.dataset.do));
      if (!keep && known && !carryVideo(known.el, el)) {
        next.set(row.key, known);
        return known.el;
      }
      if (keep && row.event?.poll) updatePoll(el);
      if (keep && isWriting(row.event)) updateLive(el, row.event, state);
      drawNotRead(el, row.notRead);
      next.set(row.key, { signature, type: row.type, el });
      return el;
    };
    const elements = rows.map(element);
    cache = next;
    return elements;
  };
}
