// @ts-check
// What `make dist` packs, made from MADANG_BIN and installed with other people's programs. A fresh root is a minimal
// Debian without Rust or the checkout.

import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { after, before, test } from '../../browser/harness.mjs';
import { binary } from '../../browser/node.mjs';
import { needs } from '../../browser/skip.mjs';
import { environment, ROOT } from '../programs.mjs';

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'madang');
const folder = await mkdtemp(join(tmpdir(), 'madang-dist-'));
/** @type {NodeJS.ProcessEnv} */
const env = environment({ ROOT, CACHE, PYTHONPATH: '', MADANG_GZIP_LEVEL: '1', DPKG_DEB_COMPRESSOR_TYPE: 'none' });
env.PATH += `:${CACHE}/helm/bin:${CACHE}/mdbook/bin`;

/**
 * Resolves with what the script prints.
 * @param {string} script
 * @param {string[]} args
 */
async function sh(script, ...args) {
  const running = promisify(execFile)('bash', ['-euo', 'pipefail', '-c', script, 'sh', ...args], { cwd: folder, env });
  return (await running.catch((error) => assert.fail(`${error.message}\n${error.stdout}`))).stdout.trim();
}

/** @param {string} path */
const read = (path) => readFile(join(folder, path), 'utf8');

const freshRoot = () => sh('rm -rf root; mkdir -p root/dev; tar -xf "$MADANG_IMAGE_BASE" --numeric-owner -C root');

/** @param {() => Promise<string[]>} install Resolves with the arguments of first-message.sh. */
async function assertFirstMessage(install) {
  const began = performance.now();
  const response = await sh('"$ROOT/tests/generated/release/first-message.sh" "$@"', ...(await install()));
  assert.equal(JSON.parse(response).seq, 2, response);
  const seconds = (performance.now() - began) / 1000;
  console.log(`installed, started, sent and stopped in ${seconds.toFixed(1)} s`);
  assert.ok(seconds < 60);
}

/** @param {string} documents */
async function assertLicences(documents) {
  const text = await read(`${documents}/THIRD-PARTY-LICENSES`);
  for (const part of [/^tokio \S+ LICENSE$/m, /LevelDB Authors/, /Jason Evans/, /SmartBear/, /Preact/, /ts-mls/])
    assert.ok(part.test(text), `no licence matches ${part}`);
  assert.ok(!/^criterion /m.test(text), 'only benchmarks use criterion');
}

before(async () => {
  needs(process.getuid?.() === 0, 'root');
  for (const tool of ['hatchling', 'helm', 'mdbook', 'mmdebstrap', 'skopeo', 'systemd-nspawn', 'umoci'])
    needs(spawnSync('which', [tool], { env }).status === 0, `${tool} (deploy/setup.sh test-release)`);
  env.VERSION = (await sh('"$1" --version', String(binary()))).split(' ')[1];
  env.ARCH = await sh('dpkg --print-architecture');
  const recipe = await sh('cat "$ROOT"/deploy/{container/Dockerfile,dist/image-base.sh} | sha256sum');
  env.MADANG_IMAGE_BASE ??= join(CACHE, `image-base-${recipe.slice(0, 16)}.tar`);
  if (!existsSync(env.MADANG_IMAGE_BASE)) await sh('"$ROOT/deploy/dist/image-base.sh" "$MADANG_IMAGE_BASE"');
  await sh('"$ROOT/deploy/dist/pack.sh" "$MADANG_BIN" dist > packed');
});

after(() => rm(folder, { recursive: true, force: true }));

test('the folder has the files that the manual lists, each with its checksum, and is not overwritten', async () => {
  await assert.rejects(sh('"$ROOT/deploy/dist/pack.sh" "$MADANG_BIN" dist'), /is not empty/);
  const manual = await readFile(join(ROOT, 'docs/operating/install.md'), 'utf8');
  const listed = Array.from(manual.matchAll(/^\| `(madang\S+)`/gm), ([, name]) => name.replace('amd64', `${env.ARCH}`));
  assert.deepEqual((await readdir(join(folder, 'dist'))).sort(), ['SHA256SUMS', ...listed].sort());
  const checked = await sh('cd dist; LC_ALL=C sha256sum --check --strict SHA256SUMS');
  assert.deepEqual(checked.split('\n').sort(), listed.map((name) => `${name}: OK`).sort());
  const [, glibc, libstdcxx] = /needs GLIBC_(\S+) and (\S+)\.$/m.exec(await read('packed')) ?? [];
  for (const needed of [`glibc ${glibc}`, libstdcxx]) assert.ok(manual.includes(needed), `install.md lacks ${needed}`);
});

