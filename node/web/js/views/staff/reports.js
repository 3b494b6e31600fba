// The report queue of the moderators.

import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { handleOf, SYSTEM } from '../../state/profiles.js';
import { nextStates } from '../../state/reports.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { actionButton } from '../shared/form.js';
import { pagedList } from '../shared/paged-list.js';
import { toast } from '../shared/toast.js';

const STATES = ['open', 'taken', 'resolved', 'dismissed'];

export const reportQueueDialog = (app) => openDialog(t('reports.title'), () => reportQueue(app));

export function reportQueue(app) {
  let state = STATES[0];
  const list = pagedList({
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
    void list.reload();
  };
  return [h('div', { class: 'report-states', role: 'group', 'aria-label': t('reports.state') }, tabs), list.el];
}

function reportRow(app, report, reload) {
  const { report: id, by, at_ms, user, seq, reason, note, context, steps, state } = report;
  const move = (to) =>
    actionButton(
      t(`move.${to}`),
      async () => {
        await app.call('move_report', { report: id, state: to });
        await reload();
      },
      { data: { do: to } },
      toast,
    );
  const remove = () =>
    confirmDialog(t('reports.delete'), t('reports.deleteText', { user }), t('reports.delete'), async () => {
      await app.call('delete_reported', { report: id });
      // That has resolved the report.
      await reload();
      // After the question has closed, which would take the notice with it.
      setTimeout(() => toast(t('reports.deleted')));
    });
  const last = steps.at(-1);
  return h(
    'li',
    { class: 'report', data: { report: id } },
    h(
      'div',
      { class: 'grow' },
      h('strong', {}, `${t(`report.${reason}`)} · ${handleOf(user)}`),
      h('small', {}, t('reports.by', { by, time: fullTime(at_ms) })),
      note && h('p', {}, note),
      report.unverified && h('p', { class: 'hint unverified' }, t('secret.unverified')),
      last && h('small', {}, `${t(`reports.${state}`)} · @${last.by}`),
    ),
    context.length > 0 &&
      h(
        'ol',
        { class: 'context', tabindex: 0, 'aria-label': t('reports.context') },
        context.map((line) =>
          h('li', { class: line.seq === seq ? 'reported' : '' }, h('b', {}, `${handleOf(line.user)} `), line.text),
        ),
      ),
    h(
      'div',
      { class: 'actions' },
      app.addressOfUser &&
        user !== SYSTEM &&
        h('a', { class: 'button', href: app.addressOfUser(user) }, t('accounts.open')),
      seq &&
        h(
          'button',
          { type: 'button', class: 'danger', data: { do: 'delete-reported' }, onclick: remove },
          t('reports.delete'),
        ),
      nextStates(report, app.store.state.me?.user).map(move),
    ),
  );
}
