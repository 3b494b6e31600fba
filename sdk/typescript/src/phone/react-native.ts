// The platform of React Native and Expo. The app hands over the modules, so that this package depends on none.

import type { Platform } from '../connection/platform.js';
import { type KeyValueStorage, keyValueEvents, keyValueOutbox } from './key-value.js';

export interface ReactNativeModules {
  /** Of `react-native`. */
  AppState: {
    readonly currentState?: string | null | undefined;
    addEventListener(name: 'change', changed: () => void): { remove(): void };
  };
  /** `@react-native-community/netinfo`. Without it, a change of the network is noticed up to 30 s later. */
  NetInfo?: { addEventListener(changed: (state: { type: string; isConnected: boolean | null }) => void): () => void };
  /** `@react-native-async-storage/async-storage`. Without it, nothing outlives the app. */
  AsyncStorage?: KeyValueStorage;
  /** What the keys in the storage begin with. Clients of different clusters need different names. Default: `madang`. */
  name?: string;
}

/** On Android, all of AsyncStorage has 6 MB unless the app sets another size, and each change is written twice. */
const STORE_BYTES = 2 << 20;

/** For the option `platform`. Call it once: two on one storage would not wait for each other. */
export function reactNative({ AppState, NetInfo, AsyncStorage, name = 'madang' }: ReactNativeModules): Platform {
  return {
    // iOS is `inactive` behind the app switcher and during a call.
    isForeground: () => AppState.currentState === 'active',
    onForeground(changed) {
      const subscription = AppState.addEventListener('change', changed);
      return () => subscription.remove();
    },
    onNetwork(changed) {
      let known: string | undefined;
      const end = NetInfo?.addEventListener(({ type, isConnected }) => {
        // It also reports each change of the signal's strength.
        if (known === `${type} ${isConnected}`) return;
        known = `${type} ${isConnected}`;
        changed(isConnected !== false);
      });
      return end ?? (() => {});
    },
    ...(AsyncStorage && {
      storage: keyValueOutbox(AsyncStorage, `${name}.unsent/`),
      store: { storage: keyValueEvents(AsyncStorage, `${name}.events/`), bytesMax: STORE_BYTES },
    }),
  };
}
