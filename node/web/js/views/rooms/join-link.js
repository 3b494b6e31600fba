// Joining a room by an invite link, for somebody who is logged in.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { linkCard } from '../../sync/authentication.js';
import { openDialog } from '../shared/dialog.js';
import { field, form } from '../shared/form.js';
import { drawLate } from '../shared/late.js';
import { linkCardView } from './link-card.js';

/** Joins the room of a link and opens it. `joined` is called in between. */
export async function enterByLink(app, code, joined) {
  const room = await app.call('join_link', { code });
  app.store.dispatch({ type: 'room_loaded', room });
  joined();
  void app.go(room.room);
}

/** Shows the card of a link, after asking for the link unless it is `known`. `done` is called when the dialog closes. */
export function joinLinkDialog(app, known = null, done = () => {}) {
  openDialog(t('links.join'), (close) => {
    const el = h('div', {}, known === null && question());
    if (known !== null) drawLate(el, () => card(known));
    // It is not yet part of the dialog.
    queueMicrotask(() => el.closest('dialog')?.addEventListener('close', done));

    function question() {
      const link = field(t('links.code'), {
        name: 'code',
        autofocus: true,
        autocapitalize: 'none',
        spellcheck: 'false',
        maxlength: 400,
      });
      const action = async () => {
        el.replaceChildren(...(await card(codeIn(link.input.value))));
        el.querySelector('button').focus();
      };
      return form({ fields: [link.el], submit: t('auth.continue'), action });
    }

    async function card(code) {
      const preview = await app.call('preview_link', { code });
      const host = await linkCard(code).then(
        ({ host }) => host,
        () => null,
      );
      const joined = () => {
        close();
        done();
      };
      const fields = [linkCardView({ ...preview, host })];
      const join = form({ fields, submit: t('room.join'), action: () => enterByLink(app, code, joined) });
      join.querySelector('button').autofocus = true;
      return [join];
    }
    return el;
  });
}

/** Extracts the code from a link. A code alone stays as it is. */
const codeIn = (text) => text.trim().split('#join/').at(-1);
