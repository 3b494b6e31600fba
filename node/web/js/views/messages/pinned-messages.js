// The pinned messages of a room. A click shows the message in the room.

import { shortTime, t } from '../../i18n/index.js';
import { notByBlocked } from '../../state/blocked.js';
import { may } from '../../state/permissions.js';
import { v } from '../../vdom.js';
import { byKinds } from '../shared/follow.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { openRoomPanel } from '../shared/panel.js';
import { messageLink } from './message-link.js';

export function pinsPanel(app, room) {
  openRoomPanel(
    room,
    'pins',
    t('pins.title'),
    (leave) =>
      pagedList({
        app,
        messagesOf: ({ event }) => [{ room, seq: event.seq }],
        isChangedBy: byKinds(room, 'pinned'),
        load: (next) =>
          app
            .call('pins', { room, ...(next && { next }) })
            .then((page) => ({ rows: page.pins.filter(notByBlocked(app.store.state)), next: page.next })),
        row: ({ event, user, at_ms }, reload) => {
          app.sync.requestName(user);
          const by = app.store.state.names.get(user) ?? `@${user}`;
          return v(
            'li',
            { key: event.seq, 'data-seq': event.seq },
            messageLink(app, event, leave, v('small', {}, t('pins.by', { name: by, time: shortTime(at_ms) }))),
            may(app.store.state.rooms.get(room), 'pin') &&
              vButton('unpin', t('message.unpin'), async () => {
                await app.call('pin', { room, seq: event.seq, on: false });
                await reload();
              }),
          );
        },
        none: t('pins.none'),
      }).el,
  );
}
