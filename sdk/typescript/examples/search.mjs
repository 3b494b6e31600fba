// Finds messages in all rooms of a user, newest first, with what matched in [brackets].
// node search.mjs http://127.0.0.1:7300 minji correct-horse "the words"
import { Client } from 'madang';

const [url, user, password, text] = process.argv.slice(2);
const client = new Client(url);
await client.logIn({ user, password });

for await (const { found } of client.pages('search', { text })) {
  for (const { event, marks } of found) {
    if (event.kind !== 'message') continue;
    let shown = event.text;
    for (const [start, end] of marks.toReversed())
      shown = `${shown.slice(0, start)}[${shown.slice(start, end)}]${shown.slice(end)}`;
    console.log(`${new Date(event.at_ms).toISOString()} ${event.user}: ${shown}`);
  }
}
await client.logOut();
