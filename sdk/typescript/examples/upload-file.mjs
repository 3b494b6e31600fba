// Sends a file to a room. A large one goes on after a lost connection, but not after a restart.
// node upload-file.mjs http://127.0.0.1:7300 minji correct-horse ROOM cat.png
import { openAsBlob } from 'node:fs';
import { basename } from 'node:path';
import { Client } from 'madang';

const [url, user, password, room, path] = process.argv.slice(2);
const client = new Client(url);
await client.logIn({ user, password });

const blob = await openAsBlob(path);
const file = await client.upload(room, blob, {
  name: basename(path),
  onProgress: (bytes) => console.log(`${Math.round((100 * bytes) / blob.size)} %`),
});
await client.send(room, { text: 'Look!', content: { type: file.type, file: file.file } });
await client.logOut();
