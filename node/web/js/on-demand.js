// @ts-check
// Modules that the page loads when it needs them. The worker keeps them. A page without one asks the nodes, and a node of
// another release lacks them.

/** A proxy in front of the nodes may choose another one at each try. */
const TRIES = 3;
const WAITS_MS = [250, 500, 1_000, 2_000];

/**
 * Returns a function that loads the module once, and tries again after a failure.
 * @template Module
 * @param {() => Promise<Module>} importModule
 * @returns {() => Promise<Module>}
 */
export function onDemand(importModule) {
  /** @type {Promise<Module> | null} */
  let loading = null;
  let query = '';
  /** @type {(tries: number) => Promise<Module>} */
  const attempt = (tries) => {
    // Browsers remember that an address failed. The bundle appends this to the address of the next import.
    Object.assign(globalThis, { MADANG_AGAIN: query });
    return importModule().catch((error) => {
      query = `?again=${Math.random()}`;
      if (tries < TRIES) return attempt(tries + 1);
      loading = null;
      throw error;
    });
  };
  return () => (loading ??= attempt(1));
}

/**
 * Loads a module without which the page cannot go on. If the node has another release by now, the page changes to that.
 * @type {<Module>(load: () => Promise<Module>) => Promise<Module>}
 */
export async function loadOrUpgrade(load) {
  for (const wait_ms of WAITS_MS) {
    const module = await load().catch(() => null);
    if (module !== null) return module;
    if (await isOutdated().catch(() => false)) location.reload();
    await new Promise((resolve) => setTimeout(resolve, wait_ms));
  }
  return load();
}

async function isOutdated() {
  const own = document.querySelector('script[data-page]')?.getAttribute('data-page') ?? '';
  const response = await fetch(location.pathname, { cache: 'no-cache' });
  return response.ok && !(await response.text()).includes(own);
}
