// A bot that joins where it is invited and repeats what follows "!echo". It misses what is said while it is stopped.
// node first-bot.mjs http://127.0.0.1:7300 echo correct-horse
import { Client } from 'madang';

const [url, user, password] = process.argv.slice(2);
const client = new Client(url);

const accept = ({ room, my }) => {
  if (my?.state === 'invited') client.call('join', { room });
};
client.on('room_added', accept);
client.on('message', async ({ room, seq, user: from, text }) => {
  if (from === client.user || !text.startsWith('!echo ')) return;
  // With this cid, two copies of the bot send one message.
  await client.send(room, { text: text.slice(6), cid: `re-${seq}` });
});

await client.logIn({ user, password });
client.rooms.list().forEach(accept);
console.log(`${client.user} is in ${client.rooms.list().length} rooms`);
