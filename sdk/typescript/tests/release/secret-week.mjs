// A week of five people in secret rooms, on a real node. A night restarts the node with its clock and the clients' clock
// ahead. The seed repeats the steps, not their timing.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { promisify } from 'node:util';
import { memorySecrets, SecretRooms } from 'madang/secret';
import { createClient } from '../../../../tests/browser/api.mjs';
import { binary, OWN_NODE } from '../../../../tests/browser/node.mjs';
import { needs } from '../../../../tests/browser/skip.mjs';
import { clientFor, newUser, nodeFor, until } from '../people.mjs';
import { logOf, MANY_COMMITS, MANY_LOGINS, SEND_MS } from '../secret-devices.mjs';
import { link } from '../secret-link.mjs';
import { seeded } from '../seeded.mjs';

const USERS = ['minji', 'jun', 'haru', 'sora', 'bomi'];
const DAYS = 7;
/** An operator can confirm only a jump of more than a day. */
const NIGHT_S = 25 * 3_600;
const KEPT_DAYS = 2;
/** The week has so many of each step, in an order of the seed's. Somebody writes before each. */
const STEPS = {
  logIn: 5,
  logOut: 4,
  expire: 3,
  forget: 4,
  reset: 2,
  evict: 2,
  suspend: 1,
  travel: 4,
  join: 1,
  read: 9,
};
const SETTINGS = [...MANY_LOGINS, MANY_COMMITS, 'raft.shards=2', 'limits.requests_per_minute=0'];

export async function runWeek(t, seed) {
  t.diagnostic(`MADANG_SECRET_SEED=${seed}`);
  const node = await nodeFor(t, { settings: SETTINGS });
  needs(node.canRestart, OWN_NODE);
  const week = new Week(t, node, seeded(seed));
  try {
    await week.live();
  } catch (error) {
    for (const line of week.timeline) t.diagnostic(line);
    throw error;
  }
}

/** A phone or a laptop, whose user accepts every warning. */
class Machine {
  storage = memorySecrets();
  /** The texts that it has shown since its storage was last empty. */
  shown = new Set();
  /** The users of whom it has warned. */
  warnedOf = new Set();
  session = null;
  isOn = false;
  backOnDay = 0;

  constructor(t, url, user, kind) {
    Object.assign(this, { t, url, user, name: `${user}'s ${kind}` });
    t.after(() => this.switchOff());
  }

  /** Resolves with whether it has said that its keys were lost. It stays off if its session has ended. */
  async switchOn() {
    const client = clientFor(this.t, this.url);
    const secrets = new SecretRooms(client, { storage: this.storage, whenHeld: 'wait', onePersonKey: true });
    let isLost = false;
    secrets.on('keys_lost', () => (isLost = true));
    secrets.on('status', ({ status }) => {
      for (const user of status.isUnlinked ? [] : status.changed) this.warnedOf.add(user);
    });
    // It fails if the machine is switched off meanwhile, and the warning then comes again.
    secrets.on('status', ({ room, status }) => status.changed.length > 0 && secrets.acknowledge(room).catch(() => {}));
    Object.assign(this, { client, secrets, isOn: true });
    try {
      await client.connect(this.session);
      await secrets.ready();
    } catch (error) {
      if (!['unauthenticated', 'suspended'].includes(error.name)) throw error;
      await this.loggedOut();
    }
    return isLost;
  }

  identity() {
    return this.storage.get(`${this.user}/identity`);
  }

  async switchOff() {
    this.isOn = false;
    await this.secrets?.close();
    this.client?.close();
  }

  async logIn(route = 'login', fields = newUser(this.user)) {
    this.session = await createClient(this.url).post(route, fields);
    await this.switchOn();
    assert.ok(this.isOn);
  }

  async loggedOut() {
    await until(
      () => this.client.state.state === 'closed',
      () => `the end of the session of ${this.name}`,
    );
    this.session = null;
    await this.switchOff();
  }

