// The audit log: what staff, room moderators and server keys did, newest first.

import { h } from '../../dom.js';
import { fullTime, knownText, t } from '../../i18n/index.js';
import { handleOf, SYSTEM } from '../../state/profiles.js';
import { roomTitle } from '../messages/message-link.js';
import { openDialog } from '../shared/dialog.js';
import { pager } from '../shared/paged-list.js';

const PAGE = 20;

export const auditDialog = (app) => openDialog(t('audit.title'), () => auditLog(app));

/** `actionFor(app, entry)` draws what can be done about an entry. */
export const auditLog = (app, actionFor = () => false) =>
  pager({
    load: (next) =>
      app.call('audit', { limit: PAGE, ...(next && { next }) }).then((page) => ({ ...page, rows: page.entries })),
    row: (entry) =>
      h(
        'li',
        { class: 'entry' },
        h('span', {}, entryText(entry, app.store.state)),
        h('small', {}, [fullTime(entry.at_ms), entry.reason || entry.note].filter(Boolean).join(' · ')),
        actionFor(app, entry),
      ),
  }).el;

/** An entry as a sentence. An unknown act shows the server's name for it. */
function entryText(entry, state) {
  const { name, room } = entry;
  const values = { by: handleOf(entry.by), user: handleOf(entry.user ?? ''), room: room && titleIn(state, room), name };
  if (entry.act === 'server')
    return knownText(`audit.server.${entry.deed}`, `${name}: ${entry.deed}`, {
      ...values,
      user: handleOf(entry.user ?? SYSTEM),
    });
  if (entry.act === 'key_revoked' && entry.by === SYSTEM) values.by = t('audit.operator');
  if (entry.act === 'appointed')
    return entry.role === 'none'
      ? t('audit.dismissed', values)
      : t('audit.appointed', { ...values, role: t(`staff.${entry.role}`) });
  if (entry.act === 'report') return t('audit.report', { ...values, state: t(`reports.${entry.state}`) });
  if (entry.act === 'room')
    return t(`deed.${entry.deed}`, { ...values, role: entry.role && t(`role.${entry.role}`), seq: entry.seq });
  return knownText(`audit.${entry.act}`, `${values.by}: ${entry.act}`, values);
}

/** The staff page knows no rooms, so it names them by their id. */
const titleIn = (state, room) => (state.rooms ? roomTitle(state, room) : room);
