// A message that is written live: the button that stops it, and why it has ended.

import { t } from '../../i18n/index.js';
import { v, vIcon } from '../../vdom.js';
import { vButton } from '../shared/live-list.js';
import { toast } from '../shared/toast.js';

/** It takes the place of the time, so nothing moves when it goes. */
export function stopButton(app, message) {
  const stop = async () => {
    try {
      await app.call('ask_to_stop', { room: message.room, seq: message.seq });
      toast(t('live.stopAsked'));
    } catch (error) {
      if (error.name !== 'live_ended') throw error;
    }
  };
  const label = t('live.stop');
  return vButton('stop', vIcon('stop'), stop, 'icon-button stop', { title: label, 'aria-label': label });
}

/**
 * Why the text breaks off, or null if it does not.
 * @param {import('../../sdk.js').EventMessage} message
 */
export const endText = ({ live = '', deleted }) =>
  !deleted && ['stopped', 'abandoned', 'failed'].includes(live) ? t(`live.${live}`) : null;

/** Then the reason stands in place of the text. */
export const endedEmpty = (message) => endText(message) !== null && message.text.trim() === '';

/** The reason that follows the text, or null. */
export const endAfterText = (message) => (endedEmpty(message) ? null : endText(message));

export function endNote(message, { names }) {
  const { stopped_by } = message;
  const text = stopped_by ? t('live.stoppedBy', { name: names.get(stopped_by) ?? stopped_by }) : endText(message);
  return endAfterText(message) && v('small', { class: 'live-end' }, text);
}
