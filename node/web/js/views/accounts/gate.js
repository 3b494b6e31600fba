// @ts-check
// What stands in front of the login and of the page: the screen of a secret link, or the demand for a second factor
// or for a password of the user's own.

import { currentLanguage } from '../../i18n/index.js';
import { closeDialogs } from '../shared/dialog.js';
import { clearToasts } from '../shared/toast.js';
import { passwordDemandView } from './change-password.js';
import { confirmMailView, resetView } from './link-screens.js';
import { factorDemandView } from './second-factor.js';

/** @import { SecretLink } from '../../address.js' */
/** @import { Profile } from '../../sdk.js' */
/** @import { App, View } from '../../types.js' */
/** @typedef {{ kind: 'factor', secret: string } | { kind: 'password', secret: string, me: Profile }} Demand */
/** @typedef {SecretLink | Demand} Reason */

/**
 * `mount()` draws the page again, with `view()` if that is not null.
 * @param {Pick<App, 'setLanguage' | 'logOut' | 'startSession' | 'call'>} app
 * @param {{ mount(): void, user(): string | null }} page `user()` is null without a session.
 */
export function createGate(app, { mount, user }) {
  /** It is only here, not in the address or in any storage. @type {Reason | null} */
  let link = null;
  /** @type {Demand | null} */
  let demand = null;
  /**
   * A session may end behind a link's screen, which keeps what was typed.
   * @type {{ reason: Reason, language: string, view: View & { close?(): void } } | null}
   */
  let shown = null;

  function leave() {
    link = null;
    mount();
  }

  /** @param {{ user: string, token: string }} session That the link has opened. It takes the place of the browser's. */
  function start(session) {
    link = null;
    // The link has ended its own user's session, whose drafts stay.
    if (user() !== null && user() !== session.user) app.logOut();
    clearToasts();
    app.startSession(session.token);
  }

  /** @param {Reason} reason */
  function draw(reason) {
    const { kind, secret } = reason;
    if (kind === 'reset') return resetView(app, secret, { leave, start });
    if (kind === 'confirm-mail') return confirmMailView(app, secret, { leave });
    const met = () => {
      if (demand !== reason) return;
      demand = null;
      app.startSession(secret);
    };
    return reason.kind === 'password' ? passwordDemandView(app, reason.me, met) : factorDemandView(app, secret, met);
  }

  return {
    /** @returns {View | null} */
    view() {
      const reason = link ?? demand;
      const language = currentLanguage();
      if (shown?.reason !== reason || shown.language !== language) {
        shown?.view.close?.();
        if (reason !== null) closeDialogs();
        shown = reason && { reason, language, view: draw(reason) };
      }
      return shown?.view ?? null;
    },
    isShown: () => shown !== null,
    /** @param {SecretLink} wanted */
    openLink(wanted) {
      link = wanted;
      mount();
    },
    /** @param {string | null} token The session that needs a second factor, or null when it has ended. */
    demandFactor(token) {
      if (token !== demand?.secret || demand.kind !== 'factor')
        demand = token === null ? null : { kind: 'factor', secret: token };
    },
    /** Holds a session back while its password is one that was handed out. @type {(token: string, me: Profile) => void} */
    demandOwnPassword(token, me) {
      if (!me.must_change_password || demand !== null) return;
      demand = { kind: 'password', secret: token, me };
      mount();
    },
  };
}
