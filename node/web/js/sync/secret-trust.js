// @ts-check
// Keeps the names of the user's devices current, and follows what another tab has accepted. Without a secret room or a
// link it asks for nothing.

import { dueLink, isUnlinked, ownKeys } from '../state/secret-trust.js';

/** @import { Event } from '../sdk.js' */
/** @import { App, State } from '../types.js' */

/** The number of the newest request for the sessions, and of the newest that has its response. */
const reads = { begun: 0, shown: 0 };

/** @param {App} app */
export async function loadSessions(app) {
  const { store, callWithoutProof } = app;
  const [own, { session }] = [++reads.begun, store.state];
  const [{ sessions }, linkedKeys] = await Promise.all([callWithoutProof('sessions'), loadLinkedKeys(app)]);
  if (own > reads.shown && store.state.session === session) {
    reads.shown = own;
    store.dispatch({ type: 'own_sessions_loaded', sessions, linkedKeys });
  }
  return sessions;
}

/** @param {App} app An unlinked device has no group to look at, but any secret room lists the user's linked devices. */
async function loadLinkedKeys({ store, callWithoutProof }) {
  const { secrets, me } = store.state;
  const [room] = [...secrets].find(([, status]) => status.isUnlinked) ?? [];
  if (room === undefined || !me) return null;
  const listed = await callWithoutProof('secret_room', { room }).catch(() => null);
  return listed === null || listed.pending.includes(me.user) ? null : (listed.devices[me.user] ?? null);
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
    // The event `devices` may be among those that a new connection does not replay.
    if (state.connection.state !== 'online' && isUnlinked(state)) named = '';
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

  const stop = store.subscribe((state, input) => {
    const event = input.type === 'event_heard' ? /** @type {Event} */ (input.event) : null;
    if (event?.kind === 'devices' && event.user === state.me?.user && isUnlinked(state))
      loadSessions(app).catch(() => {});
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
