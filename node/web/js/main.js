// Connects the parts: the store, the connection, the services that react to both, and the current view.

import { createActions } from './actions.js';
import { parseAddress } from './address.js';
import { forgetUnsent, knownUrls, token, webPreviewsShown } from './browser-storage.js';
import { avoidsDisk } from './database.js';
import { keepHiddenRooms } from './hidden-rooms.js';
import { host } from './host.js';
import { chooseLanguage, errorText, t, withSentences } from './i18n/index.js';
import { createLastState } from './last-state.js';
import { createNotificationTarget } from './notification-target.js';
import { loadOrUpgrade, onDemand } from './on-demand.js';
import { createPageWorker } from './page-worker.js';
import { createRouter } from './routing/router.js';
import { claims, eraseUnclaimed, sessionConfirmed, sessionEnded, sessionWiped } from './session-end.js';
import { isEditOver } from './state/drafts.js';
import { unreadTotal } from './state/rooms.js';
import { createStore } from './store.js';
import { createActivity } from './sync/activity.js';
import { createAttention } from './sync/attention.js';
import { createCall, createClient, createUserCall, tellingChanges } from './sync/client.js';
import { createDevice } from './sync/device.js';
import { createFocus } from './sync/focus.js';
import { createNotifications } from './sync/notifications.js';
import { createOwnProfile } from './sync/own-profile.js';
import { keepSecretVotes, withMergedVotes } from './sync/polls.js';
import { createSecret } from './sync/secret.js';
import { createSecretDevice } from './sync/secret-device.js';
import { keepSections } from './sync/sections.js';
import { limitSharedSessions } from './sync/session-limit.js';
import { createSync } from './sync/sync.js';
import { withWaiting } from './sync/waiting.js';
import { loadTeam, showTitle } from './team.js';
import { createUnsentBackup } from './unsent-backup.js';
import { createUnsentFiles } from './unsent-files.js';
import { createUnsentStorage } from './unsent-storage.js';
import { retryAvatars } from './vdom.js';
import { withFreshProof } from './views/accounts/fresh-proof.js';
import { createGate } from './views/accounts/gate.js';
import { authView } from './views/accounts/login.js';
import { handBackProof } from './views/accounts/provider-proof.js';
import { guardDrops } from './views/files/drop-zone.js';
import { closeDialogs, openDialog } from './views/shared/dialog.js';
import { deliverMovedClicks } from './views/shared/moved-clicks.js';
import { isPageCovered } from './views/shared/panel.js';
import { PHONE, THREE_COLUMNS } from './views/shared/screen.js';
import { clearToasts, toast } from './views/shared/toast.js';
import { reportUnsent } from './views/shared/unsent.js';

if (host) {
  token.write(host.token);
  token.belongsTo(host.token, host.user);
}
const loadChat = onDemand(() => import('./chat.js'));
/** Null until the first session starts. */
let chat = token.read() === null ? null : await loadOrUpgrade(loadChat);

const store = createStore();
deliverMovedClicks();
const attention = createAttention(store);
const client = createClient({
  knownUrls: knownUrls.read(),
  onLink: connectionChanged,
  onPush: (name, body) => receivePush(name, body),
});
limitSharedSessions(client);
const secret = createSecret(store, client, createSecretDevice(store, client));
const receivePush = secret.pushesTo((name, body) => {
  receiveRoomPush?.(name, body);
  app.sync.receivePush(name, body);
  if (!host) app.notifications.receivePush(name, body);
});
const device = createDevice(store, client, secret);
const call = secret.around(createCall(client));
const isTakenBack = (operation, { cid }) => operation === 'edit' && isEditOver(store.state, cid);
const waitingCall = secret.around(
  withWaiting(
    store,
    withFreshProof(device.around(withMergedVotes(store, createUserCall(client, isTakenBack))), () => ownToken),
    {
      onWait: () => toast(t('action.waits')),
      onError: (error) => toast(errorText(error)),
    },
  ),
);
const userCall = withSentences(waitingCall);
/** The address of the connected node. */
const nodeUrl = () => `${client.url}/`;
const files = createUnsentFiles((kept) => store.dispatch({ type: 'files_kept', kept }));
const backup = createUnsentBackup(store, () => openDialog(t('unsent.title'), () => t('unsent.lost')));
const unsent = createUnsentStorage(store, files, backup, () => toast(t('unsent.notKept')));
reportUnsent(store);
const lastState = createLastState(store, () => ownToken !== null && token.read() === ownToken);
keepHiddenRooms(store);
keepSections(store, call, (error) => toast(t('sections.refused', { why: errorText(error) })));
addEventListener('focus', keepSecretVotes(store, call));
const worker = createPageWorker({ client, mayReload, onMessage: ({ address }) => target.follow(address) });
let view = null;
/** Of the services that begin with the first session. */
let receiveRoomPush = null;
/** The token of this tab's session. Another tab may have stored a newer one. */
let ownToken = null;
/** The code of the invite link that opened the page, until its dialog opens. */
let joinCode = null;
/** The code of the link whose card the user has answered by logging in. */
let acceptedCode = null;

