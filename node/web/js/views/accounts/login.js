// The login and sign-up forms.

import { parseAddress } from '../../address.js';
import { acceptedLink, deviceName, endedSessions, setSharedComputer } from '../../browser-storage.js';
import { isSharedComputer } from '../../database.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { linkCard, logIn, signUp, signUpPolicy } from '../../sync/authentication.js';
import { linkCardView } from '../rooms/link-card.js';
import { field, form, switchRow } from '../shared/form.js';
import { languageSwitch } from '../shared/language-switch.js';
import { isUserId, newPasswordIn, userId, userIdIn } from './account-rules.js';
import { authBrand } from './auth-frame.js';
import { forgotButton } from './forgot-password.js';
import { providerLogin } from './provider-login.js';
import { codeField, passwordField, unlessRefused } from './secret-fields.js';

const ROOM_CODE_LENGTH = 52;
const WHY_ENDED = { displaced: 'auth.displaced', suspended: 'auth.suspended' };

/** `code` in the result is that of the invite link for which the forms are shown, or null. */
export function authView(app) {
  const address = parseAddress(location.hash);
  // A provider sends the browser back without the link or the invitation.
  const kept = address.openid === null ? null : acceptedLink.read();
  acceptedLink.write(kept);
  const isOfRoom = kept?.length === ROOM_CODE_LENGTH;
  const code = isOfRoom ? kept : address.code;
  if (!isOfRoom) app.invitation ??= kept;
  const head = authBrand();
  const ended = h('p', { class: 'invited', role: 'status', data: { do: 'ended' } });
  const invited = h('div', { class: 'invitation', role: 'status', hidden: true });
  // What the server offers decides on the forms and their place, so they wait for it.
  const card = h('div', { class: 'auth-card', hidden: true });
  const el = h('main', { class: `auth${code === null ? '' : ' with-link'}` }, head, ended, invited, card);
  /** Who may sign up. If the server does not say it, everybody may try. */
  let policy = 'open';
  /** What the link shows. Who has seen it and logs in enters the room. */
  let link = null;
  let invitationProblem = '';
  let makesAdmin = false;
  const start = (token) => {
    acceptedLink.write(null);
    // The first login at a provider is a sign-up, and looks like any other.
    if (address.openid !== null) app.isNewcomer = code === null;
    app.startSession(token, link !== null || address.openid !== null ? code : null);
  };
  const shared = switchRow(
    t('auth.shared'),
    isSharedComputer(),
    setSharedComputer,
    { name: 'shared' },
    t('auth.sharedHint'),
  );
  const provider = providerLogin({ leaves: () => acceptedLink.write(app.invitation ?? (link && code)), kept, start });
  ended.after(provider.note);
  const isInvited = code !== null || app.invitation !== null;
  void Promise.all([loadPolicy(), code !== null && loadLink(), app.invitation !== null && checkInvitation()]).then(
    ([answer, isOver]) => {
      const lacksInvitation = policy === 'invited' && link?.sign_up === false && app.invitation === null;
      // The provider's word may be enough for an account.
      if (lacksInvitation && !answer?.provider)
        invited.append(h('p', { class: 'invited', data: { do: 'room-only' } }, t('start.roomOnly')));
      // Where no invitation is needed, the form does not ask for another.
      if (invitationProblem && policy === 'open') say(invitationProblem);
      const isNew = isInvited ? !isOver && !lacksInvitation : answer?.empty && !answer.provider;
      show(isNew ? 'signup' : 'login', 'input');
      card.hidden = false;
      el.append(languageSwitch(app));
    },
  );

  function say(...words) {
    invited.append(h('p', { class: 'invited' }, ...words));
    invited.hidden = false;
  }

  async function loadPolicy() {
    const answer = await signUpPolicy(null).catch(() => null);
    policy = answer?.first_look ? 'open' : (answer?.sign_up ?? policy);
    if (answer?.needs_admin && !isInvited) say(t('auth.noAdmin'), h('code', {}, 'madang user first-admin'));
    provider.offer(answer?.provider ?? null);
    return answer;
  }

  /** Resolves with whether the link is over. A busy node does not say where it leads. */
  async function loadLink() {
    let isOver = false;
    try {
      link = await linkCard(code);
      invited.append(linkCardView(link));
    } catch (error) {
      isOver = ['link_expired', 'bad_request'].includes(error.name);
      invited.append(h('p', { class: 'invited' }, t(isOver ? 'auth.invitationOver' : 'auth.invited')));
    }
    invited.hidden = false;
    return isOver;
  }

  async function checkInvitation() {
    // The login at the provider is using it just now.
    if (address.openid === 'ok') return;
    try {
      if (!(await signUpPolicy(app.invitation)).makes_admin) return;
      makesAdmin = true;
      say(t('auth.firstAdmin'));
    } catch (error) {
      if (error.temporary) return;
      app.invitation = null;
      invitationProblem = t('auth.invitationOver');
    }
  }

  /** `focus` selects the element to focus: the first empty input after a click, but the tab itself after an arrow key. */
  function show(mode, focus) {
    const tab = (name) =>
      h(
        'button',
        {
          type: 'button',
          role: 'tab',
          id: `tab-${name}`,
          'aria-controls': 'auth-form',
          'aria-selected': String(name === mode),
          tabindex: name === mode ? 0 : -1,
          onclick: () => show(name, 'input'),
        },
        t(`auth.${name}`),
      );
    const turn = (key) =>
      ['ArrowLeft', 'ArrowRight'].includes(key.key) &&
      show(mode === 'login' ? 'signup' : 'login', '[aria-selected=true]');
    if (policy === 'closed' && !makesAdmin) {
      card.replaceChildren(
        loginForm(start, link, shared),
        provider.el,
        h('p', { class: 'hint', data: { do: 'closed' } }, t('auth.closed')),
      );
    } else {
      card.replaceChildren(
        h(
          'div',
          { class: 'tabs', role: 'tablist', 'aria-label': t('app.name'), onkeydown: turn },
          tab('login'),
          tab('signup'),
        ),
        h(
          'div',
          { id: 'auth-form', role: 'tabpanel', 'aria-labelledby': `tab-${mode}` },
          mode === 'login' ? loginForm(start, link, shared) : signUpPanel(),
        ),
        provider.el,
      );
    }
    // The card may not be part of the page yet.
    queueMicrotask(() => [...card.querySelectorAll(focus)].find((each) => !each.value)?.focus());
  }

  /** The sign-up form, or before it the question for an invitation. */
  function signUpPanel() {
    const invitation = app.invitation ?? (link?.sign_up ? code : null);
    const signedUp = (token) => {
      if (app.invitation !== null && code === null) history.replaceState(null, '', location.pathname);
      app.isNewcomer = code === null;
      start(token);
    };
    if (policy === 'open' || invitation !== null) return signUpForm(signedUp, invitation, link, shared);
    return invitationForm(invitationProblem, shared, (valid) => {
      app.invitation = valid;
      show('signup', 'input');
    });
  }
  return { el, code, update: () => sayWhyEnded(ended) };
}

