// Notifications while the page is open: subscribes this device, shows what the server sends, and keeps the badge.

import { notificationAddress } from '../address.js';
import { notifies } from '../browser-storage.js';
import { chime } from '../chime.js';
import { currentLanguage } from '../i18n/index.js';
import { inTurn, SHOWN_CHANNEL } from '../notification-list.js';
import { createEndedNotifications } from './ended-notifications.js';
import { permission, subscriptionOf, unsubscribe } from './push-subscription.js';

/** Hidden tabs leave a visible one this much time to show a notification. */
const VISIBLE_FIRST_MS = 200;
/** A tab stays the one that shows a notification for longer than browsers delay the timers of hidden ones. */
const CLAIMED_MS = 5_000;
/** Reasons for which somebody has written to the user in person. */
const PERSONAL = new Set(['direct', 'mention', 'reply']);
/** The last line of the server's text, if more is unread in the room. */
const COUNT = /\n(?:(\d+) unread|안 읽은 메시지 (\d+)개)$/;

/** The server's text as `{ words, unread, body }`: without marks, the number of unread messages, and both in two lines. */
function partsOf(plainText, text = '') {
  const [line = '', english, korean] = COUNT.exec(text) ?? [];
  const words = plainText(text.slice(0, text.length - line.length));
  return { words, unread: Number(english ?? korean ?? 0), body: words + line };
}

/**
 * `registration()` is the worker's, or null. `registered()` resolves with it once the worker had time to start.
 * `notes()` shows notifications inside the page (views/notifications/note.js). `plainText` is that of
 * text/plain-text.js, which the login form does not load.
 */
