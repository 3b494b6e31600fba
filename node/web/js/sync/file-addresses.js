// The addresses of files for <img>, <video> and links. They are signed and expire, so they are asked for in batches and
// kept for their time.

const BATCH_MAX = 100;
const RETRY_MS = 2_000;
/** An address is renewed this long before its end. */
const MARGIN_MS = 60_000;

/**
 * `base()` is the address of the connected node. `files` has the pictures that this page uploaded itself
 * (unsent-files.js).
 */
export function createFileAddresses(call, base, files, now = Date.now) {
  /** File id → `{ path, until_ms }`. */
  const known = new Map();
  /** Room id → file id → `{ answer, resolve }`, for the next batch. */
  const wanted = new Map();
  let timer = 0;

  /** The address of a content, or null if `find` has to ask for it. */
  function peek({ file, local }) {
    const own = files.urlOf(local ?? file);
    if (own !== null) return own;
    const { path, until_ms } = known.get(file) ?? { until_ms: 0 };
    return until_ms > now() ? base() + path : null;
  }

  /** Resolves with the address, or with null if the user may not see the file. Without a connection it waits. */
  async function find(room, content) {
    const address = peek(content);
    if (address !== null) return address;
    if (content.local !== undefined) return (await files.get(content.local)) ? peek(content) : null;
    await ask(room, content.file);
    return peek(content);
  }

  /** The browser could not load an address. */
  function renew(room, content) {
    known.delete(content.file);
    files.forgetUrl(content.file);
    return find(room, content);
  }

  function ask(room, file) {
    if (!wanted.has(room)) wanted.set(room, new Map());
    const files = wanted.get(room);
    if (!files.has(file)) {
      const { promise, resolve } = deferred();
      files.set(file, { promise, resolve });
      schedule(0);
    }
    return files.get(file).promise;
  }

  function schedule(delay_ms) {
    clearTimeout(timer);
    timer = setTimeout(flush, delay_ms);
  }

  /** Asks for all addresses that are wanted. Runs after each connect, too. */
  function flush() {
    for (const [room, files] of wanted) {
      wanted.delete(room);
      const all = [...files];
      for (let at = 0; at < all.length; at += BATCH_MAX) void load(room, all.slice(at, at + BATCH_MAX));
    }
  }

  async function load(room, batch) {
    try {
      const { addresses, valid_ms } = await call('file_addresses', { room, files: batch.map(([file]) => file) });
      const until_ms = now() + Math.max(valid_ms - MARGIN_MS, valid_ms / 2);
      for (const [file, path] of Object.entries(addresses))
        known.set(file, { path: path.replace(/^\//, ''), until_ms });
    } catch (error) {
      if (error.temporary) {
        for (const [file, waiting] of batch) wanted.set(room, (wanted.get(room) ?? new Map()).set(file, waiting));
        // After a lost connection the next connect calls `flush`.
        if (error.name !== 'offline') schedule(Math.max(RETRY_MS, error.retryAfterMs));
        return;
      }
    }
    for (const [, { resolve }] of batch) resolve();
  }

  return {
    peek,
    find,
    renew,
    flush,
    /** The `src` for an address, or a promise of it that is null after a failure (sync/secret-files.js). */
    sourceOf: (address) => address,
    /** The addresses of pictures that were shown. The browser has them in memory. */
    shown: new Set(),
  };
}

function deferred() {
  let resolve;
  const promise = new Promise((done) => {
    resolve = done;
  });
  return { promise, resolve };
}

/** A picture fits 480 × 480 pixels as `small`, 1600 × 1600 as `large`. What is still here has one size. */
export const sized = (address, size) =>
  size === undefined || address.startsWith('blob:') ? address : `${address}&size=${size}`;
