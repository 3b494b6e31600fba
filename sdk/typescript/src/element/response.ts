// What the product's functions return: a token or a room, as text or in the response of its server.

import type { ChatResult } from './types.js';

/** No node takes a longer token, and one that exceeds a frame would end the connection for good. */
const CHARS_MAX = 16_384;

/** @internal Null if nobody is logged in. Throws for any other failure. */
export async function textOf(result: ChatResult | undefined): Promise<string | null> {
  let text = await result;
  if (text instanceof Response) {
    const { ok, status, url } = text;
    if (status === 401) return null;
    text = (await text.text()).trim();
    // A redirect to a login page ends in 200.
    if (!ok || !/^\w\S*$/.test(text)) throw new Error(`${url}: ${status} ${text.slice(0, 40)}`);
  }
  if (text === null || (typeof text === 'string' && text.length <= CHARS_MAX)) return text;
  throw new TypeError('must return a Response, null or a string of up to 16 KiB');
}
