// The operations and events of secret rooms (docs/protocol.md, "Secret rooms"), as this client calls them.

import type { Event, Operations, Room, Sent } from '../api.js';
import type { BaseClient } from '../base-client.js';
import type { CallOptions } from '../connection/calls.js';
import { MadangError, offline } from '../errors.js';
import type { Device, Devices } from './devices.js';

type Added =
  | { kind: 'commit'; cid: string; previous: number; restart?: boolean }
  | { kind: 'devices' }
  | { kind: 'secret_change'; cid: string; target: number; data: string };

export type LogEvent =
  Exclude<Event, { kind: Added['kind'] }> | (Added & Pick<Event, 'room' | 'seq' | 'at_ms' | 'user'>);
export type OfKind<Kind extends LogEvent['kind']> = Extract<LogEvent, { kind: Kind }>;

export interface Stock {
  key?: string;
  packages: number;
  batch: number;
}

export interface Publication {
  batch: number;
  packages: string[];
  last_resort?: string;
}

/** The response of `secret_room`. */
export interface RoomView {
  commit_seq: number;
  commit_needed: boolean;
  devices: Devices;
  roster: Devices;
  pending: string[];
  first_seq: number;
  last_seq: number;
}

export interface CommitBody {
  roster: Devices;
  commit?: string;
  welcome?: string;
}

export type CommitRequest = CommitBody & { cid: string; previous: number; group?: string };

interface SecretOperations {
  secret_device: [Record<string, never>, Stock];
  publish_key_packages: [Publication, Stock];
  secret_room: [{ room: string }, RoomView];
  claim_key_packages: [
    { room: string; previous: number; devices: Devices },
    { packages: (Device & { package: string })[] },
  ];
  secret_send: [{ room: string; cid: string; data: string; file?: string; target?: number }, Sent];
  create_room: [Operations['create_room']['request'] & { secret: true }, Room];
}

export function call<Name extends keyof SecretOperations>(
  client: BaseClient,
  operation: Name,
  request: SecretOperations[Name][0],
  options?: CallOptions,
): Promise<SecretOperations[Name][1]> {
  return client.call(operation as never, request as never, options);
}

/** Keys are deleted by what the server says, so an outdated response counts as none. */
export function current<Response extends object>(response: Response): Response {
  if ((response as { stale?: boolean }).stale)
    throw new MadangError({ name: 'unavailable', message: 'the node has no current data', temporary: true });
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
export async function getCommit(client: BaseClient, room: string, seq: number): Promise<CommitBody | null> {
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

export const isSecretRoom = (room: Room) => (room as { secret?: boolean }).secret === true;
