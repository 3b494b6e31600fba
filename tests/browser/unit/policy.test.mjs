import assert from 'node:assert/strict';
import { test } from 'node:test';
import { missingIn, withNodes } from '../../../node/web/js/policy.js';

const POLICY = "script-src 'self'; img-src 'self' blob: http://a:7300; connect-src 'self' http://a:7300 ws://a:7300";

test('a new node may get connections and serve pictures, but no scripts', () => {
  assert.deepEqual(missingIn(POLICY, ['http://a:7300', 'http://a:730']), ['http://a:730']);
  assert.equal(
    withNodes(POLICY, ['https://b']),
    "script-src 'self'; img-src 'self' blob: https://b http://a:7300; connect-src 'self' https://b http://a:7300 wss://b ws://a:7300",
  );
});

test('what a policy cannot name as one origin neither enters it nor causes a reload', () => {
  const others = ['https://*', 'https:', 'https://b; script-src *', 'https://b https://c', 'http://[::1]:7300'];
  assert.equal(withNodes(POLICY, others), POLICY);
  assert.deepEqual(missingIn(POLICY, others), []);
});

test('the oldest nodes make room', () => {
  const nodes = Array.from({ length: 70 }, (_, n) => `https://g${n}`);
  const policy = nodes.reduce((before, node) => withNodes(before, [node]), POLICY);
  assert.deepEqual(missingIn(policy, nodes), nodes.slice(0, 6));
});
