// An assistant: a bot that answers direct messages and "/ask …" word by word.
// MADANG_TOKEN=md1.… node assistant.mjs helper http://127.0.0.1:7300 [more nodes]
// The token is one of the bot "helper", with the scopes read, send and rooms.
// It stores nothing, so a stop breaks its answers off, and it misses what is asked meanwhile: see `fileStorage`.
import { setTimeout as pause } from 'node:timers/promises';
import { answerMessages, Client } from 'madang';

const [user, ...urls] = process.argv.slice(2);
const { MADANG_TOKEN: token = '' } = process.env;
const client = new Client(urls);
const report = (error) => console.error(`${error.name}: ${error.message}`);

/** Put your model here: any async iterable of texts will do. It is ended when a reader asks to stop. */
async function* model(question) {
  yield 'You asked:';
  for (const word of question.split(' ')) {
    await pause(50);
    yield ` ${word}`;
  }
}

/** It gets the messages of people only. @returns {import('madang').Answer} */
function answer({ room, seq, text }) {
  const isDirect = client.rooms.get(room)?.kind === 'direct';
  if (!isDirect && !text.startsWith('/ask ')) return null;
  return {
    text: model(text.replace(/^\/ask /, '')),
    reply: seq,
    custom: { model: 'parrot-1' },
    buttons: [{ id: 'helpful', label: 'That helped', style: 'primary' }],
  };
}

const accept = ({ room, my }) => {
  if (my?.state === 'invited') client.call('join', { room }).catch(report);
};
client.on('room_added', accept);
answerMessages(client, answer, { onError: report });
client.on('pressed', ({ user: who, button, target }) => console.log(`${who} pressed ${button} of message ${target}`));

await client.connect({ user, token });
await client.call('set_commands', { commands: [{ name: 'ask', description: 'Ask the assistant', usage: 'QUESTION' }] });
client.rooms.list().forEach(accept);
console.log(`${client.user} is ready`);
