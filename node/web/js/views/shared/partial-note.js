// The line that says that a part of the data cannot be loaded, because a shard is unavailable.

import { h } from '../../dom.js';
import { t } from '../../i18n/index.js';

/**
 * Returns `{ el, show(isShown) }`. While it is shown, an empty list must not say that there is nothing. With `retry` it
 * has a button, for a list that does not load again by itself.
 *
 * @param {{ text?: string, retry?: () => unknown }} [options]
 */
export function partialNote({ text = t('list.partial'), retry } = {}) {
  const button =
    retry && h('button', { type: 'button', class: 'quiet', data: { do: 'reload' }, onclick: retry }, t('list.reload'));
  const el = h('p', { class: 'partial-note', role: 'status', hidden: true }, h('span', {}, text), button);
  return {
    el,
    /** @param {boolean | undefined} isShown */
    show(isShown) {
      el.hidden = !isShown;
    },
  };
}
