// From one page of a list to the next. The rules are in docs/operations.md, "Pages".

import type { Operations, Page } from './api.js';

/** The request for the page after `page`, or null at the end of the list. */
export function nextRequest(operation: string, request: object, page: object): object | null {
  const { next, more, events, from_seq, through_seq } = page as Partial<Page> & { next?: string | null };
  if (next) return { ...request, [operation === 'server_rooms' ? 'after' : 'next']: next };
  if (!more) return null;
  const { around, cached, from_ms, ...rest } = request as Operations['history']['request'];
  const isForward = typeof (rest.after ?? from_ms) === 'number';
  // With `skip_members` a page stands for more of the log than its events, and may have none.
  const edge = isForward ? (through_seq ?? events?.at(-1)?.seq) : (from_seq ?? events?.[0]?.seq);
  if (edge === undefined) throw new TypeError(`the rest of ${operation} cannot be read in pages`);
  return { ...rest, [isForward ? 'after' : 'before']: edge };
}
