// @ts-check
// Tells of messages that have failed out of sight. Those whose room is gone are handed back in a dialog.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { openDialog } from './dialog.js';
import { toast } from './toast.js';

/** @param {import('../../types.js').Store} store */
export function reportUnsent(store) {
  let before = store.state.outbox;
  const texts = h('div', { class: 'fields' });
  /** Cid → room of what the dialog shows. @type {Map<string, string>} */
  const shown = new Map();

  function open() {
    texts.replaceChildren();
    shown.clear();
    openDialog(t('unsent.title'), () => [h('p', {}, t('unsent.noRoom')), texts]);
    texts.closest('dialog')?.addEventListener('close', () => {
      for (const [cid, room] of shown) store.dispatch({ type: 'send_discarded', room, cid });
    });
  }

  store.subscribe(({ outbox, rooms, nextRooms, roomsStatus, open: inSight }, input) => {
    const isRemoval = input.type === 'room_removed';
    const all = isRemoval ? before : outbox;
    before = outbox;
    if (input.type === 'send_failed' && input.room !== inSight) toast(t('unsent.elsewhere'));
    if (!isRemoval && !['send_failed', 'rooms_loaded', 'unsent_found'].includes(input.type)) return;
    for (const [room, entries] of all) {
      const isUnlisted = nextRooms === null && roomsStatus === 'current' && !rooms.has(room);
      for (const { cid, text, file, status } of entries) {
        if (!(isRemoval ? room === input.room && status !== 'sent' : isUnlisted && status === 'failed')) continue;
        if (!texts.isConnected) open();
        const value = text || file?.name;
        if (!shown.has(cid)) texts.append(h('textarea', { readonly: true, 'aria-label': t('unsent.title'), value }));
        shown.set(cid, room);
      }
    }
  });
}
