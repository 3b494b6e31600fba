// The staff page: accounts, reports, rooms, and settings of the running cluster. It uses the session of the chat page.

import { token } from '../browser-storage.js';
import { isSharedComputer } from '../database.js';
import { chooseLanguage, t, withSentences } from '../i18n/index.js';
import { createSteps } from '../routing/steps.js';
import { sessionConfirmed, sessionEnded, sessionWiped } from '../session-end.js';
import { createClient, createUserCall, tellingChanges } from '../sync/client.js';
import { limitSharedSessions } from '../sync/session-limit.js';
import { loadTeam } from '../team.js';
import { withFreshProof } from '../views/accounts/fresh-proof.js';
import { createGate } from '../views/accounts/gate.js';
import { authView } from '../views/accounts/login.js';
import { closeDialogs } from '../views/shared/dialog.js';
import { deliverMovedClicks } from '../views/shared/moved-clicks.js';
import { clearToasts, toast } from '../views/shared/toast.js';
import { addressOf, reduce, START } from './state.js';
import { staffPageView } from './view.js';

deliverMovedClicks();
const client = createClient({
  onLink: connectionChanged,
  onPush: (name) => name === 'inbox' && dispatch({ type: 'inbox_changed' }),
});
limitSharedSessions(client);
let state = START;
let view = null;
/** The token of this page's session. Another tab may have stored a newer one. */
let ownToken = null;

const listeners = new Set();
const subscribe = (listener) => {
  listeners.add(listener);
  return () => listeners.delete(listener);
};
/** As much of the chat page's store as the shared views use. */
const store = {
  get state() {
    return state;
  },
  dispatch,
  subscribe,
  onPaint: subscribe,
};

const app = {
  call: tellingChanges(store, withSentences(withFreshProof(createUserCall(client), () => ownToken))),
  store,
  /** Lists here show people by their letter. */
  pictureOf: () => null,
  addressOfUser: (user) => addressOf('users', user),
  addressOfRoom: (room) => addressOf('rooms', room),
  /** Invitations to sign up open the chat page. */
  invitation: null,
  request: (path, options) => client.request(path, options),
  startSession,
  logOut,
  setLanguage: (tag) => chooseLanguage(tag).then(mount),
  loadRole,
  reconnect: () => (client.state.state === 'closed' ? connect() : client.check()),
};

const gate = createGate(app, { mount, user: () => (ownToken === null ? null : client.lastUser) });

function dispatch(input) {
  state = reduce(state, input);
  view?.update?.(state);
  for (const listener of listeners) listener(state, input);
}

function startSession(value) {
  ownToken = value;
  token.write(value);
  dispatch({ type: 'session_started' });
  connect();
  mount();
}

/** The answer to a refusal comes as a state. */
const connect = () => void client.connect({ user: token.user(ownToken), token: ownToken }).catch(() => {});

/** Resolves when the server has responded. */
function logOut() {
  const done = client.logOut().catch(() => {});
  endSession('logout');
  return done;
}

/** Messages go at once. The chat page removes the rest of the session when it opens the next time. */
function endSession(end, message = null) {
  client.close();
  sessionEnded(end, { ownToken, user: client.lastUser, place: '' });
  if (token.read() === null && !isSharedComputer()) globalThis.indexedDB?.deleteDatabase('madang.events');
  ownToken = null;
  gate.demandFactor(null);
  closeDialogs();
  clearToasts();
  dispatch({ type: 'session_ended' });
  mount();
  if (message) toast(message);
}

function connectionChanged(connection) {
  if (connection.state === 'ended')
    return endSession(connection.end, connection.end === 'logout' ? t('auth.ended') : null);
  if (connection.state === 'wiped') {
    sessionWiped(connection.user);
    return view.update?.(state);
  }
  if (connection.state === 'held') {
    gate.demandFactor(ownToken);
    return mount();
  }
  dispatch({ type: 'connection_changed', connection });
  if (connection.state !== 'online') return;
  if (token.read() === ownToken) sessionConfirmed(ownToken, connection.user);
  void loadRole();
}

async function loadRole() {
  const asked = ownToken;
  const heard = (input) => asked === ownToken && dispatch(input);
  try {
    const me = await app.call('me');
    if (asked === ownToken) gate.demandOwnPassword(asked, me);
    heard({ type: 'staff_loaded', staff: (await app.call('staff')).staff });
  } catch (error) {
    if (error.name === 'forbidden') heard({ type: 'staff_refused' });
    // The next connection asks again.
    else if (error.name !== 'offline') heard({ type: 'staff_failed', problem: error });
  }
}

function mount() {
  document.title = `${t('app.name')} · ${t('manage.title')}`;
  view?.destroy?.();
  view = gate.view() ?? (state.hasSession ? staffPageView : authView)(app);
  document.querySelector('#app').replaceChildren(view.el);
  view.update?.(state);
}

const follow = () => dispatch({ type: 'address_changed', fragment: location.hash });

void loadTeam();
follow();
createSteps(follow);
const storedToken = token.read();
if (storedToken === null) mount();
else startSession(storedToken);
