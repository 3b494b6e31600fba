// What can be done with a user, wherever they are shown. It depends on the relation to them.

import { t } from '../../i18n/index.js';
import { allows, mayWriteTo } from '../../state/permissions.js';
import { Hosted, v } from '../../vdom.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { offersSelfChat, selfChatButton } from '../rooms/self-chat.js';
import { vButton } from '../shared/live-list.js';
import { reportDialog } from './report.js';

export async function setBlocked(app, user, blocked) {
  await app.call(blocked ? 'block' : 'unblock', { user });
  app.store.dispatch({ type: 'block_heard', user, blocked });
  if (blocked) app.store.dispatch({ type: 'contact_heard', user, state: 'none' });
}

/**
 * Returns the buttons in two groups: `first` for every day, and `more`. `close` closes the dialogs around them when a room
 * opens.
 */
export function personActions(app, user, close) {
  const { contacts, blocks, bots, deletedUsers, me } = app.store.state;
  if (deletedUsers.has(user)) return { first: [], more: [] };
  if (user === me?.user) {
    const chat = v(Hosted, { build: () => selfChatButton(app, close) });
    return { first: offersSelfChat(app.store.state) ? [chat] : [], more: [] };
  }
  const button = (name, look, action) => vButton(name, t(`contacts.${name}`), action, look);
  const change = (name, op, look) =>
    button(name, look, async () => {
      const answer = await app.call(op, { user });
      if (answer.state) app.store.dispatch({ type: 'contact_heard', ...answer });
    });
  const block = (name, blocked) => button(name, blocked ? 'danger' : null, () => setBlocked(app, user, blocked));
  const report = vButton('report', t('message.report'), () => reportDialog(app, { user }));
  if (blocks.has(user)) return { first: [block('unblock', false)], more: [report] };
  const write =
    mayWriteTo(app.store.state, user) &&
    vButton('message', t('people.message'), () => openDirectRoom(app, user).then(close));
  const relation = contacts.get(user)?.state ?? 'none';
  const ifAllowed = (name, op) => allows({ me }, 'find_people') && change(name, op, 'primary');
  const first = {
    asking: () => [ifAllowed('accept', 'accept_contact'), change('decline', 'decline_contact')],
    contact: () => [write],
    asked: () => [change('takeBack', 'remove_contact')],
    // A bot would never answer a request.
    none: () => (bots.has(user) ? [write] : [ifAllowed('ask', 'request_contact'), write]),
  }[relation]();
  const remove = relation === 'contact' && change('remove', 'remove_contact');
  return { first: first.filter(Boolean), more: [remove, report, block('block', true)].filter(Boolean) };
}
