// @ts-check
// Sends the edit of a draft. Its text stays in the composer until the server accepts it, so a refusal loses nothing.

import { errorText } from '../../i18n/index.js';
import { draftText, sentEdit } from '../../state/drafts.js';
import { toast } from '../shared/toast.js';

/** The cids that this page has sent and waits for. They outlast their composer. @type {Set<string>} */
const onTheirWay = new Set();

/**
 * Does nothing unless an edit waits to be sent, as it also does after a reload.
 * @param {import('../../types.js').App} app
 * @param {string} key
 */
export async function sendEdit(app, key) {
  const { store } = app;
  const sent = sentEdit(store.state, key);
  if (sent === undefined || onTheirWay.has(sent.request.cid)) return;
  const { cid } = sent.request;
  onTheirWay.add(cid);
  const error = await app.call('edit', sent.request).then(
    () => null,
    (thrown) => thrown,
  );
  onTheirWay.delete(cid);
  if (sentEdit(store.state, key)?.request.cid !== cid) return;
  if (error) toast(errorText(error));
  // If the user has typed on meanwhile, the edit continues.
  if (error || draftText(store.state, key) !== sent.written) store.dispatch({ type: 'edit_sent', key });
  else store.dispatch({ type: 'draft_target_removed', key });
}
