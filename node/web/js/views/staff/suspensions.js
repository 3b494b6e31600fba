// Suspended accounts, and the form that suspends one.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { v } from '../../vdom.js';
import { peoplePicker } from '../people/people-picker.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { durationField, untilText } from '../shared/durations.js';
import { field, form } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { toast } from '../shared/toast.js';

export function suspensionsDialog(app) {
  openDialog(t('suspensions.title'), () => {
    const list = suspensionList(app);
    return [list.el, suspendForm(app, list)];
  });
}

export const suspensionList = (app) =>
  pagedList({
    app,
    load: (next) =>
      app.call('suspensions', { ...(next && { next }) }).then((page) => ({ rows: page.suspensions, next: page.next })),
    row: (suspension, reload) => suspensionRow(app, suspension, reload),
    none: t('suspensions.none'),
  });

/** Until when, by whom, and why. */
export const suspensionText = ({ by, until_ms, reason }) =>
  [untilText(until_ms), t('suspensions.by', { by }), reason].filter(Boolean).join(' · ');

export function restoreDialog(app, user, reload) {
  const label = t('suspensions.restore');
  confirmDialog(label, t('suspensions.restoreText', { user }), label, async () => {
    await app.call('restore', { user });
    await reload();
  });
}

function suspensionRow(app, suspension, reload) {
  const { user } = suspension;
  return v(
    'li',
    { key: user, 'data-user': user },
    v('div', { class: 'grow' }, v('strong', {}, `@${user}`), v('small', {}, suspensionText(suspension))),
    vButton('restore', t('suspensions.restore'), () => restoreDialog(app, user, reload)),
  );
}

/** Suspends one user. Says what that does, and asks for how long and why. */
export function suspendDialog(app, user, reload) {
  openDialog(t('suspensions.suspendUser', { user }), (close) => {
    const terms = suspensionTerms();
    return form({
      fields: [h('p', {}, t('suspensions.hint')), ...terms.fields],
      beside: h('button', { type: 'button', onclick: close }, t('action.cancel')),
      submit: t('suspensions.suspend'),
      danger: true,
      action: async () => {
        await app.call('suspend', { user, ...terms.read() });
        await reload();
        close();
      },
    });
  });
}

/** The fields for how long and why, and what the server gets of them. */
function suspensionTerms() {
  const span = durationField(t('duration.howLong'), 'span', ['day', 'week', 'forever']);
  const reason = field(t('moderation.reason'), { name: 'reason', maxlength: 200 });
  return {
    fields: [span.el, reason.el],
    read() {
      const words = reason.input.value.trim();
      return { ...span.read(), ...(words && { reason: words }) };
    },
  };
}

function suspendForm(app, list) {
  const whom = peoplePicker(app, { name: 'user', label: t('people.who'), hint: t('suspensions.hint') });
  const terms = suspensionTerms();
  return form({
    fields: [h('h3', {}, t('suspensions.suspend')), whom.el, ...terms.fields],
    submit: t('suspensions.suspend'),
    danger: true,
    action: async (el) => {
      const users = await whom.users();
      if (users === null) return;
      await app.call('suspend', { user: users[0], ...terms.read() });
      el.reset();
      whom.clear();
      toast(t('account.saved'));
      await list.reload();
    },
  });
}
