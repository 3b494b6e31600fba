// The requests of secret rooms that need more than `client.call`.

import type { LoggedCommit, Operations, Sent } from '../api.js';
import type { BaseClient } from '../base-client.js';
import { type MadangError, offline } from '../errors.js';
import { temporaryError } from './errors.js';

export type CommitRequest = Omit<Operations['commit']['request'], 'room'>;

/** For a call under a lock, which must not wait for a connection. */
export const ONCE = { once: true };

/** Keys are deleted by what the server says, so an outdated response counts as none. */
export function current<Response extends object>(response: Response): Response {
  if ((response as { stale?: boolean }).stale) throw temporaryError('unavailable', 'the node has no current data');
  return response;
}

/** Over HTTP, since a commit may be longer than a frame. */
export async function postCommit(client: BaseClient, room: string, commit: CommitRequest): Promise<Sent> {
  const headers = { 'content-type': 'application/json' };
  const response = await client.request(`/v1/rooms/${room}/commits`, {
    method: 'POST',
    headers,
    body: JSON.stringify(commit),
  });
  return bodyOf(response);
}

/** Null if the commit has expired. */
export async function getCommit(client: BaseClient, room: string, seq: number): Promise<LoggedCommit | null> {
  try {
    return await bodyOf(await client.request(`/v1/rooms/${room}/commits/${seq}`));
  } catch (error) {
    // Without a code it is a proxy that says so.
    if ((error as MadangError).name === 'not_found' && (error as MadangError).code !== 0) return null;
    throw error;
  }
}

/** The connection may break in the middle of a body. */
const bodyOf = <Body>(response: Response): Promise<Body> => response.json().catch(() => Promise.reject(offline()));
