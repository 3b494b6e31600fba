// The driver through which this SDK runs sdk/client-cases.json. See docs/guides/write-a-client.md.

import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Client } from 'madang';
import { fileStorage } from 'madang/node';

const print = (object) => console.log(JSON.stringify(object));

let client;
for await (const line of createInterface(process.stdin)) {
  const { start, send, counts } = JSON.parse(line);
  if (start) {
    client = new Client(start.url, { storage: fileStorage(join(start.folder, 'outbox')) });
    client.on('event', (event) => print({ event }));
    client.on('state', ({ state }) => state === 'closed' && print({ stopped: true }));
    await client.connect(start);
    print({ ready: true });
  } else if (send) {
    client.send(send.room, send.text).then(
      () => print({ sent: send }),
      (error) => print({ failed: { ...send, error: error.name } }),
    );
  } else if (counts) {
    print({ counts: { ...counts, ...client.rooms.get(counts.room)?.my } });
  }
}
client?.close();
