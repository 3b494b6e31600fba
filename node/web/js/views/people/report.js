// Reports a message or a user to the moderators.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { isSecretRoom } from '../../state/secret.js';
import { messageAt } from '../../state/thread.js';
import { openDialog } from '../shared/dialog.js';
import { choice, field, form } from '../shared/form.js';
import { toast } from '../shared/toast.js';

const REASONS = ['spam', 'harassment', 'hate', 'violence', 'sexual', 'other'];
/** The server takes so many characters of a message. */
const WORDS_MAX = 4_000;

/** `about` is `{ room, seq }` or `{ user }`. */
export function reportDialog(app, about) {
  openDialog(t('report.title'), (close) => {
    let reason = REASONS[0];
    const note = field(t('report.note'), { tag: 'textarea', name: 'note', rows: 3, maxlength: 1000 });
    const secret = isSecretRoom(app.store.state, about.room ?? null) ? handedOver(app, about) : null;
    const messageText = secret ? 'secret.reportText' : 'report.text';
    return form({
      fields: [
        h('p', { class: 'hint' }, about.user ? t('report.personText', about) : t(messageText)),
        secret?.el,
        choice(
          t('report.reason'),
          'reason',
          REASONS.map((each) => [each, t(`report.${each}`)]),
          (value) => {
            reason = value;
          },
        ),
        note.el,
      ],
      submit: t('report.send'),
      action: async () => {
        const words = note.input.value.trim();
        await app.call('report', { ...about, reason, ...(words && { note: words }), ...secret?.fields() });
        close();
        toast(t('report.sent'));
      },
    });
  });
}

/** The words of a secret message. They leave the device only if the user ticks the box. */
function handedOver(app, { room, seq }) {
  const message = messageAt(app.store.state, room, seq);
  const value = [...(message?.text || message?.content?.name || '')].slice(0, WORDS_MAX).join('');
  const words = field(t('secret.words'), { tag: 'textarea', name: 'words', rows: 3, maxlength: WORDS_MAX, value });
  const box = h('input', { type: 'checkbox', name: 'hand-over' });
  return {
    el: h(
      'div',
      { class: 'fields' },
      words.el,
      h('div', { class: 'option-list' }, h('label', {}, box, t('secret.handOver'))),
    ),
    fields: () => (box.checked && words.input.value.trim() !== '' ? { words: words.input.value.trim() } : {}),
  };
}