  /** The texts that it can show of a room: those in the log, and those that the server has lost. */
  async texts(room) {
    const log = room.isLost
      ? (await this.secrets.kept.page({ room: room.id })).events
      : await logOf((page) => this.secrets.history(page), room.id);
    return [...log, ...(await this.secrets.kept.lost(room.id))].flatMap(({ text }) => text || []);
  }
}

class Week {
  timeline = [];
  day = 0;
  /** `{ id, name, members, invited, days?, isLost? }` */
  rooms = [];
  /** `{ text, room, seq, day, from, storage, to, devices, readBy, isLost? }` */
  messages = [];
  /** `text user` for each time that a sender was told. */
  told = new Set();
  startedOver = new Set();
  /** Logins that nobody links. */
  forgotten = [];

  constructor(t, node, random) {
    Object.assign(this, { t, node, random, backups: `${node.folder}-backups` });
    this.machines = ['phone', 'laptop'].flatMap((kind) => USERS.map((user) => new Machine(t, node.url, user, kind)));
    this.faketime = readdirSync('/usr/lib')
      .map((folder) => `/usr/lib/${folder}/faketime/libfaketime.so.1`)
      .find(existsSync);
    needs(this.faketime, 'libfaketime, which `deploy/setup.sh test` installs');
    // A mock would record each call.
    const { now } = Date;
    Date.now = () => now() + this.day * NIGHT_S * 1_000;
    t.after(() => (Date.now = now));
  }

  async live() {
    await this.#begin();
    const steps = Object.entries(STEPS).flatMap(([step, count]) => Array(count).fill(step));
    const [stepsADay, restoreDay] = [steps.length / DAYS, 1 + this.random(DAYS - 2)];
    while (this.day < DAYS) {
      const restore = this.day === restoreDay ? await this.#backUp() : undefined;
      for (let count = 0; count < stepsADay; count += 1) {
        if (this.#on().length < 3) await this.logIn();
        await this.#write();
        await this[steps.splice(this.random(steps.length), 1)]();
        await this.#write();
      }
      // Unread messages also meet the night.
      if (this.random(3) > 0) await this.#check();
      await this.#night(restore);
    }
    await this.#end();
  }

  async logIn(
    machine = this.#pick(this.machines.filter(({ session, backOnDay }) => !session && backOnDay <= this.day)),
  ) {
    if (machine === undefined) return;
    this.#note(`${machine.name} logs in`);
    await machine.logIn();
    await this.#letIn(machine);
  }

  /** An unlinked machine is linked, from either side, if its user has a signed one at hand. Otherwise it starts over. */
  async #letIn(machine) {
    if (!(await machine.identity()).isUnlinked) return;
    const other = this.#on(machine.user).find((each) => each !== machine);
    if (other && !(await other.identity()).isUnlinked) {
      this.#note(`${machine.name} is linked`);
      const both = [other.secrets, machine.secrets];
      await link(...(this.random(2) === 0 ? both : both.reverse()));
      for (const text of [...other.shown, ...machine.shown]) for (const { shown } of [other, machine]) shown.add(text);
      return;
    }
    this.#note(`${machine.name} starts over`);
    this.#checkWarnings();
    this.startedOver.add(machine.user);
    await other?.switchOff();
    await machine.client.call('reauthenticate', { password: newUser(machine.user).password });
    await machine.secrets.renewIdentity();
    await other?.switchOn();
  }

  /** For a client, an expiry is a session that has ended while it was away. */
  async expire() {
    const machine = this.#one('is off while its session ends');
    await machine.switchOff();
    await this.#write();
    await createClient(this.node.url, machine.session.token).post('logout');
    await this.#write();
    await this.logIn(machine);
  }

