// The card below a message about the web page to which it links.

import { avoidsDisk } from '../../database.js';
import { linkIn, previewOf } from '../../state/web-previews.js';
import { useLayoutEffect, useRef, useState, v, vIcon } from '../../vdom.js';
import { whenNear } from '../shared/in-view.js';

/** The card, or an empty place that asks for the preview when it comes near the view. */
export function webCard(app, room, message, state) {
  const preview = previewOf(state, message);
  if (preview === null || message.seq === undefined) return null;
  const link = linkIn(message);
  if (isHere(link.href)) return null;
  const ask = (how) => () => app.webPreviews[how](room, message.seq, link.text);
  if (preview === undefined) return v(Place, { key: link.text, onNear: ask('request') });
  const src = preview.picture && !avoidsDisk() ? app.urlOf(preview.picture) : null;
  return card(
    hrefOf(link, preview),
    preview,
    src && v(Picture, { key: `${src} ${preview.renewed_ms}`, src, onMissing: ask('renew') }),
  );
}

function Place({ onNear }) {
  const ref = useRef(null);
  useLayoutEffect(() => whenNear(ref.current, onNear), []);
  return v('div', { class: 'web-place', ref });
}

/** The link in the text leads there too, so the keyboard does not stop here again. */
const card = (href, { site, title, text }, picture) =>
  v(
    'a',
    { class: 'web-card', href, target: '_blank', rel: 'noopener noreferrer', tabindex: -1, dir: 'auto' },
    picture,
    v('span', { class: 'web-site' }, site),
    v('strong', { class: 'web-title' }, title),
    text && v('span', { class: 'web-text' }, text),
  );

/**
 * The page that the card is about. The link may redirect readers to another one than the node. As in browsers, the part
 * behind `#` outlives a redirect that has none.
 */
function hrefOf(link, { url }) {
  const page = new URL(url);
  page.hash ||= new URL(link.href).hash;
  return page.href;
}

/** Its place has a fixed size, also if the picture cannot be shown. */
function Picture({ src, onMissing }) {
  const [isMissing, setMissing] = useState(false);
  const missing = () => {
    setMissing(true);
    onMissing();
  };
  const image = v('img', { src, alt: '', decoding: 'sync', draggable: false, onerror: missing });
  return v('span', { class: 'web-picture' }, isMissing ? vIcon('picture') : image);
}

/** Links to this server lead to rooms, messages and invitations. */
const isHere = (href) => !URL.canParse(href) || new URL(href).host === location.host;
