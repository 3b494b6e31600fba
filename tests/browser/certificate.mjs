// A self-signed certificate for a proxy on this machine.

import { execFileSync, spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { needs } from './skip.mjs';

/** Writes `certificate.pem` and `key.pem` into a folder, and resolves with both. */
export async function makeCertificate(dir, name) {
  needs(spawnSync('openssl', ['version']).status === 0, 'openssl (deploy/setup.sh test-all)');
  const [certificate, key] = ['certificate.pem', 'key.pem'].map((file) => path.join(dir, file));
  const about = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=DNS:${name}`, '-days', '2'];
  const made = ['-keyout', key, '-out', certificate];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...about, ...made], { stdio: 'ignore' });
  return { cert: await readFile(certificate, 'utf8'), key: await readFile(key, 'utf8') };
}
