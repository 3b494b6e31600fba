// Pictures and videos in messages. Their size is known before they are loaded, so nothing moves.

import { avoidsDisk } from '../../database.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { boxOf } from '../../state/files.js';
import { plainText } from '../../text/plain-text.js';
import { useLayoutEffect, useRef, useState, v, vIcon } from '../../vdom.js';
import { whenNear } from '../shared/in-view.js';
import { fileCard } from './file-card.js';
import { setSource } from './source.js';

/** Small pictures of this type may move, and their previews do not. */
const MOVING = 'image/gif';
const MOVING_BYTES_MAX = 3_000_000;

/** Videos whose size nobody knows. */
const WIDE_SCREEN = { width: 320, height: 180 };

/** The words for a picture: its caption, or whose it is. */
export const pictureLabel = (state, message) =>
  plainText(message.text ?? '') ||
  t('files.pictureBy', { name: state.names.get(message.user) ?? message.user ?? t('room.you') });

/** What shows a file is made anew only with another key. A file that is not yet sent has no id. */
export const fileKey = (content) => content.file ?? JSON.stringify(content);

/** A picture as a button that calls `open`. Without `open` it is only shown, such as during its upload. */
export const pictureView = (app, message, { open = null, box = boxOf(message.content), tabindex = -1 } = {}) =>
  v(Picture, { key: `${fileKey(message.content)} ${open === null}`, app, message, open, box, tabindex });

function Picture({ app, message, open, box, tabindex }) {
  const ref = useRef(null);
  const [isMissing, setMissing] = useState(false);
  useLayoutEffect(() => loadPicture(app, ref.current, message, () => setMissing(true)), []);
  const style = box && { width: `${box.width}px`, aspectRatio: `${box.width} / ${box.height}` };
  const button = open && { type: 'button', tabindex, 'data-do': 'open-picture', onclick: open };
  return v(
    open ? 'button' : 'span',
    { class: 'picture', style, ...button },
    isMissing && v('span', { class: 'picture-missing' }, vIcon('picture'), t('files.notShown')),
    !isMissing &&
      v('img', { ref, alt: pictureLabel(app.store.state, message), decoding: 'sync', draggable: false, ...box }),
    v('span', { class: 'picture-place' }, vIcon('picture')),
  );
}

function loadPicture(app, image, { room, content }, failed) {
  // A picture that is drawn again must not flicker, so it does not wait until it is in view.
  image.loading = app.addresses.shown.has(app.addresses.peek(content)) ? 'eager' : 'lazy';
  image.classList.toggle('chequered', image.loading === 'eager');
  image.onload = () => {
    app.addresses.shown.add(app.addresses.peek(content));
    image.classList.add('chequered');
  };
  const moves = content.mime === MOVING && content.bytes <= MOVING_BYTES_MAX;
  const load = () => setSource(app, image, { room, content, size: moves ? undefined : 'small', failed });
  // The browser's lazy loading does not cover what the page downloads by itself.
  if (content.encrypted ? app.addresses.peek(content) === null : avoidsDisk() && image.loading === 'lazy') {
    image.classList.add('unloaded');
    whenNear(image.parentElement, load);
  } else load();
}

/** A video that plays in its place, with its name and a download below. */
export function videoView(app, room, content) {
  const box = content.width > 0 ? boxOf(content) : WIDE_SCREEN;
  const video = h('video', {
    class: 'video',
    controls: true,
    playsinline: true,
    preload: 'metadata',
    'aria-label': content.name || t('files.video'),
    ...box,
  });
  video.style.aspectRatio = `${box.width} / ${box.height}`;
  whenNear(video, () => setSource(app, video, { room, content, failed: () => video.remove() }));
  return h('span', { class: 'video-box' }, video, fileCard(app, room, content));
}
