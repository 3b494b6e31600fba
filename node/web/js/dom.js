// Small DOM helpers. Text enters the page only as text nodes and attributes, never as markup.

/** @import { Child, Props } from './types.js' */

const SVG = 'http://www.w3.org/2000/svg';

/**
 * Creates an element with properties and children: `h('button', { class: 'primary', onclick: send }, 'Send')`.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Props} [props]
 * @param {...(Child | readonly Child[])} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function h(tag, props = {}, ...children) {
  const el = document.createElement(tag);
  for (const [name, value] of Object.entries(props)) setProp(el, name, value);
  el.append(...children.flat().filter((child) => child !== null && child !== undefined && child !== false));
  return el;
}

function setProp(el, name, value) {
  if (value === null || value === undefined || value === false) return;
  if (name.startsWith('on')) el.addEventListener(name.slice(2), value);
  else if (name === 'class') el.className = value;
  else if (name === 'data') Object.assign(el.dataset, value);
  else if (name === 'value') el.value = value;
  else el.setAttribute(name, value === true ? '' : value);
}

export const ICONS = {
  plus: 'M12 5v14M5 12h14',
  unread: 'M13 5H4v15l4-3.5h12V12M19 8.5a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5Z',
  back: 'M15 5l-7 7 7 7',
  book: 'M12 6.5C10 5 7 4.5 3.5 5v13c3.5-.5 6.5 0 8.5 1.5 2-1.5 5-2 8.5-1.5V5C17 4.5 14 5 12 6.5ZM12 6.5v13',
  people:
    'M9 11a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7ZM2.5 20c.4-3.6 3-5.5 6.5-5.5s6.1 1.9 6.5 5.5M16 4.3a3.5 3.5 0 0 1 0 6.4M18 14.8c2 .7 3.2 2.4 3.5 5.2',
  send: 'M5 12h13M12 5.5l6.5 6.5-6.5 6.5',
  down: 'M12 5v14M6 13l6 6 6-6',
  up: 'M12 19V5M6 11l6-6 6 6',
  hash: 'M10 4 8 20M16 4l-2 16M5 9h15M4 15h15',
  lock: 'M6 11h12v9H6v-9ZM8.5 11V8a3.5 3.5 0 0 1 7 0v3',
  folder: 'M3.5 6h6l2 2.5h9V19h-17V6Z',
  contacts: 'M12 20l-7-7a4.6 4.6 0 0 1 7-6 4.6 4.6 0 0 1 7 6l-7 7Z',
  keyboard: 'M3 6.5h18v11H3v-11ZM7 10.5h.01M10.3 10.5h.01M13.7 10.5h.01M17 10.5h.01M8 14.2h8',
  close: 'M6 6l12 12M18 6L6 18',
  compass: 'M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18ZM15.5 8.5l-2 5-5 2 2-5 5-2Z',
  person: 'M12 12a4 4 0 1 0 0-8 4 4 0 0 0 0 8ZM4.5 20.5c.6-4 3.5-6 7.5-6s6.9 2 7.5 6',
  settings:
    'M4 7h9M17 7h3M4 17h3M11 17h9M15 9.5a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5ZM9 19.5a2.5 2.5 0 1 0 0-5 2.5 2.5 0 0 0 0 5Z',
  dots: 'M5.5 12h.01M12 12h.01M18.5 12h.01',
  at: 'M12 15.6a3.6 3.6 0 1 0 0-7.2 3.6 3.6 0 0 0 0 7.2ZM15.6 8.4v4.9a2.2 2.2 0 0 0 4.4 0V12a8 8 0 1 0-3.4 6.5',
  bookmark: 'M7 4h10v16l-5-4-5 4V4Z',
  pin: 'M9 4h6l-.8 6.2L17 13v1.5H7V13l2.8-2.8L9 4ZM12 14.5V20',
  poll: 'M6 19.5V12M12 19.5v-15M18 19.5V9',
  quiet: 'M6 16.5h12L16.5 14v-4a4.5 4.5 0 0 0-9 0v4L6 16.5ZM10.5 19.5h3M4 4l16 16',
  bell: 'M6 16.5h12L16.5 14v-4a4.5 4.5 0 0 0-9 0v4L6 16.5ZM10.5 19.5h3',
  thread: 'M5 5h14v10.5h-7L8 19v-3.5H5V5ZM9 9h6M9 12h4',
  pen: 'M4.5 19.5l1-4.5L16 4.5 19.5 8 9 18.5l-4.5 1ZM13.5 7 17 10.5',
  copy: 'M9 9h11v11H9V9ZM15 9V4H4v11h5',
  link: 'M10 14a4 4 0 0 0 5.7 0l3.1-3.1a4 4 0 0 0-5.7-5.7L12 6.3M14 10a4 4 0 0 0-5.7 0l-3.1 3.1a4 4 0 0 0 5.7 5.7l1.1-1.1',
  bin: 'M4.5 7h15M9.5 7V4.5h5V7M6.5 7l1 13h9l1-13M10.5 11v5M13.5 11v5',
  leave: 'M10 4.5H5v15h5M10 12h10M16 8l4 4-4 4',
  screen: 'M3.5 5h17v11h-17V5ZM9 20h6M12 16v4',
  sun: 'M12 16a4 4 0 1 0 0-8 4 4 0 0 0 0 8ZM12 3v2M12 19v2M3 12h2M19 12h2M5.6 5.6 7 7M17 17l1.4 1.4M5.6 18.4 7 17M17 7l1.4-1.4',
  moon: 'M20 14.2A8.2 8.2 0 1 1 9.8 4 6.6 6.6 0 0 0 20 14.2Z',
  more: 'M7 10l5 5 5-5',
  check: 'M5 12.5l4.5 4.5L19 7.5',
  clock: 'M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18ZM12 7.5V12l3 2',
  search: 'M10.5 17a6.5 6.5 0 1 0 0-13 6.5 6.5 0 0 0 0 13ZM15.5 15.5 20.5 20.5',
  attach: 'M19.5 11.5l-7.6 7.6a4.6 4.6 0 0 1-6.5-6.5l8-8a3.1 3.1 0 0 1 4.4 4.4l-7.9 7.9a1.6 1.6 0 0 1-2.3-2.3l7.2-7.2',
  mic: 'M12 14.5a3 3 0 0 0 3-3V6.5a3 3 0 0 0-6 0v5a3 3 0 0 0 3 3ZM6 11.5a6 6 0 0 0 12 0M12 17.5V21',
  play: 'M8 5.5v13l10.5-6.5L8 5.5Z',
  pause: 'M8.5 5.5v13M15.5 5.5v13',
  stop: 'M8 8h8v8H8V8Z',
  file: 'M6.5 3.5h7l4.5 4.5v12.5h-11.5v-17ZM13.5 3.5V8H18',
  picture: 'M4 5h16v14H4V5ZM4 16l4.5-4.5 4 4 2.5-2.5 5 5M15.5 9.5h.01',
  camera: 'M4 8h3.5L9 5.5h6L16.5 8H20v11H4V8ZM12 16.5a3.2 3.2 0 1 0 0-6.4 3.2 3.2 0 0 0 0 6.4Z',
  download: 'M12 4v11M7 10.5l5 5 5-5M5 19.5h14',
  next: 'M9 5l7 7-7 7',
  smile: 'M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18ZM8.5 14c.8 1.3 2 2 3.5 2s2.7-.7 3.5-2M9 9.5v.01M15 9.5v.01',
  reply: 'M9.5 6 4.5 11l5 5M5 11h8.5a5.5 5.5 0 0 1 5.5 5.5V18',
  jump: 'M5 5v6a3 3 0 0 0 3 3h11M14.5 9.5 19 14l-4.5 4.5',
  alert: 'M12 8v5M12 16.5v.01M12 21a9 9 0 1 0 0-18 9 9 0 0 0 0 18Z',
};

/** A line icon on a grid of 24 units. It is decoration, so screen readers skip it. */
export function icon(name) {
  const svg = document.createElementNS(SVG, 'svg');
  const path = document.createElementNS(SVG, 'path');
  for (const [key, value] of Object.entries({ viewBox: '0 0 24 24', class: 'icon', 'aria-hidden': 'true' }))
    svg.setAttribute(key, value);
  path.setAttribute('d', ICONS[name]);
  svg.append(path);
  return svg;
}

