// Which messages the user has saved: a set of keys, or null where the server has none. Their words are not kept here.

import { waitingFor } from './waiting.js';

const keyOf = ({ room, seq }) => `${room}/${seq}`;

export function isSaved(state, message) {
  const asked = waitingFor(state, message).findLast(({ operation }) => operation.endsWith('save_message'));
  return asked ? asked.operation === 'save_message' : (state.saved?.has(keyOf(message)) ?? false);
}

/** Whether the server has saved messages. It then has chats with oneself too. */
export const offersSaved = (state) => state.saved !== null;

export const saved = {
  saved_loaded: (state, { saved: entries }) => ({ ...state, saved: new Set(entries.map(keyOf)) }),

  saved_heard(state, { saved: isIn, ...message }) {
    if (state.saved === null || state.saved.has(keyOf(message)) === isIn) return state;
    const keys = new Set(state.saved);
    if (isIn) keys.add(keyOf(message));
    else keys.delete(keyOf(message));
    return { ...state, saved: keys };
  },
};
