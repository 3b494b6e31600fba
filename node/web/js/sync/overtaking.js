// @ts-check
// What is pushed while rooms are being read may be newer than the response.

/** A read remembers this many of the newest pushes. What an older one changed shows at the next read. */
const PUSHES_MAX = 1_000;

/** @template Push */
export function createOvertaking() {
  /** @type {Set<Push[]>} */
  const reads = new Set();

  return {
    /** @param {Push} push */
    heard(push) {
      for (const pushes of reads) if (pushes.push(push) > PUSHES_MAX) pushes.shift();
    },

    /**
     * Resolves with the response, and with what was pushed until it came.
     * @template Response
     * @param {Promise<Response>} response
     * @returns {Promise<[Response, Push[]]>}
     */
    async during(response) {
      /** @type {Push[]} */
      const pushes = [];
      reads.add(pushes);
      try {
        return [await response, pushes];
      } finally {
        reads.delete(pushes);
      }
    },
  };
}
