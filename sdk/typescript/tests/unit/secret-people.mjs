// Devices with real MLS on a fake server.

import assert from 'node:assert/strict';
import { newIdentity } from '../../dist/esm/secret/mls.js';
import { memorySecrets, SecretRooms } from '../../dist/esm/secret.js';
import { FakeClient, FakeSecretServer, ROOM } from './fake-secret-server.mjs';

const LIMIT_MS = 60_000;

export async function until(condition) {
  const began = performance.now();
  while (!(await condition())) {
    assert.ok(performance.now() - began < LIMIT_MS, `never: ${condition}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/**
 * `name` is the session: the user, and perhaps a digit. A second one with the same storage is a tab, or a reload.
 * It is linked with the user's first device, unless `linked` is false. Other options are those of `SecretRooms`.
 */
export async function device(t, server, name, storage = memorySecrets(), { linked = true, ...options } = {}) {
  const client = new FakeClient(server, name.replace(/\d$/, ''), name);
  const record = `${client.user}/trust/key`;
  server.personKeys ??= new Map();
  const known = server.personKeys.get(record);
  if (linked && known && !(await storage.get(record))) await storage.write([[record, known]]);
  const secrets = new SecretRooms(client, { storage, ...options });
  const heard = [];
  secrets.on('event', (event) => heard.push(event));
  t.after(() => secrets.close());
  client.connect();
  await secrets.ready();
  if (!known) server.personKeys.set(record, await storage.get(record));
  const messages = async () => (await secrets.history({ room: ROOM })).events.filter(({ kind }) => kind === 'message');
  return {
    ...{ client, secrets, storage, heard, messages },
    key: server.devices.get(name).key,
    send: (message) => secrets.send(ROOM, message),
    status: () => secrets.status(ROOM),
    texts: async () => (await messages()).map(({ text, unreadable }) => (unreadable ? `(${unreadable})` : text)),
    stored: async () => JSON.stringify(await storage.list('')),
    offline: () => client.enter({ state: 'waiting' }),
  };
}

/** A login that enters with a person key of its own, as one of 0.4.0 does. It accepts everybody. */
export async function unlinked(t, server, name) {
  const [user, storage] = [name.replace(/\d$/, ''), memorySecrets()];
  await storage.write([[`${user}/trust/key`, await newIdentity(user)]]);
  const made = await device(t, server, name, storage, { whenHeld: 'wait' });
  made.secrets.on('status', ({ room, status }) => made.secrets.accept(room, status.warnings).catch(() => {}));
  return made;
}

/** The devices are in the group, and the first has said `hello`. */
export async function talking(t, ...names) {
  const server = new FakeSecretServer();
  const devices = [];
  for (const name of names) devices.push(await device(t, server, name));
  for (const user of new Set(devices.map(({ client }) => client.user))) server.join(user);
  await devices[0].send('hello');
  for (const each of devices) assert.deepEqual(await each.texts(), ['hello']);
  return [server, ...devices];
}

/** Intercepts the next request of this operation only. */
export function next(server, operation, intercept) {
  const before = server.intercept;
  server.intercept = (asked, carryOut) => {
    if (asked.operation !== operation) return before(asked, carryOut);
    server.intercept = before;
    return intercept(asked.request, carryOut);
  };
}

export const requests = (server, name) =>
  server.requests.filter(({ operation }) => operation === name).map(({ request }) => request);
export const commits = (server) => server.log.filter(({ kind }) => kind === 'commit');

export function skipTime(t, ms) {
  const { now } = Date;
  t.mock.method(Date, 'now', () => now() + ms);
}
