// @ts-check
// What the end of a session leaves in the browser. Only a logout that was chosen here, or a wipe, erases. After any other
// end, what is unsent, the open room and the keys of secret rooms wait for the same user, whoever logs in meanwhile.

import { emojiMemory, endedSessions, foldedNotices, forgetUnsent, token } from './browser-storage.js';
import { eraseSecretKeys, wipeSecrets } from './secret-storage.js';
import { forgetUnsentCopies } from './shared-storage.js';
import { forgetUnsentFiles } from './unsent-files.js';

/**
 * - `logout`: the user has chosen it in this browser
 * - `displaced`: the user has logged in on too many other devices
 * - `suspended`: the staff has suspended the account
 * - `ended`: any other word of the server, such as an expiry or a new password
 * @typedef {'logout' | 'displaced' | 'suspended' | 'ended'} End
 */

/**
 * The session of this tab is over. The browser may have a newer one by now.
 * @param {End} end
 * @param {{ ownToken: string | null, user: string, place: string }} session `place` is a fragment of the address.
 */
export function sessionEnded(end, { ownToken, user, place }) {
  // Another tab may have been first.
  const isCurrent = token.read() === ownToken;
  if (end === 'logout') endedSessions.remove(user);
  else if (isCurrent && user !== '') endedSessions.add({ user, place, why: end });
  if (isCurrent) token.forget();
  if (end === 'logout') forgetUnsent((/** @type {string} */ owner) => owner !== user);
  if (end === 'logout' && token.read() === null) forgetHabits();
  eraseUnclaimed();
}

/** @param {string} user Has chosen it on another device, or has deleted the account. */
export function sessionWiped(user) {
  endedSessions.remove(user);
  if (token.read() === null) forgetHabits();
  eraseUnclaimed();
  void wipeSecrets(user);
}

/**
 * The server has said whose the browser's session is. Returns the place that the user had open when their last one ended.
 * @type {(ownToken: string, user: string) => string}
 */
export function sessionConfirmed(ownToken, user) {
  token.belongsTo(ownToken, user);
  const all = endedSessions.read();
  if (all.some((each) => each.why && each.user !== user)) forgetHabits();
  endedSessions.write(all.flatMap(({ why: _, ...each }) => (each.user === user ? [] : each)));
  return all.find((each) => each.user === user)?.place ?? '';
}

/**
 * Whose things stay: those of the user who is logged in, and of those for whom they wait. While it is unknown who is
 * logged in, everybody's.
 * @returns {(user: string) => boolean}
 */
export function claims() {
  const current = token.read();
  const users = [...endedSessions.read().map(({ user }) => user), ...(current === null ? [] : [token.user(current)])];
  return (user) => users.includes(user) || users.includes(undefined);
}

/** @param {(user: string) => boolean} stays */
export function eraseUnclaimed(stays = claims()) {
  forgetUnsent(stays);
  void forgetUnsentCopies(stays);
  void forgetUnsentFiles(stays);
  if (token.read() === null) eraseSecretKeys(stays);
}

/** These are stored for the browser, and would show to its next user. */
function forgetHabits() {
  emojiMemory.forget();
  foldedNotices.forget();
}
