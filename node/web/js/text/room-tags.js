// @ts-check
// `#room` in a text: the words of a title with hyphens between them. It is plain text, so every client shows it.

/** `C#` and `#12` are none. */
export const ROOM_TAG = /(?<![\p{L}\p{N}&#/])#((?=[\p{N}_-]*\p{L})[\p{L}\p{N}](?:[_-]?[\p{L}\p{M}\p{N}])*)/u;
const PARTICLE = /^방?(?:[은는이가을를의도만와과]|(?:에서?|으?로|이?랑|부터|까지)[는도만]?)?$/;

/** @param {string} title */
export const tagOf = (title) => (title.normalize('NFC').match(/[\p{L}\p{N}][\p{L}\p{M}\p{N}]*/gu) ?? []).join('-');

/**
 * The rooms that have this tag, or else those that have it without a Korean particle.
 * @template {{ title: string }} Titled
 * @param {Titled[]} rooms
 * @param {string} tag
 */
export function roomsTagged(rooms, tag) {
  const [typed = '', ...tags] = [tag, ...rooms.map(({ title }) => title)].map((text) => tagOf(text).toLowerCase());
  const fits = (own = '') =>
    tags.includes(typed)
      ? own === typed
      : own !== '' && typed.startsWith(own) && PARTICLE.test(typed.slice(own.length));
  return rooms.filter((_, at) => fits(tags[at]));
}
