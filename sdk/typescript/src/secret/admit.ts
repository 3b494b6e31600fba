// The rules of a room that the server cannot apply to ciphertext. The sender applies them before it stores a message.

import type { Role } from '../api.js';
import { errorOf, refusal } from './errors.js';
import { badField, checkSize } from './fields.js';
import { EMOJIS_MAX, hasPlaceFor, type MessageRecord } from './messages.js';
import type { Payload, Words } from './payload.js';
import type { DeviceContext } from './records.js';
import { current } from './requests.js';
import { eventKey, type RoomStore, sentKey } from './room-store.js';
import { fitted, stamped } from './stamp.js';
import type { Walk } from './walk.js';

const ROLES: Role[] = ['member', 'moderator', 'admin', 'owner'];

export async function admit(device: DeviceContext, store: RoomStore, walk: Walk, payload: Payload): Promise<void> {
  const { client, me, records } = device;
  const log = { room: store.room, get: records.get.bind(records) };
  const bytesMax = client.limits?.text_bytes_max;
  if (bytesMax !== undefined) checkSize(fitted(await stamped(log, payload), bytesMax), bytesMax);
  if (payload.type === 'message') {
    if (!(await records.get(sentKey(store.room, payload.cid)))) await admitMessage(device, store, payload);
    return;
  }
  const isReaction = payload.type === 'reaction' && payload.on;
  if (isReaction) await ask(device, () => walk.to(Infinity));
  const target = await records.get<MessageRecord>(eventKey(store.room, payload.target));
  if (payload.type === 'edit') {
    if (target?.cid !== undefined && target.user !== me.user)
      throw refusal('forbidden', 'only its sender can edit a message');
    if (payload.text === '' && !target?.words?.file) throw badField('text', 'a message without a file needs a text');
  } else if (isReaction) {
    if ((await store.state()).reactionsOffSeq !== null)
      throw refusal('feature_off', 'reactions are switched off in this room, by `features.reactions`');
    if (!hasPlaceFor(target, payload.emoji))
      throw Object.assign(
        refusal('too_many', `field \`emoji\`: a message has up to ${EMOJIS_MAX} different reactions`),
        { limit: EMOJIS_MAX },
      );
  }
}

async function admitMessage(device: DeviceContext, { room }: RoomStore, { reply, mentions }: Words): Promise<void> {
  const { client, records } = device;
  if (reply !== undefined && (await records.get<MessageRecord>(eventKey(room, reply)))?.cid === undefined) {
    const request = { room, after: Math.max(0, reply - 1), limit: 1 };
    const page = await ask(device, () => client.call('history', request).then(current));
    if (page && !page.events.some(({ seq, kind }) => seq === reply && kind === 'message'))
      throw refusal('not_found', 'field `reply`: there is no message at that seq of this room');
  }
  const view = mentions?.room ? await ask(device, () => client.call('room', { room })) : undefined;
  if (view?.my && ROLES.indexOf(view.my.role) < ROLES.indexOf(view.rights.mention_room))
    throw refusal('forbidden', `field \`mentions.room\`: it needs the role ${view.rights.mention_room} in this room`);
}

/** Undefined if the server cannot say now: a message must be stored without it. */
async function ask<Result>({ client }: DeviceContext, work: () => Promise<Result>): Promise<Result | undefined> {
  if (client.state.state !== 'online') return undefined;
  return work().catch((thrown: unknown) => (errorOf(thrown).temporary ? undefined : Promise.reject(thrown)));
}
