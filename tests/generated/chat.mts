// Chats with the types that openapi-typescript has made. Takes the address of a node.

import { readFile } from 'node:fs/promises';
import createClient from 'openapi-fetch';
import type { components, paths } from './madang.js';

type Event = components['schemas']['Event'];

const baseUrl = process.argv[2];
const withToken = (token: string) => createClient<paths>({ baseUrl, headers: { authorization: `Bearer ${token}` } });

async function done<Answer>(asked: Promise<{ data?: Answer; error?: unknown }>): Promise<Answer> {
  const { data, error } = await asked;
  if (data === undefined) throw new Error(JSON.stringify(error));
  return data;
}

async function newcomer(user: string) {
  const body = { user, password: 'correct horse' };
  return withToken((await done(createClient<paths>({ baseUrl }).POST('/v1/users', { body }))).token);
}

function pictureIn(events: Event[]) {
  for (const event of events) {
    // @ts-expect-error: only some kinds have a text
    event.text satisfies string;
    if (event.kind === 'message' && event.content?.type === 'image')
      return [event.text, event.content.name, event.content.width];
  }
}

const [minji, jun] = [await newcomer('minji.ts'), await newcomer('jun.ts')];
const { room } = await done(minji.POST('/v1/rooms', { body: { kind: 'open', title: '마당' } }));
const params = { path: { room } };
await done(jun.POST('/v1/rooms/{room}/join', { params }));
let { cursor } = await done(jun.GET('/v1/poll'));

const picture = await readFile('a.png');
const { file } = await done(
  minji.POST('/v1/rooms/{room}/files', {
    params: { ...params, query: { name: 'a.png' } },
    headers: { 'content-type': 'application/octet-stream' },
    // The generator takes bytes for a text, and the client would write that as JSON.
    body: 'a.png',
    bodySerializer: () => picture,
  }),
);
const content = { type: 'image', file } as const;
await done(minji.POST('/v1/rooms/{room}/messages', { params, body: { cid: 'c1', text: '봐요', content } }));

let heard: ReturnType<typeof pictureIn>;
while (heard === undefined) {
  const polled = await done(jun.GET('/v1/poll', { params: { query: { cursor } } }));
  cursor = polled.cursor;
  heard = pictureIn(polled.pushes.flatMap((push) => push.event ?? []));
}

const { events } = await done(jun.GET('/v1/rooms/{room}/messages', { params }));
const refused = (await withToken('wrong').GET('/v1/rooms')).error?.title;
console.log(JSON.stringify({ read: pictureIn(events), heard, refused }));
