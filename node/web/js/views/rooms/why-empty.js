// @ts-check
// Stands in for a room that the page does not know: it is loading, there is no connection, or the user is not in it.

import { h } from '../../dom.js';
import { host } from '../../host.js';
import { t } from '../../i18n/index.js';

/** @import { State, TextKey } from '../../types.js' */

/**
 * @param {State} state
 * @param {string} id
 * @returns {TextKey | null}
 */
function reasonOf({ connection, refused, rooms }, id) {
  if (rooms.has(id)) return null;
  if (refused === id) return host ? 'room.noAccess' : 'room.refused';
  return connection.state === 'waiting' || connection.state === 'stopped' ? 'room.offline' : 'room.loading';
}

/** @param {string} id */
export function whyEmptyView(id) {
  const text = h('p', { role: 'status' });
  const el = h('div', { class: 'empty why-empty', hidden: true }, text);
  /** @type {TextKey | null} */
  let shown = null;
  return {
    el,
    /** @param {State} state */
    update(state) {
      const reason = reasonOf(state, id);
      if (reason === shown) return;
      shown = reason;
      el.hidden = reason === null;
      text.textContent = reason && t(reason);
    },
  };
}
