// A block of code in a message: its language, a button to copy it, and colours, which are loaded with the first such block.

import { copyText } from '../../clipboard.js';
import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { toast } from '../shared/toast.js';

/** Longer code stays plain: for some texts the time of the colouring grows with the square of their length. */
const COLOURED_CHARS_MAX = 5_000;

/** `lines` may be only the beginning (text/shortened.js). `source` is all of it. Growing code gets no colours yet. */
export function codeBlock({ language, lines, source }, { isGrowing }) {
  const text = lines.map((line) => line.text).join('\n');
  const code = h('code', {}, text);
  if (!isGrowing && language !== '' && text.length <= COLOURED_CHARS_MAX) void colour(code, text, language);
  const copy = async () => toast(t((await copyText(source)) ? 'message.copied' : 'message.notCopied'));
  const button = h('button', { type: 'button', data: { do: 'copy-code' }, onclick: copy }, t('message.copyCode'));
  return h(
    'div',
    { class: 'code' },
    h('div', { class: 'code-head' }, h('span', {}, language), button),
    // It takes the focus, so that the keyboard can scroll it.
    h('pre', { tabindex: 0 }, code),
  );
}

async function colour(code, text, language) {
  // Without a connection the code stays as it is.
  const highlighter = await import('../../highlighter.js').catch(() => null);
  const tokens = highlighter?.tokensOf(text, language);
  if (tokens)
    code.replaceChildren(...tokens.map(([part, type]) => (type ? h('span', { data: { token: type } }, part) : part)));
}
