// @ts-check
// Linking a new device with a known one, on either of them. Each step needs a click, and no dialog opens by itself:
// whoever has the password can ask for a link.

import { errorText, knownText, t } from '../../i18n/index.js';
import { isRunning, isUnlinked, nobodyCanLink } from '../../state/secret-trust.js';
import { loadLinks } from '../../sync/secret-trust.js';
import { v, vIcon } from '../../vdom.js';
import { vButton } from '../shared/live-list.js';
import { actions, deviceName, liveDialog, trustNote } from './parts.js';
import { startOverDialog } from './start-over.js';

/** @import { VNode } from '../../preact.js' */
/** @import { SecretLink } from '../../sdk-secret.js' */
/** @import { App, State } from '../../types.js' */

/** @type {(app: App, label: string, look?: string) => VNode} */
export const linkButton = (app, label, look) =>
  vButton('link', label, async () => linkDialog(app, await (await app.secret.open()).requestLink()), look);

/** @type {(app: App, state: State, link: SecretLink) => VNode} A request of another device, or the way back to a link. */
export function linkNote(app, state, link) {
  if (link.role === 'new' || link.state !== 'requested')
    return trustNote(
      'linking',
      t(isRunning(link) ? 'trust.linking' : 'trust.noHistory'),
      vButton('show-link', t('history.show'), () => linkDialog(app, link)),
    );
  const answer = async () => {
    await (await app.secret.open()).acceptLink(link.id);
    linkDialog(app, link);
  };
  return trustNote(
    'request',
    t('trust.request', { name: deviceName(state, link.key) }),
    vButton('decline-link', t('room.decline'), async () => (await app.secret.open()).cancelLink(link.id)),
    vButton('answer-link', t('auth.continue'), answer, 'primary'),
  );
}

/** @type {(app: App, first: SecretLink) => void} Closing it does not stop the link. */
function linkDialog(app, first) {
  const { id } = first;
  let link = first;
  let differs = false;
  const cancel = async () => (await app.secret.open()).cancelLink(id);
  const confirm = async () => (await app.secret.open()).confirmLink(id);
  const refuse = () => {
    differs = true;
    return cancel();
  };
  const dialog = liveDialog(app, t('trust.linkOther'), (state, close) => {
    link = state.secretLinks.get(id) ?? link;
    const isOpen = isRunning(link);
    // The server still lists the session of a browser that was cleared, which will never respond.
    const mayStartOver = link.state === 'requested' && isUnlinked(state);
    const startOver = async () => {
      await cancel();
      close();
      await startOverDialog(app);
    };
    const buttons =
      link.state === 'compare'
        ? [vButton('differs', t('trust.differs'), refuse), vButton('matches', t('trust.matches'), confirm, 'primary')]
        : isOpen
          ? [vButton('cancel-link', t('action.cancel'), () => cancel().then(close))]
          : [vButton('done', t('action.close'), close, 'primary')];
    return [
      v(
        'div',
        { class: 'link-step', role: 'status', 'data-state': link.state },
        isOpen && link.code
          ? v('p', { class: 'link-code' }, link.code)
          : vIcon(isOpen ? 'screen' : link.state === 'done' ? 'check' : 'alert'),
        v('p', {}, differs && !isOpen ? t('trust.differed') : stepText(state, link)),
        link.state === 'compare' && v('p', { class: 'hint' }, t('trust.onlyYours')),
        link.signed && link.messages > 0 && v('p', { class: 'hint' }, t('trust.copied', { n: link.messages })),
        mayStartOver && !nobodyCanLink(state) && v('p', { class: 'hint' }, t('trust.otherGone')),
      ),
      actions(mayStartOver && vButton('start-over', t('trust.begin'), startOver), ...buttons),
    ];
  });
  dialog?.addEventListener(
    'close',
    () =>
      isRunning(link) ||
      cancel()
        .then(() => loadLinks(app))
        .catch(() => {}),
  );
}

/** @type {(state: State, link: SecretLink) => string} */
function stepText(state, { state: step, key, signed, error }) {
  if (step === 'requested' && nobodyCanLink(state)) return t('trust.nobodyLinks');
  if (step !== 'failed') return t(`trust.step.${step}`, { name: deviceName(state, key) });
  if (signed && error?.name === 'link_cancelled') return t('trust.noHistory');
  const why = knownText(`trust.error.${error?.name}`, errorText(error));
  return `${why} ${t(signed ? 'trust.noHistory' : 'trust.notLinked')}`;
}
