// The server's rules for secret rooms, in memory, and clients for them. It reads only the headers of MLS messages.

import { Emitter } from '../../dist/esm/emitter.js';
import { MadangError } from '../../dist/esm/errors.js';
import { areEqual, beyond, devicesOf, has } from '../../dist/esm/secret/devices.js';

export const refusal = (name, more) => new MadangError({ name, message: name, code: 1000, ...more });
export const lost = () => new MadangError({ name: 'timeout', message: 'lost', temporary: true });

/** Splits off a vector of RFC 9420 that is shorter than 64 bytes. */
const vector = (bytes) => [bytes.subarray(1, 1 + bytes[0]), bytes.subarray(1 + bytes[0])];
const keyOf = (keyPackage) =>
  vector(vector(vector(Buffer.from(keyPackage, 'base64').subarray(8))[1])[1])[0].toString('base64');

function epochOf(message) {
  const [group, rest] = vector(Buffer.from(message, 'base64').subarray(4));
  return { group: group.toString('base64'), epoch: Number(rest.readBigUInt64BE()) };
}

export const ROOM = '01KB0000000000000000000000';

/** It has one room. */
export class FakeSecretServer {
  kind = 'group';
  features = { reactions: true };
  log = [];
  lastSeq = 0;
  /** User → key → `first_seq`. */
  members = new Map();
  invited = new Set();
  /** User → read marker. */
  markers = new Map();
  /** Session → its device. */
  devices = new Map();
  /** User → `person_since_ms`. */
  since = new Map();
  clients = new Set();
  commits = new Map();
  commitSeq = 0;
  roster = {};
  at = null;
  isCommitNeeded = true;
  /** Every request, as `{ session, operation, request }`. */
  requests = [];
  /** May change a request or its response, or throw. */
  intercept = (_asked, carryOut) => carryOut();
  #sent = new Map();

  append(user, fields) {
    const event = { room: ROOM, seq: ++this.lastSeq, at_ms: this.lastSeq, user, ...fields };
    this.log.push(event);
    if (event.kind === 'message' || event.kind === 'joined') this.markers.set(user, event.seq);
    for (const client of this.clients) if (this.members.has(client.user)) client.push('event', event);
    return { seq: event.seq, at_ms: event.at_ms, dup: false };
  }

  invite(target) {
    this.invited.add(target);
    this.append('_server', { kind: 'invited', target });
  }

  join(user) {
    this.invited.delete(user);
    this.members.set(user, new Map());
    this.append(user, { kind: 'joined' });
    this.#devicesChanged(user);
  }

  leave(user) {
    this.append(user, { kind: 'left' });
    this.members.delete(user);
    this.invited.delete(user);
    this.isCommitNeeded ||= Object.hasOwn(this.roster, user);
    for (const client of this.clients) if (client.user === user) client.push('room_removed', { room: ROOM });
  }

  endDevice(session) {
    const { user } = this.devices.get(session);
    this.devices.delete(session);
    this.#devicesChanged(user);
  }

  setFeatures(features) {
    this.features = features;
    this.append('_server', { kind: 'changed', features });
  }

  delete(seq) {
    const index = this.log.findIndex((event) => event.seq === seq);
    const { content: _, ...message } = this.log[index];
    this.log[index] = { ...message, deleted: { user: message.user, at_ms: this.lastSeq + 1 } };
    return this.append(message.user, { kind: 'deleted', target: seq });
  }

  expire(before) {
    this.log = this.log.filter(({ seq }) => seq >= before);
    for (const seq of this.commits.keys()) if (seq < before) this.commits.delete(seq);
    return this.append('_server', { kind: 'expired', before });
  }

  async carryOut(client, operation, request) {
    const { session, user } = client;
    const asked = { session, operation, request: structuredClone(request) };
    this.requests.push(asked);
    await new Promise(setImmediate);
    return structuredClone(
      await this.intercept(asked, () => {
        if (request.room !== undefined && !this.members.has(user)) throw refusal('forbidden');
        if (operation === 'members')
          return { members: [...this.members.keys(), ...this.invited].map((user) => ({ user })) };
        return this[operation](asked.request, { session, user, key: this.devices.get(session)?.key });
      }),
    );
  }

