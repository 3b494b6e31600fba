// Shows one picture large, and leads to the ones beside it: by arrow keys, buttons and swipes.

import { h, iconButton } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { isRemoved } from '../../state/removed.js';
import { sized } from '../../sync/file-addresses.js';
import { plainText } from '../../text/plain-text.js';
import { openModal } from '../shared/dialog.js';
import { onRemovals } from '../shared/removed.js';
import { downloadLink } from './file-card.js';
import { pictureLabel } from './picture.js';
import { setSource } from './source.js';
import { listenToGestures } from './zoom.js';

/** The preview is sharp up to this zoom. */
const SHARP_UNTIL = 1.5;

/**
 * `all` are messages, oldest first. The one with `seq` is shown first. `left()` runs when the user goes to the room,
 * `act(seq)` offers the actions of a message.
 */
export function openViewer(app, all, seq, { left = () => {}, act = null }) {
  let pictures = all.filter((picture) => picture.seq === seq || !isRemoved(app.store.state, picture));
  const sender = h('strong', {});
  const when = h('small', {});
  const tools = h('div', { class: 'viewer-tools' });
  const stage = h('div', { class: 'viewer-stage' });
  const caption = h('p', { class: 'viewer-caption', dir: 'auto' });
  const place = h('p', { class: 'sr-only', role: 'status' });
  const previous = iconButton('back', t('viewer.previous'), () => step(-1), { data: { do: 'previous' } });
  const next = iconButton('next', t('viewer.next'), () => step(1), { data: { do: 'next' } });
  const el = h(
    'dialog',
    { class: 'viewer', 'aria-label': t('viewer.title'), onkeydown: pressed },
    h('header', { class: 'viewer-head' }, h('div', { class: 'viewer-about' }, sender, when), tools),
    stage,
    previous,
    next,
    caption,
    place,
    h('div', { class: 'toasts', role: 'status', 'aria-live': 'polite' }),
  );
  const close = () => el.close();
  /** The width and height of the picture itself, if they are known. */
  let pixels = null;
  const resetZoom = listenToGestures(
    stage,
    () => pixels,
    ({ scale, x, y }) => {
      for (const image of stage.children) image.style.transform = `translate(${x}px, ${y}px) scale(${scale})`;
      stage.classList.toggle('zoomed', scale > 1);
      if (scale > SHARP_UNTIL) void showOriginal();
    },
    (where) => {
      if (where === 'close') close();
      else if (where !== null) step(where === 'next' ? 1 : -1);
    },
  );
  let at = Math.max(
    0,
    pictures.findIndex((picture) => picture.seq === seq),
  );

  function pressed(key) {
    if (key.key === 'ArrowLeft') step(-1);
    else if (key.key === 'ArrowRight') step(1);
  }

  function step(by) {
    if (pictures[at + by] === undefined) return;
    at += by;
    show();
    // The browser takes the focus from a button that is switched off.
    if (document.activeElement === document.body || document.activeElement.disabled) (by > 0 ? previous : next).focus();
  }

  /** The viewer closes with its picture: another one in its place would look like the one that was opened. */
  function drop(isGone) {
    const shown = pictures[at];
    if (isGone(shown)) return close();
    pictures = pictures.filter((picture) => !isGone(picture));
    at = pictures.indexOf(shown);
    showPlace();
  }

  function showPlace() {
    const words = t('viewer.place', { n: at + 1, all: pictures.length });
    if (place.textContent !== words) place.textContent = words;
    previous.disabled = at === 0;
    next.disabled = at === pictures.length - 1;
  }

  function setPixels(width, height) {
    pixels = width > 0 && height > 0 ? { width, height } : null;
    stage.style.setProperty('--ratio', pixels && width / height);
  }

  function show() {
    const message = pictures[at];
    const { room, content } = message;
    const { names } = app.store.state;
    sender.textContent = names.get(message.user) ?? message.user;
    when.textContent = fullTime(message.at_ms);
    caption.textContent = plainText(message.text);
    showPlace();
    const toRoom = () => {
      close();
      left();
      app.showMessage(room, message.seq);
    };
    const actions = () => {
      close();
      act(message.seq);
    };
    const focused = tools.contains(document.activeElement) ? document.activeElement.dataset.do : null;
    const offered = act && iconButton('dots', t('message.actions'), actions, { data: { do: 'viewer-actions' } });
    tools.replaceChildren(
      ...(offered ? [offered] : []),
      iconButton('jump', t('viewer.toMessage'), toRoom, { data: { do: 'to-message' } }),
      downloadLink(app, room, content),
      iconButton('close', t('action.close'), close, { data: { do: 'close-viewer' } }),
    );
    if (focused) tools.querySelector(`[data-do="${focused}"]`).focus();
    showPicture(message);
    resetZoom();
  }

  /** The small picture is there at once, because the room shows it too. The large one covers it as soon as it can. */
  function showPicture(message) {
    const { room, content } = message;
    const label = pictureLabel(app.store.state, message);
    const large = h('img', { alt: '', draggable: 'false' });
    const failed = () => stage.replaceChildren(h('p', { class: 'viewer-missing' }, t('files.notShown')));
    const address = app.addresses.peek(content);
    const src = address && app.addresses.sourceOf(sized(address, 'small'));
    const onload = () => small.classList.add('chequered');
    const onerror = () => small.remove();
    const small = typeof src === 'string' ? h('img', { alt: label, draggable: 'false', src, onload, onerror }) : null;
    setPixels(content.width, content.height);
    stage.replaceChildren(...[small, large].filter(Boolean));
    // Previews do not move.
    setSource(app, large, { room, content, size: content.mime === 'image/gif' ? undefined : 'large', failed });
    large.onload = () => {
      if (pixels === null && large.isConnected) setPixels(large.naturalWidth, large.naturalHeight);
      large.alt = label;
      large.classList.add('chequered');
      small?.remove();
    };
  }

  /** The preview stays until the original is there. */
  async function showOriginal() {
    const { room, content } = pictures[at];
    const shown = stage.lastElementChild;
    const found = await app.addresses.find(room, content);
    const address = found && (await app.addresses.sourceOf(found));
    if (address === null || shown.src === address) return;
    const original = new Image();
    original.src = address;
    await original.decode().then(
      () => {
        shown.src = address;
      },
      () => {},
    );
  }

  show();
  openModal(el);
  onRemovals(app, el, drop);
  tools.querySelector('[data-do=close-viewer]').focus();
}
