// The process of the client under test, and what it has printed. docs/guides/write-a-client.md lists the lines.

import { spawn } from 'node:child_process';
import { once } from 'node:events';

const running = new Set();
// A driver has a process group of its own, which Ctrl-C does not reach.
process.on('exit', () => {
  for (const driver of running) void driver.kill();
});

export class Driver {
  isReady = false;
  isStopped = false;
  events = [];
  /** Text of a message → `sent`, or the name of its error. */
  outcomes = {};
  /** Set when the process has ended by itself, or has printed something else than the lines. */
  failure;
  errorOutput = '';
  #child;
  #ended;
  #counts;

  /** `start` is the first line that the process reads. */
  constructor([program, ...words], start) {
    this.#child = spawn(program, words, { detached: true });
    running.add(this);
    this.#ended = once(this.#child, 'close').then(
      ([code]) => this.#fail(`the driver has ended with ${code}`),
      (error) => this.#fail(`the driver cannot be started: ${error.message}`),
    );
    // The end of the process is reported above.
    this.#child.stdin.on('error', () => {});
    this.#child.stderr.on('data', (part) => {
      this.errorOutput += part;
    });
    // `readline` would also split at U+2028 inside a text.
    let rest = '';
    this.#child.stdout.setEncoding('utf8').on('data', (part) => {
      const lines = (rest + part).split('\n');
      rest = lines.pop();
      for (const line of lines) this.#read(line);
    });
    this.tell({ start });
  }

  tell(object) {
    this.#child.stdin.write(`${JSON.stringify(object)}\n`);
  }

  /** Asks for the counts of a room. Returns the answer to an earlier question, if one has come. */
  counts(room) {
    this.tell({ counts: { room } });
    return this.#counts?.room === room ? this.#counts : undefined;
  }

  forgetCounts() {
    this.#counts = undefined;
  }

  /** Ends the whole group, since a command such as `go run` starts the client as its child. */
  async kill() {
    if (!running.delete(this)) return;
    try {
      if (this.#child.pid) process.kill(-this.#child.pid, 'SIGKILL');
    } catch (error) {
      if (error.code !== 'ESRCH') throw error;
    }
    await this.#ended;
  }

  #fail(failure) {
    this.failure ??= failure;
  }

  #read(line) {
    let object;
    try {
      object = JSON.parse(line);
    } catch {
      return this.#fail(`the driver has printed what is not JSON: ${line}`);
    }
    if (object?.ready) this.isReady = true;
    else if (object?.stopped) this.isStopped = true;
    else if (object?.event) this.events.push(object.event);
    else if (object?.counts) this.#counts = object.counts;
    else if (object?.sent) this.outcomes[object.sent.text] = 'sent';
    else if (object?.failed) this.outcomes[object.failed.text] = object.failed.error;
    else this.#fail(`the driver has printed an unknown line: ${line}`);
  }
}
