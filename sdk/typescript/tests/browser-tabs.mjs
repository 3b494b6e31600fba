// A browser with tabs that use this package, and a line on which their connections are counted and cut.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { launch } from '../../../tests/browser/chromium.mjs';
import { lineTo } from '../../../tests/browser/line.mjs';
import { clientFor, newUser, nodeFor } from './people.mjs';

const PACKAGE = fileURLToPath(new URL('..', import.meta.url));
const TYPES = { '.html': 'text/html', '.js': 'text/javascript' };

/** A web server with the files of this package. Resolves with its port. */
async function serveFiles(t) {
  const server = createServer(async (request, response) => {
    const file = path.join(PACKAGE, path.normalize(new URL(request.url, 'http://x').pathname));
    const bytes = await readFile(file).catch(() => null);
    response.writeHead(bytes ? 200 : 404, { 'content-type': TYPES[path.extname(file)] ?? 'text/plain' });
    response.end(bytes);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  return server.address().port;
}

/**
 * `minji` in a room, and a browser with tabs for the same user: `open()` adds one with the page `file`. Their connections
 * go through `line`. The browser knows this machine as `host`.
 */
export async function browserFor(t, file, { host = '127.0.0.1', flags = [] } = {}) {
  const origin = `http://${host}:${await serveFiles(t)}`;
  const node = await nodeFor(t, { settings: [`http.allowed_origins=${origin}`] });
  const line = await lineTo(node.url);
  t.after(() => line.cut().catch(() => {}));
  const minji = clientFor(t, node.url);
  const { user, token } = await minji.signUp(newUser('minji'));
  const { room } = await minji.call('create_room', { kind: 'group', title: 'madang' });

  const browser = await launch(flags);
  t.after(() => browser.close());
  const context = await browser.newContext();
  const problems = [];
  const open = async () => {
    const page = await context.newPage();
    page.on('pageerror', (error) => problems.push(error));
    await page.goto(`${origin}/${file}?${new URLSearchParams({ url: line.url, user, token, room })}`);
    return page;
  };
  return { node, minji, token, room, line, context, open, problems };
}
