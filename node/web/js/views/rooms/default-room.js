// Default rooms, which everybody is brought into: what an admin of the server can do about one.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { confirmDialog } from '../shared/dialog.js';
import { actionButton } from '../shared/form.js';
import { drawLate } from '../shared/late.js';
import { toast } from '../shared/toast.js';

/** Whether people are brought into a default room, or why not. */
export const defaultRoomText = ({ paused, by }) => t(`everybody.${paused ?? 'on'}`, { user: by });

/** It appears if the user is an admin of the server, and the server has default rooms. */
export function defaultRoomSection(app, room) {
  const el = h('section', { class: 'default-room', hidden: true });
  const reload = drawLate(el, () => load().catch((error) => (error.temporary ? Promise.reject(error) : null)), app);

  async function set(on) {
    try {
      await app.call('set_default_room', { room, on });
    } catch (error) {
      throw ['forbidden', 'not_found'].includes(error.name) ? new Error(t('everybody.refused')) : error;
    }
    await reload();
    // The button that was pressed is gone, and its dialog may still be open.
    setTimeout(() => el.querySelector('button')?.focus());
  }

  async function load() {
    const [{ staff }, { rooms }] = await Promise.all([app.call('staff'), app.call('default_rooms')]);
    if (!staff.some(({ user, role }) => user === app.store.state.me?.user && role === 'admin')) return null;
    const mark = rooms.find((each) => each.room === room);
    const confirm = () =>
      confirmDialog(t('everybody.add'), t('everybody.addText'), t('everybody.add'), () => set(true));
    return [
      h('h3', {}, t('everybody.title')),
      h('p', { class: 'hint', role: 'status' }, mark ? defaultRoomText(mark) : t('everybody.off')),
      h(
        'div',
        { class: 'actions' },
        (mark === undefined || mark.paused === 'lapsed') &&
          h('button', { type: 'button', data: { do: 'add-everybody' }, onclick: confirm }, t('everybody.add')),
        mark && actionButton(t('everybody.stop'), () => set(false), { data: { do: 'stop-everybody' } }, toast),
      ),
    ];
  }

  return el;
}
