import { Client } from 'madang';
import { useLiveMessage, useRooms, useSend, useTimeline } from 'madang/react';
import { useEffect, useState } from 'react';
import { createRoot } from 'react-dom/client';

async function api(path, body = {}, token = me.token) {
  const response = await fetch(`/api/${path}`, { method: 'POST', headers: { token }, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
const logIn = () => api('login', { name: location.search.slice(1) || 'minji' }, '');
const me = await logIn();
const renewToken = async () => Object.assign(me, await logIn());
const client = new Client(me.nodes, { renewToken: () => renewToken().catch(() => 'later') });
await client.connect(me);

function Line({ label, onText }) {
  return (
    <form action={(form) => void onText(form.get('text'))}>
      <input name="text" aria-label={label} placeholder={label} required />
      <button type="submit">Send</button>
    </form>
  );
}
const Button = (props) => <button type="button" {...props} />;

function Message({ message, press }) {
  const { writing, stop } = useLiveMessage(client, message);
  return (
    <article>
      <b>{message.user === '_server' ? 'Desk' : message.user}</b> {message.live === 'failed' && '(failed)'}
      <p>{message.text}</p>
      {writing && <Button onClick={stop}>Stop</Button>}
      {message.buttons?.map(({ id, label }) => (
        <Button key={id} onClick={() => press(message.seq, id)}>
          {label}
        </Button>
      ))}
    </article>
  );
}

function Ticket({ ticket: { room, title, custom }, onClose }) {
  const { messages } = useTimeline(client, room, { markRead: true });
  const { send, press, error } = useSend(client, room);
  return (
    <main>
      <h2>{`${title} (${custom.status})`}</h2>
      {messages.map((message) => (
        <Message key={message.seq} message={message} press={press} />
      ))}
      {custom.status !== 'closed' && <Line label="Message" onText={send} />}
      {custom.status !== 'closed' && me.agent && <Button onClick={onClose}>Close ticket</Button>}
      <p role="alert">{error?.message}</p>
    </main>
  );
}

function Desk() {
  const { rooms } = useRooms(client);
  const [[shown, problem], setView] = useState([]);
  const [queue, setQueue] = useState([]);
  useEffect(() => {
    const timer = me.agent && setInterval(() => api('queue').then(setQueue, console.warn), 1000);
    return () => clearInterval(timer);
  }, []);
  const show = ({ room }) => setView([room]);
  const act = (path, body) => api(path, body).then(show, ({ message }) => setView([shown, message]));
  const ticket = rooms.find(({ room }) => room === shown);
  return (
    <>
      <nav>
        <h2>{me.user}</h2>
        {!me.agent && <Line label="New ticket" onText={(text) => act('open', { text, id: crypto.randomUUID() })} />}
        {queue.map(({ room, title }) => (
          <Button key={room} onClick={() => act('take', { room })}>{`Take: ${title}`}</Button>
        ))}
        {rooms.map(({ room, title, my }) => (
          <Button key={room} onClick={() => show({ room })}>{`${title}${my?.unread ? ` (${my.unread})` : ''}`}</Button>
        ))}
        <p role="alert">{problem}</p>
      </nav>
      {ticket && <Ticket ticket={ticket} onClose={() => act('close', { room: shown })} />}
    </>
  );
}

createRoot(document.getElementById('desk')).render(<Desk />);
