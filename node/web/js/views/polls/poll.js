// A poll in its message: the answers as buttons with their votes. Votes change it in place, because a button that is drawn
// anew loses the focus and the press that is under way.

import { h, icon } from '../../dom.js';
import { errorText, fullTime, t } from '../../i18n/index.js';
import { isMuted, may } from '../../state/permissions.js';
import { choiceAfter, hasEnded } from '../../state/polls.js';
import { messageAt } from '../../state/thread.js';
import { confirmDialog } from '../shared/dialog.js';
import { toast } from '../shared/toast.js';
import { votersDialog } from './voters.js';

/** Timers cannot run longer than this. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** The element of a poll → the function that shows its message as it is now. */
const updates = new WeakMap();
/** Room and seq → the choice that is on its way, and what shows it: its row may be drawn anew meanwhile. */
const sending = new Map();

/** Brings the poll in a row up to date. */
export const updatePoll = (row) => updates.get(row.querySelector('.poll'))?.();

/** `question` is the text of the message, drawn. */
export function pollView(app, asked, question) {
  const { room, seq, content } = asked;
  const answers = content.answers.map((text, index) => answerButton(text, index, () => press(index)));
  const status = h('p', { class: 'poll-status' });
  const action = (name, label, onclick) =>
    h('button', { type: 'button', class: 'quiet', data: { do: name }, onclick }, label);
  const voters = action('poll-voters', t('poll.whoVoted'), () => votersDialog(app, asked));
  const end = action('end-poll', t('poll.end'), () =>
    confirmDialog(t('poll.end'), t('poll.endText'), t('poll.end'), () => app.call('end_poll', { room, seq })),
  );
  const kind = [t(content.secret ? 'poll.secretKind' : 'content.poll'), content.multiple && t('poll.multipleKind')];
  const el = h(
    'div',
    { class: 'poll', role: 'group', 'aria-label': t('content.poll') },
    h('p', { class: 'poll-kind' }, icon('poll'), kind.filter(Boolean).join(' · ')),
    h('div', { class: 'poll-question' }, question),
    answers.map((answer) => answer.el),
    status,
    h('div', { class: 'poll-actions' }, voters, end),
  );
  const key = `${room}/${seq}`;
  const current = () => messageAt(app.store.state, room, seq)?.poll ?? asked.poll;
  const choice = () => sending.get(key)?.wanted ?? current().mine ?? [];
  let isClosed = false;
  let timer = 0;

  /** One vote is on its way at a time, so that the last press counts. */
  async function press(index) {
    if (isClosed) return;
    const isSending = sending.has(key);
    sending.set(key, { wanted: choiceAfter(content, choice(), index), draw });
    draw();
    if (isSending) return;
    try {
      for (let sent = null; sent !== choice(); ) {
        sent = choice();
        await app.call('vote', { room, seq, answers: sent });
        app.store.dispatch({ type: 'own_vote_known', room, seq, answers: sent });
      }
    } catch (error) {
      toast(error.name === 'conflict' ? t('poll.tooLate') : errorText(error));
    }
    const newest = sending.get(key);
    sending.delete(key);
    newest.draw();
  }

  function draw() {
    const { rooms, me } = app.store.state;
    const place = rooms.get(room);
    const poll = current();
    const isOver = hasEnded(poll, Date.now());
    const chosen = choice();
    isClosed = isOver || place === undefined || place.archived;
    answers.forEach(
      (answer, index) => void answer.show(poll.counts[index], poll.voters, chosen.includes(index), isClosed),
    );
    const when = isOver ? t('poll.ended') : poll.ends_ms && t('poll.ends', { time: fullTime(poll.ends_ms) });
    const words = [t('poll.voters', { n: poll.voters }), when].filter(Boolean).join(' · ');
    if (status.textContent !== words) status.textContent = words;
    voters.hidden = content.secret === true || poll.voters === 0;
    end.hidden = isClosed || isMuted(place) || (asked.user !== me?.user && !may(place, 'moderate'));
    clearTimeout(timer);
    const left_ms = poll.ends_ms - Date.now();
    if (!isOver && left_ms < TIMER_MAX_MS) timer = setTimeout(() => el.isConnected && draw(), left_ms + 1);
  }

  updates.set(el, draw);
  if (sending.has(key)) sending.get(key).draw = draw;
  draw();
  return el;
}

function answerButton(text, index, onclick) {
  const count = h('span', { class: 'poll-count' });
  const el = h(
    'button',
    { type: 'button', class: 'poll-answer', data: { do: `answer-${index}` }, onclick },
    icon('check'),
    h('span', { class: 'poll-answer-text', dir: 'auto' }, text),
    count,
  );
  function show(votes, voters, isChosen, isClosed) {
    const words = t('poll.votes', { n: votes });
    if (count.textContent !== words) count.textContent = words;
    el.style.setProperty('--share', `${voters > 0 ? Math.round((100 * votes) / voters) : 0}%`);
    el.setAttribute('aria-pressed', String(isChosen));
    // Unlike `disabled`, this leaves the result to the keyboard and to screen readers.
    el.setAttribute('aria-disabled', String(isClosed));
  }
  return { el, show };
}
