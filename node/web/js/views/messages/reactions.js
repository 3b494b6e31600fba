// The users who reacted to a message.

import { t } from '../../i18n/index.js';
import { notByBlocked } from '../../state/blocked.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { byTarget } from '../shared/follow.js';
import { pagedList } from '../shared/paged-list.js';
import { closingWith } from '../shared/removed.js';

export function reactionsDialog(app, room, seq) {
  const row = ({ emoji, user }) => {
    app.sync.requestName(user);
    return v(
      'li',
      { key: `${user} ${emoji}` },
      v('span', { class: 'emoji' }, emoji),
      v('span', {}, app.store.state.names.get(user) ?? user),
    );
  };
  openDialog(t('message.whoReacted'), () =>
    closingWith(
      app,
      { room, seq },
      pagedList({
        app,
        load: (next) =>
          app
            .call('reactions', { room, seq, ...(next && { next }) })
            .then((page) => ({ rows: page.reactions.filter(notByBlocked(app.store.state)), next: page.next })),
        row,
        isChangedBy: byTarget({ room, seq }),
      }).el,
    ),
  );
}