  secret_device(_, { session, user }) {
    const { key, packages = [], batch = 0 } = this.devices.get(session) ?? {};
    return { ...(key && { key }), packages: packages.length, batch, person_since_ms: this.since.get(user) };
  }

  sessions(_, { session, user }) {
    const own = [...this.devices].filter(([, device]) => device.user === user);
    return { sessions: own.map(([id, { key }]) => ({ session: id, secret_key: key, current: id === session })) };
  }

  reset_person_key(_, caller) {
    this.since.set(caller.user, this.since.get(caller.user) + 1);
    for (const { session } of this.sessions({}, caller).sessions) this.endDevice(session);
    return {};
  }

  publish_key_packages({ batch, packages, last_resort, unlinked }, caller) {
    if (!this.since.has(caller.user)) this.since.set(caller.user, 0);
    const key = keyOf(packages[0]);
    if (key !== caller.key)
      this.devices.set(caller.session, { user: caller.user, key, unlinked, packages: [], batch: 0 });
    const device = this.devices.get(caller.session);
    if (batch > device.batch) {
      device.packages.push(...packages);
      Object.assign(device, { batch }, last_resort && { last_resort });
    }
    if (key !== caller.key) this.#devicesChanged(caller.user);
    return this.secret_device({}, caller);
  }

  rooms(_, { user }) {
    return { rooms: this.members.has(user) ? [{ room: ROOM, secret: true, my: { state: 'joined' } }] : [], next: null };
  }

  room(_, { user }) {
    const { kind, features, lastSeq: last_seq } = this;
    const peer = { user: this.log.find((event) => event.user !== user)?.user };
    return {
      kind,
      peer,
      features,
      last_seq,
      secret: true,
      rights: { mention_room: 'admin' },
      my: { role: 'member', read_seq: this.markers.get(user) },
    };
  }

  mark_read({ seq }, { user }) {
    this.markers.set(user, Math.max(seq, this.markers.get(user)));
    return { read_seq: this.markers.get(user) };
  }

  receipts() {
    if (this.features.receipts === false) throw refusal('feature_off');
    return { receipts: [...this.markers].map(([user, read_seq]) => ({ user, read_seq })) };
  }

  create_room({ kind, with: peer }, { user }) {
    this.kind = kind;
    for (const each of [user, peer]) if (each && !this.members.has(each)) this.join(each);
    return { room: ROOM, secret: true };
  }

  history({ after = 0, limit = 200 }) {
    return { events: this.log.filter(({ seq }) => seq > after).slice(0, limit), more: false };
  }

