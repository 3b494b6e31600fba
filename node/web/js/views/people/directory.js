// The panel with all people of the server, from which one starts a chat.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { mayWriteTo } from '../../state/permissions.js';
import { openDirectRoom } from '../rooms/new-room.js';
import { actionButton } from '../shared/form.js';
import { pagedList } from '../shared/paged-list.js';
import { openPanel } from '../shared/panel.js';
import { toast } from '../shared/toast.js';
import { personAvatar } from './person-avatar.js';
import { personButton } from './person-card.js';
import { userSearch } from './user-search.js';

/** What the server says that has no such list: by its settings, or since it is older. */
const WITHOUT_LIST = ['feature_off', 'bad_request'];

export function directoryPanel(app) {
  openPanel(
    'directory',
    t('directory.title'),
    (leave) => {
      const buttons = (user) => rowButtons(app, user, leave);
      const search = userSearch(app, buttons);
      const all = pagedList({
        load: (next) => load(app, next),
        row: ({ user, display_name }) =>
          h(
            'li',
            { data: { user } },
            personAvatar(app, user, display_name),
            h('div', { class: 'grow' }, h('strong', { dir: 'auto' }, display_name), h('small', {}, `@${user}`)),
            buttons(user),
          ),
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
    throw WITHOUT_LIST.includes(error.name) ? new Error(t('directory.off')) : error;
  }
}

function rowButtons(app, user, leave) {
  const { me, names } = app.store.state;
  if (user === me?.user) return h('small', {}, t('room.you'));
  const name = names.get(user) ?? user;
  const write = () => {
    leave();
    return openDirectRoom(app, user);
  };
  const props = { 'aria-label': `${t('directory.chat')}: ${name}`, data: { do: 'message' } };
  return h(
    'div',
    { class: 'row-actions' },
    mayWriteTo(app.store.state, user) && actionButton(t('directory.chat'), write, props, toast),
    personButton(app, user, name),
  );
}
