// The types of sdk-secret.js: what deploy/bundle-page.mjs takes from `madang/secret`.

export type {
  KeptRoom,
  SecretEvent,
  SecretFile,
  SecretLink,
  SecretMessage,
  SecretStatus,
  SecretWarning,
} from '../../../sdk/typescript/src/secret.js';
export { indexedDbSecrets, memorySecrets, SecretRooms } from '../../../sdk/typescript/src/secret.js';
