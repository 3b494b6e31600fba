// @ts-check
// One row of a timeline, of any type.

import { dayText, t } from '../../i18n/index.js';
import { quotedAt } from '../../state/quotes.js';
import { isSaved } from '../../state/saved.js';
import { useMemo, useState, v } from '../../vdom.js';
import { eventText, joinsText } from './event-text.js';
import { albumRow, messageRow } from './message-row.js';

/** @import { App, Place, State } from '../../types.js' */
/** @typedef {{ app: App, place: Place, row: import('./rows.js').Row, state: State }} Props */

/** Each new message changes the room, so only the rows that show something of it follow it. @param {Props} props */
export function TimelineRow(props) {
  const { place, row, state } = props;
  const message = row.type === 'message' ? row.event : null;
  const room = (message?.replies || message?.poll) && state.rooms.get(place.room);
  const quoted = message?.reply && quotedAt(state, place.room, message.reply);
  const saved = message && isSaved(state, message);
  return useMemo(() => draw(props), [...Object.values(row), room, quoted, saved, state.names, state.webPreviews]);
}

/** @param {Props} props */
function draw({ app, place, row, state }) {
  if (row.type === 'day') return line('day', dayText(row.at_ms));
  if (row.type === 'divider') return line('divider', t('room.newMessages'));
  if (row.type === 'replies') return line('day', row.n > 0 ? t('message.replies', { n: row.n }) : t('thread.none'));
  if (row.type === 'absent') return v(AbsentMessages, { app, place, row, state });
  if (row.type !== 'event') return (row.type === 'album' ? albumRow : messageRow)(app, place, row, state);
  const [first] = row.events;
  if (first.kind === 'secret_change') {
    const onclick = () => app.showMessage(place.room, first.target);
    const label = t('secret.resent', { name: state.names.get(first.user) ?? first.user });
    return v(
      'li',
      { class: 'room-event absent', 'data-seq': first.seq },
      v('button', { type: 'button', class: 'quiet', 'data-do': 'to-resent', onclick }, label),
    );
  }
  const text = row.events.length > 1 ? joinsText(row.events, state) : eventText(row.events[0], state);
  return v('li', { class: 'room-event', 'data-seq': row.events.at(-1)?.seq }, text);
}

/**
 * They can be unfolded, to see who wrote when, or to delete one.
 * @param {Props & { row: import('./rows.js').AbsentRow }} props
 * @returns {import('../../preact.js').ComponentChildren}
 */
function AbsentMessages({ row: { parts }, ...props }) {
  const [isOpen, setOpen] = useState(false);
  const button = {
    type: /** @type {const} */ ('button'),
    class: 'quiet',
    'aria-expanded': isOpen,
    onclick: () => setOpen(!isOpen),
  };
  const seq = isOpen ? undefined : parts.at(-1)?.event.seq;
  return [
    v(
      'li',
      { class: 'room-event absent', 'data-seq': seq },
      v('button', button, t('history.folded', { n: parts.length })),
    ),
    isOpen && parts.map((row) => v(TimelineRow, { ...props, key: row.key, row })),
  ];
}

const line = (/** @type {string} */ look, /** @type {string} */ text) => v('li', { class: look }, v('span', {}, text));
