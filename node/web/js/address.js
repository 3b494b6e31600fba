// @ts-check
// What the fragment of the page's address means.
// - A place: `#<room>` or `#<room>/thread/<seq>`, then `?panel=<name>`, `?people` or both. The list has no room.
// - What leads to a place: `#<room>/<seq>`, `#inbox`, `#join/<code>`, `#sign-up/<invitation>`.
// - What opens over a place: `#devices`, and the secret links `#reset/<link>` and `#confirm-mail/<link>`.
// - How a login at a provider ended: `#openid`, `#openid/<problem>`.

/**
 * What is open. `thread` is the seq of its root. `people`: the members cover the room, as they do on a narrow screen.
 * @typedef {{ room: string | null, thread: number | null, panel: string | null, people: boolean }} Place
 */

/**
 * What the address does not name is null. `openid` is `ok` or the name of the problem.
 * @typedef {Place & { seq: number | null, inbox: boolean, code: string | null, invitation: string | null,
 *   openid: string | null, devices: boolean, link: SecretLink | null }} Address
 */

/** @typedef {{ kind: 'reset' | 'confirm-mail', secret: string }} SecretLink */

const SECRET_LINK = /^(reset|confirm-mail)\/([\w-]*)/;
const JOIN = 'join/';
const SIGN_UP = 'sign-up/';
const OPENID = /^openid(\/([a-z]+))?$/;

/** @type {Place} */
export const LIST = { room: null, thread: null, panel: null, people: false };

const seqOf = (text = '') => (/^[1-9]\d{0,14}$/.test(text) ? Number(text) : null);

/**
 * @param {string} fragment
 * @returns {Address}
 */
export function parseAddress(fragment) {
  const text = fragment.replace(/^#/, '');
  const nothing = {
    ...LIST,
    seq: null,
    inbox: false,
    code: null,
    invitation: null,
    openid: null,
    devices: false,
    link: null,
  };
  // A mail program may take the full stop of a sentence into the link.
  const [, kind, secret = ''] = SECRET_LINK.exec(text) ?? [];
  if (kind === 'reset' || kind === 'confirm-mail') return { ...nothing, link: { kind, secret } };
  if (text === 'devices') return { ...nothing, devices: true };
  if (text.startsWith(JOIN)) return { ...nothing, code: text.slice(JOIN.length) };
  if (text.startsWith(SIGN_UP)) return { ...nothing, invitation: text.slice(SIGN_UP.length) };
  const openid = OPENID.exec(text);
  if (openid !== null) return { ...nothing, openid: openid[2] ?? 'ok' };
  if (text === 'inbox') return { ...nothing, inbox: true };
  const [path = '', query] = text.split('?');
  const [room, part, root] = path.split('/');
  const options = new URLSearchParams(query);
  const panel = options.get('panel')?.match(/^[a-z-]+$/)?.[0] ?? null;
  if (!room) return { ...nothing, panel };
  const thread = part === 'thread' ? seqOf(root) : null;
  return { ...nothing, room, seq: seqOf(part), thread, panel, people: options.has('people') };
}

/**
 * The fragment of a place, as `location.hash` has it.
 * @param {Place} place
 */
export function fragmentOf({ room, thread, panel, people }) {
  const query = [people && 'people', panel && `panel=${panel}`].filter(Boolean).join('&');
  const text = `${room ?? ''}${thread === null ? '' : `/thread/${thread}`}${query && `?${query}`}`;
  return text && `#${text}`;
}

/**
 * The address of what a notification is about. Invitations and requests wait in the inbox.
 * @param {{ reason: string, room?: string, seq?: number, thread?: number }} notification
 */
export function notificationAddress({ reason, room, seq, thread }) {
  if (reason === 'login') return '#devices';
  if (!room || reason === 'invitation') return '#inbox';
  // The event of a reaction is not shown, but its message is.
  const shown = reason === 'reaction' ? thread : seq;
  return shown ? `#${room}/${shown}` : `#${room}`;
}
