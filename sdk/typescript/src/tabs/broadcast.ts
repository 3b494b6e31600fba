// What tabs with one connection say to each other. The holder is the tab that has it.

import type { Pushes } from '../api.js';
import type { ConnectionState } from '../connection/connection.js';
import type { ErrorFields } from '../errors.js';

/** Tabs of different releases share no connection. To be raised with each change of what they say. */
export const BROADCAST_VERSION = 4;

/** A place in what holders have said. `term` grows with each holder, `n` with each piece of news. */
export interface Place {
  term: number;
  n: number;
}

/** All that a tab needs to go on alone. */
export interface Holding {
  state: Exclude<ConnectionState, { state: 'closed' }>;
  token: string;
  /** The token before, which was renewed. */
  replaced: string | undefined;
  /** Addresses of nodes, first the connected one. */
  urls: readonly string[];
}

/** The holder tells all others everything, in order and numbered, so that any of them can go on where it ended. */
export type News = { at: Place } & (
  | { /** A new holder goes on from where it had followed the one before. */ begins: Place | null }
  | { push: [name: string, body: unknown] }
  | { cursor: string }
  | { holding: Holding }
  | { /** The token in use was renewed. */ token: string }
);

/** A command that the holder sends for another tab. After `untilMs` nobody waits for it any more. */
export interface Command {
  command: string;
  request: unknown;
  tab: string;
  id: number;
  untilMs: number;
}

export type Answer = { tab: string; id: number } & ({ answer: unknown } | { error: ErrorFields; wasSent: boolean });

export type Broadcast =
  | News
  | Command
  | Answer
  /** A tab has come, or has missed something. */
  | { hello: string }
  | {
      welcome: string;
      at: Place;
      cursor: string | undefined;
      holding: Holding;
      /** Of each room of which less is pushed, the last push that said so. */
      shed: readonly Pushes['shed'][];
    }
  /** Look at the connection at once. */
  | { check: true }
  /** The session has ended, for all tabs. Those that were given another token than the refused one go on with theirs. */
  | { ended: ErrorFields; refused: string }
  /** The user logs out in all tabs. The sessions with these tokens are taken care of. */
  | { loggedOut: readonly string[] };

/**
 * Whether a tab that is at `place` may take a piece of news:
 * - `next`: it has everything before
 * - `known`: it is from a holder of before
 * - `missed`: something before it has not come
 */
export function follows(place: Place, news: News): 'next' | 'known' | 'missed' {
  const { at } = news;
  if (at.term < place.term || (at.term === place.term && at.n <= place.n)) return 'known';
  if (at.term === place.term) return at.n === place.n + 1 ? 'next' : 'missed';
  // What came after `begins` is repeated: the new holder resumes from a cursor before it.
  const hasAll = 'begins' in news && news.begins?.term === place.term && news.begins.n <= place.n;
  return hasAll ? 'next' : 'missed';
}
