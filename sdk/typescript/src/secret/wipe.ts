// Whether the user has ended a session in order to wipe its device.

import type { BaseClient } from '../base-client.js';
import type { MadangError } from '../errors.js';

/** These close codes do not say why, but the refusal of the token does. */
const ENDED = [3500, 3502];
const WAITS_MS = [0, 500, 3_000];

/** `error` has closed the client. */
export async function isWiped(client: Pick<BaseClient, 'request'>, error: MadangError): Promise<boolean> {
  for (const waitMs of ENDED.includes(error.code) ? WAITS_MS : []) {
    if (waitMs > 0) await new Promise((resolve) => setTimeout(resolve, waitMs));
    const refusal = await client.request('/v1/me').then(
      () => undefined,
      (thrown: MadangError) => thrown,
    );
    if (!refusal?.temporary) return refusal?.reason === 'wiped';
  }
  return error.reason === 'wiped';
}
