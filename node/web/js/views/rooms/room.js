// A room: header, timeline and composer, with the member panel or a thread beside them.

import { h, icon, iconButton, isComposing, plainButton } from '../../dom.js';
import { host } from '../../host.js';
import { t } from '../../i18n/index.js';
import { inviterOf } from '../../state/contacts.js';
import { isPreviewed } from '../../state/permissions.js';
import { presenceOf, presenceText, statusOf } from '../../state/presence.js';
import { isRoomStale, isSelfChat, roomName } from '../../state/rooms.js';
import { render } from '../../vdom.js';
import { dropZone, pastedFiles } from '../files/drop-zone.js';
import { composerView } from '../messages/composer.js';
import { pinsPanel } from '../messages/pinned-messages.js';
import { threadView } from '../messages/thread.js';
import { timelineView } from '../messages/timeline.js';
import { peopleView } from '../people/member-panel.js';
import { personDialog } from '../people/person-card.js';
import { typingView } from '../people/typing.js';
import { searchPanel } from '../search/search.js';
import { historyNote } from '../secret/history.js';
import { secretDifferences } from '../secret/safety.js';
import { actionButton } from '../shared/form.js';
import { closePanel, panelTitle } from '../shared/panel.js';
import { partialNote } from '../shared/partial-note.js';
import { PHONE, THREE_COLUMNS } from '../shared/screen.js';
import { toast } from '../shared/toast.js';
import { crowdView, firstMessageForm } from './crowd.js';
import { aloneView } from './first-steps.js';
import { noticeView } from './notice.js';
import { roomAvatar } from './room-avatar.js';
import { titleMenu } from './room-menu.js';
import { roomBell } from './room-preferences.js';
import { secretView } from './secret-room.js';
import { backButton } from './unread-rooms.js';
import { whyEmptyView } from './why-empty.js';

