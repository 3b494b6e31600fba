// Which tabs of the page are open: each holds a lock as long as it lives. So a page and the worker can tell what a
// closed tab left unsent. Browsers have locks on https and localhost only; elsewhere each tab keeps its own.

const PREFIX = 'madang.tab.';
const IN_SIGHT = 'madang.inSight';

/** Holds the lock of this tab until the page is gone. Returns whether the browser can. */
export function holdTab(id) {
  navigator.locks?.request(PREFIX + id, () => new Promise(() => {})).catch(unlessDenied);
  return navigator.locks !== undefined;
}

/** Resolves once that tab is closed. */
export const untilClosed = (id) => navigator.locks.request(PREFIX + id, () => {});

/** Runs `use(isOpen)` while no other tab or worker does. */
export function withOpenTabs(use) {
  const locked = navigator.locks.request('madang.unsent', async () => {
    const { held } = await navigator.locks.query();
    const open = new Set(held.map(({ name }) => name));
    return use((id) => open.has(PREFIX + id));
  });
  return locked.catch(unlessDenied);
}

/** Where the browser blocks storage, it denies locks too. Then there is nothing that tabs could share. */
function unlessDenied(error) {
  if (error.name !== 'SecurityError') throw error;
}

/** One after the other, so that no lock is left behind. */
let lastLook = Promise.resolve();
/** Gives back the lock that this tab has while it is in sight. Resolves once others see that. */
let leave = async () => {};

/** This tab came in sight, or is hidden now. Resolves with whether the user looks at any tab of the page. */
export function isAnyInSight(isThis) {
  if (globalThis.navigator?.locks === undefined) return Promise.resolve(isThis);
  lastLook = lastLook.then(() => look(isThis)).catch(() => isThis);
  return lastLook;
}

async function look(isThis) {
  await leave();
  leave = async () => {};
  if (!isThis) return (await navigator.locks.query()).held.some(({ name }) => name === IN_SIGHT);
  return new Promise((decide, fail) => {
    const held = navigator.locks.request(IN_SIGHT, { mode: 'shared' }, () => {
      decide(true);
      return new Promise((release) => {
        leave = () => {
          release();
          return held;
        };
      });
    });
    held.catch(fail);
  });
}
