// Draws one message, or an album: several pictures of one user in a grid.

import { errorText, fullTime, loadSentences, t, time } from '../../i18n/index.js';
import { isWriting } from '../../state/messages.js';
import { HAS_LOCATION } from '../../state/outbox.js';
import { isPreviewed } from '../../state/permissions.js';
import { useLayoutEffect, useState, v, vAvatar, vIcon } from '../../vdom.js';
import { drawnUpload, opener } from '../files/message-file.js';
import { pictureView } from '../files/picture.js';
import { vPersonAvatar } from '../people/person-avatar.js';
import { personDialog } from '../people/person-card.js';
import { undeliveredNote } from '../secret/undelivered.js';
import { blockedBubble, bubble } from './bubble.js';
import { messageButtons, pressedNote } from './buttons.js';
import { endNote, stopButton } from './live.js';
import { messageMenu } from './message-actions.js';
import { marks, quote, reactions, threadLink } from './message-content.js';
import { richText } from './rich-text.js';
import { takeBack } from './take-back.js';
import { webCard } from './web-card.js';

export function messageRow(app, place, row, state) {
  const { room } = place;
  const message = row.event;
  return v(
    'li',
    { class: `message ${classesOf(row)}`, ...focusable(row) },
    gutter(app, row),
    v(
      'div',
      { class: 'message-body' },
      senderName(app, row),
      !row.folded && message.reply && message.reply !== place.thread && quote(app, room, message.reply, state),
      v(
        'div',
        { class: 'line' },
        row.folded ? blockedBubble(app, room, message) : bubble(app, message, state),
        stamp(row, state, row.mayStop && stopButton(app, message)),
      ),
      !row.folded && endNote(message, state),
      !row.folded && row.mayPress && messageButtons(app, message),
      !row.folded && pressedNote(message),
      !row.folded && !isPreviewed(state, room) && webCard(app, room, message, state),
      drawnUpload(app, room, row),
      reactions(app, room, message),
      place.thread === undefined && threadLink(app, room, message),
      receipts(row),
      undeliveredNote({ app, room, rows: [row], state }),
      row.status === 'failed' && failedNote(app, row, room),
      row.isHeld && heldNote(app, row, room),
    ),
  );
}

/** The number of larger pictures at the start of an album, two in a row, so that its rows of three are full. */
const LARGE_TILES = [0, 4, 2];

/** The caption and the quoted message are those of the first. */
export function albumRow(app, place, row, state) {
  const tiles = row.parts.map((part) => tile(app, place, part, state));
  const { event } = row.parts[0];
  return v(
    'li',
    { class: `album ${classesOf(row)}` },
    gutter(app, row),
    v(
      'div',
      { class: 'message-body' },
      senderName(app, row),
      event.reply && quote(app, place.room, event.reply, state),
      v(
        'div',
        { class: 'line' },
        v('div', { class: 'album-grid', 'data-large': LARGE_TILES[tiles.length % 3] }, tiles),
        stamp(row, state),
      ),
      event.text !== '' && v('div', { class: 'bubble album-caption', dir: 'auto' }, richText(app, event, state)),
      receipts(row),
      undeliveredNote({ app, room: place.room, rows: row.parts, state }),
    ),
  );
}

/** One picture of an album. It is a message of its own, with its own reactions. */
function tile(app, place, row, state) {
  const { room } = place;
  const message = row.event;
  // On phones the picture leaves no room for the button of its actions, so they are in the viewer too.
  const open = opener(app, message, (seq) => messageMenu(app, place, seq));
  return v(
    'div',
    { key: row.key, class: `message tile ${row.status}`, ...focusable(row) },
    pictureView(app, message, { open, box: null }),
    drawnUpload(app, room, row),
    v(
      'div',
      { class: 'tile-marks' },
      marks(message, state),
      reactions(app, room, message),
      place.thread === undefined && threadLink(app, room, message),
    ),
  );
}

const classesOf = (row) =>
  [
    row.own ? 'own' : 'other',
    row.first && 'first',
    row.last && 'last',
    isWriting(row.event) && !row.folded && 'writing',
    row.status !== 'logged' && row.status,
  ]
    .filter(Boolean)
    .join(' ');

