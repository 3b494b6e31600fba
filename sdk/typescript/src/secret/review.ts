// What the user decides about a room's warnings, and what follows from the decisions so far.

import type { Event } from '../api.js';
import { badField } from './fields.js';
import { applyChange, type MessageRecord, wordsOf } from './messages.js';
import type { Identity } from './mls.js';
import { isText } from './payload.js';
import { eventKey, type RoomChange } from './room-store.js';
import { changeTrust } from './trust.js';
import type { SecretWarning } from './types.js';
import { type Leaf, meet, RoomTrust, trustIn } from './warnings.js';
import { type Withheld, withheldKey, withhold } from './withheld.js';

const wrote = (warnings: SecretWarning[], leaf: Leaf) =>
  warnings.some(({ kind, user, keys }) => kind === 'wrote' && user === leaf.user && keys.includes(leaf.person));

/** Accepts these warnings, and releases what accepted devices have sent, wherever they were accepted. */
export async function review(change: RoomChange, me: Identity, accepted: SecretWarning[] = []) {
  if (accepted.length > 0)
    await changeTrust(change.records, (all) => {
      for (const warning of accepted) new RoomTrust(all, change.room, me).accept(warning);
    });
  // The state was stored by a client of profile 1.
  const unmet = change.state.signers === undefined && (await change.group());
  if (unmet) await meet(change, unmet, me);
  const trust = await trustIn(change, me);
  const isShown = (leaf: Leaf) => trust.isAccepted(leaf) || (wrote(accepted, leaf) && !trust.isOutsider(leaf.user));
  const { events, writers } = await sift(change, (leaf) => (isShown(leaf) ? 'show' : 'keep'));
  return { events, trust: await trust.status(change.state, writers) };
}

/** Deletes what the devices of the warnings `wrote` have left. */
export async function dismiss(change: RoomChange, warnings: SecretWarning[]): Promise<void> {
  await sift(change, (leaf) => (wrote(warnings, leaf) ? 'drop' : 'keep'));
}

export function checkWarnings(warnings: SecretWarning[]): void {
  const isWarning = (each: SecretWarning) => isText(each?.user) && Array.isArray(each.keys) && each.keys.every(isText);
  if (!Array.isArray(warnings) || !warnings.every(isWarning))
    throw badField('warnings', "expected a list of the `warnings` in a room's status");
}

/** An accepted device of the same user has edited the message since, or has changed the same reaction. */
function isOvertaken({ changes = [] }: MessageRecord, { seq, user, payload }: Withheld): boolean {
  if (payload.type !== 'edit' && payload.type !== 'reaction') return false;
  const emoji = payload.type === 'reaction' ? payload.emoji : undefined;
  return changes.some((each) => each.seq > seq && each.user === user && each.reaction?.emoji === emoji);
}

/** Resolves with the events that are now applied, in order, and with the devices of which something is still withheld. */
async function sift(change: RoomChange, verdictOn: (from: Leaf) => 'show' | 'keep' | 'drop') {
  const { room } = change;
  const events: Event[] = [];
  const writers: Leaf[] = [];
  for (const [index, target] of await change.list<number>(withheldKey(room))) {
    const key = eventKey(room, target);
    const found = await change.get<MessageRecord>(key);
    const senders = found?.withheld?.flatMap(({ from }) => from ?? []) ?? [];
    const kept = senders.filter((from) => verdictOn(from) === 'keep');
    writers.push(...kept);
    if (kept.length > 0 && kept.length === senders.length) continue;
    change.put(index, null);
    if (found?.withheld === undefined) continue;
    const { withheld, ...bare } = found;
    change.put(key, bare);
    for (const each of withheld) {
      const { from, seq, user, at_ms, ...opened } = each;
      const record = (await change.get<MessageRecord>(key)) ?? bare;
      const verdict = from ? verdictOn(from) : 'show';
      const head = { room, seq, user, at_ms, cid: opened.payload.cid };
      if (verdict === 'keep') withhold(change, record, each, each);
      if (verdict !== 'show') continue;
      if (opened.payload.type === 'message') {
        change.put(key, { words: await wordsOf(change, opened.payload, opened.about), ...record });
        events.push({ ...head, kind: 'message', text: '' });
      } else if (!isOvertaken(record, each)) {
        await applyChange(change, head, opened);
        events.push({ ...head, kind: 'secret_change', target, data: '' });
      }
    }
  }
  return { events: events.sort((one, other) => one.seq - other.seq), writers };
}
