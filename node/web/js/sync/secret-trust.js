// @ts-check
// Keeps the names of the user's devices current, and follows what another tab has accepted. Without a secret room or a
// link it asks for nothing.

import { dueLink, ownKeys } from '../state/secret-trust.js';

/** @import { App, State } from '../types.js' */

/** The number of the newest request for the sessions, and of the newest that has its response. */
const reads = { begun: 0, shown: 0 };

/** @param {App} app */
export async function loadSessions({ store, callWithoutProof }) {
  const [own, { session }] = [++reads.begun, store.state];
  const { sessions } = await callWithoutProof('sessions');
  if (own > reads.shown && store.state.session === session) {
    reads.shown = own;
    store.dispatch({ type: 'own_sessions_loaded', sessions });
  }
  return sessions;
}

/** @param {App} app No event tells of a link that was dismissed, or that had ended before this page was loaded. */
export async function loadLinks({ store, secret }) {
  const before = store.state.secretLinks;
  const links = await (await secret.open()).links();
  if (store.state.secretLinks === before) store.dispatch({ type: 'secret_links_listed', links });
}

/** @param {App} app Returns `stop()`. */
export function watchTrust(app) {
  const { store, secret } = app;
  let before = store.state;
  /** The keys for which the sessions were read. */
  let named = '';

  /** @param {State} state */
  function nameDevices(state) {
    const keys = [...ownKeys(state).keys(), dueLink(state)?.key ?? ''].sort().join('');
    if (keys === named || state.connection.state !== 'online') return;
    named = keys;
    loadLinks(app).catch(() => {});
    loadSessions(app).catch(() => {
      named = '';
    });
  }

  function lookAgain() {
    if (dueLink(store.state)) loadLinks(app).catch(() => {});
    for (const [room, { warnings }] of store.state.secrets)
      if (warnings.length > 0 || room === store.state.open) secret.loadStatus(room);
  }

  const stop = store.subscribe((state) => {
    const { secrets, secretLinks, connection, me } = before;
    before = state;
    const isSame = state.secrets === secrets && state.secretLinks === secretLinks;
    if (isSame && state.connection === connection && state.me === me) return;
    nameDevices(state);
    // Only one tab is told which messages are no longer withheld.
    for (const [room, { warnings }] of state.secrets)
      if (warnings.length < (secrets.get(room)?.warnings.length ?? 0))
        store.dispatch({ type: 'secret_history_changed', room });
  });
  nameDevices(store.state);
  addEventListener('focus', lookAgain);
  return () => {
    stop();
    removeEventListener('focus', lookAgain);
  };
}

/**
 * Replaces the person key, and ends all other sessions. Without a fresh proof it does neither.
 * @param {App} app
 * @param {{ wipe: boolean }} how
 */
export async function startOver(app, { wipe }) {
  const rooms = await app.secret.open();
  await rooms.renewIdentity().catch(async (error) => {
    if (error.name !== 'reauthentication_required') throw error;
    // This call asks for the proof.
    await app.call('reset_person_key');
    await rooms.renewIdentity();
  });
  for (const { session, current } of await loadSessions(app))
    if (!current) await app.call('revoke', { session, ...(wipe && { wipe }) });
}
