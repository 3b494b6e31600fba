// @ts-check
// What was read stays on the device, in the SDK's store of events. That lies below the decryption, and keeps no secret rooms.

import { secretRoomIds } from '../browser-storage.js';
import { isSharedComputer } from '../database.js';
import { EventStore, indexedDbEvents, MadangError } from '../sdk.js';
import { createCall } from './client.js';

/** @import { BaseClient, EventStorage, PageQuery, Room } from '../sdk.js' */
/** @import { App, Call, Device, RequestOf, Store } from '../types.js' */

/** Marks the cursors of a search on the device. */
const OWN_CURSOR = 'device:';

/**
 * @param {Store} store
 * @param {BaseClient} client
 * @param {Pick<App['secret'], 'around' | 'stored'>} secret
 */
export function createDevice(store, client, secret) {
  const database = indexedDbEvents();
  /** @type {EventStorage} */
  const storage = { transact: (work) => (isSharedComputer() ? work(new Map()) : database.transact(work)) };
  const events = new EventStore(client, { storage, call: createCall(client) });
  const history = secret.around(/** @type {never} */ ((_ = '', /** @type {PageQuery} */ query) => events.page(query)));

  /** The first attempt to connect is worth waiting for. */
  let isCutOff = false;
  store.subscribe(({ connection }, { type, room, rooms, seq, answers }) => {
    if (connection.state !== 'connecting') isCutOff = connection.state !== 'online';
    if (type === 'room_loaded' || type === 'rooms_loaded') {
      const loaded = /** @type {Room[]} */ (rooms ?? [room]);
      events.note(loaded.map((each) => (secretRoomIds.has(each.room) ? { ...each, secret: true } : each)));
    } else if (type === 'room_removed') void events.forget(String(room));
    else if (type === 'own_vote_known') void events.voted(String(room), Number(seq), /** @type {number[]} */ (answers));
  });

  /** @type {Device['stored']} */
  async function stored(query) {
    const page = await (secretRoomIds.has(query.room) ? secret : events).stored(query);
    if (page === null)
      throw new MadangError({ name: 'offline', message: 'the device lacks this page', temporary: true });
    return page;
  }

  /** @param {RequestOf<'search'>} query */
  async function search({ next = '', ...query }) {
    const page = await events.search({ ...query, next: next.slice(OWN_CURSOR.length) });
    return { ...page, next: page.next && OWN_CURSOR + page.next, onDevice: true };
  }

  async function savedMessages() {
    const saved = [];
    for (const [room = '', seq] of [...(store.state.saved ?? [])].map((key) => key.split('/'))) {
      const [message] = (await events.stored({ room, after: Number(seq) - 1, limit: 1 }))?.events ?? [];
      if (message?.seq === Number(seq) && !('deleted' in message)) saved.push({ ...message, message });
    }
    return { saved, next: null, partial: saved.length !== store.state.saved?.size };
  }

  /** @type {(call: Call) => Call} Without a connection, searches, saved messages and quotes come from the device. */
  const around =
    (call) =>
    (operation, ...request) => {
      const fields = /** @type {PageQuery & { next?: string }} */ (request[0] ?? {});
      const isOwn = fields.next ? fields.next.startsWith(OWN_CURSOR) : isCutOff;
      if (isOwn && operation === 'search') return /** @type {never} */ (search(fields));
      if (isOwn && operation === 'saved_messages') return /** @type {never} */ (savedMessages());
      if (isOwn && operation === 'history' && fields.after !== undefined) return /** @type {never} */ (stored(fields));
      return call(operation, ...request);
    };

  /** @type {Device['page']} */
  const page = (query) => history('history', query);
  return { page, stored, around, flush: () => events.flush(), erase: () => events.erase().catch(() => {}) };
}
