// @ts-check
// Below an own message of a secret room: whom it has not reached, and the way to send it again.

import { errorText, t } from '../../i18n/index.js';
import { useState, v } from '../../vdom.js';
import { namesOf } from '../rooms/secret-room.js';
import { toast } from '../shared/toast.js';

/** @import { MadangError } from '../../sdk.js' */
/** @import { App, State } from '../../types.js' */
/** @import { MessageRow } from '../messages/rows.js' */
/** @typedef {{ app: App, room: string, rows: MessageRow[], state: State }} Props Several `rows` are an album. */

/** @param {Props} props */
export const undeliveredNote = (props) => props.rows.some(({ undelivered }) => undelivered) && v(Note, props);

/** @param {Props} props */
function Note({ app, room, rows, state }) {
  const [isBusy, setBusy] = useState(false);
  const all = rows.flatMap(({ undelivered }) => undelivered ?? []);
  const missed = all.filter((each) => each.missed.length > 0);
  const namesIn = (/** @type {'waiting' | 'missed'} */ list) => ({
    names: namesOf(state, [...new Set(all.flatMap((each) => each[list]))]),
  });

  const inRoom = (state.secrets.get(room)?.undelivered ?? []).filter((each) => each.missed.length > 0);

  /** @param {typeof missed} messages */
  async function resend(messages) {
    if (isBusy) return;
    setBusy(true);
    try {
      for (const { seq } of messages) await app.secret.resend(room, seq);
    } catch (error) {
      toast(errorText(/** @type {MadangError} */ (error)));
    }
    setBusy(false);
  }

  if (missed.length === 0)
    return rows.at(-1)?.last
      ? v('small', { class: 'receipts awaited' }, t('secret.waitsFor', namesIn('waiting')))
      : null;
  const label = t(state.rooms.get(room)?.kind === 'direct' ? 'secret.resend' : 'secret.resendToAll');
  const isNewest = missed.at(-1)?.seq === inRoom.at(-1)?.seq;
  /** @type {(what: string, text: string, messages: typeof missed) => import('../../preact.js').VNode} */
  const button = (what, text, messages) =>
    v('button', { type: 'button', 'data-do': what, 'aria-disabled': isBusy, onclick: () => resend(messages) }, text);
  return v(
    'div',
    { class: 'failed-note undelivered' },
    v('span', {}, t('secret.missedBy', namesIn('missed'))),
    button('resend', label, missed),
    isNewest &&
      inRoom.length > missed.length &&
      button('resend-all', t('secret.resendRest', { n: inRoom.length }), inRoom),
  );
}
