// The panel with all people of the server, from which one starts a chat.

import { t } from '../../i18n/index.js';
import { mayWriteTo } from '../../state/permissions.js';
import { v } from '../../vdom.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { personButton } from './person-card.js';
import { personRow, userSearch } from './user-search.js';

export function directoryPanel(app) {
  openPanel(
    'directory',
    t('directory.title'),
    (leave) => {
      const buttons = (user) => rowButtons(app, user, leave);
      const search = userSearch(app, buttons);
      const all = pagedList({
        app,
        load: (next) => load(app, next),
        row: ({ user }) => personRow(app, { user, name: app.store.state.names.get(user) }, buttons(user)),
        scrolls: true,
      });
      // A phone's keyboard would cover the list.
      search.input.toggleAttribute('autofocus', matchMedia('(hover: hover)').matches);
      search.input.addEventListener('input', () => {
        all.el.hidden = search.input.value.trim() !== '';
      });
      return [search.el, all.el];
    },
    'directory',
  );
}

async function load(app, next) {
  try {
    const page = await app.call('people', { ...(next && { next }) });
    app.store.dispatch({ type: 'names_loaded', profiles: page.users });
    return { ...page, rows: page.users };
  } catch (error) {
    throw error.name === 'feature_off' ? new Error(t('directory.off')) : error;
  }
}

function rowButtons(app, user, leave) {
  const { me, names } = app.store.state;
  if (user === me?.user) return v('small', {}, t('room.you'));
  const name = names.get(user) ?? user;
  const write = () => {
    leave();
    return openDirectRoom(app, user);
  };
  const props = { 'aria-label': `${t('directory.chat')}: ${name}` };
  return v(
    'div',
    { class: 'row-actions' },
    mayWriteTo(app.store.state, user) && vButton('message', t('directory.chat'), write, null, props),
    personButton(app, user, name),
  );
}
