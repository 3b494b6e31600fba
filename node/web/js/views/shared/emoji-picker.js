// The emoji picker: a search, what was used last, and all emoji by group. It opens beside the button that was pressed, or
// at the bottom of a small screen.

import { emojiMemory } from '../../browser-storage.js';
import { h, isComposing, searchInput } from '../../dom.js';
import { GROUPS, loadEmoji, TONES, withTone } from '../../emoji.js';
import { currentLanguage, t } from '../../i18n/index.js';
import { closesBeside, openModal } from './dialog.js';
import { PHONE } from './screen.js';

const USUAL = ['👍', '❤️', '😂', '🎉', '😮', '😢', '🙏', '👏'];
const RECENT_MAX = 16;
/** The next row is within this many emoji. */
const NEAR = 32;
/** The distance to the button and to the edges of the page. */
const GAP_PX = 8;

/** The emoji that this user chose last, filled up with usual ones. */
export const recentEmoji = (count) => [...new Set([...emojiMemory.read().recent, ...USUAL])].slice(0, count);

export function rememberEmoji(emoji) {
  const memory = emojiMemory.read();
  const recent = [emoji, ...memory.recent.filter((each) => each !== emoji)].slice(0, RECENT_MAX);
  emojiMemory.write({ ...memory, recent });
}

/** `pick(emoji)` runs after the picker has closed. */
export function openEmojiPicker(anchor, pick) {
  const search = searchInput(t('emoji.search'), {
    // On touch screens the keyboard would cover the emoji.
    autofocus: matchMedia('(hover: hover)').matches,
    maxlength: 40,
    oninput: () => draw(),
    onkeydown: inSearch,
  });
  const tone = h('button', { type: 'button', class: 'emoji-tone', onclick: nextTone });
  const groups = h('div', { class: 'emoji-groups', onclick: pressed, onkeydown: inGroups });
  const jumps = h('div', { class: 'emoji-jumps', role: 'group', 'aria-label': t('emoji.groups') });
  const note = h('p', { class: 'hint', role: 'status' }, t('room.loading'));
  const el = h(
    'dialog',
    { class: 'emoji-picker', 'aria-label': t('emoji.title') },
    h('div', { class: 'emoji-head' }, search, tone),
    note,
    groups,
    jumps,
  );
  let all = null;

  closesBeside(el);
  // The button may vanish when it loses the focus.
  const place = anchor.getBoundingClientRect();
  openModal(el);
  if (!PHONE.matches) placeBeside(el, place);
  drawTone();
  load().catch(() => {
    note.textContent = t('error.offline');
  });

  async function load() {
    all = await loadEmoji();
    jumps.replaceChildren(
      ...GROUPS.map(([name, emoji]) =>
        h(
          'button',
          { type: 'button', title: t(`emoji.${name}`), 'aria-label': t(`emoji.${name}`), onclick: () => jumpTo(name) },
          emoji,
        ),
      ),
    );
    draw();
  }

  function draw() {
    if (all === null) return;
    const text = search.value.trim();
    if (text === '') {
      const recent = recentEmoji(RECENT_MAX).map((emoji) => ({ emoji, tones: false }));
      note.textContent = '';
      groups.replaceChildren(group('recent', recent), ...GROUPS.map(([name], index) => group(name, all.groups[index])));
    } else {
      const found = all.search(text);
      note.textContent = found.length === 0 ? t('emoji.none') : '';
      groups.replaceChildren(...(found.length > 0 ? [group('found', found)] : []));
    }
    // The Tab key leads into the list, and arrow keys through it.
    groups.querySelector('[data-emoji]')?.setAttribute('tabindex', '0');
    groups.scrollTop = 0;
  }

  function group(name, list) {
    const label = t(`emoji.${name}`);
    const skin = TONES[emojiMemory.read().tone];
    return h(
      'section',
      { 'aria-label': label, data: { group: name } },
      h('h3', {}, label),
      h(
        'div',
        { class: 'emoji-grid' },
        list.map((each) => {
          const emoji = withTone(each, skin);
          const title = each[currentLanguage()] ?? emoji;
          return h('button', { type: 'button', tabindex: -1, title, 'aria-label': title, data: { emoji } }, emoji);
        }),
      ),
    );
  }

  function jumpTo(name) {
    search.value = '';
    draw();
    groups.querySelector(`[data-group=${name}]`).scrollIntoView({ block: 'start' });
  }

  function drawTone() {
    const label = t('emoji.tone', { n: emojiMemory.read().tone + 1 });
    tone.textContent = `✋${TONES[emojiMemory.read().tone]}`;
    tone.title = label;
    tone.setAttribute('aria-label', label);
  }

  function nextTone() {
    const memory = emojiMemory.read();
    emojiMemory.write({ ...memory, tone: (memory.tone + 1) % TONES.length });
    drawTone();
    draw();
  }

  function choose(button) {
    const { emoji } = button.dataset;
    rememberEmoji(emoji);
    el.close();
    pick(emoji);
  }

  function pressed(press) {
    const button = press.target.closest('[data-emoji]');
    if (button) choose(button);
  }

  function inSearch(key) {
    const first = groups.querySelector('[data-emoji]');
    if (isComposing(key) || first === null) return;
    if (key.key === 'ArrowDown') first.focus();
    else if (key.key === 'Enter' && search.value.trim() !== '') choose(first);
    else return;
    key.preventDefault();
  }

  /** Arrow keys move through the grid. Above its first row is the search. */
  function inGroups(key) {
    const buttons = [...groups.querySelectorAll('[data-emoji]')];
    const next = neighbour(buttons, buttons.indexOf(key.target), key.key);
    if (next === undefined) return;
    key.preventDefault();
    (next ?? search).focus();
  }

  return el;
}

/** The button that an arrow key leads to, null above the first row, undefined for other keys. */
function neighbour(buttons, at, key) {
  if (key === 'ArrowRight') return buttons[at + 1] ?? buttons[at];
  if (key === 'ArrowLeft') return buttons[at - 1] ?? null;
  if (key !== 'ArrowDown' && key !== 'ArrowUp') return undefined;
  const { left, top } = buttons[at].getBoundingClientRect();
  const isBelow = (each) => each.getBoundingClientRect().top > top + 1;
  const isAbove = (each) => each.getBoundingClientRect().top < top - 1;
  const others =
    key === 'ArrowDown'
      ? buttons.slice(at + 1, at + NEAR).filter(isBelow)
      : buttons
          .slice(Math.max(0, at - NEAR), at)
          .reverse()
          .filter(isAbove);
  if (others.length === 0) return key === 'ArrowDown' ? buttons[at] : null;
  const row = others[0].getBoundingClientRect().top;
  const inRow = others.filter((each) => Math.abs(each.getBoundingClientRect().top - row) < 1);
  return inRow.reduce((best, each) => (distance(each, left) < distance(best, left) ? each : best));
}

const distance = (el, left) => Math.abs(el.getBoundingClientRect().left - left);

/** Above the button if there is room, otherwise below it, and never outside the page. */
function placeBeside(el, { left, top, bottom }) {
  const { offsetWidth: width, offsetHeight: height } = el;
  const within = (value, size, page) => Math.max(GAP_PX, Math.min(value, page - size - GAP_PX));
  const above = top - height - GAP_PX;
  el.style.left = `${within(left - GAP_PX, width, innerWidth)}px`;
  el.style.top = `${within(above >= GAP_PX ? above : bottom + GAP_PX, height, innerHeight)}px`;
}
