// The state of the staff page as a pure machine: `reduce(state, input)` returns the next state and has no side effects.
// Inputs are facts in the past tense, as in the chat page's store.js.

/** The parts of the page. The first one opens if the address names none. */
export const PARTS = ['users', 'reports', 'suspensions', 'rooms', 'settings', 'keys', 'audit', 'staff'];
const FOR_ADMINS = ['settings', 'keys'];

export const START = Object.freeze({
  hasSession: false,
  connection: { state: 'connecting' },
  /** The chat page shows with its connection how old its messages are. Here nothing is kept. */
  savedAt_ms: null,
  /** `{ user }`, once the server has said who it is. */
  me: null,
  /** `moderator`, `admin`, `none` for everybody else, or null before the server has said it. */
  role: null,
  /** Why the server has not said it. */
  problem: null,
  /** The open part of the page, and the user or room that is open there. */
  place: { part: PARTS[0], id: null },
});

export function reduce(state, input) {
  switch (input.type) {
    case 'address_changed':
      return { ...state, place: placeIn(input.fragment) };
    case 'session_started':
      return { ...START, place: state.place, hasSession: true };
    case 'session_ended':
      return { ...START, place: state.place };
    case 'connection_changed': {
      const { connection } = input;
      return { ...state, connection, me: connection.user ? { user: connection.user } : state.me };
    }
    case 'staff_loaded':
      return { ...state, role: roleOf(state.me, input.staff), problem: null };
    case 'staff_refused':
      return { ...state, role: 'none', problem: null };
    case 'staff_failed':
      return { ...state, problem: input.problem };
    default:
      return state;
  }
}

/** The parts that somebody with this role can open. */
export const partsFor = (role) => PARTS.filter((part) => role === 'admin' || !FOR_ADMINS.includes(part));

/**
 * What the page shows: `{ part, id }`, or instead of a part `waiting` until the role is known, or `closed` for who is not
 * in the staff.
 */
export function shownPlace({ role, place }) {
  if (role === null) return { part: 'waiting', id: null };
  if (role === 'none') return { part: 'closed', id: null };
  return partsFor(role).includes(place.part) ? place : START.place;
}

/** The address of a place, as `placeIn` reads it. */
export const addressOf = (part, id = null) => (id === null ? `#${part}` : `#${part}/${id}`);

function placeIn(fragment) {
  const [part, id] = fragment.replace(/^#/, '').split('/');
  return PARTS.includes(part) ? { part, id: id || null } : START.place;
}

const roleOf = (me, staff) => staff.find(({ user }) => user === me?.user)?.role ?? 'none';
