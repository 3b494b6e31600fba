// @ts-check
// Events that are pushed while a room is being read may be newer than the response.

/** @import { Event } from '../sdk.js' */

/** A read remembers this many of the newest events. A setting that an older one changed shows at the next read. */
const EVENTS_MAX = 1_000;

export function createOvertaking() {
  /** @type {Set<Event[]>} */
  const reads = new Set();

  return {
    /** @param {Event} event */
    heard(event) {
      for (const events of reads) if (events.push(event) > EVENTS_MAX) events.shift();
    },

    /**
     * Resolves with the response, and with the events that were pushed until it came.
     * @template Response
     * @param {Promise<Response>} response
     * @returns {Promise<[Response, Event[]]>}
     */
    async during(response) {
      /** @type {Event[]} */
      const events = [];
      reads.add(events);
      try {
        return [await response, events];
      } finally {
        reads.delete(events);
      }
    },
  };
}
