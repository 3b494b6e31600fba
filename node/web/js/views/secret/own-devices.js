// @ts-check
// The user's own devices for secret chats, and what to do about one that is not linked or is lost.

import { h } from '../../dom.js';
import { shortTime, t } from '../../i18n/index.js';
import { dueLink, isUnlinked, nobodyCanLink, ownDevices, ownWarning } from '../../state/secret-trust.js';
import { supportsSecretRooms, waitsToBeAsked } from '../../sync/secret-device.js';
import { loadSessions } from '../../sync/secret-trust.js';
import { Hosted, v } from '../../vdom.js';
import { revokeButton } from '../accounts/log-out.js';
import { confirmDialog } from '../shared/dialog.js';
import { actionButton } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { toast } from '../shared/toast.js';
import { linkButton, linkNote } from './link.js';
import { deviceName, liveDialog, trustNote } from './parts.js';
import { startOverDialog } from './start-over.js';

/** @import { VNode } from '../../preact.js' */
/** @import { SecretWarning } from '../../sdk-secret.js' */
/** @import { OwnDevice } from '../../state/secret-trust.js' */
/** @import { App, State } from '../../types.js' */

/** The start of a key tells two devices of the same name apart. */
const KEY_CHARS = 12;

/** @type {(state: State, warning: SecretWarning) => { names: string }} */
const namesIn = (state, { devices }) => ({ names: devices.map((key) => deviceName(state, key)).join(', ') });

/** @type {(app: App, label: string) => VNode} */
export const devicesButton = (app, label) => vButton('own-devices', label, () => devicesDialog(app));

/** @param {App} app A part of the account dialog, for those who have a secret chat. */
export function linkedSection(app) {
  const { rooms, secrets } = app.store.state;
  const isUsed = secrets.size > 0 || [...rooms.values()].some(({ secret }) => secret);
  const show = actionButton(t('trust.review'), () => devicesDialog(app), { data: { do: 'own-devices' } }, toast);
  return h(
    'section',
    {
      class: 'security',
      hidden: !isUsed || !supportsSecretRooms() || waitsToBeAsked(app.store.state),
      data: { section: 'linked' },
    },
    h('h3', {}, t('trust.devices')),
    h('p', {}, t('trust.linkedText')),
    h('div', { class: 'staff-links' }, show),
  );
}

/** @type {(app: App, state: State) => VNode | null} What the user has to decide about their own devices. */
export function ownNote(app, state) {
  const link = dueLink(state);
  const { warning } = ownWarning(state) ?? {};
  // The history may take days, and must not hide a further login meanwhile.
  if (link && !(link.signed && warning)) return linkNote(app, state, link);
  if (!warning) return null;
  if (!isUnlinked(state))
    return trustNote('own', t('trust.newThere', namesIn(state, warning)), devicesButton(app, t('trust.review')));
  const options = devicesButton(app, t('trust.options'));
  if (!nobodyCanLink(state))
    return trustNote('new', t('trust.newHere'), options, linkButton(app, t('trust.link'), 'primary'));
  const startOver = vButton('start-over', t('trust.begin'), () => startOverDialog(app), 'primary');
  return trustNote('new', t('trust.nobodyLinks'), options, startOver);
}

/** @param {App} app */
async function devicesDialog(app) {
  await loadSessions(app);
  liveDialog(app, t('trust.devices'), (state, close) => {
    const devices = ownDevices(state);
    const [link, open, isNew] = [dueLink(state), ownWarning(state), isUnlinked(state)];
    const canLink = !link && devices.length > 1 && !nobodyCanLink(state);
    return [
      v('p', {}, t('trust.yours')),
      v(
        'ul',
        { class: 'sessions own-devices' },
        devices.map((device) => deviceRow(app, state, device)),
      ),
      link ? linkNote(app, state, link) : v('p', {}, t('trust.linkedText')),
      v(
        'div',
        { key: 'options', class: 'trust-options' },
        canLink && linkButton(app, t(isNew ? 'trust.link' : 'trust.linkOther'), 'primary'),
        // Only an older app, which may be unable to link, enters the rooms with a second key.
        open && !isNew && vButton('accept-own', t('trust.unlinkedUse'), () => acceptOwn(app, state, open, close)),
        vButton('lost', t(isNew ? 'trust.noOther' : 'trust.lost'), () => startOverDialog(app, close), 'danger'),
      ),
    ];
  });
}

/** @type {(app: App, state: State, device: OwnDevice) => VNode} */
function deviceRow(app, state, { key, session, isLinked }) {
  // The server says which session is this one, so that must not hide what the tree says.
  const mark =
    isLinked === false ? 'trust.unlinked' : session?.current ? 'account.thisDevice' : isLinked && 'trust.linked';
  return v(
    'li',
    { key },
    v(
      'div',
      {},
      v(
        'span',
        {},
        v('strong', { dir: 'auto' }, deviceName(state, key)),
        ' ',
        mark && v('span', { class: isLinked === false ? 'badge' : 'badge good' }, t(mark)),
      ),
      session && v('small', {}, t('account.since', { time: shortTime(session.created_ms) })),
      v('code', {}, key.slice(0, KEY_CHARS)),
    ),
    session?.current === false &&
      v(Hosted, { build: () => revokeButton(app, session.session, () => loadSessions(app)) }),
  );
}

/** @type {(app: App, state: State, shown: { room: string, warning: SecretWarning }, done: () => void) => void} */
function acceptOwn(app, state, { room, warning }, done) {
  confirmDialog(
    t('trust.unlinkedUse'),
    t('trust.unlinkedText', namesIn(state, warning)),
    t('trust.accept'),
    async () => {
      await (await app.secret.open()).accept(room, [warning]);
      done();
    },
  );
}
