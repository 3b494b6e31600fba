// The message composer of a room or a thread. Enter sends, Shift+Enter starts a new line. On touch screens, whose keyboards
// have no Shift+Enter, a button sends. The text and the chosen files are part of the state (state/drafts.js). Users who
// cannot write see the reason instead, and what they had written.

import { avoidsDisk } from '../../database.js';
import { h, iconButton, isComposing } from '../../dom.js';
import { fullTime, t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { draftChosen, draftFiles, draftKey, draftTarget, draftText, sentEdit } from '../../state/drafts.js';
import { knownMembers } from '../../state/mention-choices.js';
import { findMentions, withIds } from '../../state/mentions.js';
import { may, mayUpload, readOnlyReason } from '../../state/permissions.js';
import { isSecretRoom } from '../../state/secret.js';
import { lastEditable, messageAt } from '../../state/thread.js';
import { endsInCodeBlock, toggleStars } from '../../text/editing.js';
import { bytesOf, charactersLeft, secretBytesMax } from '../../text/length.js';
import { attachmentsView } from '../files/attachments.js';
import { voiceRecorder } from '../files/voice-recorder.js';
import { IS_APPLE } from '../keys.js';
import { setBlocked } from '../people/person-actions.js';
import { newPollDialog } from '../polls/new-poll.js';
import { inviteMentioned } from '../rooms/invite.js';
import { openEmojiPicker } from '../shared/emoji-picker.js';
import { actionButton } from '../shared/form.js';
import { toast } from '../shared/toast.js';
import { commandList } from './command-list.js';
import { draftTargetView } from './draft-target.js';
import { sendEdit } from './edits.js';
import { emojiList } from './emoji-list.js';
import { mentionList } from './mention-list.js';
import { MEDIA } from './message-content.js';
import { isSameList } from './row-blocks.js';
import { roomTagList } from './word-list.js';

/** The counter appears when fewer bytes than this are left. */
const COUNTER_FROM = 500;
/** Timers cannot run longer than this. */
const TIMER_MAX_MS = 2 ** 31 - 1;
/** The stars of Ctrl+I and Ctrl+B, by `keyCode`, which is the same with a Korean keyboard. */
const STARS = { 73: 1, 66: 2 };
const NO_FILES = [];
/** On touch screens the keyboard would cover half of the page, so it does not open by itself. */
const HAS_MOUSE = matchMedia('(hover: hover)');
const IS_TOUCH = matchMedia('(hover: none) and (pointer: coarse)');

/**
 * `thread` is the seq of the thread's root message, or null in the room itself. `placeOf()` gives the fields that say where
 * the next message stands.
 * @param {import('../../types.js').App} app
 * @param {string} id
 * @param {number | null} thread
 */
export function composerView(app, id, thread = null, placeOf = () => (thread === null ? {} : { thread })) {
  const key = draftKey(id, thread);
  const input = h('textarea', {
    rows: 1,
    class: 'composer-input',
    'aria-label': t('composer.label'),
    enterkeyhint: IS_TOUCH.matches ? 'enter' : 'send',
    // Browsers store the text of a field to restore its tab.
    ...(avoidsDisk() && { autocomplete: 'off' }),
    oninput: onInput,
    onkeydown: onKeydown,
    onblur: hideLists,
  });
  const mentions = mentionList(app, id, key, input);
  const lists = [mentions, emojiList(input), commandList(app, id, input), roomTagList(app, id, input)];
  const counter = h('span', { class: 'counter', role: 'status' });
  const button = iconButton('send', t('composer.send'), send, { class: 'icon-button send', data: { do: 'send' } });
  const targetLine = draftTargetView(app, id, key);
  const attachments = attachmentsView(app, id, key);
  const recorder = voiceRecorder({ send: sendVoice, keep: keepVoice, changed: showRecorder });
  const emoji = iconButton('smile', t('emoji.title'), (press) => openEmojiPicker(press.currentTarget, insert), {
    class: 'icon-button insert-emoji',
    data: { do: 'emoji' },
  });
  const poll = iconButton('poll', t('poll.new'), () => newPollDialog(app, id, placeOf()), { data: { do: 'new-poll' } });
  const box = h(
    'div',
    { class: 'composer-box' },
    lists.flatMap((list) => list.el),
    attachments.button,
    input,
    counter,
    poll,
    emoji,
    recorder.button,
    button,
  );
  const keptText = h('textarea', { readonly: true, 'aria-label': t('rooms.draft'), autocomplete: 'off' });
  const drop = iconButton('bin', t('send.discard'), dropText);
  const kept = h('div', { class: 'kept-draft', hidden: true }, keptText, drop);
  const readOnlyNote = h('p', { class: 'read-only-note', role: 'status', hidden: true });
  const unblock = actionButton(t('contacts.unblock'), unblockPeer, { hidden: true, data: { do: 'unblock' } }, toast);
  const el = h(
    'form',
    {
      class: 'composer',
      onsubmit: (submitted) => {
        submitted.preventDefault();
        void send();
      },
    },
    targetLine.el,
    attachments.el,
    box,
    recorder.bar,
    kept,
    readOnlyNote,
    unblock,
  );
  let readOnlyTimer = 0;
  /** The user who has begun the last recording. */
  let writer;
  let serverBytesMax = Infinity;
  /** The message that the draft replies to or edits, or null. Undefined until the draft is loaded. */
  let target;
  /** What the buttons were drawn for. */
  let drawnFor = [];

  /** Other users see a typing notice for new messages only, not for edits. */
  function onInput() {
    app.actions.setDraft(id, key, input.value);
    updateControls();
    for (const list of lists) void list.update();
    if (target?.mode !== 'edit') app.reportTyping(id, input.value.trim() !== '');
  }

  function onKeydown(event) {
    if (lists.some((list) => list.keydown(event))) return;
    if (isComposing(event)) return;
    if (event.key === 'Escape' && target) {
      event.stopPropagation();
      app.actions.leaveTarget(key);
    }
    if (event.key === 'ArrowUp' && input.value === '') {
      event.preventDefault();
      const last = lastEditable(app.store.state, id, thread);
      if (last) app.actions.edit(id, last.seq, key);
      else el.dispatchEvent(new CustomEvent('focus-last-message', { bubbles: true }));
    }
    if (event.shiftKey) return;
    if (event.key === 'Enter') onEnter(event);
    else if (event.keyCode in STARS) format(event);
  }

  /** Within a block of code Enter starts a new line. With Ctrl it always sends. */
  function onEnter(event) {
    const isNewLine = IS_TOUCH.matches || endsInCodeBlock(input.value.slice(0, input.selectionStart));
    if (isNewLine && !event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    void send();
  }

  function format(event) {
    if (!(IS_APPLE ? event.metaKey : event.ctrlKey) || event.altKey) return;
    event.preventDefault();
    const change = toggleStars(input.value, [input.selectionStart, input.selectionEnd], STARS[event.keyCode]);
    input.setSelectionRange(...change.range);
    insert(change.text);
    input.setSelectionRange(...change.selection);
    hideLists();
  }

  function hideLists() {
    for (const list of lists) list.hide();
  }

  function updateControls() {
    input.style.height = 'auto';
    input.style.height = `${Math.min(input.scrollHeight, 200)}px`;
    const { text, bytesMax } = outgoing();
    const left = bytesMax - bytesOf(text);
    const characters = left < COUNTER_FROM ? charactersLeft(text, bytesMax) : '';
    counter.textContent = left < 0 ? t('composer.tooLong', { n: -characters }) : String(characters);
    const empty = input.value.trim() === '' && filesToSend().length === 0;
    button.disabled = !maySend(text, bytesMax);
    // An empty composer offers to speak instead.
    recorder.button.hidden = !empty || target?.mode === 'edit' || !mayUpload(app.store.state);
    button.hidden = !recorder.button.hidden;
    poll.hidden = !empty || Boolean(target) || isSecretRoom(app.store.state, id);
    el.classList.toggle('too-long', left < 0);
  }

  function maySend(text, bytesMax) {
    const { state } = app.store;
    if (bytesOf(text) > bytesMax || sentEdit(state, key)?.written === input.value) return false;
    // A caption may be taken away.
    const isCaption = target?.mode === 'edit' && MEDIA.has(messageAt(state, id, target.seq)?.content?.type);
    return text !== '' || filesToSend().length > 0 || isCaption;
  }

  const filesToSend = () => (target?.mode === 'edit' ? NO_FILES : draftFiles(app.store.state, key));

  /** Inserts at the cursor. Unlike a change of `value`, this can be undone. */
  function insert(text) {
    input.focus();
    document.execCommand('insertText', false, text);
  }

  /** The text with ids for names, whom it mentions, and how long it may be. */
  function outgoing() {
    const { state } = app.store;
    const chosen = draftChosen(state, key);
    const members = knownMembers(state, id, mentions.found());
    const text = withIds(input.value.trim(), chosen, members);
    const room = state.rooms.get(id);
    const users = new Set([...members.keys(), ...Object.values(chosen)]);
    const mentioned = findMentions(text, users, room !== undefined && may(room, 'mention_room'));
    const message = { text, mentions: mentioned, hasTarget: Boolean(target), file: filesToSend()[0] };
    const bytesMax = isSecretRoom(state, id) ? secretBytesMax(serverBytesMax, message) : serverBytesMax;
    return { text, mentioned, bytesMax };
  }

  function send() {
    const { text, mentioned, bytesMax } = outgoing();
    const files = filesToSend();
    if (!maySend(text, bytesMax)) return;
    if (target?.mode === 'edit') return edit(target.seq, text, mentioned);
    queue(text, files, mentioned);
    inviteMentioned(app, id, mentioned?.users ?? []);
    app.store.dispatch({ type: 'draft_sent', key });
    syncDraft(app.store.state);
    setText('');
    hideLists();
    input.focus();
  }

  /** Each file is a message of its own. The text, the reply and the mentions go with the first. */
  function queue(text, [first, ...others], mentioned) {
    const where = placeOf();
    const place = { ...where, ...app.sync.readMarks.sending(id, where) };
    if (thread === null) app.showNewest(id);
    else el.dispatchEvent(new Event('sent'));
    // Every message of a thread answers its root.
    const answers = target && target.seq !== thread;
    const extra = { ...place, ...(answers && { reply: target.seq }), ...(mentioned && { mentions: mentioned }) };
    const orNothing = (fields) => (Object.keys(fields).length > 0 ? fields : undefined);
    app.sender.send(id, text, orNothing(extra), first);
    for (const file of others) app.sender.send(id, '', orNothing(place), file);
  }

  function sendVoice(file, sound) {
    const use = (files) => {
      queue('', files);
      if (target?.mode === 'reply') app.actions.leaveTarget(key);
    };
    void attachments.add([file], use, sound);
  }

  /** The recording ends after its composer, and by then the user may have left the room or logged out. */
  function keepVoice(file, sound) {
    const { state } = app.store;
    if (state.me?.user === writer && state.rooms.has(id)) void attachments.addToDraft([file], sound);
  }

  function showRecorder(on) {
    if (on) writer = app.store.state.me?.user;
    box.hidden = on;
    if (!on && HAS_MOUSE.matches) input.focus({ preventScroll: true });
  }

  function edit(seq, text, mentioned) {
    const request = { room: id, seq, text, cid: newId(), ...(mentioned && { mentions: mentioned }) };
    app.store.dispatch({ type: 'edit_sent', key, sent: { request, written: input.value } });
    void sendEdit(app, key);
  }

  function setText(text) {
    input.value = text;
    updateControls();
  }

  /** A new target brings its own text: that of the edit, or the draft from before. */
  function syncDraft(state) {
    const next = draftTarget(state, key);
    const first = target === undefined;
    const other = target?.mode !== next?.mode || target?.seq !== next?.seq;
    // The deletion of a message must not take the focus from another composer.
    const writes = next !== null || el.contains(document.activeElement);
    // A draft grows by that of a closed tab, and by a message that is taken back.
    if (first || other || draftText(state, key).startsWith(input.value)) {
      target = next;
      if (first || input.value !== draftText(state, key)) setText(draftText(state, key));
    }
    targetLine.update(state, target);
    if (other && writes && !first) input.focus();
  }

  function update(state) {
    serverBytesMax = state.limits?.text_bytes_max ?? serverBytesMax;
    updateReadOnly(state);
    // Before the first connect the user is unknown, and so are the drafts.
    if (state.session === null) return;
    syncDraft(state);
    attachments.update(state, target?.mode === 'edit');
    const now = [filesToSend(), state.limits, target?.mode, sentEdit(state, key), isSecretRoom(state, id)];
    if (!isSameList(now, drawnFor)) updateControls();
    drawnFor = now;
    // Only the room tells whether an edit must be encrypted.
    if (state.rooms.has(id)) void sendEdit(app, key);
  }

  function dropText() {
    app.actions.setDraft(id, key, '');
    setText('');
  }

  async function unblockPeer() {
    await setBlocked(app, app.store.state.rooms.get(id).peer.user, false);
    app.store.paint();
    input.focus();
  }

  function updateReadOnly(state) {
    const room = state.rooms.get(id);
    const reason = room && readOnlyReason(room, Date.now());
    box.hidden = Boolean(reason) || !recorder.bar.hidden;
    const text = reason ? draftText(state, key) : '';
    if (keptText.value !== text) keptText.value = text;
    kept.hidden = text === '';
    readOnlyNote.hidden = !reason;
    unblock.hidden = reason?.why !== 'blocked';
    const words = reason ? t(`readonly.${reason.why}`, { time: reason.until_ms && fullTime(reason.until_ms) }) : '';
    if (readOnlyNote.textContent !== words) readOnlyNote.textContent = words;
    clearTimeout(readOnlyTimer);
    const wait_ms = reason?.until_ms - Date.now();
    if (wait_ms < TIMER_MAX_MS) readOnlyTimer = setTimeout(app.store.paint, wait_ms + 1);
  }

  return {
    el,
    update,
    setName(name, placeholder = t('composer.placeholder', { name })) {
      input.setAttribute('placeholder', placeholder);
      if (thread !== null) input.setAttribute('aria-label', placeholder);
    },
    /** Returns whether the user can write here. */
    focus() {
      if (!box.hidden) input.focus({ preventScroll: true });
      return !box.hidden;
    },
    /** Whether files can be sent from here now. */
    takesFiles: () => !box.hidden && target?.mode !== 'edit',
    async addFiles(chosen) {
      await attachments.addToDraft(chosen);
      if (HAS_MOUSE.matches) input.focus({ preventScroll: true });
    },
    destroy() {
      clearTimeout(readOnlyTimer);
      mentions.destroy();
      recorder.destroy();
    },
  };
}
