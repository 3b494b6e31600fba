// The tests of the Python package that need no node.

import assert from 'node:assert/strict';
import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from '../browser/harness.mjs';
import { folderFor, needsPython, PYTHON_SDK, ROOT, runner } from './programs.mjs';

/** The dependencies are there already, so nothing is fetched. */
const OFFLINE = ['--quiet', '--disable-pip-version-check', '--no-index', '--no-build-isolation', '--no-cache-dir'];

test('the Python package retries, resumes and streams against a fake node', async () => {
  needsPython();
  await runner(PYTHON_SDK)('pytest', '--quiet');
});

test('the Python package installs with its types from a wheel and from a git address', async (t) => {
  needsPython();
  const folder = await folderFor(t);
  const run = runner(folder, { PYTHONPATH: '', PIP_ROOT_USER_ACTION: 'ignore' });
  await cp(PYTHON_SDK, join(folder, 'clone/sdk/python'), { recursive: true });
  const git = (...words) => run('git', '-C', 'clone', '-c', 'user.name=a', '-c', 'user.email=a@example.org', ...words);
  await git('init', '--quiet');
  await git('add', '.');
  await git('commit', '--quiet', '--no-gpg-sign', '--message', 'all');
  await run('pip', 'wheel', ...OFFLINE, '--no-deps', './clone/sdk/python');
  const wheel = (await readdir(folder)).find((name) => name.endsWith('.whl'));
  const [, version] = /^version = "(.*)"$/m.exec(await readFile(join(ROOT, 'Cargo.toml'), 'utf8'));
  assert.equal(wheel, `madang-${version}-py3-none-any.whl`);
  // The tests run with versions that the package allows.
  await run('pip', 'install', ...OFFLINE, '--dry-run', wheel);
  await writeFile(join(folder, 'use.py'), 'import madang.api\nprint(madang.Madang.send.__module__, madang.__file__)\n');
  const sources = { wheel, git: `git+file://${folder}/clone#subdirectory=sdk/python` };
  for (const [target, source] of Object.entries(sources)) {
    await run('pip', 'install', ...OFFLINE, '--no-deps', '--target', target, source);
    const said = await runner(folder, { PYTHONPATH: join(folder, target) })('python', 'use.py');
    assert.equal(said, `madang.api ${folder}/${target}/madang/__init__.py\n`);
    assert.ok((await readdir(join(folder, target, 'madang'))).includes('py.typed'));
  }
});
