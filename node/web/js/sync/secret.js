// @ts-check
// The one place where the page meets encryption. What comes from a secret room is decrypted here, and what goes there is
// encrypted or refused here, so the rest of the page sees the events of plain rooms.

import { secretRoomIds } from '../browser-storage.js';
import { MadangError } from '../sdk.js';
import { isEditOver, sentEdit } from '../state/drafts.js';
import { typeOf } from '../state/files.js';
import { isSecretRoom, sealed, withFile } from '../state/secret.js';
import { createLinkRooms } from './link-rooms.js';
import { requireConnection } from './require-connection.js';
import { createSecretHistory } from './secret-history.js';
import { createOrderedPushes } from './secret-pushes.js';
import { shownMeanwhile } from './waiting.js';

/** @import { BaseClient, Event, OperationName, Room } from '../sdk.js' */
/** @import { SecretFile, SecretRooms } from '../sdk-secret.js' */
/** @import { Call, OutboxEntry, RequestOf, State, Store } from '../types.js' */
/** @typedef {{ room?: string, from_room?: string, secret?: boolean, search?: string }} Request */
/** @typedef {(operation: OperationName, request?: Request) => Promise<unknown>} LooseCall */

/** The server would refuse these, but only after it has seen their words. */
const REFUSED = new Set(['send', 'forward', 'search', 'web_preview', 'commands']);

/** Operation → the list in its response that has events, and their field if they are not its items. */
const EVENTS_IN = /** @type {Partial<Record<OperationName, [string, string?]>>} */ ({
  history: ['events'],
  pins: ['pins', 'event'],
  saved_messages: ['saved', 'message'],
  inbox: ['entries', 'message'],
});

/**
 * @param {Store} store
 * @param {BaseClient} client
 * @param {{ open(): Promise<SecretRooms> }} device
 */
