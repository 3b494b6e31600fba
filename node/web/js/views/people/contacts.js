// The contacts dialog: requests, contacts, blocked users, and a search for users.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { contactLists } from '../../state/contacts.js';
import { presenceOf } from '../../state/presence.js';
import { openDialog } from '../shared/dialog.js';
import { partialNote } from '../shared/partial-note.js';
import { personActions } from './person-actions.js';
import { personAvatar } from './person-avatar.js';
import { personButton } from './person-card.js';
import { userSearch } from './user-search.js';

export function contactsDialog(app) {
  openDialog(t('contacts.title'), (close) => {
    const lists = h('div', { class: 'contact-lists' });
    const search = userSearch(app, (user) => contactButtons(app, user, close));
    const partial = partialNote();
    let drawn = {};

    function draw(state) {
      if (!lists.isConnected && drawn.contacts !== undefined) return stop();
      const { contacts, blocks, names, presence } = state;
      if (
        drawn.contacts === contacts &&
        drawn.blocks === blocks &&
        drawn.names === names &&
        drawn.presence === presence
      )
        return;
      drawn = { contacts, blocks, names, presence };
      const focused = document.activeElement;
      const user = focused?.closest('li[data-user]')?.dataset.user;
      search.redraw();
      partial.show(state.contactsPartial);
      lists.replaceChildren(...sections(app, state, close));
      // A redraw may replace or remove the focused button. Then another button of the same user gets the focus.
      if (focused?.dataset.focus && !focused.isConnected)
        (
          again(`[data-focus="${CSS.escape(focused.dataset.focus)}"]`) ??
          again(`li[data-user="${CSS.escape(user)}"] button`) ??
          search.input
        ).focus();
    }

    const again = (selector) => lists.parentElement?.querySelector(selector);
    const stop = app.store.onPaint(draw);
    draw(app.store.state);
    readAll(app).catch(() => {});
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

function sections(app, state, close) {
  const lists = contactLists(state);
  const parts = ['asking', 'contact', 'asked', 'blocked']
    .filter((what) => lists[what].length > 0)
    .map((what) =>
      h(
        'section',
        {},
        h('h3', {}, t(`contacts.${what}`), ' ', h('span', { class: 'count' }, String(lists[what].length))),
        h(
          'ul',
          { class: 'paged' },
          lists[what].map((user) => personRow(app, state, user, close)),
        ),
      ),
    );
  return parts.length > 0 ? parts : [h('p', { class: 'hint' }, t('contacts.none'))];
}

function personRow(app, state, user, close) {
  app.sync.requestName(user);
  const name = state.names.get(user) ?? user;
  const shown = presenceOf(state, user);
  const known = state.contacts.get(user)?.state === 'contact';
  return h(
    'li',
    { data: { user } },
    personAvatar(app, user, name, shown),
    h(
      'div',
      { class: 'grow' },
      h('strong', {}, name),
      h('small', {}, known ? `@${user} · ${t(`presence.${shown}`)}` : `@${user}`),
    ),
    contactButtons(app, user, close),
  );
}

/** One line has room for one action, or for an answer. Everything else is on the user's card. */
const contactButtons = (app, user, close) => {
  const { first } = personActions(app, user, close);
  const shown = first.filter((button) => first.length === 1 || button.dataset.do !== 'message');
  return shown.length > 0
    ? h('div', { class: 'row-actions' }, shown, personButton(app, user, app.store.state.names.get(user) ?? user, close))
    : [];
};
