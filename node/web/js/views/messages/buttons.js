// The buttons that a program has put below its message.

import { t } from '../../i18n/index.js';
import { v } from '../../vdom.js';
import { vButton } from '../shared/live-list.js';
import { toast } from '../shared/toast.js';

const STYLES = new Set(['primary', 'danger']);

export function messageButtons(app, message) {
  if (!message.buttons?.length || message.deleted) return null;
  return v(
    'div',
    { class: 'message-buttons', role: 'group', 'aria-label': t('buttons.title') },
    message.buttons.map((button, index) => oneButton(app, message, button, index)),
  );
}

/** What the user has pressed last. It stays when the buttons are gone. */
export function pressedNote({ pressed, deleted }) {
  if (pressed === undefined || deleted) return null;
  const text = pressed.label === undefined ? t('buttons.yoursGone') : t('buttons.yours', pressed);
  return v('small', { class: 'pressed-note' }, text);
}

function oneButton(app, { room, seq }, { id, label, style }, index) {
  const press = async () => {
    await app.press(room, seq, id);
    toast(t('buttons.pressed', { label }));
  };
  // After the first half of a double click another button may stand under the pointer.
  const onclickCapture = (click) => click.detail > 1 && click.stopPropagation();
  return vButton(`press-${index}`, label, press, STYLES.has(style) && style, { key: id, dir: 'auto', onclickCapture });
}
