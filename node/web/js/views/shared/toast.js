// Short notices that vanish by themselves. Screen readers announce them.

import { h } from '../../dom.js';

const SHOWN_MS = 5_000;

export function toast(text) {
  const note = h('div', { class: 'toast' }, text);
  // An open dialog hides everything else, from screen readers too. So the notice goes into the topmost dialog.
  const places = document.querySelectorAll('#toasts, dialog[open] > .toasts');
  const place = places[places.length - 1];
  [...place.children].find((earlier) => earlier.textContent === text)?.remove();
  place.append(note);
  setTimeout(() => note.remove(), SHOWN_MS);
}

export const clearToasts = () => document.querySelector('#toasts').replaceChildren();