  /** Its tab is closed at once, or at night. */
  async forget() {
    const machine = new Machine(this.t, this.node.url, this.#pick(USERS), 'forgotten login');
    this.#note(`${machine.name} begins`);
    this.forgotten.push(machine);
    await machine.logIn();
    if (this.random(2) === 0) await machine.switchOff();
  }

  async logOut() {
    const machine = this.#one('logs out');
    await machine.client.logOut();
    await machine.loggedOut();
  }

  async reset() {
    const machine = this.#one('uses a reset link');
    const { user, password } = newUser(machine.user);
    const { link } = await (await this.#admin()).post('reset-links', { user });
    await machine.switchOff();
    const others = this.#on(user);
    await machine.logIn('reset-links/use', { link, password });
    for (const other of others) await other.loggedOut();
  }

  async evict() {
    const machine = this.#one('has its storage evicted');
    await machine.switchOff();
    Object.assign(machine, { storage: memorySecrets(), shown: new Set() });
    assert.ok(await machine.switchOn(), 'it does not say that its keys are lost');
    await this.#letIn(machine);
  }

  async suspend() {
    const machine = this.#one('is suspended');
    const admin = await this.#admin();
    await admin.post(`suspensions/${machine.user}`);
    for (const each of this.#on(machine.user)) await each.loggedOut();
    await this.#write();
    await admin.delete(`suspensions/${machine.user}`);
    await this.logIn(machine);
  }

  /** For long enough that retention may remove commits which it has not seen. */
  async travel() {
    const days = 1 + this.random(KEPT_DAYS + 1);
    const machine = this.#one(`is off for ${days} days`);
    machine.backOnDay = Math.min(DAYS, this.day + days);
    await machine.switchOff();
  }

  async join() {
    const [room] = this.rooms;
    for (const user of room.invited.splice(0)) {
      this.#note(`${user} joins`);
      await (await this.#api(user)).post(`rooms/${room.id}/join`);
      room.members.push(user);
    }
  }

  read() {
    return this.#read(this.#one('reads'));
  }

  async #begin() {
    await createClient(this.node.url).post('users', newUser('keeper'));
    await this.node.operate('user', 'admin', 'keeper');
    await this.node.operate('tune', 'retention.every_ms=1000', '--yes');
    const [minji, jun, haru, sora, bomi] = this.machines;
    for (const machine of [minji, jun, haru, sora, bomi]) await machine.logIn('users');
    await this.#group('all', [minji, jun, haru, sora], [bomi.user]);
    const brief = Object.assign(await this.#group('brief', [jun, haru, sora, bomi]), { days: KEPT_DAYS });
    await jun.client.call('set_room', { room: brief.id, retention: { days: KEPT_DAYS } });
    const { room: id } = await minji.secrets.create({ kind: 'direct', with: bomi.user });
    this.rooms.push({ id, name: 'pair', members: [minji.user, bomi.user], invited: [] });
    for (const room of this.rooms) await this.#write(this.#on(room.members[0])[0], room);
  }

  async #group(name, [host, ...guests], invited = []) {
    const users = guests.map(({ user }) => user);
    const { room: id } = await host.secrets.create({ kind: 'group', title: name, members: [...users, ...invited] });
    for (const { client } of guests) await client.call('join', { room: id });
    this.rooms.push({ id, name, members: [host.user, ...users], invited });
    return this.rooms.at(-1);
  }

  async #write(
    from = this.#pick(this.#on()),
    room = from && this.#pick(this.#roomsOf(from).filter(({ isLost }) => !isLost)),
  ) {
    if (from === undefined) return;
    const text = `m${this.messages.length}`;
    this.#note(`${from.name} writes ${text} in ${room.name}`);
    const signed = this.machines.filter(({ user, session }) => session && room.members.includes(user));
    const devices = await Promise.all(signed.map(async (each) => (await each.identity()).key));
    const { seq } = await inTime(from.secrets.send(room.id, text), `the send of ${text}`);
    const to = [...room.members, ...room.invited].filter((user) => user !== from.user);
    this.messages.push({ text, room, seq, day: this.day, from, storage: from.storage, to, devices, readBy: new Set() });
    from.shown.add(text);
    await this.#read(from, [room]);
  }

  /** Its user opens these rooms. Resolves with their texts. */
  async #read(machine, rooms = this.#roomsOf(machine)) {
    const texts = new Set();
    for (const room of rooms) {
      const end = room.isLost ? 0 : (await machine.client.call('room', { room: room.id })).last_seq;
      for (const text of await machine.texts(room)) texts.add(text);
      if (end > 0) await machine.secrets.markRead(room.id, end);
    }
    for (const message of this.messages.filter(({ text }) => texts.has(text))) {
      machine.shown.add(message.text);
      message.readBy.add(machine.user);
    }
    return texts;
  }

  /** Resolves with the restore, which loses all of this day, also a whole room. */
  async #backUp() {
    this.#note('the backup is made');
    await this.node.operate('backup', this.backups);
    const { day } = this;
    const [all] = this.rooms;
    const invited = [...all.invited];
    const people = USERS.flatMap((user) => this.#on(user).slice(0, 1)).slice(0, 2);
    const late = await this.#group('late', people);
    await this.#write(people[0], late);
    await this.#read(people.at(-1));
    return async (env) => {
      this.#note('the backup is restored');
      const words = ['restore', this.backups, '--set-aside', '--data-dir', this.node.folder];
      await promisify(execFile)(binary(), words, { env: { ...process.env, ...env } });
      late.isLost = true;
      for (const message of this.messages) message.isLost = message.day === day;
      return invited.filter((user) => all.members.includes(user));
    };
  }

  async #night(restore) {
    for (const machine of this.forgotten) await this.#checkForgotten(machine);
    for (const machine of this.#on()) await machine.switchOff();
    this.day += 1;
    const env = {
      LD_PRELOAD: this.faketime,
      FAKETIME: `+${this.day * NIGHT_S}`,
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1',
    };
    const start = await this.node.kill({ env });
    const invitedAgain = (await restore?.(env)) ?? [];
    await start();
    for (const user of invitedAgain) await (await this.#api(user)).post(`rooms/${this.rooms[0].id}/join`);
    await this.#retention();
    for (const machine of this.machines.filter(({ session, backOnDay }) => session && backOnDay <= this.day)) {
      assert.ok(!(await machine.switchOn()), `${machine.name} says that its keys are lost`);
      if (!machine.isOn) await machine.logIn();
    }
    for (const machine of this.#on()) await this.#letIn(machine);
  }

  /** Somebody finds it, and opens all rooms. */
  async #checkForgotten(machine) {
    await machine.switchOff();
    if (machine.session) await machine.switchOn();
    if (machine.isOn) assert.deepEqual([...(await this.#read(machine))], [], `${machine.name} reads`);
    await machine.switchOff();
  }

  #checkWarnings() {
    for (const { name, warnedOf } of this.machines)
      for (const user of warnedOf) assert.ok(this.startedOver.has(user), `${name} was warned of ${user}`);
  }

  /** Resolves once the node has removed what is too old. */
  async #retention() {
    if (this.day < KEPT_DAYS) return;
    const { id, members } = this.rooms.find(({ days }) => days);
    const member = await this.#api(members[0]);
    await until(
      async () => {
        // The node takes this only once it has noticed the jump.
        await this.node.operate('clock', '--agree', '--yes');
        const [{ kind, at_ms }] = (await member.get(`rooms/${id}/messages?after=0&limit=1`)).events;
        return kind === 'expired' || Date.now() - at_ms < KEPT_DAYS * 86_400_000;
      },
      () => 'retention',
    );
  }

  /** Everybody who is there reads, until both promises hold. With `areAllRead`, to be told is not enough. */
  async #check({ areAllRead = false } = {}) {
    this.#note('all read');
    let broken;
    await until(
      async () => {
        broken = [];
        for (const machine of this.#on())
          broken.push(...this.#wrongHistory(machine, await this.#read(machine), await machine.identity()));
        for (const [message, user] of this.#unread()) {
          const isTold = !(areAllRead && !message.isLost) && (await this.#isTold(message, user));
          if (isTold) this.told.add(`${message.text} ${user}`);
          else
            broken.push(
              `${user} has not read ${message.text} (seq ${message.seq}), and ${message.from.name} does not know`,
            );
        }
        return broken.length === 0;
      },
      () => broken.join('\n'),
    );
  }

  #wrongHistory({ name, shown }, texts, { key }) {
    return this.messages.flatMap((message) => {
      const { text } = message;
      if (this.#isExpired(message)) return texts.has(text) ? `${name} has kept ${text} too long` : [];
      // Retention may remove commits that a machine has not seen.
      if (message.devices.includes(key) && !message.room.days && !texts.has(text)) return `${name} has missed ${text}`;
      return shown.has(text) && !texts.has(text) ? `${name} has lost ${text}` : [];
    });
  }

  /**
   * `[message, user]` for what is not read, and can be judged now: a machine that is away may yet read it, or be told.
   * A sender whose storage was evicted has been told that instead.
   */
  #unread() {
    const isAway = (user) => this.machines.some((each) => each.user === user && each.session && !each.isOn);
    return this.messages
      .filter((message) => !this.#isExpired(message) && message.from.isOn && message.from.storage === message.storage)
      .flatMap((message) =>
        message.to.filter((user) => !message.readBy.has(user) && !isAway(user)).map((user) => [message, user]),
      );
  }

  async #isTold({ text, room, seq, from: { secrets, client }, isLost }, user) {
    if (room.isLost) return client.rooms.get(room.id) === undefined;
    if (isLost) return (await secrets.kept.lost(room.id)).some((each) => each.text === text);
    const { waiting = [], missed = [] } =
      (await secrets.status(room.id)).undelivered.find((each) => each.seq === seq) ?? {};
    return [...waiting, ...missed].includes(user);
  }

  /** All machines come back. What their users then send again arrives, so no sender was told in vain. */
  async #end() {
    for (const machine of this.machines) if (machine.client && !machine.isOn) await this.logIn(machine);
    await this.#check();
    const unread = new Set(this.#unread().flatMap(([message]) => (message.isLost ? [] : message)));
    for (const { from, room, seq, text } of unread)
      await inTime(from.secrets.resend(room.id, seq), `the copy of ${text}`);
    await this.#check({ areAllRead: true });
    this.#checkWarnings();
    const due = this.messages.flatMap(({ to, readBy }) => to.map((user) => readBy.has(user)));
    const read = due.filter(Boolean).length;
    this.t.diagnostic(
      `${this.messages.length} messages for ${due.length} recipients: ${read} read, ${this.told.size} told, ${unread.size} sent again, ${this.startedOver.size} started over`,
    );
    assert.ok(this.told.size > 0 && read > due.length / 2);
  }

  #isExpired({ room, day }) {
    return this.day - day >= (room.days ?? Infinity);
  }

  #roomsOf({ user }) {
    return this.rooms.filter(({ members }) => members.includes(user));
  }

  #on(user) {
    return this.machines.filter((machine) => machine.isOn && machine.user === (user ?? machine.user));
  }

  #one(does) {
    const machine = this.#pick(this.#on());
    this.#note(`${machine.name} ${does}`);
    return machine;
  }

  #pick(choices) {
    return choices[this.random(Math.max(1, choices.length))];
  }

  #admin() {
    return this.#api('keeper');
  }

  /** A new session that is no device. */
  async #api(user) {
    const { url } = this.node;
    return createClient(url, (await createClient(url).post('login', newUser(user))).token);
  }

  #note(what) {
    this.timeline.push(`day ${this.day}: ${what}`);
  }
}

async function inTime(promise, what) {
  let isDone = false;
  void Promise.allSettled([promise]).then(() => (isDone = true));
  await until(
    () => isDone,
    () => what,
    SEND_MS,
  );
  return promise;
}
