// The errors that `madang/secret` adds.

import { asMadangError, MadangError } from '../errors.js';

/** Whatever was thrown. An error of the client is known by its shape, since another bundle may have its class. */
export const errorOf = (thrown: unknown): MadangError =>
  typeof (thrown as MadangError | undefined)?.temporary === 'boolean' ? (thrown as MadangError) : asMadangError(thrown);

export const refusal = (name: string, message: string) => new MadangError({ name, message });
export const temporaryError = (name: string, message: string) => new MadangError({ name, message, temporary: true });

export const storageFailed = (thrown: unknown) =>
  temporaryError('storage_failed', `the storage of secret rooms has failed: ${errorOf(thrown).message}`);

export const erased = () =>
  refusal('erased', 'the keys of this device were erased or replaced: connect again to make new ones');

/** What the server says to those who are not in the room. */
export const isNoMember = ({ name }: MadangError) => name === 'forbidden' || name === 'not_found';
