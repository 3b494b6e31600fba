// Says who has reacted, at the reaction under the pointer or with the focus.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { notByBlocked } from '../../state/blocked.js';

/** A pointer that only passes asks the server nothing. */
const PAUSE_MS = 200;
/** The menu of the message has all of them. */
const NAMES_MAX = 10;
const GAP_PX = 4;

export function showWhoReacted(app, room, list) {
  /** The reaction that the tip is about, and what ends the tip. */
  let shown = null;
  const reactionOf = (target) => target?.closest?.('.reaction') ?? null;

  function show(button) {
    if (button === (shown?.button ?? null)) return;
    shown?.end();
    shown = button && { button, end: tipAt(app, room, button) };
  }

  list.addEventListener('pointerover', ({ target, pointerType }) => {
    if (pointerType !== 'touch' && !target.closest('.reaction-tip')) show(reactionOf(target));
  });
  // A click changes who has reacted.
  list.addEventListener('click', () => show(null));
  list.addEventListener('pointerleave', () => show(null));
  list.addEventListener('focusout', () => show(null));
  list.addEventListener('focusin', ({ target }) => {
    // Tab leads only to the reactions of the message that has the focus.
    const row = target.closest('.message');
    for (const button of list.querySelectorAll('.reaction')) button.tabIndex = row?.contains(button) ? 0 : -1;
    if (target.matches(':focus-visible')) show(reactionOf(target));
  });
}

/** Shows the names after a moment, until Escape or a call of the function that it returns. */
function tipAt(app, room, button) {
  const until = new AbortController();
  const tip = h('span', { class: 'reaction-tip', role: 'tooltip', id: 'reaction-tip' });
  const timer = setTimeout(() => load().catch(end), PAUSE_MS);
  let stopDrawing = null;

  async function load() {
    const seq = Number(button.closest('.message').dataset.seq);
    const { reactions } = await app.call('reactions', { room, seq, emoji: button.dataset.emoji, limit: NAMES_MAX });
    if (until.signal.aborted || reactions.length === 0) return;
    const users = reactions.filter(notByBlocked(app.store.state)).map(({ user }) => user);
    for (const user of users) app.sync.requestName(user);
    button.after(tip);
    button.setAttribute('aria-describedby', tip.id);
    const draw = (state) => (button.isConnected ? drawTip(tip, button, users, state) : end());
    stopDrawing = app.store.onPaint(draw);
    const options = { capture: true, signal: until.signal };
    document.addEventListener('keydown', pressed, options);
    document.addEventListener('scroll', () => draw(app.store.state), options);
    draw(app.store.state);
  }

  function pressed(key) {
    if (key.key !== 'Escape') return;
    if (document.activeElement === button) key.stopPropagation();
    end();
  }

  function end() {
    until.abort();
    clearTimeout(timer);
    stopDrawing?.();
    tip.remove();
    button.removeAttribute('aria-describedby');
  }

  return end;
}

/** It stands above its reaction, and within the page. */
function drawTip(tip, button, users, { names, me }) {
  const some = users.map((user) => (user === me?.user ? t('room.you') : (names.get(user) ?? user))).join(', ');
  const n = Number(button.querySelector('.count').textContent) - users.length;
  tip.textContent = n > 0 ? t('message.reactedMore', { names: some, n }) : some;
  const { left, top } = button.getBoundingClientRect();
  tip.style.left = `${Math.max(GAP_PX, Math.min(left, innerWidth - tip.offsetWidth - GAP_PX))}px`;
  tip.style.top = `${Math.max(GAP_PX, top - tip.offsetHeight - GAP_PX)}px`;
}
