// @ts-check
// Saves the history of secret chats to a file under a passphrase, and loads it.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { saveFile } from '../../save-file.js';
import { sectionButton } from '../accounts/security-section.js';
import { openDialog } from '../shared/dialog.js';
import { field, form, refuse } from '../shared/form.js';
import { toast } from '../shared/toast.js';

/** @import { App } from '../../types.js' */

/** @type {(label: string, name: string, hint?: string) => { el: HTMLElement, input: HTMLInputElement }} */
const passphraseField = (label, name, hint) => field(label, { name, type: 'password', autocomplete: 'off' }, hint);

/** @type {(name: string, title: string, build: (close: () => void) => HTMLElement) => HTMLElement} */
const dialogButton = (name, title, build) => sectionButton(name, title, () => openDialog(title, build));

/** @param {App} app */
export const saveHistoryButton = (app) =>
  dialogButton('save-history', t('history.save'), (close) => {
    const first = passphraseField(t('history.passphrase'), 'passphrase', t('history.passphraseHint'));
    const again = passphraseField(t('history.again'), 'again');
    async function action() {
      if (first.input.value !== again.input.value) return refuse(again.input, t('history.differs'));
      const saving = (await app.secret.kept()).save(first.input.value);
      const file = await saving.catch((error) => (error.name === 'bad_request' ? null : Promise.reject(error)));
      if (file === null) return refuse(first.input, t('history.short'));
      saveFile(file, `madang-${new Date().toISOString().slice(0, 10)}.history`);
      close();
    }
    return form({ fields: [h('p', {}, t('history.saveText')), first.el, again.el], submit: t('action.save'), action });
  });

/** @param {App} app */
export const loadHistoryButton = (app) =>
  dialogButton('load-history', t('history.load'), (close) => {
    const chosen = field(t('content.file'), { name: 'file', type: 'file' }, t('history.ownFile'));
    const passphrase = passphraseField(t('history.passphrase'), 'passphrase');
    async function action() {
      const file = chosen.input.files?.[0];
      if (file === undefined) return refuse(chosen.input, t('error.bad_archive'));
      const { messages } = await (await app.secret.kept()).load(file, passphrase.input.value);
      close();
      toast(t('history.loaded', { n: messages }));
    }
    return form({ fields: [chosen.el, passphrase.el], submit: t('history.load'), action });
  });
