// Reads a room's log in order, from pushes where they fit and from the history otherwise. Each event is taken once,
// by whichever tab comes first, and every tab tells of it. The server is never called under the room's lock.

import type { Event, LoggedCommit, Room, SecretRoomState } from '../api.js';
import { isLinkRoom } from '../rooms/link-room.js';
import { audienceOf, followAudience, followTree } from './audience.js';
import { adoptCommit, isPending, leave, takeCommit } from './commits.js';
import { findOriginals, type Originals } from './copies.js';
import { followDelivery, forgetDelivery, reportAgain } from './delivery.js';
import { beyond } from './devices.js';
import { checkTargets, describe, HISTORY_PAGE } from './kept-check.js';
import { checkedKey, dropBefore, keepHistory, makeWay } from './kept-room.js';
import { notAChat } from './link-store.js';
import { deleteMessage, open, takeChange, takeMessage } from './messages.js';
import { dropDiscarded } from './outbox.js';
import { messageSent } from './recipients.js';
import type { DeviceContext } from './records.js';
import { current, getCommit } from './requests.js';
import { reveal } from './reveal.js';
import type { RoomChange, RoomState, RoomStore, Seen } from './room-store.js';
import { pinPeer } from './trust.js';
import type { SecretEvent } from './types.js';

/** Pushes that wait for earlier events. Others are read from the history. */
const PUSHED_MAX = 500;

/** The user whom this event takes out of the room. */
export function leaverOf(event: Event | SecretEvent): string | undefined {
  if (event.kind === 'left') return event.user;
  return event.kind === 'kicked' || event.kind === 'banned' ? event.target : undefined;
}

