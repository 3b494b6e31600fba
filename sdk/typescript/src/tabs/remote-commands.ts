// Commands that go through the connection of another tab.

import { PendingCommands } from '../connection/pending-commands.js';
import { fieldsOf, MadangError, NotSent } from '../errors.js';
import type { Answer, Broadcast, Command } from './broadcast.js';

/** Commands of all other tabs that the holder sends at a time. */
const SERVED_MAX = 1_000;

/** The side of the tab that asks. */
export class RemoteCommands extends PendingCommands {
  readonly #tab: string;
  readonly #tell: (command: Command) => void;
  #nextId = 1;

  constructor(tab: string, tell: (command: Command) => void) {
    super();
    this.#tab = tab;
    this.#tell = tell;
  }

  send(command: string, request: unknown, timeoutMs: number): Promise<unknown> {
    const id = this.#nextId++;
    const untilMs = Date.now() + timeoutMs;
    return this.add(id, command, timeoutMs, () => this.#tell({ command, request, tab: this.#tab, id, untilMs }));
  }

  settle(answer: Answer): void {
    const waiting = answer.tab === this.#tab ? this.take(answer.id) : undefined;
    if (waiting === undefined) return;
    if ('answer' in answer) waiting.resolve(answer.answer);
    else waiting.reject(answer.wasSent ? new MadangError(answer.error) : new NotSent());
  }
}

/** The side of the holder. Returns a function that sends a command and tells its answer. */
export function serveCommands(
  send: (command: string, request: unknown, timeoutMs: number) => Promise<unknown>,
  tell: (answer: Broadcast) => void,
): (command: Command) => Promise<void> {
  let serving = 0;
  return async ({ command, request, tab, id, untilMs }) => {
    const leftMs = untilMs - Date.now();
    if (leftMs <= 0) return;
    const refuse = (error: MadangError, wasSent: boolean) => tell({ error: fieldsOf(error), wasSent, tab, id });
    if (serving >= SERVED_MAX) return refuse(tooMany(), true);
    serving += 1;
    try {
      tell({ answer: await send(command, request, leftMs), tab, id });
    } catch (error) {
      refuse(error as MadangError, !(error instanceof NotSent));
    } finally {
      serving -= 1;
    }
  };
}

/** Nothing was done, so that it is repeated like the server's own `overloaded`. */
const tooMany = () =>
  new MadangError({
    name: 'overloaded',
    message: `the tab with the connection waits for ${SERVED_MAX} answers to other tabs already`,
    temporary: true,
  });
