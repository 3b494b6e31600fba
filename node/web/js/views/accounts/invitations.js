// Invitations to sign up, for the staff of a server where people need one.

import { copyText } from '../../clipboard.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { signUpPolicy } from '../../sync/authentication.js';
import { v } from '../../vdom.js';
import { localLinkNote } from '../rooms/link-card.js';
import { createOnce } from '../shared/create-once.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { durationField, untilText } from '../shared/durations.js';
import { field, form } from '../shared/form.js';
import { drawLate } from '../shared/late.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { toast } from '../shared/toast.js';
import { acceptsNumber } from '../shared/whole-number.js';
import { needsProof } from './fresh-proof.js';
import { sectionButton } from './security-section.js';

const addressOf = (code) => new URL(`#sign-up/${code}`, location.href.split('#')[0]).href;

/** A button to the invitations. It appears if people need one here, and the server lets the user see them. */
export function invitationsSection(app) {
  const el = h('section', { hidden: true });
  const button = sectionButton('invitations', t('invitations.title'), () => invitationsDialog(app));
  drawLate(el, async () => ((await seesInvitations(app)) ? [button] : null));
  return el;
}

/** Shows the invitations to the first admin. Nobody else who has just used an invitation is of the staff. */
export async function welcomeAdmin(app) {
  if (await seesInvitations(app)) invitationsDialog(app, h('p', {}, t('invitations.welcome')));
}

async function seesInvitations(app) {
  try {
    await app.callWithoutProof('sign_up_invitations').catch((error) => needsProof(error) || Promise.reject(error));
    return (await signUpPolicy(null)).sign_up === 'invited';
  } catch {
    return false;
  }
}

function invitationsDialog(app, welcome) {
  openDialog(t('invitations.title'), () => {
    const list = pagedList({
      app,
      async load(_, isAsked) {
        // When the proof has expired, the list stays as it is.
        const asBefore = (error) => (needsProof(error) ? { invitations: list.values() } : Promise.reject(error));
        const read = isAsked
          ? app.call('sign_up_invitations')
          : app.callWithoutProof('sign_up_invitations').catch(asBefore);
        return { rows: (await read).invitations };
      },
      row: (invitation, reload) => invitationRow(app, invitation, reload),
    });
    return [welcome, list.el, localLinkNote(), inviteForm(app, list)].filter(Boolean);
  });
}

function invitationRow(app, { link, code, by, until_ms, uses, uses_max }, reload) {
  const ends = untilText(until_ms, t('links.noEnd'));
  const used = t('links.uses', { n: uses_max === null ? uses : `${uses}/${uses_max}` });
  const revoke = () =>
    confirmDialog(t('links.revoke'), t('invitations.revokeText'), t('links.revoke'), async () => {
      await app.call('revoke_sign_up_invitation', { link });
      await reload();
    });
  return v(
    'li',
    { key: link, 'data-link': link },
    v('div', { class: 'grow' }, v('strong', {}, used), v('small', {}, `${ends} · @${by}`)),
    v(
      'div',
      { class: 'row-actions' },
      vButton('copy-invitation', t('links.copy'), () => copy(code)),
      vButton('revoke-invitation', t('links.revoke'), revoke, 'danger'),
    ),
  );
}

function inviteForm(app, list) {
  const create = createOnce(app, 'invite_to_sign_up');
  const duration = durationField(t('links.duration'), 'duration', ['week', 'day', 'forever']);
  const people = field(
    t('invitations.people'),
    { type: 'number', name: 'uses_max', min: 1, inputmode: 'numeric', value: 1 },
    t('invitations.peopleHint'),
  );
  return form({
    fields: [duration.el, people.el],
    submit: t('invitations.create'),
    action: async () => {
      if (!acceptsNumber(people)) return;
      const uses_max = Number(people.input.value);
      const wanted = { ...duration.read(), ...(uses_max > 0 && { uses_max }) };
      const { code } = await create(wanted);
      await copy(code);
      await list.reload();
    },
  });
}

async function copy(code) {
  toast((await copyText(addressOf(code))) ? t('links.copied') : t('links.notCopied'));
}
