// @ts-check
// A request that got no response may have created something, and the user presses the button again. The server knows a
// repeat of a message, a report, a bot, its token and a direct room. For the rest the page looks what has appeared since.

import { requireConnection } from '../../sync/require-connection.js';

/** @import { App, RequestOf, ResponseOf } from '../../types.js' */
/** @typedef {'create_room' | 'create_link' | 'create_watch_link' | 'invite_to_sign_up' | 'create_webhook'} Creation */
/** @typedef {Pick<App, 'call' | 'store'>} Creator */
/**
 * Something that exists, and how to get the response that has created it.
 * @template {Creation} Name
 * @typedef {[id: string, recover: () => ResponseOf<Name> | Promise<ResponseOf<Name>>]} Found
 */

/** @type {(app: Creator, row: { by: string }) => boolean} */
const isOwn = (app, { by }) => by === app.store.state.me?.user;

/** @type {(app: Creator, link: { by: string, uses_max: number | null }, request: { uses_max?: number }) => boolean} */
const isLinkOf = (app, link, request) => isOwn(app, link) && link.uses_max === (request.uses_max ?? null);

/** All that a request may have made. @type {{ [Name in Creation]: (app: Creator, request: RequestOf<Name>) => Promise<Found<Name>[]> }} */
const FINDERS = {
  async create_room(app, { kind, title = '', secret = false }) {
    if (kind === 'direct') return [];
    const { rooms } = await app.call('rooms');
    return rooms
      .filter((room) => room.my?.role === 'owner' && room.kind === kind && Boolean(room.secret) === secret)
      .filter((room) => room.title.normalize() === title.normalize())
      .map((room) => [room.room, () => room]);
  },
  async create_link(app, request) {
    const { links } = await app.call('links', { room: request.room });
    return links
      .filter((link) => isLinkOf(app, link, request) && !link.watch && !link.sign_up === !request.sign_up)
      .map((link) => [link.link, () => link]);
  },
  async create_watch_link(app, { room }) {
    const { links } = await app.call('links', { room });
    return links.filter((link) => isOwn(app, link) && link.watch).map((link) => [link.link, () => link]);
  },
  async invite_to_sign_up(app, request) {
    const { invitations } = await app.call('sign_up_invitations');
    return invitations.filter((link) => isLinkOf(app, link, request)).map((link) => [link.link, () => link]);
  },
  async create_webhook(app, request) {
    const { room, name } = request;
    const { webhooks } = await app.call('webhooks', { room });
    /** Its URL was only in the response, so nobody can use it. @param {string} webhook */
    async function replace(webhook) {
      await app.call('delete_webhook', { room, webhook });
      return app.call('create_webhook', request);
    }
    return webhooks
      .filter((each) => isOwn(app, each) && each.name.normalize() === name.normalize())
      .map(({ webhook }) => [webhook, () => replace(webhook)]);
  },
};

/**
 * Returns the function with which one dialog creates things. A request that has failed creates nothing more if it is
 * repeated. After a success it is a new request.
 * @template {Creation} Name
 * @param {Creator} app
 * @param {Name} operation
 * @returns {(request: RequestOf<Name>) => Promise<ResponseOf<Name>>}
 */
export function createOnce(app, operation) {
  const call = /** @type {(operation: Name, request: RequestOf<Name>) => Promise<ResponseOf<Name>>} */ (app.call);
  /** A request without success so far → the ids that existed before its first try. @type {Map<string, string[]>} */
  const tried = new Map();
  return async (request) => {
    await requireConnection(app.store);
    const key = JSON.stringify(request);
    const found = await FINDERS[operation](app, request);
    const known = tried.get(key) ?? found.map(([id]) => id);
    tried.set(key, known);
    const [, recover] = found.find(([id]) => !known.includes(id)) ?? [];
    const response = await (recover ? recover() : call(operation, request));
    tried.delete(key);
    return response;
  };
}