test('a first message from the archive, in a fresh root', async () => {
  await freshRoot();
  await assertFirstMessage(async () => {
    await sh('tar -xf dist/*-linux-*.tar.gz --strip-components=1 -C root/opt');
    return ['root', 'nobody', '/tmp', '/opt/madang', 'serve'];
  });
  assert.doesNotMatch(await sh('readelf --sections root/opt/madang{,-loadtest}'), /\.symtab|\.debug_info/);
  await assertLicences('root/opt');
});

test('a first message from the Debian package, in a fresh root', async () => {
  await freshRoot();
  // The image's settings for dpkg would leave the documents out.
  await sh('cp dist/*.deb root/madang.deb; cp /etc/resolv.conf root/etc; rm root/etc/dpkg/dpkg.cfg.d/*');
  await assertFirstMessage(async () => {
    await sh(
      'unshare --mount sh -ec "$1" sh "$2"',
      'mount --rbind /dev root/dev; chroot root env -u TMPDIR sh -ec "$1" < /dev/null',
      'apt-get update -qq; apt-get install -qq --no-install-recommends /madang.deb',
    );
    const command = await sh('sed -n s/^ExecStart=//p root/lib/systemd/system/madang.service');
    return ['root', 'madang', '/var/lib/madang', ...command.split(' ')];
  });
  await assertLicences('root/usr/share/doc/madang');
});

test('under systemd the Debian package serves, survives an upgrade and leaves only the data', () =>
  sh('"$ROOT/deploy/debian/try.sh" dist/*.deb'));

test('a first message from the files of the image, with its user, variables and command', async () => {
  await assertFirstMessage(async () => {
    await sh('skopeo copy oci-archive:"$(ls dist/*.oci.tar)":$VERSION oci:copy:it; umoci unpack --image copy:it image');
    const { user, cwd, env: variables, args } = JSON.parse(await read('image/config.json')).process;
    assert.deepEqual([user.uid, user.gid], [7300, 7300]);
    return ['image/rootfs', `${user.uid}:${user.gid}`, cwd, ...variables, ...args];
  });
  await assertLicences('image/rootfs/usr/share/doc/madang');
  // Debian's authorities, and nothing of the machine that has made the image.
  await sh(`cd image/rootfs
    grep -q CERTIFICATE etc/ssl/certs/ca-certificates.crt
    cmp <(sort etc/ssl/certs/ca-certificates.crt) <(sort usr/share/ca-certificates/mozilla/*)
    test ! -e etc/resolv.conf
    test -s usr/share/doc/libc6/copyright`);
});

test("the image also has Docker's format and the name that the chart uses", async () => {
  const objects = await sh('helm template madang dist/madang-chart-* --set publicUrl=https://chat.example.org');
  const [, name] = /image: "?([^"\s]+)/.exec(objects) ?? [];
  const { config } = JSON.parse(await sh('skopeo inspect --config docker-archive:"$(ls dist/*.oci.tar):$1"', name));
  assert.deepEqual(Object.keys(config.ExposedPorts), ['7300/tcp', '7400/tcp']);
  assert.deepEqual(Object.keys(config.Volumes), ['/var/lib/madang']);
  assert.ok(config.Env.includes('MADANG_HTTP__LISTEN=0.0.0.0:7300'));
});

test('npm and pip install the SDKs, with their licence', () =>
  sh(`mkdir product; cd product; echo {} > package.json
    npm install --prefix . --offline --no-audit ../dist/madang-npm-*
    node --input-type=module --eval 'import { MadangError } from "madang"'
    pip install --no-index --no-deps --target . ../dist/*.whl
    python -c 'import madang'
    cmp "$ROOT/LICENSE" node_modules/madang/LICENSE
    cmp "$ROOT/LICENSE" madang-*.dist-info/licenses/LICENSE`));
