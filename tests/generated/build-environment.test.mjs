// deploy/with-env.sh around a one-line program, and deploy/rocksdb-archive.sh with a stub for its compiler.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { test } from '../browser/harness.mjs';
import { needs } from '../browser/skip.mjs';
import { folderFor, ROOT } from './programs.mjs';
import { stubMachine, which, write } from './stub-machine.mjs';

/** Checkouts whose programs print their names. They share a dependency, and their files are older than any build. */
async function checkouts(t, ...names) {
  which('cargo');
  const home = await folderFor(t);
  const manifest = (name) => `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2024"\n`;
  write(join(home, 'shared/Cargo.toml'), manifest('shared'));
  write(join(home, 'shared/src/lib.rs'), '');
  const inherited = Object.entries(process.env).filter(
    ([name]) => name === 'CARGO_HOME' || !/^(CARGO_|CLIPPY_|RUSTC_WORKSPACE|MAKEFLAGS|MFLAGS)/.test(name),
  );
  const env = { ...Object.fromEntries(inherited), XDG_CACHE_HOME: join(home, 'cache'), ROCKSDB_LIB_DIR: home };
  return names.map((name) => {
    const cwd = join(home, name);
    cpSync(join(ROOT, 'deploy'), join(cwd, 'deploy'), { recursive: true });
    const dependency = `[dependencies]\nshared = { path = "${home}/shared" }\n[workspace]\n`;
    for (const [path, text] of Object.entries({
      'Cargo.toml': manifest('toy-program') + dependency,
      'src/main.rs': `fn main() { ${name === 'untidy' ? 'let unused = 0; ' : ''}print!("${name}") }`,
      'tests/program.rs': 'const _: &str = env!("CARGO_BIN_EXE_toy-program");',
    })) {
      write(join(cwd, path), text);
      utimesSync(join(cwd, path), 1e9, 1e9);
    }
    return (line, variables) =>
      spawnSync('deploy/with-env.sh', ['bash', '-c', line], { cwd, env: { ...env, ...variables }, encoding: 'utf8' });
  });
}

const START = '"$CARGO_TARGET_DIR/debug/toy-program"';
const BUILD_AND_START = `cargo build --offline --color never --bins --test program && ${START}`;

test('each checkout runs its own code, and nothing is compiled twice', async (t) => {
  const [first, second] = await checkouts(t, 'first', 'with a space');
  for (const [run, name, compiled] of [
    [first, 'first', ['shared', 'toy-program']],
    [second, 'with a space', ['toy-program']],
    [first, 'first', null],
  ]) {
    const { stdout, stderr } = run(BUILD_AND_START);
    assert.equal(stdout, name, stderr);
    assert.deepEqual(stderr.match(/(?<=Compiling )\S+/g), compiled);
  }
  assert.equal(second(START).stdout, 'with a space');
});

test("checkouts run their own code also in a target folder of the caller's", async (t) => {
  const own = await folderFor(t);
  const [first, second] = await checkouts(t, 'first', 'second');
  const printed = [first, second, first].map((run) => run(BUILD_AND_START, { CARGO_TARGET_DIR: own }).stdout);
  assert.deepEqual(printed, ['first', 'second', 'first']);
  assert.equal(first('printenv CARGO_BUILD_BUILD_DIR', { CARGO_TARGET_DIR: own }).stdout, `${own}\n`);
});

test('clippy checks the checkout in which it is called', async (t) => {
  const [tidy, untidy] = await checkouts(t, 'tidy', 'untidy');
  needs(tidy('cargo clippy --version').status === 0, 'clippy (rustup component add clippy)');
  const lint = 'cargo clippy --offline -- -D warnings';
  assert.equal(tidy(lint).status, 0);
  assert.match(untidy(lint).stderr, /unused variable/);
});

/** Its compiler refuses what the real one does, and notes how many of its kind run. */
async function machineForRocksdb(t, processor) {
  const machine = await stubMachine(t);
  machine.link('sha256sum', 'flock', 'ls', 'wc');
  const crates = ['librocksdb-sys', 'lz4-sys', 'zstd-sys'].map((name) => join(machine.home, `${name}-1.0`));
  write(join(crates[0], 'rocksdb_lib_sources.txt'), [...'abcdefgh'].map((name) => `db/${name}.cc\n`).join(''));
  machine.stub({
    cargo: `[ $1 = fetch ] || echo '${JSON.stringify(crates.map((at) => ({ manifest_path: `${at}/Cargo.toml` })))}'`,
    uname: `case $1 in -m) echo ${processor} ;; *) echo Linux ;; esac`,
    ar: 'touch "$2"',
    'g++': `case $1 in -dumpmachine) echo ${processor}-linux-gnu; exit ;; -dump*) echo 14.2.0; exit ;; esac
      for word; do case $word in '') exit 1 ;; *.cc) unit=$word ;; esac; done
      mkdir -p "$HOME/running/$$" && ls "$HOME/running" | wc -l >> "$HOME/at-once"
      sleep 0.1; rm -r "$HOME/running/$$"; touch "\${unit%.cc}.o"`,
  });
  return machine;
}

