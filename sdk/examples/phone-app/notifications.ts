// Registers the phone with APNs or FCM, and opens the room of a notification that is tapped.

import * as Notifications from 'expo-notifications';
import { notificationTarget, registerPush } from 'madang';
import { useEffect } from 'react';
import { Platform } from 'react-native';
import { client } from './session';

/** The chat works without notifications, as in a simulator or with a node that has no keys. */
const warn = (error: Error) => console.warn(`no notifications: ${error.message}`);

// The nodes set the badge of an iPhone, also when a message is read on another device.
const register = ({ type, data: token }: Notifications.DevicePushToken) =>
  registerPush(client, { type: type === 'ios' ? 'apns' : 'fcm', token });

async function askAndRegister(): Promise<void> {
  // Android asks the user only once there is a channel.
  if (Platform.OS === 'android') {
    await Notifications.setNotificationChannelAsync('default', {
      name: 'Messages',
      importance: Notifications.AndroidImportance.HIGH,
    });
    // Edits and withdrawals come on this one, and make no sound.
    await Notifications.setNotificationChannelAsync('changes', {
      name: 'Changed messages',
      importance: Notifications.AndroidImportance.LOW,
    });
  }
  const { granted } = await Notifications.requestPermissionsAsync();
  if (granted) await register(await Notifications.getDevicePushTokenAsync());
}

export function useNotifications(user: string, open: (room: string) => void): void {
  useEffect(() => {
    if (Platform.OS === 'web') return;
    const tapped = (response: Notifications.NotificationResponse | null) => {
      const target = notificationTarget(response?.notification, user);
      Notifications.clearLastNotificationResponse();
      if (target) open(target.room);
    };
    // A tap may have started the app.
    tapped(Notifications.getLastNotificationResponse());
    askAndRegister().catch(warn);
    const subscriptions = [
      Notifications.addNotificationResponseReceivedListener(tapped),
      Notifications.addPushTokenListener((token) => void register(token).catch(warn)),
    ];
    return () => {
      for (const subscription of subscriptions) subscription.remove();
    };
  }, [user, open]);
}
