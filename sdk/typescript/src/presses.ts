// Presses buttons. A double click is one press.

import type { Sent } from './api.js';
import type { Call } from './connection/calls.js';
import { newId } from './new-id.js';

/** The usual limit of a double click in desktop systems. */
const DOUBLE_CLICK_MS = 500;

export class Presses {
  /** A press is repeated by any other until it is answered, and until `untilMs`. */
  readonly #recent = new Map<string, { sent: Promise<Sent>; untilMs: number }>();
  readonly #call: Call;

  constructor(call: Call) {
    this.#call = call;
  }

  press(room: string, seq: number, button: string): Promise<Sent> {
    const [key, now] = [`${room} ${seq} ${button}`, Date.now()];
    for (const [each, { untilMs }] of this.#recent) if (untilMs <= now) this.#recent.delete(each);
    const known = this.#recent.get(key);
    if (known !== undefined) return known.sent;
    const press = { sent: this.#call('press', { room, seq, button, cid: newId() }), untilMs: Infinity };
    this.#recent.set(key, press);
    press.sent.then(
      () => Object.assign(press, { untilMs: now + DOUBLE_CLICK_MS }),
      () => this.#recent.delete(key),
    );
    return press.sent;
  }
}
