// Runs the generators, and the programs that use what they have made.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { needs } from '../browser/skip.mjs';

/** Where deploy/setup.sh installs programs. */
export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'madang');
const PYTHON = join(CACHE, 'python/bin');
export const MODULES = join(import.meta.dirname, 'node_modules');
export const ROOT = join(import.meta.dirname, '../..');
export const PYTHON_SDK = join(ROOT, 'sdk/python');

export const needsPython = () => needs(existsSync(join(PYTHON, 'pytest')), 'pytest (deploy/setup.sh python)');

/** The environment in which the tools are found, and `import madang` is the checkout's package. */
export function environment(variables = {}) {
  const PATH = [PYTHON, join(MODULES, '.bin'), process.env.PATH].join(delimiter);
  return { ...process.env, PATH, PYTHONPATH: join(PYTHON_SDK, 'src'), PYTHONDONTWRITEBYTECODE: '1', ...variables };
}

/** A new folder that ends with the test. */
export async function folderFor(t) {
  const folder = await mkdtemp(join(tmpdir(), 'madang-programs-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

/** Returns a function that resolves with what a program prints in this folder. It must succeed, and warn of nothing. */
export function runner(cwd, variables = {}) {
  const env = environment(variables);
  return async (program, ...args) => {
    const { stdout, stderr } = await promisify(execFile)(program, args, { cwd, env }).catch((error) =>
      assert.fail(`${error.message}\n${error.stdout}`),
    );
    assert.equal(stderr, '', program);
    assert.doesNotMatch(stdout, /warning|⚠/i, program);
    return stdout;
  };
}

/** Writes the package `madang_client` for the node at `url`. */
export async function generatePython(run, url) {
  needs(existsSync(join(PYTHON, 'openapi-python-client')), 'openapi-python-client (deploy/setup.sh test)');
  const document = `${url}/v1/openapi.json`;
  await run('openapi-python-client', 'generate', '--url', document, '--meta', 'none', '--fail-on-warning');
}
