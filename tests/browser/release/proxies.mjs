// Runs the proxies of deploy/proxy as they stand there, with the names changed to those of a test.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { homedir, tmpdir } from 'node:os';
import path from 'node:path';
import { makeCertificate } from '../certificate.mjs';
import { recordOutput } from '../failures.mjs';
import { until } from '../person.mjs';
import { freePorts } from '../ports.mjs';
import { needs } from '../skip.mjs';

const SAMPLES = new URL('../../../deploy/proxy/', import.meta.url);
/** Where deploy/setup.sh puts programs that Debian does not have, or only in an old version. */
const INSTALLED = path.join(process.env.XDG_CACHE_HOME ?? path.join(homedir(), '.cache'), 'madang/proxies/bin');
const env = { ...process.env, PATH: `${INSTALLED}:${process.env.PATH}:/usr/sbin` };

/** Replaces each text, which must be there. */
function replaced(sample, changes) {
  let text = sample;
  for (const [from, to] of changes) {
    if (!text.includes(from)) throw new Error(`the sample has no ${from}`);
    text = text.replaceAll(from, to);
  }
  return text;
}

/** How to run each proxy: `{ files, flags }` for a folder, the port of the proxy and what replaces the nodes' names. */
const PROXIES = {
  async haproxy({ dir, port, names }) {
    const sample = await readFile(new URL('haproxy.cfg', SAMPLES), 'utf8');
    const changes = [[':443', `127.0.0.1:${port}`], ['/etc/haproxy/chat.example.org.pem', `${dir}/both.pem`], ...names];
    return { files: { 'haproxy.cfg': replaced(sample, changes) }, flags: ['-db', '-f', `${dir}/haproxy.cfg`] };
  },
  async nginx({ dir, port, names }) {
    const sample = await readFile(new URL('nginx.conf', SAMPLES), 'utf8');
    const changes = [
      ['listen 443', `listen 127.0.0.1:${port}`],
      ['/etc/nginx/chat.example.org.pem', `${dir}/certificate.pem`],
      ['/etc/nginx/chat.example.org.key', `${dir}/key.pem`],
      ['chat.example.org', 'localhost'],
      ['/var/log/nginx', dir],
      ...names,
    ];
    const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (use) => `${use}_temp_path ${dir}/${use};`,
    );
    // Started by root it would change to a user that a machine may lack.
    const user = process.getuid() === 0 ? 'user root root;' : '';
    const main = `${user} pid ${dir}/pid; error_log stderr; daemon off; master_process off; events {}
      http { access_log ${dir}/access.log; ${folders.join(' ')} include ${dir}/sample.conf; }`;
    const files = { 'sample.conf': replaced(sample, changes), 'main.conf': main };
    return { files, flags: ['-p', dir, '-e', 'stderr', '-c', `${dir}/main.conf`] };
  },
  async caddy({ dir, port, names }) {
    const sample = await readFile(new URL('Caddyfile', SAMPLES), 'utf8');
    const site = `localhost:${port} {\n\tbind 127.0.0.1\n\ttls ${dir}/certificate.pem ${dir}/key.pem`;
    const options = ['\n{\n', '\n{\n\tadmin off\n\tauto_https disable_redirects\n'];
    const files = { Caddyfile: replaced(sample, [options, ['chat.example.org {', site], ...names]) };
    return { files, flags: ['run', '--adapter', 'caddyfile', '--config', `${dir}/Caddyfile`] };
  },
};

/** Ends the test unless this proxy is installed, and what makes its certificate. */
export function needsProxy(name) {
  for (const program of [name, 'openssl']) {
    const isInstalled = env.PATH.split(':').some((folder) => existsSync(path.join(folder, program)));
    needs(isInstalled, `${program} (deploy/setup.sh test-release)`);
  }
}

/** The address that a proxy will have: the nodes are told before it starts. */
export async function proxyAddress() {
  const [port] = await freePorts(1);
  return `https://localhost:${port}`;
}

/** Starts a proxy at `url` before these nodes. Resolves with `{ stop(), logged() }`. */
export async function startProxy(name, url, nodes) {
  const dir = await mkdtemp(path.join(tmpdir(), `madang-${name}-`));
  const remove = () => rm(dir, { recursive: true, force: true });
  const port = Number(new URL(url).port);
  const names = ['a', 'b', 'c'].map((node, index) => [`${node}:7300`, new URL(nodes[index]).host]);
  const { files, flags } = await PROXIES[name]({ dir, port, names });
  const { cert, key } = await makeCertificate(dir, 'localhost');
  for (const [file, text] of Object.entries({ ...files, 'both.pem': cert + key }))
    await writeFile(path.join(dir, file), text);
  const child = spawn(name, flags, { env: { ...env, HOME: dir, XDG_DATA_HOME: dir, XDG_CONFIG_HOME: dir } });
  const said = recordOutput(child, name);
  await once(child, 'spawn').catch(async (error) => {
    await remove();
    throw error;
  });
  const stop = async () => {
    if (child.exitCode === null && child.signalCode === null) {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    await remove();
  };
  const accepts = () =>
    new Promise((resolve) => {
      if (child.exitCode !== null) throw new Error(`${name} has ended:\n${said().slice(-4_000)}`);
      const socket = connect(port, '127.0.0.1', () => resolve(true));
      socket.on('error', () => resolve(false));
      socket.on('connect', () => socket.destroy());
    });
  try {
    await until(`${name} accepts connections`, accepts);
  } catch (error) {
    await stop();
    throw error;
  }
  /** All that the proxy has printed, or written to an access log. */
  const logged = async () => said() + (await readFile(path.join(dir, 'access.log'), 'utf8').catch(() => ''));
  return { stop, logged };
}
