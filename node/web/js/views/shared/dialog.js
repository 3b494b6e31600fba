// Modal dialogs. They use the browser's <dialog>, which keeps the focus inside and closes on Escape. On a phone they are
// sheets at the bottom. Back closes them too (routing/steps.js). Only their buttons drop what was typed without asking.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { actionButton, hasTyped } from './form.js';

let nextId = 1;

/** Opens a dialog. `build(close)` returns its content. `kind` is a class of its own. */
export function openDialog(title, build, kind = null) {
  const close = () => el.close();
  // Dialogs can be stacked, so each has a heading with its own id.
  const id = `dialog-title-${nextId++}`;
  const heading = h('h2', { id }, title);
  const body = h('div', { class: 'dialog-body' });
  const el = h(
    'dialog',
    { class: kind, 'aria-labelledby': id },
    h('header', { class: 'dialog-head' }, heading, iconButton('close', t('action.close'), close)),
    body,
    h('div', { class: 'toasts', role: 'status', 'aria-live': 'polite' }),
  );
  closesBeside(el);
  el.addEventListener('keydown', (key) => {
    if (key.key !== 'Escape' || key.defaultPrevented || key.isComposing || !hasTypedDialog()) return;
    // The browser would not always let `cancel` be refused, and may close two dialogs at once.
    key.preventDefault();
    key.stopPropagation();
    dismiss(el);
  });
  // The Back key of a phone.
  el.addEventListener('cancel', (request) => {
    if (request.target === el && request.cancelable && !dismiss(el)) request.preventDefault();
  });
  body.append(...[build(close)].flat());
  el.classList.toggle('grows', kind === null && body.querySelector('[data-loading], [type=search]') !== null);
  openModal(el);
  return close;
}

/** Shows a <dialog> above the page until it is closed, and returns the focus then. */
export function openModal(el) {
  const opener = document.activeElement;
  el.addEventListener('close', () => closed(el, opener));
  document.body.append(el);
  el.showModal();
  dispatchEvent(new Event('modal-opened'));
}

/** The topmost is the last. Each key asks this, and a query of the document would visit every row of the timeline. */
export const openDialogs = () => [...document.body.children].filter((el) => el.matches('dialog[open]'));

export const hasOpenDialog = () => openDialogs().length > 0;

export const hasTypedDialog = () => openDialogs().some(hasTyped);

/** Closes a dialog, or asks first if that would lose what was typed. Returns whether it is closed. */
function dismiss(el) {
  if (hasTyped(el)) confirmDialog(t('discard.title'), t('discard.text'), t('discard.yes'), () => el.close(), 'discard');
  else el.close();
  return !el.open;
}

/** Dismisses all but the lowest `kept`, from the top down, until one asks. */
export const dismissDialogs = (kept) => void openDialogs().slice(kept).reverse().every(dismiss);

/** Removes all dialogs at the end of a session. */
export function closeDialogs() {
  for (const el of document.querySelectorAll('dialog')) el.remove();
}

/** Lets a press beside a dialog close it. Such a press hits the dialog element itself. */
export function closesBeside(el) {
  el.addEventListener('pointerdown', (press) => {
    if (press.target !== el) return;
    if (press.pointerType === 'touch') withoutClick();
    // The press would take the focus from the question.
    if (!dismiss(el)) press.preventDefault();
  });
}

/** The finger may still send a click when it is lifted, to whatever is below it then. */
export function withoutClick() {
  const until = new AbortController();
  const options = { capture: true, signal: until.signal };
  const swallow = (click) => {
    click.preventDefault();
    click.stopPropagation();
  };
  document.addEventListener('click', swallow, options);
  for (const next of ['pointerdown', 'keydown']) document.addEventListener(next, () => until.abort(), options);
}

/** The browser returns the focus to the opener, unless a redraw replaced it. */
function closed(el, opener) {
  el.remove();
  if (document.activeElement === document.body && opener?.isConnected === false) returnFocus(opener);
}

/** Focuses the element that opened something, or the one that a redraw has put in its place. */
export function returnFocus(opener) {
  if (opener.isConnected) return opener.focus();
  const within = [...document.querySelectorAll('dialog')].at(-1) ?? document;
  const what = opener.closest('[data-do]')?.dataset.do;
  const seq = opener.closest('.message')?.dataset.seq;
  const room = opener.closest('li')?.querySelector('.room-item')?.dataset.room;
  (
    within.querySelector(`.message[data-seq="${Number(seq)}"]`) ??
    within.querySelector(`.room-item[data-room="${CSS.escape(room ?? '')}"]`) ??
    within.querySelector(`[data-do="${CSS.escape(what ?? '')}"]`)
  )?.focus();
}

/** Asks for confirmation before an action that cannot be undone. */
export function confirmDialog(title, text, label, action, name = 'confirm') {
  openDialog(title, (close) => {
    const problem = h('p', { class: 'problem', role: 'alert' });
    const yes = actionButton(
      label,
      async () => {
        problem.textContent = '';
        await action();
        close();
      },
      { class: 'danger', data: { do: name } },
      (words) => {
        problem.textContent = words;
      },
    );
    return [
      h('p', {}, text),
      problem,
      h('div', { class: 'actions' }, h('button', { type: 'button', onclick: close }, t('action.cancel')), yes),
    ];
  });
}
