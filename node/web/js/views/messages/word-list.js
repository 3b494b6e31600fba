// @ts-check
// A list of suggestions for the word before the composer's cursor, and that list for `#room`.

import { t } from '../../i18n/index.js';
import { matching } from '../../name-match.js';
import { sortedRooms } from '../../state/rooms.js';
import { isSecretRoom } from '../../state/secret.js';
import { endsInCode } from '../../text/editing.js';
import { ROOM_TAG, tagOf } from '../../text/room-tags.js';
import { openRoomFinder } from '../rooms/find-rooms.js';
import { roomRow } from '../search/switcher.js';
import { suggestions } from '../shared/suggestions.js';

/** @import { Room } from '../../sdk.js' */

const SHOWN_MAX = 8;
const PAUSE_MS = 200;

/**
 * `typed` matches a sign and, as its group, the word. People also write these signs for other reasons. Then Enter has to
 * send, so only a word that matches `sure` has an active item. `find` may show items several times.
 * @template Item
 * @param {HTMLTextAreaElement} input
 * @param {{ label: string, typed: RegExp, sure: RegExp, row(item: Item): unknown, textOf(item: Item): string,
 *   find(word: string, show: (items: Item[]) => void): unknown }} kind
 */
export function wordList(input, { label, typed, sure, row, textOf, find }) {
  const list = suggestions(input, { label, row, pick });
  const before = () => input.value.slice(0, input.selectionEnd);
  const atCursor = () => typed.exec(before())?.[1];
  /** Whether the user has closed the list of this word. */
  let isDismissed = false;

  /** To be called after each change of the text. */
  function update() {
    const word = atCursor();
    isDismissed &&= word !== undefined;
    if (word === undefined || isDismissed || endsInCode(before())) return list.hide();
    find(word, (items) => {
      if (atCursor() === word && !isDismissed && document.activeElement === input)
        list.show(items.slice(0, SHOWN_MAX), sure.test(word) ? 0 : -1);
    });
  }

  /** @param {Item} item */
  function pick(item) {
    input.selectionStart = typed.exec(before())?.index ?? input.selectionEnd;
    document.execCommand('insertText', false, textOf(item));
  }

  /** @param {KeyboardEvent} event */
  function keydown(event) {
    const taken = list.keydown(event);
    isDismissed ||= taken && event.key === 'Escape';
    return taken;
  }

  return { el: list.el, update, keydown, hide: list.hide };
}

/** @param {import('../../types.js').App} app @param {string} id @param {HTMLTextAreaElement} input */
export function roomTagList(app, id, input) {
  let findOpen = openRoomFinder(app);
  let open = /** @type {Room[]} */ ([]);
  let timer = 0;
  const namesOf = (/** @type {Room} */ { title }) => [title, tagOf(title)];
  const textOf = (/** @type {Room} */ { title }) => `#${tagOf(title)} `;
  return wordList(input, {
    label: t('rooms.title'),
    typed: /(?<![^\s(])#([\p{L}\p{M}\p{N}_-]{0,64})$/u,
    sure: /^$|\p{L}/u,
    row: (/** @type {Room} */ room) => roomRow(app, room),
    textOf,
    find(word, show) {
      const draw = () => {
        const rooms = [...sortedRooms(app.store.state), ...open].filter((room) => ROOM_TAG.test(textOf(room)));
        show(word === '' ? rooms : matching(rooms, word, namesOf));
      };
      draw();
      // Rooms come and go, so each # reads the directory again.
      if (word === '') findOpen = openRoomFinder(app);
      clearTimeout(timer);
      timer = window.setTimeout(async () => {
        open = await findOpen(isSecretRoom(app.store.state, id) ? '' : word).catch(() => []);
        draw();
      }, PAUSE_MS);
    },
  });
}
