// A server that demands a second factor, with codes that `oathtool` makes.

import assert from 'node:assert/strict';
import { appCode } from '../../../tests/browser/account-setup.mjs';
import { test } from '../../../tests/browser/harness.mjs';
import { clientFor, newUser, nodeFor } from './people.mjs';

test('a user sets up the demanded factor at a login, and then logs in with a code', async (t) => {
  const { url } = await nodeFor(t, { settings: ['auth.second_factor=everybody'] });
  const [client, minji] = [clientFor(t, url), newUser('minji')];
  await assert.rejects(client.signUp(minji), { name: 'second_factor_required' });

  const seen = { secret: '', codes: [] };
  await client.logIn(minji, {
    askCode({ secret }, wasWrong) {
      seen.secret = secret;
      return wasWrong ? appCode(secret) : 'wrong';
    },
    showRecoveryCodes: (codes) => seen.codes.push(...codes),
  });
  assert.equal((await client.call('second_factor', {})).enabled, true);

  await assert.rejects(client.logIn(minji), { name: 'code_required' });
  await client.logIn({ ...minji, code: appCode(seen.secret, 1) });
  await client.logIn({ ...minji, code: seen.codes[0] });
  await assert.rejects(client.logIn({ ...minji, code: seen.codes[0] }), { name: 'wrong_code' });
});
