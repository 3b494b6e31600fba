// The types of the frame of `<madang-chat>`.

import type { ConnectionState, RenewToken } from '../../../../sdk/typescript/src/connection/connection.js';
import type { FrameSettings, FromFrame, ToFrame, Unsent } from '../../../../sdk/typescript/src/element/types.js';
import type { BaseClient } from '../sdk.js';
import type { App, OutboxEntry } from '../types.js';

export type { ConnectionState, FrameSettings, FromFrame, RenewToken, ToFrame };

/** The element keeps it for the next frame, which may be of another release. */
export interface RoomUnsent extends Unsent {
  outbox?: readonly OutboxEntry[];
  drafts?: [key: string, draft: { room: string; files?: readonly { id: string }[] }][];
  files?: [id: string, bytes: Blob | null][];
}

/** Heights in the frame, in pixels. */
export interface Band {
  top: number;
  bottom: number;
}

/** The frame's side of its port to the element. */
export interface ElementLink {
  settings: FrameSettings;
  urls: readonly string[];
  tell(message: FromFrame): void;
  hear(message: ToFrame): void;
  renewToken: RenewToken;
  report(state: ConnectionState, urls: readonly string[]): void;
}

/** The same, once the chat has loaded: several of its parts hear the element. */
export interface Link extends ElementLink {
  listen(listener: ElementLink['hear']): void;
}

/** What the chat page needs to know in a frame. */
export interface Host {
  user: string;
  token: string;
  clientOptions: { knownUrls: readonly string[]; renewToken: RenewToken; shareConnection: false };
  /** The only room that may be open, or null. */
  room: string | null;
  language: string;
  /** They replace those of the dictionary. */
  texts: Record<string, string | undefined>;
  isInSight: boolean;
  /** The part of the frame that is on the screen, or null if all of it is. The window's `sight-changed` tells of both. */
  band: Band | null;
  /** It stands below the list of rooms. */
  listFoot: HTMLElement;
  /** Whether menus leave out the item of this name. */
  hides(name: string): boolean;
  started(app: App, client: BaseClient): void;
}
