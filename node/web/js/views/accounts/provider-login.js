// The way in for people whose account is at a provider: a button, and what became of a login there.

import { parseAddress } from '../../address.js';
import { deviceName, loginRetry } from '../../browser-storage.js';
import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { logInAfterProvider } from '../../sync/authentication.js';

const PROBLEMS = ['denied', 'outdated', 'unreachable', 'deleted'];
/** What errors of the last step mean. Others have words of their own. */
const MEANINGS = { unauthenticated: 'outdated', forbidden: 'deleted' };

/**
 * Returns `{ el, offer }`. `offer` shows the button, once the server has named the provider; without one, nothing.
 * `leaves()` is called when the user goes there, and `start(token)` when they are logged in.
 */
export function providerLogin({ leaves, start }) {
  const problem = h('p', { class: 'problem', role: 'alert' });
  const el = h('div', { class: 'provider', hidden: true }, problem);
  let name;
  const named = new Promise((resolve) => {
    name = resolve;
  });
  const { openid } = parseAddress(location.hash);
  const wasRetry = openid !== null && loginRetry.end();
  if (openid !== null) history.replaceState(history.state, '', location.pathname);
  if (openid === 'ok') void finish();
  else if (openid !== null) void fail(openid);

  function refuse(text) {
    problem.textContent = text;
    el.hidden = false;
  }

  /** A login that is not under way, such as one from a bookmark or from another tab, begins anew. But only once. */
  async function fail(cause) {
    const provider = cause === 'outdated' && !wasRetry && (await named);
    if (provider && loginRetry.begin()) location.replace(provider.url);
    else refuse(problemText(cause));
  }

  async function finish() {
    try {
      start((await logInAfterProvider({ device: deviceName() })).token);
    } catch (error) {
      if (Object.hasOwn(MEANINGS, error.name)) await fail(MEANINGS[error.name]);
      else refuse(errorText(error));
    }
  }

  function offer(provider) {
    name(provider);
    if (!provider) return;
    const label = t('auth.provider', { name: provider.label });
    problem.before(h('p', { class: 'or' }, t('auth.or')));
    problem.after(h('a', { href: provider.url, onclick: leaves, data: { do: 'provider' } }, label));
    el.hidden = false;
  }
  return { el, offer };
}

export const problemText = (name) => t(PROBLEMS.includes(name) ? `openid.${name}` : 'openid.invalid');
