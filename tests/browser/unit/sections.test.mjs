// Edits of sections, and how they reach the server.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyEdit, shownSections } from '../../../node/web/js/state/sections.js';
import { createStore } from '../../../node/web/js/store.js';
import { keepSections } from '../../../node/web/js/sync/sections.js';

const section = (id, ...rooms) => ({ id, name: id, rooms, folded: false });
const brief = (list) =>
  list.map(({ name, rooms, folded }) => `${name}${folded ? '-' : ':'}${rooms.join('')}`).join(' ');
const fault = (name, temporary = false) => Object.assign(new Error(name), { name, temporary });

test('an edit gives the same result when it is applied twice, and none if its section is gone', () => {
  const list = [section('a', '1', '2'), section('b', '3')];
  for (const [edit, expected] of [
    [{ kind: 'create', id: 'c', name: 'new' }, 'a:12 b:3 new:'],
    [{ kind: 'rename', id: 'a', name: 'x' }, 'x:12 b:3'],
    [{ kind: 'fold', id: 'b', folded: true }, 'a:12 b-3'],
    [{ kind: 'delete', id: 'a' }, 'b:3'],
    [{ kind: 'reorder', id: 'b', before: 'a' }, 'b:3 a:12'],
    [{ kind: 'reorder', id: 'a', before: null }, 'b:3 a:12'],
    [{ kind: 'reorder', id: 'a', before: 'a' }, 'a:12 b:3'],
    [{ kind: 'move', room: '3', to: 'a', before: '2' }, 'a:132 b:'],
    [{ kind: 'move', room: '1', to: 'a', before: '1' }, 'a:12 b:3'],
    [{ kind: 'move', room: '1', to: null, before: null }, 'a:2 b:3'],
    [{ kind: 'move', room: '1', to: 'gone', before: null }, 'a:12 b:3'],
    [{ kind: 'rename', id: 'gone', name: 'x' }, 'a:12 b:3'],
  ])
    for (const edits of [[edit], [edit, edit]]) assert.equal(brief(edits.reduce(applyEdit, list)), expected);
});

/** A page and a server. `server.faults` are thrown by the next writes. */
async function start() {
  const store = createStore();
  globalThis.document = { hidden: false };
  globalThis.requestAnimationFrame = () => {};
  const server = { stored: { version: 1, sections: [section('a', '1')] }, faults: [] };
  const refusals = [];
  async function call(operation, request) {
    if (operation === 'sections') return server.stored;
    if (server.faults.length > 0) throw server.faults.shift();
    if (request.version !== server.stored.version) throw fault('conflict');
    server.stored = { version: request.version + 1, sections: request.sections };
    return server.stored;
  }
  keepSections(store, call, ({ name }) => refusals.push(name));
  const next = (type) => new Promise((done) => store.subscribe((_, input) => input.type === type && done()));
  const link = (state) => store.dispatch({ type: 'connection_changed', connection: { state } });
  const edit = (edit) => store.dispatch({ type: 'sections_edited', edit });
  link('online');
  await next('sections_heard');
  return { store, server, refusals, next, link, edit, shown: () => brief(shownSections(store.state)) };
}

test('after a conflict the edit is applied to what the other device has stored', async () => {
  const { server, next, edit, shown } = await start();
  server.stored = { version: 2, sections: [section('b', '2'), section('a', '1')] };
  edit({ kind: 'rename', id: 'a', name: 'mine' });
  assert.equal(shown(), 'mine:1');
  await next('section_edits_ended');
  assert.deepEqual([shown(), brief(server.stored.sections)], ['b:2 mine:1', 'b:2 mine:1']);
});

test('edits wait for the connection and outlast a busy server, also one that was restored meanwhile', async () => {
  const { server, next, link, edit, shown } = await start();
  link('waiting');
  edit({ kind: 'create', id: 'b', name: 'b' });
  edit({ kind: 'move', room: '1', to: 'b', before: null });
  assert.deepEqual([shown(), server.stored.version], ['a: b:1', 1]);
  server.stored = { version: 0, sections: [] };
  server.faults.push(fault('unavailable', true));
  link('online');
  await next('section_edits_ended');
  assert.deepEqual([shown(), brief(server.stored.sections)], ['b:1', 'b:1']);
});

test('a refused edit is taken back and reported, and a late push changes nothing', async () => {
  const { store, server, refusals, next, edit, shown } = await start();
  server.faults.push(fault('too_large'));
  edit({ kind: 'delete', id: 'a' });
  await next('section_edits_ended');
  store.dispatch({ type: 'sections_heard', version: 0, sections: [] });
  assert.deepEqual([shown(), refusals], ['a:1', ['too_large']]);
});
