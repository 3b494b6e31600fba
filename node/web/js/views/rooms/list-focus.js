// @ts-check
// The room list as one tab stop: Up and Down lead through rooms and headings, Right to the button of a row's menu.

const ROWS = '.room-item, .group-head:not([hidden]) .group-toggle';

/**
 * Returns the function that places the tab stop after the list was drawn.
 * @param {HTMLElement} list
 */
export function oneTabStop(list) {
  const rows = () => /** @type {HTMLElement[]} */ ([...list.querySelectorAll(ROWS)]);
  /** The room or heading, and the button of its menu. @type {(el: Element | null) => HTMLElement[]} */
  const lineOf = (el) => [...(el?.closest('li, .group-head')?.querySelectorAll('a, button') ?? [])].filter(isHtml);
  const focused = () => (list.contains(document.activeElement) ? document.activeElement : null);

  function placeStop() {
    const stop = focused() ?? list.querySelector('[aria-current]') ?? list.querySelector(ROWS);
    const old = list.querySelector('[tabindex="0"]');
    if (stop === old) return;
    old?.setAttribute('tabindex', '-1');
    stop?.setAttribute('tabindex', '0');
  }

  list.addEventListener('focusin', placeStop);
  list.addEventListener('keydown', (key) => {
    if (key.altKey || key.ctrlKey || key.metaKey || key.shiftKey) return;
    const [row, menu] = lineOf(focused());
    const all = rows();
    const at = row ? all.indexOf(row) : -1;
    /** @type {Record<string, HTMLElement | undefined>} */
    const targets = {
      ArrowUp: all[at - 1],
      ArrowDown: all[at + 1],
      Home: all[0],
      End: all.at(-1),
      ArrowLeft: row,
      ArrowRight: menu,
    };
    if (!Object.hasOwn(targets, key.key)) return;
    key.preventDefault();
    targets[key.key]?.focus();
  });

  return placeStop;
}

/** @type {(el: unknown) => el is HTMLElement} */
const isHtml = (el) => el instanceof HTMLElement;
