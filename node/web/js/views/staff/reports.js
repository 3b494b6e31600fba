// The report queue of the moderators.

import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { handleOf, SYSTEM } from '../../state/profiles.js';
import { nextStates } from '../../state/reports.js';
import { v } from '../../vdom.js';
import { roomTitle } from '../messages/message-link.js';
import { closeDialogs, confirmDialog, openDialog } from '../shared/dialog.js';
import { WITH_INBOX } from '../shared/follow.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { toast } from '../shared/toast.js';

const STATES = ['open', 'taken', 'resolved', 'dismissed'];

export const reportQueueDialog = (app) => openDialog(t('reports.title'), () => reportQueue(app));

export function reportQueue(app) {
  let state = STATES[0];
  const list = pagedList({
    app,
    ...WITH_INBOX,
    load: (next) =>
      app.call('reports', { state, ...(next && { next }) }).then((page) => ({ rows: page.reports, next: page.next })),
    row: (report, reload) => reportRow(app, report, reload),
  });
  const tabs = STATES.map((each) =>
    h(
      'button',
      { type: 'button', 'aria-pressed': String(each === state), data: { state: each }, onclick: () => show(each) },
      t(`reports.${each}`),
    ),
  );
  const show = (next) => {
    state = next;
    for (const tab of tabs) tab.setAttribute('aria-pressed', String(tab.dataset.state === state));
    void list.restart();
  };
  return [h('div', { class: 'report-states', role: 'group', 'aria-label': t('reports.state') }, tabs), list.el];
}

function reportRow(app, report, reload) {
  const { report: id, by, at_ms, user, seq, reason, note, context, steps, state } = report;
  const move = (to) =>
    vButton(to, t(`move.${to}`), async () => {
      await app.call('move_report', { report: id, state: to });
      await reload();
    });
  const remove = () =>
    confirmDialog(t('reports.delete'), t('reports.deleteText', { user }), t('reports.delete'), async () => {
      await app.call('delete_reported', { report: id });
      // That has resolved the report.
      await reload();
      // After the question has closed, which would take the notice with it.
      setTimeout(() => toast(t('reports.deleted')));
    });
  const last = steps.at(-1);
  return v(
    'li',
    { key: id, class: 'report', 'data-report': id },
    v(
      'div',
      { class: 'grow' },
      v('strong', {}, `${t(`report.${reason}`)} · ${handleOf(user)}`),
      v('small', {}, t('reports.by', { by, time: fullTime(at_ms) })),
      report.room && roomLink(app, report),
      note && v('p', {}, note),
      report.unverified && v('p', { class: 'hint unverified' }, t('secret.unverified')),
      last && v('small', {}, `${t(`reports.${state}`)} · @${last.by}`),
    ),
    context.length > 0 &&
      v(
        'ol',
        { class: 'context', tabindex: 0, 'aria-label': t('reports.context') },
        context.map((line) =>
          v('li', { class: line.seq === seq ? 'reported' : '' }, v('b', {}, `${handleOf(line.user)} `), line.text),
        ),
      ),
    v(
      'div',
      { class: 'actions' },
      app.addressOfUser &&
        user !== SYSTEM &&
        v('a', { class: 'button', href: app.addressOfUser(user) }, t('accounts.open')),
      seq && vButton('delete-reported', t('reports.delete'), remove, 'danger'),
      nextStates(report, app.store.state.me?.user).map(move),
    ),
  );
}

/** Leads a member to the message, and other staff to what the staff page knows of the room. */
function roomLink(app, { room, room_title, seq }) {
  const { state } = app.store;
  const isMember = state.rooms?.get(room)?.my?.state === 'joined';
  const name = isMember ? roomTitle(state, room) : room_title || room;
  const show = (click) => {
    click.preventDefault();
    closeDialogs();
    void app.showMessage(room, seq);
  };
  const way = isMember
    ? { href: `#${room}`, onclick: show }
    : { href: app.addressOfRoom?.(room) ?? `staff#rooms/${room}` };
  return v('small', {}, v('a', { ...way, 'data-do': 'reported-room' }, t('reports.room', { name })));
}
