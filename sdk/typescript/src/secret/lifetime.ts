// Which records of a user (records.ts) outlive the device's keys. The chat page uses it without the code of secret rooms.

/** History and trust. All other records end with a logout, or when the next session replaces the device. */
export const outlivesKeys = (key: string): boolean => /^(?:secret|trust|kept|log\/[^/]+\/(?:event|aside))\//.test(key);

/** A wipe is the server's word. Without the contacts' public keys, the next login would accept any others for them. */
export const outlivesWipe = (key: string): boolean => key === 'trust/people';
