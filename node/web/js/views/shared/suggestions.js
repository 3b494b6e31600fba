// A list of suggestions for a text field. The focus stays in the field: its keys move through the list and choose. In an
// `input` this is a combobox. A `textarea` may not be one, so there a live region tells that a list is open.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { render, v } from '../../vdom.js';

const STEPS = { ArrowDown: 1, ArrowUp: -1 };
const HIDDEN = new Set(['Process', 'Unidentified']);
let nextId = 1;

/** Items are rooms, people, everyone in a room, emoji, or the commands of bots. */
const keyOf = ({ room, user, emoji, bot, name }) => JSON.stringify([room, user, emoji, bot, name]);

/**
 * `row(item)` returns the content of an option, `pick(item)` uses it. `keydown` must hear the keys of the field first:
 * it returns whether the list took the key.
 */
export function suggestions(input, { label, row, pick }) {
  const id = `suggestions-${nextId++}`;
  const isCombobox = input.tagName === 'INPUT';
  const list = h('ul', {
    id,
    class: 'suggestions',
    role: 'listbox',
    'aria-label': label,
    hidden: true,
    // The field keeps the focus.
    onmousedown: (press) => press.preventDefault(),
  });
  const status = h('span', { class: 'sr-only', role: 'status' });
  let items = [];
  let active = 0;
  let composing = false;
  /** The text for which the items are shown. */
  let shownFor = null;
  /** The key that is held down and has had its effect. A key that ends a composition may be reported twice. */
  let held = null;
  /** The item that a key has chosen during a composition. @type {unknown} */
  let due = null;

  for (const [name, value] of Object.entries({
    autocomplete: 'off',
    'aria-autocomplete': 'list',
    ...(isCombobox && { role: 'combobox', 'aria-expanded': 'false' }),
  }))
    input.setAttribute(name, value);
  const release = () => {
    held = null;
  };
  input.addEventListener('keyup', release);
  input.addEventListener('keyup', chooseDue);
  input.addEventListener('blur', release);
  input.addEventListener('compositionstart', () => {
    composing = true;
  });
  input.addEventListener('compositionend', () => {
    composing = false;
    chooseDue();
  });

  /**
   * With `first` -1 no item is active, and Enter does what it does without a list. The active item stays while the text
   * does: more items may arrive, and the end of a composition reports the same text again.
   */
  function show(next, first = 0) {
    const kept =
      input.value === shownFor ? next.findIndex((item) => active in items && keyOf(item) === keyOf(items[active])) : -1;
    items = next;
    active = Math.max(first, kept);
    shownFor = input.value;
    render(items.map(option), list);
    const open = items.length > 0;
    list.hidden = !open;
    // A field can have several lists, of which one is open.
    if (open) input.setAttribute('aria-controls', id);
    if (isCombobox) input.setAttribute('aria-expanded', String(open));
    const words = open ? t('suggestions.count', { n: items.length }) : '';
    if (status.textContent !== words) status.textContent = words;
    mark();
  }

  function option(item, index) {
    const ref = (el) => el?.replaceChildren(...[row(item)].flat().filter(Boolean));
    return v('li', { key: keyOf(item), id: `${id}-${index}`, role: 'option', ref, onclick: () => choose(item) });
  }

  function mark() {
    [...list.children].forEach((option, index) => {
      option.setAttribute('aria-selected', String(index === active));
    });
    if (active < 0 || items.length === 0) return input.removeAttribute('aria-activedescendant');
    input.setAttribute('aria-activedescendant', `${id}-${active}`);
    list.children[active].scrollIntoView({ block: 'nearest' });
  }

  /** The input method has had the key already, and is about to write its syllable: behind the item, if that came first. */
  function chooseByKey(item) {
    due = item;
    if (!composing) chooseDue();
  }

  function chooseDue() {
    const item = due;
    due = null;
    if (item !== null) choose(item);
  }

  function choose(item) {
    show([]);
    if (composing) {
      // The keyboard would write the unfinished syllable again, behind what is inserted.
      input.blur();
      input.focus({ preventScroll: true });
    }
    pick(item);
  }

  function keydown(event) {
    // An input method hides the name of a key that it uses itself.
    const key = HIDDEN.has(event.key) ? event.code.replace('Numpad', '') : event.key;
    if (held === key && !(event.repeat && key in STEPS)) {
      event.preventDefault();
      return true;
    }
    if (items.length === 0 || event.shiftKey || event.ctrlKey || event.metaKey || event.altKey) return false;
    // In a text of several lines the arrow keys move the cursor, unless the list was asked for.
    if (active < 0 && !isCombobox && key in STEPS) return false;
    if (key in STEPS) {
      active = (Math.max(active, key === 'ArrowUp' ? 0 : -1) + STEPS[key] + items.length) % items.length;
      mark();
    } else if (active >= 0 && (key === 'Enter' || key === 'Tab')) chooseByKey(items[active]);
    else if (!isCombobox && key === 'Tab') chooseByKey(items[0]);
    else if (active >= 0 && key === 'Escape') {
      event.stopPropagation();
      show([]);
    } else return false;
    event.preventDefault();
    held = key;
    return true;
  }

  return {
    el: [list, status],
    show,
    hide: () => items.length > 0 && show([]),
    keydown,
    isOpen: () => items.length > 0,
  };
}
