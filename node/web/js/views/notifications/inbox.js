// The inbox: what concerned the user, newest first, with the words. It has one entry for each room, thread, invitation
// or request; its mentions are listed one by one.

import { h, iconButton } from '../../dom.js';
import { knownText, shortTime, t } from '../../i18n/index.js';
import { handleOf } from '../../state/profiles.js';
import { mentionedInPlain } from '../../state/secret.js';
import { allEntries } from '../../sync/ended-notifications.js';
import { v, vAvatar } from '../../vdom.js';
import { accountDialog } from '../accounts/account.js';
import { previewText } from '../messages/message-content.js';
import { loadRoomsOf, messageItem, roomTitle } from '../messages/message-link.js';
import { contactsDialog } from '../people/contacts.js';
import { vPersonAvatar } from '../people/person-avatar.js';
import { byEvent } from '../shared/follow.js';
import { actionButton } from '../shared/form.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { toast } from '../shared/toast.js';
import { reportQueueDialog } from '../staff/reports.js';
import { pauseButton } from './pause.js';
import { notificationSettingsDialog } from './settings.js';

const FILTERS = {
  all: (app, leave) => entryList(app, leave, () => true),
  unread: (app, leave) => entryList(app, leave, ({ unread }) => unread),
  mentions: mentionList,
  threads: (app, leave) => entryList(app, leave, ({ tag }) => tag.startsWith('thread-')),
};

const REASONS = new Set([
  'direct',
  'mention',
  'everybody',
  'reply',
  'thread',
  'message',
  'reaction',
  'invitation',
  'contact_request',
  'report',
  'login',
]);

export function inboxPanel(app) {
  openPanel('inbox', t('inbox.title'), (leave) => {
    const list = h('div', { id: 'inbox-list', role: 'tabpanel' });
    const tabs = Object.keys(FILTERS).map((filter) => {
      const props = { type: 'button', role: 'tab', id: `inbox-${filter}`, 'aria-controls': list.id };
      const el = h('button', { ...props, data: { tab: filter }, onclick: () => show(el) }, t(`inbox.filter.${filter}`));
      return el;
    });

    function show(chosen) {
      for (const tab of tabs) {
        tab.setAttribute('aria-selected', String(tab === chosen));
        tab.tabIndex = tab === chosen ? 0 : -1;
      }
      list.setAttribute('aria-labelledby', chosen.id);
      list.replaceChildren(FILTERS[chosen.dataset.tab](app, leave));
    }

    function turn({ key, target }) {
      const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
      if (step === undefined) return;
      const next = tabs.at((tabs.indexOf(target) + step) % tabs.length);
      show(next);
      next.focus();
    }

    const readAll = async () => app.notifications.receivePush('inbox', await app.call('read_inbox'));
    show(tabs[0]);
    return [
      h(
        'div',
        { class: 'inbox-actions' },
        actionButton(t('inbox.readAll'), readAll, { data: { do: 'read-inbox' } }, toast),
        pauseButton(app),
        iconButton('settings', t('notifications.settings'), () => notificationSettingsDialog(app)),
      ),
      h('div', { class: 'tabs', role: 'tablist', 'aria-label': t('inbox.title'), onkeydown: turn }, tabs),
      list,
    ];
  });
}

async function loadNames(app, rows) {
  for (const { user } of rows) app.sync.requestName(user);
  await loadRoomsOf(app, rows);
  for (const { room, message } of rows)
    for (const user of mentionedInPlain(app.store.state, room, message)) app.sync.requestName(user);
}

function mentionList(app, leave) {
  const isNamed = ({ mentions }) => mentions?.room || mentions?.users?.includes(app.store.state.me?.user);
  const isMention = byEvent(isNamed);
  return pagedList({
    app,
    messagesOf: (event) => [event],
    // The inbox also tells of rooms whose events are not pushed.
    isChangedBy: (input) => isMention(input) || input.type === 'inbox_changed',
    async load(next) {
      const page = await app.call('mentions', { ...(next && { next }) });
      await loadNames(app, page.mentions);
      return { ...page, rows: page.mentions };
    },
    row: (event) => messageItem(app, event, leave),
    none: t('mentions.none'),
  }).el;
}

/** An entry shows the message that has its reason, also if newer ones have followed. */
function withItsReason({ reason_message: message, ...entry }) {
  return message ? { ...entry, message, user: message.user, seq: message.seq } : entry;
}

/** The entries for which `isWanted(entry)` holds. */
function entryList(app, leave, isWanted) {
  const { el, values } = pagedList({
    app,
    async load() {
      const rows = (await allEntries(app.call)).filter(isWanted).map(withItsReason);
      await loadNames(app, rows);
      return { rows };
    },
    row: (entry) => v('li', { key: entry.tag }, entryButton(app, entry, leave)),
    messagesOf: ({ message }) => (message && !message.deleted ? [message] : []),
    isChangedBy: ({ type, room }) =>
      type === 'inbox_changed' || (type === 'room_removed' && values().some((entry) => entry.room === room)),
    none: t('inbox.none'),
  });
  return el;
}

/** Why an entry is there, and where it happened or what to do about it. */
function explanation(state, { reason, room, user, device, change }) {
  if (reason === 'account') {
    const advice = user === state.me?.user ? 'inbox.notYourChange' : 'inbox.askStaff';
    return [
      knownText(`inbox.change.${change}`, t('inbox.account')),
      t(change === 'wrong_passwords' ? 'inbox.guessed' : advice),
    ];
  }
  const why = t(`inbox.${REASONS.has(reason) ? reason : 'message'}`, { device: device || t('account.unknownDevice') });
  return [why, reason === 'login' ? t('inbox.notYou') : room && reason !== 'direct' && roomTitle(state, room)];
}

function entryButton(app, entry, leave) {
  const { tag, reason, room, seq, thread, user, at_ms, unread, message } = entry;
  const { state } = app.store;
  const name = (reason !== 'reaction' && message?.webhook?.name) || (state.names.get(user) ?? handleOf(user));
  const open = () => {
    const read = (answer) => app.notifications.receivePush('inbox', answer);
    if (unread) app.call('read_inbox', { tags: [tag] }).then(read, () => {});
    if (reason === 'contact_request') return contactsDialog(app);
    if (reason === 'login' || reason === 'account') return accountDialog(app, 'security');
    if (reason === 'report') return reportQueueDialog(app);
    leave();
    if (seq && reason !== 'invitation') void app.showMessage(room, reason === 'reaction' ? thread : seq);
    else void app.go(room);
  };
  const [why, where] = explanation(state, entry);
  return v(
    'button',
    {
      type: 'button',
      class: `message-link${unread ? ' is-unread' : ''}`,
      'data-do': 'inbox-entry',
      'data-tag': tag,
      onclick: open,
    },
    user ? vPersonAvatar(app, user, name) : vAvatar(room ?? tag, name),
    v(
      'span',
      { class: 'message-link-text' },
      v('span', { class: 'message-link-author' }, v('strong', {}, name), v('time', {}, shortTime(at_ms))),
      v('span', { class: 'message-link-preview', dir: 'auto' }, message ? previewText(message, state) : why),
      v('small', {}, [message && why, where].filter(Boolean).join(' · ')),
      unread && v('span', { class: 'sr-only' }, t('inbox.unread')),
    ),
  );
}
