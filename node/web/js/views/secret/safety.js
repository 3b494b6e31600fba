// @ts-check
// The dialog in which people compare the safety number of a room.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { Hosted, useState, v, vIcon } from '../../vdom.js';
import { vButton } from '../shared/live-list.js';
import { devicesButton } from './own-devices.js';
import { actions, liveDialog } from './parts.js';

/** @import { ComponentChildren, VNode } from '../../preact.js' */
/** @import { SecretStatus } from '../../sdk-secret.js' */
/** @import { App, State } from '../../types.js' */

/** What is different from other rooms. */
export const secretDifferences = () =>
  h(
    'section',
    { class: 'secret-differences' },
    h('p', {}, t('secret.about')),
    h(
      'ul',
      {},
      [t('secret.noHistory'), t('secret.noFeatures'), t('secret.noWords'), t('secret.notHidden')].map((text) =>
        h('li', {}, text),
      ),
    ),
  );

/** @type {(app: App, room: string) => void} */
export function safetyDialog(app, room) {
  liveDialog(app, t('secret.safety'), (state) => {
    const status = state.secrets.get(room);
    const number = status?.safetyNumber;
    return [
      number ? v(Comparison, { app, room, status, number }) : v('p', { class: 'hint' }, t('secret.noNumber')),
      number && members(state, status),
      number && status.outdated.length > 0 && olderClients(state, status),
      devicesButton(app, t('trust.devices')),
      v('details', {}, v('summary', {}, t('trust.about')), v(Hosted, { build: secretDifferences })),
    ];
  });
}

/** @param {string | null} number */
const digits = (number) =>
  v(
    'p',
    { class: 'safety-number' },
    number?.match(/\d{5}/g)?.map((group) => v('span', {}, `${group} `)),
  );

/**
 * A number that changes while it is being read out is not swapped in silence.
 * @param {{ app: App, room: string, status: SecretStatus, number: string }} props
 * @returns {ComponentChildren}
 */
function Comparison({ app, room, status, number }) {
  const [shown, show] = useState(number);
  const [differing, setDiffering] = useState('');
  /** @param {string} text */
  const problem = (text) => v('p', { class: 'problem', role: 'alert' }, text);
  if (shown !== number)
    return [problem(t('trust.numberChanged')), actions(vButton('new-number', t('history.show'), () => show(number)))];
  if (Object.values(status.people).some(({ keys }) => keys.length > 1))
    return [digits(shown), problem(t('trust.linkFirst'))];
  if (status.isCompared)
    return [digits(shown), v('p', { class: 'compared', role: 'status' }, vIcon('check'), t('trust.comparedText'))];
  const confirm = async () => (await app.secret.open()).markCompared(room, shown);
  return [
    digits(shown),
    v('p', {}, t('secret.safetyText')),
    actions(
      vButton('differs', t('trust.differs'), () => setDiffering(shown)),
      vButton('matches', t('trust.matches'), confirm, 'primary'),
    ),
    differing === shown && problem(t('trust.numbersDiffer')),
  ];
}

/** @type {(state: State, status: SecretStatus) => VNode} */
function members({ names, me }, { people, changed, withoutDevice }) {
  /** @param {string} user */
  function member(user) {
    const { devices = [], keys = [], isCompared = false } = people[user] ?? {};
    const doubt = keys.length > 1 ? t('trust.unlinked') : changed.includes(user) && t('secret.changedMark');
    const mark = doubt || (isCompared && user !== me?.user && t('trust.compared'));
    return v(
      'li',
      { key: user, 'data-user': user },
      v('strong', { dir: 'auto' }, names.get(user) ?? user),
      v('small', {}, `@${user} · ${t('secret.devices', { n: devices.length })}`),
      mark && v('span', { class: doubt ? 'badge' : 'badge good' }, mark),
    );
  }
  const users = new Set([...Object.keys(people), ...withoutDevice]);
  return v('ul', { class: 'safety-devices', 'aria-label': t('secret.members') }, [...users].map(member));
}

/** @type {(state: State, status: SecretStatus) => VNode} */
const olderClients = ({ names }, { outdated, deviceNumber }) =>
  v(
    'details',
    { key: 'outdated' },
    v('summary', {}, t('trust.outdated', { names: outdated.map((user) => names.get(user) ?? user).join(', ') })),
    v('div', { class: 'safety' }, v('p', { class: 'hint' }, t('trust.outdatedText')), digits(deviceNumber)),
  );
