// Who has voted in an open poll, and for what.

import { t } from '../../i18n/index.js';
import { notByBlocked } from '../../state/blocked.js';
import { v } from '../../vdom.js';
import { openDialog } from '../shared/dialog.js';
import { byTarget } from '../shared/follow.js';
import { pagedList } from '../shared/paged-list.js';
import { closingWith } from '../shared/removed.js';

export function votersDialog(app, { room, seq, content }) {
  const nameOf = (user) => app.store.state.names.get(user) ?? `@${user}`;
  const row = ({ user, answers }) => {
    app.sync.requestName(user);
    const chosen = answers.map((index) => content.answers[index]).join(' · ');
    return v(
      'li',
      { key: user },
      v(
        'span',
        { class: 'grow' },
        v('strong', { 'data-user': user }, nameOf(user)),
        v('span', { dir: 'auto' }, chosen),
      ),
    );
  };
  const load = async (next) => {
    const page = await app.call('poll_votes', { room, seq, ...(next && { next }) });
    return { rows: page.votes.filter(notByBlocked(app.store.state)), next: page.next };
  };
  const { el } = pagedList({ app, load, row, isChangedBy: byTarget({ room, seq }) });
  openDialog(t('poll.whoVoted'), () => closingWith(app, { room, seq }, el));
}
