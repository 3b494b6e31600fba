// A field that asks for people. Whoever is chosen becomes a chip. Ids that somebody types or pastes count too.

import { h, icon, isComposing } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { knownPeople } from '../../state/people.js';
import { isUserId, userId } from '../accounts/account-rules.js';
import { suggestions } from '../shared/suggestions.js';
import { findKnown, suggestedByServer, withoutRepeats } from './find-users.js';
import { personAvatar } from './person-avatar.js';

const PAUSE_MS = 250;
const SHOWN_MAX = 30;
let nextId = 1;

/**
 * `max` people can be chosen. `offers` shows people before anything is typed. `from` is where to look: `{ known(state),
 * search(prefix) }`, normally everybody. `users()` resolves with the ids, or with null if the field shows a problem.
 */
export function peoplePicker(app, options) {
  const { name, label, hint = null, max = 1, required = true, offers = false, autofocus = false, from = {} } = options;
  const known = from.known ?? knownPeople;
  const id = `picker-${nextId++}`;
  const input = h('input', {
    id,
    name,
    autofocus,
    autocapitalize: 'none',
    spellcheck: 'false',
    'aria-describedby': `${id}-about`,
    oninput: update,
    onkeydown: onKeydown,
  });
  const list = suggestions(input, {
    label: t('people.suggested'),
    row: (person) => personRow(app, person),
    pick: (person) => add(person),
  });
  const chips = h('ul', { class: 'chips', 'aria-label': t('people.chosen'), hidden: true });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const el = h(
    'div',
    { class: 'field people-picker' },
    h('label', { for: id }, label),
    h('div', { class: 'picker-box', onclick: (press) => press.target === press.currentTarget && input.focus() }, [
      chips,
      input,
    ]),
    h('div', { id: `${id}-about` }, problem, hint && h('p', { class: 'hint' }, hint)),
    list.el,
  );
  let chosen = [];
  let found = [];
  let timer = 0;

  const isChosen = (user) => chosen.some((each) => each.user === user);
  const typed = () => input.value.trim().replace(/^@/, '');

  function update() {
    tell('');
    clearTimeout(timer);
    found = [];
    draw();
    if (typed() !== '') timer = setTimeout(search, PAUSE_MS);
  }

  function draw() {
    const text = typed();
    // Whoever is chosen for a single place can still be replaced.
    const full = max === 1 ? text === '' && chosen.length === 1 : chosen.length >= max;
    const people = full || (text === '' && !offers) ? [] : findKnown(known(app.store.state), text);
    const left = withoutRepeats([...people, ...(full ? [] : found)]).filter(({ user }) => !isChosen(user));
    // Without any text, Enter submits the form.
    list.show(left.slice(0, SHOWN_MAX), text === '' ? -1 : 0);
  }

  async function search() {
    const text = typed();
    // An error shows when the form is submitted.
    const { people } = await suggestedByServer(app, text, from.search);
    if (typed() !== text || !input.isConnected) return;
    found = people;
    draw();
  }

  function add(person) {
    chosen = [...chosen.slice(0, max - 1), person];
    input.value = '';
    drawChips();
    update();
  }

  function remove(person) {
    chosen = chosen.filter((each) => each !== person);
    drawChips();
    update();
    input.focus();
  }

  function drawChips() {
    chips.hidden = chosen.length === 0;
    chips.replaceChildren(
      ...chosen.map((person) =>
        h(
          'li',
          { title: `@${person.user}`, data: { user: person.user } },
          h('span', {}, person.name || person.user),
          h(
            'button',
            {
              type: 'button',
              'aria-label': t('people.unchoose', { name: person.name }),
              onclick: () => remove(person),
            },
            icon('close'),
          ),
        ),
      ),
    );
  }

  function onKeydown(key) {
    if (list.keydown(key) || isComposing(key)) return;
    if (key.key === 'Backspace' && input.value === '' && chosen.length > 0) remove(chosen.at(-1));
  }

  function tell(words) {
    problem.textContent = words;
    if (words === '') return input.removeAttribute('aria-invalid');
    input.setAttribute('aria-invalid', 'true');
    input.focus();
  }

  /** Adds whom the text names: one person by name, or one or more by id. Returns what is wrong, or an empty text. */
  async function addTyped(text) {
    const people = withoutRepeats([...findKnown(known(app.store.state), text), ...found]);
    const called = people.filter((person) => person.name === text);
    if (called.length > 1) return t('people.several', { name: text });
    const words = called.length === 1 ? [called[0].user] : text.split(/[\s,]+/).filter(Boolean);
    while (words.length > 0) {
      const user = userId(words[0]);
      const profile = isUserId(user) && (await app.call('profile', { user }).catch(orNobody));
      if (!profile) return isUserId(user) ? t('people.nobody', { user }) : t('people.nobodyCalled', { name: words[0] });
      if (max > 1 && chosen.length >= max && !isChosen(user)) return t('people.tooMany', { n: max });
      words.shift();
      if (!isChosen(user)) add({ user, name: profile.display_name });
      input.value = words.join(' ');
    }
    return '';
  }

  async function users() {
    const text = typed();
    if (text !== '') {
      clearTimeout(timer);
      found = (await suggestedByServer(app, text, from.search)).people;
    }
    const wrong = text !== '' ? await addTyped(text) : required && chosen.length === 0 ? t('people.choose') : '';
    draw();
    if (wrong === '') return chosen.map(({ user }) => user);
    tell(wrong);
    return null;
  }

  draw();
  return {
    el,
    input,
    users,
    clear() {
      chosen = [];
      input.value = '';
      drawChips();
      update();
    },
  };
}

function orNobody(error) {
  if (error.name !== 'not_found' && error.name !== 'bad_request') throw error;
  return null;
}

const personRow = (app, { user, name }) => [
  personAvatar(app, user, name),
  h('strong', {}, name || user),
  h('small', {}, `@${user}`),
];
