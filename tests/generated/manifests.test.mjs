// What can be said of the chart without Helm. The folder `kubernetes` has the rest.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { CHART, MANIFESTS, pathOf, withChecksum } from '../../deploy/render-manifests.mjs';
import { ROOT } from './programs.mjs';

test('the manifests are made of the present chart, and not edited', () => {
  assert.deepEqual(readdirSync(pathOf('')).sort(), Object.keys(MANIFESTS).sort());
  for (const name of Object.keys(MANIFESTS)) {
    const text = readFileSync(pathOf(name), 'utf8');
    assert.ok(text === withChecksum(text.replace(/.*\n$/, '')), `${name} is stale: run \`make docs\``);
  }
});

test('the chart has the version of the program', () => {
  const [, version] = readFileSync(join(ROOT, 'Cargo.toml'), 'utf8').match(/^version = "(.*)"/m);
  const lines = readFileSync(join(CHART, 'Chart.yaml'), 'utf8').match(/^(version|appVersion): .*/gm);
  assert.deepEqual(lines, [`version: ${version}`, `appVersion: ${version}`]);
});
