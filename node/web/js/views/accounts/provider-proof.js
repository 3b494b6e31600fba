// @ts-check
// The fresh proof of an account without a password: a login at its provider. That happens in another tab, so that this
// one keeps what the user was doing. The session stays the same, because a new one could not read the secret rooms.

import { parseAddress } from '../../address.js';
import { awaitedProof } from '../../browser-storage.js';
import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { MadangError } from '../../sdk.js';
import { proveAfterProvider } from '../../sync/authentication.js';
import { problemText } from './provider-login.js';

/** @import { ResponseOf } from '../../types.js' */

/** The other tab says here how the login has ended. The page's opener policy leaves it no other way. */
const CHANNEL = 'madang.provider-proof';

/**
 * @param {ResponseOf<'sign_up_policy'>['provider']} provider Without one, the account is that of a product.
 * @param {string} token
 * @param {() => void} proved
 * @param {AbortSignal} signal Says that the proof is no longer wanted.
 * @returns {HTMLElement}
 */
export function providerProof(provider, token, proved, signal) {
  if (!provider) return h('p', {}, t('proof.logInAgain'));
  const problem = h('p', { class: 'problem', role: 'alert' });
  const channel = new BroadcastChannel(CHANNEL);
  signal.addEventListener('abort', () => channel.close());
  channel.onmessage = async ({ data: outcome }) => {
    if (!problem.isConnected) return channel.close();
    problem.textContent = outcome === 'ok' ? '' : problemText(outcome);
    if (outcome !== 'ok') return;
    try {
      await proveAfterProvider(token);
      proved();
    } catch (error) {
      problem.textContent = refusalText(error);
    }
  };
  const onclick = () => {
    awaitedProof.begin();
    open(`${provider.url}?again=true`);
  };
  const label = t('auth.provider', { name: provider.label });
  const button = h('button', { type: 'button', class: 'primary', data: { do: 'provider' }, onclick }, label);
  return h('div', { class: 'fields' }, h('p', {}, t('proof.text')), problem, button);
}

/** @param {unknown} error */
function refusalText(error) {
  const name = error instanceof MadangError && error.name;
  if (name === 'forbidden') return t('proof.otherAccount');
  return name === 'unauthenticated' ? problemText('outdated') : errorText(error);
}

/** If this tab is back from such a login, it tells the tab that waits, and closes where the browser allows that. */
export function handBackProof() {
  const { openid } = parseAddress(location.hash);
  if (openid === null || !awaitedProof.end()) return false;
  new BroadcastChannel(CHANNEL).postMessage(openid);
  close();
  return true;
}
