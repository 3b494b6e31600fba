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

  async function resend() {
    if (isBusy) return;
    setBusy(true);
    try {
      for (const { seq } of missed) await app.secret.resend(room, seq);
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
  return v(
    'div',
    { class: 'failed-note undelivered' },
    v('span', {}, t('secret.missedBy', namesIn('missed'))),
    v('button', { type: 'button', 'data-do': 'resend', 'aria-disabled': isBusy, onclick: resend }, label),
  );
}
