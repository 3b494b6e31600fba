// What applications give to `SecretRooms`, and get from it.

import type { Event, Mentions } from '../api.js';
import type { MadangError } from '../errors.js';
import type { UploadOptions } from '../upload.js';
import type { Devices } from './devices.js';

export type OfKind<Kind extends Event['kind']> = Extract<Event, { kind: Kind }>;

/** An encrypted file with its key. Whoever has this can read the file. */
export interface SecretFile {
  /** The id of the upload. */
  file: string;
  key: string;
  type: 'image' | 'voice' | 'file';
  name: string;
  /** As the sender says. Nobody has checked it. */
  mime: string;
  bytes: number;
  width?: number;
  height?: number;
  duration_ms?: number;
  waveform?: number[];
}

/** An upload cannot go on after a restart, since its key is not stored. */
export type SecretUploadOptions = Omit<UploadOptions, 'upload' | 'onStart'>;

/** Without a `cid` it gets one; name one to repeat a message that may have arrived. */
export interface SecretSendable {
  text?: string;
  cid?: string;
  reply?: number;
  mentions?: Mentions;
  file?: SecretFile;
}

export type SecretMessage = OfKind<'message'> & {
  secret_file?: SecretFile;
  /** `earlier`: it was sent before this device was added. `failed`: it could not be decrypted, or failed a check. */
  unreadable?: 'earlier' | 'failed';
};

/** `added` and `removed` are from the MLS trees. They are absent if this device did not take part in the commit. */
export type SecretCommit = OfKind<'commit'> & { added?: Devices; removed?: Devices };

/** An event in the shape that it has in a plain room. A `secret_change` is one that could not be read. */
export type SecretEvent = Exclude<Event, { kind: 'message' | 'commit' }> | SecretMessage | SecretCommit;

export interface SecretReaction {
  emoji: string;
  user: string;
  at_ms: number;
}

export interface SecretStatus {
  /** `waiting`: this device is not in the room's MLS group. It can send all the same. */
  state: 'in' | 'waiting';
  safetyNumber: string | null;
  /** The devices of the last MLS tree that this device has seen. */
  roster: Devices;
  /** Users whose devices have changed since `acknowledge`. */
  changed: string[];
  /** Members who have no device, and so will never read what is sent now. */
  withoutDevice: string[];
}

export interface SecretRoomsEvents {
  /** Each new event of a secret room, once and in order, also if another tab has decrypted it. */
  event: SecretEvent;
  status: { room: string; status: SecretStatus };
  /** A message of an earlier process or another tab could not be sent. Others reject their `send`. */
  send_failed: { room: string; cid: string; error: MadangError };
}
