// @ts-check
// The open room, thread and panel follow from the address, here and nowhere else. Views ask for another place; the
// router writes it into the history, tells the store, and has loaded what the place lacks.
//
// A room is a step in the history. So is whatever covers it on a narrow screen, so that a phone's back button closes it.

import { fragmentOf, LIST, parseAddress } from '../address.js';
import { peopleShown } from '../browser-storage.js';
import { host } from '../host.js';
import { mayRead } from '../state/permissions.js';
import { isOfRoom } from '../state/place.js';
import { lacksFirstPage } from '../state/timeline.js';
import { PHONE, THREE_COLUMNS } from '../views/shared/screen.js';
import { createSteps } from './steps.js';

/** @import { Address, Place } from '../address.js' */
/** @import { State, Store } from '../types.js' */

/**
 * @param {Store} store
 * @param {object} page
 * @param {(room: string) => Promise<void>} page.loadRoom Loads what the open room lacks.
 * @param {(room: string, seq: number, reply: number | null, how?: object) => unknown} page.loadThread
 * @param {(room: string, seq: number) => unknown} page.showMessage
 * @param {(address: Address) => void} page.onAddress Hears of each address that comes from outside.
 */
export function createRouter(store, { loadRoom, loadThread, showMessage, onAddress }) {
  const steps = createSteps(arrive);
  let place = LIST;
  /** The message that the address names, until its room is there to show it. @type {number | null} */
  let sought = null;
  /** Whether this step was made for what a panel leads to. The next room takes it over. */
  let isForResult = false;

  /** Follows the address that the browser has. */
  function arrive() {
    const address = parseAddress(location.hash);
    isForResult = false;
    // These stay in the address until they are used, so that a login or a reload does not lose them.
    const stays = address.code !== null || address.invitation !== null || address.seq !== null;
    const next = address.inbox ? { ...LIST, panel: 'inbox' } : address;
    if (!stays) steps.replace(fragmentOf(next));
    void show(next, { seq: address.seq });
    onAddress(address);
  }

  /**
   * Makes the state that of a place. Resolves when its room is loaded.
   * @param {Place} next
   * @param {{ seq?: number | null, unasked?: boolean }} [how]
   */
  async function show({ room, thread, panel, people }, { seq = null, unasked = false } = {}) {
    const isOther = room !== store.state.open;
    place = { room, thread, panel, people };
    sought = seq;
    if (store.state.thread !== null && (isOther || store.state.thread.seq !== thread))
      store.dispatch({ type: 'thread_closed' });
    if (isOther) store.dispatch({ type: 'room_opened', room, unasked });
    showBeside();
    showWhatWaited();
    if (isOther && room !== null) await loadRoom(room);
  }

  function showBeside() {
    const people = place.people || (THREE_COLUMNS.matches && peopleShown.read());
    store.dispatch({ type: 'panels_chosen', panel: place.panel, peopleShown: people });
  }

  /** The thread and the message of an address wait for their room. */
  function showWhatWaited() {
    const { room, thread } = place;
    const { state } = store;
    if (room === null || !mayRead(state, room)) return;
    if (thread !== null && state.thread === null && state.connection.state !== 'connecting')
      loadThread(room, thread, null, { unasked: true });
    if (sought === null || !hasFirstPage(state, room)) return;
    const seq = sought;
    sought = null;
    steps.replace(fragmentOf(place));
    showMessage(room, seq);
  }

  /**
   * @param {Place} next
   * @param {boolean} isStep
   * @param {Parameters<typeof show>[1]} [how]
   */
  function enter(next, isStep, how) {
    if (isStep) steps.push(fragmentOf(next));
    else steps.replace(fragmentOf(next));
    return show(next, how);
  }

  /**
   * Closes something. If it was a step, the step is taken back.
   * @param {Partial<Place>} change
   */
  function close(change) {
    const next = { ...place, ...change };
    if (fragmentOf(next) === fragmentOf(place)) return;
    steps.returnTo(fragmentOf(next), 1);
    void show(next);
  }

  /** @param {string | null} room */
  function placeOf(room) {
    const stays = place.panel !== null && !PHONE.matches && !isOfRoom(place.panel);
    return { ...LIST, room, panel: stays ? place.panel : null };
  }

  /**
   * Opens a room, or the list. Resolves when the room is loaded.
   * @param {string | null} room
   * @param {{ seq?: number | null, unasked?: boolean }} [how] `unasked`: the page opens it by itself.
   */
  async function go(room, how = {}) {
    if (host?.room && room !== host.room) return;
    if (room === null) return place.room === null ? undefined : leaveRoom();
    if (room === place.room) return store.dispatch({ type: 'room_chosen', room });
    const isStep = !isForResult && !how.unasked;
    isForResult = false;
    await enter(placeOf(room), isStep, how);
  }

  /** On a phone it leads back to the panel that has led to the room, or else to the list. */
  function leaveRoom() {
    isForResult = false;
    if (!PHONE.matches) return enter(placeOf(null), false);
    const last = parseAddress(steps.before()[0] ?? '');
    const next = last.panel !== null && last.room !== place.room ? last : LIST;
    steps.returnTo(fragmentOf(next));
    return show(next);
  }

  /**
   * Goes to what a notification is about.
   * @param {string} fragment
   */
  function visit(fragment) {
    const address = parseAddress(fragment);
    const { room, seq } = address;
    if (address.inbox) openPanel('inbox');
    else if (room === place.room) void show(place, { seq });
    else if (room !== null) void go(room, { seq });
    onAddress(address);
  }

  /**
   * @param {string} room
   * @param {number} root
   * @param {number | null} [reply] A reply to show.
   */
  function openThread(room, root, reply = null) {
    void go(room);
    const isStep = !THREE_COLUMNS.matches && place.thread === null;
    place = { ...place, thread: root };
    // Before the store hears of the place, which would open the thread at its end.
    loadThread(room, root, reply);
    void enter({ ...place, people: false }, isStep);
  }

  /** @param {string} panel */
  function openPanel(panel) {
    if (panel !== place.panel) void enter({ ...place, panel }, PHONE.matches && place.panel === null);
  }

  /** A panel that covers the page gives way to a result, and Back leads to it again. */
  function leavePanel() {
    if (!PHONE.matches || place.panel === null) return;
    isForResult = true;
    void enter({ ...place, panel: null, people: false }, true);
  }

  /**
   * Beside the room the choice holds for all rooms. Over it, it holds for this visit.
   * @param {boolean} on
   */
  function showPeople(on) {
    if (THREE_COLUMNS.matches) peopleShown.write(on);
    else if (on && !place.people) void enter({ ...place, people: true }, true);
    if (!on) close({ people: false });
    showBeside();
  }

  /**
   * @param {string} room
   * @param {boolean} isRefused The server has not let the user open it. Its address stays, and the page says so.
   */
  function roomRemoved(room, isRefused) {
    if (!isRefused && !host?.room) return void enter(placeOf(null), false);
    store.dispatch({ type: 'room_opened', room });
    store.dispatch({ type: 'room_refused', room });
  }

  let isDue = false;
  store.subscribe((_, input) => {
    if (input.type === 'room_removed' && place.room !== null && input.room === place.room)
      roomRemoved(place.room, input.isRefused === true);
    if (input.type === 'session_started') showBeside();
    if (input.type === 'session_ended') void enter(LIST, false);
    if (isDue || (sought === null && (place.thread === null || store.state.thread !== null))) return;
    isDue = true;
    // The rest of the page hears of this input first.
    queueMicrotask(() => {
      isDue = false;
      showWhatWaited();
    });
  });
  THREE_COLUMNS.addEventListener('change', showBeside);

  return {
    start: arrive,
    go,
    visit,
    openThread,
    closeThread: () => close({ thread: null }),
    openPanel,
    leavePanel,
    closePanel: () => close({ panel: null }),
    showPeople,
    fragment: () => fragmentOf(place),
    /** @param {string} fragment The place of an earlier session. What the address names comes first. */
    resume(fragment) {
      if (fragment === '' || location.hash !== '') return;
      void enter(parseAddress(fragment), true, { unasked: true });
    },
    /** Takes a link that has been used out of the address. */
    forgetLink: () => steps.replace(fragmentOf(place)),
  };
}

/**
 * The open room loads its first page by itself, which would replace the one around a message.
 * @param {State} state
 * @param {string} room
 */
function hasFirstPage({ me, savedAt_ms, timelines }, room) {
  const timeline = timelines.get(room);
  return me !== null && savedAt_ms === null && timeline !== undefined && !lacksFirstPage(timeline);
}
