// Actions on messages that several views offer. `key` is the key of a draft (state/drafts.js).

import { errorText, t } from './i18n/index.js';
import { hasUnsavedEdit } from './state/drafts.js';

export function createActions(store, call, showText) {
  const showError = (error) => showText(errorText(error));
  /** Another target would replace the text of an edit. */
  const aim = (type) => (room, seq, key) => {
    if (hasUnsavedEdit(store.state, key ?? room)) showText(t('message.finishEdit'));
    else store.dispatch({ type, room, seq, key });
  };
  return {
    reply: aim('reply_started'),
    edit: aim('edit_started'),
    leaveTarget: (key) => store.dispatch({ type: 'draft_target_removed', key }),
    setDraft: (room, key, text) => store.dispatch({ type: 'draft_changed', room, key, text }),
    react: (room, seq, emoji, on) => call('react', { room, seq, emoji, on }).catch(showError),
    pin: (room, seq, on) => call('pin', { room, seq, on }).catch(showError),
  };
}
