// The types of sdk.js: what deploy/bundle-page.mjs takes from the SDK, and all types of the protocol.

export type * from '../../../sdk/typescript/src/api.js';
export { READS } from '../../../sdk/typescript/src/api.js';
export { post, request } from '../../../sdk/typescript/src/connection/http.js';
export { reconnectDelayMs } from '../../../sdk/typescript/src/connection/reconnect.js';
export { Reread } from '../../../sdk/typescript/src/connection/reread.js';
export {
  applyToMessage,
  applyToRoom,
  BaseClient,
  type BaseClientEvents,
  countNotRead,
  LiveTexts,
  lastInRoom,
  MadangError,
  type RequestOptions,
  withOwnVote,
} from '../../../sdk/typescript/src/index.js';
export { newId } from '../../../sdk/typescript/src/new-id.js';
export { isLinkRoom } from '../../../sdk/typescript/src/rooms/link-room.js';
export * from '../../../sdk/typescript/src/rooms/log-window.js';
export { applyToRows } from '../../../sdk/typescript/src/rooms/messages.js';
export { mergeRoom, statusOf, withStaleOf } from '../../../sdk/typescript/src/rooms/room-list.js';
export { roomReadSeq, UnreadCounter, withCounts } from '../../../sdk/typescript/src/rooms/unread.js';
export { outlivesKeys, outlivesWipe } from '../../../sdk/typescript/src/secret/lifetime.js';
export { isWiped } from '../../../sdk/typescript/src/secret/wipe.js';
export { EventStore, fetchPage } from '../../../sdk/typescript/src/store/event-store.js';
export { indexedDbEvents } from '../../../sdk/typescript/src/store/indexed-db.js';
export type { EventStorage } from '../../../sdk/typescript/src/store/storage.js';
export { sumTaps } from '../../../sdk/typescript/src/watch/taps.js';
