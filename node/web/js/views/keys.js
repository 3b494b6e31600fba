// @ts-check
// The keys that work everywhere on the page, the list of all keys, and typing that goes to the composer.

import { h } from '../dom.js';
import { t } from '../i18n/index.js';
import { openDialog } from './shared/dialog.js';
import { isPageCovered } from './shared/panel.js';

/** @import { TextKey } from '../types.js' */

export const IS_APPLE = /Mac|iP(?:hone|ad)/.test(navigator.platform);
const COMMAND = IS_APPLE ? '⌘' : 'Ctrl';
const ALT = IS_APPLE ? '⌥' : 'Alt';
const FIELDS = 'input, textarea, select, [contenteditable]';
const CONTROLS = `${FIELDS}, a, button, label, summary, video, audio, [role=button]`;

/** Headings with their rows. @type {[TextKey, [TextKey, ...string[]][]][]} */
const KEYS = [
  [
    'rooms.title',
    [
      ['keyboard.switch', COMMAND, 'K'],
      ['keyboard.step', ALT, '↑ ↓'],
      ['keyboard.stepUnread', ALT, 'Shift', '↑ ↓'],
      ['unread.readAll', 'Shift', 'Esc'],
      ['keyboard.inList', '↑ ↓'],
      ['keyboard.rowMenu', '→', 'Enter'],
    ],
  ],
  [
    'room.messages',
    [
      ['keyboard.newLine', 'Shift', 'Enter'],
      ['keyboard.bold', COMMAND, 'B'],
      ['keyboard.italic', COMMAND, 'I'],
      ['keyboard.editLast', '↑'],
      ['keyboard.messageMenu', 'Enter'],
      ['search.inRoom', COMMAND, 'F'],
    ],
  ],
  [
    'keyboard.everywhere',
    [
      ['keyboard.close', 'Esc'],
      ['keyboard.title', COMMAND, '/'],
    ],
  ],
];

export function keysDialog() {
  /** @param {[TextKey, ...string[]]} row */
  const line = ([text, ...keys]) =>
    h('div', {}, h('dt', {}, t(text)), h('dd', {}, ...keys.map((key) => h('kbd', {}, key))));
  openDialog(t('keyboard.title'), () =>
    KEYS.map(([title, rows]) => h('section', {}, h('h3', {}, t(title)), h('dl', { class: 'keys' }, ...rows.map(line)))),
  );
}

/**
 * The composer for what is typed at `el`: that of the thread, or of the room unless the thread covers it.
 * @param {Element} el
 */
function composerFor(el) {
  const inputs = [...(el.closest('.thread') ?? document).querySelectorAll('textarea')];
  return inputs.find((input) => input.matches('.composer-input') && input.checkVisibility() && !isCovered(input));
}

/** @param {Element} el */
function isCovered(el) {
  const { left, top, width, height } = el.getBoundingClientRect();
  const above = document.elementFromPoint(left + width / 2, top + height / 2);
  return above?.closest('.thread, .people, .panel')?.contains(el) === false;
}

/**
 * Whether a key writes. An input method reports its keys as `Process`. Space scrolls, and presses buttons.
 * @param {KeyboardEvent} key
 */
const writes = (key) =>
  (/^(?:\S|Process|Dead|HangulMode)$/u.test(key.key) || key.keyCode === 229) &&
  ((!key.ctrlKey && !key.metaKey) || key.getModifierState('AltGraph'));

/**
 * Returns the function that ends it.
 * @param {(by: number) => void} step Opens the room below or above the open one.
 */
export function listenForKeys(step) {
  const until = new AbortController();

  /** @param {KeyboardEvent} key */
  function pressed(key) {
    const { target } = key;
    if (!(target instanceof Element) || isPageCovered()) return;
    const isCommand = IS_APPLE ? key.metaKey : key.ctrlKey;
    const isStep = key.altKey && !key.shiftKey && !key.ctrlKey && !key.metaKey && /^Arrow(?:Up|Down)$/.test(key.key);
    // On Apple's keyboards these keys move the cursor in a text.
    const movesCursor = IS_APPLE && 'value' in target && target.value !== '';
    if (isStep && !movesCursor && !key.isComposing) step(key.key === 'ArrowUp' ? -1 : 1);
    else if (isCommand && !key.altKey && key.key === '/') keysDialog();
    else {
      // The browser gives the letter to what has the focus after this event.
      if (writes(key) && !target.closest(FIELDS)) composerFor(target)?.focus();
      return;
    }
    key.preventDefault();
    key.stopPropagation();
  }

  /**
   * An input method composes a syllable only if the field has the focus before its first key. So a click that does
   * nothing else gives it the focus.
   * @param {MouseEvent} click
   */
  function clicked(click) {
    const { target } = click;
    if (!(click instanceof PointerEvent) || click.pointerType !== 'mouse' || !(target instanceof Element)) return;
    const isIdle = target.closest('.room-column, .thread') && !target.closest(CONTROLS) && getSelection()?.isCollapsed;
    if (!isPageCovered() && (isIdle || target.closest('.room-item[aria-current]')))
      composerFor(target)?.focus({ preventScroll: true });
  }

  document.addEventListener('keydown', pressed, { capture: true, signal: until.signal });
  document.addEventListener('click', clicked, { signal: until.signal });
  return () => until.abort();
}
