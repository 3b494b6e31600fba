// Sets of devices.

/** The keys of each user's devices. */
export type Devices = Record<string, string[]>;

export interface Device {
  user: string;
  key: string;
}

/** Neither a user id nor a key has a space. */
export const nameOf = ({ user, key }: Device) => `${user} ${key}`;

export const listOf = (devices: Devices): Device[] =>
  Object.entries(devices).flatMap(([user, keys]) => keys.map((key) => ({ user, key })));

export function devicesOf(list: Device[]): Devices {
  const keys = new Map<string, string[]>();
  for (const { user, key } of list) keys.set(user, [...(keys.get(user) ?? []), key]);
  return Object.fromEntries(keys);
}

export const has = (devices: Devices, { user, key }: Device) =>
  Object.hasOwn(devices, user) && devices[user]?.includes(key) === true;

/** The devices that `other` lacks. */
export const beyond = (devices: Devices, other: Devices) => listOf(devices).filter((device) => !has(other, device));

export const areEqual = (one: Devices, other: Devices) => beyond(one, other).length + beyond(other, one).length === 0;
