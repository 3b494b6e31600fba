// OpenAPI Generator makes clients with the command of the manual. Those for Go and Java are compiled, and chat. The
// libraries of the others are on Maven Central and pub.dev, and Swift's compiler is in no package that we install.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, globSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { after, before, test } from '../../browser/harness.mjs';
import { startNode } from '../../browser/node.mjs';
import { needs } from '../../browser/skip.mjs';
import { CACHE, folderFor, ROOT } from '../programs.mjs';
import { routesOf } from '../reference/document.mjs';
import { recorder } from '../reference/record.mjs';
import { everyEvent, PASSWORD } from './every-event.mjs';

const GUIDE = readFileSync(join(ROOT, 'docs/guides/phones.md'), 'utf8');
const CLIENTS = join(import.meta.dirname, 'clients');
const GENERATOR = join(CACHE, 'openapi-generator');
const COMPILERS = join(CACHE, 'compilers');
const JAVA_ANNOTATIONS = '/usr/share/java/geronimo-annotation-1.3-spec.jar';
const ENVIRONMENT = {
  ...process.env,
  PATH: [join(GENERATOR, 'bin'), join(COMPILERS, 'bin'), process.env.PATH].join(delimiter),
  CONDA_PREFIX: COMPILERS,
  JAVA_OPTS: '-Xmx2g',
  GOPROXY: 'off',
};

const event = (seq, fields) => ({ event: { room: 'r', seq, at_ms: 1, user: 'jun', ...fields } });
/** A new kind of event, of content and of push, a new field, and a new value of an enum. */
const LATER_PUSHES = [
  event(1, { kind: 'danced', steps: [{ left: 2 }] }),
  event(2, { kind: 'message', cid: 'c', text: '', content: { type: 'place', degrees: [37.5, 127] }, mood: 'glad' }),
  { weather: { room: 'r', sunny: true } },
  event(3, { kind: 'role', target: 'minji', role: 'gardener' }),
];
const polledPushes = () => [...LATER_PUSHES, story?.roomDeleted];

/** It stands for a node of a later release, and takes the posts of a webhook. */
const later = createServer((_, response) => {
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ pushes: polledPushes(), cursor: 'c', season: 'spring' }));
});
let laterUrl;
let node;
let document;
let call;
let story;
before(async () => {
  needs(existsSync(join(GENERATOR, 'bin/openapi-generator-cli')), 'OpenAPI Generator (deploy/setup.sh test-release)');
  needs(existsSync(join(COMPILERS, 'bin/go')), 'Go, Java and Kotlin (deploy/setup.sh test-release)');
  await once(later.listen(0, '127.0.0.1'), 'listening');
  laterUrl = `http://127.0.0.1:${/** @type {any} */ (later.address()).port}`;
  node = await startNode({ settings: ['safety.private_hosts=127.0.0.1'] });
  document = await (await fetch(`${node.url}/v1/openapi.json`)).json();
  call = recorder(node.url, routesOf(document), {}).call;
  story = await everyEvent(node, call, laterUrl);
});
after(async () => {
  await node?.stop();
  later.close().closeAllConnections();
});

async function run(cwd, program, ...args) {
  const options = { cwd, env: ENVIRONMENT, maxBuffer: 2 ** 26 };
  const { stdout } = await promisify(execFile)(program, args, options).catch((error) =>
    assert.fail(`${error.message}\n${error.stdout.slice(-2000)}`),
  );
  return stdout;
}

