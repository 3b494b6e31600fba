// Push notifications of an app: registers the device, and tells which room a notification is about.

import type { Operations } from '../api.js';
import type { BaseClient } from '../base-client.js';
import type { Client } from '../client.js';
import { reconnectDelayMs } from '../connection/reconnect.js';
import { unlessAborted } from '../deferred.js';
import { asMadangError } from '../errors.js';

export interface NotificationTarget {
  room: string;
  /** The message, if there is one. */
  seq?: number;
  /** The root, if the message is in a thread. */
  thread?: number;
}

type Fields = Record<string, unknown>;

/**
 * The operation `subscribe`, for as long as it takes: an app may start without a network. Call it after each `connect`,
 * and with each new token. Rejects if the server refuses, or with the end of the session.
 */
export async function registerPush(
  client: BaseClient | Client,
  subscription: Operations['subscribe']['request'],
): Promise<void> {
  const { session } = client;
  wanted.set(client, subscription);
  // A repeat must not take the place of a newer token.
  for (let attempt = 0; wanted.get(client) === subscription; attempt++) {
    try {
      return void (await unlessAborted(session, () => client.call('subscribe', subscription)));
    } catch (thrown) {
      const error = asMadangError(thrown);
      if (!error.temporary || session.aborted) throw error;
      const delayMs = error.retryAfterMs || reconnectDelayMs(error.name === 'offline' ? 0 : attempt);
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  }
}

const wanted = new WeakMap<object, object>();

/**
 * What to open for a notification. It may be one of expo-notifications, a message of React Native Firebase, or only their
 * data. Null if it is for somebody other than `user`, or about no room.
 */
export function notificationTarget(notification: unknown, user: string): NotificationTarget | null {
  const { to, room, seq, thread } = dataOf(notification);
  if (to !== user || typeof room !== 'string') return null;
  // FCM has only texts.
  return { room, ...(Number(seq) > 0 && { seq: Number(seq) }), ...(Number(thread) > 0 && { thread: Number(thread) }) };
}

/** Expo's `content.data` comes last: it is empty on iOS, and on Android it is the text of the message if that is JSON. */
function dataOf(notification: unknown): Fields {
  const places = ['request.trigger.payload', 'request.trigger.remoteMessage.data', 'request.content.data', 'data'];
  const at = (path: string) => path.split('.').reduce((all, name) => (all as Fields | null)?.[name], notification);
  return (places.map(at).find(Boolean) ?? notification ?? {}) as Fields;
}