export function roomView(app, id) {
  const face = h('span', { class: 'room-face' });
  const title = h('span', {});
  const titleButton = h(
    'button',
    { type: 'button', class: 'room-title', 'aria-haspopup': 'menu', data: { do: 'room-title' } },
    title,
    icon('more'),
  );
  titleButton.addEventListener('click', () => titleMenu(app, id, titleButton));
  const heading = h('h1', {}, t('room.label'));
  const subtitle = h('p', {});
  const peopleButton = iconButton('people', t('people.title'), togglePeople, {
    data: { do: 'people' },
    'aria-expanded': 'false',
  });
  const pinsButton = iconButton('pin', t('pins.title'), () => pinsPanel(app, id), { data: { do: 'pins' } });
  const searchButton = iconButton('search', t('search.inRoom'), () => searchPanel(app, id), {
    data: { do: 'search-room' },
  });
  const bell = roomBell(app, id);
  const back = backButton(app, id);
  const secret = secretView(app, id);
  const kept = historyNote(app, id);
  const head = h(
    'header',
    { class: 'room-head' },
    back.el,
    face,
    h('div', { class: 'room-head-text' }, heading, subtitle),
    secret.button,
    bell.el,
    searchButton,
    pinsButton,
    peopleButton,
  );
  const notice = noticeView(app, id);
  let timeline = timelineView(app, id);
  const composer = composerView(app, id);
  const typing = typingView(app, id);
  const alone = aloneView(app, id);
  const crowd = crowdView(app, id);
  const people = peopleView(app, id, () => togglePeople());
  const whyEmpty = whyEmptyView(id);
  const body = h('div', { class: 'room-body' });
  const stale = partialNote({ text: t('room.stale') });
  const column = h('div', { class: 'room-column' }, head, stale.el, secret.el, kept.el, body);
  const el = h(
    'section',
    { class: `room${app.store.state.peopleShown ? ' with-people' : ''}`, 'aria-label': t('room.label') },
    column,
    people.el,
  );
  dropZone(column, { accepts: () => mode === 'joined' && composer.takesFiles(), take: (files) => takeFiles(files) });
  document.addEventListener('paste', pasted);
  let mode;
  /** The open thread: `{ seq, view }`, or null. */
  let thread = null;
  /** The seq of the message to scroll to after the next update. */
  let pendingSeq = null;
  let drawn = {};
  let isPreview = false;

  el.addEventListener('keydown', (key) => {
    // On narrow screens the member panel covers the room, and Escape closes it.
    if (key.key === 'Escape' && !isComposing(key) && !THREE_COLUMNS.matches && showsPeople()) togglePeople();
  });

  el.addEventListener('leave-messages', () => composer.focus());
  el.addEventListener('focus-last-message', () => timeline.last());

  /** Pasted files go to the thread if the user writes there, otherwise to the room. Nothing may be focused. */
  function pasted(paste) {
    const files = pastedFiles(paste.clipboardData);
    if (files.length === 0 || document.querySelector('dialog[open], [aria-modal], .panel:focus-within')) return;
    paste.preventDefault();
    const inThread = thread?.view.el.contains(paste.target);
    takeFiles(files, inThread ? thread.view.composer : composer);
  }

  function takeFiles(files, to = composer) {
    if (mode === 'joined' && to.takesFiles()) void to.addFiles(files);
  }

  /** Scrolls to a message after the next update. */
  function seek(seq) {
    pendingSeq = seq;
  }

  /** A thread or a panel takes the place of the members. A phone has them below the panel. */
  const hasPanel = () => panelTitle() !== null && !PHONE.matches;
  const showsPeople = () => el.classList.contains('with-people') && thread === null && !hasPanel();

  function togglePeople() {
    if (hasPanel()) {
      closePanel();
      if (showsPeople()) return people.focus();
    }
    const isCovered = thread !== null;
    if (isCovered) app.threads.close();
    app.router.showPeople(isCovered || !app.store.state.peopleShown);
    app.store.paint();
  }

  /** Opens and closes the members, and moves the focus with them unless the user is elsewhere. */
  function updatePeople({ peopleShown }) {
    if (peopleShown === el.classList.contains('with-people')) return;
    const isElsewhere = document.activeElement.matches('.composer-input, dialog *, .panel *');
    el.classList.toggle('with-people', peopleShown);
    if (isElsewhere) return;
    if (peopleShown) people.focus();
    else peopleButton.focus();
  }

  /** Opens, updates and closes the thread, and moves the focus with it. */
  function updateThread(state) {
    const seq = state.thread?.room === id ? state.thread.seq : null;
    const before = thread;
    const other = seq !== (before?.seq ?? null);
    if (other) swapThread(seq);
    thread?.view.update(state);
    if (!other) return;
    if (thread !== null) thread.view.focus();
    else if (!timeline.reveal(before.seq)) composer.focus();
  }

  function swapThread(seq) {
    thread?.view.el.remove();
    thread?.view.destroy();
    thread = seq === null ? null : { seq, view: threadView(app, id, seq) };
    if (thread !== null) {
      const { el: beside, composer: writing } = thread.view;
      el.append(beside);
      dropZone(beside, { accepts: writing.takesFiles, take: (files) => takeFiles(files, writing) });
    }
    el.classList.toggle('with-thread', thread !== null);
  }

  function update(state) {
    back.update(state);
    bell.update(state);
    stale.show(isRoomStale(state, id) && state.connection.state === 'online');
    const room = state.rooms.get(id);
    const inputs = { room, names: state.names, presence: state.presence, connection: state.connection };
    if (Object.keys(inputs).some((name) => inputs[name] !== drawn[name])) drawHead(state, room);
    drawn = inputs;
    const next = room === undefined ? 'loading' : (room.my?.state ?? 'outside');
    const by = inviterOf(state, id);
    if (next !== mode || isPreview !== isPreviewed(state, id)) show(next);
    if (mode === 'invited') render(by ? t('invitation.by', { name: by }) : '\u00a0', body.querySelector('.inviter'));
    crowd.update(state);
    whyEmpty.update(state);
    secret.update(state);
    kept.update(state);
    const isSearchable = mode === 'joined' && !room.secret;
    if (searchButton.hidden === isSearchable) searchButton.hidden = !isSearchable;
    if (mode === 'joined') notice.update(state);
    else if (!isPreview) return;
    // A timeline that `show` has replaced has left its place in the store.
    timeline.update(app.store.state);
    if (pendingSeq !== null) timeline.show(pendingSeq);
    pendingSeq = null;
    if (isPreview) return updatePreview(state, room);
    typing.update(state);
    alone.update(state);
    composer.update(state);
    people.update(state);
    updateThread(state);
    updatePeople(state);
    peopleButton.setAttribute('aria-expanded', String(showsPeople()));
  }

  function updatePreview(state, { frozen = false, rights }) {
    body.querySelector('.first-message').hidden = frozen || rights.send !== 'member';
    body.querySelector('.read-only-note').hidden = !frozen;
    updateThread(state);
  }

  function drawHead(state, room) {
    if (room === undefined) return;
    const name = roomName(state, room) ?? t('room.untitled');
    const here = room.peer && presenceOf(state, room.peer.user);
    title.textContent = name;
    titleButton.disabled = room.my?.state !== 'joined';
    if (titleButton.parentElement === null) heading.replaceChildren(titleButton);
    subtitle.textContent = describe(state, room);
    face.replaceChildren(room.peer ? peerButton(room, name, here) : roomAvatar(app, room, name, here));
    composer.setName(name);
  }

  /** In a direct room the picture leads to the other user. */
  const peerButton = (room, name, here) =>
    plainButton('person', roomAvatar(app, room, name, here), () => personDialog(app, room.peer.user), {
      class: 'face',
      'aria-label': t('person.about', { name }),
    });

  function show(next) {
    // Rows differ between members and others. The new timeline opens at the same place.
    if (timeline.el.isConnected) {
      swapThread(null);
      timeline.destroy();
      timeline = timelineView(app, id);
    }
    [mode, isPreview] = [next, isPreviewed(app.store.state, id)];
    pinsButton.hidden = peopleButton.hidden = people.el.hidden = mode !== 'joined';
    if (mode === 'joined') body.replaceChildren(notice.el, alone.el, timeline.el, typing.el, crowd.el, composer.el);
    else if (mode === 'loading') body.replaceChildren(whyEmpty.el);
    else body.replaceChildren(joinView(app, app.store.state.rooms.get(id), mode));
    if (isPreview) {
      const frozen = h('p', { class: 'read-only-note', role: 'status' }, t('readonly.frozen'));
      body.querySelector('.actions').prepend(firstMessageForm(app, id), frozen);
      body.prepend(timeline.el, crowd.el);
    }
    // A frame does not take the focus from the product's page.
    if (host && !document.hasFocus()) return;
    if (mode === 'joined' && matchMedia('(hover: hover)').matches) composer.focus();
  }

  function destroy() {
    document.removeEventListener('paste', pasted);
    app.player.stop();
    timeline.destroy();
    composer.destroy();
    crowd.destroy();
    thread?.view.destroy();
  }

  return { el, update, seek, reveal: (seq) => timeline.show(seq), destroy };
}

