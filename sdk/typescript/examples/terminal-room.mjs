// A room in the terminal: shows its last messages and what comes, and sends each line.
// node terminal-room.mjs http://127.0.0.1:7300 minji correct-horse ROOM
import { createInterface } from 'node:readline';
import { Client } from 'madang';

const [url, user, password, room] = process.argv.slice(2);
const client = new Client(url);
await client.logIn({ user, password });

const show = ({ user, text }) => console.log(`${user}: ${text}`);
const { messages } = await client.open(room);
messages.slice(-20).forEach(show);
client.on('message', (message) => {
  if (message.room === room) show(message);
});
client.on('state', ({ state }) => {
  if (state === 'waiting') console.log('(no connection: your lines are sent later, if this program keeps running)');
});

for await (const line of createInterface({ input: process.stdin })) if (line !== '') await client.send(room, line);
await client.logOut();
