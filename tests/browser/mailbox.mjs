// An SMTP server that keeps what it gets, for tests that follow the links in a node's mail.

import { once } from 'node:events';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { until } from './person.mjs';

/** `settings` make a node send here. `next(address, pattern)` resolves with the text of the oldest such mail that is unread. */
export async function startMailbox() {
  const mails = [];
  const sockets = new Set();
  const server = createServer((socket) => {
    sockets.add(socket);
    converse(socket, mails);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    settings: [
      'mail.host=127.0.0.1',
      `mail.port=${server.address().port}`,
      'mail.security=none',
      'mail.from=madang@example.org',
      'mail.page_url=https://chat.example.org',
    ],
    async next(address, pattern) {
      const mail = await until(`a mail to ${address}`, () =>
        mails.find(({ to, text }) => pattern.test(text) && to.includes(`<${address}>`)),
      );
      mails.splice(mails.indexOf(mail), 1);
      return mail.text;
    },
    stop() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function converse(socket, mails) {
  const reply = (line) => socket.write(`${line}\r\n`);
  let to = '';
  /** The lines of the mail that is arriving. */
  let lines = null;
  reply('220 localhost');
  createInterface({ input: socket, crlfDelay: Infinity })
    .on('error', () => {})
    .on('line', (line) => {
      if (lines !== null && line !== '.') return lines.push(line);
      if (lines !== null) mails.push({ to, text: textOf(lines) });
      if (line.startsWith('RCPT')) to = line;
      lines = line === 'DATA' ? [] : null;
      reply({ DATA: '354 go on', QUIT: '221 bye' }[line] ?? '250 ok');
    });
}

/** The node writes plain text in Base64. */
const textOf = (lines) => Buffer.from(lines.slice(lines.indexOf('')).join(''), 'base64').toString();
