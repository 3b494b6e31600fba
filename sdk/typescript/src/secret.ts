// The entry point `madang/secret`: rooms that are encrypted end to end. Start with `SecretRooms`.

export type { Devices } from './secret/devices.js';
export { indexedDbSecrets } from './secret/indexed-db.js';
export type { KeptHistory, KeptQuery } from './secret/kept.js';
export { SecretRooms } from './secret/secret-rooms.js';
export { memorySecrets, type SecretStorage } from './secret/storage.js';
export type * from './secret/types.js';
