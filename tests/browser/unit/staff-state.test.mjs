// The state of the staff page.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressOf, PARTS, partsFor, reduce, START, shownPlace } from '../../../node/web/js/staff/state.js';

const after = (...inputs) => inputs.reduce(reduce, START);
const online = { type: 'connection_changed', connection: { state: 'online', user: 'minji' } };
const staff = (role) => ({ type: 'staff_loaded', staff: [{ user: 'minji', role, by: null }] });
const at = (fragment) => ({ type: 'address_changed', fragment });

test('an address leads to its part, or to the first one', () => {
  for (const part of PARTS) {
    assert.deepEqual(after(at(addressOf(part))).place, { part, id: null });
    assert.deepEqual(after(at(addressOf(part, 'kim.1'))).place, { part, id: 'kim.1' });
  }
  for (const odd of ['', '#', '#nothing', '#constructor/x', '#/users'])
    assert.deepEqual(after(at(odd)).place, { part: 'users', id: null }, odd);
});

test('nothing is shown before the role is known, nor to who has none', () => {
  const shown = (...inputs) => shownPlace(after({ type: 'session_started' }, at('#reports'), ...inputs)).part;
  assert.equal(shown(), 'waiting');
  assert.equal(shown(online), 'waiting');
  assert.equal(shown(online, { type: 'staff_refused' }), 'closed');
  assert.equal(shown(online, { type: 'staff_loaded', staff: [] }), 'closed');
  assert.equal(shown(online, staff('moderator')), 'reports');
});

test('settings and server keys are for admins', () => {
  const shown = (role) => shownPlace(after(at('#settings'), online, staff(role))).part;
  assert.deepEqual([shown('admin'), shown('moderator')], ['settings', 'users']);
  assert.deepEqual(
    PARTS.filter((part) => !partsFor('moderator').includes(part)),
    ['settings', 'keys'],
  );
});

test('a lost connection keeps who it is, the end of the session forgets it', () => {
  const open = after({ type: 'session_started' }, at('#audit'), online, staff('admin'));
  const lost = reduce(open, { type: 'connection_changed', connection: { state: 'waiting', untilMs: 5 } });
  assert.deepEqual([lost.me, lost.role], [{ user: 'minji' }, 'admin']);
  const ended = reduce(lost, { type: 'session_ended' });
  assert.deepEqual([ended.me, ended.role, ended.hasSession, ended.place.part], [null, null, false, 'audit']);
});

test('a failure to load the role is shown until the next success', () => {
  const failed = after(online, { type: 'staff_failed', problem: 'not ready' });
  assert.deepEqual([failed.problem, shownPlace(failed).part], ['not ready', 'waiting']);
  assert.equal(reduce(failed, staff('admin')).problem, null);
});