const userProps = {
  name: 'user',
  autocomplete: 'username',
  autocapitalize: 'none',
  spellcheck: 'false',
  maxlength: 32,
  required: true,
};

/** The session that has ended last without a logout, unless somebody has logged in since. */
const lastEnded = () => endedSessions.read().findLast((each) => each.why);

/** `shared` is the switch for a shared computer, which each form shows above its button. */
function loginForm(start, link, shared) {
  const user = field(t('auth.user'), { ...userProps, value: isSharedComputer() ? null : lastEnded()?.user });
  const password = passwordField(t('auth.password'), 'current');
  const code = codeField('either');
  code.el.hidden = true;
  user.input.addEventListener('input', () => {
    code.el.hidden = true;
    code.input.value = '';
  });
  // The server does not say whether the account waits, because that would show that it exists.
  const waits = h('p', { class: 'hint', hidden: true }, t('password.waits'));
  const explain = (error) => {
    const isWrong = error.name === 'unauthenticated' && !error.reason;
    waits.hidden = !isWrong;
    throw isWrong ? new Error(t('auth.wrong')) : error;
  };
  const el = form({
    fields: [user.el, password.el, code.el, shared],
    submit: t(link ? 'start.logInAndJoin' : 'auth.login'),
    action: async () => {
      const id = userIdIn(user.input);
      if (id === null) return;
      const fields = { user: id, password: password.input.value, device: deviceName() };
      const session = await unlessRefused(logIn({ ...fields, ...(code.read() && { code: code.read() }) }), {
        code,
      }).catch(explain);
      if (session !== null) start(session.token);
    },
  });
  el.append(waits, forgotButton());
  return el;
}

/** Why the last session has ended, if the user could not know it. */
function sayWhyEnded(note) {
  const { why, user } = lastEnded() ?? {};
  const text = why ? t(WHY_ENDED[why] ?? 'auth.waits', { user }) : '';
  if (note.textContent !== text) note.textContent = text;
  note.hidden = text === '';
}

/** Asks for an invitation. `then` is called with its code once one is valid. The link of a room opens its card. */
function invitationForm(problem, shared, then) {
  const link = field(
    t('auth.invitation'),
    { name: 'invitation', autocapitalize: 'none', spellcheck: 'false', maxlength: 400 },
    t('auth.invitationHint'),
  );
  const check = async () => {
    const code = link.input.value
      .trim()
      .split(/#(?:sign-up|join)\//)
      .at(-1);
    const isOfRoom = code.length === ROOM_CODE_LENGTH;
    if (code === '') throw new Error(t('auth.invitationHint'));
    if (isOfRoom && code !== parseAddress(location.hash).code) return location.assign(`./#join/${code}`);
    try {
      await signUpPolicy(code);
    } catch (error) {
      if (error.temporary) throw error;
      throw new Error(t(isOfRoom && error.name !== 'link_expired' ? 'start.roomOnly' : 'auth.invitationOver'));
    }
    then(code);
  };
  const el = form({ fields: [link.el, shared], submit: t('auth.continue'), action: check });
  el.querySelector('.problem').textContent = problem;
  return el;
}

function signUpForm(start, invitation, link, shared) {
  const name = field(
    t('auth.displayName'),
    { name: 'display_name', autocomplete: 'nickname', maxlength: 64 },
    t('auth.displayNameHint'),
  );
  const user = field(t('auth.user'), userProps, t('auth.userHint'));
  const password = passwordField(t('auth.password'), 'new');
  return form({
    fields: [user.el, name.el, password.el, shared],
    submit: t(link ? 'start.signUpAndJoin' : 'auth.signup'),
    action: async () => {
      const [typed, display_name] = [userId(user.input.value), name.input.value.trim()];
      const secret = await newPasswordIn(password.input, { user: isUserId(typed) ? typed : null, display_name });
      // The first field that is wrong gets the focus, so it comes last.
      const id = userIdIn(user.input);
      if (id === null || secret === null) return;
      const answer = await signUp({
        user: id,
        password: secret,
        device: deviceName(),
        ...(display_name && { display_name }),
        ...(invitation && { invitation }),
      });
      start(answer.token);
    },
  });
}
