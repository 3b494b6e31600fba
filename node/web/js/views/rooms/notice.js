// The notice above the messages of a room. It leads to its message, and each reader can fold it until the next one.

import { foldedNotices } from '../../browser-storage.js';
import { h, icon, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { isRemoved } from '../../state/removed.js';
import { previewText } from '../messages/message-content.js';

export function noticeView(app, room) {
  const text = h('span', { dir: 'auto' });
  const link = plainButton('to-notice', text, () => app.showMessage(room, seq), { class: 'notice-text' });
  const fold = plainButton('fold-notice', icon('more'), toggle, { class: 'notice-fold' });
  const el = h(
    'section',
    { class: 'room-notice', 'aria-label': t('notice.title'), hidden: true },
    h('span', { class: 'notice-label', 'aria-hidden': 'true' }, icon('pin'), t('notice.title')),
    link,
    fold,
  );
  let seq = null;
  let drawn = {};

  function toggle() {
    foldedNotices.write(room, link.hidden ? null : seq);
    drawFold();
  }

  function drawFold() {
    link.hidden = foldedNotices.read(room) === seq;
    el.classList.toggle('folded', link.hidden);
    fold.setAttribute('aria-expanded', String(!link.hidden));
    fold.title = t(link.hidden ? 'notice.unfold' : 'notice.fold');
    fold.setAttribute('aria-label', fold.title);
  }

  function update(state) {
    const parts = { message: state.notices.get(room)?.message, names: state.names, removals: state.removals };
    if (Object.keys(parts).every((part) => parts[part] === drawn[part])) return;
    drawn = parts;
    const { message } = parts;
    el.hidden = !message || message.unreadable === 'earlier' || isRemoved(state, message);
    text.textContent = el.hidden ? '' : previewText(message, state);
    if (el.hidden) return;
    ({ seq } = message);
    drawFold();
  }

  return { el, update };
}
