// The panel of saved messages, the last saved first, and the action that saves one.

import { h, icon, iconButton } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { SYSTEM } from '../../state/profiles.js';
import { isRemoved } from '../../state/removed.js';
import { isSaved } from '../../state/saved.js';
import { selfChatButton } from '../rooms/self-chat.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { toast } from '../shared/toast.js';
import { messageLink, roomTitle } from './message-link.js';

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
    load: (next) => loadPage(app, next),
    row: (entry) => entryRow(app, entry, leave),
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
    if (state.saved === before.saved && state.removals === before.removals) return;
    let isOutdated = [...(state.saved ?? [])].some((key) => !before.saved?.has(key));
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
  // Rooms outside the loaded list need a name too, and so do the authors.
  const messages = page.saved.flatMap(({ message }) => message ?? []);
  const rooms = new Set(messages.map(({ room }) => room).filter((room) => !store.state.rooms.has(room)));
  await Promise.all([...[...rooms].map((room) => app.sync.loadRoom(room).catch(() => {})), loadAuthors(app, messages)]);
  // The list may change, and a message go, while its page is on the way.
  if (store.state.saved !== asked) return loadPage(app, next);
  const rows = page.saved.map((entry) => (isRemoved(store.state, entry) ? { ...entry, message: undefined } : entry));
  return { ...page, rows };
}

async function loadAuthors({ store, call }, messages) {
  const users = new Set(messages.map(({ user }) => user).filter((user) => !store.state.names.has(user)));
  users.delete(SYSTEM);
  const outcomes = await Promise.allSettled([...users].map((user) => call('profile', { user })));
  const profiles = outcomes.flatMap(({ value }) => value ?? []);
  if (profiles.length > 0) store.dispatch({ type: 'names_loaded', profiles });
}

function entryRow(app, entry, leave) {
  const { room, message } = entry;
  return h(
    'li',
    {},
    message
      ? messageLink(app, message, leave, h('small', {}, roomTitle(app.store.state, room)))
      : h('p', { class: 'saved-gone' }, icon('alert'), t('saved.gone')),
    iconButton('close', t('message.unsave'), () => setSaved(app, entry, false), { data: { do: 'unsave-entry' } }),
  );
}