function describe(state, room) {
  if (isSelfChat(state, room)) return t('self.text');
  if (room.closed === 'deleted') return '';
  if (room.kind === 'direct' && room.members === 1) return t('room.peerLeft');
  if (room.kind === 'direct')
    return [presenceText(state, room.peer?.user), room.peer && statusOf(state, room.peer.user, Date.now())]
      .filter(Boolean)
      .join(' · ');
  return [
    room.archived && t('room.archived'),
    room.frozen && t('crowd.isFrozen'),
    t('room.members', { n: room.members }),
    room.topic,
  ]
    .filter(Boolean)
    .join(' · ');
}

/** What a user sees who is not a member: an invitation to accept or decline, or an open room to join. */
function joinView(app, room, mode) {
  const id = room.room;
  const name = roomName(app.store.state, room) ?? t('room.untitled');
  const enter = async () => {
    app.store.dispatch({ type: 'room_loaded', room: await app.call('join', { room: id }) });
    await app.sync.openRoom(id);
  };
  const decline = async () => {
    await app.call(mode === 'invited' ? 'decline' : 'leave', { room: id });
    app.store.dispatch({ type: 'room_removed', room: id });
  };
  return h(
    'div',
    { class: 'empty join-view' },
    roomAvatar(app, room, name),
    h('h2', {}, name),
    room.topic && h('p', { class: 'topic' }, room.topic),
    h('p', {}, mode === 'invited' ? t('room.invitedText') : t('room.outsideText')),
    room.secret && secretDifferences(),
    mode === 'invited' && h('p', { class: 'inviter' }),
    h(
      'div',
      { class: 'actions' },
      mode === 'invited' && actionButton(t('room.decline'), decline, { data: { do: 'decline' } }, toast),
      actionButton(
        mode === 'invited' ? t('room.accept') : t('room.join'),
        enter,
        { class: 'primary', data: { do: 'accept' } },
        toast,
      ),
    ),
  );
}
