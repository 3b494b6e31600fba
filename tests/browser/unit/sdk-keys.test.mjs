// A first visit makes its keys with js/sdk-keys.js, which has only a part of ts-mls (deploy/bundle-page.mjs).

import assert from 'node:assert/strict';
import { test } from 'node:test';
// It leaves its errors for the two after it.
import '../../../node/web/js/sdk.js';
import { openDevice, Records } from '../../../node/web/js/sdk-keys.js';
import { memorySecrets } from '../../../node/web/js/sdk-secret.js';
import { library, ROOM } from '../../../sdk/typescript/tests/unit/mls-groups.mjs';

test('a device enters a secret room with the keys of a first visit', async () => {
  const records = new Records(memorySecrets(), 'minji');
  const client = { call: async () => ({ batch: 0, packages: 0 }) };
  await openDevice(client, records, 'minji');
  // The first device's key is the person key, which certifies the second.
  const me = await openDevice(client, records, 'minji');
  const stored = (await records.list('package/')).map(([, each]) => each);
  const mls = await library('corrected');
  assert.ok(await mls.isCertified(me, me.certificate));
  for (const kind of ['once', 'last_resort']) {
    const own = stored.find((each) => each.kind === kind);
    const { group } = await mls.newGroup(await mls.newIdentity('haru'), ROOM);
    const added = await mls.usable(group, [{ user: 'minji', key: me.key, package: own.package }]);
    const made = await mls.makeCommit(group, added, {});
    const joined = await mls.join(me, ROOM, made.welcome, stored);
    assert.equal(joined.used, own.ref);
    // A commit with a path is encrypted to the other key of the package.
    const { commit } = await mls.makeCommit(made.group, [], {});
    assert.equal((await mls.applyCommit(joined.group, commit)).group.epoch, 2);
  }
});
