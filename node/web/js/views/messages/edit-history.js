// The earlier versions of an edited message, for moderators.

import { h } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { messageAt } from '../../state/thread.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { byTarget } from '../shared/follow.js';
import { whileShown } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { closingWith } from '../shared/removed.js';
import { previewText } from './message-content.js';

export function editsDialog(app, message) {
  const { room, seq } = message;
  const now = h('p', { class: 'about-message', dir: 'auto' });
  const textIn = (state) => previewText(messageAt(state, room, seq) ?? message, state);
  whileShown(
    app,
    now,
    (state) => [textIn(state)],
    (state) => now.replaceChildren(textIn(state)),
  );
  openDialog(t('edits.title'), () => [
    h('section', {}, h('h3', {}, t('edits.now')), closingWith(app, message, now)),
    h(
      'section',
      {},
      h('h3', {}, t('edits.before')),
      pagedList({
        app,
        isChangedBy: byTarget(message),
        load: () =>
          app.call('edits', { room, seq }).then(({ versions }) => ({ rows: versions.toReversed(), next: null })),
        row: (version) =>
          v(
            'li',
            { class: 'version' },
            v('small', {}, fullTime(version.at_ms)),
            v('p', { class: 'about-message', dir: 'auto' }, previewText(version, app.store.state)),
          ),
      }).el,
    ),
  ]);
}
