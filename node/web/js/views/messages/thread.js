// @ts-check
// A thread beside its room: its timeline and a composer.

import { h, iconButton, isComposing, plainButton } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { draftKey, draftTarget } from '../../state/drafts.js';
import { isPreviewed, may } from '../../state/permissions.js';
import { followedThread } from '../../state/rooms.js';
import { toast } from '../shared/toast.js';
import { composerView } from './composer.js';
import { timelineView } from './timeline.js';

/** @import { App, State, Thread } from '../../types.js' */

/**
 * @param {App} app
 * @param {string} id
 * @param {number} seq
 */
export function threadView(app, id, seq) {
  const timeline = timelineView(app, id, seq);
  const isWritable = !isPreviewed(app.store.state, id);
  const alsoInRoom = h('input', { type: 'checkbox', name: 'also-in-room' });
  const alsoLine = h('label', { class: 'also-in-room' }, alsoInRoom, t('thread.alsoInRoom'));
  const composer = composerView(app, id, seq, placeOf);
  const closeButton = iconButton('close', t('thread.close'), () => app.threads.close(), {
    data: { do: 'close-thread' },
  });
  const followButton = plainButton('follow-thread', '', toggleFollowing, { class: 'follow-thread' });
  const el = h(
    'aside',
    {
      class: 'thread',
      'aria-label': t('thread.title'),
      onkeydown: (key) => key.key === 'Escape' && !isComposing(key) && app.threads.close(),
    },
    h('header', { class: 'panel-head' }, h('h2', {}, t('thread.title')), isWritable && followButton, closeButton),
    timeline.el,
    isWritable && composer.el,
    alsoLine,
  );
  composer.setName(t('thread.title'), t('thread.placeholder'));
  // The room would take these for its own.
  const handlers = { 'leave-messages': composer.focus, 'focus-last-message': timeline.last };
  for (const [name, handle] of Object.entries(handlers))
    el.addEventListener(name, (event) => {
      event.stopPropagation();
      handle();
    });
  composer.el.addEventListener('sent', timeline.showNewest);
  /** @type {Thread['sought']} What the user looked for last. */
  let shown = null;

  /** A message that answers the root message stands in the room too (state/thread.js). One at a time. */
  function placeOf() {
    const also = alsoInRoom.checked && !alsoLine.hidden;
    alsoInRoom.checked = false;
    return { thread: seq, ...(also && { reply: seq }) };
  }

  function isFollowed() {
    return followedThread(app.store.state.rooms.get(id)?.my, seq) !== undefined;
  }

  async function toggleFollowing() {
    const follows = !isFollowed();
    try {
      await app.sync.readMarks.setFollowed(id, seq, follows);
      toast(t(follows ? 'thread.followed' : 'thread.unfollowed'));
    } catch (error) {
      toast(errorText(error));
    }
  }

  /** @param {State} state */
  function update(state) {
    const label = t(isFollowed() ? 'thread.unfollow' : 'thread.follow');
    if (followButton.textContent !== label) followButton.textContent = label;
    composer.update(state);
    // A message answers only one other.
    alsoLine.hidden = draftTarget(state, draftKey(id, seq)) !== null || !may(state.rooms.get(id), 'send');
    timeline.update(state);
    const sought = state.thread?.sought ?? null;
    if (sought !== null && sought !== shown && timeline.show(sought.seq)) shown = sought;
  }

  /** On touch screens the keyboard would cover half of the page, so the composer gets no focus. */
  function focus() {
    if (shown !== null) return;
    if (!isWritable || !matchMedia('(hover: hover)').matches || !composer.focus()) closeButton.focus();
  }

  function destroy() {
    timeline.destroy();
    composer.destroy();
  }

  return { el, composer, update, focus, destroy };
}
