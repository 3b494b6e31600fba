// What the client knows of the machine that it runs on. By default a browser tells it; Node.js has nothing to tell.

import type { OutboxStorage } from '../outbox/storage.js';
import type { EventStoreOptions } from '../store/event-store.js';

/** `reactNative()`, or yours. `onForeground` and `onNetwork` return a function that ends the calls. */
export interface Platform {
  /** Whether the user can see the app. */
  isForeground(): boolean;
  /** Calls `changed` when `isForeground` may have changed. */
  onForeground(changed: () => void): () => void;
  /** Calls `changed` with false when the network is gone, and with true when it is back, or is another one. */
  onNetwork(changed: (hasNetwork: boolean) => void): () => void;
  /** The defaults of the client's options with these names. */
  readonly storage?: OutboxStorage;
  readonly store?: EventStoreOptions;
}

function listen(target: EventTarget | undefined, name: string, handler: () => void): () => void {
  target?.addEventListener?.(name, handler);
  return () => target?.removeEventListener?.(name, handler);
}

export const browser: Platform = {
  isForeground: () => globalThis.document?.visibilityState !== 'hidden',
  onForeground: (changed) => listen(globalThis.document, 'visibilitychange', changed),
  onNetwork(changed) {
    const page = globalThis.document && globalThis;
    const ends = [listen(page, 'online', () => changed(true)), listen(page, 'offline', () => changed(false))];
    return () => {
      for (const end of ends) end();
    };
  },
};
