// @ts-check
// The crowd of an open room: how many watch, their signals, and the field with which a watcher joins.

import { h, iconButton } from '../../dom.js';
import { currentLanguage, t } from '../../i18n/index.js';
import { sumTaps } from '../../sdk.js';
import { draftKey } from '../../state/drafts.js';
import { isMuted, isPreviewed } from '../../state/permissions.js';
import { keepWatch } from '../../sync/watch.js';
import { runOnce } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { signalsView } from './signals.js';

/** @import { App, State } from '../../types.js' */

/** @type {(app: App, room: string) => { el: HTMLElement, update(state: State): void, destroy(): void }} */
export function crowdView(app, room) {
  const watchers = h('small', { class: 'watchers' });
  const signals = signalsView(sumTaps((kind, count) => app.callOnce('signal', { room, kind, count })));
  const el = h('div', { class: 'crowd', hidden: true }, watchers, signals.el);
  const watch = keepWatch(app, room, (crowd) => {
    // The sum of all nodes may lack this connection so far.
    watchers.textContent = t('crowd.watchers', { n: Math.max(1, crowd.watchers).toLocaleString(currentLanguage()) });
    signals.hear(crowd.signals ?? {});
  });

  /** @param {State} state */
  function update(state) {
    const about = state.rooms.get(room);
    const kinds = about?.archived ? [] : (about?.signals ?? []);
    watch.update(state);
    el.hidden = kinds.length === 0 && !isPreviewed(state, room);
    signals.update(kinds, !isMuted(about), t('crowd.signals'));
  }

  return { el, update, destroy: watch.destroy };
}

/**
 * The field below a preview. Its text goes to the draft, where the composer finds it after a join without a message.
 * @type {(app: App, room: string) => HTMLElement}
 */
export function firstMessageForm(app, room) {
  const key = draftKey(room, null);
  const label = t('crowd.firstMessage');
  const input = h('input', {
    name: 'first_message',
    placeholder: label,
    'aria-label': label,
    autocomplete: 'off',
    value: app.store.state.drafts.get(key)?.text,
  });
  input.addEventListener('input', () => app.actions.setDraft(room, key, input.value));
  const send = iconButton('send', t('composer.send'), null, { type: 'submit', data: { do: 'send-first' } });

  async function joinAndSend() {
    const text = input.value.trim();
    if (text === '') return;
    // A push may bring the composer before the response comes, and it would show the draft.
    app.store.dispatch({ type: 'draft_sent', key });
    try {
      app.store.dispatch({ type: 'room_loaded', room: await app.call('join', { room }) });
    } catch (error) {
      app.actions.setDraft(room, key, input.value);
      throw error;
    }
    app.showNewest(room);
    app.sender.send(room, text);
    await app.sync.openRoom(room);
  }

  /** @param {SubmitEvent} submitted */
  function onsubmit(submitted) {
    submitted.preventDefault();
    void runOnce(send, joinAndSend, toast);
  }

  return h('form', { class: 'first-message', onsubmit }, input, send);
}