/** The logo: a curved roof over a yard with a speech bubble. */
export function logo() {
  const svg = document.createElementNS(SVG, 'svg');
  for (const [key, value] of Object.entries({ viewBox: '0 0 48 48', class: 'logo', 'aria-hidden': 'true' }))
    svg.setAttribute(key, value);
  const parts = [
    [
      'roof',
      'M3 19.5c7.5-.6 14.5-4.6 21-12 6.5 7.4 13.5 11.4 21 12-1 2.6-2.8 4-5.6 4.2C33.5 24 28.5 22 24 18c-4.5 4-9.5 6-15.4 5.7C5.8 23.5 4 22.1 3 19.5Z',
    ],
    ['yard', 'M11 27.5h26a2 2 0 0 1 2 2V37a4 4 0 0 1-4 4H22l-6.5 4v-4H13a4 4 0 0 1-4-4v-7.5a2 2 0 0 1 2-2Z'],
    [
      'voice',
      'M17.5 36.2a1.9 1.9 0 1 0 0-3.8 1.9 1.9 0 0 0 0 3.8ZM24 36.2a1.9 1.9 0 1 0 0-3.8 1.9 1.9 0 0 0 0 3.8ZM30.5 36.2a1.9 1.9 0 1 0 0-3.8 1.9 1.9 0 0 0 0 3.8Z',
    ],
  ];
  for (const [name, d] of parts) {
    const path = document.createElementNS(SVG, 'path');
    path.setAttribute('class', `logo-${name}`);
    path.setAttribute('d', d);
    svg.append(path);
  }
  return svg;
}

/**
 * A button that shows an icon and has a label for screen readers.
 * @param {keyof typeof ICONS} name
 * @param {string} label
 * @param {Props['onclick']} onclick
 * @param {Props} [props]
 */
export function iconButton(name, label, onclick, props = {}) {
  return h(
    'button',
    { type: 'button', class: 'icon-button', title: label, 'aria-label': label, onclick, ...props },
    icon(name),
  );
}

/** @type {(name: string, content: Child | Child[], onclick: () => unknown, props?: Props) => HTMLButtonElement} */
export const plainButton = (name, content, onclick, props) =>
  h('button', { type: 'button', data: { do: name }, onclick, ...props }, content);

/**
 * Whether a key belongs to an input method, as the Enter that ends a Hangul syllable does. Safari ends the composition
 * first, so there only the code 229 tells.
 * @param {KeyboardEvent} key
 */
export const isComposing = (key) => key.isComposing || key.keyCode === 229;

/** @type {(label: string, props: Props) => HTMLInputElement} */
export const searchInput = (label, props) =>
  h('input', { type: 'search', placeholder: label, 'aria-label': label, ...props });
