// The webhooks of a room, in its settings: programs post messages through them, and get the room's events.

import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { allows } from '../../state/permissions.js';
import { v } from '../../vdom.js';
import { createOnce } from '../shared/create-once.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { byKinds } from '../shared/follow.js';
import { field, form } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { secretDialog } from '../shared/secret-dialog.js';

export function webhooksSection(app, room) {
  const list = pagedList({
    app,
    load: () => app.call('webhooks', { room }).then(({ webhooks }) => ({ rows: webhooks, next: null })),
    row: (webhook, reload) => webhookRow(app, room, webhook, reload),
  });
  const create = () => createDialog(app, room, list.reload);
  const make = h('button', { type: 'button', data: { do: 'create-webhook' }, onclick: create }, t('webhooks.create'));
  const actions = allows(app.store.state, 'create_bots') && h('div', { class: 'actions' }, make);
  return h('section', {}, h('h3', {}, t('webhooks.title')), list.el, actions);
}

/** Which programs get the room's events. Every member may know that. */
export function listenersDialog(app, room) {
  const load = () => app.call('listeners', { room }).then(({ listeners }) => ({ rows: listeners, next: null }));
  const row = ({ name, by }) =>
    v('li', {}, v('div', { class: 'grow' }, v('strong', { dir: 'auto' }, name), v('small', {}, ` @${by}`)));
  openDialog(
    t('listeners.title'),
    () =>
      pagedList({ app, load, row, isChangedBy: byKinds(room, 'listening'), polls: true, none: t('listeners.none') }).el,
  );
}

function webhookRow(app, room, { webhook, name, address, state, since_ms }, reload) {
  const remove = () =>
    confirmDialog(t('webhooks.remove'), t('webhooks.removeText', { name }), t('webhooks.remove'), async () => {
      await app.call('delete_webhook', { room, webhook });
      await reload();
    });
  const resume = async () => {
    await app.call('resume_webhook', { room, webhook });
    await reload();
  };
  const fails = state === 'failing' || state === 'off';
  return v(
    'li',
    { key: webhook, 'data-webhook': webhook },
    v(
      'div',
      { class: 'grow' },
      v('strong', { dir: 'auto' }, name),
      address && v('small', {}, ` → ${address}`),
      fails && v('p', { class: 'problem' }, t(`webhooks.${state}`, { time: fullTime(since_ms) })),
    ),
    v(
      'div',
      { class: 'row-actions' },
      fails && vButton('resume-webhook', t('webhooks.resume'), resume),
      vButton('delete-webhook', t('webhooks.remove'), remove, 'danger'),
    ),
  );
}

function createDialog(app, room, then) {
  const create = createOnce(app, 'create_webhook');
  openDialog(t('webhooks.create'), (close) => {
    const name = field(
      t('webhooks.name'),
      { name: 'display_name', maxlength: 64, autofocus: true },
      t('webhooks.nameHint'),
    );
    const address = field(
      t('webhooks.address'),
      { name: 'address', type: 'url', inputmode: 'url', autocapitalize: 'none', spellcheck: 'false' },
      t('webhooks.addressHint'),
    );
    return form({
      fields: [name.el, address.el],
      submit: t('action.create'),
      action: async () => {
        const to = address.input.value.trim();
        const ask = { room, name: name.input.value.trim(), ...(to && { address: to }) };
        const { url, secret } = await create(ask);
        close();
        const line = `curl --data-urlencode 'text=hello' ${url}`;
        secretDialog(ask.name, [
          [t('webhooks.url'), url],
          [t('webhooks.try'), line],
          ...(secret ? [[t('webhooks.secret'), secret]] : []),
        ]);
        await then();
      },
    });
  });
}
