// The line above the composer with the message that is replied to or edited, and a cancel button.

import { h, iconButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { sentEdit } from '../../state/drafts.js';
import { briefAuthorName } from '../../state/profiles.js';
import { messageAt } from '../../state/thread.js';
import { previewText } from './message-content.js';

/** `key` is the key of the draft. */
export function draftTargetView(app, id, key) {
  const text = h('span', {});
  const el = h(
    'div',
    { class: 'draft-target', role: 'status', hidden: true },
    text,
    iconButton('close', t('message.cancel'), () => app.actions.leaveTarget(key), { data: { do: 'leave-compose' } }),
  );

  function update(state, target) {
    el.hidden = target === null;
    if (target === null) return;
    const message = messageAt(state, id, target.seq);
    const brief = message ? previewText(message, state) : t('message.earlier');
    const about =
      target.mode === 'edit'
        ? t('message.editing', { text: brief })
        : t('message.answering', { name: message ? briefAuthorName(state, message) : '', text: brief });
    const words = sentEdit(state, key) ? t('message.editWaits') : about;
    if (text.textContent !== words) text.textContent = words;
  }

  return { el, update };
}
