// Pictures and videos in messages. Their size is known before they are loaded, so nothing moves.

import { h, icon } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { boxOf } from '../../state/files.js';
import { plainText } from '../../text/plain-text.js';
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

/** A picture as a button that calls `open`. Without `open` it is only shown, such as during its upload. */
export function pictureView(app, message, { open = null, box = boxOf(message.content) } = {}) {
  const { room, content } = message;
  const label = pictureLabel(app.store.state, message);
  // A picture that is drawn again must not flicker, so it does not wait until it is in view.
  const loading = app.addresses.shown.has(app.addresses.peek(content)) ? 'eager' : 'lazy';
  const onload = () => {
    app.addresses.shown.add(app.addresses.peek(content));
    image.classList.add('chequered');
  };
  const image = h('img', { alt: label, loading, decoding: 'sync', draggable: 'false', ...box, onload });
  image.classList.toggle('chequered', loading === 'eager');
  const moves = content.mime === MOVING && content.bytes <= MOVING_BYTES_MAX;
  const place = h('span', { class: 'picture-place' }, icon('picture'));
  const el = open
    ? h(
        'button',
        { type: 'button', class: 'picture', tabindex: -1, data: { do: 'open-picture' }, onclick: open },
        image,
        place,
      )
    : h('span', { class: 'picture' }, image, place);
  if (box) {
    el.style.width = `${box.width}px`;
    el.style.aspectRatio = `${box.width} / ${box.height}`;
  }
  const failed = () => image.replaceWith(h('span', { class: 'picture-missing' }, icon('picture'), t('files.notShown')));
  const load = () => setSource(app, image, { room, content, size: moves ? undefined : 'small', failed });
  // The browser's lazy loading does not cover what the page downloads to decrypt it.
  if (content.encrypted && app.addresses.peek(content) === null) {
    image.classList.add('unloaded');
    whenNear(el, load);
  } else load();
  return el;
}

/** A video that plays in its place, with its name and a download below. */
export function videoView(app, room, content) {
  const box = content.width > 0 ? boxOf(content) : WIDE_SCREEN;
  const video = h('video', {
    class: 'video',
    data: { file: content.file },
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
