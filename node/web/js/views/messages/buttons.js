// The buttons that a program has put below its message.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { actionButton } from '../shared/form.js';
import { toast } from '../shared/toast.js';

const STYLES = new Set(['primary', 'danger']);

export function messageButtons(app, message) {
  if (!message.buttons?.length || message.deleted) return null;
  return h(
    'div',
    { class: 'message-buttons', role: 'group', 'aria-label': t('buttons.title') },
    message.buttons.map((button, index) => oneButton(app, message, button, index)),
  );
}

/** What the user has pressed last. It stays when the buttons are gone. */
export function pressedNote({ pressed, deleted }) {
  if (pressed === undefined || deleted) return null;
  const text = pressed.label === undefined ? t('buttons.yoursGone') : t('buttons.yours', pressed);
  return h('small', { class: 'pressed-note' }, text);
}

function oneButton(app, { room, seq }, { id, label, style }, index) {
  // A press that got no answer may have arrived. The next one is its repeat.
  let cid = null;
  const press = async () => {
    cid ??= newId();
    await app.call('press', { room, seq, cid, button: id });
    cid = null;
    toast(t('buttons.pressed', { label }));
  };
  const props = { class: STYLES.has(style) && style, dir: 'auto', data: { do: `press-${index}` } };
  return actionButton(label, press, props, toast);
}
