// A machine for the scripts in deploy: its PATH has only common tools and stubs, so nothing is installed or compiled.

import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { needs } from '../browser/skip.mjs';
import { folderFor, ROOT } from './programs.mjs';

/** What both Linux and macOS have. */
const COMMON = 'awk basename bash cat chmod cksum cmp cp cut dirname env find grep mkdir mktemp mv printenv rm sed sh';
const ALSO_COMMON = 'sleep touch tr xargs';

export function which(program) {
  const found = process.env.PATH.split(delimiter).find((folder) => existsSync(join(folder, program)));
  needs(found, program);
  return join(found, program);
}

export function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** x86-64 Linux with all that compiling needs, no package manager, and a user who is not root. */
export async function stubMachine(t) {
  const home = await folderFor(t);
  const [bin, checkout] = [join(home, 'bin'), join(home, 'checkout')];
  for (const path of ['deploy', 'Cargo.toml', 'tests/generated/requirements.txt'])
    cpSync(join(ROOT, path), join(checkout, path), { recursive: true });
  write(join(home, 'clang/libclang.so.19'), '');
  write(join(home, 'calls'), '');
  mkdirSync(bin);
  const machine = {
    home,
    checkout,
    /** Adds real programs. */
    link(...programs) {
      for (const program of programs) symlinkSync(which(program), join(bin, program));
    },
    remove(...programs) {
      for (const program of programs) rmSync(join(bin, program), { force: true });
    },
    /** Takes the shell code of each program. */
    stub(programs) {
      for (const [name, code] of Object.entries(programs)) {
        machine.remove(name);
        write(join(bin, name), `#!/bin/sh\necho "${name} $*" >> "$HOME/calls"\n${code}\n`);
        chmodSync(join(bin, name), 0o755);
      }
    },
    /** The command lines with which a stub was called. */
    calls: (name) =>
      readFileSync(join(home, 'calls'), 'utf8')
        .split('\n')
        .filter((line) => line.startsWith(`${name} `)),
    run(line, variables = {}) {
      const env = { HOME: home, PATH: bin, LIBCLANG_PATH: join(home, 'clang'), ...variables };
      return spawnSync(join(bin, 'bash'), ['-c', line], { cwd: checkout, env, encoding: 'utf8' });
    },
    /** Sets the cores and the memory. */
    size(cores, gigabytes) {
      const pages = Math.floor((gigabytes * 1e9) / 4096);
      machine.stub({
        nproc: `echo ${cores}`,
        getconf: `case $1 in _PHYS_PAGES) echo ${pages} ;; PAGESIZE) echo 4096 ;; *) echo ${cores} ;; esac`,
        // The limit of the container in which the tests run is not that of this machine.
        cat: `case $1 in /sys/*) exit 1 ;; esac; exec '${which('cat')}' "$@"`,
      });
    },
  };
  machine.link(...`${COMMON} ${ALSO_COMMON}`.split(' '));
  machine.stub({
    uname: 'case $1 in -m) echo x86_64 ;; *) echo Linux ;; esac',
    id: 'echo 1000',
    rustc: 'echo "rustc 1.200.0 (0 2040-01-01)"',
    cargo: '',
    'g++': 'cat > /dev/null',
    make: '',
  });
  machine.size(2, 16);
  return machine;
}
