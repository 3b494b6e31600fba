// The user's bots and their tokens, in the account settings.

import { h } from '../../dom.js';
import { shortTime, t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { allows } from '../../state/permissions.js';
import { v } from '../../vdom.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { field, form } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { secretDialog } from '../shared/secret-dialog.js';

const SCOPES = ['read', 'send', 'rooms'];

export function botsSection(app) {
  const mayCreate = allows(app.store.state, 'create_bots');
  const list = pagedList({
    app,
    async load() {
      const { bots } = await app.call('bots');
      // Bots that are there can still be managed.
      if (bots.length > 0) section.hidden = false;
      return { rows: bots, next: null };
    },
    row: (bot, reload) => botRow(app, bot, reload),
  });
  const create = () => createDialog(app, list.reload);
  const make = h('button', { type: 'button', data: { do: 'create-bot' }, onclick: create }, t('bots.create'));
  const section = h(
    'section',
    { hidden: !mayCreate },
    h('details', {}, h('summary', {}, t('bots.title')), list.el, mayCreate && h('div', { class: 'actions' }, make)),
  );
  return section;
}

function botRow(app, { user, display_name }, reload) {
  const remove = () =>
    confirmDialog(t('bots.remove'), t('bots.removeText', { name: display_name }), t('bots.remove'), async () => {
      await app.call('delete_bot', { bot: user });
      await reload();
    });
  return v(
    'li',
    { key: user, 'data-bot': user },
    v('div', { class: 'grow' }, v('strong', { dir: 'auto' }, display_name), v('small', {}, ` @${user}`)),
    v(
      'div',
      { class: 'row-actions' },
      vButton('bot-tokens', t('bots.tokens'), () => tokensDialog(app, user)),
      vButton('delete-bot', t('bots.remove'), remove, 'danger'),
    ),
  );
}

function createDialog(app, then) {
  openDialog(t('bots.create'), (close) => {
    const user = field(
      t('auth.user'),
      { name: 'user', maxlength: 32, autofocus: true, autocapitalize: 'none', spellcheck: 'false' },
      t('bots.userHint'),
    );
    const name = field(t('bots.name'), { name: 'display_name', maxlength: 64 });
    return form({
      fields: [user.el, name.el],
      submit: t('action.create'),
      action: async () => {
        const [bot, display_name] = [user.input.value.trim(), name.input.value.trim()];
        await app.call('create_bot', { bot, ...(display_name && { display_name }) });
        close();
        await then();
        tokensDialog(app, bot);
      },
    });
  });
}

function tokensDialog(app, bot) {
  openDialog(t('bots.tokensOf', { bot }), () => {
    const list = pagedList({
      app,
      load: () => app.call('bot_tokens', { bot }).then(({ tokens }) => ({ rows: tokens, next: null })),
      row: (token, reload) => tokenRow(app, bot, token, reload),
    });
    const name = field(t('bots.tokenName'), { name: 'name', maxlength: 64 });
    const scopes = SCOPES.map((scope) => h('input', { type: 'checkbox', name: scope, checked: scope !== 'rooms' }));
    const options = scopes.map((input) => h('label', {}, input, t(`bots.scope.${input.name}`)));
    /** With the same one, a second try after a lost response gets the same token. */
    let secret = newId();
    const make = form({
      fields: [name.el, h('fieldset', { class: 'option-list' }, h('legend', {}, t('bots.scopes')), options)],
      submit: t('bots.createToken'),
      action: async () => {
        const wanted = scopes.filter((input) => input.checked).map((input) => input.name);
        const request = { bot, name: name.input.value.trim(), scopes: wanted, secret };
        const { token } = await app.call('create_bot_token', request);
        secret = newId();
        secretDialog(t('bots.token'), [[t('bots.token'), token]]);
        await list.reload();
      },
    });
    return [list.el, make];
  });
}

function tokenRow(app, bot, { session, name, scopes, seen_ms, created_ms }, reload) {
  const revoke = async () => {
    await app.call('revoke_bot_token', { bot, session });
    await reload();
  };
  const may = scopes.map((scope) => t(`bots.scope.${scope}`)).join(', ');
  const seen = t('account.seen', { time: shortTime(seen_ms || created_ms) });
  return v(
    'li',
    { key: session, 'data-session': session },
    v(
      'div',
      { class: 'grow' },
      v('strong', { dir: 'auto' }, name || t('bots.token')),
      v('small', {}, ` ${may} · ${seen}`),
    ),
    vButton('revoke-token', t('bots.revoke'), revoke, 'danger'),
  );
}
