// A block of code in a message: its language, a button to copy it, and colours, which are loaded with the first such block.

import { copyText } from '../../clipboard.js';
import { t } from '../../i18n/index.js';
import { onDemand } from '../../on-demand.js';
import { useLayoutEffect, useMemo, useState, v } from '../../vdom.js';
import { toast } from '../shared/toast.js';

/** Longer code stays plain: for some texts the time of the colouring grows with the square of their length. */
const COLOURED_CHARS_MAX = 5_000;
const loadHighlighter = onDemand(() => import('../../highlighter.js'));

/** `lines` may be only the beginning (text/shortened.js). `source` is all of it. Growing code gets no colours yet. */
export function CodeBlock({ language, lines, source, isGrowing }) {
  const text = lines.map((line) => line.text).join('\n');
  const isColoured = !isGrowing && language !== '' && text.length <= COLOURED_CHARS_MAX;
  const [highlighter, setHighlighter] = useState(null);
  useLayoutEffect(() => {
    // Without a connection the code stays as it is.
    if (isColoured) loadHighlighter().then(setHighlighter, () => {});
  }, [isColoured]);
  const code = useMemo(() => {
    const tokens = (isColoured && highlighter?.tokensOf(text, language)) || [[text]];
    return v(
      'code',
      {},
      tokens.map(([part, type]) => (type ? v('span', { 'data-token': type }, part) : part)),
    );
  }, [highlighter, isColoured, text, language]);
  const copy = async () => toast(t((await copyText(source)) ? 'message.copied' : 'message.notCopied'));
  const button = v('button', { type: 'button', 'data-do': 'copy-code', onclick: copy }, t('message.copyCode'));
  return v(
    'div',
    { class: 'code' },
    v('div', { class: 'code-head' }, v('span', {}, language), button),
    // It takes the focus, so that the keyboard can scroll it.
    v('pre', { tabindex: 0 }, code),
  );
}
