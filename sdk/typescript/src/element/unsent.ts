// A copy of the drafts and unsent messages of all frames. It is in the page's memory, because a frame ends without notice
// when its element is removed. The frames limit its size. Each element is a holder, known by a number.

import type { Unsent } from './types.js';

/** @internal The holder of what removed elements have left. It is also the courier: a hidden element that sends it. */
export const LEFT = 0;

let all: Unsent[] = [];
/** It has the courier in a shadow root, where the product's selectors do not find it. */
let hideout: HTMLElement | undefined;

function take(isWanted: (each: Unsent) => unknown): Unsent[] {
  const taken = all.filter(isWanted);
  all = all.filter((each) => !isWanted(each));
  return taken;
}

function give(holder: number, some: Unsent[]): void {
  all.push(...some.map((each) => ({ ...each, holder })));
}

/** The courier gets a new frame for what is left now, if any of that waits. */
function restartCourier(): void {
  hideout?.remove();
  if (hideout && waits(LEFT)) document.documentElement.append(hideout);
}

/** @internal Whether messages of this holder, or of any, are on their way. */
export const waits = (holder?: number): boolean =>
  all.some((each) => each.waits && (holder ?? each.holder) === each.holder);

/** @internal A frame has told all that it has. */
export function replace(holder: number, some: Unsent[]): void {
  take((each) => each.holder === holder);
  give(holder, some);
  if (!waits(LEFT)) restartCourier();
}

/** @internal The element has been removed. */
export function leave(holder: number, newCourier: () => HTMLElement): void {
  const own = take((each) => each.holder === holder);
  if (!own.length) return;
  give(LEFT, own);
  hideout?.remove();
  hideout = document.createElement('div');
  hideout.style.display = 'none';
  hideout.attachShadow({ mode: 'closed' }).append(newCourier());
  restartCourier();
}

/** @internal Returns what the holder has, and what was left for this room, or for any. It has all of that from now on. */
export function claim(holder: number, room: string | null): Unsent[] {
  const some = take((each) => (each.holder ? each.holder === holder : (room ?? each.room) === each.room));
  give(holder, some);
  if (holder && some.some((each) => !each.holder)) restartCourier();
  return some;
}

/** @internal Of the holder's and of what was left, only that of this user stays. Returns whether messages were lost. */
export function keepOnly(holder: number, user?: string): boolean {
  const isKept = (each: Unsent) => user !== undefined && (each.user || user) === user;
  const gone = take((each) => (each.holder || holder) === holder && !isKept(each));
  if (gone.length) restartCourier();
  return gone.some((each) => each.waits);
}

/** @internal A first message has its room, and is no longer a draft. */
export function begun(holder: number, message: Unsent): void {
  take((each) => each.first?.id === message.first?.id);
  give(holder, [message]);
}
