// @ts-check
// Leads to the first message of a day, or of the next day that has one.

import { dayOf, t } from '../../i18n/index.js';
import { windowOf } from '../../state/reading.js';
import { isOnlyInThread } from '../../state/thread.js';
import { openDialog } from '../shared/dialog.js';
import { field, form } from '../shared/form.js';

/** @import { App, Place } from '../../types.js' */

/** @type {(app: App, place: Place, shown_ms: number) => void} */
export function dateDialog(app, place, shown_ms) {
  const value = new Date(dayOf(shown_ms) * 86_400_000).toISOString().slice(0, 10);
  const { el, input } = field(t('day.date'), { type: 'date', name: 'date', value, max: '9999-12-31', autofocus: true });
  openDialog(t('day.goTo'), (/** @type {() => void} */ close) => {
    const action = async () => {
      if (input.value === '') throw new Error(t('day.incomplete'));
      const seq = await firstSince(app, place, Math.max(0, Date.parse(`${input.value}T00:00`)));
      if (seq === undefined) throw new Error(t('day.nothingSince'));
      close();
      if (place.thread === undefined) await app.showMessage(place.room, seq);
      else app.router.openThread(place.room, place.thread, seq);
    };
    return form({ fields: el, submit: t('day.go'), action });
  });
}

/** What is loaded needs no connection. @type {(app: App, place: Place, from_ms: number) => Promise<number | undefined>} */
export async function firstSince({ store, call }, place, from_ms) {
  const { room, thread } = place;
  const log = windowOf(store.state, place);
  const loaded = log?.events.filter(({ kind }) => kind === 'message') ?? [];
  const at = loaded.findIndex(({ at_ms }) => at_ms >= from_ms);
  if (at < 0 ? log?.newest : at > 0 || !log?.older) return loaded[at]?.seq;
  const { events, more } = await call('history', { room, from_ms, limit: thread === undefined ? 200 : 1 });
  if (events[0] && thread !== undefined)
    return (await call('thread', { room, seq: thread, after: events[0].seq - 1, limit: 1 })).events[0]?.seq;
  const first = events.find((event) => event.kind === 'message' && !isOnlyInThread(event));
  return (first ?? (more ? events[0] : undefined))?.seq;
}
