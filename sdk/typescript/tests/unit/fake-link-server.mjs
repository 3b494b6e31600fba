// The fake server with further rooms, each of one user, and with their files.

import { FakeClient, FakeSecretServer, ROOM, refusal } from './fake-secret-server.mjs';

class OwnRoom extends FakeSecretServer {
  files = new Map();
  isLink = true;

  constructor(server, room, user, { title, topic }) {
    super();
    const { devices, clients, requests } = server;
    Object.assign(this, { devices, clients, requests, user, server });
    this.intercept = (asked, carryOut) => server.intercept(asked, carryOut);
    this.shown = { room, title, topic, secret: true, members: 1, my: { state: 'joined', role: 'owner' } };
    this.append(user, { kind: 'created', title });
    // As on a cluster, events may come before the room.
    this.join(user);
    this.#push('room_added', this.shown);
  }

  append(user, fields) {
    return super.append(user, { room: this.shown.room, ...fields });
  }

  room(request, caller) {
    return { ...super.room(request, caller), ...this.shown };
  }

  delete_room({ room }) {
    this.members.clear();
    this.server.own.delete(room);
    this.#push('room_removed', { room });
    return {};
  }

  upload({ bytes }) {
    const file = `f${this.files.size}`;
    this.files.set(file, bytes);
    return { file };
  }

  file_addresses({ files: [file] }) {
    return { addresses: { [file]: `data:;base64,${Buffer.from(this.files.get(file)).toString('base64')}` } };
  }

  #push(name, body) {
    for (const client of this.clients) if (client.user === this.user) client.push(name, body);
  }
}

export class FakeLinkServer extends FakeSecretServer {
  own = new Map();
  #created = 0;

  async carryOut(client, operation, request) {
    if ((request.room ?? ROOM) === ROOM) return super.carryOut(client, operation, request);
    if (!this.own.has(request.room)) throw refusal('not_found');
    return this.own.get(request.room).carryOut(client, operation, request);
  }

  create_room(fields, { user }) {
    const room = `01KL${String(++this.#created).padStart(22, '0')}`;
    this.own.set(room, new OwnRoom(this, room, user, fields));
    return this.own.get(room).shown;
  }

  rooms(request, caller) {
    const own = [...this.own.values()].filter(({ user }) => user === caller.user).map(({ shown }) => shown);
    return { rooms: [...super.rooms(request, caller).rooms, ...own], next: null };
  }

  publish_key_packages(request, caller) {
    const stock = super.publish_key_packages(request, caller);
    if (stock.key !== caller.key) this.#devicesChanged();
    return stock;
  }

  endDevice(session) {
    super.endDevice(session);
    this.#devicesChanged();
  }

  #devicesChanged() {
    for (const room of this.own.values()) room.join(room.user);
  }
}

// The address of a file is a data URL.
FakeClient.prototype.url = '';
FakeClient.prototype.upload = async function upload(room, blob) {
  return this.call('upload', { room, bytes: await blob.arrayBuffer() });
};
