// Tabs, with the roles and keys of WAI-ARIA's pattern. A tab builds its content when it is first shown, and keeps it.

import { h } from '../../dom.js';

let nextId = 1;

/**
 * `tabs` are `{ name, label, build }`, and that named `first` is open. Returns the `list` of tabs, their `content`, and
 * `add(tab)` for a late one.
 */
export function tabsView(label, tabs, first = tabs[0].name) {
  const list = h('div', { class: 'tabs', role: 'tablist', 'aria-label': label, onkeydown: pressed });
  const content = h('div', { class: 'tab-content' });
  const all = [];

  function add({ name, label, build }) {
    const id = `tab-${nextId++}`;
    const panel = h('div', { id: `${id}-panel`, role: 'tabpanel', 'aria-labelledby': id, data: { of: name } });
    const props = { type: 'button', role: 'tab', id, 'aria-controls': panel.id, data: { tab: name } };
    const tab = { build, panel, button: h('button', { ...props, onclick: () => show(tab) }, label) };
    all.push(tab);
    list.append(tab.button);
    content.append(panel);
    mark(tab, false);
  }

  function mark({ button, panel }, isChosen) {
    button.setAttribute('aria-selected', String(isChosen));
    button.tabIndex = isChosen ? 0 : -1;
    panel.hidden = !isChosen;
  }

  function show(chosen) {
    for (const tab of all) mark(tab, tab === chosen);
    if (!chosen.panel.hasChildNodes()) chosen.panel.append(...[chosen.build()].flat().filter(Boolean));
    content.scrollTop = 0;
  }

  function pressed(key) {
    const at = all.findIndex(({ button }) => button === key.target);
    const index = { ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: -1 }[key.key];
    if (index === undefined) return;
    key.preventDefault();
    const next = all.at(index % all.length);
    show(next);
    next.button.focus();
  }

  tabs.forEach(add);
  show(all[tabs.findIndex(({ name }) => name === first)]);
  return { list, content, add };
}