const router = createRouter(store, {
  loadRoom: (room) => app.sync.openRoom(room),
  loadThread: (...asked) => app.sync.openThread(...asked),
  showMessage: (room, seq) => app.showMessage(room, seq),
  onAddress: followLink,
});

const app = {
  store,
  router,
  files,
  secret,
  ownProfile: createOwnProfile(store, call, client),
  pictureOf,
  urlOf,
  threads: { open: router.openThread, close: router.closeThread },
  actions: createActions(store, userCall, toast),
  notifications: createNotifications(store, call, {
    registration: () => worker.registration,
    registered: worker.registered,
    notes: () => notes,
    plainText: (text) => chat.plainText(text),
  }),
  ...sessionServices(),
  call: tellingChanges(store, userCall),
  callWithoutProof: createUserCall(client),
  request: (path, options) => client.request(path, options),
  onPush: (listener) => client.on('push', listener),
  callOnce: call,
  press: (room, seq, button) => client.press(room, seq, button),
  reportTyping: (room, on) => store.state.rooms.get(room)?.features?.typing !== false && client.typing(room, on),
  go: (room) => router.go(room),
  showMessage: (room, seq) => chat.showMessage(app, () => view, room, seq),
  startSession,
  logOut,
  hasUnsent: unsent.hasMessages,
  endSession: (message) => endSession('logout', message),
  /** The code of the invitation to sign up that opened the page, until a session has connected. */
  invitation: null,
  /** Whether the user may have just signed up, without the link of a room, until the rooms are loaded. */
  isNewcomer: false,
  setLanguage: (tag) => chooseLanguage(tag).then(languageChosen, () => toast(t('error.offline'))),
  reconnect: () => (client.state.state === 'closed' ? connect() : client.check()),
  showNewest: (room) => void app.sync.load({ room }, 'newest'),
};

const target = createNotificationTarget(app, () => chat.accountDialog(app, 'security'));
const gate = createGate(app, { mount, user: () => (ownToken === null ? null : client.lastUser) });
/** Null until the first session starts. */
let notes = null;
const focus = createFocus(store, call, { isInSight: () => sees('thread') });

/** Whether somebody sees the open 'room' or 'thread' now. On narrow screens a thread or the members cover the room. */
function sees(part) {
  if (gate.isShown() || !attention.isAttended() || isPageCovered()) return false;
  return part === 'thread' || THREE_COLUMNS.matches || (store.state.thread === null && !store.state.peopleShown);
}

/** Tells the server what is in sight. */
function reportSight(isInput) {
  if (isInput || attention.isTouch()) focus.renew();
  else focus.follow();
  app.sync.readMarks.markRead();
}

/** These services keep state for one user, so each session gets new ones. */
function sessionServices() {
  const activity = createActivity(store, call);
  const sync = createSync(store, call, activity, sees, userCall, device);
  // The login form needs no more.
  if (chat === null) return { activity, sync };
  const addresses = chat.withSecretFiles(store, chat.createFileAddresses(call, nodeUrl, files), secret.download);
  return {
    activity,
    sync,
    sender: chat.createSender(store, secret.outgoing, sync.fillGap),
    uploader: chat.createUploader(store, secret.outgoing, files),
    searcher: chat.createSearcher(store, userCall, sync),
    addresses,
    webPreviews: chat.createWebPreviews(store, call),
    player: chat.createVoicePlayer(addresses),
  };
}

