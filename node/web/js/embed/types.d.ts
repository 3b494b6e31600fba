// The types of the frame of `<madang-chat>`.

import type { ConnectionState, RenewToken } from '../../../../sdk/typescript/src/connection/connection.js';
import type { FrameSettings, FromFrame, ToFrame } from '../../../../sdk/typescript/src/element/types.js';
import type { BaseClient } from '../sdk.js';
import type { App } from '../types.js';

export type { ConnectionState, FrameSettings, FromFrame, RenewToken, ToFrame };

/** The frame's side of its port to the element. */
export interface ElementLink {
  settings: FrameSettings;
  urls: readonly string[];
  tell(message: FromFrame): void;
  hear(message: ToFrame): void;
  renewToken: RenewToken;
  report(state: ConnectionState, urls: readonly string[]): void;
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
  /** Whether menus leave out the item of this name. */
  hides(name: string): boolean;
  started(app: App, client: BaseClient): void;
}
