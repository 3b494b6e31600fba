// Changes the user's own profile, which the other tabs of the browser show too, and gets all of the user's data.

import { MadangError } from '../sdk.js';

/** How long it may take until everything has arrived. */
const ALL_DATA_MS = 3_600_000;

export function createOwnProfile(store, call, client) {
  const tabs = new BroadcastChannel('madang.profile');
  tabs.onmessage = ({ data: profile }) => {
    // Somebody else may be logged in there.
    if (profile.user === store.state.me?.user) store.dispatch({ type: 'me_loaded', profile });
  };

  /** Only `me` is sure to say what the user may do. */
  function changed(answer) {
    const { may, may_not, may_erase } = store.state.me ?? {};
    const profile = { may, may_not, may_erase, ...answer };
    store.dispatch({ type: 'me_loaded', profile });
    tabs.postMessage(profile);
  }

  return {
    rename: async (display_name) => changed(await call('set_profile', { display_name })),
    setPicture: async (file) => {
      const answer = await client.request('/v1/me/picture', { method: 'PUT', body: file });
      changed(await answer.json());
    },
    /** All that the user is and has said, as a file. */
    allData: async () => {
      const answer = await client.request('/v1/me/export', { timeoutMs: ALL_DATA_MS });
      return answer.blob().catch(() => {
        throw new MadangError({ name: 'offline', message: 'the file did not arrive whole', temporary: true });
      });
    },
    removePicture: async () => changed(await call('remove_picture')),
  };
}
