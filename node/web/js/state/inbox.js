// The number of the inbox, and what the page knows about notifications.

const withValue = (state, name, value) => (state[name] === value ? state : { ...state, [name]: value });

export const inbox = {
  inbox_heard: (state, { unread }) => withValue(state, 'inboxUnread', unread),
  /** Entries, or the words of their messages, are not what they were. */
  inbox_changed: (state) => ({ ...state, inboxChanges: state.inboxChanges + 1 }),
  notification_settings_loaded: (state, { web_push_key, paused_until_ms = 0, notify = null }) => ({
    ...state,
    notify,
    pushOffered: web_push_key !== undefined,
    pausedUntil_ms: paused_until_ms,
  }),
  notify_heard: (state, { notify }) => withValue(state, 'notify', notify),
  /** The user has written or was written to, and so knows what notifications would be for. */
  conversation_begun: (state) => withValue(state, 'isInConversation', true),
};
