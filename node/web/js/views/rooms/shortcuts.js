// The row above the list of rooms. Each of its buttons opens a panel, and may have a number.

import { h, icon } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { findsRooms } from '../../state/permissions.js';
import { threadsTotal } from '../../state/rooms.js';
import { offersSaved } from '../../state/saved.js';
import { threadsPanel } from '../messages/my-threads.js';
import { savedPanel } from '../messages/saved.js';
import { inboxPanel } from '../notifications/inbox.js';
import { directoryPanel } from '../people/directory.js';
import { searchPanel } from '../search/search.js';
import { panelTitle } from '../shared/panel.js';

/**
 * The texts are `NAME.title`, as the panel has it, or a shorter `label`. `open(app)` opens the panel, `count(state)` is
 * the number, and `isOffered(app)` says whether the server has it.
 */
const SHORTCUTS = [
  { name: 'search', icon: 'search', label: 'search.short', open: searchPanel },
  {
    name: 'inbox',
    icon: 'bell',
    open: inboxPanel,
    count: (state) => state.inboxUnread,
  },
  {
    name: 'threads',
    icon: 'thread',
    open: threadsPanel,
    count: threadsTotal,
  },
  {
    name: 'directory',
    icon: 'book',
    label: 'directory.short',
    open: directoryPanel,
    isOffered: (app) => findsRooms(app.store.state),
  },
  {
    name: 'saved',
    icon: 'bookmark',
    label: 'saved.short',
    open: savedPanel,
    isOffered: (app) => offersSaved(app.store.state),
  },
];

export function shortcutsView(app) {
  const views = SHORTCUTS.map((shortcut) => shortcutView(app, shortcut));
  return {
    el: h(
      'div',
      { class: 'shortcuts' },
      views.map(({ el }) => el),
    ),
    update(state) {
      for (const view of views) view.update(state);
    },
  };
}

function shortcutView(app, { name, icon: sign, label, open, count = () => 0, isOffered = () => true }) {
  const title = t(`${name}.title`);
  const badge = h('span', { class: 'badge mentioned', hidden: true });
  const el = h(
    'button',
    { type: 'button', class: 'shortcut', title, data: { do: name }, onclick: () => open(app) },
    icon(sign),
    h('span', { class: 'shortcut-label' }, label ? t(label) : title),
    badge,
  );
  let drawn = null;

  function update(state) {
    el.hidden = !isOffered(app);
    el.classList.toggle('is-open', panelTitle() === title);
    const n = count(state);
    if (n === drawn) return;
    drawn = n;
    badge.hidden = n === 0;
    badge.textContent = n > 99 ? '99+' : String(n);
    badge.setAttribute('aria-label', t('rooms.unread', { n }));
  }

  return { el, update };
}
