// The frame of the staff page: the way back to the chat, the parts, and the one that is open.

import { h, iconButton } from '../dom.js';
import { errorText, t } from '../i18n/index.js';
import { teamLogo, teamName } from '../team.js';
import { connectionStatusView } from '../views/shared/connection-status.js';
import { actionButton } from '../views/shared/form.js';
import { languageSwitch } from '../views/shared/language-switch.js';
import { themeSwitch } from '../views/shared/theme-switch.js';
import { filteredAuditLog } from '../views/staff/audit-log.js';
import { reportQueue } from '../views/staff/reports.js';
import { staffList } from '../views/staff/staff.js';
import { suspensionList } from '../views/staff/suspensions.js';
import { accountView, readmitButton, userList } from './accounts.js';
import { outsiderView } from './first-admin.js';
import { keyList } from './keys.js';
import { roomList, roomView } from './rooms.js';
import { settingsView } from './settings.js';
import { addressOf, partsFor, shownPlace } from './state.js';

/** Part → its heading and content, and the content for one user or room there. */
const PARTS = {
  users: { title: 'manage.users', all: userList, one: accountView },
  reports: { title: 'reports.title', all: reportQueue },
  suspensions: { title: 'suspensions.title', all: (app) => suspensionList(app).el },
  rooms: { title: 'manage.rooms', all: roomList, one: roomView },
  settings: { title: 'manage.settings', all: settingsView },
  keys: { title: 'keys.title', all: keyList },
  audit: { title: 'audit.title', all: (app) => filteredAuditLog(app, readmitButton) },
  staff: { title: 'staff.title', all: (app) => staffList(app).el },
};

export function staffPageView(app) {
  const status = connectionStatusView(app);
  const parts = h('nav', { class: 'staff-parts', 'aria-label': t('manage.parts'), hidden: true });
  const heading = h('h1', { tabindex: -1 });
  const content = h('div', { class: 'staff-content' });
  // The chat page removes what it has stored of the session.
  const logOut = () => app.logOut().then(() => location.assign('./'));
  const el = h(
    'div',
    { class: 'staff-page' },
    h(
      'header',
      { class: 'staff-head' },
      h('a', { class: 'brand', href: './', title: t('cluster.toChat') }, teamLogo(), teamName('span')),
      h(
        'div',
        { class: 'head-switches' },
        themeSwitch(),
        languageSwitch(app),
        iconButton('leave', t('account.logOut'), logOut, { data: { do: 'log-out' } }),
      ),
    ),
    status.el,
    parts,
    h('main', {}, heading, content),
  );
  let shown = null;

  function update(state) {
    status.update(state);
    const place = shownPlace(state);
    const now = JSON.stringify([place, state.role, state.problem?.name]);
    if (now === shown) return;
    // After a click on a link the heading says where one is. At the start the focus stays at the top.
    const isClick = shown !== null && Boolean(document.activeElement?.closest('.staff-page a'));
    shown = now;
    draw(place, state);
    if (isClick) heading.focus();
  }

  function draw({ part, id }, state) {
    const known = PARTS[part];
    parts.hidden = !known;
    parts.replaceChildren(...(known ? partsFor(state.role).map((each) => partLink(each, each === part)) : []));
    heading.textContent = known ? t(known.title) : t('manage.title');
    if (part === 'waiting') content.replaceChildren(...waiting(app, state.problem));
    else if (part === 'closed') content.replaceChildren(outsiderView(app, state.me));
    else if (known.one && id !== null) content.replaceChildren(backLink(part), known.one(app, id));
    else content.replaceChildren(...[known.all(app)].flat());
  }

  return { el, update, destroy: status.destroy };
}

const partLink = (part, isOpen) =>
  h('a', { href: addressOf(part), 'aria-current': isOpen && 'page', data: { part } }, t(PARTS[part].title));

const backLink = (part) => h('a', { class: 'staff-back', href: addressOf(part) }, t(`manage.back.${part}`));

const waiting = (app, problem) =>
  problem === null
    ? [h('p', { class: 'hint', role: 'status' }, t('room.loading'))]
    : [
        h('p', { class: 'problem', role: 'alert' }, errorText(problem)),
        h('div', {}, actionButton(t('connection.retry'), app.loadRole)),
      ];
