// Runs the code of the README as it stands.

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const TSC = fileURLToPath(new URL('../node_modules/.bin/tsc', import.meta.url));
const readme = await readFile(new URL('../README.md', import.meta.url), 'utf8');

/** `{ heading, language, code }` of each block of JavaScript. */
export const snippets = readme.split(/^#+ /m).flatMap((section) =>
  [...section.matchAll(/^```(jsx?)\n(.*?)^```/gms)].map(([, language, code]) => ({
    heading: section.split('\n')[0],
    language,
    code,
  })),
);

async function withoutJsx(code) {
  const folder = await mkdtemp(path.join(tmpdir(), 'madang-readme-'));
  try {
    await writeFile(path.join(folder, 'snippet.tsx'), code);
    const flags = ['--noCheck', '--jsx', 'react-jsx', '--module', 'esnext', '--target', 'esnext'];
    await promisify(execFile)(TSC, [...flags, 'snippet.tsx'], { cwd: folder });
    return await readFile(path.join(folder, 'snippet.js'), 'utf8');
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** `given` are the names that it uses without making them, and go before what it imports. Resolves with `result`. */
export async function runSnippet({ language, code }, given = {}, result = 'undefined') {
  const body = (language === 'jsx' ? await withoutJsx(code) : code).replace(
    /^import (\{.*\}) from (.*);$/gm,
    (_, names, from) => `const ${names.replaceAll(' as ', ': ')} = await load(${from});`,
  );
  const load = async (name) => ({ ...(await import(name)), ...given });
  const AsyncFunction = (async () => {}).constructor;
  return new AsyncFunction('load', ...Object.keys(given), `{ ${body}\nreturn ${result}; }`)(
    load,
    ...Object.values(given),
  );
}
