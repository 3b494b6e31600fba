// @ts-check
// Lets the browser save bytes of the page as a file.

import { h } from './dom.js';

/** A browser may begin to read the file only after the click. */
const READ_WITHIN_MS = 60_000;

/**
 * @param {Blob} file
 * @param {string} name
 */
export function saveFile(file, name) {
  const url = URL.createObjectURL(file);
  h('a', { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), READ_WITHIN_MS);
}
