// The list of emoji that opens after a colon and the beginning of a name in the composer: `:smi` or `:화이`. A short code
// that is typed in full, such as `:tada:`, becomes its emoji.

import { emojiMemory } from '../../browser-storage.js';
import { h } from '../../dom.js';
import { loadEmoji, TONES, withTone } from '../../emoji.js';
import { currentLanguage, t } from '../../i18n/index.js';
import { endsInCode } from '../../text/editing.js';
import { rememberEmoji } from '../shared/emoji-picker.js';
import { wordList } from './word-list.js';

const SHORT_CODE = /(?<![a-z0-9:/]):([\w+-]+):$/i;
const toned = (each) => withTone(each, TONES[emojiMemory.read().tone]);
const loaded = () => loadEmoji().catch(() => null);

export function emojiList(input) {
  input.addEventListener('input', ({ data, isComposing }) => data?.endsWith(':') && !isComposing && replaceCode(input));
  return wordList(input, {
    label: t('emoji.title'),
    typed: /(?<![\p{L}\p{N}:]):([\p{L}\p{N}+][\p{L}\p{N}_]{1,31})$/u,
    sure: /^[a-z0-9+_]+$/,
    row,
    find: async (name, show) => show((await loaded())?.search(name) ?? []),
    textOf(each) {
      rememberEmoji(toned(each));
      return toned(each);
    },
  });
}

/** The user may type on while the emoji load. Undo brings the code back. */
async function replaceCode(input) {
  const before = input.value.slice(0, input.selectionEnd);
  const code = SHORT_CODE.exec(before);
  const found = code && !endsInCode(before) && (await loaded())?.byCode(code[1].toLowerCase());
  if (!found || !input.value.startsWith(before) || document.activeElement !== input) return;
  const behind = input.value.length - input.selectionEnd;
  input.setSelectionRange(code.index, before.length);
  document.execCommand('insertText', false, toned(found));
  input.setSelectionRange(input.value.length - behind, input.value.length - behind);
}

const row = (each) => [h('span', { class: 'suggested-emoji' }, toned(each)), h('span', {}, each[currentLanguage()])];
