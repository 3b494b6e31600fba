// `from:` in the words of a search: `from:minji`, `from:@minji`, `from:민지`, `from:"Haru Tanaka"`, `from:me`.

import { t } from '../i18n/index.js';
import { matching } from '../name-match.js';
import { allows } from '../state/permissions.js';

const FROM = /(?<!\S)from:\s*(?:["“]([^"”]*)["”]?|(\S*))/gi;
const ME = new Set(['me', '나']);
const NAMED_MAX = 5;

/**
 * Returns the words without `from:` as `text`, and the user as `from`. If it is not clear who is meant, `problem` says so.
 * Within a quoted phrase `from:` is a word.
 */
export async function senderIn(text, state, call) {
  const isQuoted = ({ index }) => text.slice(0, index).split(/["“”]/).length % 2 === 0;
  const found = [...text.matchAll(FROM)].find((match) => !isQuoted(match));
  if (found === undefined) return { text };
  const name = (found[1] ?? found[2]).trim();
  const rest = text.slice(0, found.index) + text.slice(found.index + found[0].length);
  if (name === '' || name === '@') return { problem: t('search.fromWhom') };
  const users = await usersCalled(name, state, call);
  if (users.length === 1) return { text: rest, from: users[0] };
  const some = users.slice(0, NAMED_MAX).map((user) => `from:@${user}`);
  return {
    problem:
      users.length === 0 ? t('search.fromNobody', { name }) : t('search.fromSeveral', { users: some.join(', ') }),
  };
}

/** An id counts before a whole name, that before a part of one, and people whom the page knows before others. */
async function usersCalled(name, { names, me }, call) {
  const lower = name.toLowerCase();
  if (name.startsWith('@')) return [lower.slice(1)];
  if (ME.has(lower)) return [me.user];
  const exactly = (people) => {
    const byId = people.filter(([user]) => user === lower);
    return byId.length > 0 ? byId : people.filter(([, shown]) => shown.toLowerCase() === lower);
  };
  const known = [...names];
  let people = exactly(known);
  if (people.length === 0) {
    const found = allows({ me }, 'find_people') ? (await call('find_users', { prefix: name })).users : [];
    const others = found.map((each) => [each.user, each.display_name]);
    people = [exactly(others), matching(known, name, (person) => person), others].find((some) => some.length > 0) ?? [];
  }
  return people.map(([user]) => user);
}