test('each processor gets its own flags for RocksDB', async (t) => {
  for (const [processor, flags] of Object.entries({
    x86_64: ['-msse4.2', '-mpclmul'],
    aarch64: ['-march=armv8-a+crc+crypto'],
    riscv64: null,
  })) {
    const machine = await machineForRocksdb(t, processor);
    const { status, stderr } = machine.run('test -f "$(deploy/rocksdb-archive.sh)/librocksdb.a"');
    assert.equal(status, 0, `${processor}: ${stderr}`);
    const compiled = machine.calls('g++').at(-1);
    assert.deepEqual(compiled.match(/(?<= )-m\S+/g), flags);
  }
});

test('a unit of RocksDB that does not compile leaves no archive', async (t) => {
  const machine = await machineForRocksdb(t, 'x86_64');
  machine.stub({ 'g++': 'case "$*" in *unit3.cc*) exit 1 ;; esac' });
  assert.notEqual(machine.run('deploy/rocksdb-archive.sh').status, 0);
  assert.deepEqual(machine.calls('ar'), []);
});

test('no more units of RocksDB are compiled at once than the memory or CARGO_BUILD_JOBS allows', async (t) => {
  for (const [gigabytes, variables, most] of [
    [4.1, {}, 2],
    [64, { CARGO_BUILD_JOBS: '1' }, 1],
  ]) {
    const machine = await machineForRocksdb(t, 'x86_64');
    machine.size(8, gigabytes);
    assert.equal(machine.run('deploy/rocksdb-archive.sh', variables).status, 0);
    const atOnce = readFileSync(join(machine.home, 'at-once'), 'utf8').trim().split('\n').map(Number);
    assert.ok(Math.max(...atOnce) <= most, `${atOnce}`);
  }
});

test("cargo's jobs follow the memory, unless it is enough or the caller has set them", async (t) => {
  const machine = await stubMachine(t);
  for (const [gigabytes, variables, jobs] of [
    [8.2, {}, '4\n'],
    [1, {}, '1\n'],
    [64, {}, ''],
    [1, { CARGO_BUILD_JOBS: '6' }, '6\n'],
  ]) {
    machine.size(8, gigabytes);
    const line = 'deploy/with-env.sh printenv CARGO_BUILD_JOBS';
    assert.equal(machine.run(line, { ROCKSDB_LIB_DIR: machine.home, ...variables }).stdout, jobs);
  }
});

test('on a Mac cargo compiles RocksDB, with the flag that makes a sync durable', async (t) => {
  const machine = await stubMachine(t);
  machine.remove('nproc');
  machine.stub({ uname: 'echo Darwin', getconf: '[ $1 = _NPROCESSORS_ONLN ] && echo 8', sysctl: 'echo 8589934592' });
  const { stdout, stderr } = machine.run('deploy/with-env.sh env');
  assert.match(stdout, /^CARGO_BUILD_JOBS=4$/m, stderr);
  assert.doesNotMatch(stdout, /ROCKSDB/);
  const config = readFileSync(join(ROOT, '.cargo/config.toml'), 'utf8');
  assert.equal(config.match(/^CXXFLAGS_(aarch64|x86_64)_apple_darwin = "-DHAVE_FULLFSYNC"$/gm)?.length, 2);
});

test('a lock is held until its file is closed, also without flock', async (t) => {
  const machine = await stubMachine(t);
  machine.link('perl');
  const isFree = `'${which('flock')}' --nonblock lock sh -c 'echo free' || echo held`;
  const line = `exec 9> lock; deploy/lock.sh <&9; ${isFree}; exec 9>&-; ${isFree}`;
  assert.equal(machine.run(line).stdout, 'held\nfree\n');
  machine.link('flock');
  assert.equal(machine.run(line).stdout, 'held\nfree\n');
});
