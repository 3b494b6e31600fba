// Runs sdk/client-cases.json against a client in any language, on a node of its own. See docs/guides/write-a-client.md.

import { parseArgs } from 'node:util';
import { startNode } from '../../../tests/browser/node.mjs';
import { CASES, play, routesOf } from './play.mjs';

const USAGE = 'usage: run.mjs [--only WORDS]… [--without WORDS]… -- DRIVER [ARGUMENT]…';
const AT_ONCE = 3;

function refuse(message) {
  console.error(`${message}\n${USAGE}`);
  process.exit(2);
}

function readArguments() {
  const words = { type: 'string', multiple: true, default: [] };
  try {
    return parseArgs({ options: { only: words, without: words }, allowPositionals: true });
  } catch (error) {
    return refuse(error.message);
  }
}

const { values, positionals: command } = readArguments();
if (command.length === 0) refuse('name the command that starts your driver');
for (const words of [...values.only, ...values.without])
  if (!CASES.some(({ name }) => name.includes(words))) refuse(`no case has "${words}" in its name`);
const has = (name, list) => list.some((words) => name.includes(words));
const chosen = CASES.filter(
  ({ name }) => (values.only.length === 0 || has(name, values.only)) && !has(name, values.without),
);
if (chosen.length === 0) refuse('no case is left');

// Through `exit`, whose handlers end the node and the drivers.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
process.env.MADANG_BIN ??= 'madang';
const node = await startNode({ settings: ['limits.commands_per_second=100000'] });
let failed = 0;
try {
  const options = { url: node.url, routes: await routesOf(node.url), command };
  const waiting = chosen.values();
  const work = async () => {
    for (const each of waiting) {
      try {
        await play(each, options);
        console.log(`ok      ${each.name}`);
      } catch (error) {
        failed += 1;
        console.log(`FAILED  ${each.name}\n        ${error.message}`);
      }
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
} finally {
  await node.stop();
}
console.log(`${chosen.length - failed} passed, ${failed} failed, ${CASES.length - chosen.length} skipped`);
process.exitCode = failed === 0 ? 0 : 1;
