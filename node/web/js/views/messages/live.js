// A message that is written live. It grows in place, because a row that is drawn anew loses the focus, the selection and
// the press that is under way.

import { h, icon } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { actionButton } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { richText } from './rich-text.js';

/** The element of a bubble → the function that shows its message as it is now. */
const updates = new WeakMap();

/** Brings the text in a row up to date. */
export const updateLive = (row, message, state) => updates.get(row.querySelector('.bubble'))?.(message, state);

export function liveBubble(app, message, state, unfolded) {
  const el = h('div', { class: 'bubble', dir: 'auto', 'aria-busy': 'true' });
  let drawn = null;
  function update(now, state) {
    if (now.text === drawn) return;
    drawn = now.text;
    const waiting = () => [h('span', { class: 'live-note' }, t('live.writing'))];
    const wanted = now.text.trim() === '' ? waiting() : richText(app, now, state, unfolded);
    grow(el, h('div', {}, wanted));
  }
  update(message, state);
  updates.set(el, update);
  return el;
}

/** Gives `el` the content of `wanted`. The nodes at its start that are there already stay. */
function grow(el, wanted) {
  const [known, next] = [[...el.childNodes], [...wanted.childNodes]];
  let at = 0;
  while (at < known.length && at < next.length && extend(known[at], next[at])) at++;
  for (const node of known.slice(at)) node.remove();
  el.append(...next.slice(at));
}

/** Makes a node like the wanted one if it can. The button that copies code is never kept: it knows the earlier code. */
function extend(node, wanted) {
  if (node instanceof Text && wanted instanceof Text && wanted.data.startsWith(node.data)) {
    node.appendData(wanted.data.slice(node.length));
    return true;
  }
  if (!node.cloneNode().isEqualNode(wanted.cloneNode()) || node.matches('[data-do=copy-code]')) return false;
  grow(node, wanted);
  return true;
}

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
  const props = { class: 'icon-button stop', title: label, 'aria-label': label, data: { do: 'stop' } };
  return actionButton(icon('stop'), stop, props, toast);
}

/** Why the text breaks off, or null if it does not. */
export const endText = ({ live, deleted }) =>
  !deleted && ['stopped', 'abandoned', 'failed'].includes(live) ? t(`live.${live}`) : null;

/** Then the reason stands in place of the text. */
export const endedEmpty = (message) => endText(message) !== null && message.text.trim() === '';

/** The reason that follows the text, or null. */
export const endAfterText = (message) => (endedEmpty(message) ? null : endText(message));

export function endNote(message, { names }) {
  const { stopped_by } = message;
  const text = stopped_by ? t('live.stoppedBy', { name: names.get(stopped_by) ?? stopped_by }) : endText(message);
  return endAfterText(message) && h('small', { class: 'live-end' }, text);
}
