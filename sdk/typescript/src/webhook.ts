// Checks the requests of webhooks, as https://www.standardwebhooks.com specifies.

import type { ReportPost, RoomEventsPost, RoomUnreadPost } from './api.js';
import { MadangError } from './errors.js';
import { fromBase64 } from './secret/base64.js';

/** The body of a webhook's request. `type` says which it is. */
export type WebhookPost = RoomEventsPost | RoomUnreadPost | ReportPost;

type Body = string | Uint8Array | AsyncIterable<Uint8Array>;
type HeaderList = Headers | Record<string, string | string[] | undefined>;

const AGE_S_MAX = 300;
/** More than 100 events of the longest text. */
const BODY_BYTES_MAX = 8 << 20;
const HMAC = { name: 'HMAC', hash: 'SHA-256' };

/**
 * Returns what a webhook has posted. `body` is exactly what was received, or the request of Node.js itself. Rejects with
 * `bad_signature` if it was not signed with `secret` within the last five minutes.
 */
export async function verifyPost(secret: string, body: Body, headers: HeaderList): Promise<WebhookPost> {
  const all = new Map(Symbol.iterator in headers ? (headers as Headers) : lowerCase(headers));
  const [id, time, signatures = ''] = ['id', 'timestamp', 'signature'].map((name) => all.get(`webhook-${name}`));
  if (!(Math.abs(Date.now() / 1000 - Number(time)) <= AGE_S_MAX))
    throw refusal('the header webhook-timestamp is missing, or more than five minutes from this clock');
  const content = await read(body);
  const key = await crypto.subtle.importKey('raw', fromBase64(secret.replace(/^whsec_/, '')), HMAC, false, ['verify']);
  const signed = await new Blob([`${id}.${time}.`, content]).arrayBuffer();
  // A sender has two while it changes its secret.
  for (const signature of signatures.match(/(?<=\bv1,)[A-Za-z0-9+/]{43}=/g)?.slice(0, 2) ?? [])
    if (await crypto.subtle.verify(HMAC, key, fromBase64(signature), signed)) return JSON.parse(await content.text());
  throw refusal('the request was not signed with this secret');
}

async function read(body: Body): Promise<Blob> {
  if (typeof body === 'string' || !(Symbol.asyncIterator in body)) return new Blob([body as BlobPart]);
  const parts: BlobPart[] = [];
  let size = 0;
  for await (const part of body) {
    size += part.length;
    if (size > BODY_BYTES_MAX) throw refusal('the body has more than 8 MiB: read it yourself, and pass its bytes');
    parts.push(part as BlobPart);
  }
  return new Blob(parts);
}

const lowerCase = (headers: object) =>
  Object.entries(headers).map(([name, value]): [string, string] => [name.toLowerCase(), String(value)]);

const refusal = (message: string) => new MadangError({ name: 'bad_signature', message });
