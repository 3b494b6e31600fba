// Shows secrets that can be read only once, each with a button that copies it.

import { copyText } from '../../clipboard.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { openDialog } from './dialog.js';
import { toast } from './toast.js';

/** `secrets` are `[label, text]` pairs. */
export function secretDialog(title, secrets) {
  openDialog(title, (close) => secretContent(secrets, t('secret.once'), close));
}

/** The content of such a dialog, with a `note` above the secrets. */
export const secretContent = (secrets, note, close) => [
  h('p', {}, note),
  ...secrets.map(([label, text]) => secretField(label, text)),
  h('div', { class: 'actions' }, h('button', { type: 'button', class: 'primary', onclick: close }, t('secret.done'))),
];

/** A secret that people type elsewhere `wraps`, so that all of it is in view. */
export function secretField(label, text, { wraps = false } = {}) {
  const fields = { readonly: true, 'aria-label': label, onfocus: () => input.select() };
  const input = wraps
    ? h('textarea', { ...fields, class: 'wrapped-secret' }, text)
    : h('input', { ...fields, value: text });
  const copy = async () => {
    const copied = await copyText(text);
    if (!copied) input.select();
    toast(t(copied ? 'secret.copied' : 'secret.notCopied'));
  };
  return h(
    'div',
    { class: 'field' },
    h('span', {}, label),
    input,
    h('button', { type: 'button', data: { do: 'copy-secret' }, onclick: copy }, t('links.copy')),
  );
}
