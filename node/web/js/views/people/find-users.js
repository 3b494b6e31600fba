// Finds people by what is typed of their id or name: those whom the page knows at once, all others on the server.

import { matching, serverPrefixes } from '../../name-match.js';
import { allows } from '../../state/permissions.js';

const namesOf = ({ user, name }) => [name, user];

/** The known people who match. Without any text only the close ones. */
export function findKnown(people, typed) {
  if (typed === '') return people.filter(({ isClose }) => isClose);
  return matching(people, typed, namesOf);
}

/** Who may not find people searches only among those whom the page knows. */
const findUsers = async (app, prefix) =>
  allows(app.store.state, 'find_people') ? app.call('find_users', { prefix }) : { users: [] };

/** Asks the server, and returns `{ people, partial }`. `search(prefix)` resolves like the operation `find_users`. */
export async function findOnServer(app, typed, search = (prefix) => findUsers(app, prefix)) {
  const pages = await Promise.all(serverPrefixes(typed).map(search));
  const [whole = [], open = []] = pages.map(({ users }) => users);
  const partial = pages.some((page) => page.partial);
  app.store.dispatch({ type: 'names_loaded', profiles: [...whole, ...open], partial });
  const people = (list) => list.map(({ user, display_name }) => ({ user, name: display_name }));
  return { people: withoutRepeats([...people(whole), ...matching(people(open), typed, namesOf)]), partial };
}

/** The same for suggestions, which show no error. */
export const suggestedByServer = (app, typed, search) =>
  findOnServer(app, typed, search).catch(() => ({ people: [], partial: false }));

export const withoutRepeats = (people) =>
  [...new Map(people.toReversed().map((each) => [each.user, each])).values()].toReversed();
