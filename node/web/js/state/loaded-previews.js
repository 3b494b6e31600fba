// @ts-check
// The previews of web pages that the page has loaded. web-previews.js finds that of a message, which takes the parser of
// Markdown: the store must not import that, or the login form would wait for it.

/** @import { State } from '../types.js' */

/** Far more links than the page shows at a time. The oldest are forgotten. */
const KEPT = 1_000;

export const webPreviews = {
  /** @type {(state: State, input: { on: boolean }) => State} The user switches previews on or off in this browser. */
  web_previews_switched: (state, { on }) => ({
    ...state,
    webPreviews: on && state.offersWebPreviews ? new Map() : null,
  }),

  /** @type {(state: State, input: { link: string, preview: unknown }) => State} */
  web_preview_loaded(state, { link, preview }) {
    if (state.webPreviews === null) return state;
    const known = new Map(state.webPreviews).set(link, preview);
    const [oldest = ''] = known.keys();
    if (known.size > KEPT) known.delete(oldest);
    return { ...state, webPreviews: known };
  },
};
