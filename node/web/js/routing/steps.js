// @ts-check
// The browser's history, for the router. The browser goes back some time after it is asked to, and would undo what is
// written meanwhile. So later changes wait for it.

import { host } from '../host.js';

/** A step remembers the addresses of so many steps before it. */
const BEFORE_MAX = 8;
/** A browser that has dropped the step does not go back, and does not say so. */
const RETURN_MS = 3_000;

/** @param {() => void} onArrival The user has gone back or forward, or has followed a link. */
export function createSteps(onArrival) {
  /** The changes that wait while the browser goes back, or null. @type {(() => void)[] | null} */
  let waiting = null;
  let timer = 0;

  /** The fragments of the steps before this one, the nearest first. @returns {string[]} */
  const before = () => history.state?.before ?? [];
  /** @param {string} fragment */
  const urlOf = (fragment) => fragment || location.pathname;
  /** A frame leaves the history to the product. @param {() => void} change */
  const inTurn = (change) => void (host || (waiting === null ? change() : waiting.push(change)));

  /** @param {string} fragment */
  const push = (fragment) =>
    inTurn(() => history.pushState({ before: [location.hash, ...before()].slice(0, BEFORE_MAX) }, '', urlOf(fragment)));

  /** @param {string} fragment */
  const replace = (fragment) => inTurn(() => history.replaceState(history.state, '', urlOf(fragment)));

  /**
   * Goes back to `fragment` if it is one of the last `depth` steps. Otherwise it takes the place of this step.
   * @param {string} fragment
   */
  const returnTo = (fragment, depth = BEFORE_MAX) =>
    inTurn(() => {
      const at = before().slice(0, depth).indexOf(fragment);
      if (at < 0) return replace(fragment);
      waiting = [() => replace(fragment)];
      timer = setTimeout(returned, RETURN_MS);
      history.go(-1 - at);
    });

  function returned() {
    const changes = waiting ?? [];
    waiting = null;
    clearTimeout(timer);
    changes.forEach(inTurn);
  }

  addEventListener('popstate', () => (waiting === null ? onArrival() : returned()));
  addEventListener('hashchange', () => waiting === null && onArrival());

  return { before, push, replace, returnTo };
}
