// The filters of the search: room, sender, what a message has, and the days between which it was sent.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { roomName, sortedRooms } from '../../state/rooms.js';
import { NO_FILTERS } from '../../state/search.js';
import { render, v } from '../../vdom.js';

const KINDS = ['image', 'file', 'link'];
/** Longer lists of people help nobody. */
const PEOPLE_MAX = 500;

export function searchFilters(app) {
  const change = (name, { value }) => app.searcher.change({ [name]: value }, { now: true });
  const select = (name) =>
    h('select', { name, 'aria-label': t(`search.${name}`), onchange: (event) => changed(name, event.target) });
  const day = (name) => {
    const input = h('input', { type: 'date', name, onchange: (event) => change(name, event.target) });
    return { input, el: h('label', { class: 'filter-day' }, h('span', {}, t(`search.${name}`)), input) };
  };
  const fields = { room: select('room'), from: select('from'), has: select('has') };
  const [since, until] = [day('since'), day('until')];
  const reset = h(
    'button',
    { type: 'button', class: 'quiet', onclick: () => app.searcher.change(NO_FILTERS, { now: true }) },
    t('search.reset'),
  );
  // The results need the room, so the filters are folded. Those that narrow them are named.
  const chosen = h('span', { class: 'filters-chosen' });
  const el = h(
    'details',
    {},
    h('summary', {}, t('search.filters'), chosen),
    h('div', { class: 'filters' }, Object.values(fields), since.el, until.el, reset),
  );

  function changed(name, input) {
    change(name, input);
    if (name === 'room' && input.value !== '' && !app.store.state.members.has(input.value))
      app.sync.loadMembers(input.value).catch(() => {});
  }

  function update(state) {
    const { search } = state;
    offer(fields.room, [
      ['', t('search.anyRoom')],
      ...sortedRooms(state)
        .filter((room) => room.my.state === 'joined' && !room.secret)
        .map((room) => [room.room, roomName(state, room) ?? t('room.untitled')]),
    ]);
    offer(fields.from, [['', t('search.anyone')], ...people(state, search)]);
    offer(fields.has, [['', t('search.anything')], ...KINDS.map((kind) => [kind, t(`search.${kind}`)])]);
    for (const [name, field] of Object.entries({ ...fields, since: since.input, until: until.input }))
      if (field.value !== search[name]) field.value = search[name];
    chosen.textContent = [...Object.values(fields), since.input, until.input]
      // A typed filter replaces the chosen one.
      .filter(({ name, value }) => value !== '' && !search.meant?.[name])
      .map((field) => field.selectedOptions?.[0].text ?? `${t(`search.${field.name}`)} ${field.value}`)
      .join(' · ');
    reset.hidden = Object.keys(NO_FILTERS).every((name) => search[name] === '');
  }

  return { el, update };
}

/** The members of the chosen room, or everyone whom the page knows. The user comes first. */
function people({ names, members, me }, { room, from }) {
  const users = room === '' ? [...names.keys()] : (members.get(room)?.list ?? []).map(({ user }) => user);
  const known = new Set([...(me ? [me.user] : []), ...users, ...(from ? [from] : [])]);
  const label = (user) => (user === me?.user ? t('room.you') : `${names.get(user) ?? ''} (@${user})`.trim());
  return [...known]
    .map((user) => [user, label(user)])
    .sort(([a, first], [b, second]) => (b === me?.user) - (a === me?.user) || first.localeCompare(second))
    .slice(0, PEOPLE_MAX);
}

function offer(select, options) {
  const option = ([value, text]) => v('option', { key: value, value }, text);
  render(options.map(option), select);
}