const focusable = ({ status, event }) => ({
  tabindex: status === 'logged' ? -1 : null,
  'data-status': status,
  'data-seq': event.seq,
});

const receipts = ({ reached }) => (reached ? v('small', { class: 'receipts' }, reached) : null);

/** A click on the picture or the name of a sender shows who it is. A webhook is nobody. */
const gutter = (app, row) =>
  !row.own &&
  v(
    'span',
    { class: 'gutter' },
    row.first && row.event?.webhook && v('span', { class: 'face' }, vAvatar(row.event.webhook.webhook, row.name)),
    row.first &&
      !row.event?.webhook &&
      v(
        'button',
        {
          type: 'button',
          class: 'face',
          tabindex: -1,
          'data-do': 'person',
          'aria-label': t('person.about', { name: row.name }),
          onclick: () => personDialog(app, row.user),
        },
        vPersonAvatar(app, row.user, row.name),
      ),
  );

/** It stands before the name in a box of its own, which no name can imitate. */
const roleMark = (role) => role && v('small', { class: 'role' }, t(`role.${role}`));

const senderName = (app, row) =>
  row.named
    ? v(
        'span',
        { class: 'sender', onclick: row.event?.webhook ? null : () => personDialog(app, row.user) },
        roleMark(row.event?.sender?.role),
        row.name,
        row.program && v('small', { class: 'program' }, t('message.program')),
        row.namesake && v('small', {}, ` @${row.user}`),
        row.isTimeAbove && timeOf(row),
      )
    : v('span', { class: 'sr-only' }, row.own ? t('room.you') : row.name);

const stamp = (row, state, stop = null) =>
  v(
    'span',
    { class: 'stamp' },
    statusMark(row),
    row.event && marks(row.event, state),
    !row.isTimeAbove && timeOf(row),
    stop,
    row.notRead > 0 && notRead(row.notRead),
  );

const timeOf = ({ at_ms }) =>
  v('time', { datetime: new Date(at_ms).toISOString(), title: fullTime(at_ms) }, time(at_ms));

function notRead(n) {
  const label = t('receipt.notRead', { n });
  return v('span', { class: 'not-read', role: 'img', title: label, 'aria-label': label, 'data-count': n });
}

function statusMark({ status }) {
  if (status === 'waiting' || status === 'sending')
    return v('span', { class: 'mark', role: 'img', 'aria-label': t('send.waiting') }, vIcon('clock'));
  if (status === 'failed')
    return v('span', { class: 'mark', role: 'img', 'aria-label': t('send.failed') }, vIcon('alert'));
  return null;
}

const discardButton = (app, row, room) =>
  v(
    'button',
    { type: 'button', 'data-do': 'discard', onclick: () => app.sender.discard(room, row.key) },
    t('send.discard'),
  );

const heldNote = (app, row, room) =>
  v('div', { class: 'failed-note held', role: 'alert' }, v('span', {}, t('trust.held')), discardButton(app, row, room));

function WhyFailed({ error }) {
  const [, setLoadedFor] = useState(null);
  useLayoutEffect(() => void loadSentences(error).then(() => setLoadedFor(error.name)), [error.name]);
  return `${t('send.failed')} ${errorText(error)}`;
}

function failedNote(app, row, room) {
  const asks = row.error === HAS_LOCATION;
  const edit = ({ target }) => {
    target.dispatchEvent(new Event('leave-messages', { bubbles: true }));
    void takeBack(app, room, row.key);
  };
  return v(
    'div',
    { class: 'failed-note', role: 'alert' },
    v('span', {}, asks ? t('files.location') : v(WhyFailed, { error: { ...row.detail, name: row.error } })),
    v(
      'button',
      { type: 'button', 'data-do': 'retry', onclick: () => app.sender.retry(room, row.key) },
      t(asks ? 'files.sendAnyway' : 'send.retry'),
    ),
    v('button', { type: 'button', 'data-do': 'take-back', onclick: edit }, t('message.edit')),
    discardButton(app, row, room),
  );
}
