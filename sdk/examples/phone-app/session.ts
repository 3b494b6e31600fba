// The app's one client, and the session with which it starts.

import AsyncStorage from '@react-native-async-storage/async-storage';
import NetInfo from '@react-native-community/netinfo';
import * as SecureStore from 'expo-secure-store';
import { Client, reactNative, type Session } from 'madang';
import { AppState, Platform } from 'react-native';

const SERVER = process.env.EXPO_PUBLIC_MADANG_URL ?? 'http://127.0.0.1:7300';
const KEY = 'session';
/** A browser has no keychain. */
const keychain =
  Platform.OS === 'web'
    ? {
        getItemAsync: AsyncStorage.getItem,
        setItemAsync: AsyncStorage.setItem,
        deleteItemAsync: AsyncStorage.removeItem,
      }
    : SecureStore;

export const client = new Client(SERVER, { platform: reactNative({ AppState, NetInfo, AsyncStorage }) });

// After a logout, or when the server has ended the session, the client has no user.
client.on('state', ({ state }) => state === 'closed' && client.user === '' && keychain.deleteItemAsync(KEY));

/** It does not wait for the connection, so that the app also starts without one. `state` tells of a failure. */
export async function resume(): Promise<void> {
  const saved = await keychain.getItemAsync(KEY);
  if (saved) client.connect(JSON.parse(saved) as Session).catch(() => {});
}

export async function enter(how: 'logIn' | 'signUp', user: string, password: string): Promise<void> {
  await keychain.setItemAsync(KEY, JSON.stringify(await client[how]({ user, password })));
}

export async function leave(): Promise<void> {
  await Promise.all([keychain.deleteItemAsync(KEY), client.logOut()]);
}
