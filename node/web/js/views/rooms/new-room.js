// The dialogs that create a direct room, a group or an open room, and a secret room.

import { h, icon, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { allows, directRoomWith } from '../../state/permissions.js';
import { supportsSecretRooms } from '../../sync/secret-device.js';
import { peoplePicker } from '../people/people-picker.js';
import { secretDifferences } from '../secret/safety.js';
import { createOnce } from '../shared/create-once.js';
import { openDialog } from '../shared/dialog.js';
import { choice, field, form } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { selfChatButton } from './self-chat.js';

/** A group comes first: it needs nobody to choose. */
const KINDS = ['group', 'open', 'direct'];
/** Most secret chats are with one person, who would have to accept the invitation to a group. */
const SECRET_KINDS = ['direct', 'group'];
/** The protocol takes this many when a room is created. */
const MEMBERS_MAX = 99;

export const newRoomDialog = (app) => roomDialog(app, {});

export const offersSecretRooms = (state) => state.offersSecretRooms && allows(state, 'create_rooms');

/** `always` are fields of the request. `typed` comes from the dialog before. */
function roomDialog(app, always, typed = {}) {
  const { secret } = always;
  const createRoom = createOnce(app, 'create_room');
  openDialog(t(secret ? 'secret.new' : 'rooms.new'), (close) => {
    if (secret && !supportsSecretRooms()) return h('p', {}, t('error.secret_unsupported'));
    const kinds = secret
      ? SECRET_KINDS
      : KINDS.filter((each) => each !== 'open' || allows(app.store.state, 'find_people'));
    const toSecret = () => {
      close();
      roomDialog(app, { secret: true }, { title: title.input.value, topic: topic.input.value });
    };
    let kind = kinds[0];
    const peer = peoplePicker(app, { name: 'with', label: t('people.who'), offers: true });
    peer.input.autofocus = Boolean(secret);
    const title = field(t('room.title'), { name: 'title', maxlength: 128, autofocus: !secret, value: typed.title });
    const topic = field(t('room.topic'), { name: 'topic', maxlength: 512, value: typed.topic }, t('room.topicHint'));
    const members = peoplePicker(app, {
      name: 'members',
      label: t('room.inviteMany'),
      max: MEMBERS_MAX,
      required: false,
      offers: true,
    });
    const preview = h('input', { type: 'checkbox', name: 'preview', checked: true });
    const options = h('div', { class: 'option-list' }, h('label', {}, preview, t('feature.preview')));
    const show = (next) => {
      kind = next;
      peer.el.hidden = kind !== 'direct';
      title.el.hidden = topic.el.hidden = kind === 'direct';
      members.el.hidden = kind !== 'group';
      options.hidden = kind !== 'open';
    };
    show(kind);
    return form({
      fields: [
        choice(
          t('room.kind'),
          'kind',
          kinds.map((value) => [value, t(`kind.${value}`), t(`kind.${value}Text`)]),
          show,
        ),
        h('div', { class: 'fields' }, peer.el, title.el, topic.el, members.el, options),
        secret ? secretDifferences() : offersSecretRooms(app.store.state) && secretButton(toSecret),
      ],
      submit: t('action.create'),
      beside: !secret && selfChatButton(app, close),
      action: async () => {
        const people = kind === 'open' ? [] : await (kind === 'direct' ? peer : members).users();
        if (people === null) return;
        const room = enter(app, await createRoom({ ...fieldsOf(kind, people, { title, topic }), ...always }));
        if (kind === 'open' && preview.checked)
          await app.call('set_room', { room, features: { preview: true } }).catch(() => toast(t('room.noPreview')));
        close();
      },
    });
  });
}

export const secretButton = (onclick) =>
  plainButton('new-secret', [icon('lock'), t('secret.new')], onclick, { class: 'new-secret' });

/** Says what is different, and opens the secret room with a user. `leave` closes the dialogs below. */
export function secretChatDialog(app, user, leave) {
  openDialog(t('secret.new'), (close) => {
    if (!supportsSecretRooms()) return h('p', {}, t('error.secret_unsupported'));
    const name = app.store.state.names.get(user) ?? user;
    return form({
      fields: [h('strong', { dir: 'auto' }, t('secret.with', { name })), secretDifferences()],
      submit: t('action.create'),
      action: async () => {
        enter(app, await app.call('create_room', { kind: 'direct', with: user, secret: true }));
        close();
        leave();
      },
    });
  });
}

function fieldsOf(kind, people, { title, topic }) {
  if (kind === 'direct') return { kind, with: people[0] };
  const texts = Object.entries({ title: title.input.value.trim(), topic: topic.input.value.trim() }).filter(
    ([, text]) => text !== '',
  );
  return { kind, ...Object.fromEntries(texts), ...(people.length > 0 && { members: people }) };
}

function enter(app, room) {
  app.store.dispatch({ type: 'room_loaded', room });
  app.go(room.room);
  return room.room;
}

/** Opens the plain direct room with another user. There is only one, whoever created it. */
export async function openDirectRoom(app, user) {
  const { state } = app.store;
  const known = !allows(state, 'create_rooms') && directRoomWith(state, user);
  if (known) app.go(known.room);
  else enter(app, await app.call('create_room', { kind: 'direct', with: user }));
}
