// A bot that answers people, with the guards that each such bot needs.

import type { Event } from './api.js';
import { SERVER } from './base-client.js';
import type { Client } from './client.js';
import type { MessageEvent } from './rooms/messages.js';
import type { StreamOptions } from './stream.js';
import { ASYNC_ITERATOR } from './stream-source.js';

type Text = string | AsyncIterable<string>;

/** A text, whole or in parts, alone or with the options of `stream`. Anything empty: no answer. */
export type Answer = Text | (StreamOptions & { text: Text }) | null | undefined | false;

export type Answerer = (message: MessageEvent) => Answer | Promise<Answer>;

/** @internal */
export type Bot = Pick<Client, 'user' | 'call' | 'stream' | 'keepsPositions'>;

export interface AnswerOptions {
  /** The function has thrown, or the server has refused its answer. Default: `console.error`. */
  onError?(error: unknown, event: Event): void;
}

/**
 * Writes what `answer` returns for each message of a person, in that message's thread. The person can stop it. Each
 * message gets one answer, also if it is heard again after a restart, or by two processes without a storage. Call it
 * before `connect`. Returns a function that ends it.
 *
 * Without a storage that keeps positions, each process calls `answer`, and one writes the answer.
 */
export function answerMessages(
  client: Client,
  answer: Answerer,
  { onError = logError }: AnswerOptions = {},
): () => void {
  return client.on('event', async (event) => {
    try {
      await answerEvent(client, answer, event);
    } catch (error) {
      // Then the event does not count as delivered, and the next process answers it.
      if (client.state.state === 'closed') throw client.state.error;
      onError(error, event);
    }
  });
}

/** @internal */
export function logError(error: unknown, { room, seq }: Event): void {
  console.error(`no answer to ${seq} in ${room}:`, error);
}

/** @internal */
export async function answerEvent(bot: Bot, answer: Answerer, event: Event): Promise<void> {
  const message = await questionIn(bot, event);
  const given = message && (await answer(message));
  if (!message || !given) return;
  const { text, ...options } = typeof given === 'string' || ASYNC_ITERATOR in given ? { text: given } : given;
  const { room, seq, user, thread } = message;
  // With positions, a half answer is that of this bot's last process. Without, it is that of one that still runs.
  const once = { cid: `answer-${seq}`, replace: true, shared: !bot.keepsPositions };
  const usual = { ...once, stop_by: [user], ...(thread !== undefined && { thread }) };
  await bot.stream(room, typeof text === 'string' ? only(text) : text, { ...usual, ...options });
}

/** The message of a person that is complete with this event. Two programs would answer each other without end. */
async function questionIn(client: Bot, event: Event): Promise<MessageEvent | undefined> {
  if (event.user === client.user || event.user === SERVER) return undefined;
  let message: Event | undefined;
  if (event.kind === 'message' && event.live === undefined) message = event;
  if (event.kind === 'edited' && event.live === 'finished') {
    const { events } = await client.call('history', { room: event.room, after: event.target - 1, limit: 1 });
    message = events.find(({ seq }) => seq === event.target);
  }
  if (message?.kind !== 'message') return undefined;
  const isOld = message.imported || message.imported_id;
  return message.bot || message.webhook || isOld || message.deleted ? undefined : message;
}

async function* only(text: string): AsyncIterable<string> {
  yield text;
}
