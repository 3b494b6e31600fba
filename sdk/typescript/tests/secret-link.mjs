// Links two instances of `SecretRooms`, as their user does.

import assert from 'node:assert/strict';

/** Resolves with the link once it is in this state, and rejects if it fails instead. */
export function linkReaches(secrets, id, state) {
  return new Promise((resolve, reject) => {
    const end = secrets.on('link', look);
    function look(link) {
      if (link.id !== id || ![state, 'failed'].includes(link.state)) return;
      end();
      if (link.state === state) resolve(link);
      else reject(new Error(`the link has failed on the ${link.role} device: ${JSON.stringify(link.error)}`));
    }
    secrets.links().then((links) => links.map(look), reject);
  });
}

/** `added` asks. Resolves with the id of the link once both devices show its code. */
export async function showCodes(known, added) {
  const { id } = await added.requestLink();
  await linkReaches(known, id, 'requested');
  await known.acceptLink(id);
  const [one, other] = await Promise.all([known, added].map((each) => linkReaches(each, id, 'compare')));
  assert.match(one.code, /^\d{3} \d{3}$/);
  assert.equal(one.code, other.code);
  return id;
}

/** Resolves with the link as the added device sees it, which then has another key, and the history. */
export async function link(known, added) {
  const id = await showCodes(known, added);
  for (const each of [known, added]) await each.confirmLink(id);
  return (await Promise.all([added, known].map((each) => linkReaches(each, id, 'done'))))[0];
}
