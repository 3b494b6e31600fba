// What an app hands to `reactNative`, in memory.

/** AsyncStorage. `items` are its texts by key, and `beforeWrite(key, text)` may throw. */
export function asyncStorage(items = new Map()) {
  const storage = {
    items,
    beforeWrite() {},
    getItem: async (key) => items.get(key) ?? null,
    getAllKeys: async () => [...items.keys()].sort(),
    async setItem(key, text) {
      storage.beforeWrite(key, text);
      items.set(key, text);
    },
    async removeItem(key) {
      storage.beforeWrite(key, null);
      items.delete(key);
    },
  };
  return storage;
}

/** `{ modules, show(state), network(fields) }` */
export function phone(AsyncStorage = asyncStorage()) {
  const [onState, onNetwork] = [new Set(), new Set()];
  const AppState = {
    currentState: 'active',
    addEventListener: (_, handler) => onState.add(handler) && { remove: () => onState.delete(handler) },
  };
  const NetInfo = { addEventListener: (handler) => onNetwork.add(handler) && (() => onNetwork.delete(handler)) };
  return {
    modules: { AppState, NetInfo, AsyncStorage },
    listeners: () => onState.size + onNetwork.size,
    show(state) {
      AppState.currentState = state;
      for (const handler of [...onState]) handler(state);
    },
    network(fields) {
      for (const handler of [...onNetwork]) handler({ type: 'wifi', isConnected: true, ...fields });
    },
  };
}