  secret_room(_, { user, key }) {
    const { commitSeq: commit_seq, isCommitNeeded: commit_needed, roster, lastSeq: last_seq } = this;
    const first_seq = this.members.get(user).get(key) ?? 0;
    return { commit_seq, commit_needed, devices: this.#allowed, roster, pending: [], first_seq, last_seq };
  }

  claim_key_packages({ previous, devices }) {
    if (previous !== this.commitSeq) throw refusal('stale_epoch');
    const asked = [...this.devices.values()].filter((device) => has(devices, device));
    return {
      packages: asked.map(({ user, key, packages, last_resort }) => ({
        user,
        key,
        package: packages.shift() ?? last_resort,
      })),
    };
  }

  commit({ cid, previous, roster, commit, welcome, group }, me) {
    return this.#once(me, cid, roster, () => {
      if (previous !== this.commitSeq || (commit && !this.#isCurrent(commit))) throw refusal('stale_epoch');
      if (beyond(roster, this.#allowed).length > 0 || (commit && !has(this.roster, me))) throw refusal('commit_needed');
      const added = devicesOf(beyond(roster, commit ? this.roster : devicesOf([me])));
      if (!has(roster, me) || areEqual(added, {}) === Boolean(welcome)) throw refusal('bad_request');
      const sent = this.append(me.user, { kind: 'commit', cid, previous, ...(group && { restart: true }) });
      this.commits.set(sent.seq, { roster, added, commit, welcome });
      const at = group ? { group, epoch: 1 } : { ...this.at, epoch: this.at.epoch + 1 };
      Object.assign(this, { commitSeq: sent.seq, roster, at, isCommitNeeded: false });
      for (const [user, keys] of this.members)
        for (const [key, first] of keys) if (first === 0 && has(roster, { user, key })) keys.set(key, sent.seq);
      return sent;
    });
  }

  secret_commit({ seq }, me) {
    if (!this.commits.has(seq)) throw refusal('not_found');
    const { roster, added, commit, welcome } = this.commits.get(seq);
    return has(added, me) ? { roster, welcome } : { roster, commit };
  }

  secret_send({ cid, data, file, target }, me) {
    return this.#once(me, cid, data, () => {
      if (this.isCommitNeeded || (this.kind === 'direct' && this.members.size < 2)) throw refusal('commit_needed');
      if (!this.#isCurrent(data)) throw refusal('stale_epoch');
      if (!has(this.roster, me)) throw refusal('commit_needed');
      const content = { type: 'opaque', scheme: 'mls', data, ...(file && { file }) };
      const fields = target ? { kind: 'secret_change', target, data } : { kind: 'message', text: '', content };
      return this.append(me.user, { cid, ...fields });
    });
  }

  get #allowed() {
    return Object.fromEntries([...this.members].map(([user, keys]) => [user, [...keys.keys()]]));
  }

  #isCurrent(message) {
    const { group, epoch } = epochOf(message);
    return group === this.at?.group && epoch === this.at.epoch;
  }

  #once(me, cid, content, work) {
    const known = this.#sent.get(`${me.user} ${cid}`);
    if (known && known.content !== JSON.stringify(content)) throw refusal('conflict');
    if (known) return { ...known.sent, dup: true };
    if (!has(this.#allowed, me)) throw refusal('no_device');
    const sent = work();
    this.#sent.set(`${me.user} ${cid}`, { sent, content: JSON.stringify(content) });
    return sent;
  }

  #devicesChanged(user) {
    const before = this.members.get(user);
    if (before === undefined) return;
    const keys = [...this.devices.values()]
      .filter((device) => device.user === user && (this.isLink || !device.unlinked))
      .map(({ key }) => key);
    this.members.set(user, new Map(keys.map((key) => [key, before.get(key) ?? 0])));
    this.isCommitNeeded ||= beyond(this.roster, this.#allowed).length > 0;
    this.append(user, { kind: 'devices' });
  }
}

/** What `SecretRooms` uses of a client. */
export class FakeClient extends Emitter {
  state = { state: 'connecting' };
  #server;

  constructor(server, user, session) {
    super();
    Object.assign(this, { user, session });
    this.#server = server;
  }

  connect(more) {
    this.#server.clients.add(this);
    this.enter({ state: 'online', server: { user: this.user, session: this.session, secret_rooms: true, ...more } });
  }

  enter(state) {
    if (state.state !== 'online') this.#server.clients.delete(this);
    this.state = state;
    this.emit('state', state);
  }

  push(name, body) {
    setImmediate(() => this.emit('push', { name, body: structuredClone(body) }));
  }

  get lastUser() {
    return this.user;
  }

  secretRooms = new Set();

  markSecret(room) {
    this.secretRooms.add(room);
  }

  atLogOut() {
    return () => {};
  }

  async call(operation, request) {
    if (this.state.state !== 'online') throw new MadangError({ name: 'offline', message: 'offline', temporary: true });
    return this.#server.carryOut(this, operation, request);
  }

  async *pages(operation, request) {
    yield this.call(operation, request);
  }

  async request(path, { body } = {}) {
    const [, , , room, , seq] = path.split('/');
    const asked = body ? ['commit', { room, ...JSON.parse(body) }] : ['secret_commit', { room, seq: Number(seq) }];
    return new Response(JSON.stringify(await this.call(...asked)));
  }
}
