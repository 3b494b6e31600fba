// The ways to the user's chat with themselves. The room is created when it is first needed.

import { icon } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { matching } from '../../name-match.js';
import { allows } from '../../state/permissions.js';
import { offersSaved } from '../../state/saved.js';
import { actionButton } from '../shared/form.js';
import { toast } from '../shared/toast.js';

/** Resolves with the id of the room. */
export async function selfChat(app) {
  const room = await app.call('create_room', { kind: 'direct', with: app.store.state.me.user });
  app.store.dispatch({ type: 'room_loaded', room });
  return room.room;
}

/** Whether the chat is among the choices for what the user has typed. */
export const offersSelfChat = (state, typed = '') =>
  offersSaved(state) &&
  state.me !== null &&
  allows(state, 'create_rooms') &&
  (typed === '' || matching([state.me], typed, (me) => [t('self.title'), me.display_name, me.user]).length > 0);

/** `leave` runs before the room opens. Null where the server has no such chats. */
export function selfChatButton(app, leave) {
  if (!offersSelfChat(app.store.state)) return null;
  const open = async () => {
    const room = await selfChat(app);
    leave();
    await app.go(room);
  };
  return actionButton([icon('pen'), t('self.title')], open, { class: 'self-chat', data: { do: 'self-chat' } }, toast);
}
