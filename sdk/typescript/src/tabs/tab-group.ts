// The tabs of a browser that share something. One of them leads, by a Web Lock, and all can speak to each other. If the
// leader is closed or crashes, the lock passes on by itself. If it is frozen, another tab takes the lock away.
//
// A `SharedWorker` would not do: Chrome on Android had none until 2026, and phones may terminate one in the background.
// All browsers have supported Web Locks since 2022.

export interface TabGroupOptions<Message> {
  /** The same for all tabs that belong together. */
  name: string;
  /** This tab leads from now on. */
  onLead(): void;
  /** This tab did not answer for a while, and another one leads now. */
  onFollow(): void;
  /** Another tab looks after this one, which leads. What its timers should have done is due: they run late while it is hidden. */
  onAsked(): void;
  onMessage(message: Message): void;
}

type Liveness = { ask: true } | { alive: true };

/** How often a tab that does not lead asks for a sign of life. Browsers ask less often for hidden tabs. */
const ASK_EVERY_MS = 5_000;
/** An answer takes a few milliseconds, unless the leader is very busy. */
const ANSWER_MS = 1_000;
/** One question may get lost, such as in a device's sleep. */
const UNANSWERED_MAX = 2;

/** False without https, and outside browsers: then there are no other tabs to speak to. */
export const canShareTabs = () => globalThis.navigator?.locks !== undefined && typeof BroadcastChannel !== 'undefined';

export class TabGroup<Message extends object> {
  readonly #options: TabGroupOptions<Message>;
  readonly #channel: BroadcastChannel;
  #waiting = new AbortController();
  /** Gives the lock back. Null while another tab has it. */
  #release: (() => void) | null = null;
  #hasLeft = false;
  #unanswered = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(options: TabGroupOptions<Message>) {
    this.#options = options;
    this.#channel = new BroadcastChannel(options.name);
    this.#channel.onmessage = ({ data }: MessageEvent<Message | Liveness>) => this.#hear(data);
    this.#wait();
    this.ask();
  }

  get leads(): boolean {
    return this.#release !== null;
  }

  /** Says something to all other tabs. Each hears what one tab says in the order in which it was said. */
  tell(message: Message): void {
    this.#post(message);
  }

  /** Makes sure that the leader is awake, and that it does what is due. */
  ask(): void {
    if (this.leads || this.#hasLeft) return;
    if (this.#unanswered === 0) this.#question();
    else this.#post({ ask: true });
  }

  leave(): void {
    this.#hasLeft = true;
    clearTimeout(this.#timer);
    this.#waiting.abort();
    this.#release?.();
    this.#release = null;
    this.#channel.close();
  }

  #hear(message: Message | Liveness): void {
    if ('ask' in message) {
      if (!this.leads) return;
      this.#post({ alive: true });
      this.#options.onAsked();
    } else if ('alive' in message) {
      this.#unanswered = 0;
      if (!this.leads) this.#schedule(ASK_EVERY_MS);
    } else this.#options.onMessage(message);
  }

  #question(): void {
    this.#unanswered += 1;
    this.#post({ ask: true });
    this.#schedule(ANSWER_MS);
  }

  /** The random part lets one tab be the first. The others hear the answer too. */
  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => (this.#unanswered < UNANSWERED_MAX ? this.#question() : this.#takeOver()),
      delayMs * (1 + Math.random() / 2),
    );
  }

  #takeOver(): void {
    this.#waiting.abort();
    this.#unanswered = 0;
    this.#request({ steal: true });
  }

  #wait(): void {
    this.#waiting = new AbortController();
    this.#request({ signal: this.#waiting.signal });
  }

  #request(how: LockOptions): void {
    navigator.locks
      .request(this.#options.name, how, () => this.#lead())
      .catch(() => {
        // It no longer waits.
        if (how.signal?.aborted || this.#hasLeft) return;
        if (this.leads) this.#follow();
        // The browser denies locks where it blocks storage. Then each tab is on its own.
        else void this.#lead();
      });
  }

  #lead(): Promise<void> | undefined {
    if (this.#hasLeft) return undefined;
    clearTimeout(this.#timer);
    const led = new Promise<void>((resolve) => {
      this.#release = resolve;
    });
    // Others may have been about to take the lead.
    this.#post({ alive: true });
    this.#options.onLead();
    return led;
  }

  /** Another tab has taken the lock away. */
  #follow(): void {
    this.#release = null;
    this.#wait();
    this.ask();
    this.#options.onFollow();
  }

  #post(message: Message | Liveness): void {
    if (!this.#hasLeft) this.#channel.postMessage(message);
  }
}
