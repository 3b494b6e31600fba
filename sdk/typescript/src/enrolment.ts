// Sets up the second factor that a server demands. It goes over HTTP, because the account cannot connect before.

import type { AuthenticatorSetup, RecoveryCodes } from './api.js';
import { post } from './connection/http.js';
import { asMadangError } from './errors.js';

/** What an application does while its user sets up an authenticator app. */
export interface Enrolment {
  /**
   * Shows the key, and gives the code that the user has typed. It is called again after a wrong one, up to ten times in
   * all. Throw to give up.
   */
  askCode(setup: AuthenticatorSetup, wasWrong: boolean): string | Promise<string>;
  /** Shows the recovery codes, which cannot be read again. */
  showRecoveryCodes(codes: string[]): unknown;
}

/** So that a program which gives the same wrong code each time does not go on for ever. */
const CODES_MAX = 10;

/** @internal */
export async function enrol(
  { url, token, timeoutMs }: { url: string; token: string; timeoutMs: number },
  password: string,
  enrolment: Enrolment,
): Promise<void> {
  const path = `${url}/v1/me/second-factor`;
  const setup = await post<AuthenticatorSetup>(path, { password }, timeoutMs, token);
  for (let tries = 1; ; tries++) {
    const code = await enrolment.askCode(setup, tries > 1);
    const confirmed = await post<RecoveryCodes>(`${path}/confirm`, { code }, timeoutMs, token).catch(
      (error: unknown) => {
        if (asMadangError(error).name !== 'wrong_code' || tries === CODES_MAX) throw error;
      },
    );
    if (confirmed) return void (await enrolment.showRecoveryCodes(confirmed.recovery_codes));
  }
}
