// @ts-check
// The browser's history. The browser goes back some time after it is asked to, and would undo what is written meanwhile.
// So later changes wait for it.
//
// Each open dialog, menu, picker or viewer has a step of its own at the same address, a cover, so that Back closes it.
// One that closes otherwise leaves its cover: going back then would race with whatever the dialog has led to. The next
// dialog uses that cover again, and Back and Forward pass over it.

import { host } from '../host.js';
import { dismissDialogs, hasTypedDialog, openDialogs } from '../views/shared/dialog.js';

/** A step remembers the addresses of so many steps before it. */
const BEFORE_MAX = 16;
/** A browser that has dropped the step does not go back, and does not say so. */
const RETURN_MS = 3_000;

/** The fragments of the steps before this one, the nearest first. @returns {string[]} */
const earlier = () => history.state?.before ?? [];
/** How many covers lie on the step of the place, up to this one. @returns {number} */
const covers = () => history.state?.covers ?? 0;
/** A step and its covers have the same `id`. */
const current = () => ({ id: history.state?.id, covers: covers(), fragment: location.hash });
/** @param {string} fragment */
const urlOf = (fragment) => fragment || location.pathname;

/** @type {(state: object, url?: string) => void} */
function pushStep(state, url) {
  history.pushState({ ...state, before: [location.hash, ...earlier()].slice(0, BEFORE_MAX) }, '', url);
}

function addCovers() {
  const id = history.state?.id ?? Math.random();
  for (let count = covers(); count < openDialogs().length; count++) {
    history.replaceState({ ...history.state, id }, '');
    pushStep({ id, covers: count + 1 });
  }
}

/** @param {() => void} onArrival The user has gone back or forward, or has followed a link. */
export function createSteps(onArrival) {
  /** The changes that wait while the browser goes back, or null. @type {(() => void)[] | null} */
  let waiting = null;
  let timer = 0;
  /** The step that the next move leaves. */
  let last = current();

  /** A frame leaves the history to the product. */
  function inTurn(change = () => {}) {
    if (host) return;
    if (waiting !== null) return void waiting.push(change);
    change();
    if (waiting === null) addCovers();
    last = current();
  }

  /** The same as `earlier`, without the steps of this place. */
  const before = () => earlier().slice(covers());

  /** @param {string} fragment */
  const push = (fragment) => inTurn(() => pushStep({}, urlOf(fragment)));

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
      history.go(-1 - at - covers());
    });

  function returned() {
    const changes = waiting ?? [];
    waiting = null;
    clearTimeout(timer);
    for (const change of changes) inTurn(change);
  }

  function moved() {
    if (last.id !== undefined && last.id === current().id) return movedWithinPlace();
    dismissDialogs(0);
    onArrival();
    inTurn();
  }

  function movedWithinPlace() {
    const way = Math.sign(covers() - last.covers);
    const open = openDialogs().length;
    // The address may have changed since this step was covered.
    history.replaceState(history.state, '', urlOf(last.fragment));
    if (open > 0 && way < 0) dismissDialogs(Math.min(covers(), open - 1));
    inTurn();
    if (open === 0 && way !== 0) history.go(way);
  }

  addEventListener('popstate', () => (waiting === null ? moved() : returned()));
  addEventListener('modal-opened', () => inTurn());
  addEventListener('beforeunload', (leaving) => hasTypedDialog() && leaving.preventDefault());

  return { before, push, replace, returnTo };
}
