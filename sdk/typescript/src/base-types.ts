// What applications give to a client, and hear of it.

import type { OperationName, Operations, Page, Pushes } from './api.js';
import type { ConnectionState } from './connection/connection.js';
import type { HttpRequest } from './connection/http.js';
import type { UnsentMessage } from './outbox/outbox.js';
import type { SendFailure } from './outbox/sender.js';

/** All pushes of docs/protocol.md as they come, except those that the connection itself needs. */
export interface BaseClientEvents extends Omit<Pushes, 'cursor' | 'drain'> {
  state: ConnectionState;
  /** `client.unsent` changed. */
  unsent: UnsentMessage[];
  /** A message of an earlier page or another tab could not be sent. Others reject their `send`. */
  send_failed: SendFailure;
  /** Every push as it came, for those who hand them on. */
  push: { [Name in keyof Pushes]: { name: Name; body: Pushes[Name] } }[keyof Pushes];
}

/** Who is logged in. Keep it, and `connect` with it next time: each login is another device. */
export interface Session {
  user: string;
  token: string;
}

/** A message with more than a text. Without a `cid` it gets one; name one to repeat a message that may have arrived. */
export type Sendable = Omit<UnsentMessage, 'room' | 'cid' | 'text'> & { text?: string; cid?: string };

/** Operations whose answers are pages of a list. */
export type PagedOperation = {
  [Name in OperationName]: Operations[Name]['answer'] extends Record<string, never>
    ? never
    : 'next' extends keyof Operations[Name]['answer']
      ? Name
      : Operations[Name]['answer'] extends Page
        ? Name
        : never;
}[OperationName];

export type RequestOptions = Partial<Pick<HttpRequest, 'method' | 'headers' | 'body' | 'signal' | 'onSent'>>;
