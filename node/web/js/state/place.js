// @ts-check
// What stands beside the open room, and whether the server has refused it. Only routing/router.js changes these.

/** @import { State } from '../types.js' */

/**
 * These panels close with their room. The others stay open while the user goes from room to room.
 * @param {string} panel
 */
export const isOfRoom = (panel) => ['files', 'pins'].includes(panel);

export const place = {
  /** @type {(state: State, input: Pick<State, 'panel' | 'peopleShown'>) => State} */
  panels_chosen: (state, { panel, peopleShown }) =>
    state.panel === panel && state.peopleShown === peopleShown ? state : { ...state, panel, peopleShown },

  /** @type {(state: State, input: { room: string }) => State} */
  room_refused: (state, { room }) => ({ ...state, refused: room }),

  /** @type {(state: State) => State} */
  room_opened: (state) => (state.refused === null ? state : { ...state, refused: null }),
};
