// The shard of a user or a room, as cluster/rules/src/slots.rs computes it before any split. Stored data depends on it,
// so it never changes.

const BASE32 = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const SLOTS = 1_024;

function shardOf(kind, bytes, shards) {
  const times = (a, b) => BigInt.asUintN(64, a * b);
  let hash = 0xcbf29ce484222325n;
  for (const byte of [kind, ...bytes]) hash = times(hash ^ BigInt(byte), 0x100000001b3n);
  for (const factor of [0xff51afd7ed558ccdn, 0xc4ceb9fe1a85ec53n]) hash = times(hash ^ (hash >> 33n), factor);
  return Math.floor((Number(hash >> 54n) * shards) / SLOTS);
}

export const shardOfUser = (user, shards) => shardOf(2, Buffer.from(user), shards);

export function shardOfRoom(room, shards) {
  const number = [...room].reduce((all, letter) => all * 32n + BigInt(BASE32.indexOf(letter)), 0n);
  return shardOf(1, Buffer.from(number.toString(16).padStart(32, '0'), 'hex'), shards);
}
