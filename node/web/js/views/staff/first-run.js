// @ts-check
// The first run: the page of a new server's first admin switches `strong_passwords` on. It is off by default, because
// the programs of an older server may depend on that.

import { firstRun } from '../../browser-storage.js';
import { t } from '../../i18n/index.js';
import { MadangError } from '../../sdk.js';
import { toast } from '../shared/toast.js';

/** @import { Call } from '../../types.js' */

let isFinishing = false;

/**
 * Resolves with the command that appoints the first admin, or with null if there is one. A server is new while it has no
 * admin, or no other account.
 * @param {Call} call
 */
export async function firstAdminCommand(call) {
  const { command = null } = await call('first_admin');
  if (command === null) void finishIfAlone(call);
  else firstRun.write(true);
  return command;
}

/** @param {Call} call */
async function finishIfAlone(call) {
  // The server answers this to the staff only.
  const page = await call('accounts', { limit: 2 }).catch(() => null);
  if (page?.accounts.length === 1 && !page.next && !page.partial) firstRun.write(true);
  await finishFirstRun(call);
}

/**
 * Does nothing unless this browser has seen the server new, and its user has become an admin since.
 * @param {Call} call
 */
export async function finishFirstRun(call) {
  if (!firstRun.read() || isFinishing) return;
  isFinishing = true;
  try {
    if ((await call('first_admin')).command) return;
    if (await isUndecided(call)) {
      await call('set_community', { strong_passwords: true });
      toast(t('start.strongPasswords'));
    }
    firstRun.write(false);
  } catch (error) {
    // Somebody else is the admin, or the user has given no proof.
    if (error instanceof MadangError && !error.temporary) firstRun.write(false);
  } finally {
    isFinishing = false;
  }
}

/** What an operator or an admin has chosen stays. @param {Call} call */
async function isUndecided(call) {
  const { configured } = await call('tunables');
  if (configured?.strong_passwords !== false || configured.fixed?.includes('strong_passwords')) return false;
  const { entries } = await call('audit', {});
  return !entries.some((entry) => entry.act === 'community_set' && entry.field === 'strong_passwords');
}