export function createSecret(store, client, device) {
  /**
   * A room that was secret once stays so, whatever the server says later. Unsent messages may be there before their room.
   * @type {(room: string | undefined) => boolean}
   */
  const isSecret = (room) =>
    room !== undefined &&
    (isSecretRoom(store.state, room) ||
      secretRoomIds.has(room) ||
      (store.state.outbox.get(room) ?? []).some(({ secret }) => secret));

  /** @type {(event: Event) => boolean} Of a room that the page has not loaded, only the event can tell. */
  const isEncrypted = (event) =>
    isSecret(event.room) ||
    (!store.state.rooms.has(event.room) &&
      event.kind === 'message' &&
      event.content?.type === 'opaque' &&
      event.content.scheme === 'mls');

  /**
   * Rejects only if a later try may succeed. Otherwise messages that cannot be decrypted stay opaque.
   * @type {(room: string, events: Event[]) => Promise<Event[]>}
   */
  async function reveal(room, events) {
    try {
      const shown = await (await device.open()).reveal(room, events);
      history.noteStorage(room, events, null);
      return shown.map(withFile);
    } catch (error) {
      history.noteStorage(room, events, error);
      if (error instanceof MadangError && error.temporary) throw error;
      return events.map(sealed);
    }
  }

  /**
   * Decrypts the events of a response in place.
   * @type {(response: unknown, where: [string, string?], room: string | undefined) => Promise<void>}
   */
  async function revealIn(response, [list, field], room) {
    const items = /** @type {Record<string, Record<string, Event>[]>} */ (response)[list] ?? [];
    /** @type {Map<string, Event[]>} */
    const byRoom = new Map();
    for (const item of items) {
      const event = /** @type {Event | undefined} */ (field === undefined ? item : item[field]);
      if (event === undefined || !(isSecret(room) || isEncrypted(event))) continue;
      const id = room ?? event.room;
      byRoom.set(id, [...(byRoom.get(id) ?? []), event]);
    }
    const replace = async (/** @type {[string, Event[]]} */ [id, events]) => {
      // One room that is unavailable must not hide a list of many.
      const shown = await reveal(id, events).catch((error) => (room ? Promise.reject(error) : events.map(sealed)));
      events.forEach((event, at) => {
        const revealed = { ...shown[at] };
        for (const name of Object.keys(event)) Reflect.deleteProperty(event, name);
        Object.assign(event, revealed);
      });
    };
    await Promise.all([...byRoom].map(replace));
  }

  const history = createSecretHistory(store, device, reveal);

  const linkRooms = createLinkRooms(() => device.open().catch(() => {}));

  /** @param {string} room What the page shows as the chat with one user is never encrypted for another. */
  async function openFor(room = '') {
    const rooms = await device.open();
    const { kind, peer } = store.state.rooms.get(room) ?? {};
    if (kind === 'direct' && peer) await rooms.expectDirect(room, peer.user);
    return rooms;
  }

  /** What the device does in the server's place. */
  const OWN = {
    /** @type {(rooms: SecretRooms, request: RequestOf<'edit'>) => Promise<unknown>} */
    edit: (rooms, { room, seq, text, cid }) => rooms.edit(room, seq, text ?? '', cid),
    /** @type {(rooms: SecretRooms, request: RequestOf<'react'>) => Promise<unknown>} */
    react: (rooms, { room, seq, emoji, on }) =>
      shownMeanwhile(store, 'react', { room, seq, emoji, on }, rooms.react(room, seq, emoji, on)),
    /** @type {(rooms: SecretRooms, request: RequestOf<'reactions'>) => Promise<unknown>} */
    reactions: async (rooms, { room, seq, emoji, limit }) => ({
      reactions: (await rooms.reactions(room, seq))
        .filter((each) => !emoji || each.emoji === emoji)
        .slice(0, limit ?? Infinity),
      next: null,
    }),
    /** @type {(rooms: SecretRooms, request: RequestOf<'create_room'>) => Promise<unknown>} */
    create_room: (rooms, request) => rooms.create(request),
  };

  /**
   * What could not be decrypted is not read by looking at it. "Mark as read", which has no `scope`, passes it.
   * @param {RequestOf<'mark_read'>} request
   */
  async function withoutUnreadable(request) {
    const seq = await (await device.open()).readThrough(request.room, request.seq);
    return request.scope ? { ...request, seq } : request;
  }

  /** The device would keep an edit until there is a connection. @param {RequestOf<'edit'>} request */
  async function untilEditMayGo({ cid }) {
    const wasInDraft = cid !== undefined && !isEditOver(store.state, cid);
    await requireConnection(store);
    if (wasInDraft && isEditOver(store.state, cid))
      throw new MadangError({ name: 'discarded', message: 'it was taken back' });
  }

  /**
   * Returns `call` for all rooms. For a plain room it adds no wait.
   * @param {Call} call
   * @returns {Call}
   */
  function around(call) {
    const send = /** @type {LooseCall} */ (call);
    /** @type {LooseCall} */
    const secretCall = async (operation, request) => {
      const { room, from_room, secret, search } = request ?? {};
      if (operation === 'create_room' ? secret : isSecret(room) || isSecret(from_room)) {
        if (operation === 'create_room') store.dispatch({ type: 'secrets_wanted' });
        // The composer searches the members for what is typed after an @.
        if (REFUSED.has(operation) || (operation === 'members' && search !== undefined))
          throw new MadangError({ name: 'secret_room', message: `a secret room has no ${operation}` });
        if (operation === 'mark_read') return send(operation, await withoutUnreadable(/** @type {never} */ (request)));
        // Unlike a message, these would wait unseen, and could not be taken back.
        if ((operation === 'edit' || operation === 'react') && store.state.secrets.get(room ?? '')?.isHeld)
          throw new MadangError({ name: 'not_accepted', message: 'a change of devices is not accepted' });
        if (operation === 'edit') await untilEditMayGo(/** @type {RequestOf<'edit'>} */ (request));
        if (Object.hasOwn(OWN, operation))
          return OWN[/** @type {keyof typeof OWN} */ (operation)](await openFor(room), /** @type {never} */ (request));
      }
      const response = linkRooms.without(operation, await send(operation, request));
      const where = EVENTS_IN[operation];
      if (where !== undefined) await revealIn(response, where, room);
      return response;
    };
    return /** @type {Call} */ (secretCall);
  }

  /** What the sender and the uploader use of a client. */
  const outgoing = {
    get state() {
      return client.state;
    },
    /** @type {BaseClient['request']} */
    request: (path, options) => client.request(path, options),
    /** @type {(room: string, message: Omit<RequestOf<'send'>, 'room'>) => ReturnType<BaseClient['send']>} */
    async send(room, message) {
      if (!isSecret(room)) return client.send(room, message);
      const { cid, text = '', reply, mentions } = message;
      const file = store.state.outbox.get(room)?.find((entry) => entry.cid === cid)?.file;
      const more = { ...(reply && { reply }), ...(mentions && { mentions }), ...(file && { file: described(file) }) };
      client.typing(room, false);
      return (await openFor(room)).send(room, { cid, text, ...more });
    },
    /** @type {(...asked: Parameters<BaseClient['upload']>) => Promise<unknown>} */
    async upload(room, blob, options = {}) {
      if (!isSecret(room)) return client.upload(room, blob, options);
      // Each try has a new key, so it cannot go on with the bytes of an earlier one.
      const { upload: _, ...fresh } = options;
      return (await device.open()).upload(room, blob, fresh);
    },
  };

  /**
   * The list does not wait for the last messages of secret rooms. Until one is decrypted, the line from before stays.
   * @type {(room: Room, before: Room | undefined) => void}
   */
  function roomLoaded({ room, last, my }, before) {
    secretRoomIds.add(room);
    const { session } = store.state;
    const show = (/** @type {Event | null | undefined} */ message) =>
      store.state.session === session && store.dispatch({ type: 'secret_room_known', room, last: message ?? null });
    show(last && (before?.last?.seq === last.seq ? before.last : sealed(last)));
    if (my?.state !== 'joined') return;
    if (room === store.state.open) loadStatus(room);
    if (last)
      reveal(room, [last]).then(
        ([message]) => show(message),
        () => {},
      );
  }

  /** @param {string} room */
  function loadStatus(room) {
    const load = async () => {
      const status = await (await openFor(room)).status(room);
      if (isSecretRoom(store.state, room)) store.dispatch({ type: 'secret_status_heard', room, status });
    };
    if (store.state.connection.state === 'online') load().catch(() => {});
  }

  /** @type {(room: string, cid: string) => Promise<void>} */
  const discard = async (room, cid) => (await openFor(room)).discard(room, cid);

  /** The device would still send an edit that the user has cancelled. @type {(before: State, state: State) => void} */
  function discardEdits(before, state) {
    if (before.drafts === state.drafts || before.session !== state.session) return;
    for (const [key, { room }] of before.drafts) {
      const cid = sentEdit(before, key)?.request.cid;
      if (cid && isSecret(room) && isEditOver(state, cid)) discard(room, cid).catch(() => {});
    }
  }

  let known = store.state;
  store.subscribe((state, { type, room, rooms, cid }) => {
    const before = known;
    known = state;
    discardEdits(before, state);
    const loaded = /** @type {Room[]} */ (type === 'room_loaded' ? [room] : type === 'rooms_loaded' ? rooms : []);
    for (const each of loaded) if (each.secret || isSecret(each.room)) roomLoaded(each, before.rooms.get(each.room));
    // The device has an outbox of its own, in which a message stays after a temporary failure.
    if (type === 'send_discarded' && isSecret(String(room))) discard(String(room), String(cid)).catch(() => {});
    const isOpened = type === 'room_opened' || type === 'connection_changed' || type === 'secrets_wanted';
    if (isOpened && state.open !== null && isSecretRoom(state, state.open)) loadStatus(state.open);
  });

  return {
    around,
    outgoing,
    kept: history.kept,
    stored: history.stored,
    /** @param {(name: string, body: unknown) => void} deliver */
    pushesTo: (deliver) => linkRooms.before(createOrderedPushes(store, { isEncrypted, reveal, deliver })),
    /** @type {(room: string, file: SecretFile) => Promise<Blob>} */
    download: async (room, file) => (await device.open()).download(room, file),
    /** @type {SecretRooms['resend']} */
    resend: async (room, seq) => (await openFor(room)).resend(room, seq),
    open: device.open,
    loadStatus,
  };
}

/**
 * The file of a message with what the page has measured, since the server cannot.
 * @param {NonNullable<OutboxEntry['file']>} file
 * @returns {SecretFile}
 */
function described(file) {
  const all = /** @type {SecretFile} */ ({ .../** @type {SecretFile} */ (file.stored), ...file });
  const { key, sha256, name, mime, bytes, width, height, duration_ms, waveform } = all;
  const measured = { ...(width && height && { width, height }), ...(duration_ms !== undefined && { duration_ms }) };
  return {
    file: all.file,
    key,
    ...(sha256 && { sha256 }),
    type: typeOf(file),
    name,
    mime,
    bytes,
    ...measured,
    ...(waveform && { waveform }),
  };
}
