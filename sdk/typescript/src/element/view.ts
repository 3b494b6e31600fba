// What `<madang-chat>` draws around its frame. It has no inline styles and no HTML as text, which a page's policy may forbid.

/** Here the open chat covers the page. */
export const SMALL_SCREEN = '(max-width:480px),(max-height:480px)';

// A closed panel keeps its size, so that the timeline keeps its place.
const STYLE = `
:host{display:block;height:32rem}
:host([button]){position:fixed;right:20px;bottom:20px;height:auto;z-index:1000}
:host([hidden]),[hidden]{display:none!important}
div{position:relative;height:100%;border-radius:inherit}
[part=body]{display:grid;place-items:center;overflow:hidden;background:var(--background);color:var(--text)}
iframe{position:absolute;width:100%;height:100%;border:0}
button{display:grid;place-items:center;width:44px;height:44px;padding:0;border:0;border-radius:50%;font:inherit;cursor:pointer}
button,[part=bar]{background:var(--accent);color:var(--onAccent)}
svg{width:50%;fill:none;stroke:currentColor;stroke-width:2;stroke-linecap:round;stroke-linejoin:round}
[part=button]{width:56px;height:56px;box-shadow:0 4px 16px #0004;outline-offset:3px}
[part=badge]{position:absolute;top:-4px;right:-4px;min-width:10px;padding:0 6px;border-radius:11px;font:600 12px/22px system-ui;background:var(--badge);color:#fff}
dialog{display:flex;flex-direction:column;inset:auto 0 70px auto;width:390px;height:min(640px,100dvh - 110px);padding:0;border:0;border-radius:16px;overflow:hidden;box-shadow:0 8px 40px #0004}
dialog:not([open]){visibility:hidden}
dialog:modal{inset:0;min-width:100%;min-height:100%;border-radius:0}
dialog div{border-radius:0}
[part=bar]{display:flex;align-items:center;justify-content:space-between;height:auto;padding:2px 6px 2px 18px}`;

function part<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, name: string, ...children: Node[]) {
  const el = document.createElement(tag);
  el.setAttribute('part', name);
  el.append(...children);
  return el;
}

function icon(outline: string): Element {
  const create = (tag: string) => document.createElementNS('http://www.w3.org/2000/svg', tag);
  const svg = create('svg');
  svg.setAttribute('viewBox', '0 0 24 24');
  svg.appendChild(create('path')).setAttribute('d', outline);
  return svg;
}

/** @internal */
export function chatView(host: HTMLElement) {
  const badge = part('span', 'badge');
  const bubble = icon('M6 4h12a3 3 0 0 1 3 3v8a3 3 0 0 1-3 3h-6l-5 4v-4H6a3 3 0 0 1-3-3V7a3 3 0 0 1 3-3z');
  const button = part('button', 'button', bubble, badge);
  const title = part('b', 'title');
  const close = part('button', 'close', icon('M6 6l12 12M18 6L6 18'));
  const panel = part('dialog', 'panel', part('div', 'bar', title, close));
  const status = part('span', 'status');
  const all = part('div', 'all', button, panel);
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(STYLE);
  const root = host.attachShadow({ mode: 'open' });
  root.adoptedStyleSheets = [sheet];
  root.append(all);
  return { all, button, badge, panel, title, close, status, body: part('div', 'body', status) };
}
