// Which commands of a room's bots fit what the user types.

import { matching } from '../name-match.js';

/** A command begins its message. */
const TYPED = /^\/([\p{L}\p{M}\p{N}_-]{0,32})$/u;

/** The letters between the slash and the cursor, or null if the cursor is not in a command's name. */
export const typedCommand = (beforeCursor) => TYPED.exec(beforeCursor)?.[1] ?? null;

/**
 * Returns `{ choices, first }` for shared/suggestions.js. A command that is typed out and takes nothing more is not
 * active, so that Enter sends it.
 */
export function commandChoices(commands, typed) {
  const found = matching(commands, typed, ({ name }) => [name]);
  const whole = found.filter(({ name }) => name === typed);
  return {
    choices: [...whole, ...found.filter((command) => !whole.includes(command))],
    first: whole.length > 0 && !whole[0].usage ? -1 : 0,
  };
}