/** The address of a person's picture, or null. */
function pictureOf(user) {
  const path = store.state.pictures.get(user);
  return path === undefined ? null : urlOf(path);
}

/** The address of what the connected node serves at a path. */
function urlOf(path) {
  return client.url + path;
}

/** Starts a session after a login, a sign-up, or with the stored token. The room of the link `code` is entered. */
function startSession(value, code = null) {
  token.write(value);
  if (chat === null) return void startFirstSession(value, code);
  notes ??= chat.createNotes(app, target.follow);
  receiveRoomPush ??= chat.keepRoomsCurrent(store, call);
  acceptedCode = code;
  joinCode = code ?? joinCode;
  if (ownToken !== null) void unsent.end({ isLogout: false });
  ownToken = value;
  app.sync.disconnected();
  app.sync.readMarks.stop();
  Object.assign(app, sessionServices());
  store.dispatch({ type: 'session_started' });
  connect();
  mount();
  void showLastState(value);
}

/** The logo shows until the views are there. */
async function startFirstSession(value, code) {
  view?.el.remove();
  chat = await loadOrUpgrade(loadChat).catch(() => null);
  if (chat !== null) return startSession(value, code);
  mount();
  toast(t('error.offline'));
}

/** Tabs share a connection where they know whose it is. The answer to a refusal comes as a state. */
const connect = () => void client.connect({ user: token.user(ownToken), token: ownToken }).catch(() => {});

/** Shows what this session last showed, until the server has sent what is new. */
async function showLastState(value) {
  const saved = await lastState.open(value);
  if (saved === null || ownToken !== value) return;
  store.dispatch({ type: 'state_restored', saved });
  if (store.state.open !== null) void app.sync.restore({ room: store.state.open });
  unsent.restore(saved.me.user);
  if (location.hash === '' && !PHONE.matches && saved.rooms.has(saved.open))
    await router.go(saved.open, { unasked: true });
}

/** All tabs log out. The page does not wait for the server to end the session. */
function logOut() {
  client.logOut().catch(() => {});
  endSession('logout');
}

/** The next user of the browser is shown nothing of this session. session-end.js decides what waits for its own user. */
function endSession(end, message = null) {
  client.close();
  app.activity.ended();
  void unsent.end({ isLogout: end === 'logout' });
  sessionEnded(end, { ownToken, user: client.lastUser, place: router.fragment() });
  ownToken = null;
  gate.demandFactor(null);
  if (token.read() === null) {
    void lastState.forget();
    void device.erase();
    void app.notifications.forget();
  }
  store.dispatch({ type: 'session_ended' });
  closeDialogs();
  clearToasts();
  mount();
  if (message) toast(message);
}

function connectionChanged(link) {
  // Of the other ends the login screen tells.
  if (link.state === 'ended') return endSession(link.end, link.end === 'logout' ? t('auth.ended') : null);
  if (link.state === 'wiped') {
    sessionWiped(link.user);
    if (ownToken !== null) return;
    files.open(null);
    view.update?.(store.state);
    return toast(t('auth.ended'));
  }
  if (link.state === 'held') {
    gate.demandFactor(ownToken);
    return mount();
  }
  // The browser's session may be another one by now, or none.
  if (link.state === 'online' && token.read() === ownToken) router.resume(sessionConfirmed(ownToken, link.user));
  store.dispatch({ type: 'connection_changed', connection: { ...link, showsWebPreviews: webPreviewsShown.read() } });
  if (ownToken !== null && token.read() === ownToken) knownUrls.write(client.urls);
  if (link.state !== 'online') {
    app.sync.disconnected();
    return store.dispatch({ type: 'connection_lost' });
  }
  unsent.restore(link.user);
  void lastState.describe({ user: link.user, nodes: link.nodes });
  worker.connected(link.nodes);
  focus.connected();
  app.addresses.flush();
  retryAvatars();
  app.webPreviews.flush();
  void app.activity.connected();
  app.sync.connected(link.resume).catch((error) => toast(errorText(error)));
  // A product notifies its users itself.
  if (!host) void app.notifications.connected();
  void loadTeam(call('sign_up_policy', {}));
  if (app.invitation !== null) void chat.welcomeAdmin(app);
  app.invitation = null;
  openJoinLink();
}