export class Walk {
  readonly #device: DeviceContext;
  readonly #store: RoomStore;
  readonly #onEvents: (events: SecretEvent[]) => void;
  readonly #pushed = new Map<number, Event>();
  /** This instance has told of the events through here. */
  #told: number | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(device: DeviceContext, store: RoomStore, onEvents: (events: SecretEvent[]) => void) {
    this.#device = device;
    this.#store = store;
    this.#onEvents = onEvents;
  }

  hear(event: Event): void {
    if (event.seq > (this.#told ?? 0) && this.#pushed.size < PUSHED_MAX) this.#pushed.set(event.seq, event);
  }

  /** Walks through this seq, or to the end of a shorter log. */
  to(seq: number): Promise<void> {
    const done = this.#queue.then(() => this.#walk(seq));
    this.#queue = done.catch(() => {});
    return done;
  }

  /** Walks to the end of the log. Resolves with what the server says of the room there. */
  async catchUp(): Promise<SecretRoomState> {
    const view = await this.#look();
    await this.to(Math.max(view.last_seq, view.commit_seq));
    await this.#store.change((change) => {
      const { commitSeq, through } = change.state;
      // Retention has removed commits that this device has not seen.
      if (commitSeq < view.commit_seq && view.commit_seq <= through) leave(change, view.commit_seq, 'dropped');
      if (change.state.commitSeq === view.commit_seq)
        change.state.ended = beyond(change.state.roster, view.devices).map(({ key }) => key);
    });
    return view;
  }

  async #look(): Promise<SecretRoomState> {
    const { client } = this.#device;
    const { room } = this.#store;
    const view = current(await client.call('secret_room', { room }));
    // The walk learns the features from the log, but for those from before its beginning.
    const settings = mayBegin(await this.#store.state(), view) ? await client.call('room', { room }) : undefined;
    // Its events may come before the room itself. A walk would use up the welcome that the link needs.
    if (settings && isLinkRoom(settings) && !(await this.#device.records.get(`secret/${room}`))) throw notAChat();
    if (settings?.kind === 'direct' && settings.peer) await pinPeer(this.#device.records, room, settings.peer.user);
    await this.#store.change((change) => begin(change, view, settings));
    if (settings) await describe(this.#device, { ...settings, room });
    return view;
  }

  async #walk(end: number): Promise<void> {
    if ((await this.#store.state()).start === null) await this.#look();
    for (;;) {
      this.#device.signal.throwIfAborted();
      const { start, through } = await this.#store.state();
      if (start === null) return;
      // Another tab may have taken a push before this one has first looked.
      this.#told ??= Math.min(through, ...[...this.#pushed.keys()].map((seq) => seq - 1));
      this.#told = Math.max(this.#told, start);
      const after = Math.min(this.#told, through);
      if (after >= end) return;
      const events = await this.#read(after);
      if (events.length === 0) return;
      // One commit at a time is in memory.
      const commitAt = events.findIndex(({ kind, seq }) => kind === 'commit' && seq > through);
      const step = commitAt === -1 ? events : events.slice(0, commitAt + 1);
      for (const event of events.slice(step.length)) this.hear(event);
      await this.#step(after, step);
    }
  }

  async #read(after: number): Promise<Event[]> {
    const events: Event[] = [];
    for (const seq of this.#pushed.keys()) if (seq <= after) this.#pushed.delete(seq);
    for (let next = this.#pushed.get(after + 1); next; next = this.#pushed.get(next.seq + 1)) events.push(next);
    if (events.length > 0) return events;
    const { client } = this.#device;
    const limit = client.limits?.history_page_max ?? HISTORY_PAGE;
    const page = await client.call('history', { room: this.#store.room, after, limit });
    // What a node without a majority has is true, but it may lack the rest.
    if (page.events.length === 0) current(page);
    return page.events.filter(({ seq }) => seq > after);
  }

  /** `events` follow the seq `after`. Only the last may be a new commit. */
  async #step(after: number, events: Event[]): Promise<void> {
    const { client, me, records } = this.#device;
    const { room } = this.#store;
    const last = events.at(-1);
    const state = await this.#store.state();
    const isOthers = last?.kind === 'commit' && last.seq > state.through && !isPending(state, last, me);
    const body = isOthers ? await getCommit(client, room, last.seq) : undefined;
    await checkTargets(this.#device, this.#store, events);
    const originals = await findOriginals(this.#device, this.#store, events);
    const through = await this.#store.change(async (change) => {
      // Another tab may have deleted the room meanwhile.
      if (change.state.start === null || change.state.through < after) return 0;
      for (const event of events) {
        if (event.seq <= change.state.through) continue;
        if (!(await this.#take(change, event, event === last ? body : undefined, originals))) break;
        change.state.through = event.seq;
      }
      return change.state.through;
    });
    const walked = events.filter(({ seq }) => seq > (this.#told ?? 0) && seq <= through);
    const revealed = await Promise.all(walked.map((event) => reveal(records, room, event, me.user)));
    this.#told = walked.at(-1)?.seq ?? this.#told;
    if (revealed.length > 0) this.#onEvents(revealed);
  }

  /** False if it is a commit that has to be fetched first. */
  async #take(
    change: RoomChange,
    event: Event,
    body: LoggedCommit | null | undefined,
    originals: Originals,
  ): Promise<boolean> {
    const { me } = this.#device;
    const { state } = change;
    if (event.seq > state.through + 1) change.put(checkedKey(change.room), null);
    await makeWay(change, event);
    const leaver = leaverOf(event);
    if (leaver !== undefined && Object.hasOwn(state.roster, leaver)) state.gone = [...new Set([...state.gone, leaver])];
    followAudience(state, event, leaver);
    if (event.kind === 'message' || event.kind === 'secret_change') {
      const opened = await open(change, event, me);
      if (event.kind === 'secret_change') await takeChange(change, event, opened, originals);
      else if ((await takeMessage(change, event, opened)) && event.user === me.user)
        await messageSent(change, event.seq, opened?.absent);
      await followDelivery(change, event, opened, me);
    }
    if (event.kind === 'deleted') await deleteMessage(change, event.target, { user: event.user, at_ms: event.at_ms });
    if (event.kind === 'deleted') await forgetDelivery(change, event.target);
    if (event.kind === 'expired') await dropBefore(change, event.before);
    if (event.kind === 'changed' && event.features?.reactions !== undefined)
      state.reactionsOffSeq = event.features.reactions ? null : event.seq;
    if (event.kind !== 'commit') return true;
    if (isPending(state, event, me)) await adoptCommit(change, event, me);
    else if (body === undefined) return false;
    else await takeCommit(change, event, body, me);
    if (state.revision !== null) await reportAgain(change, followTree(state, event, me.key));
    await dropDiscarded(change);
    return true;
  }
}

/** At first, and when the user has left the room and come back. */
const mayBegin = ({ start, firstSeq }: RoomState, view: SecretRoomState) =>
  start === null || (firstSeq !== 0 && firstSeq !== view.first_seq);

/** Finds where the walk begins. */
async function begin(change: RoomChange, view: SecretRoomState, settings: Room | undefined): Promise<void> {
  const { state } = change;
  // Another tab knows more than this response.
  if (view.last_seq < Math.max(state.through, state.firstSeq)) return;
  if (mayBegin(state, view)) {
    const start = view.first_seq === 0 ? view.last_seq : view.first_seq - 1;
    if (state.through <= start) {
      leave(change, view.first_seq === 0 ? view.commit_seq : 0, 'dropped');
      Object.assign(state, { through: start }, await change.get<Seen>(`secret/${change.room}`));
    }
    await keepHistory(change, state.start === null ? Infinity : start + 1);
    state.start = start;
    audienceOf(state).isListed = false;
    if (settings) state.reactionsOffSeq = settings.features.reactions ? null : settings.last_seq;
  }
  state.firstSeq = view.first_seq;
  const members = Object.entries(view.devices).filter(([user]) => !view.pending.includes(user));
  state.withoutDevice = members.filter(([, keys]) => keys.length === 0).map(([user]) => user);
}
