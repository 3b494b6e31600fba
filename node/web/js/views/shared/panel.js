// The panel: a list beside the room that stays open while the user goes to what it lists. There is one at a time. On a
// phone it is a whole view and a step in the browser's history: it gives way to a result, and Back leads to it again.

import { h, iconButton, isComposing } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { hasOpenDialog, returnFocus } from './dialog.js';
import { PHONE } from './screen.js';

/** `{ el, changed, router }` of the view that shows panels, or null without a session. */
let host = null;
/** The open panel, or null. On a phone it stays, hidden, while the user looks at one of its results. */
let open = null;

/**
 * Opens a panel in place of the one before. `name` is that of routing/panels.js. `build(leave)` returns its content,
 * which calls `leave()` before it leads to a room. `kind` is a class of its own.
 */
export const openPanel = (name, title, build, kind = null) => openRoomPanel(null, name, title, build, kind);

/** A panel about one room. It closes with that room. */
export function openRoomPanel(room, name, title, build, kind = null) {
  const opener = open?.el.contains(document.activeElement) ? open.opener : document.activeElement;
  const heading = h('h2', { id: 'panel-title' }, title);
  const el = h(
    'section',
    { class: `panel ${kind ?? ''}`, tabindex: -1, 'aria-labelledby': heading.id, onkeydown: pressed },
    h(
      'div',
      { class: 'panel-head' },
      heading,
      iconButton('close', t('action.close'), closePanel, { data: { do: 'close-panel' } }),
    ),
    h('div', { class: 'dialog-body' }, [build(leave)].flat()),
  );
  open?.el.remove();
  open = { name, el, title, room, opener, resultIndex: null };
  host.el.append(el);
  host.router.openPanel(name);
  draw();
  (el.querySelector('[autofocus]') ?? el).focus();
}

/** The title of the panel in sight, or null. */
export const panelTitle = () => (open === null || open.el.hidden ? null : open.title);

/** Whether a dialog, or a panel on a phone, covers the page. */
export const isPageCovered = () => hasOpenDialog() || open?.el.hasAttribute('aria-modal') === true;

export function closePanel() {
  if (panelTitle() === null) return;
  host.router.closePanel();
  remove();
}

/**
 * Lets `el` show the panel that the address names, until `destroy`. `build(name)` opens one. `changed()` runs when one
 * comes or goes.
 */
export function hostPanels(el, { router, build, changed }) {
  host = { el, changed, router };
  const screenChanged = () => open !== null && draw();
  PHONE.addEventListener('change', screenChanged);
  return {
    update({ panel, open: room }) {
      if (open?.room && open.room !== room) remove();
      if (open?.name === panel) return comeBack();
      if (open !== null && (panel !== null || !open.el.hidden)) remove();
      if (panel !== null) build(panel);
    },
    destroy() {
      PHONE.removeEventListener('change', screenChanged);
      open?.el.remove();
      open = host = null;
    },
  };
}

const buttons = () => [...open.el.querySelectorAll('button')];

function pressed(key) {
  if (key.key !== 'Escape' || isComposing(key)) return;
  // A search field would lose its words.
  key.preventDefault();
  closePanel();
}

function leave() {
  if (!PHONE.matches || panelTitle() === null) return;
  // The list may be drawn anew meanwhile.
  open.resultIndex = buttons().indexOf(document.activeElement);
  open.el.hidden = true;
  host.router.leavePanel();
  draw();
}

function comeBack() {
  if (!open.el.hidden) return;
  open.el.hidden = false;
  draw();
  (buttons()[open.resultIndex] ?? open.el).focus();
}

function draw() {
  const { el } = open;
  const covers = PHONE.matches && !el.hidden;
  el.setAttribute('role', covers ? 'dialog' : 'complementary');
  if (covers) el.setAttribute('aria-modal', 'true');
  else el.removeAttribute('aria-modal');
  host.changed();
}

function remove() {
  const { el, opener } = open;
  open = null;
  el.remove();
  host.changed();
  if (document.activeElement === document.body) returnFocus(opener);
}