export function createNotifications(store, call, { registration, registered, notes, plainText }) {
  const ended = createEndedNotifications(store, call, registration);
  // Push services hand over what they have kept after the page has connected.
  if (globalThis.document) new BroadcastChannel(SHOWN_CHANNEL).onmessage = ended.check;

  /** The session that is subscribed. */
  let subscribed = null;

  /**
   * Runs after each connect. The first one of a page subscribes again: the browser may have made another subscription,
   * and never says so.
   */
  async function connected() {
    void registered().then(ended.check);
    const [{ unread, entries = [] }, settings] = await Promise.all([call('inbox', { limit: 1 }), loadSettings()]);
    inboxChanged({ unread });
    if (entries.some((entry) => entry.unread && PERSONAL.has(entry.reason)))
      store.dispatch({ type: 'conversation_begun' });
    // For newcomers, open rooms begin with mentions.
    if (settings.new_account && settings.notify === 'default') void change({ notify: 'groups' }).catch(() => {});
    if (subscribed !== store.state.session) await subscribe(settings);
  }

  async function loadSettings(answer = call('notification_settings')) {
    const settings = await answer;
    store.dispatch({ ...settings, type: 'notification_settings_loaded' });
    return settings;
  }

  const change = (fields) => loadSettings(call('set_notification_settings', fields));
  /** Nothing rings for so long; 0 ends a pause. Resolves with its end. */
  const pause = async (paused_for_ms) => (await change({ paused_for_ms })).paused_until_ms;

  async function subscribe({ web_push_key = null, device }) {
    if (!notifies('device')) return;
    const address = await subscriptionOf(await registered(), web_push_key);
    // Without an answer of the push service, the address that the server has may still be good.
    if (address !== null || device !== 'web')
      await call('subscribe', { ...(address ?? { type: 'page' }), language: currentLanguage() });
    // The next connect tries again.
    subscribed = address === null ? null : store.state.session;
  }

  /** The server writes in the language with which this device has subscribed. Without a connection, the next one does it. */
  async function languageChanged() {
    subscribed = null;
    if (store.state.session) await subscribe(await loadSettings());
  }

  /** Switches this device on or off. Asks for the permission, so it must follow a click. */
  async function setDevice(on) {
    notifies('device', on);
    if (!on) {
      await unsubscribe(registration());
      await call('unsubscribe');
      return;
    }
    if (permission() === 'default') await Notification.requestPermission();
    await subscribe(await loadSettings());
  }

  async function notificationHeard(push) {
    const notification = { ...push, ...partsOf(plainText, push.text) };
    const { id, badge, reason } = notification;
    inboxHeard({ unread: badge });
    // This device knows of its own login.
    if (reason === 'login' && notification.session === store.state.session) return confirm(id);
    if (PERSONAL.has(reason)) store.dispatch({ type: 'conversation_begun' });
    if (!notifies('device') || !(await claim(id))) return;
    const isInSight = !document.hidden;
    // A hidden page may have no other sign than its sound.
    const sounds = !isInSight || notes().show(notification);
    // Otherwise the server uses the push service.
    if (isInSight || (await showOutside(notification))) confirm(id);
    if (sounds && notifies('sound')) chime();
  }

  /** What is shown with its tag gets other words, or goes. What the user has put away does not come back. */
  async function changeHeard(push) {
    const notification = { ...push, ...partsOf(plainText, push.text) };
    const { id, tag, closed } = notification;
    notes().change(notification);
    if (!(await claim(id))) return;
    if (closed) await ended.close((shown) => shown.tag === tag);
    else await showOutside(notification, (before) => before.length > 0);
    confirm(id);
  }

  const confirm = (id) => void call('notification_shown', { id }).catch(() => {});

  /**
   * The page is open, but not in sight. `isWanted(before)` gets those that it would replace. Returns whether the user can
   * see it.
   */
  async function showOutside(notification, isWanted = () => true) {
    const { id, tag, title, body, badge, seq } = notification;
    const worker = registration();
    if (permission() !== 'granted' || !worker?.active) return false;
    const show = async () => {
      const before = await worker.getNotifications({ tag });
      if (!isWanted(before)) return false;
      for (const shown of before) shown.close();
      const data = { id, address: notificationAddress(notification), badge, seq };
      // The page has its own sound.
      await worker.showNotification(title, { body, tag, icon: 'icon-192.png', silent: true, data });
      return true;
    };
    return inTurn(show).catch(() => false);
  }

  /** The number is absolute. */
  function inboxHeard({ unread }) {
    if (unread === undefined) return;
    store.dispatch({ type: 'inbox_heard', unread });
    void (unread > 0 ? navigator.setAppBadge?.(unread) : navigator.clearAppBadge?.())?.catch(() => {});
  }

  /** What was read on another device, or taken back, need not be shown here. */
  function inboxChanged({ unread, read = [] }) {
    inboxHeard({ unread });
    store.dispatch({ type: 'inbox_changed' });
    if (read.length > 0) void ended.close(({ tag }) => read.includes(tag));
  }

  function eventHeard({ kind, user, mentions }) {
    const me = store.state.me?.user;
    if (kind === 'message' && (user === me || mentions?.users?.includes(me)))
      store.dispatch({ type: 'conversation_begun' });
  }

  /** The session ends. The next user of the browser neither sees nor gets what was meant for this one. */
  async function forget() {
    void navigator.clearAppBadge?.().catch(() => {});
    await ended.close(() => true);
    await unsubscribe(registration());
  }

  /** Tag → the last push that is not handled yet. A change must not overtake what it changes. */
  const underWay = new Map();
  const inOrder = (handle) => (push) => {
    const next = () => handle(push);
    const handled = (underWay.get(push.tag)?.then(next, next) ?? next()).finally(() => {
      if (underWay.get(push.tag) === handled) underWay.delete(push.tag);
    });
    underWay.set(push.tag, handled);
  };

  const PUSHES = {
    notification: inOrder(notificationHeard),
    notification_changed: inOrder(changeHeard),
    inbox: inboxChanged,
    my_notifications: ({ notify }) => store.dispatch({ type: 'notify_heard', notify }),
    event: eventHeard,
  };

  return {
    connected: () => connected().catch(() => {}),
    languageChanged: () => languageChanged().catch(() => {}),
    receivePush: (name, body) => void (Object.hasOwn(PUSHES, name) && PUSHES[name](body)),
    loadSettings,
    change,
    pause,
    setDevice,
    forget,
  };
}

const wait = (delay_ms) => new Promise((done) => setTimeout(done, delay_ms));

/** All tabs of the session hear of a notification, and one of them shows it. */
async function claim(id) {
  if (document.hidden) await wait(VISIBLE_FIRST_MS);
  if (navigator.locks === undefined) return true;
  return new Promise((decide) => {
    const held = navigator.locks.request(`madang.notification.${id}`, { ifAvailable: true }, (lock) => {
      decide(lock !== null);
      return lock && wait(CLAIMED_MS);
    });
    // Where the browser blocks storage, it denies locks too. Then each tab has a session of its own.
    held.catch(() => decide(true));
  });
}