/** Follows an invite link or an invitation in the address. */
function followLink({ code, invitation, link, devices }) {
  if (link !== null) gate.openLink(link);
  if (devices) target.showDevices();
  if (code !== null) {
    joinCode = code;
    if (ownToken === null && view.code !== code) mount();
    openJoinLink();
  }
  if (invitation !== null) acceptInvitation(invitation);
}

/** Shows the sign-up form with the invitation, unless somebody is logged in. */
function acceptInvitation(invitation) {
  if (ownToken === null) {
    app.invitation = invitation;
    mount();
    return;
  }
  router.forgetLink();
  toast(t('auth.loggedIn'));
}

/** Enters the room of an invite link as soon as there is a session, or asks first. */
function openJoinLink() {
  if (joinCode === null || store.state.connection.state !== 'online') return;
  const code = joinCode;
  joinCode = null;
  const done = () => {
    if (parseAddress(location.hash).code === code) router.forgetLink();
  };
  const ask = () => chat.joinLinkDialog(app, code, done);
  if (code === acceptedCode) chat.enterByLink(app, code, done).catch(ask);
  else ask();
  acceptedCode = null;
}

/** A newcomer who was brought into one room has nothing to choose. */
function openOnlyRoom() {
  const { rooms } = store.state;
  app.isNewcomer = false;
  if (rooms.size === 1 && router.fragment() === '') void router.go([...rooms.keys()][0]);
}

function mount() {
  view?.destroy?.();
  view = gate.view() ?? (ownToken === null ? authView : chat.shellView)(app);
  document.body.querySelector('#app').replaceChildren(view.el);
  view.update?.(store.state);
}

function languageChosen() {
  store.dispatch({ type: 'language_changed' });
  mount();
  if (!host) void app.notifications.languageChanged();
}

function paint(state) {
  view.update?.(state);
  showTitle(unreadTotal(state));
}

let sentOutbox = store.state.outbox;
store.subscribe((state, input) => {
  if (input.type === 'room_opened') focus.follow();
  if (input.type === 'rooms_loaded' && app.isNewcomer) queueMicrotask(openOnlyRoom);
  if (input.type === 'me_loaded' && ownToken !== null) gate.demandOwnPassword(ownToken, input.profile);
  if (state.outbox !== sentOutbox || input.type === 'connection_changed') {
    sentOutbox = state.outbox;
    if (state.connection.state !== 'online' && state.outbox.size > 0) worker.sendLater();
    app.sender?.pump();
    app.uploader?.pump();
  }
});
store.onPaint((state) => {
  paint(state);
  app.player?.update(state);
  reportSight(false);
});
guardDrops();
attention.listen(
  () => reportSight(true),
  () => reportSight(false),
);

/** A reload loses sounds, recordings, files that are on their way, and what stands in dialogs and the log-in form. */
function mayReload() {
  const { uploads, keepsFiles, drafts } = store.state;
  return (
    ownToken !== null &&
    !gate.isShown() &&
    uploads.size === 0 &&
    keepsFiles &&
    !(avoidsDisk() && drafts.size > 0) &&
    !unsent.isAtRisk() &&
    !app.player.isPlaying() &&
    document.querySelector('dialog[open], .recorder:not([hidden])') === null
  );
}

// The user may have logged in again in another tab, and out there.
addEventListener('storage', () => ownToken === null && forgetUnsent(claims()));
addEventListener('pagehide', lastState.save);
addEventListener('beforeunload', (leaving) => unsent.isAtRisk() && leaving.preventDefault());
document.addEventListener('visibilitychange', () => {
  app.activity.reportVisibility(document.hidden);
  if (!document.hidden) return;
  store.dispatch({ type: 'page_hidden' });
  void unsent.copy();
  lastState.save();
  void device.flush();
  worker.hidden();
});

const storedToken = token.read();
if (storedToken === null) {
  // The browser may restore a closed tab whose user has logged out elsewhere since.
  void unsent.end({ isLogout: false });
  eraseUnclaimed();
  void lastState.forget();
  void device.erase();
  // The login form comes first, so that it gets the answer that start.js has preloaded.
  mount();
  void loadTeam();
  loadChat().catch(() => {});
} else startSession(storedToken);
if (storedToken !== null && handBackProof()) toast(t('proof.goBack'));
router.start();
host?.started(app, client);
void target.followStored();
void worker.start();
