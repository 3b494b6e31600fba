// Invite links: the list in the room settings, and the button that copies one.

import { copyText } from '../../clipboard.js';
import { h, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { signUpPolicy } from '../../sync/authentication.js';
import { v } from '../../vdom.js';
import { needsProof } from '../accounts/fresh-proof.js';
import { createOnce } from '../shared/create-once.js';
import { confirmDialog, openDialog } from '../shared/dialog.js';
import { durationField, SPANS, untilText } from '../shared/durations.js';
import { actionButton, field, form } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';
import { toast } from '../shared/toast.js';
import { acceptsNumber } from '../shared/whole-number.js';
import { localLinkNote } from './link-card.js';

/** The address that opens this page with the join dialog. */
const addressOf = (code) => new URL(`#join/${code}`, location.href.split('#')[0]).href;

export function linksSection(app, room) {
  const list = linkList(app, room, { isWatch: false, copy });
  const make = plainButton('create-link', t('links.create'), () => createLinkDialog(app, room, list.reload));
  return h(
    'section',
    {},
    h('h3', {}, t('links.title')),
    list.el,
    list.show,
    localLinkNote(),
    h('div', { class: 'actions' }, make),
  );
}

/** The room's invitations, or its watch links. `copy` takes a code. */
export function linkList(app, room, { isWatch, copy }) {
  // A link with which people sign up is shown only after a fresh proof.
  const show = actionButton(
    t('links.show'),
    () => app.call('links', { room }).then(() => list.reload()),
    { hidden: true, data: { do: 'show-links' } },
    toast,
  );
  const list = pagedList({
    app,
    load: async () => {
      const { links } = await app
        .callWithoutProof('links', { room })
        .catch((error) => (needsProof(error) ? {} : Promise.reject(error)));
      show.hidden = links !== undefined;
      return { rows: links?.filter(({ watch }) => Boolean(watch) === isWatch) ?? [], next: null };
    },
    row: (link, reload) => linkRow(app, room, link, { reload, copy }),
  });
  return { el: list.el, reload: list.reload, show };
}

function linkRow(app, room, { link, code, until_ms, uses, uses_max, sign_up, watch }, { reload, copy }) {
  const ends = untilText(until_ms, t('links.noEnd'));
  const used = !watch && t('links.uses', { n: uses_max ? `${uses}/${uses_max}` : uses });
  const remove = () =>
    confirmDialog(
      t('links.revoke'),
      t(watch ? 'crowd.revokeText' : 'links.revokeText'),
      t('links.revoke'),
      async () => {
        await app.call('revoke_link', { room, link });
        await reload();
      },
    );
  return v(
    'li',
    { key: link, 'data-link': link },
    v('code', {}, code),
    v('small', { class: 'grow' }, [ends, used, sign_up && t('start.signsUp')].filter(Boolean).join(' · ')),
    v(
      'div',
      { class: 'row-actions' },
      vButton('copy-link', t('links.copy'), () => copy(code)),
      vButton('revoke-link', t('links.revoke'), remove, 'danger'),
    ),
  );
}

/** A button that copies a link at once, and what the link is good for. */
export function quickLink(app, room, props = {}) {
  const address = h('input', { readonly: true, hidden: true, 'aria-label': t('links.title') });
  const accounts = h('p', { class: 'hint', hidden: true, data: { do: 'link-accounts' } });
  const made = async () => {
    const { sign_up: policy } = await signUpPolicy(null);
    const link = await ownLink(app, room, policy);
    accounts.hidden = policy === 'open';
    accounts.textContent = t(link.sign_up ? 'start.linkSignsUp' : 'start.linkNeedsAccount');
    return addressOf(link.code);
  };
  const button = actionButton(
    t('links.copyNew'),
    async () => {
      const text = made();
      const copied = await copyText(text);
      address.value = await text;
      address.hidden = false;
      if (!copied) address.select();
      toast(t(copied ? 'links.copied' : 'links.notCopied'));
    },
    { ...props, data: { do: 'quick-link' } },
    toast,
  );
  return [h('p', { class: 'hint' }, t('links.quickHint')), button, address, accounts, localLinkNote()];
}

/** The user's own link, or a new one if it ends within a day, or if only a new one would let people sign up. */
async function ownLink(app, room, policy) {
  const { links } = await app.call('links', { room });
  const known = links.findLast(
    ({ by, until_ms, uses_max, watch }) =>
      !watch && by === app.store.state.me?.user && uses_max === null && until_ms > Date.now() + SPANS.day,
  );
  const fields = { room, for_ms: SPANS.week };
  if (known?.sign_up) return known;
  const create = (request) => app.call('create_link', request);
  return (await signUpLink(create, policy, fields)) ?? known ?? create(fields);
}

/** A new link with which people can sign up; null if they need none, or the user cannot make one now. */
async function signUpLink(create, policy, fields) {
  if (policy !== 'invited') return null;
  return create({ ...fields, sign_up: true }).catch((error) => {
    if (error.name === 'forbidden') return null;
    throw error;
  });
}

async function copy(code) {
  toast((await copyText(addressOf(code))) ? t('links.copied') : t('links.notCopied'));
}

function createLinkDialog(app, room, then) {
  const create = createOnce(app, 'create_link');
  openDialog(t('links.create'), (close) => {
    const span = durationField(t('links.duration'), 'span', ['week', 'day', 'hour', 'forever']);
    const uses = field(
      t('links.usesMax'),
      { type: 'number', name: 'uses_max', min: 1, inputmode: 'numeric' },
      t('links.usesMaxHint'),
    );
    return form({
      fields: [span.el, uses.el],
      submit: t('action.create'),
      action: async () => {
        if (!acceptsNumber(uses)) return;
        const uses_max = Number(uses.input.value);
        const fields = { room, ...span.read(), ...(uses_max > 0 && { uses_max }) };
        const { sign_up: policy } = await signUpPolicy(null);
        if ((await signUpLink(create, policy, fields)) === null) await create(fields);
        close();
        await then();
      },
    });
  });
}
