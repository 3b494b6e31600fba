// The errors that `madang/secret` adds.

import { asMadangError, MadangError } from '../errors.js';

/** Whatever was thrown. An error of the client is known by its shape, since another bundle may have its class. */
export const errorOf = (thrown: unknown): MadangError =>
  typeof (thrown as MadangError | undefined)?.temporary === 'boolean' ? (thrown as MadangError) : asMadangError(thrown);

export const storageFailed = (thrown: unknown) =>
  new MadangError({
    name: 'storage_failed',
    message: `the storage of secret rooms has failed: ${errorOf(thrown).message}`,
    temporary: true,
  });

export const erased = () =>
  new MadangError({
    name: 'erased',
    message: 'the keys of this device were erased or replaced: connect again to make new ones',
  });

/** What the server says to those who are not in the room. */
export const isNoMember = ({ name }: MadangError) => name === 'forbidden' || name === 'not_found';
