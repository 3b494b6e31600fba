// All users with a search, and one account: its devices, its role, and what the staff can do about it.

import { h } from '../dom.js';
import { dateText, fullTime, shortTime, t } from '../i18n/index.js';
import { v } from '../vdom.js';
import { resetLinkDialog } from '../views/accounts/reset-link.js';
import { personAvatar, vPersonAvatar } from '../views/people/person-avatar.js';
import { confirmDialog, openDialog } from '../views/shared/dialog.js';
import { form, selectField } from '../views/shared/form.js';
import { drawLate } from '../views/shared/late.js';
import { secretContent } from '../views/shared/secret-dialog.js';
import { toast } from '../views/shared/toast.js';
import { restoreDialog, suspendDialog, suspensionText } from '../views/staff/suspensions.js';
import { factList } from './facts.js';
import { searchedList } from './searched-list.js';

export const userList = (app) =>
  searchedList({
    app,
    label: t('accounts.search'),
    none: t('contacts.nobody'),
    load: (fields) => app.call('accounts', fields).then((page) => ({ ...page, rows: page.accounts })),
    row: (account) => userRow(app, account),
  });

const userRow = (app, { user, display_name, created_ms, devices, role, suspended, logs_in_elsewhere }) =>
  v(
    'li',
    { key: user, 'data-user': user },
    v(
      'a',
      { class: 'staff-row', href: app.addressOfUser(user) },
      vPersonAvatar(app, user, display_name),
      v(
        'span',
        { class: 'grow' },
        v('strong', {}, display_name),
        v(
          'small',
          {},
          [
            `@${user}`,
            t('accounts.devices', { n: devices }),
            t('accounts.since', { time: dateText(created_ms) }),
            logs_in_elsewhere && t('accounts.elsewhere'),
          ]
            .filter(Boolean)
            .join(' · '),
        ),
      ),
      role && v('span', { class: 'pill' }, t(`staff.${role}`)),
      suspended && v('span', { class: 'pill warns' }, t('accounts.suspended')),
    ),
  );

/** One account. */
export function accountView(app, user) {
  const el = h('div', { class: 'staff-one' });
  drawLate(el, async (reload) => drawAccount(app, await app.call('account', { user }), reload), app);
  return el;
}

function drawAccount(app, account, reload) {
  const { user, display_name, created_ms, rooms, role, suspended, sessions, logs_in_elsewhere, second_factor } =
    account;
  const isOwn = user === app.store.state.me?.user;
  return [
    h(
      'div',
      { class: 'own-profile' },
      personAvatar(app, user, display_name),
      h('div', {}, h('h2', {}, display_name), h('small', {}, `@${user}`)),
    ),
    factList([
      [t('accounts.created'), fullTime(created_ms)],
      [t('manage.rooms'), String(rooms)],
      [t('staff.as'), role ? t(`staff.${role}`) : t('accounts.noRole')],
      [t('factor.title'), second_factor !== undefined && t(`configured.${second_factor}`)],
      [t('suspensions.title'), suspended && suspensionText(suspended)],
    ]),
    logs_in_elsewhere && h('p', { class: 'hint' }, t('accounts.elsewhereText')),
    // What the staff does to accounts is not done to their own, and their role comes first.
    !outranks(app, role) && h('p', { class: 'hint' }, t(isOwn ? 'accounts.own' : 'accounts.ofStaff')),
    h('div', { class: 'staff-actions' }, accountActions(app, account, isOwn, reload)),
    h('h3', {}, t('accounts.sessions')),
    sessions.length === 0 && h('p', { class: 'hint' }, t('accounts.noDevices')),
    h(
      'ul',
      { class: 'paged' },
      sessions.map((session) => sessionRow(app, account, session, reload)),
    ),
  ].filter(Boolean);
}

/** Whether the user of the page may log out somebody with this role. */
const outranks = (app, role) => !role || (role === 'moderator' && app.store.state.role === 'admin');

