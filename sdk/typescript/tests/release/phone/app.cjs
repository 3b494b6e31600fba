// An app with the list of rooms and one open room. It tells the test what it shows, and does what the test says.
// biome-ignore-all lint/suspicious/noReactNativeDeepImports: the whole package takes a minute longer to bundle

// Metro moves the other calls of `require` to where they are needed.
require('./engine.cjs');
const { ask, handlers, say } = require('./engine.cjs');
const { Client, reactNative } = require('madang');
const { useConnection, useRooms, useSend, useTimeline } = require('madang/react');
const { createElement, useEffect } = require('react');
const AppState = require('react-native/Libraries/AppState/AppState').default;
const DeviceEventEmitter = require('react-native/Libraries/EventEmitter/RCTDeviceEventEmitter').default;

const AsyncStorage = Object.fromEntries(
  ['getItem', 'setItem', 'removeItem', 'getAllKeys'].map((name) => [name, (...given) => ask(name, ...given)]),
);
const NetInfo = {
  addEventListener(changed) {
    const subscription = DeviceEventEmitter.addListener('network', changed);
    return () => subscription.remove();
  },
};

let client;

function Screen({ room }) {
  const { state } = useConnection(client);
  const { rooms, status } = useRooms(client);
  const { messages } = useTimeline(client, room, { markRead: true });
  const { unsent } = useSend(client, room);
  useEffect(() => {
    const texts = (all) => all.map(({ text }) => text);
    const titles = rooms.map(({ title }) => title);
    say('shown', { state, url: client.url, status, titles, texts: texts(messages), unsent: texts(unsent) });
  });
  return null;
}

const actions = {
  start(urls, room) {
    client = new Client(urls, { platform: reactNative({ AppState, NetInfo, AsyncStorage }) });
    client.on('message', ({ text }) => say('heard', text));
    require('react-test-renderer').create(createElement(Screen, { room }));
  },
  logIn: (fields) => client.logIn(fields),
  connect: (session) => void client.connect(session),
  wait: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  unread: async (room) => (await client.call('room', { room })).my.unread,
  logOut: () => client.logOut(),
  send: (room, text) => client.send(room, text),
  async stream(room, texts) {
    async function* all() {
      for (const text of texts) yield text;
    }
    return client.stream(room, all());
  },
  async upload(room, picked, withProgress) {
    const progress = [];
    const file = await client.upload(room, picked, withProgress ? { onProgress: (bytes) => progress.push(bytes) } : {});
    await client.send(room, { text: file.name, content: { type: file.type, file: file.file } });
    return { ...file, progress };
  },
  search: async (text) => (await client.store.search({ text })).found.map(({ event }) => event.text),
  lacks: (names) =>
    names.filter((name) => name.split('.').reduce((all, part) => all?.[part], globalThis) === undefined),
};

handlers.act = (id, name, ...given) =>
  new Promise((resolve) => resolve(actions[name](...given))).then(
    (value) => say('done', id, null, value),
    (error) => say('done', id, `${error.name}: ${error.message}\n${error.cause?.stack ?? error.stack}`),
  );
