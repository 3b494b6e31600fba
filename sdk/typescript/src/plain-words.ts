// Keeps plain words for a secret room on the device. The server would refuse them, but only after it has seen them.

import { MadangError } from './errors.js';

const WITH_WORDS = new Set(['send', 'server_send', 'edit', 'react', 'append', 'finish', 'upload']);
const SECRET_EVENTS = new Set<unknown>(['commit', 'devices', 'secret_change']);

/** A response or a push, as far as it shows rooms. */
interface Shown {
  room?: string | Shown;
  secret?: unknown;
  kind?: unknown;
  rooms?: unknown;
  invitations?: unknown;
}

export class PlainWords {
  /** A room stays here whatever the server says of it later. */
  readonly secretRooms = new Set<string>();

  /** Remembers the secret rooms in a response or a push. */
  learn(body: unknown): void {
    const { room, secret, kind, rooms, invitations } = (body ?? {}) as Shown;
    if (typeof room === 'object') this.learn(room);
    else if (room && (secret === true || SECRET_EVENTS.has(kind))) this.secretRooms.add(room);
    const list = rooms ?? invitations;
    if (Array.isArray(list)) for (const each of list) this.learn(each);
  }

  /** Throws the server's error if the request has words for a secret room. */
  check(operation: string, request: unknown): void {
    const { room = '' } = (request ?? {}) as { room?: string };
    if (!WITH_WORDS.has(operation) || !this.secretRooms.has(room)) return;
    const message = `this room is secret, and \`${operation}\` does not encrypt: use SecretRooms of madang/secret`;
    throw new MadangError({ name: 'secret_room', code: 1082, message });
  }
}
