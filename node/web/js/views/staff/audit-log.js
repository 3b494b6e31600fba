// The audit log: what staff, room moderators and server keys did, newest first.

import { h } from '../../dom.js';
import { fullTime, knownText, sizeText, t } from '../../i18n/index.js';
import { handleOf, SYSTEM } from '../../state/profiles.js';
import { v } from '../../vdom.js';
import { roomTitle } from '../messages/message-link.js';
import { openDialog } from '../shared/dialog.js';
import { field, form, selectField } from '../shared/form.js';
import { pager } from '../shared/paged-list.js';

const PAGE = 20;
/** After so many requests a page is shown as it is, and its button goes on. */
const REQUESTS_MAX = 20;

export const auditDialog = (app) => openDialog(t('audit.title'), () => auditLog(app));

/** The log below a form that narrows it to the staff or the keys, and to one user. */
export function filteredAuditLog(app, actionFor) {
  const by = selectField(t('audit.filter.by'), 'by', [
    ['', t('audit.filter.all')],
    ['staff', t('audit.filter.staff')],
    ['keys', t('keys.title')],
  ]);
  const user = field(t('auth.user'), {
    name: 'user',
    maxlength: 33,
    autocapitalize: 'none',
    spellcheck: 'false',
  });
  const log = h('div', {}, auditLog(app, actionFor));
  const show = async () => {
    const filter = Object.entries({
      by: by.input.value,
      user: user.input.value.trim().replace(/^@/, '').toLowerCase(),
    });
    log.replaceChildren(auditLog(app, actionFor, Object.fromEntries(filter.filter(([, value]) => value !== ''))));
  };
  by.input.addEventListener('change', show);
  const fields = [by.el, user.el];
  return h('div', { class: 'audit' }, form({ fields, submit: t('audit.filter.apply'), action: show }), log);
}

/** With a filter, a response can be short or empty although older entries follow. */
export async function auditPage(app, filter, from) {
  const page = { rows: [], next: from, partial: false };
  for (let requests = 0; requests < REQUESTS_MAX; requests++) {
    const fields = { ...filter, limit: PAGE - page.rows.length, ...(page.next && { next: page.next }) };
    const { entries, next, partial = false } = await app.call('audit', fields);
    Object.assign(page, { rows: [...page.rows, ...entries], next, partial: page.partial || partial });
    if (!next || page.rows.length >= PAGE) break;
  }
  return page;
}

/** `actionFor(app, entry)` draws what can be done about an entry. */
const auditLog = (app, actionFor = () => false, filter = {}) =>
  pager({
    app,
    load: (next) => auditPage(app, filter, next),
    row: (entry) =>
      v(
        'li',
        { key: JSON.stringify(entry), class: 'entry' },
        v('span', {}, entryText(entry, app.store.state)),
        v('small', {}, [fullTime(entry.at_ms), entry.reason || entry.note].filter(Boolean).join(' · ')),
        actionFor(app, entry),
      ),
  }).el;

/** An entry as a sentence. An unknown act shows the server's name for it. */
function entryText(entry, state) {
  const { name, room } = entry;
  const values = {
    by: handleOf(entry.by),
    user: handleOf(entry.user ?? ''),
    room: room && titleIn(state, entry),
    name,
  };
  if (entry.act === 'community_set') return communityText(entry, values);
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

function communityText({ field, value }, { by }) {
  const name = knownText(`configured.${field}`, field);
  if (field === 'subject_given') return t('audit.subject_given', { by, user: handleOf(value) });
  if (field === 'subject_removed') return t('audit.subject_removed', { by, user: handleOf(value) });
  if (field === 'exported') return t('audit.exported', { by });
  if (field === 'exported_with_hashes') return t('audit.exported_with_hashes', { by });
  if (field === 'team_logo' && value !== '') return t('audit.logo_set', { by });
  if (value === '') return t('audit.community_cleared', { by, name });
  const isText = ['team_name', 'push_contact'].includes(field);
  const words = field.endsWith('_bytes_max') ? sizeText(Number(value)) : knownText(`configured.${value}`, value);
  return t('audit.community_set', { by, name, value: isText ? value : words });
}

/** A direct or deleted room has no title, and the staff page knows no rooms. Then the id stands for it. */
const titleIn = (state, { room, room_title }) => room_title ?? (state.rooms ? roomTitle(state, room) : room);
