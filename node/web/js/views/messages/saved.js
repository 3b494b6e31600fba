// The panel of saved messages, the last saved first, and the action that saves one.

import { errorText, t } from '../../i18n/index.js';
import { isRemoved } from '../../state/removed.js';
import { isSaved } from '../../state/saved.js';
import { v, vIcon, vIconButton } from '../../vdom.js';
import { selfChatButton } from '../rooms/self-chat.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { toast } from '../shared/toast.js';
import { loadRoomsOf, messageLink, roomTitle } from './message-link.js';

/** Saves a message, or takes it out. */
export async function setSaved(app, { room, seq }, saved) {
  try {
    const { dropped } = await app.call(saved ? 'save_message' : 'unsave_message', { room, seq });
    app.sync.receivePush('saved', { room, seq, saved });
    if (dropped) toast(t('saved.dropped'));
  } catch (error) {
    toast(error.name === 'too_large' ? t('saved.full') : errorText(error));
  }
}

export function savedPanel(app) {
  openPanel('saved', t('saved.title'), (leave) => [selfChatButton(app, leave), savedList(app, leave)], 'saved');
}

function savedList(app, leave) {
  const list = pagedList({
    app,
    load: (next) => loadPage(app, next),
    row: (entry) => entryRow(app, entry, leave),
    isShown: (entry) => entry.message === undefined || !isRemoved(app.store.state, entry),
    none: t('saved.none'),
  });
  const stopHearing = app.store.subscribe((state, { type, event }) => {
    if (type !== 'event_heard' || event.kind !== 'edited') return;
    if (!list.el.isConnected) stopHearing();
    else if (isSaved(state, { room: event.room, seq: event.target })) void list.reload();
  });
  let seen = app.store.state;
  const stop = app.store.onPaint((state) => {
    if (!list.el.isConnected) return stop();
    const before = seen;
    seen = state;
    if (['saved', 'removals', 'waiting'].every((part) => state[part] === before[part])) return;
    let isOutdated = [...(state.saved ?? [])].some((key) => !before.saved?.has(key));
    // The server may have refused to take one out.
    isOutdated ||= before.waiting.some((change) => !isSaved(before, change) && isSaved(state, change));
    // Words go at once. The line that says so comes with the next answer.
    list.drop((entry) => {
      const hasGone = entry.message !== undefined && isRemoved(state, entry);
      isOutdated ||= hasGone;
      return hasGone || !isSaved(state, entry);
    });
    if (isOutdated) void list.reload();
  });
  return list.el;
}

async function loadPage(app, next) {
  const { store } = app;
  const asked = store.state.saved;
  const page = await app.call('saved_messages', { ...(next && { next }) });
  const messages = page.saved.flatMap(({ message }) => message ?? []);
  await loadRoomsOf(app, messages);
  // The list may change, and a message go, while its page is on the way.
  if (store.state.saved !== asked) return loadPage(app, next);
  const rows = page.saved.map((entry) => (isRemoved(store.state, entry) ? { ...entry, message: undefined } : entry));
  return { ...page, rows };
}

function entryRow(app, entry, leave) {
  const { room, message } = entry;
  return v(
    'li',
    { key: `${room}/${entry.seq}` },
    message
      ? messageLink(app, message, leave, v('small', {}, roomTitle(app.store.state, room)))
      : v('p', { class: 'saved-gone' }, vIcon('alert'), t('saved.gone')),
    vIconButton('close', t('message.unsave'), () => setSaved(app, entry, false), { 'data-do': 'unsave-entry' }),
  );
}
