// A small client that falls into the trap of docs/guides/write-a-client.md whose number is its argument.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const trap = Number(process.argv[2]);
const print = (object) => console.log(JSON.stringify(object));
const responses = new Map();
const unread = new Map();
let socket;
let file;
let stored = { seqs: {} };
let nextId = 1;
let isConnected = false;
let connected;

function call(operation, request) {
  const id = nextId++;
  socket.send(JSON.stringify({ id, [operation]: request }));
  return new Promise((resolve) => responses.set(id, resolve));
}

function store(fields) {
  stored = { ...stored, ...fields };
  writeFileSync(file, JSON.stringify(stored));
}

function deliver(event) {
  if (event.seq <= stored.seqs[event.room]) return;
  print({ event });
  store({ seqs: { ...stored.seqs, [event.room]: event.seq } });
  if (trap !== 6 && event.kind === 'message') unread.set(event.room, unread.get(event.room) + 1);
}

async function fetchThrough(room, seq) {
  while (stored.seqs[room] < seq) {
    const { history } = await call('history', { room, after: stored.seqs[room], limit: 200 });
    for (const event of history.events) deliver(event);
  }
}

async function connect(start) {
  const { connect } = await call('connect', { token: start.token, cursor: stored.cursor });
  isConnected = true;
  connected.resolve();
  if (trap === 3 || trap === 4) store({ cursor: connect.cursor });
  const trustsOk = connect.resume === 'ok' && [2, 3, 4, 5].includes(trap);
  if (!trustsOk) {
    const { rooms } = await call('rooms', { limit: 100 });
    for (const { room, last_seq, my } of rooms.rooms) {
      if (connect.resume === undefined) stored.seqs[room] = last_seq;
      else if (room in stored.seqs) await fetchThrough(room, last_seq);
      unread.set(room, my.unread);
    }
  }
  store({ cursor: connect.cursor });
  print({ ready: true });
}

function hear(object) {
  if (object.id) responses.get(object.id)(object);
  else if (object.event && (isConnected || trap !== 2)) deliver(object.event);
  else if (object.read) unread.set(object.read.room, object.read.unread);
  else if (object.head) void connected.promise.then(() => fetchThrough(object.head.room, object.head.last_seq));
  else if (Object.keys(object).length === 0 && trap !== 1) socket.send('{}');
}

function dial(start) {
  isConnected = false;
  connected = Promise.withResolvers();
  socket = new WebSocket(`${start.url.replace('http', 'ws')}/v1/ws`);
  socket.onopen = () => void connect(start);
  socket.onclose = () => setTimeout(() => dial(start), 50);
  socket.onmessage = ({ data }) => {
    const lines = data.trim().split('\n');
    for (const line of trap === 1 ? lines.slice(0, 1) : lines) hear(JSON.parse(line));
  };
}

async function send({ room, text }) {
  const { error } = await call('send', { room, text, cid: text });
  if (error?.temporary && trap === 7) setTimeout(() => void send({ room, text }), error.retry_after_ms);
  else print(error ? { failed: { text, error: error.name } } : { sent: { text } });
}

for await (const line of createInterface(process.stdin)) {
  const { start, send: message, counts } = JSON.parse(line);
  if (start) {
    file = join(start.folder, 'state');
    if (existsSync(file)) stored = JSON.parse(readFileSync(file, 'utf8'));
    dial(start);
  } else if (message) await send(message);
  else print({ counts: { ...counts, unread: unread.get(counts.room) } });
}
