// The order in which the client tries the nodes.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { NodeAddresses } from '../../dist/esm/connection/node-addresses.js';

const OWN = 'http://a:7300';
const B = 'http://b:7300';
const C = 'http://c:7300';

const CASES = JSON.parse(readFileSync(new URL('../../../address-cases.json', import.meta.url), 'utf8'));
const METHODS = { connect: 'recommend', drain: 'redirect', fails: 'next' };

for (const { name, given, steps } of CASES)
  test(name, () => {
    const addresses = new NodeAddresses(given);
    for (const { on, nodes, order } of steps) {
      addresses[METHODS[on]](nodes);
      assert.deepEqual([addresses.current, addresses.all], [order[0], order]);
    }
  });

test('a tab that uses the connection of another one goes on at the same node', () => {
  const [holder, other] = [new NodeAddresses([OWN]), new NodeAddresses([OWN])];
  holder.recommend([B, C]);
  holder.next();
  other.follow(holder.all);
  assert.deepEqual(other.all, [B, C, OWN]);
});
