// A client of the HTTP API, with which the tests prepare what the page should show.

/** Everybody's password. The page refuses one with the user's name. */
export const PASSWORD = 'plum kettle orbit';

/** `client.post('rooms', {…})` resolves with the body of the answer, or rejects with the node's error. */
export function createClient(url, token = null) {
  async function call(method, path, body, tries = 50) {
    const answer = await fetch(`${url}/v1/${path}`, {
      method,
      headers: {
        ...(body && { 'content-type': 'application/json' }),
        ...(token && { authorization: `Bearer ${token}` }),
      },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await answer.text();
    // A rate limit, or the leader of a room has died: then a message with a `cid` may be sent again.
    if ((answer.status === 429 || (body?.cid && [503, 504].includes(answer.status))) && tries > 0) {
      await new Promise((done) => setTimeout(done, JSON.parse(text).retry_after_ms ?? 100));
      return call(method, path, body, tries - 1);
    }
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text === '' ? {} : JSON.parse(text);
  }
  return {
    token,
    get: (path) => call('GET', path),
    post: (path, body = {}) => call('POST', path, body),
    put: (path, body) => call('PUT', path, body),
    patch: (path, body) => call('PATCH', path, body),
    delete: (path) => call('DELETE', path),
  };
}

export async function signedUp(url, user, display_name) {
  const { token } = await createClient(url).post('users', { user, password: PASSWORD, display_name });
  return createClient(url, token);
}

/** A new bot of `owner`, who brings it into a room. */
export async function botIn(url, owner, room, bot, display_name) {
  await owner.post('me/bots', { bot, display_name });
  const { token } = await owner.post(`me/bots/${bot}/tokens`, { name: 'test', scopes: ['read', 'send'] });
  await owner.post(`rooms/${room}/invite`, { user: bot });
  return createClient(url, token);
}

/** This many sends are on their way at once. */
const SENDS_AT_ONCE = 25;

/** Sends `count` messages. The first is the oldest and the last the newest, the others arrive in any order. */
export async function fill(client, room, count, textOf) {
  const send = (n) => client.post(`rooms/${room}/messages`, { cid: `fill-${n}`, text: textOf(n) });
  await send(1);
  for (let n = 2; n < count; n += SENDS_AT_ONCE)
    await Promise.all(Array.from({ length: Math.min(SENDS_AT_ONCE, count - n) }, (_, more) => send(n + more)));
  if (count > 1) await send(count);
}

/** Uploads one of samples.mjs to a room. Resolves with the file as the node describes it. */
export async function uploaded({ token }, url, room, { name, mimeType, buffer }) {
  const answer = await fetch(`${url}/v1/rooms/${room}/files?name=${encodeURIComponent(name)}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': mimeType },
    body: buffer,
  });
  if (answer.status !== 201) throw new Error(`upload: ${answer.status} ${await answer.text()}`);
  return answer.json();
}
