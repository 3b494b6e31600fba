// The staff of the server, and for admins the forms that appoint and dismiss them.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { v } from '../../vdom.js';
import { peoplePicker } from '../people/people-picker.js';
import { vPersonAvatar } from '../people/person-avatar.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { form, selectField } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { toast } from '../shared/toast.js';
import { auditDialog } from './audit-log.js';
import { reportQueueDialog } from './reports.js';
import { suspensionsDialog } from './suspensions.js';

const ROLES = ['moderator', 'admin'];

/** Buttons to the reports, suspensions, audit log and staff list. */
export function staffSection(app) {
  const way = (name, open) =>
    h('button', { type: 'button', data: { do: name }, onclick: () => open(app) }, t(`${name}.title`));
  return h(
    'section',
    {},
    h('h3', {}, t('staff.part')),
    h(
      'div',
      { class: 'staff-links' },
      way('reports', reportQueueDialog),
      way('suspensions', suspensionsDialog),
      way('audit', auditDialog),
      way('staff', staffDialog),
      h('a', { class: 'button', href: 'staff', data: { do: 'staff-page' } }, t('manage.open')),
    ),
  );
}

function staffDialog(app) {
  openDialog(t('staff.title'), () => {
    const appointing = h('div', {});
    const list = staffList(app, (appoints) => {
      if (appoints && appointing.childElementCount === 0) appointing.append(appointForm(app, list));
    });
    return [list.el, appointing];
  });
}

/** All members of the staff. `heard` learns whether the user may appoint others. */
export function staffList(app, heard = () => {}) {
  const me = app.store.state.me?.user;
  let appoints = false;
  return pagedList({
    app,
    load: async () => {
      const { staff } = await app.call('staff');
      appoints = staff.some(({ user, role }) => user === me && role === 'admin');
      heard(appoints);
      return { rows: staff, next: null };
    },
    row: (each, reload) => staffRow(app, each, appoints && each.user !== me, reload),
  });
}

function staffRow(app, { user, role, by }, dismissable, reload) {
  const ask = () =>
    confirmDialog(t('staff.dismiss'), t('staff.dismissText', { user }), t('staff.dismiss'), async () => {
      await app.call('appoint', { user, role: 'none' });
      await reload();
    });
  return v(
    'li',
    { key: user, 'data-user': user },
    vPersonAvatar(app, user, user),
    v(
      'div',
      { class: 'grow' },
      v('strong', {}, `@${user}`),
      v('small', {}, [t(`staff.${role}`), by && t('staff.by', { by })].filter(Boolean).join(' · ')),
    ),
    dismissable && vButton('dismiss', t('staff.dismiss'), ask, 'danger'),
  );
}

function appointForm(app, list) {
  const whom = peoplePicker(app, { name: 'user', label: t('people.who') });
  const role = selectField(
    t('staff.as'),
    'role',
    ROLES.map((each) => [each, t(`staff.${each}`)]),
  );
  return form({
    fields: [h('h3', {}, t('staff.appoint')), whom.el, role.el],
    submit: t('staff.appoint'),
    action: async (el) => {
      const users = await whom.users();
      if (users === null) return;
      await app.call('appoint', { user: users[0], role: role.input.value });
      el.reset();
      whom.clear();
      toast(t('account.saved'));
      await list.reload();
    },
  });
}
