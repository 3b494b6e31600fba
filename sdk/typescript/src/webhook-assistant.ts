// An assistant that takes its events from a webhook and writes over HTTP, so that its rooms cost it nothing.

import type { Event, OperationName } from './api.js';
import { type Answerer, type AnswerOptions, answerEvent, logError } from './assistant.js';
import type { Call } from './connection/calls.js';
import { request } from './connection/http.js';
import { NodeAddresses } from './connection/node-addresses.js';
import { repeat } from './connection/repeat.js';
import { asMadangError, offline } from './errors.js';
import { type Opening, type StreamOptions, stream } from './stream.js';
import type { WebhookPost } from './webhook.js';

export interface AssistantOptions extends AnswerOptions {
  /** The token of a bot, with the scopes `read` and `send`. */
  token: string;
  answer: Answerer;
  /** `receive` waits while so many events are being handled. Default: 100. */
  atOnceMax?: number;
  /** The server's `limits.text_bytes_max`. Default: 16,384. */
  textBytesMax?: number;
}

/** What an assistant calls. Each is safe to retry. */
const ROUTES: { [Name in OperationName]?: ['GET' | 'POST', string] } = {
  me: ['GET', 'me'],
  set_my_webhook: ['POST', 'me/webhook'],
  history: ['GET', 'rooms/{room}/messages'],
  send: ['POST', 'rooms/{room}/messages'],
  append: ['POST', 'rooms/{room}/messages/{seq}/parts'],
  live_text: ['GET', 'rooms/{room}/messages/{seq}/live'],
  finish: ['POST', 'rooms/{room}/messages/{seq}/finish'],
};
const PATIENCE_MS = 30_000;
/** A node that is silent for so long is given up. */
const SILENCE_MS = 10_000;

/** As `answerMessages`, without a connection. Any number of processes may get the same event: one answer is written. */
export class Assistant {
  readonly #addresses: NodeAddresses;
  readonly #options: AssistantOptions;
  readonly #running = new Set<Promise<unknown>>();
  #user: string | undefined;

  constructor(urls: string | readonly string[], options: AssistantOptions) {
    this.#addresses = new NodeAddresses([urls].flat());
    this.#options = options;
  }

  /** Has the bot's events posted to `url`. Resolves with the secret, which is the same for each process. */
  async setWebhook(url: string): Promise<string> {
    return (await this.#call('set_my_webhook', { url })).secret ?? '';
  }

  /** Starts the answers to what `verifyPost` has returned, and does not wait for them. */
  async receive(post: WebhookPost): Promise<void> {
    const { atOnceMax = 100, onError = logError } = this.#options;
    for (const event of post.type === 'room.events' ? post.data.events : []) {
      while (this.#running.size >= atOnceMax) await Promise.race(this.#running);
      const answering: Promise<unknown> = this.#answer(event)
        .catch((error: unknown) => onError(error, event))
        .finally(() => this.#running.delete(answering));
      this.#running.add(answering);
    }
  }

  /**
   * Resolves once the answers that were started have ended. Wait for it before the process exits, because they are not
   * written again.
   */
  async finished(): Promise<void> {
    await Promise.all(this.#running);
  }

  async #answer(event: Event): Promise<void> {
    const { answer, textBytesMax: bytesMax = 16_384 } = this.#options;
    const call = this.#call;
    this.#user ??= (await call('me', {})).user;
    const write = (room: string, texts: AsyncIterable<string>, options: StreamOptions = {}) => {
      const open = async (message: Opening) => ({ ...(await call('send', { ...message, room })), bytesMax });
      return stream({ call, room, open }, texts, options);
    };
    await answerEvent({ user: this.#user, call, stream: write, keepsPositions: false }, answer, event);
  }

  readonly #call: Call = (operation, asked) => {
    const [method, route] = ROUTES[operation] as ['GET' | 'POST', string];
    const { room = '', seq = '', ...fields } = asked as Record<string, string>;
    const path = route.replace('{room}', encodeURIComponent(room)).replace('{seq}', seq);
    const query = method === 'GET' ? `?${new URLSearchParams(fields)}` : '';
    const body = method === 'POST' && { body: JSON.stringify(fields), headers: { 'content-type': 'application/json' } };
    const attempt = async () => {
      const node = this.#addresses.current;
      try {
        const url = `${node}/v1/${path}${query}`;
        const response = await request({ method, url, token: this.#options.token, timeoutMs: SILENCE_MS, ...body });
        return await response.json().catch(() => Promise.reject(offline()));
      } catch (error) {
        const { temporary, status } = asMadangError(error);
        // Of the calls that fail together, the first one moves on.
        if (temporary && status !== 429 && node === this.#addresses.current) this.#addresses.next();
        throw error;
      }
    };
    return repeat(PATIENCE_MS, attempt, ({ temporary }) => temporary);
  };
}
