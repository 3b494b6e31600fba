// A node in memory with the rooms `r` and `s`, as far as messages go. It answers at once.

import { Client } from '../../dist/esm/index.js';

export async function until(condition) {
  for (const end = Date.now() + 10_000; !condition(); await new Promise((resolve) => setTimeout(resolve, 2)))
    if (Date.now() > end) throw new Error(`not in time: ${condition}`);
}

export async function* texts(...all) {
  yield* all;
}

/**
 * `refuse(name, request)` may name an error, which may be `temporary`. `my` is what it says of the user in each room.
 * With the pushes in `resume`, a `connect` is a resume that is `ok`.
 */
export function fakeNode({ user = 'minji', bytesMax = 4_096, cache } = {}) {
  const logs = { r: [], s: [] };
  const sockets = new Set();
  const node = { logs, asked: [], refuse: () => {}, my: { state: 'joined', read_seq: 0, unread: 0, mentions: 0 } };
  node.push = (push) => {
    for (const socket of sockets) socket.onmessage?.({ data: `${JSON.stringify(push)}\n` });
  };
  node.hangUp = () => {
    for (const socket of sockets) socket.onclose?.({ code: 1006, reason: '' });
  };
  node.log = (fields, room = 'r') => {
    const seq = logs[room].length + 1;
    const event = { room, seq, at_ms: seq, kind: 'message', user: 'jun', ...fields };
    logs[room].push(event);
    node.push({ event });
    return event;
  };
  node.named = (name) => node.asked.filter((each) => each.name === name);
  node.written = () => logs.r.filter((each) => each.kind === 'message' && each.user === user);
  for (const room of Object.keys(logs)) node.log({ kind: 'created' }, room);

  const roomOf = (room) => ({
    room,
    created_ms: 0,
    members: 2,
    features: { receipts: true },
    last: null,
    last_seq: logs[room].length,
    my: node.my,
  });
  const refusal = (name, more) => ({ error: { name, message: name, ...more } });
  function append({ room, seq, offset, text }) {
    const message = logs[room][seq - 1];
    const length = Buffer.byteLength(message.text);
    if (message.live !== 'writing') return refusal('live_ended');
    if (offset !== length) return refusal('wrong_offset', { length });
    if (offset + Buffer.byteLength(text ?? '') > bytesMax) return refusal('too_large');
    message.text += text ?? '';
    return {};
  }
  const operations = {
    connect: () => ({
      user,
      ping_ms: 1e6,
      cursor: 'c',
      ...(node.resume && { resume: 'ok' }),
      nodes: [],
      cache,
      limits: { frame_bytes_max: 65_536, text_bytes_max: bytesMax },
    }),
    rooms: () => ({ rooms: Object.keys(logs).map(roomOf), next: null }),
    room: ({ room }) => roomOf(room),
    blocks: () => ({ blocks: [] }),
    history: ({ room, after = 0, limit }) => ({ events: logs[room].slice(after, after + limit), more: false }),
    mark_read: ({ room, seq }) => ({ read_seq: seq, unread: 0, mentions: 0, last_seq: logs[room].length }),
    send({ room, live, ...fields }) {
      const known = logs[room].find(({ cid }) => cid === fields.cid);
      const { seq } = known ?? node.log({ ...fields, user, ...(live && { live: 'writing' }) }, room);
      return { seq, dup: known !== undefined };
    },
    live_text({ room, seq }) {
      const { text, live } = logs[room][seq - 1];
      return { text, live, length: Buffer.byteLength(text) };
    },
    append,
    finish({ room, seq, offset, text, failed, buttons, custom, ...unknown }) {
      const outcome = Object.keys(unknown).length > 0 ? refusal('bad_request') : append({ room, seq, offset, text });
      if (outcome.error) return outcome;
      const end = { live: failed ? 'failed' : 'finished', ...(buttons && { buttons }), ...(custom && { custom }) };
      const message = Object.assign(logs[room][seq - 1], end);
      return node.log({ kind: 'edited', user, target: seq, text: message.text, ...end }, room);
    },
  };
  node.operations = operations;

  class Socket {
    constructor() {
      setImmediate(() => this.onopen?.());
    }
    send(frame) {
      const { id, ...command } = JSON.parse(frame);
      const [[name, request]] = Object.entries(command);
      node.asked.push({ name, ...request });
      setImmediate(() => {
        if (name === 'connect') for (const push of node.resume ?? []) this.onmessage?.({ data: JSON.stringify(push) });
        const refused = node.refuse(name, request);
        const answer = refused ? refusal(refused, { temporary: node.temporary }) : (operations[name]?.(request) ?? {});
        this.onmessage?.({ data: `${JSON.stringify({ id, ...(answer.error ? answer : { [name]: answer }) })}\n` });
        if (name === 'connect') sockets.add(this);
      });
    }
    close() {
      sockets.delete(this);
    }
  }

  /** A client that is not connected yet. */
  node.client = (t, options) => {
    const client = new Client('http://127.0.0.1:1', { WebSocket: Socket, ...options });
    t.after(() => client.close());
    return client;
  };
  node.connect = (client) => client.connect({ user, token: 't' }).then(() => client);
  return node;
}
