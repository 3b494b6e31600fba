// The account dialog, in sections. Notifications and the way out are in sight in all of them.

import { webPreviewsShown } from '../../browser-storage.js';
import { h, icon } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { allows } from '../../state/permissions.js';
import { layoutSection } from '../messages/layout.js';
import { notificationSettingsDialog } from '../notifications/settings.js';
import { unreadActions } from '../rooms/unread-rooms.js';
import { historySection } from '../secret/history.js';
import { linkedSection } from '../secret/own-devices.js';
import { openDialog } from '../shared/dialog.js';
import { field, form, switchRow } from '../shared/form.js';
import { languageSwitch } from '../shared/language-switch.js';
import { tabsView } from '../shared/tabs.js';
import { themeSwitch } from '../shared/theme-switch.js';
import { toast } from '../shared/toast.js';
import { staffSection } from '../staff/staff.js';
import { botsSection } from './bots.js';
import { passwordSection } from './change-password.js';
import { deleteSection } from './delete-account.js';
import { devicesSection } from './devices.js';
import { invitationsSection } from './invitations.js';
import { askToLogOut } from './log-out.js';
import { mailSection } from './mail.js';
import { ownDataSection } from './own-data.js';
import { ownPicture } from './own-picture.js';
import { privacySection } from './privacy.js';
import { factorSection } from './second-factor.js';
import { statusSection } from './status.js';

/** Section → its parts. `close` closes the dialog. */
const SECTIONS = {
  profile: (app) => [profileSection(app), statusSection(app)],
  settings: (app, close) => [
    h('section', {}, h('h3', {}, t('theme.title')), themeSwitch()),
    layoutSection(),
    languageSection(app, close),
    webPreviewsSection(app),
    h('section', {}, h('h3', {}, t('unread.title')), unreadActions(app, close)),
  ],
  privacy: (app) => [privacySection(app), ownDataSection(app), deleteSection(app)],
  security: (app) => [
    devicesSection(app),
    linkedSection(app),
    historySection(app),
    ...(app.store.state.me?.without_password ? [] : [passwordSection(app), factorSection(app), mailSection(app)]),
    botsSection(app),
  ],
};

export function accountDialog(app, section = 'profile') {
  openDialog(t('account.title'), (close) => accountView(app, close, section), 'account');
}

function accountView(app, close, section) {
  const tab = (name, parts) => ({ name, label: t(`account.section.${name}`), build: () => parts(app, close) });
  const tabs = tabsView(
    t('account.title'),
    Object.entries(SECTIONS).map(([name, parts]) => tab(name, parts)),
    section,
  );
  // The server answers this to the staff only.
  app.call('staff').then(
    () => tabs.add(tab('staff', () => [staffSection(app), invitationsSection(app)])),
    () => {},
  );
  const logOut = () => {
    close();
    void askToLogOut(app);
  };
  const button = (name, sign, text, onclick, kind = null) =>
    h('button', { type: 'button', class: kind, data: { do: name }, onclick }, icon(sign), t(text));
  return [
    tabs.list,
    tabs.content,
    h(
      'div',
      { class: 'account-foot' },
      button('notifications', 'bell', 'notifications.title', () => notificationSettingsDialog(app)),
      button('log-out', 'leave', 'account.logOut', logOut, 'danger'),
    ),
  ];
}

function languageSection(app, close) {
  const setLanguage = (tag) => {
    close();
    app.setLanguage(tag);
  };
  return h('section', {}, h('h3', {}, t('account.language')), languageSwitch({ setLanguage }));
}

/** A switch for this browser, if the server has previews at all. */
function webPreviewsSection(app) {
  const set = async (on) => {
    webPreviewsShown.write(on);
    app.store.dispatch({ type: 'web_previews_switched', on });
  };
  return h(
    'section',
    { class: 'switches', hidden: !app.store.state.offersWebPreviews },
    switchRow(
      t('account.webPreviews'),
      webPreviewsShown.read(),
      set,
      { data: { do: 'web-previews' } },
      t('account.webPreviewsHint'),
    ),
  );
}

function profileSection(app) {
  const { user, display_name } = app.store.state.me ?? { user: '', display_name: '' };
  const picture = ownPicture(app);
  const saved = h('strong', {}, display_name);
  const name = field(t('auth.displayName'), { name: 'display_name', maxlength: 64, value: display_name });
  return h(
    'section',
    {},
    h('div', { class: 'own-profile' }, picture.face, h('div', {}, saved, h('small', {}, `@${user}`))),
    picture.buttons,
    allows(app.store.state, 'rename') &&
      form({
        fields: name.el,
        submit: t('action.save'),
        action: async () => {
          await app.ownProfile.rename(name.input.value.trim());
          saved.textContent = app.store.state.me.display_name;
          toast(t('account.saved'));
        },
      }),
  );
}
