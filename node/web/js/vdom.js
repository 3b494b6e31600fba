// @ts-check
// What changes under the user's hand is described with `v` and drawn with `render`. Preact then patches the elements in
// place, so a press, the focus, a selection and what plays all stay. What is built once uses `h` of dom.js.

import { ICONS } from './dom.js';
import { render, useLayoutEffect, useRef, useState, h as v } from './preact.js';

/** @import { VNode } from './preact.js' */
/** @import { Props } from './types.js' */

export { Fragment, h as v, render, useLayoutEffect, useMemo, useRef, useState } from './preact.js';

/** The element of a description, for a view that is built with `h`. @param {VNode} vnode */
export function toElement(vnode) {
  const parent = document.createElement('div');
  render(vnode, parent);
  return /** @type {HTMLElement} */ (parent.firstElementChild);
}

/**
 * Holds a part that is built with `h`. It is built again only when one of `inputs` changes.
 * @param {{ build: () => Node, inputs?: unknown[] }} props
 */
export function Hosted({ build, inputs = [] }) {
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => ref.current?.replaceChildren(build()), inputs);
  return v('span', { ref, style: { display: 'contents' } });
}

/** @param {keyof typeof ICONS} name */
export const vIcon = (name) =>
  v('svg', { viewBox: '0 0 24 24', class: 'icon', 'aria-hidden': 'true' }, v('path', { d: ICONS[name] }));

/** @type {(name: keyof typeof ICONS, label: string, onclick: Props['onclick'], props?: object) => VNode} */
export const vIconButton = (name, label, onclick, props) =>
  v(
    'button',
    { type: 'button', class: 'icon-button', title: label, 'aria-label': label, onclick, ...props },
    vIcon(name),
  );

/** People can tell this many avatar colours apart. */
const HUES = 12;
/** The addresses of pictures that were shown. The browser has them in memory, so drawn again they need not flicker. */
const shownPictures = new Set();
/** @type {Set<() => void>} Each lets an avatar try again whose picture has failed. */
const retries = new Set();

/** Runs after each connect. */
export function retryAvatars() {
  for (const retry of retries) retry();
  retries.clear();
}

/**
 * A circle with `sign`, or else the first letter of a name. The colour follows from the id, so it never changes. `look`
 * are classes: `online` and `idle` show a dot. The picture at the address `picture` takes over once it is loaded.
 * @typedef {string | null | undefined} Optional
 * @param {{ id: string, name: Optional, look?: Optional, picture?: Optional, sign?: VNode }} props
 */
export function Avatar({ id, name, look, picture, sign }) {
  const [tried, setTried] = useState({ picture, failed: false });
  let hash = 7;
  for (const char of id) hash = Math.imul(hash ^ (char.codePointAt(0) ?? 0), 0x01000193);
  const style = { '--hue': ((((hash >>> 15) ^ hash) >>> 0) % HUES) * (360 / HUES) };
  const src = tried.failed && tried.picture === picture ? null : picture;
  // A chosen file has its address only until it is sent, so it is loaded at once.
  const isKnown = src?.startsWith('blob:') || shownPictures.has(src);
  const loading = isKnown ? 'eager' : 'lazy';
  const onload = () => {
    shownPictures.add(src);
    setTried({ picture, failed: false });
  };
  const onerror = () => {
    setTried({ picture, failed: true });
    retries.add(() => setTried({ picture, failed: false }));
  };
  return v(
    'span',
    { class: look && look !== 'offline' ? `avatar ${look}` : 'avatar', 'aria-hidden': 'true', style },
    !isKnown && (sign ?? [...(name || id)][0]?.toUpperCase() ?? '?'),
    src && v('img', { alt: '', loading, decoding: 'sync', draggable: false, onload, onerror, src }),
  );
}

/** @type {(id: string, name: Optional, presence?: Optional, picture?: Optional) => VNode} */
export const vAvatar = (id, name, presence, picture) => v(Avatar, { id, name, look: presence, picture });

/** @param {Parameters<typeof vAvatar>} args */
export const avatar = (...args) => toElement(vAvatar(...args));
