/** The earlier array if it has the same items. React and other stores tell a change by the identity of a value. */
export const sameOr = <Item>(before: Item[], now: Item[]): Item[] =>
  before.length === now.length && before.every((item, at) => item === now[at]) ? before : now;
