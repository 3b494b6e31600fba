// All pictures and files of a room, newest first. The next ones come while the user scrolls.

import { h } from '../../dom.js';
import { shortTime, t } from '../../i18n/index.js';
import { isFolded } from '../../state/without-blocked.js';
import { v, vIconButton } from '../../vdom.js';
import { byEvent, INDEX_LAG_MS } from '../shared/follow.js';
import { pagedList } from '../shared/paged-list.js';
import { openRoomPanel } from '../shared/panel.js';
import { tabsView } from '../shared/tabs.js';
import { messageFile } from './message-file.js';
import { pictureView } from './picture.js';
import { openViewer } from './viewer.js';

const PAGE = 60;
const KINDS = ['image', 'file'];

export function roomFilesPanel(app, room) {
  openRoomPanel(room, 'files', t('files.ofRoom'), (leave) => {
    const tab = (kind) => ({
      name: kind,
      label: t(`files.${kind}`),
      build: () => h('div', { class: `room-files ${kind}` }, filesList(app, room, kind, leave)),
    });
    const { list, content } = tabsView(t('files.ofRoom'), KINDS.map(tab));
    return [list, content];
  });
}

function filesList(app, room, has, leave) {
  const list = pagedList({
    app,
    scrolls: true,
    messagesOf: (event) => [event],
    isChangedBy: byEvent((event) => event.room === room && event.content?.file),
    lag_ms: INDEX_LAG_MS,
    none: t('files.none'),
    async load(next) {
      const page = await app.call('search', { room, has, limit: PAGE, ...(next && { next }) });
      const events = page.found
        .map(({ event }) => ({ room, ...event }))
        .filter((event) => !isFolded(app.store.state, event));
      for (const { user } of events) app.sync.requestName(user);
      return { rows: events, next: page.next };
    },
    row: (event) => {
      const toMessage = () => {
        leave();
        app.showMessage(room, event.seq);
      };
      if (has === 'image') {
        const open = () => openViewer(app, list.values().toReversed(), event.seq, { left: leave });
        return v(
          'li',
          { key: event.seq, 'data-seq': event.seq },
          pictureView(app, event, { open, box: null, tabindex: 0 }),
        );
      }
      return v(
        'li',
        { key: event.seq, 'data-seq': event.seq },
        v('div', { class: 'grow' }, messageFile(app, event), v('small', {}, about(app, event))),
        vIconButton('jump', t('viewer.toMessage'), toMessage, { 'data-do': 'to-message' }),
      );
    },
  });
  return list.el;
}

const about = ({ store }, { user, at_ms }) => `${store.state.names.get(user) ?? `@${user}`}, ${shortTime(at_ms)}`;
