// The contacts dialog: requests, contacts, blocked users, and a search for users.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { contactLists } from '../../state/contacts.js';
import { presenceOf, presenceText } from '../../state/presence.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { follow } from '../shared/follow.js';
import { drawList, headedRows, steady, whileShown } from '../shared/live-list.js';
import { partialNote } from '../shared/partial-note.js';
import { personActions } from './person-actions.js';
import { personButton } from './person-card.js';
import { personRow, userSearch } from './user-search.js';

export function contactsDialog(app) {
  openDialog(t('contacts.title'), (close) => {
    const lists = h('div', { class: 'contact-lists' });
    const search = userSearch(app, (user) => contactButtons(app, user, close));
    const partial = partialNote();

    function draw(state) {
      search.redraw();
      partial.show(state.contactsPartial);
      drawList(contactList(app, state, close), lists);
    }

    whileShown(
      app,
      lists,
      ({ contacts, blocks, names, presence, connection }) => [contacts, blocks, names, presence, connection],
      draw,
    );
    void follow(app, lists, () => readAll(app), { polls: false })();
    return [search.el, partial.el, lists];
  });
}

/** Loads all pages of both lists. The protocol limits their length. */
async function readAll(app) {
  await app.sync.loadRelations();
  await readOn(app, 'contacts');
  await readOn(app, 'blocks');
}

async function readOn(app, what) {
  let page = await app.call(what, { limit: 200 });
  for (let first = true; ; first = false) {
    app.store.dispatch({ type: `${what}_loaded`, first, ...page });
    if (!page.next) return;
    page = await app.call(what, { limit: 200, next: page.next });
  }
}

function contactList(app, state, close) {
  const lists = contactLists(state);
  const row = (user) => contactRow(app, state, user, close);
  const rows = ['asking', 'contact', 'asked', 'blocked'].flatMap((what) =>
    headedRows(t(`contacts.${what}`), lists[what].map(row)),
  );
  return rows.length > 0
    ? v('ul', { class: 'paged', ref: steady }, rows)
    : v('p', { class: 'hint' }, t('contacts.none'));
}

function contactRow(app, state, user, close) {
  app.sync.requestName(user);
  const name = state.names.get(user) ?? user;
  const presence = presenceOf(state, user);
  const words = state.contacts.get(user)?.state === 'contact' && presenceText(state, user);
  const about = words ? `@${user} · ${words}` : undefined;
  return personRow(app, { user, name, presence, about }, contactButtons(app, user, close));
}

/** One line has room for one action, or for an answer. Everything else is on the user's card. */
const contactButtons = (app, user, close) => {
  const { first } = personActions(app, user, close);
  const shown = first.filter((button) => first.length === 1 || button.key !== 'message');
  return shown.length > 0
    ? v('div', { class: 'row-actions' }, shown, personButton(app, user, app.store.state.names.get(user) ?? user, close))
    : [];
};
