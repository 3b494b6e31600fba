// A login under the demand for a second factor leaves no session that nobody has.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BaseClient } from '../../dist/esm/index.js';
import { fakeSockets } from './fake-socket.mjs';

/** A node that takes only the code `right`. `asked` are its paths, each with the token. */
function demanding(t) {
  const asked = [];
  let hasFactor = false;
  t.mock.method(globalThis, 'fetch', async (url, { headers, body }) => {
    const path = url.split('/').at(-1);
    asked.push(`${path} ${headers.authorization ?? ''}`.trim());
    if (path !== 'confirm') return Response.json({ user: 'minji', token: 't', secret: 's' });
    hasFactor = JSON.parse(body).code === 'right';
    return hasFactor
      ? Response.json({ recovery_codes: ['r'] })
      : Response.json({ title: 'wrong_code' }, { status: 403 });
  });
  class Socket extends fakeSockets().FakeSocket {
    constructor(url) {
      super(url);
      setImmediate(() => {
        if (hasFactor) return this.welcome();
        this.onopen();
        this.say({ id: this.sent.at(-1).id, error: { name: 'second_factor_required', message: '', temporary: false } });
      });
    }
  }
  const client = new BaseClient('http://a:1', { WebSocket: Socket });
  t.after(() => client.close());
  return { asked, logIn: (enrolment) => client.logIn({ user: 'minji', password: 'p' }, enrolment) };
}

test('the session that has set the factor up connects', async (t) => {
  const { asked, logIn } = demanding(t);
  const shown = [];
  const askCode = (_, wasWrong) => (wasWrong ? 'right' : 'wrong');
  const session = await logIn({ askCode, showRecoveryCodes: (codes) => shown.push(...codes) });
  assert.deepEqual([session, shown], [{ user: 'minji', token: 't' }, ['r']]);
  assert.deepEqual(asked, ['login', 'second-factor Bearer t', 'confirm Bearer t', 'confirm Bearer t']);
});

test('without an enrolment, or after ten wrong codes, the session ends', async (t) => {
  const { asked, logIn } = demanding(t);
  await assert.rejects(logIn(), { name: 'second_factor_required' });
  assert.deepEqual(asked.splice(0), ['login', 'logout Bearer t']);
  await assert.rejects(logIn({ askCode: () => 'wrong', showRecoveryCodes: assert.fail }), { name: 'wrong_code' });
  assert.deepEqual(asked.slice(2), [...Array(10).fill('confirm Bearer t'), 'logout Bearer t']);
});
