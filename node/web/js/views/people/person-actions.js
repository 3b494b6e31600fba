// What can be done with a user, wherever they are shown. It depends on the relation to them.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { allows, mayWriteTo } from '../../state/permissions.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { selfChatButton } from '../rooms/self-chat.js';
import { actionButton } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { reportDialog } from './report.js';

/**
 * Returns the buttons in two groups: `first` for every day, and `more`. `close` closes the dialogs around them when a room
 * opens.
 */
export function personActions(app, user, close) {
  const { contacts, blocks, bots, me } = app.store.state;
  if (user === me?.user) return { first: [selfChatButton(app, close)].filter(Boolean), more: [] };
  const button = (label, name, action, props = {}) =>
    actionButton(label, action, { ...props, data: { do: name, focus: `${name}-${user}` } }, toast);
  const change = (name, op, props) =>
    button(
      t(`contacts.${name}`),
      name,
      async () => {
        const answer = await app.call(op, { user });
        if (answer.state) app.store.dispatch({ type: 'contact_heard', ...answer });
      },
      props,
    );
  const block = (name, blocked) =>
    button(
      t(`contacts.${name}`),
      name,
      async () => {
        await app.call(name, { user });
        app.store.dispatch({ type: 'block_heard', user, blocked });
        if (blocked) app.store.dispatch({ type: 'contact_heard', user, state: 'none' });
      },
      { class: blocked ? 'danger' : '' },
    );
  const report = h(
    'button',
    { type: 'button', data: { do: 'report', focus: `report-${user}` }, onclick: () => reportDialog(app, { user }) },
    t('message.report'),
  );
  if (blocks.has(user)) return { first: [block('unblock', false)], more: [report] };
  const write =
    mayWriteTo(app.store.state, user) &&
    button(t('people.message'), 'message', () => openDirectRoom(app, user).then(close));
  const relation = contacts.get(user)?.state ?? 'none';
  const ifAllowed = (name, op) => allows({ me }, 'find_people') && change(name, op, { class: 'primary' });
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
