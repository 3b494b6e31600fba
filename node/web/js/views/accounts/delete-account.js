// A part of the account dialog: deletes the account, after it has said what goes and what stays.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { eraseSecrets } from '../../secret-storage.js';
import { lacks } from '../../state/permissions.js';
import { choice, field, form } from '../shared/form.js';

export function deleteSection(app) {
  const needsPassword = !app.store.state.me?.without_password;
  const password = field(t('delete.password'), {
    type: 'password',
    name: 'delete_password',
    autocomplete: 'current-password',
  });
  let erases = false;
  const choices = ['keep', 'erase'].map((what) => [what, t(`delete.${what}`), t(`delete.${what}Text`)]);
  const messages = app.store.state.me?.may_erase
    ? choice(t('delete.messages'), 'delete_messages', choices, (what) => {
        erases = what === 'erase';
      })
    : h('p', {}, t('delete.keepText'));
  return h(
    'section',
    { hidden: lacks(app.store.state, 'delete_account') },
    h(
      'details',
      { data: { do: 'delete-account' } },
      h('summary', {}, t('delete.title')),
      form({
        fields: [
          h('p', {}, t('delete.goes'), ' ', t('history.goes')),
          h('p', {}, t('delete.name')),
          messages,
          needsPassword && password.el,
        ],
        submit: t('delete.submit'),
        danger: true,
        action: async () => {
          const { user } = app.store.state.me;
          await app.call('delete_account', {
            ...(needsPassword && { password: password.input.value }),
            ...(erases && { messages: true }),
          });
          app.endSession(t('delete.done'));
          await eraseSecrets(user);
        },
      }),
    ),
  );
}