/** Runs the manual's command, and resolves with the folder of the client. */
async function generate(t, generator) {
  assert.ok(GUIDE.includes(`\`${generator}\``), `the guide does not name ${generator}`);
  const [, written] = GUIDE.match(/```sh\n(openapi-generator-cli [^`]*)```/);
  const command = written.replace('https://chat.example.org', node.url).replace('-g kotlin', `-g ${generator}`);
  const folder = await folderFor(t);
  await run(folder, 'sh', '-c', command);
  return join(folder, 'madang');
}

const files = (folder, pattern) => globSync(join(folder, pattern));
const captured = (paths, pattern) =>
  paths.flatMap((path) => [...readFileSync(path, 'utf8').matchAll(pattern)].map(([, found]) => found));

/** `pattern` finds the path in the code of a request. The webhooks are there too, by their names. */
function assertAllRoutes(sources, pattern) {
  const expected = [...routesOf(document).map(({ path }) => path), ...Object.keys(document.webhooks)];
  const bare = (path) => path.replace(/^\//, '');
  assert.deepEqual(captured(sources, pattern).map(bare).sort(), expected.map(bare).sort());
}

/** `pattern` finds the names of fields in a model. One that is an interface or an enum of variants lacks some. */
function assertAllEventFields(model, pattern) {
  const found = new Set(captured(model, pattern));
  const lacking = Object.keys(document.components.schemas.Event.properties).filter((name) => !found.has(name));
  assert.deepEqual(lacking, []);
}

/** Java writes a null or an empty list for some absent fields. */
const withoutEmpty = (value) =>
  JSON.parse(JSON.stringify(value, (_, field) => (field === null || field.length === 0 ? undefined : field)));

/** Runs chat.go or its twin, which signs up as `user`. */
async function assertChats(folder, user, program, ...args) {
  const { reader, rooms } = story;
  const said = await run(folder, program, ...args, node.url, PASSWORD, laterUrl, reader.token, ...rooms);
  const lines = said.trim().split('\n');
  const [own, ...rest] = lines.map((line) => JSON.parse(line));
  assert.deepEqual(own, [user, '봐요', 'https://example.org/a.png']);

  const read = [story.roomDeleted.event];
  for (const room of rooms) {
    const { events } = await call(reader, 'history', { room, limit: 200 });
    assert.deepEqual(withoutEmpty(rest.shift()), withoutEmpty(events));
    read.push(...events);
  }
  const kinds = new Set(read.map(({ kind }) => kind));
  const allKinds = Object.keys(document.components.schemas.Event['x-discriminator'].mapping);
  assert.deepEqual([...kinds].sort(), allKinds.sort(), 'each kind needs a step in every-event.mjs');

  const polled = polledPushes().flatMap(({ event }) => (event ? [[event.seq, event.kind]] : []));
  assert.deepEqual(rest, polled);
}

test('the Go client has every route, signs up, sends, and reads every kind of event, also of a later release', async (t) => {
  const folder = await generate(t, 'go');
  assertAllRoutes(files(folder, 'api_*.go'), /localVarPath := localBasePath \+ "(.*)"/g);
  assertAllEventFields(files(folder, 'model_event.go'), /`json:"(\w+)/g);
  cpSync(join(CLIENTS, 'chat.go'), join(folder, 'chat/chat.go'));
  await run(folder, 'go', 'build', '-o', 'chat/chat', './chat');
  await assertChats(folder, 'gopher', 'chat/chat');
});

test('the Java client has every route, signs up, sends, and reads every kind of event, also of a later release', async (t) => {
  needs(existsSync(JAVA_ANNOTATIONS), `${JAVA_ANNOTATIONS} (deploy/setup.sh test-release)`);
  const folder = await generate(t, 'java --library native');
  const sources = files(folder, 'src/main/**/*.java');
  assertAllRoutes(sources, /String localVarPath = "(.*?)"/g);
  assertAllEventFields(files(folder, 'src/main/**/Event.java'), /JSON_PROPERTY_\w+ = "(\w+)"/g);
  // The generator's own archive has Jackson.
  const path = ['classes', JAVA_ANNOTATIONS, ...files(GENERATOR, '**/openapi-generator.jar')].join(delimiter);
  await run(folder, 'javac', '-proc:none', '-cp', path, '-d', 'classes', join(CLIENTS, 'Chat.java'), ...sources);
  await assertChats(folder, 'duke', 'java', '-cp', path, 'Chat');
});

test('the Kotlin client has every route, one class for all events, and models that compile', async (t) => {
  const folder = await generate(t, 'kotlin');
  const calls = files(folder, 'src/main/**/apis/*.kt');
  const models = files(folder, 'src/main/**/models/*.kt');
  assertAllRoutes(calls, /^ +path = "(.*?)"/gm);
  assertAllEventFields(files(folder, 'src/main/**/Event.kt'), /@Json\(name = "(\w+)"\)/g);
  assert.deepEqual(captured(models, /^interface (\w+)/gm), []);
  const imported = new Set(captured(calls, /^import org\.openapitools\.client\.models\.(\w+)/gm));
  assert.deepEqual([...imported.difference(new Set(models.map((path) => basename(path, '.kt'))))], []);
  await run(folder, 'kotlinc', '-nowarn', '-d', 'classes', join(CLIENTS, 'Moshi.kt'), ...models);
});

test('the Swift client has every route, and one struct for all events', async (t) => {
  const folder = await generate(t, 'swift6');
  assertAllRoutes(files(folder, 'Sources/*/APIs/*.swift'), /(?:let|var) localVariablePath = "(.*)"/g);
  assertAllEventFields(files(folder, 'Sources/*/Models/Event.swift'), /^ +case (?:\w+ = ")?(\w+)"?$/gm);
});

test('the Dart client has every route, one class for all events, and each model that it imports', async (t) => {
  const folder = await generate(t, 'dart-dio');
  assertAllRoutes(files(folder, 'lib/src/api/*.dart'), /final _path = r'(.*?)'/g);
  assertAllEventFields(files(folder, 'lib/src/model/event.dart'), /wireName: r'(\w+)'/g);
  const imported = new Set(captured(files(folder, 'lib/**/*.dart'), /^import 'package:openapi\/(.*)';/gm));
  const absent = [...imported].filter((path) => !existsSync(join(folder, 'lib', path)));
  assert.deepEqual(absent, []);
});
