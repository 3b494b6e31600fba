// Finds users by the beginning of their id or name.

import { h, searchInput } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { knownPeople } from '../../state/people.js';
import { v } from '../../vdom.js';
import { drawList, steady } from '../shared/live-list.js';
import { partialNote } from '../shared/partial-note.js';
import { findKnown, findOnServer, withoutRepeats } from './find-users.js';
import { vPersonAvatar } from './person-avatar.js';

/** The search waits for a pause in typing, to stay below the server's rate limit. */
const PAUSE_MS = 300;
const SHOWN_MAX = 50;

/** `buttons(user)` returns the buttons of each result. */
export function userSearch(app, buttons) {
  const input = searchInput(t('contacts.search'), {
    class: 'search',
    autofocus: true,
    autocapitalize: 'none',
    spellcheck: 'false',
    maxlength: 64,
    oninput: typed,
  });
  const list = steady(h('ul', { class: 'paged search-results' }));
  const note = h('p', { class: 'hint', role: 'status' });
  const partial = partialNote({ retry: find });
  let timer = 0;
  let wanted = '';
  let found = [];

  function typed() {
    clearTimeout(timer);
    timer = setTimeout(find, PAUSE_MS);
  }

  async function find() {
    const text = input.value.trim().replace(/^@/, '');
    wanted = text;
    if (text === '') return show([], '');
    try {
      const { people: others, partial: isPartial } = await findOnServer(app, text);
      if (wanted !== text) return;
      const people = withoutRepeats([...findKnown(knownPeople(app.store.state), text), ...others]);
      show(people.slice(0, SHOWN_MAX), people.length === 0 && !isPartial ? t('contacts.nobody') : '', isPartial);
    } catch (error) {
      if (wanted === text) show([], errorText(error));
    }
  }

  function show(users, text, isPartial = false) {
    partial.show(isPartial);
    note.textContent = text;
    found = users;
    redraw();
  }

  /** The buttons of the results depend on the relation to each user, which may change. */
  function redraw() {
    const rows = found.map(({ user, name }) => personRow(app, { user, name }, buttons(user)));
    drawList(rows, list);
  }

  return { el: h('section', {}, input, partial.el, note, list), input, redraw };
}

export const personRow = (app, { user, name, presence, about = `@${user}` }, buttons) =>
  v(
    'li',
    { key: user, 'data-user': user },
    vPersonAvatar(app, user, name, presence),
    v('div', { class: 'grow' }, v('strong', { dir: 'auto' }, name), v('small', {}, about)),
    buttons,
  );
