// Draws one message, or an album: several pictures of one user in a grid.

import { h, icon } from '../../dom.js';
import { errorText, fullTime, t, time } from '../../i18n/index.js';
import { isWriting } from '../../state/messages.js';
import { HAS_LOCATION } from '../../state/outbox.js';
import { avatar } from '../../vdom.js';
import { drawnUpload, opener } from '../files/message-file.js';
import { pictureView } from '../files/picture.js';
import { personAvatar } from '../people/person-avatar.js';
import { personDialog } from '../people/person-card.js';
import { messageButtons, pressedNote } from './buttons.js';
import { endNote, stopButton } from './live.js';
import { messageMenu } from './message-actions.js';
import { blockedBubble, bubble, marks, quote, reactions, threadLink } from './message-content.js';
import { richText } from './rich-text.js';
import { webCard } from './web-card.js';

export function messageRow(app, place, row, state) {
  const { room } = place;
  const message = row.event;
  return h(
    'li',
    { class: `message ${classesOf(row)}`, ...focusable(row) },
    gutter(app, row),
    h(
      'div',
      { class: 'message-body' },
      senderName(app, row),
      !row.folded && message.reply && message.reply !== place.thread && quote(app, room, message.reply, state),
      h(
        'div',
        { class: 'line' },
        row.folded ? blockedBubble(app, room, message) : bubble(app, message, state, place.unfolded),
        stamp(row, state, row.mayStop && stopButton(app, message)),
      ),
      endNote(message, state),
      !row.folded && row.mayPress && messageButtons(app, message),
      !row.folded && pressedNote(message),
      !row.folded && webCard(app, room, message, state),
      drawnUpload(app, room, row),
      reactions(app, room, message),
      place.thread === undefined && threadLink(app, room, message),
      row.reached && h('small', { class: 'receipts' }, row.reached),
      row.status === 'failed' && failedNote(app, row, room),
    ),
  );
}

/** The number of larger pictures at the start of an album, two in a row, so that its rows of three are full. */
const LARGE_TILES = [0, 4, 2];

/** `tiles` are the elements of the pictures. The caption and the quoted message are those of the first. */
export function albumRow(app, { room, unfolded }, row, state, tiles) {
  const { event } = row.parts[0];
  return h(
    'li',
    { class: `album ${classesOf(row)}` },
    gutter(app, row),
    h(
      'div',
      { class: 'message-body' },
      senderName(app, row),
      event.reply && quote(app, room, event.reply, state),
      h(
        'div',
        { class: 'line' },
        h('div', { class: 'album-grid', data: { large: LARGE_TILES[tiles.length % 3] } }, tiles),
        stamp(row, state),
      ),
      event.text && h('div', { class: 'bubble album-caption', dir: 'auto' }, richText(app, event, state, unfolded)),
      row.reached && h('small', { class: 'receipts' }, row.reached),
    ),
  );
}

/** One picture of an album. It is a message of its own, with its own reactions. */
export function tile(app, place, row, state) {
  const { room } = place;
  const message = row.event;
  // On phones the picture leaves no room for the button of its actions, so they are in the viewer too.
  const open = opener(app, message, (seq) => messageMenu(app, place, seq));
  return h(
    'div',
    { class: `message tile ${row.status}`, ...focusable(row) },
    pictureView(app, message, { open, box: null }),
    drawnUpload(app, room, row),
    h(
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
    isWriting(row.event) && 'writing',
    row.status !== 'logged' && row.status,
  ]
    .filter(Boolean)
    .join(' ');

const focusable = ({ status, event }) => ({
  tabindex: status === 'logged' ? -1 : null,
  data: { status, ...(event.seq && { seq: event.seq }) },
});

/** A click on the picture or the name of a sender shows who it is. A webhook is nobody. */
const gutter = (app, row) =>
  !row.own &&
  h(
    'span',
    { class: 'gutter' },
    row.first && row.event?.webhook && h('span', { class: 'face' }, avatar(row.event.webhook.webhook, row.name)),
    row.first &&
      !row.event?.webhook &&
      h(
        'button',
        {
          type: 'button',
          class: 'face',
          tabindex: -1,
          data: { do: 'person' },
          'aria-label': t('person.about', { name: row.name }),
          onclick: () => personDialog(app, row.user),
        },
        personAvatar(app, row.user, row.name),
      ),
  );

const senderName = (app, row) =>
  row.named
    ? h(
        'span',
        { class: 'sender', onclick: row.event?.webhook ? null : () => personDialog(app, row.user) },
        row.name,
        row.program && h('small', { class: 'program' }, t('message.program')),
        row.namesake && h('small', {}, ` @${row.user}`),
      )
    : h('span', { class: 'sr-only' }, row.own ? t('room.you') : row.name);

const stamp = (row, state, stop = null) =>
  h(
    'span',
    { class: 'stamp' },
    statusMark(row),
    row.event && marks(row.event, state),
    h('time', { datetime: new Date(row.at_ms).toISOString(), title: fullTime(row.at_ms) }, time(row.at_ms)),
    stop,
  );

/**
 * Writes how many have not read a message into its row. The row is not drawn again, which would stop a video and end a
 * selection whenever somebody reads.
 */
export function drawNotRead(row, count = 0) {
  const known = row.querySelector('.not-read');
  if (Number(known?.dataset.count ?? 0) === count) return;
  known?.remove();
  if (count === 0) return;
  const label = t('receipt.notRead', { n: count });
  const props = { class: 'not-read', role: 'img', title: label, 'aria-label': label, data: { count } };
  row.querySelector('.stamp')?.append(h('span', props));
}

function statusMark({ status }) {
  if (status === 'waiting' || status === 'sending')
    return h('span', { class: 'mark', role: 'img', 'aria-label': t('send.waiting') }, icon('clock'));
  if (status === 'failed')
    return h('span', { class: 'mark', role: 'img', 'aria-label': t('send.failed') }, icon('alert'));
  return null;
}

function failedNote(app, row, room) {
  const asks = row.error === HAS_LOCATION;
  return h(
    'div',
    { class: 'failed-note', role: 'alert' },
    h(
      'span',
      {},
      asks ? t('files.location') : `${t('send.failed')} ${errorText({ name: row.error, message: row.detail })}`,
    ),
    h(
      'button',
      { type: 'button', data: { do: 'retry' }, onclick: () => app.sender.retry(room, row.key) },
      t(asks ? 'files.sendAnyway' : 'send.retry'),
    ),
    h(
      'button',
      { type: 'button', data: { do: 'discard' }, onclick: () => app.sender.discard(room, row.key) },
      t('send.discard'),
    ),
  );
}
