// A poll in its message: the answers as buttons with their votes.

import { errorText, fullTime, t } from '../../i18n/index.js';
import { isMuted, isPreviewed, may } from '../../state/permissions.js';
import { choiceAfter, hasEnded } from '../../state/polls.js';
import { messageAt } from '../../state/thread.js';
import { withWaitingChanges } from '../../state/waiting.js';
import { useLayoutEffect, useState, v, vIcon } from '../../vdom.js';
import { confirmDialog } from '../shared/dialog.js';
import { toast } from '../shared/toast.js';
import { votersDialog } from './voters.js';

/** Timers cannot run longer than this. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** Its children are the question. */
export function Poll({ app, message, children = null }) {
  const { room, seq, content, poll } = message;
  const { rooms, me } = app.store.state;
  const [, redraw] = useState({});
  const place = rooms.get(room);
  const isOver = hasEnded(poll, Date.now());
  const isOutside = isPreviewed(app.store.state, room);
  const isClosed = isOver || isOutside || place === undefined || Boolean(place.archived);
  useLayoutEffect(() => {
    const left_ms = poll.ends_ms - Date.now();
    const timer = !isOver && left_ms < TIMER_MAX_MS && setTimeout(redraw, left_ms + 1, {});
    return () => clearTimeout(timer);
  });

  async function press(index) {
    if (isClosed) return;
    // An earlier press may not be drawn yet.
    const now = withWaitingChanges(app.store.state, messageAt(app.store.state, room, seq) ?? message);
    const answers = choiceAfter(content, now.poll?.mine ?? [], index);
    try {
      await app.call('vote', { room, seq, answers, ...(content.multiple && { answer: index }) });
    } catch (error) {
      toast(errorText(error));
    }
  }

  const answer = (text, index) =>
    v(
      'button',
      {
        type: 'button',
        class: 'poll-answer',
        'data-do': `answer-${index}`,
        style: { '--share': `${poll.voters > 0 ? Math.round((100 * poll.counts[index]) / poll.voters) : 0}%` },
        'aria-pressed': poll.mine?.includes(index) ?? false,
        // Unlike `disabled`, this leaves the result to the keyboard and to screen readers.
        'aria-disabled': isClosed,
        onclick: () => press(index),
      },
      vIcon('check'),
      v('span', { class: 'poll-answer-text', dir: 'auto' }, text),
      v('span', { class: 'poll-count' }, t('poll.votes', { n: poll.counts[index] })),
    );
  const action = (name, label, hidden, onclick) =>
    v('button', { type: 'button', class: 'quiet', 'data-do': name, hidden, onclick }, label);
  const end = () =>
    confirmDialog(t('poll.end'), t('poll.endText'), t('poll.end'), () => app.call('end_poll', { room, seq }));
  const mayEnd = !isClosed && !isMuted(place) && (message.user === me?.user || may(place, 'moderate'));
  const kind = [t(content.secret ? 'poll.secretKind' : 'content.poll'), content.multiple && t('poll.multipleKind')];
  const when = isOver ? t('poll.ended') : poll.ends_ms && t('poll.ends', { time: fullTime(poll.ends_ms) });
  return v(
    'div',
    { class: 'poll', role: 'group', 'aria-label': t('content.poll') },
    v('p', { class: 'poll-kind' }, vIcon('poll'), kind.filter(Boolean).join(' · ')),
    v('div', { class: 'poll-question' }, children),
    content.answers.map(answer),
    v('p', { class: 'poll-status' }, [t('poll.voters', { n: poll.voters }), when].filter(Boolean).join(' · ')),
    v(
      'div',
      { class: 'poll-actions' },
      action('poll-voters', t('poll.whoVoted'), isOutside || content.secret || poll.voters === 0, () =>
        votersDialog(app, message),
      ),
      action('end-poll', t('poll.end'), !mayEnd, end),
    ),
  );
}