function accountActions(app, { user, role, suspended, logs_in_elsewhere, second_factor }, isOwn, reload) {
  const isAdmin = app.store.state.role === 'admin';
  const mayLetIn = isAdmin && outranks(app, role) && !logs_in_elsewhere;
  const button = (name, label, onclick, danger = true) =>
    h('button', { type: 'button', class: danger && 'danger', data: { do: name }, onclick }, label);
  return [
    suspended && button('suspension', t('suspensions.restore'), () => restoreDialog(app, user, reload), false),
    !role && !suspended && button('suspension', t('suspensions.suspend'), () => suspendDialog(app, user, reload)),
    mayLetIn && button('reset-link', t('reset.link'), () => resetLinkDialog(app, user), false),
    mayLetIn && button('new-password', t('accounts.newPassword'), () => passwordDialog(app, user, reload)),
    mayLetIn &&
      second_factor &&
      button('remove-factor', t('accounts.removeFactor'), () => removeFactor(app, user, reload)),
    !isOwn && isAdmin && button('set-role', t('accounts.setRole'), () => roleDialog(app, user, role, reload), false),
  ];
}

function removeFactor(app, user, reload) {
  const label = t('accounts.removeFactor');
  confirmDialog(label, t('accounts.removeFactorText', { user }), label, async () => {
    await app.call('remove_second_factor', { user });
    await reload();
  });
}

/** For an entry of the audit log, which is the only place that still has a deleted account. */
export function readmitButton(app, { act, user }) {
  if (act !== 'account_deleted' || app.store.state.role !== 'admin') return false;
  const label = t('accounts.readmit');
  const ask = () =>
    openDialog(label, (close) =>
      form({
        fields: [h('p', {}, t('accounts.readmitText', { user }))],
        beside: h('button', { type: 'button', onclick: close }, t('action.cancel')),
        submit: label,
        action: async () => {
          await app.call('readmit', { user });
          close();
          toast(t('accounts.readmitted'));
        },
      }),
    );
  return v('div', {}, v('button', { type: 'button', 'data-do': 'readmit', onclick: ask }, label));
}

/** Asks first. Then the same dialog shows the password. */
function passwordDialog(app, user, reload) {
  openDialog(t('accounts.newPassword'), (close) => {
    const question = form({
      fields: [h('p', {}, t('accounts.newPasswordText', { user }))],
      beside: h('button', { type: 'button', onclick: close }, t('action.cancel')),
      submit: t('accounts.newPassword'),
      danger: true,
      action: async () => {
        const { password } = await app.call('renew_password', { user });
        const secrets = [[t('accounts.passwordOf', { user }), password]];
        const shown = h(
          'div',
          { class: 'fields' },
          secretContent(secrets, t('accounts.passwordNote', { user }), close),
        );
        question.replaceWith(shown);
        shown.querySelector('input').focus();
        await reload();
      },
    });
    return question;
  });
}

function roleDialog(app, user, role, reload) {
  openDialog(t('accounts.setRole'), (close) => {
    const roles = selectField(t('staff.as'), 'role', [
      ['none', t('accounts.noRole')],
      ['moderator', t('staff.moderator')],
      ['admin', t('staff.admin')],
    ]);
    roles.input.value = role ?? 'none';
    return form({
      fields: [h('p', {}, t('accounts.roleText', { user })), roles.el],
      submit: t('action.save'),
      action: async () => {
        await app.call('appoint', { user, role: roles.input.value });
        await reload();
        close();
        toast(t('account.saved'));
      },
    });
  });
}

function sessionRow(app, { user, role }, { session, device, created_ms, seen_ms, online, expired }, reload) {
  const name = device || t('account.unknownDevice');
  const ask = () =>
    confirmDialog(t('account.revoke'), t('accounts.endText', { user, device: name }), t('account.revoke'), async () => {
      await app.call('end_session', { user, session });
      await reload();
    });
  const seen = online ? t('account.online') : t('account.seen', { time: shortTime(seen_ms) });
  return h(
    'li',
    { data: { session } },
    h('span', { class: `device-dot${online ? ' online' : ''}`, 'aria-hidden': 'true' }),
    h(
      'div',
      { class: 'grow' },
      h('strong', {}, expired ? `${name} (${t('account.expired')})` : name),
      h('small', {}, `${seen} · ${t('account.since', { time: fullTime(created_ms) })}`),
    ),
    outranks(app, role) &&
      h('button', { type: 'button', class: 'danger', data: { do: 'end-session' }, onclick: ask }, t('account.revoke')),
  );
}
