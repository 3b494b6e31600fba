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
    toast(errorText(error));
  }
}

export function savedPanel(app) {
  openPanel('saved', t('saved.title'), (leave) => [selfChatButton(app, leave), savedList(app, leave)], 'saved');
}

const savedList = (app, leave) =>
  pagedList({
    app,
    load: (next) => loadPage(app, next),
    row: (entry) => entryRow(app, entry, leave),
    messagesOf: (entry) => (entry.message ? [entry] : []),
    isShown: (entry) => app.store.state.saved === null || isSaved(app.store.state, entry),
    isChangedBy: ({ type }) => type === 'saved_heard',
    none: t('saved.none'),
  }).el;

async function loadPage(app, next) {
  const page = await app.call('saved_messages', { ...(next && { next }) });
  const messages = page.saved.flatMap(({ message }) => message ?? []);
  await loadRoomsOf(app, messages);
  // A message may go while its page is on the way.
  const rows = page.saved.map((entry) =>
    isRemoved(app.store.state, entry) ? { ...entry, message: undefined } : entry,
  );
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
