// The types of sdk-keys.js: the part of `madang/secret` that makes a session a device.

export { eraseKeys, openDevice } from '../../../sdk/typescript/src/secret/device.js';
export { indexedDbSecrets } from '../../../sdk/typescript/src/secret/indexed-db.js';
export { Records } from '../../../sdk/typescript/src/secret/records.js';
