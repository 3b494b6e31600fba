// The list of people that opens after `@` in the composer. It follows each letter, also while a syllable or, as on
// Android, a whole word is being composed.

import { h, icon } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { serverPrefixes } from '../../name-match.js';
import { draftChosen } from '../../state/drafts.js';
import { mentionChoices } from '../../state/mention-choices.js';
import { presenceOf } from '../../state/presence.js';
import { personAvatar } from '../people/person-avatar.js';
import { suggestions } from '../shared/suggestions.js';

/** An `@` that begins a word, and the letters between it and the cursor. */
const TYPED = /(?<![\p{L}\p{N}._-])@([^\s@]{0,32})$/u;
/** The server is asked after a pause in typing, and for this many members. */
const PAUSE_MS = 200;
const FOUND_MAX = 20;

export function mentionList(app, room, key, input) {
  const list = suggestions(input, { label: t('mentions.choose'), row: (choice) => choiceRow(app, choice), pick });
  /** Members that a search found, by id. The page knows only the first ones of a large room. */
  const found = new Map();
  let typed = null;
  /** The place of an `@` whose list the user has closed. */
  let dismissed = null;
  let timer = 0;

  function typedAtCursor() {
    const match = TYPED.exec(input.value.slice(0, input.selectionEnd));
    return match && { at: match.index, name: match[1] };
  }

  /** To be called after each change of the text. */
  function update() {
    typed = typedAtCursor();
    clearTimeout(timer);
    if (typed?.at !== dismissed) dismissed = null;
    if (typed === null || dismissed !== null) return list.hide();
    draw();
    const known = app.store.state.members.get(room);
    if (known === undefined || known.next) timer = setTimeout(search, PAUSE_MS);
  }

  const draw = () => list.show(mentionChoices(app.store.state, room, typed.name, [...found.values()]));

  async function search() {
    const { name } = typed;
    const pages = await Promise.all(
      serverPrefixes(name).map((prefix) =>
        // Without a connection the list has only the known members.
        app.call('members', { room, search: prefix, limit: FOUND_MAX }).catch(() => ({ members: [] })),
      ),
    );
    const members = pages.flatMap((page) => page.members).filter((member) => !found.has(member.user));
    if (members.length === 0) return;
    for (const member of members) found.set(member.user, member);
    app.store.dispatch({ type: 'names_loaded', profiles: members, partial: pages.some(({ partial }) => partial) });
    if (typed?.name === name && dismissed === null) draw();
  }

  function pick(choice) {
    const { at, name } = typed;
    input.setSelectionRange(at, at + 1 + name.length);
    // Unlike a change of `value`, this can be undone.
    document.execCommand('insertText', false, `@${nameFor(choice)} `);
  }

  /** Names are for people. The id stands for somebody whose name already means another one in this text. */
  function nameFor({ everyone, user, name }) {
    if (everyone) return t('mentions.everyoneWord');
    const known = draftChosen(app.store.state, key)[name];
    if (!name || (known !== undefined && known !== user)) return user;
    app.store.dispatch({ type: 'mention_chosen', room, key, name, user });
    return name;
  }

  function keydown(event) {
    const open = list.isOpen();
    const taken = list.keydown(event);
    if (open && taken && event.key === 'Escape') dismissed = typed.at;
    return taken;
  }

  return {
    el: list.el,
    update,
    keydown,
    hide: list.hide,
    /** Members that only a search found, for the mentions in the text. */
    found: () => [...found.values()],
    destroy: () => clearTimeout(timer),
  };
}

function choiceRow(app, { everyone, user, name, outside }) {
  if (everyone)
    return [
      h('span', { class: 'avatar', 'aria-hidden': 'true' }, icon('people')),
      h('strong', {}, t('mentions.everyone')),
      h('small', {}, `@${t('mentions.everyoneWord')}`),
    ];
  return [
    personAvatar(app, user, name, presenceOf(app.store.state, user)),
    h('strong', {}, name || user),
    h('small', {}, outside ? `@${user} · ${t('mentions.outside')}` : `@${user}`),
  ];
}
